package io.tidemark.model.metadata;

/**
 * The resource that a dynamic configuration belongs to. The broker resource with the empty name is the cluster's
 * default.
 */
public record ConfigResource(Type type, String name) {
    /** Kinds of resources. */
    public enum Type {
        TOPIC,
        BROKER,
        /** A consumer group, whether it exists or not. */
        GROUP,
        /** A subscription to the metrics of clients. */
        CLIENT_METRICS,
        /** The controllers keep the values of their files here, and other notes of their own. Requests cannot name it. */
        FILE
    }

    public static final ConfigResource CLUSTER_DEFAULT = new ConfigResource(Type.BROKER, "");

    /** Has a key for the id of each controller that has reported its {@link #file}. */
    public static final ConfigResource CONTROLLERS = new ConfigResource(Type.FILE, "controllers");

    /** Has those values of {@link #CLUSTER_DEFAULT} that come from the nodes' files, and not from a request (R7.132). */
    public static final ConfigResource FROM_FILES = new ConfigResource(Type.FILE, "followed");

    /** Has those values of {@link #CLUSTER_DEFAULT} that are older than level 7, until their origin is looked up. */
    public static final ConfigResource OF_UNKNOWN_ORIGIN = new ConfigResource(Type.FILE, "inherited");

    /** Has the bytes that the clients of each broker take of its heap, by its id, once these are many (R7.141). */
    public static final ConfigResource HEAPS = new ConfigResource(Type.FILE, "heaps");

    /** Has the marks of {@link Ownership}. */
    public static final ConfigResource OWNERS = new ConfigResource(Type.FILE, "owners");

    /** Has the replication factor that {@code tidemark apply} has given a topic, by the topic's id (R7.151). */
    public static final ConfigResource REPLICAS = new ConfigResource(Type.FILE, "replicas");

    /** Returns the resource with the values of a controller's file. */
    public static ConfigResource file(int controllerId) {
        return new ConfigResource(Type.FILE, Integer.toString(controllerId));
    }

    public static ConfigResource broker(int id) {
        return new ConfigResource(Type.BROKER, Integer.toString(id));
    }

    public static ConfigResource topic(String name) {
        return new ConfigResource(Type.TOPIC, name);
    }
}
