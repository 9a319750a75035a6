package io.tidemark.console.api;

import io.tidemark.console.http.Refusal;

/** The JSON response to an API call that has changed something: one sentence for the user. */
public record Done(String message) {
    /** The body of a destructive request, which repeats the name. */
    record Confirmed(String confirm) {}

    /** Throws a Refusal unless the user has repeated the name, as a destructive request requires. */
    static void confirm(String name, String given) {
        if (!name.equals(given)) {
            throw Refusal.badInput("nothing was changed: repeat the name " + name + " in the field confirm");
        }
    }
}
