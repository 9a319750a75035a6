package io.tidemark.common.watch;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonSubTypes.Type;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;

/** One thing that a broker has seen during a watch. A client is known by its {@code client.id}. */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type")
@JsonSubTypes({
    @Type(Sighting.Write.class),
    @Type(Sighting.Delivery.class),
    @Type(Sighting.Commit.class),
    @Type(Sighting.Position.class),
    @Type(Sighting.Member.class),
    @Type(Sighting.QueueReader.class),
    @Type(Sighting.Abort.class),
    @Type(Sighting.Leads.class),
    @Type(Sighting.Missed.class)
})
public sealed interface Sighting {
    /**
     * The settings of a producer, as far as its requests show them.
     *
     * @param software the name of its library; empty if it tells none
     * @param producerId -1 without idempotence
     * @param transactionalId null outside transactions
     * @param timeoutMs its {@code request.timeout.ms}
     */
    record Producer(String client, String software, int acks, long producerId, String transactionalId, int timeoutMs) {}

    /**
     * The broker has answered for one batch.
     *
     * @param ageMs how old the timestamp of the first record was when the batch arrived
     * @param heldMs from the arrival to the answer
     * @param error null if the broker has taken the batch
     * @param heard false if the client had closed its connection before the answer
     * @param offset of the first record; -1 after an error, and with acks=0
     * @param leaderEpoch the batch was appended in this epoch or an earlier one
     * @param refused the batch itself, after an error; null if the broker could not keep it
     */
    record Write(
            Producer producer,
            Place place,
            int records,
            long ageMs,
            long heldMs,
            String error,
            boolean heard,
            long offset,
            int leaderEpoch,
            byte[] refused)
            implements Sighting {
        public Write withoutContent() {
            return new Write(producer, place, records, ageMs, heldMs, error, heard, offset, leaderEpoch, null);
        }
    }

    /** The broker has sent a consumer the offsets from {@code from} to {@code to}, exclusive. */
    record Delivery(String client, Place place, long from, long to) implements Sighting {}

    /** The coordinator has answered a commit. {@code error} is null if it has taken it. */
    record Commit(String client, String group, Place place, long offset, long heldMs, String error)
            implements Sighting {}

    /** A client has asked for the committed offset of a group, which is -1 if there is none. */
    record Position(String client, String group, Place place, long offset) implements Sighting {}

    /** A client has sent a heartbeat for a group. Fetches name no group, so this tells whose they are. */
    record Member(String client, String software, String group) implements Sighting {}

    /** A share group reads a watched topic. */
    record QueueReader(String group) implements Sighting {}

    /** A producer has aborted its transaction, or has started anew, which aborts one too. */
    record Abort(String transactionalId) implements Sighting {}

    /** From now on the broker leads these partitions with enough replicas for a commit. The coordinators' count too. */
    record Leads(List<Place> places) implements Sighting {}

    /** The broker has had no room for what it saw during this time, which ends now. */
    record Missed(long lastedMs) implements Sighting {}
}
