package io.tidemark.broker.core.mirror.driver;

import com.google.common.collect.Maps;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.QuotaEntity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** A source whose topics, groups and rights a test sets directly. Each group has an offset in partition 0 of {@code in}. */
final class ScriptedSource implements SourceCluster {
    static final String ID = "MkU3OEVBNTcwNTJENDM2Qg";

    final SortedMap<String, Topic> topics = new TreeMap<>();
    final Map<String, Long> offsets = new TreeMap<>();
    final List<Acl> acls = new ArrayList<>();
    /** These hold for all topics. */
    Settings settings = new Settings(Map.of(), Set.of());

    Map<QuotaEntity, Map<String, Double>> quotas = Map.of();
    List<String> groupProblems = List.of();
    /** Null unless the groups are share groups. */
    Long lag;

    Map<String, String> leftOut = Map.of();
    boolean groupsFail;
    boolean pending;
    int epoch = 3;
    int replicas = 1;
    /** Null while the source does not answer. */
    String clusterId = ID;

    boolean settled = true;

    Runnable beforeSettings = () -> {};

    void ends(String topic, long... ends) {
        topics.put(
                topic,
                new Topic(
                        new TopicId(7, topic.hashCode()),
                        LongStream.of(ends)
                                .mapToObj(end -> new EpochAndOffset(epoch, end))
                                .toList(),
                        replicas,
                        settled));
    }

    @Override
    public String clusterId() {
        if (clusterId == null) {
            throw new CallFailed("no answer");
        }
        return clusterId;
    }

    @Override
    public SortedMap<String, Topic> topics(Predicate<String> wanted) {
        return new TreeMap<>(Maps.filterKeys(topics, wanted::test));
    }

    @Override
    public Map<String, Settings> settings(Collection<String> names) {
        beforeSettings.run();
        return Maps.toMap(names, name -> settings);
    }

    @Override
    public Groups groups(boolean markUnstable) {
        if (groupsFail) {
            throw new CallFailed("no groups");
        }
        return new Groups(
                offsets.entrySet().stream()
                        .map(one -> new Group(
                                one.getKey(),
                                lag != null,
                                List.of(new Offset(
                                        "in",
                                        0,
                                        pending && markUnstable ? Offset.UNSTABLE : one.getValue(),
                                        epoch,
                                        "",
                                        lag == null ? -1 : lag))))
                        .toList(),
                groupProblems);
    }

    @Override
    public Map<String, Map<String, String>> groupSettings() {
        return Map.of();
    }

    @Override
    public Map<String, String> leftOut() {
        return leftOut;
    }

    @Override
    public List<Acl> acls() {
        return acls;
    }

    @Override
    public Map<QuotaEntity, Map<String, Double>> quotas() {
        return quotas;
    }

    @Override
    public List<String> users() {
        return List.of();
    }
}
