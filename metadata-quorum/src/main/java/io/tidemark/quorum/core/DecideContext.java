package io.tidemark.quorum.core;

import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.WallTime;
import io.tidemark.quorum.core.balance.FullDisks;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Everything that a decision depends on besides the image and the command.
 *
 * @param random seed that the active controller draws for this one command; topic ids and replica placement derive from
 *     it
 * @param sessionAlive true if the registered incarnation of that broker id has a session that has not expired (R1.15)
 * @param stillAnswers true if the registered incarnation of that broker id answers on the controller's connection, or
 *     still has time to answer a question that was sent there (B5)
 * @param movedLately true if that partition was taken from an isolated leader within the last minute (B13)
 * @param outOfService replicas that are out of service although their brokers are live (R7.24)
 * @param full the brokers and directories that have no room for new partitions (R7.112)
 */
public record DecideContext(
        WallTime now,
        MonoTime monoNow,
        long random,
        IntPredicate sessionAlive,
        IntPredicate stillAnswers,
        Predicate<PartitionId> movedLately,
        OutOfService outOfService,
        FullDisks full,
        ControllerSettings settings) {}
