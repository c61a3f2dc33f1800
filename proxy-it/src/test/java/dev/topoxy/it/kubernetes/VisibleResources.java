package dev.topoxy.it.kubernetes;

import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.utils.Utils;

/**
 * Prints the topics and groups that the broker shows to a login, in one line for each {@code client.properties} in the
 * arguments. Read and Write imply Describe, so a login can neither read nor change what it is not shown.
 */
final class VisibleResources {

    private VisibleResources() {}

    public static void main(String[] args) throws Exception {
        for (String login : args) {
            try (Admin admin = Admin.create(Utils.loadProps(login))) {
                Set<String> topics = admin.listTopics().names().get();
                List<String> groups = admin.listGroups().all().get().stream()
                        .map(GroupListing::groupId)
                        .toList();
                System.out.println(login + ": topics " + topics + ", groups " + groups);
            }
        }
    }
}
