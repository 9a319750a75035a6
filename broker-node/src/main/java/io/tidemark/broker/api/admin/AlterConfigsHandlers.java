package io.tidemark.broker.api.admin;

import io.tidemark.broker.coordinator.group.GroupConfigs;
import io.tidemark.broker.net.Call;
import io.tidemark.common.defaults.TopicChecks;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.BrokerDefaults;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Protection;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.ConfigChange;
import io.tidemark.model.metadata.QuorumCommand.ConfigEdit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.AlterConfigsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;

/**
 * Handles IncrementalAlterConfigs, and the older AlterConfigs, which replaces all keys of a resource. Any broker
 * accepts changes of topics, groups, subscriptions, brokers and the cluster-wide default, and those of its own loggers.
 */
final class AlterConfigsHandlers {
    /** Neither request contains a timeout. */
    private static final int TIMEOUT_MS = 30_000;

    /**
     * Ten keys for each resource of the largest request. No resource has that many, but keys to be deleted need not
     * exist.
     */
    private static final int MAX_EDITS = 10 * TopicChange.MAX_PER_REQUEST;

    private final QuorumRequest quorum;
    private final Supplier<ClusterImage> image;
    private final TopicConfigs topicConfigs;
    private final GroupConfigs groups;
    private final Cordons cordons;
    private final int brokerId;

    AlterConfigsHandlers(
            QuorumRequest quorum,
            Supplier<ClusterImage> image,
            TopicConfigs topicConfigs,
            GroupConfigs groups,
            Cordons cordons,
            int brokerId) {
        this.topicConfigs = topicConfigs;
        this.brokerId = brokerId;
        this.quorum = quorum;
        this.image = image;
        this.groups = groups;
        this.cordons = cordons;
    }

    /** One resource of either request. {@code problem} is the reason why its edits are invalid, or null. */
    private record Wish(byte type, String name, boolean replace, List<ConfigEdit> edits, String problem) {
        Wish(byte type, String name, boolean replace) {
            this(type, name, replace, new ArrayList<>(), null);
        }

        Wish failed(String why) {
            return new Wish(type, name, replace, edits, why);
        }
    }

    void incrementally(Call call) {
        IncrementalAlterConfigsRequestData request = ((IncrementalAlterConfigsRequest) call.body()).data();
        List<Wish> wishes = new ArrayList<>();
        for (AlterConfigsResource resource : request.resources()) {
            Wish wish = new Wish(resource.resourceType(), resource.resourceName(), false);
            for (AlterableConfig config : resource.configs()) {
                OpType operation = OpType.forId(config.configOperation());
                if (operation == null) {
                    wish = wish.failed("Unknown operation " + config.configOperation() + " for " + config.name());
                } else if (config.value() == null && operation != OpType.DELETE) {
                    wish = wish.failed("Null value not supported for : " + config.name());
                } else {
                    String value = operation == OpType.DELETE ? "" : config.value();
                    wish.edits().add(new ConfigEdit(ConfigEdit.Kind.valueOf(operation.name()), config.name(), value));
                }
            }
            wishes.add(wish);
        }
        change(call, wishes, request.validateOnly(), outcomes -> {
            IncrementalAlterConfigsResponseData response = new IncrementalAlterConfigsResponseData();
            for (int i = 0; i < wishes.size(); i++) {
                response.responses()
                        .add(new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                                .setResourceType(wishes.get(i).type())
                                .setResourceName(wishes.get(i).name())
                                .setErrorCode(outcomes.get(i).error().code())
                                .setErrorMessage(outcomes.get(i).message()));
            }
            call.respond(new IncrementalAlterConfigsResponse(response));
        });
    }

    void wholly(Call call) {
        AlterConfigsRequestData request = ((AlterConfigsRequest) call.body()).data();
        List<Wish> wishes = new ArrayList<>();
        for (AlterConfigsRequestData.AlterConfigsResource resource : request.resources()) {
            Wish wish = new Wish(resource.resourceType(), resource.resourceName(), true);
            for (AlterConfigsRequestData.AlterableConfig config : resource.configs()) {
                if (config.value() == null) {
                    wish = wish.failed("Null value not supported for : " + config.name());
                } else {
                    wish.edits().add(new ConfigEdit(ConfigEdit.Kind.SET, config.name(), config.value()));
                }
            }
            wishes.add(wish);
        }
        change(call, wishes, request.validateOnly(), outcomes -> {
            AlterConfigsResponseData response = new AlterConfigsResponseData();
            for (int i = 0; i < wishes.size(); i++) {
                response.responses()
                        .add(new AlterConfigsResponseData.AlterConfigsResourceResponse()
                                .setResourceType(wishes.get(i).type())
                                .setResourceName(wishes.get(i).name())
                                .setErrorCode(outcomes.get(i).error().code())
                                .setErrorMessage(outcomes.get(i).message()));
            }
            call.respond(new AlterConfigsResponse(response));
        });
    }

    private void change(
            Call call, List<Wish> wishes, boolean validateOnly, Consumer<List<TopicChange.Outcome>> respond) {
        TopicChange<ConfigChange> change = new TopicChange<>();
        Map<Map.Entry<Byte, String>, Integer> named = new HashMap<>();
        wishes.forEach(wish -> named.merge(Map.entry(wish.type(), wish.name()), 1, Integer::sum));
        for (Wish wish : wishes) {
            Errors refusal = ConfigAccess.refusal(call.rights(), AclOperation.ALTER_CONFIGS, wish.type(), wish.name());
            if (refusal != Errors.NONE) {
                refuse(change, wish, refusal, refusal.message());
            } else if (named.get(Map.entry(wish.type(), wish.name())) > 1) {
                refuse(change, wish, Errors.INVALID_REQUEST, "Each resource must appear at most once.");
            } else {
                ask(change, wish, validateOnly);
            }
        }
        long edits = wishes.stream().mapToLong(wish -> wish.edits().size()).sum();
        if (wishes.size() > TopicChange.MAX_PER_REQUEST || edits > MAX_EDITS) {
            change.refuseAll(
                    Errors.POLICY_VIOLATION,
                    TopicChange.MAX_PER_REQUEST + " resources and " + MAX_EDITS + " keys can be changed per request");
        }
        String client = QuorumRequest.requester(call);
        boolean ofBroker = wishes.stream().anyMatch(wish -> wish.type() == Type.BROKER.id());
        change.submit(
                quorum,
                TIMEOUT_MS,
                rows -> new QuorumCommand.AlterConfigs(rows, validateOnly, client),
                ofBroker ? outcomes -> cordons.whenReported(() -> respond.accept(outcomes)) : respond);
    }

    private void ask(TopicChange<ConfigChange> change, Wish wish, boolean validateOnly) {
        Set<String> keys = new HashSet<>();
        wish.edits().forEach(edit -> keys.add(edit.key()));
        if (wish.problem() != null) {
            refuse(change, wish, Errors.INVALID_REQUEST, wish.problem());
        } else if (keys.size() < wish.edits().size()) {
            refuse(change, wish, Errors.INVALID_REQUEST, "Error due to duplicate config keys");
        } else if (Type.forId(wish.type()) == Type.TOPIC) {
            ConfigResource topic = ConfigResource.topic(wish.name());
            Map<String, String> before = image.get().configs(topic);
            String problem = topicConfigs.problem(wish.name(), before, whole(wish, before), image.get());
            if (wish.name().isEmpty()) {
                refuse(change, wish, Errors.INVALID_REQUEST, "Default topic resources are not allowed.");
            } else if (problem != null) {
                refuse(change, wish, Errors.INVALID_CONFIG, problem);
            } else {
                TopicConfigs.toPin(
                                whole(wish, Map.of()),
                                () -> topicConfigs.ofCluster(image.get()).ofFiles())
                        .forEach((key, value) -> wish.edits()
                                .add(new ConfigEdit(ConfigEdit.Kind.SET, Protection.DEFAULT_OF + key, value)));
                submit(change, wish, topic);
            }
        } else if (Type.forId(wish.type()) == Type.GROUP) {
            askForGroup(change, wish);
        } else if (Type.forId(wish.type()) == Type.CLIENT_METRICS) {
            askForSubscription(change, wish);
        } else if (Type.forId(wish.type()) == Type.BROKER_LOGGER && !wish.replace()) {
            ApiError outcome = wish.name().equals(Integer.toString(brokerId))
                    ? LoggerChange.apply(wish.edits(), validateOnly)
                    : new ApiError(
                            Errors.INVALID_REQUEST,
                            "broker " + brokerId + " cannot change the loggers of " + wish.name());
            change.refuse(wish.name(), TopicId.ZERO, outcome.error(), outcome.message());
        } else if (Type.forId(wish.type()) == Type.BROKER) {
            ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, wish.name());
            String problem = fileKeyProblem(wish).orElseGet(() -> defaultsProblem(wish, broker));
            if (problem != null) {
                // Kafka has this code for a key of TLS that names no listener.
                boolean ofTls =
                        wish.edits().stream().anyMatch(edit -> edit.key().startsWith("ssl."));
                refuse(change, wish, ofTls ? Errors.INVALID_REQUEST : Errors.INVALID_CONFIG, problem);
            } else {
                cordons.refusal(broker, wish.edits())
                        .ifPresentOrElse(
                                refusal -> refuse(change, wish, refusal.error(), refusal.message()),
                                () -> submit(change, wish, broker));
            }
        } else {
            refuse(
                    change,
                    wish,
                    Errors.INVALID_REQUEST,
                    "resources of this type have no configuration that can be changed");
        }
    }

    private void askForGroup(TopicChange<ConfigChange> change, Wish wish) {
        ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, wish.name());
        groups.problem(whole(wish, image.get().configs(group)))
                .ifPresentOrElse(
                        problem -> refuse(change, wish, Errors.INVALID_CONFIG, problem),
                        () -> submit(change, wish, group));
    }

    private void askForSubscription(TopicChange<ConfigChange> change, Wish wish) {
        ApiError refusal = Subscriptions.refusal(wish.name(), wish.edits());
        if (refusal.isFailure()) {
            refuse(change, wish, refusal.error(), refusal.message());
        } else {
            submit(change, wish, Subscriptions.resource(wish.name()));
        }
    }

    /** U4.8. The value goes no further, not even to the controllers. Deleting such a key is harmless. */
    private static Optional<String> fileKeyProblem(Wish wish) {
        return wish.edits().stream()
                .filter(edit -> edit.kind() != ConfigEdit.Kind.DELETE && ConfigAccess.isKeptInFiles(edit.key()))
                .findFirst()
                .map(edit -> "Cannot update these configs dynamically: [" + edit.key()
                        + "]: kept in the node's files; certificates are re-read by themselves");
    }

    /**
     * Returns the configuration after the change. It is validated as a whole by Kafka's rules, since values limit each
     * other. Edits of lists are left to the controllers, and so are the rules that need the cluster.
     */
    private static Map<String, String> whole(Wish wish, Map<String, String> before) {
        Map<String, String> whole = new HashMap<>(wish.replace() ? Map.of() : before);
        for (ConfigEdit edit : wish.edits()) {
            if (edit.kind() == ConfigEdit.Kind.DELETE) {
                whole.remove(edit.key());
            } else if (edit.kind() == ConfigEdit.Kind.SET) {
                whole.put(edit.key(), edit.value());
            }
        }
        return whole;
    }

    /**
     * Validates the defaults that topics would have at that broker, or at all brokers, as if they were the
     * configuration of a topic. Returns the problem, or null.
     */
    private String defaultsProblem(Wish wish, ConfigResource broker) {
        if (wish.edits().stream().noneMatch(edit -> BrokerDefaults.topicKey(edit.key()) != null)) {
            return null;
        }
        Map<String, String> values = new HashMap<>();
        if (!broker.equals(ConfigResource.CLUSTER_DEFAULT)) {
            values.putAll(image.get().configs(ConfigResource.CLUSTER_DEFAULT));
        }
        values.putAll(whole(wish, image.get().configs(broker)));
        Map<String, String> topics = new HashMap<>();
        values.forEach((key, value) -> {
            String topicKey = BrokerDefaults.topicKey(key);
            if (topicKey != null) {
                topics.put(topicKey, value);
            }
        });
        return TopicChecks.problem(topics);
    }

    private static void submit(TopicChange<ConfigChange> change, Wish wish, ConfigResource resource) {
        change.ask(wish.name(), TopicId.ZERO, new ConfigChange(resource, wish.replace(), wish.edits()));
    }

    private static void refuse(TopicChange<ConfigChange> change, Wish wish, Errors error, String message) {
        change.refuse(wish.name(), TopicId.ZERO, error, message);
    }
}
