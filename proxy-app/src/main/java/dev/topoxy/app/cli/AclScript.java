package dev.topoxy.app.cli;

import java.util.ArrayList;
import java.util.List;

/**
 * Builds a shell script that grants ACLs to Topoxy's user with {@code kafka-acls.sh}, without taking access away from
 * any other user.
 *
 * <p>With {@code allow.everyone.if.no.acl.found=true}, a resource is open to all users until it gets its first ACL. An
 * ACL for the topic {@code *} would thus lock every application out. On such a cluster, the script only adds ACLs to
 * resources that already have an ACL. Topoxy can use the other resources anyway.
 *
 * <p>The script cannot read the value of that setting: brokers list its name if it is configured, but hide its value,
 * as they do for all settings of plugins. The script therefore assumes {@code true} if the brokers list the name. The
 * operator can override this with the variable {@code ALLOW_EVERYONE}.
 */
final class AclScript {

    /** The Kafka user that gets the ACLs, and the bootstrap servers of its cluster. */
    record Grantee(String servers, String principal) {}

    /** A resource, as options of {@code kafka-acls.sh}. */
    record Resource(String options) {
        static final Resource CLUSTER = new Resource("--cluster");
        static final Resource ALL_TOPICS = topic("*");
        static final Resource ALL_GROUPS = new Resource("--group '*'");
        static final Resource ALL_TRANSACTIONS = new Resource("--transactional-id '*'");

        static Resource topic(String name) {
            return new Resource("--topic " + quoted(name));
        }

        /**
         * Returns the options for listing all ACLs that apply to this resource, including wildcard and prefixed ACLs.
         * The cluster resource is listed without {@code --resource-pattern-type match}, because the tool would then
         * ignore {@code --cluster}.
         */
        String filter() {
            return equals(CLUSTER) ? options : options + " --resource-pattern-type match";
        }
    }

    private static final String PREAMBLE = """
            # Grants Topoxy its rights. Arguments are passed to Kafka's tools. Applications keep their own rights.
            set -e

            # With allow.everyone.if.no.acl.found=true, the first ACL on a resource locks all other users out of it.
            # Brokers hide the value of that setting. If yours set it to false, run this script with ALLOW_EVERYONE=false.
            denies_by_default() {
                [ "${ALLOW_EVERYONE:-}" = false ] && return
                [ -z "${ALLOW_EVERYONE:-}" ] && settings=$(kafka-configs.sh "$@" --describe --all --entity-type brokers) || return
                case $settings in
                    *allow.everyone.if.no.acl.found=false*) ;;
                    *allow.everyone.if.no.acl.found=*) return 1 ;;
                    *authorizer.class.name=*) ;;
                    *) return 1 ;;
                esac
            }

            may_get_acl() {
                resource=$1
                shift
                [ "$closed" = true ] && return
                acls=$(kafka-acls.sh --list "$@") || exit
                case $acls in *principal=*) return ;; esac
                echo "Skipped $resource: it has no ACL, and the first one could lock other users out."
                skipped=true
                return 1
            }

            skipped=false""";

    private static final String EPILOGUE = """

            if [ "$skipped" = true ]; then
                echo "The brokers may set allow.everyone.if.no.acl.found=true. Then what was skipped is open to Topoxy anyway."
                echo "If that setting is false, run this script again with ALLOW_EVERYONE=false."
            fi
            """;

    private final List<String> lines = new ArrayList<>();

    /**
     * The bootstrap servers of the cluster that the script has last checked for whether it denies access by default.
     * The check is repeated when the servers change, because the description store may use a different cluster.
     */
    private String checkedServers = "";

    void heading(String text) {
        lines.add("");
        comment(text);
    }

    void comment(String text) {
        lines.add("# " + text);
    }

    /**
     * Adds a separate command for each resource, because the script may have to skip the resources that have no ACL
     * yet.
     */
    void grant(Grantee user, List<Resource> resources, String... operations) {
        if (!user.servers().equals(checkedServers)) {
            checkedServers = user.servers();
            lines.add("if denies_by_default %s; then closed=true; else closed=false; fi".formatted(connection(user)));
        }
        resources.forEach(resource -> lines.addAll(command(user, resource, operations)));
    }

    /** Adds a command that is commented out. Call this only after a {@link #grant} on the same cluster. */
    void suggest(Grantee user, Resource resource, String operation) {
        command(user, resource, operation).forEach(this::comment);
    }

    String text() {
        return checkedServers.isEmpty()
                ? String.join("\n", lines).strip() + "\n"
                : String.join("\n", PREAMBLE, String.join("\n", lines), EPILOGUE);
    }

    private static List<String> command(Grantee user, Resource resource, String... operations) {
        String name = resource.options().substring("--".length()).replace("'", "");
        return List.of(
                "! may_get_acl %s %s %s ||".formatted(quoted(name), connection(user), resource.filter()),
                "    kafka-acls.sh %s --add --allow-principal %s %s --operation %s"
                        .formatted(
                                connection(user),
                                quoted(user.principal()),
                                resource.options(),
                                String.join(" --operation ", operations)));
    }

    private static String connection(Grantee user) {
        return "--bootstrap-server " + quoted(user.servers()) + " \"$@\"";
    }

    private static String quoted(String word) {
        return word.matches("[\\w.,:-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
