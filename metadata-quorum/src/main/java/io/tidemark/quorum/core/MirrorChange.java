package io.tidemark.quorum.core;

import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.CopyState.Mode;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.Mirror.Phase;
import io.tidemark.model.metadata.MirroredTopic;
import io.tidemark.model.metadata.Protection;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Collects the records of one {@link MirrorOrder}, and has the checks and steps that several orders share. A check that fails
 * throws {@link Refusal}, and {@link MirrorDecisions} then discards the records. Lives for one command.
 */
final class MirrorChange {
    /** A switch changes all topics in one entry, so their number is limited. No order has more rows either. */
    static final int MAX_TOPICS = 10_000;

    private static final int MAX_MIRRORS = 100;

    /** The most characters in the patterns and settings of a mirror, and also in the names of its dropped topics. */
    static final int MAX_TEXT = 256 << 10;

    /** Ends the decision of an order that is refused. */
    static final class Refusal extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        final ErrorCode error;

        Refusal(ErrorCode error, String message) {
            super(message);
            this.error = error;
        }
    }

    final ClusterImage image;
    final DecideContext context;
    final String client;
    final String name;

    /** The mirror before the order; null if there is none. */
    final Mirror mirror;

    final List<MetadataRecord> records = new ArrayList<>();

    /** The topics that the order has named so far. */
    private final Set<String> named = new HashSet<>();

    MirrorChange(ClusterImage image, QuorumCommand.OrderMirror command, DecideContext context) {
        this.image = image;
        this.context = context;
        this.client = command.client();
        this.name = command.order().name();
        this.mirror = image.mirrors().named(name);
    }

    static void require(boolean holds, String message, Object... values) {
        require(holds, ErrorCode.INVALID_REQUEST, message, values);
    }

    /** @param message has a %s for each value */
    static void require(boolean holds, ErrorCode error, String message, Object... values) {
        if (!holds) {
            throw new Refusal(error, String.format(message, values));
        }
    }

    static void refuse(Problem problem) {
        if (problem != null) {
            throw new Refusal(problem.error(), problem.message());
        }
    }

    static TopicId id(String text) {
        try {
            return TopicId.parse(text);
        } catch (IllegalArgumentException e) {
            throw new Refusal(ErrorCode.INVALID_REQUEST, "the order has a topic id that is not valid");
        }
    }

    /** Returns the leader epoch that a copy of a topic with this one needs (M11). */
    static int lead(String topic, int sourceEpoch) {
        require(
                sourceEpoch <= BackupDecisions.MAX_SOURCE_EPOCH,
                "the leader epoch of %s is too high for a copy",
                topic);
        return Math.max(0, sourceEpoch) + CopyState.EPOCH_LEAD;
    }

    /**
     * Returns a version above all earlier ones, also those of finished mirrors. The time keeps it rising after a recovery of
     * the controllers, which uses indices again, because a source remembers the version of its last seal.
     */
    static long nextVersion(ClusterImage image) {
        return image.timestampMs() + image.tip() + 1;
    }

    void requirePhase(Phase... allowed) {
        require(List.of(allowed).contains(mirror.phase()), "the mirror %s %s", name, standing(mirror.phase()));
    }

    private static String standing(Phase phase) {
        return switch (phase) {
            case COPYING -> "is still copying; switch it first";
            case SWITCHING -> "is in the middle of a switch; repeat 'tidemark mirror switch' first";
            case SWITCHED -> "has switched; undo or finish it first";
            case FORCED -> "was switched by force; let its source rejoin, and finish it";
            case UNDOING -> "is in the middle of an undo; repeat 'tidemark mirror undo' first";
            case HALTED ->
                "is halted, because the controllers were recovered; repeat 'tidemark mirror start', or 'tidemark mirror switch --force' if it had switched";
        };
    }

    void requireOnce(String topic) {
        require(named.add(topic), "the order names %s twice", topic);
        require(named.size() <= MAX_TOPICS, "an order has at most %s topics or partitions", MAX_TOPICS);
    }

    /**
     * Refuses the order if the topic has deletion protection.
     *
     * @param deed the words that follow "cannot" in the message, such as "be dropped"
     */
    void requireUnprotected(TopicState topic, String deed) {
        require(
                !Protection.covers(image, topic.name()),
                ErrorCode.POLICY_VIOLATION,
                "%s",
                Protection.refusal(topic.name(), deed));
    }

    boolean has(TopicState topic) {
        return topic != null
                && mirrored(topic) != null
                && mirrored(topic).mirror().equals(name);
    }

    MirroredTopic mirrored(TopicState topic) {
        return image.mirrors().topic(topic.id());
    }

    /** Returns the mirror's topic of that name, or refuses the order. */
    TopicState topic(String topicName) {
        TopicState topic = image.topic(topicName);
        require(has(topic), "the mirror %s has no topic %s", name, topicName);
        return topic;
    }

    List<TopicState> topics() {
        return image.mirrors().topicsOf(name).stream()
                .map(mirrored -> image.topic(mirrored.id()))
                .toList();
    }

    void set(MirroredTopic mirrored) {
        records.add(new MetadataRecord.TopicMirrored(mirrored));
    }

    void set(TopicState topic, Mode mode) {
        records.add(new MetadataRecord.ModeSet(topic.id(), mode, 0));
    }

    /** Sets the phase, and raises the version. */
    void enter(Phase phase) {
        enter(phase, mirror.settings(), mirror.fence(), mirror.dropped());
    }

    /** Creates or replaces the mirror, with a new version. */
    void enter(Phase phase, Mirror.Settings settings, String fence, List<String> dropped) {
        long sinceMs = mirror != null && mirror.phase() == phase
                ? mirror.sinceMs()
                : context.now().ms();
        long id = mirror == null ? new Seeded(context.random()).next() : mirror.id();
        records.add(new MetadataRecord.MirrorSet(
                new Mirror(name, id, nextVersion(image), settings, phase, sinceMs, fence, dropped)));
    }

    /** Checks the name and the settings of a mirror that begins to copy. */
    void check(Mirror.Settings settings) {
        String source = settings.sourceClusterId();
        require(Mirror.nameProblem(name) == null, "%s", Mirror.nameProblem(name));
        require(
                mirror != null || image.mirrors().all().size() < MAX_MIRRORS,
                "a cluster has at most %s mirrors; finish one",
                MAX_MIRRORS);
        require(
                !source.isEmpty() && !settings.patterns().isEmpty() && settings.rate() >= 0,
                "a mirror needs the cluster id of its source, a pattern, and a rate of 0 or more");
        String text = source + settings.patterns() + settings.configs();
        require(text.length() <= MAX_TEXT, "the patterns and settings are too long; use *");
        require(
                !source.equals(context.settings().clusterId()),
                "the source has the id of this cluster; check bootstrap.servers in its file");
        require(
                mirror == null || source.equals(mirror.settings().sourceClusterId()),
                "the mirror %s has another cluster as its source; choose another name",
                name);
        for (String pattern : settings.patterns()) {
            require(
                    TopicNameRules.problem(pattern.replace('*', 'x')) == null,
                    "no topic can match %s; a pattern is a name in which * stands for any text",
                    pattern);
        }
        String wrong = TopicConfigRules.problem(settings.configs());
        require(wrong == null, ErrorCode.INVALID_CONFIG, "%s", wrong);
        require(
                settings.replicationFactor() == -1 || settings.replicationFactor() > 0,
                ErrorCode.INVALID_REPLICATION_FACTOR,
                "a copy needs at least one replica");
    }
}
