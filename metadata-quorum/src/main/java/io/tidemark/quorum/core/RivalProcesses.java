package io.tidemark.quorum.core;

import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.DiskReport;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import io.tidemark.model.metadata.QuorumCommand.DirectoryState;
import io.tidemark.model.metadata.QuorumCommand.RegisterBroker;
import io.tidemark.model.metadata.QuorumReply;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Remembers the processes that were refused because a live broker has their id (R7.1). They retry ten times a second.
 * The first refusal of each is an entry of the metadata log; the following ones are answered from here. Soft state of
 * the active controller; not thread-safe.
 */
public final class RivalProcesses {
    /** A process that has not retried for this long has ended. */
    static final long FORGET_MS = 3_000;

    private static final int MOST = 1_000;

    /**
     * @param holder the registered broker
     * @param holderLives true if the holder has sent a heartbeat since the first refusal. Until then the rival may be
     *     its successor, which waits for the session to end.
     */
    private record Rival(RegisterBroker command, BrokerState holder, MonoTime asked, boolean holderLives) {}

    /** An incarnation's request to replace the registration that has this broker epoch. */
    private record Attempt(String incarnationId, long holderEpoch) {}

    /** By incarnation id. */
    private final Map<String, Rival> rivals = new LinkedHashMap<>();

    /** The attempts of brokers of 0.5, with a directory that may be older than the registration which they would replace. */
    private final Queue<Attempt> outdated = new ArrayDeque<>();

    /** Forgets everything when this controller becomes the active one. */
    public void activate() {
        rivals.clear();
        outdated.clear();
    }

    /**
     * True if the directory of a request may be from before the registration of its broker, and nothing shows that its
     * process has lived since. A predecessor of the registered process may have sent it, and the network delayed it. It would
     * then end the registered process, and cast doubt on its logs. A living process asks again, and names the refusal (R7.1).
     */
    public boolean mayBeDelayed(ClusterImage image, RegisterBroker command) {
        BrokerState holder = image.broker(command.brokerId());
        if (holder == null) {
            return false;
        }
        List<DirectoryState> directories =
                command.everyDisk().stream().map(DiskReport::doubts).toList();
        boolean newDisks = !Registration.sharesDirectory(holder, command)
                && directories.stream().allMatch(directory -> directory.lastEpoch() < 0);
        if (newDisks || directories.stream().anyMatch(directory -> directory.wasLeftBy(holder))) {
            return false;
        }
        // A broker epoch is the index of its registration.
        return command.maxLevel() >= MetadataLevel.LAST_ANSWER
                ? command.lastAnswer() <= holder.epoch()
                : isFirst(new Attempt(command.incarnationId(), holder.epoch()));
    }

    /** A broker of 0.5 names no refusal, so its second request has to count as the sign of life. */
    private boolean isFirst(Attempt attempt) {
        if (outdated.contains(attempt)) {
            return false;
        }
        outdated.add(attempt);
        if (outdated.size() > MOST) {
            outdated.remove();
        }
        return true;
    }

    /** @param holder the broker that was registered under that id at the decision */
    public void decided(RegisterBroker command, Decision decision, BrokerState holder, MonoTime now) {
        forgetEnded(now);
        rivals.remove(command.incarnationId());
        if (decision.reply() instanceof QuorumReply.Registered) {
            rivals.values().removeIf(rival -> rival.holder().id() == command.brokerId());
        } else if (decision.reply() instanceof QuorumReply.Refused refused
                && refused.error() == ErrorCode.DUPLICATE_BROKER_REGISTRATION
                && rivals.size() < MOST) {
            rivals.put(command.incarnationId(), new Rival(command, holder, now, false));
        }
    }

    /** Returns the refusal if this process was refused before and the reason remains; null if a decision is needed. */
    public QuorumReply refuseAgain(
            RegisterBroker command, Predicate<BrokerState> sessionAlive, IntPredicate stillAnswers, MonoTime now) {
        Rival known = rivals.get(command.incarnationId());
        if (known == null || known.holder().id() != command.brokerId()) {
            return null;
        }
        BrokerState holder = known.holder();
        String reason = Registration.livingRival(holder, command, id -> sessionAlive.test(holder), stillAnswers);
        if (reason == null) {
            return null;
        }
        rivals.put(command.incarnationId(), new Rival(command, holder, now, known.holderLives()));
        return new QuorumReply.Refused(ErrorCode.DUPLICATE_BROKER_REGISTRATION, reason);
    }

    /** Called for every valid heartbeat. */
    public void heartbeat(BrokerRef broker, MonoTime now) {
        forgetEnded(now);
        rivals.replaceAll((incarnation, rival) -> rival.holder().id() == broker.brokerId()
                ? new Rival(rival.command(), rival.holder(), rival.asked(), true)
                : rival);
    }

    /** Returns a sentence for each process that runs beside a live broker with the same id. */
    public List<String> problems(MonoTime now) {
        forgetEnded(now);
        return rivals.values().stream()
                .filter(Rival::holderLives)
                .map(RivalProcesses::words)
                .distinct()
                .toList();
    }

    private static String words(Rival rival) {
        String listeners = Endpoint.listeners(rival.command().endpoints()).stream()
                .map(endpoint -> endpoint.host() + ":" + endpoint.port())
                .collect(Collectors.joining(", "));
        boolean copy = Registration.sharesDirectory(rival.holder(), rival.command());
        return "a second process (" + listeners + ") tries to register as broker "
                + rival.holder().id()
                + ", which is running" + (copy ? "; its directory is a copy of that broker's" : "")
                + ". Stop it, or format a directory with another node.id for it";
    }

    private void forgetEnded(MonoTime now) {
        rivals.values().removeIf(rival -> now.since(rival.asked()) > FORGET_MS);
    }
}
