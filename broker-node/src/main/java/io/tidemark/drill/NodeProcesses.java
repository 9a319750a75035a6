package io.tidemark.drill;

import java.util.Set;

/** Finds and signals the processes of a cluster's nodes. All methods block, and throw DrillException if they fail. */
public interface NodeProcesses {
    /** Returns the nodes that have a process, paused or not. */
    Set<Integer> running();

    /** @param name KILL, TERM, STOP or CONT */
    void signal(int node, String name);

    /** Waits until the process has ended that received KILL or TERM. */
    void awaitGone(int node);
}
