package io.tidemark.console.api;

import io.tidemark.console.http.Refusal;

/** The answer to a change. */
public record Done(String message) {
    /** The body of a destructive request, which repeats the name. */
    record Confirmed(String confirm) {}

    static void confirm(String name, String given) {
        if (!name.equals(given)) {
            throw Refusal.badInput("nothing was changed: repeat the name " + name + " in the field confirm");
        }
    }
}
