package io.tidemark.broker.latency;

/** The values of a request that each have a histogram. Times are counted in microseconds. */
public enum RequestMeasure {
    QUEUE("RequestQueueTimeMs"),
    LOCAL("LocalTimeMs"),
    REMOTE("RemoteTimeMs"),
    ORDER("ResponseQueueTimeMs"),
    SEND("ResponseSendTimeMs"),
    TOTAL("TotalTimeMs"),
    THROTTLE("ThrottleTimeMs"),
    BYTES("RequestBytes"),
    /**
     * The time that decides whether a request is slow: the total without the wait that the client asked for, plus its
     * throttle time and a stall just before it was read. Kafka has no such metric.
     */
    DELAY(null);

    public final String kafkaName;

    RequestMeasure(String kafkaName) {
        this.kafkaName = kafkaName;
    }
}
