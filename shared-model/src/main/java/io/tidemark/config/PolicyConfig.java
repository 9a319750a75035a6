package io.tidemark.config;

import java.util.List;
import java.util.Map;

/**
 * The classes with which a broker checks new topics and changed settings.
 *
 * @param keys all properties of the broker, since a policy has keys of its own; empty without a policy
 */
public record PolicyConfig(Map<String, String> keys) {
    public static final String CREATE = "create.topic.policy.class.name";
    public static final String ALTER = "alter.config.policy.class.name";

    static List<KeyRow> rows() {
        return List.of(
                KeyRow.of(CREATE, Key.Type.CLASS).says("A CreateTopicPolicy that may refuse new topics."),
                KeyRow.of(ALTER, Key.Type.CLASS).says("An AlterConfigPolicy that may refuse changes of settings."));
    }

    static PolicyConfig read(ConfigReader reader) {
        return new PolicyConfig((reader.text(CREATE) + reader.text(ALTER)).isEmpty() ? Map.of() : reader.all());
    }

    /** Kafka's controllers apply the policies, so a file that was written for one would silently lose them. */
    static void refuseWithoutBroker(ConfigReader reader) {
        for (String key : List.of(CREATE, ALTER)) {
            if (!reader.peek(key).isEmpty() && !reader.peek("process.roles").contains("broker")) {
                reader.problem(
                        key
                                + ": brokers apply the policies, and controllers do not; move the key to the file of every broker");
            }
        }
    }

    /** Leaves out the keys, which may hold secrets. */
    @Override
    public String toString() {
        return "PolicyConfig[hidden]";
    }
}
