package dev.topoxy.app.cli;

import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.support.LegalTopicNames;
import dev.topoxy.monitor.observe.query.BrokerClientConnector;
import dev.topoxy.monitor.observe.query.Brokers;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.requests.ApiVersionsRequest;

/**
 * The command {@code topoxy check-copy}: reads a topic's {@link RecentRecords} with the user's own credentials, and
 * prints the result of their {@link CopyCheck}. It needs no running proxy, and prints no key, value or header.
 */
final class CheckCopyCommand extends Command {

    private static final String PARTITIONS = "partitions";
    private static final String MAX_REQUEST_SIZE = "max-request-size";

    /** The exit code if the copy would miss state, or stop the application. */
    private static final int UNSUITABLE = 4;

    private static final int MAX_API_VERSIONS_BYTES = 1 << 20;

    CheckCopyCommand() {
        super("check-copy", "Check whether a topic's recent records can be copied by key. Changes nothing.");
    }

    @Override
    Options options() {
        return BrokerOptions.options()
                .addOption(CommandArguments.topic())
                .addOption(CommandArguments.value(
                        PARTITIONS, "N", "The partitions of the state. Without it, keys are not checked."))
                .addOption(CommandArguments.value(
                        MAX_REQUEST_SIZE, "BYTES", "The max.request.size of the application's producer. Required."));
    }

    @Override
    Map<String, List<String>> choices() {
        return Map.of();
    }

    @Override
    String notes() {
        return """
            The steps of topoxy topic print this command with its options. It needs READ on the topic, joins no group,
            and prints no key, value or header.
            Example: topoxy check-copy orders --partitions 6 --max-request-size 1048588 --bootstrap-servers broker1:9092
            Exit codes: 0 yes, 1 cannot tell, 2 invalid options, 4 no.
            """;
    }

    @Override
    String run(CommandLine options, Map<String, String> environment) throws CommandException {
        String topic = CommandArguments.required(options, CommandArguments.TOPIC);
        if (!LegalTopicNames.isLegal(topic)) {
            throw CommandException.usage(LogText.quoted(topic) + " is no legal name of a topic");
        }
        OptionalInt statePartitions =
                options.hasOption(PARTITIONS) ? OptionalInt.of(positive(options, PARTITIONS)) : OptionalInt.empty();
        int maxRequestSize = positive(options, MAX_REQUEST_SIZE);
        ClusterConfig cluster = BrokerOptions.cluster(options, environment, this::warn);

        CopyCheck.Result result;
        MutedLog log = new MutedLog(environment);
        try {
            result = check(cluster.access(), topic, statePartitions, maxRequestSize);
        } catch (TopicAuthorizationException e) {
            throw cannotRead(
                    topic,
                    "the brokers deny it. Fix: pass --command-config with the credentials of a principal that has an ACL"
                            + " for READ on the topic, such as the application's.");
        } catch (IOException | KafkaException e) {
            throw cannotRead(topic, BrokerOptions.explain(cluster, e));
        } finally {
            log.restore();
        }

        String output = text(topic, result);
        return switch (result.answer()) {
            case YES -> output;
            case NO -> throw CommandException.rejection(UNSUITABLE, output, "the copy does not work for " + topic);
            case CANNOT_TELL ->
                throw CommandException.rejection(
                        CommandException.FAILED, output, "cannot tell whether the copy works for " + topic);
        };
    }

    private static int positive(CommandLine options, String option) throws CommandException {
        String value = CommandArguments.required(options, option);
        if (!value.matches("[1-9]\\d{0,9}") || Long.parseLong(value) > Integer.MAX_VALUE) {
            throw CommandException.usage("--" + option + " " + LogText.quoted(value)
                    + " is invalid: use a number from 1 to " + Integer.MAX_VALUE);
        }
        return Integer.parseInt(value);
    }

    private static CopyCheck.Result check(
            KafkaAccess access, String topic, OptionalInt statePartitions, int maxRequestSize)
            throws IOException, CommandException {
        connect(access);
        try (RecentRecords records = new RecentRecords(access, topic)) {
            int partitions = records.countPartitions();
            if (partitions == 0) {
                throw cannotRead(topic, "it does not exist. Fix: check its name, and --bootstrap-servers.");
            }
            CopyCheck check = new CopyCheck(partitions, statePartitions, maxRequestSize);
            return check.result(records.read(partitions, check::add));
        }
    }

    /** Fails at once if no bootstrap server accepts a connection. A consumer would try again until its timeout. */
    private static void connect(KafkaAccess access) throws IOException {
        IOException failure = new IOException("no bootstrap server responds");
        try (Brokers brokers = new BrokerClientConnector(access, BrokerOptions.TIMEOUT).open(MAX_API_VERSIONS_BYTES)) {
            for (Node server : brokers.bootstrapServers()) {
                try {
                    brokers.ask(server, new ApiVersionsRequest.Builder(), ApiVersionsResponseData.class);
                    return;
                } catch (IOException e) {
                    failure.addSuppressed(e);
                }
            }
        }
        throw failure;
    }

    private static CommandException cannotRead(String topic, String reason) {
        return CommandException.failure("cannot read the topic " + topic + ": " + reason);
    }

    private static String text(String topic, CopyCheck.Result result) {
        PlainText text = new PlainText();
        text.add(
                switch (result.answer()) {
                    case YES -> "Yes: the copy works for the records of " + topic + " that were read.";
                    case NO -> "No: the copy does not work for " + topic + ".";
                    case CANNOT_TELL -> "Cannot tell whether the copy works for " + topic + ".";
                });
        result.findings().forEach(finding -> text.paragraph(PlainText.INDENT, finding.text()));
        if (result.answer() == CopyCheck.Answer.NO) {
            text.add("Do not deploy the copy, and add no partitions. Move to a new topic instead: see docs/move.md");
        }
        return text.toString();
    }
}
