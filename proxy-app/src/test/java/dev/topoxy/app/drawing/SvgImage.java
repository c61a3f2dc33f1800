package dev.topoxy.app.drawing;

import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

/** An SVG image, as an XML parser reads it. */
public record SvgImage(String source) {

    static SvgImage of(Drawing drawing, String title) {
        StringWriter out = new StringWriter();
        Svg.write(drawing, title, new PrintWriter(out));
        return new SvgImage(out.toString());
    }

    /** Returns the texts of the nodes that an XPath selects. Throws if the image is not well-formed. */
    public List<String> texts(String path) throws Exception {
        Document document = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(source)));
        NodeList nodes =
                (NodeList) XPathFactory.newInstance().newXPath().evaluate(path, document, XPathConstants.NODESET);
        return IntStream.range(0, nodes.getLength())
                .mapToObj(i -> nodes.item(i).getTextContent())
                .toList();
    }
}
