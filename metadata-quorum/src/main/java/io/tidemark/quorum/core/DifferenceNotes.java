package io.tidemark.quorum.core;

import io.tidemark.model.metadata.QuorumCommand.NoteDifference;
import io.tidemark.model.metadata.QuorumReply;

/** Records in the metadata log that a node's metadata differed, so that the cluster's history shows it (R7.125). */
final class DifferenceNotes {
    private DifferenceNotes() {}

    static Decision decide(NoteDifference note) {
        String held = note.nodeId() + " held other metadata at index " + note.index() + " than ";
        String reason = switch (note.kind()) {
            case CONTROLLER ->
                "controller " + held + "the majority: it sets its files aside and joins the quorum again";
            case DISPUTE -> "controller " + held + "another controller, and no majority decides which is right";
            case BROKER -> "broker " + held + "the controllers: it loads a new image";
        };
        return Decision.nothing(new QuorumReply.Done(), Causes.controller("NoteDifference", reason));
    }
}
