package io.tidemark.quorum.core;

import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.BackupOrder.NewCopy;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.HiddenName;
import io.tidemark.model.metadata.LastBackup;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.NewTopic;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.Secret;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Makes the active controller's decisions for the backup tool: notes a backup (W2), and creates and names the topics of
 * a restore (W9). Such a topic stays hidden while the tool fills it, so no client sees a part of it. Lives for one command.
 */
final class BackupDecisions {
    /** The highest leader epoch that a source may have. It leaves half of the leader epochs to the restored topic. */
    static final int MAX_SOURCE_EPOCH = Integer.MAX_VALUE / 2;

    /** This much text takes the {@link #room} of one partition, because an entry is limited in bytes too (R7.98). */
    private static final int CHARACTERS_PER_PARTITION = 100;

    private static final int MAX_KEY_LENGTH = 200;

    private final ClusterImage image;
    private final DecideContext context;
    private final String client;
    private final TopicNameRules names = new TopicNameRules();
    private final List<MetadataRecord> records = new ArrayList<>();

    /** True if the command needs a further entry. */
    private boolean unfinished;

    /** The partitions that this entry may still create or rename. The limit bounds the time of one decision. */
    private int room;

    private BackupDecisions(ClusterImage image, DecideContext context, String client) {
        this.image = image;
        this.context = context;
        this.client = client;
        this.room = context.settings().maxPartitionsPerRequest();
    }

    static Decision decide(ClusterImage image, QuorumCommand.OfBackup command, DecideContext context) {
        BackupDecisions backups = new BackupDecisions(image, context, command.client());
        MetadataEntry.Cause cause = Causes.client(command.getClass().getSimpleName(), command.client());
        Problem problem = backups.collect(command);
        if (problem != null) {
            return Decision.refused(problem.error(), problem.message(), cause);
        }
        return backups.unfinished
                ? Decision.firstPart(backups.records, cause)
                : Decision.of(backups.records, new QuorumReply.Done(), cause);
    }

    /** Fills {@link #records}. Like the methods below, returns null unless the command is refused. */
    private Problem collect(QuorumCommand.OfBackup command) {
        if (command instanceof QuorumCommand.NoteBackup note) {
            return note(note.order(), note.topics(), note.clusterTopics());
        } else if (command instanceof QuorumCommand.BeginRestore begin) {
            return begin(begin.order());
        } else if (command instanceof QuorumCommand.NameTopics name) {
            return name(name);
        } else if (command instanceof QuorumCommand.RestoreUser user) {
            return addUser(user.credential(), user.secret());
        }
        String finished = ((QuorumCommand.FinishRestore) command).key();
        image.backups().restores().forEach((id, key) -> {
            if (key.equals(finished) && image.topic(id) != null) {
                records.add(new MetadataRecord.RestoreFinished(id));
            }
        });
        return null;
    }

    private Problem note(BackupOrder.Note note, int topics, int clusterTopics) {
        if (note.timeMs() <= 0 || note.intervalMs() < 0) {
            return invalid("a backup has a time above 0, and an interval of 0 or more");
        } else if (topics < 0 || topics > clusterTopics) {
            return invalid("a backup has between 0 and all topics of its cluster");
        }
        // A tool whose clock is ahead must not make an old backup look new.
        long timeMs = Math.min(note.timeMs(), context.now().ms());
        LastBackup last = image.backups().last();
        long earlierCompleteMs = last == null ? 0 : last.lastCompleteMs();
        records.add(new MetadataRecord.BackupNoted(new LastBackup(
                timeMs,
                note.intervalMs(),
                note.complete(),
                note.complete() ? timeMs : earlierCompleteMs,
                topics,
                clusterTopics)));
        return null;
    }

    private Problem addUser(MetadataRecord.UserScramCredentialSet credential, Secret secret) {
        ScramKeys present = image.access().credentials().get(credential.user());
        if (present != null) {
            return present.equals(credential.keys())
                    ? null
                    : new Problem(
                            ErrorCode.DUPLICATE_RESOURCE,
                            "the user " + credential.user() + " has another credential here, which stays");
        }
        records.addAll(CredentialChanges.withSecret(image.access(), secret, List.of(credential)));
        return CredentialChanges.problem(
                image.access(), new QuorumCommand.CredentialChange(credential.user(), credential.keys()));
    }

    private Problem begin(BackupOrder.Begin order) {
        Problem problem = problem(order);
        if (problem != null) {
            return problem;
        }
        Map<String, TopicState> present = new HashMap<>();
        image.backups().restores().forEach((id, key) -> {
            TopicState topic = image.anyTopic(id);
            // A named topic of another restore is an ordinary topic to this one.
            if (key.equals(order.key())) {
                present.put(nameOf(topic), topic);
            } else if (topic.hidden()) {
                present.putIfAbsent(nameOf(topic), topic);
            }
        });
        TopicCreation creation = new TopicCreation(image, context, records);
        for (NewCopy copy : order.topics()) {
            TopicState begun = present.get(copy.name());
            if (begun != null && !begun.hidden()) {
                continue;
            }
            NewTopic topic =
                    new NewTopic(copy.name(), copy.partitions(), copy.replicationFactor(), List.of(), copy.configs());
            problem = begun == null ? creation.problemOfCopy(topic) : problem(begun, order.key(), copy, creation);
            if (problem == null) {
                problem = Undo.nameProblem(image, names, copy.name(), order.replace(), context.settings());
            }
            if (problem != null) {
                return new Problem(
                        problem.error(), "the topic " + copy.name() + " cannot be restored: " + problem.message());
            } else if (!order.validateOnly()) {
                create(creation, order.key(), copy, begun);
            }
        }
        return null;
    }

    private static Problem problem(BackupOrder.Begin order) {
        if (order.key().isEmpty() || order.key().length() > MAX_KEY_LENGTH) {
            return invalid("the key of a restore has 1 to " + MAX_KEY_LENGTH + " characters");
        }
        Set<String> seen = new HashSet<>();
        long partitions = 0;
        for (NewCopy copy : order.topics()) {
            partitions += copy.partitions();
            if (!seen.add(copy.name())) {
                return invalid("the restore names the topic " + copy.name() + " twice");
            } else if (copy.partitions() < 1 || copy.replicationFactor() < 1 || copy.sourceEpoch() > MAX_SOURCE_EPOCH) {
                return invalid("the topic " + copy.name()
                        + " needs a partition, a replica, and a leader epoch of at most " + MAX_SOURCE_EPOCH);
            }
        }
        return partitions <= BackupOrder.MAX_PARTITIONS
                ? null
                : invalid("one order restores at most " + BackupOrder.MAX_PARTITIONS + " partitions");
    }

    /** Returns null if this restore has created the hidden topic, and can go on with it. */
    private Problem problem(TopicState begun, String key, NewCopy copy, TopicCreation creation) {
        int count = begun.partitions().size();
        if (!key.equals(image.backups().restores().get(begun.id())) || count > copy.partitions()) {
            return new Problem(
                    ErrorCode.TOPIC_ALREADY_EXISTS,
                    "another restore of it has not finished; repeat that one, or erase its records with 'tidemark topic purge "
                            + begun.id() + "'");
        }
        return count == copy.partitions()
                ? null
                : creation.placementProblem(begun, copy.name(), copy.replicationFactor());
    }

    /** Creates as much of the topic as the entry has room for. {@code begun} is null unless a part of it exists. */
    private void create(TopicCreation creation, String key, NewCopy copy, TopicState begun) {
        List<PartitionState> present = begun == null ? List.of() : begun.partitions();
        int count = Math.min(room, copy.partitions() - present.size());
        room -= count;
        unfinished |= present.size() + count < copy.partitions();
        if (count == 0) {
            return;
        }
        TopicId id = begun == null ? creation.unusedId() : begun.id();
        if (begun == null) {
            creation.addTopic(HiddenName.of(id), id, copy.configs());
            records.add(new MetadataRecord.RestoreBegun(
                    id, key, copy.name(), context.now().ms(), client));
            int text = key.length()
                    + copy.name().length()
                    + client.length()
                    + copy.configs().values().stream().mapToInt(String::length).sum();
            room = Math.max(0, room - 1 - copy.configs().size() - text / CHARACTERS_PER_PARTITION);
        }
        // Running consumers also remember the epochs of a topic that is replaced.
        TopicState replaced = image.topic(copy.name());
        int seenEpoch = replaced == null
                ? 0
                : replaced.partitions().stream()
                        .mapToInt(PartitionState::leaderEpoch)
                        .max()
                        .orElse(0);
        int epoch = Math.max(copy.sourceEpoch(), seenEpoch) + CopyState.EPOCH_LEAD;
        CopyState state = CopyState.begun(copy.sourceHistory() == 0 || copy.sourceHistory() != image.historyId());
        creation.placed(id, present, count, copy.replicationFactor(), List.of())
                .forEach(first -> records.add(new MetadataRecord.PartitionCreated(first.withCopy(state, epoch))));
    }

    private Problem name(QuorumCommand.NameTopics command) {
        for (Map.Entry<TopicId, Long> checked : new TreeMap<>(command.epochSums()).entrySet()) {
            TopicState topic = image.anyTopic(checked.getKey());
            if (!image.backups().restores().containsKey(checked.getKey())) {
                return new Problem(
                        ErrorCode.UNKNOWN_TOPIC_ID,
                        "no restore has the topic " + checked.getKey()
                                + "; it may have been purged meanwhile, so repeat the restore");
            } else if (!topic.hidden()) {
                continue;
            }
            String name = nameOf(topic);
            Problem problem = Undo.nameProblem(image, names, name, command.replace(), context.settings());
            if (problem != null) {
                return problem;
            } else if (checked.getValue() != topic.epochSum()) {
                return new Problem(
                        ErrorCode.FENCED_LEADER_EPOCH,
                        "a partition of " + name
                                + " has begun a leader epoch since its records were checked; repeat the restore");
            }
            // The topics of later entries are checked too, so that a refusal comes before any topic is visible.
            TopicState replaced = image.topic(name);
            room -= topic.partitions().size();
            room -= replaced == null ? 0 : replaced.partitions().size() + client.length() / CHARACTERS_PER_PARTITION;
            if (room >= 0 || records.isEmpty()) {
                if (replaced != null) {
                    records.add(Undo.replace(image, replaced, BackupOrder.REST_MS, client, context.now()));
                }
                records.add(new MetadataRecord.TopicRestored(
                        topic.id(), name, Undo.after(context.now(), command.offsetsMs())));
                records.add(new MetadataRecord.CopyEnded(topic.id(), Undo.after(context.now(), BackupOrder.REST_MS)));
            } else {
                unfinished = true;
            }
        }
        return null;
    }

    private String nameOf(TopicState topic) {
        return image.undo().deletion(topic.id()).name();
    }

    private static Problem invalid(String message) {
        return new Problem(ErrorCode.INVALID_REQUEST, message);
    }
}
