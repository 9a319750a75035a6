package io.tidemark.config;

/**
 * Settings for topics that a broker creates because a client names them. The controllers' defaults apply if the
 * broker's own configuration has no value.
 *
 * @param enabled true if such topics are created
 * @param partitions 1 or more; -1 for the controllers' default
 * @param replicationFactor 1 to 32767; -1 for the controllers' default
 */
public record AutoTopicCreation(boolean enabled, int partitions, int replicationFactor) {
    public static final int UNSAID = -1;

    static AutoTopicCreation read(ConfigReader reader, TopicDefaults defaults) {
        return new AutoTopicCreation(
                reader.flag("auto.create.topics.enable"),
                reader.has("num.partitions") ? defaults.partitions() : UNSAID,
                reader.has("default.replication.factor") ? defaults.replicationFactor() : UNSAID);
    }
}
