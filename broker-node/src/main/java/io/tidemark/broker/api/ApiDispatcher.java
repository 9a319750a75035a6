package io.tidemark.broker.api;

import com.google.common.base.Ascii;
import com.google.common.collect.Sets;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.net.CallHandler;
import io.tidemark.broker.security.access.AuditLog;
import io.tidemark.broker.security.access.Authorization;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.ClusterImage;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;

/**
 * Passes each call to the handler of its API. Responds to ApiVersions itself, with the registered APIs and the version
 * ranges of Kafka's own classes: narrower ranges would disable features of older clients. A request for an API without
 * a handler closes the connection, as Kafka does for an unknown API.
 */
public final class ApiDispatcher implements CallHandler {
    /** A connection keeps this much of the name and of the version of its client's software. */
    private static final int SOFTWARE_CHARS = 200;

    /** From this version on clients accept a feature whose lowest level is 0. */
    private static final short FEATURE_LEVEL_0_VERSION = 4;

    private final Map<ApiKeys, ApiHandler> handlers;
    private final boolean authorized;
    private final Supplier<ClusterImage> image;
    private final ClusterFeatures features;
    private final String clusterId;
    private final int brokerId;
    private final Predicate<String> formerClusters;
    /** The current responses, which are replaced when the metadata level changes. */
    private volatile Offered offered;

    /** @param older for clients that do not accept a feature whose lowest level is 0 */
    private record Offered(int metadataLevel, ApiVersionsResponse all, ApiVersionsResponse older) {}

    private ApiDispatcher(Builder builder) {
        this.image = builder.image;
        this.features = builder.features;
        this.clusterId = builder.clusterId;
        this.brokerId = builder.brokerId;
        this.formerClusters = builder.formerClusters;
        this.handlers = new EnumMap<>(builder.handlers);
        this.authorized = builder.authorization.isPresent() || builder.audit.enabled();
        if (authorized) {
            handlers.replaceAll((api, handler) ->
                    new AuthorizedHandler(builder.authorization, builder.audit, image, AccessRules.of(api), handler));
        }
        this.handlers.put(ApiKeys.API_VERSIONS, this::apiVersions);
        this.offered = offered(image.get().level());
    }

    /** Collects the handlers of a dispatcher. */
    public static final class Builder {
        private final Map<ApiKeys, ApiHandler> handlers = new EnumMap<>(ApiKeys.class);
        private final Supplier<ClusterImage> image;
        private final String clusterId;
        private final int brokerId;
        private ClusterFeatures features = ClusterFeatures.LATEST;
        private Optional<Authorization> authorization = Optional.empty();
        private AuditLog audit = AuditLog.OFF;
        private Predicate<String> formerClusters = id -> false;

        /** @param image returns the image that this broker has applied */
        public Builder(Supplier<ClusterImage> image, String clusterId, int brokerId) {
            this.image = image;
            this.clusterId = clusterId;
            this.brokerId = brokerId;
        }

        /** Throws IllegalStateException if the API already has a handler, or has no rule in {@link AccessRules}. */
        public Builder register(ApiKeys key, ApiHandler handler) {
            AccessRules.of(key);
            if (key == ApiKeys.API_VERSIONS || handlers.putIfAbsent(key, handler) != null) {
                throw new IllegalStateException(key + " is registered twice");
            }
            return this;
        }

        /** Sets the features that ApiVersions shows. Must be called before {@link #features()}. */
        public Builder features(ClusterFeatures shown) {
            features = shown;
            return this;
        }

        /** Sets the authorizer. Without one, every client may do everything. */
        public Builder authorization(Optional<Authorization> value) {
            authorization = value;
            return this;
        }

        public Builder audit(AuditLog log) {
            audit = log;
            return this;
        }

        /**
         * Admits the clients that expect a cluster from which this one has taken over. All brokers would otherwise answer
         * REBOOTSTRAP_REQUIRED, and Kafka's consumer throws if it gets two such answers at once (M34).
         */
        public Builder formerClusters(Predicate<String> ids) {
            formerClusters = ids;
            return this;
        }

        public ClusterFeatures features() {
            return features;
        }

        public ApiDispatcher build() {
            return new ApiDispatcher(this);
        }
    }

    /** Returns the APIs with a handler, including ApiVersions. */
    public Set<ApiKeys> apis() {
        return Set.copyOf(handlers.keySet());
    }

    @Override
    public void handle(Call call) {
        ApiHandler handler = handlers.get(call.header().apiKey());
        if (handler == null) {
            call.closeConnection(call.header().apiKey() + " is not offered");
        } else if (image.get().isEmpty() && call.header().apiKey() != ApiKeys.API_VERSIONS) {
            // An answer would deny that a topic or a feature exists, and some clients give up after that.
            call.closeConnection(
                    "the broker is starting and has no metadata from the controllers yet; the client will retry");
        } else {
            if (!authorized) {
                call.grant(Rights.ALL);
            }
            handler.handle(call);
        }
    }

    private void apiVersions(Call call) {
        ApiVersionsRequest request = (ApiVersionsRequest) call.body();
        if (request.hasUnsupportedRequestVersion()) {
            // The response has version 0, with the error and the versions of this API only. The client then retries
            // with one of them.
            call.respond(request.getErrorResponse(0, new UnsupportedVersionException("unknown ApiVersions version")));
        } else if (!request.isValid()) {
            call.respond(request.getErrorResponse(0, Errors.INVALID_REQUEST.exception()));
        } else if (isMeantForAnother(request.data())) {
            // Kafka's consumer would wait forever on an open connection that was meant for its coordinator.
            call.respondAndClose(request.getErrorResponse(0, Errors.REBOOTSTRAP_REQUIRED.exception()));
        } else {
            call.noteSoftware(new ClientInformation(
                    Ascii.truncate(request.data().clientSoftwareName(), SOFTWARE_CHARS, ""),
                    Ascii.truncate(request.data().clientSoftwareVersion(), SOFTWARE_CHARS, "")));
            int level = image.get().level();
            if (offered.metadataLevel() != level) {
                offered = offered(level);
            }
            call.respond(request.version() < FEATURE_LEVEL_0_VERSION ? offered.older() : offered.all());
        }
    }

    /** From version 5 on, a client that has metadata names the broker that it expects at this address. */
    private boolean isMeantForAnother(ApiVersionsRequestData expected) {
        return expected.clusterId() != null
                && !(expected.clusterId().equals(clusterId) && expected.nodeId() == brokerId)
                && !formerClusters.test(expected.clusterId());
    }

    private Offered offered(int metadataLevel) {
        return new Offered(metadataLevel, versions(metadataLevel, false), versions(metadataLevel, true));
    }

    private ApiVersionsResponse versions(int metadataLevel, boolean alterFeatureLevel0) {
        // Only brokers send an Envelope, and they learn from the metadata who reads it.
        Set<ApiKeys> shown = Sets.difference(handlers.keySet(), Set.of(ApiKeys.ENVELOPE));
        ApiVersionsResponse.Builder response = new ApiVersionsResponse.Builder()
                .setApiVersions(ApiVersionsResponse.collectApis(ApiMessageType.ListenerType.BROKER, shown, false))
                .setAlterFeatureLevel0(alterFeatureLevel0);
        features.tell(response, metadataLevel);
        return response.build();
    }
}
