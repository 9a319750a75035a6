package io.tidemark.broker.net.quota;

import io.tidemark.broker.api.LocalCall;
import io.tidemark.broker.net.CallHandler;
import io.tidemark.config.QuotaWindows;
import io.tidemark.model.metadata.QuotaEntity;
import io.tidemark.node.Metric;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** The quotas of a broker with Kafka's default samples, on a clock that the test moves. */
abstract class QuotaFixture {
    static final CallHandler ANSWERS =
            call -> call.respond(call.body().getErrorResponse(0, Errors.UNKNOWN_SERVER_ERROR.exception()));

    long nanos;
    boolean mayActAsBroker;
    final ClientQuotas quotas = new ClientQuotas(new QuotaWindows(11, 1, 11, 1), () -> nanos);
    private final Map<QuotaEntity, Map<String, Double>> values = new HashMap<>();

    /** A request that notes its response and the mute of its connection. */
    static final class Sent extends LocalCall {
        private final String user;
        private final int bytes;
        int peerBroker = -1;
        int mutedMs;
        AbstractResponse response;

        Sent(AbstractRequest body, String user, String client, int bytes) {
            super(body, client, 1, "L");
            this.user = user;
            this.bytes = bytes;
        }

        @Override
        public KafkaPrincipal principal() {
            return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user);
        }

        @Override
        public int peerBroker() {
            return peerBroker;
        }

        @Override
        public int bytes() {
            return bytes;
        }

        @Override
        public void mute(int ms) {
            mutedMs = Math.max(mutedMs, ms);
        }

        @Override
        public boolean respond(AbstractResponse given) {
            response = allowance().settle(given);
            return true;
        }

        @Override
        public boolean respondEmpty() {
            return respond(null);
        }

        @Override
        public void closeConnection(String reason) {
            throw new AssertionError(reason);
        }
    }

    /** Parses an entity such as {@code user=alice client-id=*}, in which the star stands for the default. */
    static QuotaEntity entity(String text) {
        Map<String, String> parts = new HashMap<>();
        for (String part : text.split(" ", -1)) {
            String[] pair = part.split("=", 2);
            parts.put(pair[0], pair[1].equals("*") ? QuotaEntity.DEFAULT : pair[1]);
        }
        return QuotaEntity.of(parts);
    }

    void set(String entity, QuotaKind kind, double value) {
        values.computeIfAbsent(entity(entity), any -> new HashMap<>()).put(kind.key(), value);
        quotas.set(Map.copyOf(values));
    }

    void remove(String entity) {
        values.remove(entity(entity));
        quotas.set(Map.copyOf(values));
    }

    void pass(long ms) {
        nanos += TimeUnit.MILLISECONDS.toNanos(ms);
    }

    Sent handle(Sent call, CallHandler handler) {
        quotas.around(handler, any -> mayActAsBroker).handle(call);
        return call;
    }

    static ProduceRequest produce(int acks) {
        return new ProduceRequest(new ProduceRequestData().setAcks((short) acks), ApiKeys.PRODUCE.latestVersion());
    }

    /** Returns the throttle time in the response to a Produce request of that size. */
    int produced(String user, String client, int bytes) {
        return handle(new Sent(produce(1), user, client, bytes), ANSWERS)
                .response
                .throttleTimeMs();
    }

    List<Metric> metrics() {
        List<Metric> metrics = new ArrayList<>();
        quotas.collect(metrics::add);
        return metrics;
    }
}
