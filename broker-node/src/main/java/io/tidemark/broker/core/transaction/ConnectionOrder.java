package io.tidemark.broker.core.transaction;

/**
 * T0.10: keeps a delayed request of an old client from acting on a later transaction, which has the same epoch.
 *
 * <p>A client has one request to its coordinator under way, and closes the connection when it abandons the request. So
 * a request counts if it comes by the connection of the last one, or by a newer connection that was opened after this
 * coordinator's election. Any other connection must prove that it is alive: its first request is refused, and its
 * second one counts.
 */
record ConnectionOrder(long current, long challenged) {
    private static final long NONE = -1;
    static final ConnectionOrder UNUSED = new ConnectionOrder(NONE, NONE);

    static ConnectionOrder of(long connection) {
        return new ConnectionOrder(connection, NONE);
    }

    /**
     * Returns the order after a request by this connection. The request counts if the connection is then the current
     * one.
     *
     * @param newestAtElection the newest connection to this broker when the coordinator was elected
     */
    ConnectionOrder after(long connection, long newestAtElection) {
        boolean counts =
                connection == current || connection == challenged || connection > Math.max(current, newestAtElection);
        return counts ? of(connection) : new ConnectionOrder(current, connection);
    }
}
