package io.tidemark.broker.api.admin;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.base.Preconditions;
import io.tidemark.model.metadata.QuorumCommand;
import java.io.IOException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/** Reads the orders of the tools for backups, mirrors and the tier: records in JSON, under the name of their class as the verb. */
final class JsonOrders {
    /** Every field must be present, and no value null. */
    private static final ObjectMapper JSON = JsonMapper.builder()
            .defaultSetterInfo(JsonSetter.Value.construct(Nulls.FAIL, Nulls.FAIL))
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            .build();

    private JsonOrders() {}

    /**
     * Returns the command for an order, or throws the ApiException that the client receives.
     *
     * @param orders the sealed interface of the resource's orders
     * @param translate may refuse with an IllegalArgumentException
     */
    static <T> QuorumCommand command(
            Class<T> orders, String resource, String verb, String value, Function<T, QuorumCommand> translate) {
        Class<?> kind = Stream.of(orders.getPermittedSubclasses())
                .filter(one -> one.getSimpleName().equals(verb))
                .findFirst()
                .orElseThrow(() -> Errors.INVALID_REQUEST.exception(
                        resource + " takes only the orders of 'tidemark " + resource.substring(1) + "'"));
        try {
            T order = orders.cast(JSON.readValue(value, kind));
            Preconditions.checkArgument(order != null, "it is empty");
            return translate.apply(order);
        } catch (IOException | IllegalArgumentException e) {
            throw Errors.INVALID_REQUEST.exception("the order " + verb + " is invalid: " + e.getMessage());
        }
    }
}
