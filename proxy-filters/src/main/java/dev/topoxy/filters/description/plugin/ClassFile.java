package dev.topoxy.filters.description.plugin;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The fields and methods that a class declares, and the classes and members that its code uses. They are read from the
 * class file (chapter 4 of the JVM specification). Reflection is not enough: it does not show what a class uses, and it
 * fails on any method whose signature names a missing class.
 *
 * @param declared the modifiers of each field and method
 * @param usedClasses the names of the used classes, in the form that {@link Class#forName(String)} takes. A class that
 *     owns one of the {@code usedMembers} may be left out.
 */
record ClassFile(Map<Member, Integer> declared, Set<String> usedClasses, List<Reference> usedMembers) {

    /** A field, method or constructor, such as {@code get} with the descriptor {@code (I)Ljava/lang/Object;}. */
    record Member(String name, String descriptor) {

        boolean isConstructor() {
            return name.equals("<init>");
        }
    }

    record Reference(String owner, Member member) {}

    /** An entry of the constant pool that consists of indexes of other entries. */
    private record Constant(int tag, int first, int second) {}

    private static final int UTF8 = 1;
    private static final int INTEGER = 3;
    private static final int FLOAT = 4;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;
    private static final int STRING = 8;
    private static final int FIELD_REF = 9;
    private static final int METHOD_REF = 10;
    private static final int INTERFACE_METHOD_REF = 11;
    private static final int NAME_AND_TYPE = 12;
    private static final int METHOD_HANDLE = 15;
    private static final int METHOD_TYPE = 16;
    private static final int DYNAMIC = 17;
    private static final int INVOKE_DYNAMIC = 18;

    /** Reads the class file of a loaded class. The format is not validated, because the JVM has already checked it. */
    static ClassFile of(Class<?> type) throws IOException {
        URL url = type.getResource("/" + type.getName().replace('.', '/') + ".class");
        if (url == null) {
            throw new IOException(type.getName() + " has no class file");
        }
        // The JDK caches open jars by their path, and would not notice that a jar was replaced.
        URLConnection connection = url.openConnection();
        connection.setUseCaches(false);
        try (InputStream file = connection.getInputStream()) {
            return new Parser(new DataInputStream(new BufferedInputStream(file))).parse();
        }
    }

    /** Returns the abstract methods if {@code isAbstract} is true, and otherwise all members that are not abstract. */
    List<Member> members(boolean isAbstract) {
        return declared.entrySet().stream()
                .filter(member -> Modifier.isAbstract(member.getValue()) == isAbstract)
                .map(Map.Entry::getKey)
                .toList();
    }

    private static final class Parser {

        private final DataInputStream in;
        private final Object[] pool;
        private final ClassFile result = new ClassFile(new LinkedHashMap<>(), new LinkedHashSet<>(), new ArrayList<>());

        Parser(DataInputStream in) throws IOException {
            this.in = in;
            in.skipNBytes(8); // magic number and version
            pool = new Object[in.readUnsignedShort()];
        }

        ClassFile parse() throws IOException {
            readPool();
            collectUses();
            in.skipNBytes(6); // modifiers, name and superclass
            in.skipNBytes(2L * in.readUnsignedShort()); // interfaces
            readMembers(); // fields
            readMembers(); // methods
            readAttributes();
            return result;
        }

        private void readPool() throws IOException {
            int index = 1;
            while (index < pool.length) {
                int tag = in.readUnsignedByte();
                switch (tag) {
                    case UTF8 -> pool[index] = in.readUTF();
                    case CLASS -> pool[index] = new Constant(tag, in.readUnsignedShort(), 0);
                    case FIELD_REF, METHOD_REF, INTERFACE_METHOD_REF, NAME_AND_TYPE ->
                        pool[index] = new Constant(tag, in.readUnsignedShort(), in.readUnsignedShort());
                    case STRING, METHOD_TYPE -> in.skipNBytes(2);
                    case METHOD_HANDLE -> in.skipNBytes(3);
                    case INTEGER, FLOAT, DYNAMIC, INVOKE_DYNAMIC -> in.skipNBytes(4);
                    case LONG, DOUBLE -> in.skipNBytes(8);
                    default -> throw new IOException("a class file has a constant of the unknown type " + tag);
                }
                index += tag == LONG || tag == DOUBLE ? 2 : 1;
            }
        }

        private void collectUses() {
            for (int index = 1; index < pool.length; index++) {
                if (!(pool[index] instanceof Constant constant)) {
                    continue;
                }
                if (constant.tag == CLASS && !isArray(index)) {
                    result.usedClasses.add(className(index));
                } else if (constant.tag != CLASS && constant.tag != NAME_AND_TYPE && !isArray(constant.first)) {
                    Constant signature = (Constant) pool[constant.second];
                    var member = new Member(text(signature.first), text(signature.second));
                    result.usedMembers.add(new Reference(className(constant.first), member));
                }
            }
        }

        private void readMembers() throws IOException {
            for (int count = in.readUnsignedShort(); count > 0; count--) {
                int modifiers = in.readUnsignedShort();
                result.declared.put(new Member(text(in.readUnsignedShort()), text(in.readUnsignedShort())), modifiers);
                readAttributes();
            }
        }

        private void readAttributes() throws IOException {
            for (int count = in.readUnsignedShort(); count > 0; count--) {
                String name = text(in.readUnsignedShort());
                long length = Integer.toUnsignedLong(in.readInt());
                if (name.equals("InnerClasses")) {
                    dropNestedClasses();
                } else {
                    in.skipNBytes(length);
                }
            }
        }

        /**
         * Removes the classes in the InnerClasses attribute from the used classes. The compiler lists each nested class
         * that the file mentions there, with its outer class, even if no code uses it. For example, an annotation such
         * as {@code @ApiStatus.Internal} is listed, and need not exist at run time.
         */
        private void dropNestedClasses() throws IOException {
            for (int count = in.readUnsignedShort(); count > 0; count--) {
                result.usedClasses.remove(className(in.readUnsignedShort()));
                int outer = in.readUnsignedShort();
                if (outer != 0) {
                    result.usedClasses.remove(className(outer));
                }
                in.skipNBytes(4); // simple name and modifiers
            }
        }

        /**
         * Returns whether a class constant names an array type. Array types are skipped, because they have no class
         * file. If code calls a method of the element class, that class has a constant of its own.
         */
        private boolean isArray(int index) {
            return className(index).startsWith("[");
        }

        private String className(int index) {
            return text(((Constant) pool[index]).first).replace('/', '.');
        }

        private String text(int index) {
            return (String) pool[index];
        }
    }
}
