package io.tidemark.tool.watch.judge;

import io.tidemark.model.Quantities;

/**
 * A time in which a client wrote nothing, or a group committed nothing.
 *
 * @param clusterMs the part in which the cluster could not have taken it
 * @param stoppedMs the further part in which a program was stopped, or a broker could not watch
 * @param clientMs the rest
 */
public record Wait(long fromMs, long toMs, long clusterMs, long stoppedMs, long clientMs) {
    static final Wait NONE = new Wait(0, 0, 0, 0, 0);

    public long lastedMs() {
        return toMs - fromMs;
    }

    public String words() {
        return Quantities.exactTime(lastedMs()) + " (cluster " + Quantities.exactTime(clusterMs)
                + (stoppedMs == 0 ? "" : ", stopped " + Quantities.exactTime(stoppedMs)) + ", client "
                + Quantities.exactTime(clientMs) + ")";
    }
}
