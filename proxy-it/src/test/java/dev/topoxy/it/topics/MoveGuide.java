package dev.topoxy.it.topics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.app.docs.Example;
import dev.topoxy.app.docs.ExampleKind;
import dev.topoxy.testkit.harness.CommandResult;
import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.process.OperatorShell;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * The commands, code and settings of docs/move.md, as one user pastes them. The names in the guide get the user's prefix,
 * and topics get one replica. Methods select an example by a regular expression that only it contains.
 */
final class MoveGuide implements AutoCloseable {

    private static final List<Example> EXAMPLES = ExampleKind.MOVE_GUIDE.examples();
    private static final Set<Example> USED = ConcurrentHashMap.newKeySet();
    private static final Pattern NAME = Pattern.compile("\\b(orders|payments|prices|valid|billing|invoices|archive)");

    /** Declares the variables that the guide's code uses. */
    private static final String CLASS = """
        import java.util.List;
        import org.apache.kafka.clients.producer.*;
        import org.apache.kafka.common.serialization.Serdes;
        import org.apache.kafka.streams.StreamsBuilder;
        import org.apache.kafka.streams.kstream.*;

        public class Pasted {
            public static void ordersCopier(StreamsBuilder builder) { %s }
            public static void pricesCopier(StreamsBuilder builder) { %s }
            public static void orders(Producer<String, String> producer, long timestamp, String key, String value) { %s }
            public static void payments(Producer<String, String> producer, long timestamp, String key, String value) { %s }
            public static void billing(KStream<Windowed<String>, String> windowed, KStream<String, String> joined, long cutoff) { %s }
            public static void billing2(KStream<Windowed<String>, String> windowed, KStream<String, String> joined, long cutoff) { %s }
        }
        """;

    private final String prefix;
    private final Path directory;
    private final Proxy gateway;
    private final String brokers;
    private final OperatorShell shell;
    private final URLClassLoader pastedCode;

    MoveGuide(String prefix, Path directory, Proxy gateway, String brokers) throws IOException {
        this.prefix = prefix;
        this.directory = directory;
        this.gateway = gateway;
        this.brokers = brokers;
        shell = new OperatorShell(directory, Map.of("BOOTSTRAP_SERVERS", brokers));
        pastedCode = compile();
    }

    /** Returns the examples that no user has needed so far. */
    static List<Example> unusedExamples() {
        return EXAMPLES.stream().filter(example -> !USED.contains(example)).toList();
    }

    private static String example(String language, String regex) {
        List<Example> found = EXAMPLES.stream()
                .filter(example -> example.language().equals(language))
                .filter(example ->
                        Pattern.compile(regex).matcher(example.text()).find())
                .toList();
        assertThat(found).as(regex).hasSize(1);
        USED.addAll(found);
        return found.get(0).text();
    }

    /** Puts the prefix before each name of the guide. */
    String named(String text) {
        return NAME.matcher(text).replaceAll(prefix + "$1");
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    Map<String, String> settings(String regex) {
        return Example.properties(named(example("properties", regex)));
    }

    /** Runs one of Kafka's tools, which must succeed, and returns its output. */
    String paste(String regex) throws IOException {
        return paste(regex, line -> line);
    }

    String paste(String regex, UnaryOperator<String> edit) throws IOException {
        String line = named(edit.apply(example("sh", regex)))
                .replaceAll("(replication-factor |min.insync.replicas=)\\d", "$11");
        String output = shell.paste("cd '" + directory + "'; PATH=$PATH:/usr/bin:/bin; " + line);
        System.out.println("$ " + line + "\n" + output);
        return output;
    }

    /** Runs a command of Topoxy in this JVM. */
    CommandResult topoxy(String regex, UnaryOperator<String> edit) {
        List<String> words = List.of(named(edit.apply(example("sh", regex)))
                .replace("\"$BOOTSTRAP_SERVERS\"", brokers)
                .replace("\"${COMMAND_CONFIG:-/dev/null}\"", "/dev/null")
                .split(" +", -1));
        List<String> arguments = words.subList(2, words.size());
        CommandResult result = arguments.contains(brokers)
                ? runWithoutProxy(words.get(1), arguments)
                : gateway.run(words.get(1), arguments);
        System.out.println("$ " + String.join(" ", words) + "\n" + result);
        return result;
    }

    private static CommandResult runWithoutProxy(String command, List<String> arguments) {
        try {
            return new CommandResult(0, Command.named(command).orElseThrow().run(arguments, Map.of()));
        } catch (CommandException e) {
            return new CommandResult(e.exitCode(), e.output() + e.getMessage());
        }
    }

    /** Checks that an output has the text that the guide shows. */
    void expect(String output, String regex) {
        assertThat(output).containsPattern(new Example("", "sh", "", named(example("text", regex))).outputPattern());
    }

    /** Calls a method of {@link #CLASS}. */
    void call(String name, @Nullable Object... arguments) {
        try {
            Method method = Stream.of(pastedCode.loadClass("Pasted").getMethods())
                    .filter(each -> each.getName().equals(name))
                    .findFirst()
                    .orElseThrow();
            method.invoke(null, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("The guide's code has failed in " + name, e);
        }
    }

    private URLClassLoader compile() throws IOException {
        String copy = example("java", "builder.stream");
        String writeBoth = example("java", "producer.send");
        String cutOff = example("java", "cutoff");
        String swapped = cutOff.replace("String before", "String swapped")
                .replace("String after", "String before")
                .replace("String swapped", "String after");
        String source = CLASS.formatted(
                named(copy),
                named(copy.replace("orders", "prices")),
                named(writeBoth),
                named(writeBoth.replace("orders", "payments")),
                named(swapped),
                named(cutOff));
        String file = Files.writeString(file("Pasted.java"), source).toString();
        String classPath = System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "-cp", classPath, file))
                .as(source)
                .isZero();
        return new URLClassLoader(new URL[] {directory.toUri().toURL()}, MoveGuide.class.getClassLoader());
    }

    @Override
    public void close() throws IOException {
        pastedCode.close();
    }
}
