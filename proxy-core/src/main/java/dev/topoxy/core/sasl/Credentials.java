package dev.topoxy.core.sasl;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.file.FileChanges;
import dev.topoxy.core.log.RateLimitedLog;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.apache.kafka.common.config.SaslConfigs;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns one set of SASL credentials for one cluster, and renews it for the relay and Topoxy's own clients together.
 * Thread-safe.
 *
 * <p>One {@link CredentialsVersion} is in use. If a file changes, or if an authentication fails, this class does what a
 * restart would do: it reads the files again, and gets a new token or ticket. The result is a <em>candidate</em>, which
 * replaces the version in use only when a broker has accepted it. A half-written file therefore takes nothing away.
 * As long as the version in use is not what the files say, the renewal is repeated after each {@link #RETRY_PAUSE}.
 *
 * <p>A candidate that follows a failure is only tried on the brokers that have failed, and at most one is made in
 * {@link #RENEWAL_PAUSE}. So a broker that rejects everything neither disturbs the connections to other brokers, nor
 * floods a KDC or token endpoint.
 *
 * <p>If a {@code client.properties} gets other {@code bootstrap.servers} or another {@code security.protocol}, its
 * credentials are meant for other brokers or for TLS, and are not used before a restart or a reload.
 */
public final class Credentials {

    static final Duration RENEWAL_PAUSE = Duration.ofSeconds(10);

    /** Follows a renewal that has failed. Kafka's own refresh may be asking for a token or ticket too. */
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(30);

    /** Other authentications wait this long for a renewal, and then go on without it, because a KDC may be silent. */
    private static final Duration RENEWAL_WAIT = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(Credentials.class);

    /**
     * What must be equal for connections to share their credentials.
     *
     * @param bootstrapServers the cluster's addresses, separated by commas
     */
    public record Key(LoginSettings settings, String bootstrapServers, boolean hasTls) {

        /** Returns the settings as they were when the configuration was loaded. */
        public LoginSettings atStart() {
            return settings.atStart();
        }

        public String mechanism() {
            return settings.mechanism();
        }

        /** Returns a version of the settings {@link #atStart}, which nobody renews. Reads files with passwords. */
        public CredentialsVersion readOnce() throws IOException {
            return read(atStart());
        }

        private CredentialsVersion read(LoginSettings login) throws IOException {
            return new CredentialsVersion(
                    SaslSettings.of(login), SaslSettings.ofConnection(bootstrapServers, hasTls), login.plugins());
        }
    }

    private record Candidate(CredentialsVersion version, boolean isForAllBrokers) {}

    private final Key key;
    private final LongSupplier nanoTime;
    private final AtomicInteger generation = new AtomicInteger();
    private final LongAdder failedRenewals = new LongAdder();
    private final RateLimitedLog warnings = new RateLimitedLog(log, Duration.ofMinutes(1));

    /** The brokers whose last authentication with the version in use has failed. */
    private final Set<HostPort> failing = new HashSet<>();

    private volatile FileChanges files;
    private volatile boolean isAbandoned;
    private volatile @Nullable CredentialsVersion inUse;

    /** What the files said when they were last read. Null if that has failed. */
    private @Nullable CredentialsVersion inFiles;

    private @Nullable Candidate candidate;
    private @Nullable CompletableFuture<Void> renewal;
    private long nextRenewalNanos;
    private long nextRetryNanos;
    private int users;

    /** Creates credentials for one user. To share them, lease them from {@link CredentialsOwners}. */
    public Credentials(Key key) {
        this(key, System::nanoTime);
    }

    public Credentials(Key key, LongSupplier nanoTime) {
        this.key = key;
        this.nanoTime = nanoTime;
        files = new FileChanges(key.settings.files());
        nextRenewalNanos = nanoTime.getAsLong();
        nextRetryNanos = nextRenewalNanos;
    }

    /** Returns the settings as they were when the configuration was loaded. */
    public LoginSettings atStart() {
        return key.atStart();
    }

    /** Returns a number that changes when the version in use is replaced. Does not block. */
    public int generation() {
        return generation.get();
    }

    /** Returns whether a file has changed since it was read. May block. */
    public boolean hasChangedFiles() {
        return !files.isUnchanged();
    }

    /** Returns whether the files were unreadable, or had other settings than those in use, when they were last read. */
    public synchronized boolean isBehindFiles() {
        CredentialsVersion current = inUse;
        return current != null && (inFiles == null || !inFiles.hasSettingsOf(current));
    }

    /** Returns whether the last lease on these credentials has ended, so that nobody needs them renewed. */
    public boolean isAbandoned() {
        return isAbandoned;
    }

    void abandon() {
        isAbandoned = true;
    }

    long failedRenewals() {
        return failedRenewals.sum();
    }

    /**
     * Returns a number that changes with the {@link #generation}, with what the files and config providers contain now, and
     * with the keytab. Asks no broker, KDC or token endpoint, but may block.
     */
    public int fingerprint() {
        try {
            Map<String, Object> sasl = SaslSettings.of(key.settings.reread());
            Optional<File> keytab = Keytabs.fileIn(String.valueOf(sasl.get(SaslConfigs.SASL_JAAS_CONFIG)));
            return Objects.hash(generation(), sasl, keytab.map(File::lastModified));
        } catch (IOException unreadable) {
            return generation();
        }
    }

    /** Returns the version in use. The first call reads the files. */
    public CredentialsVersion inUse() throws IOException {
        CredentialsVersion known = inUse;
        if (known != null) {
            return known;
        }
        CredentialsVersion first = key.readOnce();
        // The files may have changed between the loading of the configuration and the creation of this object.
        CredentialsVersion latest = key.settings instanceof LoginSettings.Renewable ? readIfPossible() : first;
        synchronized (this) {
            if (inUse == null) {
                inFiles = latest;
                inUse = first;
            }
            return inUse;
        }
    }

    private @Nullable CredentialsVersion readIfPossible() {
        try {
            return key.read(key.settings.reread());
        } catch (IOException repeatedByTheFirstRenewal) {
            return null;
        }
    }

    /** Allows calls of {@link #chooseFor} until {@link #release}. Tokens and tickets are only kept meanwhile. */
    public synchronized void retain() {
        users++;
    }

    /** Undoes one call of {@link #retain}. Does not block. */
    public synchronized void release() {
        if (--users == 0) {
            dropCandidate();
            CredentialsVersion idle = inUse;
            if (idle != null) {
                inUse = idle.withoutLogin();
                idle.retire();
            }
        }
    }

    /** Gets a token or ticket for the version in use, or else for the files if they have changed. Blocks. */
    public void logIn() throws IOException {
        CredentialsVersion current = inUse();
        try {
            current.login();
        } catch (IOException e) {
            CredentialsVersion latest = key.read(key.settings.reread());
            if (latest.hasSettingsOf(current)) {
                throw e;
            }
            latest.login();
            onRead(latest);
            use(latest);
        }
    }

    /**
     * Returns the version for the next authentication to a broker, and renews the credentials first if that is due.
     * Blocks. Report the outcome to {@link #onAccepted} or {@link #onFailed}.
     */
    public CredentialsVersion chooseFor(HostPort broker) throws IOException {
        CredentialsVersion current = inUse();
        renewIfDue(broker, current);
        synchronized (this) {
            if (users == 0) {
                throw new IOException("the cluster was stopped");
            }
            return candidate != null && (candidate.isForAllBrokers || failing.contains(broker))
                    ? candidate.version
                    : Objects.requireNonNull(inUse);
        }
    }

    private void renewIfDue(HostPort broker, CredentialsVersion current) {
        boolean hasChanged = hasChangedFiles();
        boolean followsFiles;
        boolean isAfterFailure;
        boolean isMine;
        CompletableFuture<Void> running;
        synchronized (this) {
            long now = nanoTime.getAsLong();
            boolean isWaitingForBroker = candidate != null && candidate.isForAllBrokers;
            followsFiles = hasChanged || (isBehindFiles() && !isWaitingForBroker && now - nextRetryNanos >= 0);
            isAfterFailure = failing.contains(broker) && now - nextRenewalNanos >= 0;
            isMine = renewal == null && (followsFiles || isAfterFailure);
            if (isMine) {
                renewal = new CompletableFuture<Void>()
                        .completeOnTimeout(null, RENEWAL_WAIT.toMillis(), TimeUnit.MILLISECONDS);
            }
            running = renewal;
        }
        if (isMine) {
            renew(current, followsFiles, isAfterFailure);
        } else if (running != null) {
            running.join();
        }
    }

    private void renew(CredentialsVersion current, boolean followsFiles, boolean isAfterFailure) {
        Duration pause = RENEWAL_PAUSE;
        try {
            if (isAfterFailure && current.usesKerberos()) {
                Krb5Conf.reread();
            }
            // If the files cannot be read, the previous settings may still yield a new token or ticket.
            CredentialsVersion latest = readAgain(current).orElseGet(current::forNewLogin);
            boolean isForAllBrokers = followsFiles && !latest.hasSettingsOf(current);
            if (isForAllBrokers || isAfterFailure) {
                latest.login();
                propose(new Candidate(latest, isForAllBrokers));
            }
        } catch (IOException e) {
            pause = RETRY_PAUSE;
            onFailedRenewal("renew", e);
        } finally {
            endRenewal(isAfterFailure, pause);
        }
    }

    private Optional<CredentialsVersion> readAgain(CredentialsVersion current) {
        CredentialsVersion latest = null;
        try {
            files = new FileChanges(key.settings.files());
            CredentialsVersion read = key.read(key.settings.reread());
            if (current.hasJaasEntry() && !read.hasJaasEntry()) {
                throw new IOException("the JAAS entry is missing or invalid");
            }
            latest = read;
        } catch (IOException | RuntimeException | LinkageError e) {
            // Without a file descriptor, any code can fail in any way.
            onFailedRenewal("read", e);
        }
        onRead(latest);
        return Optional.ofNullable(latest);
    }

    /** Withdraws a candidate that the files no longer contain. */
    private synchronized void onRead(@Nullable CredentialsVersion latest) {
        inFiles = latest;
        if (candidate != null && (latest == null || !latest.hasSettingsOf(candidate.version))) {
            dropCandidate();
        }
    }

    private void onFailedRenewal(String action, Throwable failure) {
        failedRenewals.increment();
        warnings.warn(
                action,
                "Cannot {} the credentials for {}, so the previous ones stay in use until a later attempt works: {}",
                action,
                key.bootstrapServers,
                failure instanceof IOException
                        ? String.valueOf(failure.getMessage())
                        : failure.getClass().getName());
    }

    private synchronized void propose(Candidate next) {
        dropCandidate();
        candidate = next;
        if (users == 0) {
            dropCandidate();
        }
    }

    private synchronized void endRenewal(boolean isAfterFailure, Duration pause) {
        long now = nanoTime.getAsLong();
        nextRetryNanos = now + RETRY_PAUSE.toNanos();
        if (isAfterFailure) {
            nextRenewalNanos = now + pause.toNanos();
        }
        Objects.requireNonNull(renewal).complete(null);
        renewal = null;
    }

    /** Returns whether no broker has judged a version yet. Does not block. */
    public synchronized boolean isCandidate(CredentialsVersion version) {
        return candidate != null && candidate.version.equals(version);
    }

    /** Does not block. */
    public boolean isInUse(CredentialsVersion version) {
        return version.equals(inUse);
    }

    /** Reports that a broker has accepted a version. Does not block. */
    public synchronized void onAccepted(CredentialsVersion version, HostPort broker) {
        if (isCandidate(version)) {
            candidate = null;
            use(version);
            log.info("Renewed the credentials for {}. Broker {} has accepted them", key.bootstrapServers, broker);
        } else if (isInUse(version)) {
            failing.remove(broker);
        }
    }

    /** Reports that a broker has rejected a version, or that the version yields no token for it. Does not block. */
    public synchronized void onFailed(CredentialsVersion version, HostPort broker) {
        if (isCandidate(version)) {
            dropCandidate();
            failedRenewals.increment();
            nextRetryNanos = nanoTime.getAsLong() + RETRY_PAUSE.toNanos();
            if (!failing.contains(broker)) {
                warnings.warn(
                        "rejected",
                        "Broker {} has not accepted the changed credentials, so the previous ones stay in use until"
                                + " it does.",
                        broker);
            }
        } else if (isInUse(version)) {
            failing.add(broker);
        }
    }

    private synchronized void use(CredentialsVersion next) {
        Objects.requireNonNull(inUse).retire();
        inUse = next;
        failing.clear();
        generation.incrementAndGet();
    }

    private void dropCandidate() {
        if (candidate != null) {
            candidate.version.retire();
            candidate = null;
        }
    }
}
