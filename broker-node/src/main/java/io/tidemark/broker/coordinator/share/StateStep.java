package io.tidemark.broker.coordinator.share;

import java.util.function.Function;
import org.apache.kafka.common.requests.AbstractRequest;

/** The next step of {@link GroupPersister} for one state. A request's {@code next} is called only after a success. */
sealed interface StateStep {
    record AskCoordinator(AbstractRequest request, Function<PeerOutcome, StateStep> next) implements StateStep {}

    record AskLeader(int broker, AbstractRequest request, Function<PeerOutcome, StateStep> next) implements StateStep {}

    record Done(PeerOutcome outcome) implements StateStep {}
}
