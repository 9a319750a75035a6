package io.tidemark.broker.net.mirror;

import io.tidemark.broker.net.peer.PeerCallback;
import io.tidemark.broker.net.peer.PeerLink;
import io.tidemark.broker.net.peer.PeerResponse;
import io.tidemark.broker.partition.LoopServices;
import io.tidemark.config.HostPort;
import io.tidemark.model.metadata.Endpoint;
import java.io.IOException;
import java.util.Collection;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * Sends requests to one broker of a source, one at a time, as Kafka handles them. It connects when needed, agrees on the
 * versions, and waits for as long as the source's quotas demand (M8). It ends a connection on which no byte arrives,
 * because TCP would take minutes to notice a cut link, or its return. Called on the loop only.
 */
public final class SourceLink {
    /** Opens a new connection to the broker. */
    public interface Opener {
        PeerLink open() throws IOException;
    }

    /** The requests that a mirror sends, each from its version in Kafka 2.8 to the newest that the mirror knows. */
    enum Api {
        METADATA(ApiKeys.METADATA, 10, 12),
        FETCH(ApiKeys.FETCH, 12, 17),
        LIST_OFFSETS(ApiKeys.LIST_OFFSETS, 6, 6),
        EPOCH_ENDS(ApiKeys.OFFSET_FOR_LEADER_EPOCH, 4, 4);

        private final ApiKeys key;
        private final int oldest;
        private final int newest;

        Api(ApiKeys key, int oldest, int newest) {
            this.key = key;
            this.oldest = oldest;
            this.newest = newest;
        }
    }

    private static final long LEAST_PATIENCE_MS = 2_500;
    private static final long LOGIN_PATIENCE_MS = 10_000;
    private static final long MOST_PATIENCE_MS = 40_000;
    private static final long LONGEST_THROTTLE_MS = 120_000;

    private final LoopServices loop;
    private final Endpoint endpoint;
    private final Opener opener;
    private final Consumer<String> failed;

    private PeerLink connection;

    /** The versions of the broker behind {@link #connection}; null until it has named them. */
    private ApiVersionsResponse versions;

    /** The request in progress; null if there is none. */
    private Exchange current;

    private long throttledUntilMs = Long.MIN_VALUE;

    /**
     * How long a request may go without a byte. It grows with a slow source, whose requests would otherwise all time
     * out.
     */
    private long patienceMs = LEAST_PATIENCE_MS;

    /** The kind of request that last timed out. Only quick answers of this kind lower {@link #patienceMs} again. */
    private ApiKeys slowApi;

    /** @param failed receives a sentence in place of the answer, possibly before the sending method returns */
    public SourceLink(LoopServices loop, Endpoint endpoint, Opener opener, Consumer<String> failed) {
        this.loop = loop;
        this.endpoint = endpoint;
        this.opener = opener;
        this.failed = failed;
    }

    /** True if the next request needs no new connection. */
    boolean connected() {
        return versions != null && connection.usable();
    }

    boolean busy() {
        return current != null;
    }

    /**
     * Returns the present connection, which knows how much memory its responses may take. The link must be connected.
     */
    PeerLink connection() {
        return connection;
    }

    /** Returns the version for a request. The link must be connected. */
    short version(Api api) {
        return (short) Math.min(api.newest, versions.apiVersion(api.key.id).maxVersion());
    }

    /** Asks for the cluster's id, its brokers and these topics, and creates none. Connects first if necessary. */
    public void describe(Collection<String> topics, Consumer<MetadataResponseData> then) {
        MetadataRequestData data = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(MetadataRequest.convertToMetadataRequestTopic(topics));
        Runnable ask = () -> send(
                new MetadataRequest(data, version(Api.METADATA)),
                response -> then.accept(((MetadataResponse) response.body()).data()));
        if (connected()) {
            ask.run();
        } else {
            connect(ask);
        }
    }

    private void connect(Runnable then) {
        close();
        try {
            connection = opener.open();
        } catch (IOException e) {
            failed.accept(e.getMessage());
            return;
        } catch (IllegalArgumentException e) {
            failed.accept("the source names an impossible address: " + e.getMessage());
            return;
        }
        send(new ApiVersionsRequest(new ApiVersionsRequestData(), (short) 0), response -> {
            versions = (ApiVersionsResponse) response.body();
            for (Api api : Api.values()) {
                ApiVersion offered = versions.apiVersion(api.key.id);
                if (offered == null || offered.maxVersion() < api.oldest || offered.minVersion() > api.newest) {
                    fail("it has no usable version of " + api.key.name
                            + "; a mirror needs a broker of Kafka 2.8 or later");
                    return;
                }
            }
            then.run();
        });
    }

    /** Sends a request on the present connection, which must not be busy. */
    void send(AbstractRequest request, Consumer<PeerResponse> then) {
        Exchange exchange = new Exchange(then);
        current = exchange;
        if (loop.now().ms() < throttledUntilMs) {
            exchange.timer = loop.at(throttledUntilMs, () -> exchange.begin(request));
        } else {
            exchange.begin(request);
        }
    }

    /** Ends the connection, and reports the reason. */
    void fail(String reason) {
        close();
        failed.accept(
                "cannot read from the source at " + new HostPort(endpoint.host(), endpoint.port()) + ": " + reason);
    }

    /** Ends the connection. A request in progress gets no outcome. */
    public void close() {
        if (current != null) {
            current.end();
        }
        versions = null;
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    /** One request, with the timer that watches for silence. */
    private final class Exchange implements PeerCallback {
        private final Consumer<PeerResponse> then;
        private LoopServices.Timer timer;
        private ApiKeys api;
        private long sentMs;

        Exchange(Consumer<PeerResponse> then) {
            this.then = then;
        }

        void begin(AbstractRequest request) {
            api = request.apiKey();
            sentMs = loop.now().ms();
            watch();
            connection.send(request, this);
        }

        private void watch() {
            long reads = connection.reads();
            long waitMs = versions == null ? LOGIN_PATIENCE_MS : patienceMs;
            timer = loop.at(loop.now().ms() + waitMs, () -> {
                if (connection.reads() != reads) {
                    watch();
                    return;
                }
                if (versions != null) {
                    slowApi = api;
                    patienceMs = Math.min(MOST_PATIENCE_MS, 2 * patienceMs);
                }
                fail("it has been silent for " + waitMs + " ms");
            });
        }

        void end() {
            timer.cancel();
            current = null;
        }

        @Override
        public void answered(PeerResponse response) {
            if (current != this) {
                return;
            }
            end();
            long nowMs = loop.refreshTime().ms();
            throttledUntilMs =
                    nowMs + Math.min(LONGEST_THROTTLE_MS, response.body().throttleTimeMs());
            if (api == slowApi && nowMs - sentMs < patienceMs / 4) {
                patienceMs = Math.max(LEAST_PATIENCE_MS, patienceMs - patienceMs / 8);
            }
            try {
                then.accept(response);
            } catch (RuntimeException e) {
                // The sender would otherwise wait for ever.
                fail("its answer cannot be used: " + e);
                throw e;
            }
        }

        @Override
        public void failed(Throwable cause) {
            if (current == this) {
                loop.refreshTime();
                fail(Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
            }
        }
    }
}
