package io.tidemark.server;

import java.util.function.IntConsumer;

/**
 * Prints how much a controlled shutdown has left to do, whenever the number changes. {@code cluster.sh} kills a
 * stopping node only if it prints no new number for a while.
 */
final class StopProgress implements IntConsumer {
    private final int nodeId;
    private int told = -1;

    StopProgress(int nodeId) {
        this.nodeId = nodeId;
    }

    @Override
    public void accept(int left) {
        if (left != told) {
            told = left;
            System.out.println("TIDEMARK STOPPING node=" + nodeId + " left=" + left);
        }
    }
}
