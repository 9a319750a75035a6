package io.tidemark.broker.explore.transactions;

import io.tidemark.broker.core.cut.CutQuestion;
import io.tidemark.broker.core.transaction.CoordinatorEffect.SendMarker;
import io.tidemark.broker.core.transaction.ParticipantEffect.Ask;
import io.tidemark.broker.core.transaction.Request;

/** A request between nodes. Events name a call by its number, which is also its token in the state machines. */
sealed interface Call {
    Address sender();

    /** The {@link Address#role} of the receiver. */
    int receiver();

    /** A client's request to the coordinator. */
    record ClientRequest(Address sender, Request request) implements Call {
        @Override
        public int receiver() {
            return Address.COORDINATOR;
        }
    }

    /** A leader's question to the coordinator. */
    record Question(Address sender, Ask ask) implements Call {
        @Override
        public int receiver() {
            return Address.COORDINATOR;
        }
    }

    /** @param attempt tells a retry from the call that the client has abandoned */
    record Produce(Address sender, int receiver, Batch batch, int attempt) implements Call {}

    /** A marker, which only the leader of the epoch that it names accepts. */
    record WriteMarker(Address sender, SendMarker sent) implements Call {
        @Override
        public int receiver() {
            return sent.partition().id().partition();
        }
    }

    /** A cut asks the coordinator to hold its commits, or to release them. */
    record OfCut(Address sender, CutQuestion question) implements Call {
        @Override
        public int receiver() {
            return Address.COORDINATOR;
        }
    }
}
