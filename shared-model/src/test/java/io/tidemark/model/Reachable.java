package io.tidemark.model;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Lists the objects that another one keeps, so that a test can show that state ends with its topic, broker or disk. It
 * follows the fields of Tidemark's classes, and the content of arrays, maps and collections.
 */
public final class Reachable {
    private Reachable() {}

    /** @param others the walk neither lists nor enters these, such as the test's own fakes */
    public static List<Object> from(Object root, Object... others) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        seen.addAll(List.of(others));
        seen.add(root);
        List<Object> found = new ArrayList<>(List.of(root));
        for (int i = 0; i < found.size(); i++) {
            for (Object part : partsOf(found.get(i))) {
                if (part != null && seen.add(part)) {
                    found.add(part);
                }
            }
        }
        return found;
    }

    private static List<Object> partsOf(Object whole) {
        List<Object> parts = new ArrayList<>();
        if (whole instanceof Map<?, ?> map) {
            parts.addAll(map.keySet());
            parts.addAll(map.values());
        } else if (whole instanceof Collection<?> collection) {
            parts.addAll(collection);
        } else if (whole instanceof Object[] array) {
            parts.addAll(Arrays.asList(array));
        }
        for (Class<?> type = whole.getClass(); type.getName().startsWith("io.tidemark."); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
                    parts.add(valueOf(field, whole));
                }
            }
        }
        return parts;
    }

    private static Object valueOf(Field field, Object owner) {
        try {
            field.setAccessible(true);
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
