package io.tidemark.broker.net.relay;

/**
 * Lists every {@link Question} with its number on the wire. A number is negative, because it stands where a request has
 * its API key. Brokers of different releases ask each other during an upgrade, so a number never changes or gets
 * another meaning.
 */
public enum QuestionId {
    UNREAD(-1),
    LAG(-2),
    CHARTS(-3),
    BROKER_REPORT(-4),
    WHY(-5),
    LATENCY(-6),
    CUT(-7),
    MIRROR_PROGRESS(-8),
    SOURCE_PROBE(-9),
    TRANSACTION_NAMES(-10),
    TIER(-11),
    CHART_COPIES(-20),
    MIRROR_DRIVER(-21),
    MIRROR_COMMITS(-22),
    MIRROR_IDS(-23),
    QUEUE_REPORT(-30),
    USED_RIGHTS(-40),
    HOLDS(-86);

    private final short number;

    QuestionId(int number) {
        this.number = (short) number;
    }

    short number() {
        return number;
    }
}
