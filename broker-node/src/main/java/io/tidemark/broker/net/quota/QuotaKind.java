package io.tidemark.broker.net.quota;

/** The resources that a quota can limit, with Kafka's names for the key and the metrics. */
enum QuotaKind {
    PRODUCE("producer_byte_rate", "Produce", "byte-rate"),
    FETCH("consumer_byte_rate", "Fetch", "byte-rate"),
    /** Counted in hundredths of a second, so that the rate is a percentage of one thread. */
    REQUEST("request_percentage", "Request", "request-time"),
    MUTATION("controller_mutation_rate", "ControllerMutation", "mutation-rate"),
    CONNECTION("connection_creation_rate", "socket-server-metrics", "connection-accept-rate");

    private final String key;
    private final String metricType;
    private final String rateMetric;

    QuotaKind(String key, String metricType, String rateMetric) {
        this.key = key;
        this.metricType = metricType;
        this.rateMetric = rateMetric;
    }

    String key() {
        return key;
    }

    String metricType() {
        return metricType;
    }

    String rateMetric() {
        return rateMetric;
    }

    String throttleMetric() {
        return this == CONNECTION ? "ip-connection-accept-throttle-time" : "throttle-time";
    }

    /** True if a throttle lasts for one sample at most (U5.4). */
    boolean throttlesBriefly() {
        return this == REQUEST || this == CONNECTION;
    }

    /** Says how a client can stay within such a quota. */
    String remedy() {
        return switch (this) {
            case PRODUCE -> "let the client compress or write less";
            case FETCH -> "let the client read less";
            case REQUEST -> "let the client send fewer, larger requests";
            case MUTATION -> "create and delete partitions more slowly";
            case CONNECTION -> "let the client reuse its connections";
        };
    }
}
