package dev.topoxy.app.cli;

import dev.topoxy.app.config.ExposedListenerCheck;
import dev.topoxy.core.server.ListenSettings;
import dev.topoxy.monitor.share.fleet.Mode;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Looks for ACLs that name a host, for {@code topoxy doctor}. Brokers compare such an ACL with Topoxy's address, so it
 * applies to all clients of a gateway or to none.
 *
 * @param isExposed whether other machines can reach the listener, so that {@code doctor} also fails if it cannot look
 */
record HostAclCheck(boolean isExposed) {

    private static final String SUBJECT = "host ACLs";
    private static final String ANY_HOST = "*";

    /** Includes a gateway on the loopback interface, so that you can check a cluster before you serve other machines. */
    static Optional<HostAclCheck> of(Mode mode, ListenSettings listen) {
        return Optional.of(new HostAclCheck(ExposedListenerCheck.isExposed(listen)))
                .filter(check -> mode == Mode.GATEWAY || (mode == Mode.SIDECAR && check.isExposed));
    }

    DoctorFinding finding(Admin admin) throws InterruptedException {
        try {
            return finding(admin.describeAcls(AclBindingFilter.ANY).values().get());
        } catch (ExecutionException e) {
            if (e.getCause() instanceof SecurityDisabledException
                    || e.getCause() instanceof UnsupportedVersionException) {
                return DoctorFinding.yes(SUBJECT, "the brokers use no ACLs");
            }
            return cannotCheck(
                    e.getCause() instanceof AuthorizationException
                            ? "Topoxy's principal may not read the ACLs"
                            : "the request has failed with " + e.getCause());
        }
    }

    DoctorFinding cannotCheck(String reason) {
        String text = "cannot check whether an ACL names a host: " + reason;
        String how = "run doctor with a --command-config whose principal has Describe on the cluster";
        return isExposed
                ? DoctorFinding.no(SUBJECT, text, how)
                : DoctorFinding.unknown(SUBJECT, text + ". Before you serve other machines, " + how, "");
    }

    private static DoctorFinding finding(Collection<AclBinding> acls) {
        List<String> namingHosts = acls.stream()
                .filter(acl -> !acl.entry().host().equals(ANY_HOST))
                .map(HostAclCheck::describe)
                .sorted()
                .toList();
        if (namingHosts.isEmpty()) {
            return DoctorFinding.yes(SUBJECT, "no ACL names a host");
        }
        return DoctorFinding.no(
                SUBJECT,
                "the brokers see only Topoxy's address, so an ACL that names a host applies to all of its clients or to"
                        + " none: " + namingHosts.get(0)
                        + (namingHosts.size() > 1 ? ", and " + (namingHosts.size() - 1) + " more" : ""),
                "base these ACLs on principals alone, or give each application a sidecar on 127.0.0.1 (--mode sidecar)");
    }

    private static String describe(AclBinding acl) {
        return "%s %s for %s from host %s on %s %s (%s)"
                .formatted(
                        acl.entry().permissionType(),
                        acl.entry().operation(),
                        acl.entry().principal(),
                        acl.entry().host(),
                        acl.pattern().resourceType(),
                        acl.pattern().name(),
                        acl.pattern().patternType());
    }
}
