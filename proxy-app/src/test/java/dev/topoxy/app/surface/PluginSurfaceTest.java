package dev.topoxy.app.surface;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PluginSurfaceTest {

    private static final String PACKAGE = "dev.topoxy.plugin";

    private final Surface surface = new Surface();

    @Test
    void the_plugin_api_is_kept() throws Exception {
        for (JavaClass type : new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .importPackages(PACKAGE)) {
            if (type.getPackageName().equals(PACKAGE)
                    && isVisible(type.reflect().getModifiers())) {
                add(type.reflect());
            }
        }
        surface.assertMatches("plugin-api.txt");
    }

    private void add(Class<?> type) throws IllegalAccessException {
        add(type, type.toGenericString().replace(" " + type.getName(), "").replace("abstract interface", "interface"));
        Stream.concat(Stream.ofNullable(type.getGenericSuperclass()), Stream.of(type.getGenericInterfaces()))
                .filter(parent -> !parent.equals(Object.class))
                .forEach(parent -> add(type, "is a " + parent.getTypeName()));
        Stream.<Executable>concat(Stream.of(type.getDeclaredConstructors()), Stream.of(type.getDeclaredMethods()))
                .filter(member -> isVisible(member.getModifiers()) && !member.isSynthetic())
                .forEach(member -> add(type, member.toGenericString()));
        for (Field field : type.getDeclaredFields()) {
            if (isVisible(field.getModifiers())) {
                boolean constant = Modifier.isStatic(field.getModifiers());
                add(type, field.toGenericString() + (constant ? " = " + field.get(null) : ""));
            }
        }
        // Another abstract method is an addition, but breaks the plugins that do not implement it.
        long required = Stream.concat(Stream.of(type.getMethods()), Stream.of(type.getDeclaredMethods()))
                .filter(method -> Modifier.isAbstract(method.getModifiers()))
                .distinct()
                .count();
        add(type, "abstract methods: " + required);
    }

    private void add(Class<?> type, String declaration) {
        String item = declaration.replace(type.getName() + ".", "").replace(", ", ",");
        surface.add(type.getName(), item.replaceAll("\\b(java\\.[a-z.]+|" + PACKAGE + ")\\.", ""));
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }
}
