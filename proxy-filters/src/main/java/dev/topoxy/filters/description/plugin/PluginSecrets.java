package dev.topoxy.filters.description.plugin;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Hides secrets in the error messages of a plugin, before the admin port shows them. It knows the values of the
 * settings whose names suggest a secret, and the usual ways to put a password into a URL.
 */
final class PluginSecrets {

    static final PluginSecrets NONE = new PluginSecrets(Map.of());

    private static final String HIDDEN = "[hidden]";
    private static final String SECRET_NAME = "(?i:pass|pwd|secret|token|key|credential|jaas)";
    private static final Pattern SETTING = Pattern.compile(SECRET_NAME);
    private static final Pattern ASSIGNMENT = Pattern.compile("(" + SECRET_NAME + "\\w{0,20}=)(\"[^\"]*\"|[^\\s&;]+)");
    private static final Pattern USER_INFO = Pattern.compile("(://[^/\\s:@]*:)\\S*@");

    /** Longest first, because one may contain another. */
    private final List<String> values;

    PluginSecrets(Map<String, String> pluginConfig) {
        values = pluginConfig.entrySet().stream()
                .filter(setting -> SETTING.matcher(setting.getKey()).find())
                .map(Map.Entry::getValue)
                .filter(value -> !value.isBlank())
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
    }

    String hide(String message) {
        String text = message;
        for (String value : values) {
            text = text.replace(value, HIDDEN);
        }
        text = ASSIGNMENT.matcher(text).replaceAll("$1" + HIDDEN);
        return USER_INFO.matcher(text).replaceAll("$1" + HIDDEN + "@");
    }
}
