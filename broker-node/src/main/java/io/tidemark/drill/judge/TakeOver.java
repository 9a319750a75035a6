package io.tidemark.drill.judge;

/**
 * An election of the active controller.
 *
 * @param timeMs wall clock of the winner when it wrote its first entry
 * @param from the active controller before; the same as {@code to} if it was elected again
 */
public record TakeOver(long timeMs, int from, int to, long term) {
    public String words() {
        return "controller " + to + (from == to ? " is elected again" : " takes over from controller " + from)
                + " (term " + term + ")";
    }
}
