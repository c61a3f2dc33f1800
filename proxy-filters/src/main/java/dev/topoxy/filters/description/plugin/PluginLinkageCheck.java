package dev.topoxy.filters.description.plugin;

import dev.topoxy.filters.description.plugin.ClassFile.Member;
import dev.topoxy.filters.description.plugin.ClassFile.Reference;
import java.io.IOException;
import java.net.URLClassLoader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the classes and methods that a plugin uses but cannot load, without running any of the plugin's code. The JVM
 * links lazily, so it would only report a missing class at the first call that needs the class. That call may come when
 * the first description is stored in production.
 *
 * <p>The search starts at the plugin's class, and follows the references of each class through the plugin's jars. The
 * result distinguishes the plugin's own code from its libraries, because a library may refer to a missing class on
 * purpose. For example, a connection pool uses a metrics library only if that library is present. So for libraries, the
 * result only has missing methods and fields, which indicate a wrong version, and missing classes of Java itself. A
 * class counts as the plugin's own code if it is in the same jar as the plugin class, and both package names start with
 * the same two parts, such as {@code com.example}.
 */
final class PluginLinkageCheck {

    /**
     * Messages about missing code, such as "a.B uses the missing class c.D". Only one missing class is listed for each
     * package.
     */
    record Missing(List<String> inOwnCode, List<String> inLibraries) {}

    private final Class<?> plugin;
    private final Map<Class<?>, ClassFile> files = new HashMap<>();
    private final Set<Class<?>> reached = new HashSet<>();
    private final Deque<Class<?>> toVisit = new ArrayDeque<>();
    private final Map<String, String> missingInOwnCode = new LinkedHashMap<>();
    private final Map<String, String> missingInLibraries = new LinkedHashMap<>();

    private PluginLinkageCheck(Class<?> plugin) {
        this.plugin = plugin;
    }

    /** Returns the names of the abstract methods that a class inherits and does not implement. */
    static List<String> unimplementedMethods(Class<?> type) throws IOException {
        Set<Member> required = new LinkedHashSet<>();
        Set<Member> implemented = new HashSet<>();
        for (Class<?> supertype : withSupertypes(type)) {
            ClassFile file = ClassFile.of(supertype);
            required.addAll(file.members(true));
            implemented.addAll(file.members(false));
        }
        required.removeAll(implemented);
        return required.stream().map(Member::name).toList();
    }

    /** Returns the classes, methods and fields that a plugin uses and cannot load. */
    static Missing findMissing(Class<?> plugin) throws IOException {
        var links = new PluginLinkageCheck(plugin);
        links.reach(plugin);
        while (!links.toVisit.isEmpty()) {
            links.visit(links.toVisit.remove());
        }
        return new Missing(
                List.copyOf(links.missingInOwnCode.values()), List.copyOf(links.missingInLibraries.values()));
    }

    private void reach(Class<?> type) {
        for (Class<?> each : withSupertypes(type)) {
            boolean belongsToPlugin = each.getClassLoader() instanceof URLClassLoader || isOwn(each);
            if (belongsToPlugin && reached.add(each)) {
                toVisit.add(each);
            }
        }
    }

    private void visit(Class<?> user) throws IOException {
        ClassFile file = fileOf(user);
        for (String name : file.usedClasses()) {
            load(user, name).ifPresent(this::reach);
        }
        for (Reference reference : file.usedMembers()) {
            Optional<Class<?>> owner = load(user, reference.owner());
            owner.ifPresent(this::reach);
            if (owner.isPresent() && !has(owner.get(), reference.member())) {
                String member = describe(reference);
                report(user, member, "the missing " + member);
            }
        }
    }

    private Optional<Class<?>> load(Class<?> user, String name) {
        String packageName = name.substring(0, name.lastIndexOf('.') + 1);
        try {
            return Optional.of(Class.forName(name, false, user.getClassLoader()));
        } catch (ClassNotFoundException e) {
            if (isOwn(user) || name.startsWith("java.")) {
                report(user, packageName, "the missing class " + name);
            }
        } catch (LinkageError | SecurityException e) {
            // A library's class may extend a class of an optional dependency.
            if (isOwn(user) || !(e instanceof NoClassDefFoundError)) {
                report(user, packageName, "the class " + name + ", which cannot be loaded (" + e + ")");
            }
        }
        return Optional.empty();
    }

    private boolean has(Class<?> owner, Member member) throws IOException {
        // MethodHandle.invoke and the methods of VarHandle accept any descriptor.
        if (owner.getPackageName().equals("java.lang.invoke")) {
            return true;
        }
        for (Class<?> type : member.isConstructor() ? Set.of(owner) : withSupertypes(owner)) {
            if (fileOf(type).declared().containsKey(member)) {
                return true;
            }
        }
        return false;
    }

    private static String describe(Reference reference) {
        Member member = reference.member();
        if (member.isConstructor()) {
            return "constructor " + reference.owner() + member.descriptor();
        }
        String name = reference.owner() + "." + member.name();
        return member.descriptor().startsWith("(") ? "method " + name + member.descriptor() : "field " + name;
    }

    private void report(Class<?> user, String key, String what) {
        (isOwn(user) ? missingInOwnCode : missingInLibraries).putIfAbsent(key, user.getName() + " uses " + what);
    }

    private boolean isOwn(Class<?> type) {
        // A class loader gives the classes of one jar the same protection domain.
        return type.getProtectionDomain().equals(plugin.getProtectionDomain())
                && organization(type).equals(organization(plugin));
    }

    private static String organization(Class<?> type) {
        return type.getPackageName().replaceFirst("^([^.]*\\.[^.]*)\\..*", "$1");
    }

    private ClassFile fileOf(Class<?> type) throws IOException {
        ClassFile file = files.get(type);
        if (file == null) {
            file = ClassFile.of(type);
            files.put(type, file);
        }
        return file;
    }

    /** Returns a type with all its superclasses and interfaces. Interfaces have the methods of {@code Object} too. */
    private static Set<Class<?>> withSupertypes(Class<?> type) {
        Set<Class<?>> all = new LinkedHashSet<>(List.of(type));
        if (type.getSuperclass() != null) {
            all.addAll(withSupertypes(type.getSuperclass()));
        }
        for (Class<?> implemented : type.getInterfaces()) {
            all.addAll(withSupertypes(implemented));
        }
        all.add(Object.class);
        return all;
    }
}
