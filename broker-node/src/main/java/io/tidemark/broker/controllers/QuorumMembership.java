package io.tidemark.broker.controllers;

import io.tidemark.model.metadata.BalanceReport;
import io.tidemark.model.metadata.QuorumQuery.MembersAnswer;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Queries about the controllers and the other nodes that follow the metadata log. No method blocks. The stages complete
 * on a thread of the link.
 */
public interface QuorumMembership {
    /**
     * The followers of the metadata log and how far each has read it. Fails if no active controller answers in time.
     */
    CompletionStage<MembersAnswer> members();

    /**
     * The highest metadata level that each voter can read; 0 for a voter that does not answer.
     * Fails if no active controller answers in time.
     */
    CompletionStage<Map<Integer, Integer>> voterLevels();

    /** Fails if no active controller answers in time. */
    CompletionStage<BalanceReport> balance();
}
