package io.tidemark.quorum.status;

import com.google.common.base.Joiner;
import com.google.common.collect.Maps;
import io.tidemark.model.metadata.BrokerDefaults;
import io.tidemark.model.metadata.BrokerFiles;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.NodeValues;
import io.tidemark.model.metadata.SafestValue;
import io.tidemark.quorum.core.FileSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Names the nodes whose files do not count as they are written (R7.131, R7.132). */
public final class UnheededFiles {
    private UnheededFiles() {}

    /** Returns a sentence for each key on which files disagree, that a request overrides, or that cannot apply yet. */
    public static List<String> of(ClusterImage image) {
        List<NodeValues> roles =
                List.of(NodeValues.ofControllers(image), image.brokerFiles().all());
        Set<String> keys = new TreeSet<>();
        roles.forEach(role -> keys.addAll(role.keys()));
        List<String> warnings = new ArrayList<>();
        for (String key : keys) {
            String name = Objects.requireNonNullElse(BrokerDefaults.brokerKey(key), key);
            if (FileSettings.isRequested(image, name)) {
                String value = image.configs(ConfigResource.CLUSTER_DEFAULT).get(name);
                roles.forEach(role -> overridden(role, key, name, value, any -> true, "--broker-defaults")
                        .ifPresent(warnings::add));
                continue;
            }
            for (int id : image.brokerFiles().all().files().keySet()) {
                String own = image.configs(ConfigResource.broker(id)).get(name);
                overridden(image.brokerFiles().all(), key, name, own, node -> node == id, "--broker " + id)
                        .ifPresent(warnings::add);
            }
            if (FileSettings.KEYS.contains(key)) {
                disagreement(FileSettings.roles(image, key), key, name, FileSettings.ofFiles(image, key))
                        .ifPresent(warnings::add);
                Optional.ofNullable(FileSettings.obstacle(image, key))
                        .ifPresent(why -> warnings.add("the files' value does not apply yet: " + why));
            } else if (SafestValue.keys().contains(key)) {
                roles.forEach(role ->
                        disagreement(List.of(role), key, name, role.value(key)).ifPresent(warnings::add));
            }
        }
        new TreeSet<>(SafestValue.keys())
                .forEach(key -> ofSingleBrokers(image, key).ifPresent(warnings::add));
        return warnings;
    }

    /** Names the brokers if requests for single ones make them differ. Such a value counts as it does in Kafka. */
    private static Optional<String> ofSingleBrokers(ClusterImage image, String key) {
        String name = Objects.requireNonNullElse(BrokerDefaults.brokerKey(key), key);
        BrokerFiles files = image.brokerFiles();
        Function<Integer, String> own =
                id -> image.configs(ConfigResource.broker(id)).get(name);
        Optional<Integer> first = files.all().files().keySet().stream()
                .filter(id -> own.apply(id) != null)
                .findFirst();
        if (first.isEmpty()) {
            return Optional.empty();
        }
        String common = image.configs(ConfigResource.CLUSTER_DEFAULT).get(name);
        NodeValues applied = new NodeValues(
                "broker",
                Maps.transformEntries(
                        files.all().files(),
                        (id, file) -> Stream.of(
                                        own.apply(id),
                                        common,
                                        files.applied(file).get(key))
                                .filter(Objects::nonNull)
                                .findFirst()
                                .map(value -> Map.of(key, value))
                                .orElse(Map.of())));
        return applied.disagree(key)
                ? Optional.of(
                        "requests for single brokers make them differ in " + name + " (" + values(List.of(applied), key)
                                + "), so a partition's leader decides which records it keeps; remove such a value with: tidemark kafka"
                                + " configs --alter --broker " + first.get() + " --delete-config " + name)
                : Optional.empty();
    }

    /** @param requested null if no request has set the key */
    private static Optional<String> overridden(
            NodeValues role, String key, String name, String requested, Predicate<Integer> affected, String option) {
        Set<Integer> ids = Maps.filterEntries(
                        role.files(),
                        file -> affected.test(file.getKey())
                                && file.getValue().containsKey(key)
                                && !file.getValue().get(key).equals(requested))
                .keySet();
        return requested == null || ids.isEmpty()
                ? Optional.empty()
                : Optional.of("a request has set " + name + "=" + requested + ", which overrides the file of "
                        + nodes(role, ids)
                        + "; change the file, or let it count with: tidemark kafka configs --alter " + option
                        + " --delete-config " + name);
    }

    private static Optional<String> disagreement(List<NodeValues> roles, String key, String name, String applied) {
        if (roles.stream().flatMap(role -> role.votes(key).stream()).distinct().count() < 2) {
            return Optional.empty();
        }
        return Optional.of("the files disagree on " + name + " (" + values(roles, key) + "), so it is " + words(applied)
                + " on all; give them one value, and restart the nodes that change");
    }

    /** Lists each value of a key with its nodes. */
    private static String values(List<NodeValues> roles, String key) {
        List<String> parts = new ArrayList<>();
        for (NodeValues role : roles) {
            role.votes(key).stream()
                    .distinct()
                    .forEach(value -> parts.add(words(value) + " on "
                            + nodes(
                                    role,
                                    Maps.filterValues(role.files(), file -> Objects.equals(file.get(key), value))
                                            .keySet())));
        }
        return String.join("; ", parts);
    }

    private static String words(String value) {
        return value == null ? "unset" : value.isEmpty() ? "empty" : value;
    }

    private static String nodes(NodeValues role, Set<Integer> ids) {
        return role.role() + (ids.size() == 1 ? " " : "s ") + Joiner.on(", ").join(ids);
    }
}
