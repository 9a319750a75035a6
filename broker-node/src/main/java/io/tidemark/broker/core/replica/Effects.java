package io.tidemark.broker.core.replica;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The effects of one event or fetch, in order. */
public final class Effects {
    /** Allocated with the first effect, since most reads have none. */
    private List<Effect> list = List.of();

    void add(Effect effect) {
        if (list.isEmpty()) {
            list = new ArrayList<>(4);
        }
        list.add(effect);
    }

    void say(String format, Object... arguments) {
        add(new Effect.Say(format, Arrays.asList(arguments), false));
    }

    void sayAlways(String format, Object... arguments) {
        add(new Effect.Say(format, Arrays.asList(arguments), true));
    }

    public List<Effect> list() {
        return list;
    }
}
