package io.tidemark.broker.core.mirror.driver;

import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The cluster that holds a mirror, as the {@link Driver} reads and changes it. Calls may block, and throw {@link CallFailed}. */
public interface LocalCluster {
    /** @param transactional not all, but one for each of the asked prefixes that has any */
    record Ids(Set<String> groups, Set<String> transactional) {}

    MonoTime now();

    long wallMs();

    ClusterImage image();

    /** Repeats an UNFINISHED command, and returns once {@link #image} shows its effect. */
    QuorumReply submit(QuorumCommand command);

    /** Asks all leaders now, and leaves out the partitions of those that do not answer. */
    List<MirrorProgress> progress(String mirror);

    /** Returns the result of each commit, by group. */
    Map<String, GroupCommit.Result> commit(List<GroupCommit> commits);

    /** Returns the values of a topic that has no settings of its own. */
    Map<String, String> topicDefaults();

    /** Returns the keys of which some broker applies another value than {@link #topicDefaults} has. */
    Set<String> unequalDefaults();

    /** True if a topic or a group may have these settings. */
    boolean accepts(ConfigResource.Type type, Map<String, String> settings);

    boolean hasAuthorizer();

    /** Asks all coordinators for their groups, and for transactional ids with these prefixes. */
    Ids ids(Set<String> prefixes);
}
