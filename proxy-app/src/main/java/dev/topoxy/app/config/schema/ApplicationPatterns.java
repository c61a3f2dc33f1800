package dev.topoxy.app.config.schema;

import dev.topoxy.app.config.schema.ValueType.ListOf;
import dev.topoxy.app.config.schema.ValueType.Single;
import dev.topoxy.app.config.syntax.ConfigErrors;
import dev.topoxy.app.config.syntax.ConfigNode;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses a setting that lists patterns for application names, in which {@code *} stands for any text. Warns if a
 * pattern looks like a regular expression.
 */
public final class ApplicationPatterns implements ValueType<List<String>> {

    /**
     * Finds signs of a regular expression. A dot and a star directly after a word do not count, because
     * {@code com.example.*} is a correct pattern.
     */
    private static final Pattern REGULAR_EXPRESSION = Pattern.compile("(^|[-_])\\.\\*|\\.\\+|^\\^|\\$$|[|?\\[\\\\]");

    private final ListOf<String> list =
            new ListOf<>(new Single<>("a pattern like orders-*", ValueTypes.NON_EMPTY_TEXT.parser()));

    @Override
    public String description() {
        return list.description();
    }

    @Override
    public Optional<List<String>> read(ConfigNode value, String path, ConfigErrors errors) {
        Optional<List<String>> patterns = list.read(value, path, errors);
        warnings(patterns.orElse(List.of())).forEach(warning -> errors.warn(value.origin(), path, warning));
        return patterns;
    }

    /** Returns a warning for each pattern that was probably meant as a regular expression. */
    public static Stream<String> warnings(Collection<String> patterns) {
        return patterns.stream()
                .filter(REGULAR_EXPRESSION.asPredicate())
                .map(pattern -> "'" + pattern
                        + "' looks like a regular expression, but only * is special: specify a pattern like orders-*");
    }
}
