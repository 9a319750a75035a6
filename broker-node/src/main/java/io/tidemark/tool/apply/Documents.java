package io.tidemark.tool.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ListMultimap;
import io.tidemark.common.yaml.FileMistake;
import io.tidemark.common.yaml.YamlNode;
import io.tidemark.config.Typos;
import io.tidemark.model.metadata.Ownership.Kind;
import io.tidemark.model.metadata.Ownership.Subject;
import io.tidemark.tool.apply.Specs.Fields;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;

/** Collects the {@link Definitions} from the documents of files. A mistake throws {@link FileMistake}. */
public final class Documents {
    static final String STRIMZI = "kafka.strimzi.io/";
    static final String OWN = "tidemark.io/v1";
    static final String TOPIC = "KafkaTopic";
    static final String USER = "KafkaUser";
    static final String SETTINGS = "ClusterSettings";

    private static final String CLUSTER_LABEL = "strimzi.io/cluster";
    private static final Set<String> VERSIONS = ImmutableSet.of("v1", "v1beta2", "v1beta1", "v1alpha1");

    private final Map<String, Definitions.Topic> topics = new HashMap<>();
    private final Map<String, Definitions.User> users = new HashMap<>();
    private final Map<String, Definitions.Settings> groups = new HashMap<>();
    private final Set<Subject> spared = new HashSet<>();
    private Definitions.Settings defaults;

    /** Says where each thing is defined. */
    private final Map<String, String> places = new HashMap<>();

    private final ListMultimap<String, Fields> secrets = ArrayListMultimap.create();
    private final Map<String, Integer> skipped = new TreeMap<>();
    private final List<String> notes = new ArrayList<>();
    private final String chosenCluster;
    private String labelledCluster;
    private boolean empty = true;

    /** @param strimziCluster skips the documents with another label {@value #CLUSTER_LABEL}; null demands that all agree */
    public Documents(String strimziCluster) {
        this.chosenCluster = strimziCluster;
    }

    public void read(String file, byte[] content) {
        for (YamlNode document : YamlNode.documents(file, content)) {
            boolean isList = document.isFields()
                    && text(Fields.of(document), "kind").matches("|(KafkaTopic|KafkaUser|Secret)?List")
                    && Fields.of(document)
                            .get("items")
                            .filter(YamlNode::isItems)
                            .isPresent();
            (isList ? Fields.of(document).need("items").items() : List.of(document)).forEach(this::add);
        }
    }

    private static String text(Fields fields, String name) {
        return fields.get(name)
                .filter(value -> !value.isFields() && !value.isItems())
                .map(YamlNode::exact)
                .orElse("");
    }

    private void add(YamlNode document) {
        if (document.isNull()) {
            return;
        }
        Fields fields = new Fields(document, document.isFields() ? document.fields() : Map.of());
        String kind = text(fields, "kind");
        String version = text(fields, "apiVersion");
        boolean ofOurGroups = folded(version).matches(".*strimzi.*|tidemark\\.io/.*");
        boolean ofOurKinds = Set.of(TOPIC, USER, SETTINGS).contains(kind);
        if (ofOurKinds && (ofOurGroups || version.isEmpty())) {
            define(kind, version, Fields.of(document, "apiVersion", "kind", "metadata", "spec", "status"));
        } else if (kind.equals("Secret") && version.equals("v1")) {
            secrets.put(text(Fields.of(fields.need("metadata")), "name"), fields);
        } else if (ofOurGroups
                && (kind.isEmpty()
                        || Stream.of(TOPIC, USER, SETTINGS)
                                .anyMatch(own -> Typos.distance(folded(kind), folded(own)) <= 2))) {
            // If this were skipped, --prune would delete what it means.
            throw document.wrong(
                    "the kind must be " + TOPIC + ", " + USER + " or " + SETTINGS + ", not '" + kind + "'");
        } else {
            skip(kind.isEmpty() ? "without a kind" : ofOurKinds ? kind + " of " + version : kind);
        }
    }

    /** Makes texts equal that differ only in the case or the width of their letters. */
    private static String folded(String text) {
        return Normalizer.normalize(text, Normalizer.Form.NFKC).toLowerCase(Locale.ROOT);
    }

    private void skip(String what) {
        skipped.merge(what, 1, Integer::sum);
    }

    private void define(String kind, String version, Fields document) {
        Set<String> versions = kind.equals(SETTINGS)
                ? Set.of(OWN)
                : VERSIONS.stream().map(STRIMZI::concat).collect(ImmutableSet.toImmutableSet());
        if (!versions.contains(version)) {
            throw document.node().wrong("the apiVersion of a " + kind + " is " + String.join(" or ", versions));
        } else if (kind.equals(SETTINGS)) {
            empty = false;
            document.get("spec").ifPresent(spec -> settings(Fields.of(spec, "defaults", "groups")));
            return;
        }
        Fields metadata = Fields.of(document.need("metadata"));
        if (!isForThisCluster(metadata)) {
            skip(kind + " of another cluster");
            return;
        }
        empty = false;
        String name = Specs.name(metadata.need("name"));
        String place = document.node().place();
        boolean paused = entry(metadata, "annotations", "strimzi.io/pause-reconciliation")
                        .equals("true")
                || entry(metadata, "annotations", "strimzi.io/managed").equals("false");
        if (kind.equals(TOPIC)) {
            Definitions.Topic topic = Specs.topic(name, document.get("spec").orElse(null), place);
            if (Topic.isInternal(topic.name())) {
                skip(kind + " of an internal topic");
            } else if (claim(new Subject(Kind.TOPIC, topic.name()), paused, document.node())) {
                topics.put(topic.name(), topic);
            }
        } else {
            // Strimzi keeps a generated password in a Secret with the user's name, unless the status names another.
            String secret = entry(document, "status", "secret");
            Definitions.User user =
                    Specs.user(name, secret.isEmpty() ? name : secret, document.need("spec"), place, notes);
            String kafkaName = Definitions.User.kafkaName(name, user.login());
            if (claim(new Subject(Kind.USER, kafkaName), paused, document.node())) {
                users.put(kafkaName, user);
            }
        }
    }

    private static String entry(Fields fields, String map, String key) {
        return fields.get(map).map(entries -> text(Fields.of(entries), key)).orElse("");
    }

    private boolean isForThisCluster(Fields metadata) {
        String label = entry(metadata, "labels", CLUSTER_LABEL);
        if (label.isEmpty() || chosenCluster != null) {
            return label.isEmpty() || label.equals(chosenCluster);
        } else if (labelledCluster != null && !labelledCluster.equals(label)) {
            throw metadata.node()
                    .wrong("the documents are for the clusters " + labelledCluster + " and " + label
                            + "; choose one with --strimzi-cluster NAME");
        }
        labelledCluster = label;
        return true;
    }

    /** Returns true if the definition counts. */
    private boolean claim(Subject subject, boolean paused, YamlNode node) {
        if (paused) {
            spared.add(subject);
            skip("paused or not managed");
        } else {
            once("the " + subject, node);
        }
        return !paused;
    }

    private void once(String what, YamlNode node) {
        String earlier = places.putIfAbsent(what, node.place());
        if (earlier != null) {
            throw node.wrong(what + " is defined in " + earlier + " too; keep one");
        }
    }

    private void settings(Fields spec) {
        YamlNode given = spec.all().get("defaults");
        if (given != null) {
            once("the field defaults", given);
            defaults = new Definitions.Settings(Specs.settings(given), given.place());
        }
        spec.get("groups").map(YamlNode::fields).orElse(Map.of()).forEach((name, node) -> {
            if (name.isEmpty()) {
                throw node.wrong("a group needs a name");
            }
            once("the group " + name, node);
            groups.put(name, new Definitions.Settings(Specs.settings(node), node.place()));
        });
    }

    /** True if no document is of a kind that defines something. */
    public boolean isEmpty() {
        return empty;
    }

    public Definitions definitions() {
        return new Definitions(topics, users, groups, defaults, spared);
    }

    /** Returns the number of skipped documents, by their kind or by the reason. */
    public Map<String, Integer> skipped() {
        return skipped;
    }

    public List<String> notes() {
        return notes;
    }

    /** Returns the value that a Secret among the documents has. */
    Optional<String> secret(Definitions.SecretKey key) {
        Set<String> values = new HashSet<>();
        for (Fields secret : secrets.get(key.name())) {
            Optional<YamlNode> plain =
                    secret.get("stringData").flatMap(data -> Fields.of(data).get(key.key()));
            Optional<YamlNode> encoded =
                    secret.get("data").flatMap(data -> Fields.of(data).get(key.key()));
            if (secret.get("sops").isPresent()) {
                throw secret.node().wrong("the Secret " + key.name() + " is encrypted; decrypt it with sops first");
            }
            plain.map(YamlNode::exact).or(() -> encoded.map(Documents::decoded)).ifPresent(values::add);
            if (values.size() > 1) {
                throw secret.node().wrong("another Secret " + key.name() + " has another " + key.key() + "; keep one");
            }
        }
        return values.stream().findAny();
    }

    private static String decoded(YamlNode value) {
        try {
            byte[] bytes = Base64.getDecoder().decode(value.exact().replaceAll("\\s", ""));
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (IllegalArgumentException | CharacterCodingException e) {
            throw value.wrong("a value under data is text in Base64; write plain text under stringData");
        }
    }
}
