package io.tidemark.quorum.ratis;

/**
 * Says that this controller held other metadata at {@code index} than another one (R7.121).
 *
 * @param index -1 if an earlier process has found the difference
 * @param outvoted true if a majority agrees on other metadata, false if no majority decides
 */
public record Difference(long index, boolean outvoted) {
    /** Returns the line for the operator, with the remedy. */
    public String problem() {
        String held = "it held other metadata" + (index < 0 ? "" : " at index " + index) + " than ";
        return outvoted
                ? held + "the majority of the controllers. It serves nobody, and joins the quorum again once the others"
                        + " are a majority without it: start those that are down (docs/operating/controllers.md)"
                : held + "another controller, and no majority decides which is right: start the controllers that are"
                        + " down, or see docs/operating/controllers.md";
    }
}
