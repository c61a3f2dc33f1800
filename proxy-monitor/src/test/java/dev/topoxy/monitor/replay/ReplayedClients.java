package dev.topoxy.monitor.replay;

import dev.topoxy.monitor.recording.WireEvent;
import dev.topoxy.monitor.recording.WireEvent.Closed;
import dev.topoxy.monitor.recording.WireEvent.Opened;
import dev.topoxy.monitor.recording.WireEvent.Request;
import dev.topoxy.monitor.recording.WireEvent.Response;
import dev.topoxy.monitor.share.fleet.Mode;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The clients' side of a replay. It deals connections to proxies. If a proxy ends, its clients do what Kafka's do: they
 * connect and log in again, refresh their metadata, look for their coordinator, and repeat the requests that had no
 * response. What they exchange while no proxy is there for them is lost.
 */
final class ReplayedClients {

    /** The relay takes a broker for unreachable each time a client has waited this long in vain, in milliseconds. */
    private static final long NO_RESPONSE = 5_000;

    private record ClientKey(int instance, String clientId) {}

    private final Tape tape;
    private final SplittableRandom random;
    private final RecordedBrokers brokers;
    private final List<ReplayedProxy> running = new ArrayList<>();
    private final Map<Integer, Socket> sockets = new TreeMap<>();

    /** The last successful Metadata and FindCoordinator exchange of each client. */
    private final Map<ClientKey, Map<ApiKeys, RoundTrip>> lookups = new HashMap<>();

    /** The clients that have lost a connection, and have not repeated those lookups yet. */
    private final Set<ClientKey> disconnected = new HashSet<>();

    ReplayedClients(Tape tape, SplittableRandom random, LongSupplier time) {
        this.tape = tape;
        this.random = random;
        brokers = new RecordedBrokers(tape, Plan.Rights.ALL, time);
    }

    void play(WireEvent event) {
        if (event instanceof Opened opened) {
            sockets.put(opened.connection(), new Socket(opened));
            return;
        }
        Socket socket = Objects.requireNonNull(sockets.get(event.connection()), "An event of a closed connection");
        if (event instanceof Request request) {
            socket.request(tape.tripOf(request));
        } else if (event instanceof Response response) {
            socket.response(tape.tripOf(response));
        } else if (event instanceof Closed closed) {
            socket.close(closed);
            sockets.remove(event.connection());
        }
    }

    /** Does what the relay does for connections on which the broker has not responded yet. */
    void checkFirstResponses(long now) {
        sockets.values().forEach(socket -> socket.checkFirstResponse(now));
    }

    void proxyStarted(ReplayedProxy proxy) {
        if (proxy.mode() != Mode.VIEWER) {
            running.add(proxy);
            retry();
        }
    }

    void proxyEnded(ReplayedProxy proxy) {
        running.remove(proxy);
        sockets.values().forEach(socket -> socket.lose(proxy));
        retry();
    }

    private void retry() {
        sockets.values().stream().filter(socket -> !socket.unanswered.isEmpty()).forEach(Socket::connect);
    }

    private Optional<ReplayedProxy> proxyFor(int instance) {
        List<ReplayedProxy> candidates = running.stream()
                .filter(proxy -> proxy.mode() == Mode.GATEWAY
                        || proxy.number() == Math.max(0, tape.instances().indexOf(instance)))
                .toList();
        return candidates.isEmpty() ? Optional.empty() : Optional.of(candidates.get(random.nextInt(candidates.size())));
    }

    /** A recorded connection, which may take several connections to proxies. */
    private final class Socket {

        private final Opened opened;
        private final ClientKey client;

        /** The first exchange of each API with which a connection begins. */
        private final Map<ApiKeys, RoundTrip> opening = new LinkedHashMap<>();

        /** The recorded requests without a response yet, each with the form in which the proxy has got it. */
        private final Map<RoundTrip, RoundTrip> unanswered = new LinkedHashMap<>();

        private ReplayedProxy.@Nullable Link link;
        private boolean fetchFailed;
        private boolean isAnswered;
        private long responseDueAt;

        Socket(Opened opened) {
            this.opened = opened;
            responseDueAt = opened.at() + NO_RESPONSE;
            client = new ClientKey(
                    opened.instance(),
                    tape.tripsOn(opened.connection()).stream()
                            .findFirst()
                            .map(first -> first.request().header().clientId())
                            .orElse(""));
        }

        void request(RoundTrip trip) {
            connect();
            unanswered.put(trip, trip);
            send(trip);
        }

        private void send(RoundTrip trip) {
            boolean isFetch = trip.api() == ApiKeys.FETCH;
            if (link == null) {
                fetchFailed |= isFetch;
            } else if (isFetch && fetchFailed) {
                fetchFailed = false;
                RoundTrip full = FullFetch.of(trip, tape.tripsOn(opened.connection()));
                unanswered.put(trip, full);
                link.request(full);
            } else {
                link.request(trip);
            }
        }

        void response(RoundTrip trip) {
            isAnswered = true;
            RoundTrip sent = Objects.requireNonNull(unanswered.remove(trip));
            if (link != null) {
                link.response(sent);
            }
            if (trip.opensConnection()) {
                opening.putIfAbsent(trip.api(), trip);
            } else if ((trip.api() == ApiKeys.METADATA || trip.api() == ApiKeys.FIND_COORDINATOR)
                    && trip.errors().isEmpty()) {
                lookups.computeIfAbsent(client, first -> new EnumMap<>(ApiKeys.class))
                        .put(trip.api(), trip);
            }
        }

        void close(Closed closed) {
            if (link != null) {
                if (!isAnswered && !closed.byClient()) {
                    link.refuse("Connection refused");
                }
                link.close();
            }
        }

        void checkFirstResponse(long now) {
            if (!isAnswered && link != null && now >= responseDueAt) {
                responseDueAt += NO_RESPONSE;
                link.refuse("there was no response");
            }
        }

        void lose(ReplayedProxy proxy) {
            if (link != null && link.proxy() == proxy) {
                link = null;
                fetchFailed |= unanswered.keySet().stream().anyMatch(trip -> trip.api() == ApiKeys.FETCH);
                disconnected.add(client);
            }
        }

        void connect() {
            if (link == null) {
                proxyFor(opened.instance()).ifPresent(proxy -> begin(proxy.accept(opened)));
            }
        }

        private void begin(ReplayedProxy.Link accepted) {
            link = accepted;
            opening.values().forEach(accepted::exchange);
            boolean isLoggedIn =
                    opening.containsKey(opened.user().isPresent() ? ApiKeys.SASL_AUTHENTICATE : ApiKeys.API_VERSIONS);
            if (isLoggedIn && disconnected.remove(client)) {
                lookups.getOrDefault(client, Map.of()).values().forEach(last -> accepted.exchange(askedAgain(last)));
            }
            List.copyOf(unanswered.keySet()).forEach(this::send);
        }

        private RoundTrip askedAgain(RoundTrip last) {
            if (last.response().orElseThrow().body() instanceof MetadataResponseData known) {
                var request = ((MetadataRequestData) last.request().body())
                        .setTopics(known.topics().stream()
                                .map(topic -> new MetadataRequestTopic().setName(topic.name()))
                                .toList());
                MetadataResponseData response = brokers.metadata(request);
                // The truth only has the application's own topics.
                response.topics().removeIf(topic -> topic.errorCode() != Errors.NONE.code());
                return RoundTrip.like(last, request, response);
            }
            return last;
        }
    }
}
