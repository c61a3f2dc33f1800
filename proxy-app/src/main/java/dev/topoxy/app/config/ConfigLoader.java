package dev.topoxy.app.config;

import dev.topoxy.app.config.alert.WebhookSection;
import dev.topoxy.app.config.schema.Section;
import dev.topoxy.app.config.schema.SectionReader;
import dev.topoxy.app.config.syntax.ConfigErrors;
import dev.topoxy.app.config.syntax.ConfigNode;
import dev.topoxy.app.config.syntax.ConfigSyntaxException;
import dev.topoxy.app.config.syntax.EnvironmentSubstitution;
import dev.topoxy.app.config.syntax.Origin;
import dev.topoxy.app.config.syntax.YamlFile;
import dev.topoxy.core.file.UserText;
import dev.topoxy.monitor.report.alert.AlertSettings;
import java.io.CharConversionException;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Loads a configuration from a file, from text or from command line options. */
public final class ConfigLoader {
    private static final long MAX_FILE_BYTES = 1 << 20;
    private static final Origin COMMAND_LINE = Origin.of("command line");

    private final Path home;
    private final Map<String, String> environment;
    private final boolean checksFiles;

    /**
     * Creates a loader that does not open the files that settings refer to.
     *
     * @param home the directory against which relative paths are resolved
     * @param environment the variables for {@code ${VAR}} in a file
     */
    public ConfigLoader(Path home, Map<String, String> environment) {
        this(home, environment, false);
    }

    /**
     * Creates a loader.
     *
     * @param checksFiles whether to open key files and to look for the plugin's class. Not needed at startup, because
     *     starting the proxy does both anyway
     */
    public ConfigLoader(Path home, Map<String, String> environment, boolean checksFiles) {
        this.home = home;
        this.environment = Map.copyOf(environment);
        this.checksFiles = checksFiles;
    }

    /** Reads a YAML file. */
    public ProxyConfig fromFile(Path file) throws InvalidConfigException {
        String problem;
        try {
            if (Files.isDirectory(file)) {
                problem = "is a directory, not a file";
            } else if (Files.exists(file) && Files.size(file) > MAX_FILE_BYTES) {
                problem = "is larger than 1 MiB and cannot be a configuration file";
            } else {
                return fromText(file.toString(), UserText.decode(Files.readAllBytes(file), StandardCharsets.UTF_8));
            }
        } catch (NoSuchFileException e) {
            problem = "does not exist";
        } catch (CharConversionException e) {
            problem = String.valueOf(e.getMessage());
        } catch (IOException e) {
            problem = "cannot be read: " + e.getMessage();
        }
        ConfigErrors errors = new ConfigErrors();
        errors.add(new Origin(file.toString(), 1, 1), "", problem);
        throw new InvalidConfigException(errors);
    }

    /**
     * Reads YAML text.
     *
     * @param name the name of the source in messages
     */
    public ProxyConfig fromText(String name, String text) throws InvalidConfigException {
        ConfigErrors errors = new ConfigErrors();
        InvalidConfigException invalid;
        try {
            ConfigNode root = YamlFile.read(name, text, new EnvironmentSubstitution(environment), errors);
            // YAML joins the lines of properties into a single value.
            if (root instanceof ConfigNode.Scalar scalar && scalar.text().contains("=")) {
                errors.add(
                        root.origin(),
                        "",
                        "has properties instead of YAML: pass a client.properties with --command-config");
                throw new InvalidConfigException(errors);
            }
            return read(root, errors);
        } catch (ConfigSyntaxException e) {
            invalid = new InvalidConfigException(errors);
        } catch (InvalidConfigException e) {
            invalid = e;
        }
        YamlFile.reportInvisibleCharacters(name, text, errors);
        throw new InvalidConfigException(errors, invalid.access(), invalid.mode());
    }

    /** Creates a configuration with one cluster from command line options. */
    public ProxyConfig fromOptions(Map<CommandLineSetting, String> options) throws InvalidConfigException {
        return read(written(ProxySection.SECTION, options), new ConfigErrors());
    }

    /** Returns the webhook in the options or the environment, for a command that needs no cluster. */
    public AlertSettings webhookFromOptions(Map<CommandLineSetting, String> options) throws InvalidConfigException {
        ConfigErrors errors = new ConfigErrors();
        SectionReader root = SectionReader.of(
                ProxySection.SECTION, written(ProxySection.SECTION, options), home, checksFiles, errors);
        AlertSettings alerts = new AlertSettings(
                Optional.empty(), WebhookSection.read(root.section(WebhookSection.SECTION), environment));
        if (!errors.isEmpty()) {
            throw new InvalidConfigException(errors);
        }
        return alerts;
    }

    private ProxyConfig read(ConfigNode root, ConfigErrors errors) throws InvalidConfigException {
        return ProxySection.read(
                SectionReader.of(ProxySection.SECTION, root, home, checksFiles, errors), environment, errors);
    }

    /** Converts command-line options to the nodes that a file with the same settings would yield. */
    private static ConfigNode.Mapping written(Section section, Map<CommandLineSetting, String> options) {
        Map<String, ConfigNode.Entry> entries = new LinkedHashMap<>();
        options.forEach((setting, text) -> {
            if (setting.section().path().equals(section.path())) {
                Origin origin = Origin.of(setting.option());
                // On the command line, a path is relative to the working directory.
                String value = setting == CommandLineSetting.COMMAND_CONFIG ? new File(text).getAbsolutePath() : text;
                entries.put(setting.key().name(), new ConfigNode.Entry(origin, new ConfigNode.Scalar(origin, value)));
            }
        });
        for (Section inner : section.sections()) {
            ConfigNode.Mapping node = written(inner, options);
            if (!node.entries().isEmpty()) {
                boolean isList = inner.path().endsWith("[]");
                entries.put(
                        section.nameOf(inner),
                        new ConfigNode.Entry(
                                COMMAND_LINE, isList ? new ConfigNode.Sequence(COMMAND_LINE, List.of(node)) : node));
            }
        }
        return new ConfigNode.Mapping(COMMAND_LINE, entries);
    }
}
