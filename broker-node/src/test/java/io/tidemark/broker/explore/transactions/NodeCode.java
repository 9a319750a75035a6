package io.tidemark.broker.explore.transactions;

import io.tidemark.broker.explore.LongTable;
import io.tidemark.model.Check;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Computes 64 bits that identify the state of a node field by field, so that no field of a state machine can be
 * forgotten. An object of an unknown class ends the exploration with an error.
 */
final class NodeCode {
    /** Fields that are shared, last only for one step, are text for people, or only time a retry. */
    private static final Set<String> LEFT_OUT = Set.of(
            "calls",
            "settings",
            "outputs",
            "effects",
            "nowMs",
            "wallMs",
            "lastError",
            "pauseMs",
            "earliestMs",
            "loadedMs",
            "loadedWallMs");

    /** The ends of pauses. Only their presence counts, because a tick ends all pauses. */
    private static final Set<String> PAUSES = Set.of("retryAtMs", "askAgainMs");

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> kind) {
            Check.that(kind.getName().startsWith("io.tidemark."), "a state with a %s in it cannot be compared", kind);
            List<Field> fields = new ArrayList<>();
            for (Class<?> at = kind; at != Object.class && at != Record.class; at = at.getSuperclass()) {
                for (Field field : at.getDeclaredFields()) {
                    if (!Modifier.isStatic(field.getModifiers()) && !LEFT_OUT.contains(field.getName())) {
                        field.setAccessible(true);
                        fields.add(field);
                    }
                }
            }
            return fields;
        }
    };

    private NodeCode() {}

    static long of(Object object) {
        if (object == null || object.getClass().isHidden()) {
            return 0; // a lambda shows only what the node has as fields, too
        } else if (object instanceof Number number) {
            return chain(1, number.longValue());
        } else if (object instanceof Enum<?> constant) {
            return chain(2, constant.ordinal());
        } else if (object instanceof Boolean || object instanceof String) {
            return chain(3, object.hashCode());
        } else if (object instanceof Map<?, ?> map) {
            long code = 4;
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                code = chain(chain(code, of(entry.getKey())), of(entry.getValue()));
            }
            return code;
        } else if (object instanceof Collection<?> values) {
            long code = 5;
            for (Object value : values) {
                code = chain(code, of(value));
            }
            return code;
        }
        return ofFields(object);
    }

    private static long ofFields(Object object) {
        long code = object.getClass().getName().hashCode();
        try {
            for (Field field : FIELDS.get(object.getClass())) {
                Object value = field.get(object);
                code = chain(code, of(PAUSES.contains(field.getName()) ? value.equals(Long.MAX_VALUE) : value));
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
        return code;
    }

    /** Returns the code of a sequence that has one more value. */
    static long chain(long code, long value) {
        return LongTable.mix(LongTable.mix(code + 0x9e3779b97f4a7c15L) + value);
    }
}
