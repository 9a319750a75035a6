package io.tidemark.broker.net;

import java.lang.reflect.Constructor;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.types.ArrayOf;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection;

/**
 * Detects a request whose rows (array elements) would keep Kafka's parser busy for minutes or hours (X22). The parser
 * puts the rows of many APIs into a hash table with linear probing, which grows at the last row. That step takes cubic
 * time for keys that repeat or collide, and nothing can interrupt it. So {@link RequestParser} first lets this class
 * read the rows along the schema of the request, and compute the work from their hash codes.
 */
final class CollidingRows {
    /** Some seconds of work, which about 2,000 rows with one hash code cause. */
    private static final double MOST_STEPS = 5e9;

    /** A table of this size is quick, whatever its keys. */
    private static final int FEW_ROWS = 16;

    /** For each API, the classes of rows that are kept in a hash table, by the schemas of their versions. */
    private static final Map<ApiKeys, Map<Type, Constructor<?>>> HASHED = new ConcurrentHashMap<>();

    private final Map<Type, Constructor<?>> hashed;
    private final ByteBuffer body;
    private final short version;
    private int rowsLeft = RequestFields.MAX_FIELDS;
    private double steps;

    private CollidingRows(Map<Type, Constructor<?>> hashed, ByteBuffer body, short version) {
        this.hashed = hashed;
        this.body = body;
        this.version = version;
    }

    /** True if the body must not be parsed. Leaves its position unchanged. */
    static boolean areIn(ApiKeys api, short version, ByteBuffer body) {
        Map<Type, Constructor<?>> hashed = HASHED.computeIfAbsent(api, CollidingRows::hashedRows);
        if (hashed.isEmpty()) {
            return false;
        }
        CollidingRows walk = new CollidingRows(hashed, body.duplicate(), version);
        try {
            walk.skip(api.messageType.requestSchemas()[version]);
        } catch (RuntimeException | ReflectiveOperationException e) {
            // The parser fails there too, and says why. The tables before that place count.
        }
        return walk.steps > MOST_STEPS;
    }

    private static Map<Type, Constructor<?>> hashedRows(ApiKeys api) {
        Map<Type, Constructor<?>> rows = new IdentityHashMap<>();
        try {
            for (Class<?> row : api.messageType.newRequest().getClass().getDeclaredClasses()) {
                if (ImplicitLinkedHashCollection.Element.class.isAssignableFrom(row)) {
                    for (Schema schema : (Schema[]) row.getField("SCHEMAS").get(null)) {
                        rows.put(schema, row.getConstructor(Readable.class, short.class));
                    }
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Kafka's classes of " + api + " have an unknown form", e);
        }
        return rows;
    }

    private void skip(Type type) throws ReflectiveOperationException {
        if (type.isArray()) {
            int rows = type instanceof ArrayOf ? body.getInt() : ByteUtils.readUnsignedVarint(body) - 1;
            skipRows(type.arrayElementType().orElseThrow(), Math.max(0, rows));
        } else if (type instanceof TaggedFields) {
            for (int tags = ByteUtils.readUnsignedVarint(body); tags > 0; tags--) {
                ByteUtils.readUnsignedVarint(body);
                int bytes = ByteUtils.readUnsignedVarint(body);
                body.position(body.position() + Math.max(0, bytes));
            }
        } else if (type.getClass() == Schema.class) {
            for (BoundField field : ((Schema) type).fields()) {
                skip(field.def.type);
            }
        } else {
            type.read(body);
        }
    }

    private void skipRows(Type type, int rows) throws ReflectiveOperationException {
        rowsLeft -= rows;
        if (rowsLeft < 0 || rows > body.remaining()) {
            throw new IllegalArgumentException("there are too many rows");
        }
        Constructor<?> reader = rows > FEW_ROWS ? hashed.get(type) : null;
        int[] hashes = reader == null ? null : new int[rows];
        for (int i = 0; i < rows && steps <= MOST_STEPS; i++) {
            int start = body.position();
            skip(type);
            if (reader != null && steps <= MOST_STEPS) {
                Readable row = new RequestFields(body.slice(start, body.position() - start), RequestFields.MAX_FIELDS);
                hashes[i] = reader.newInstance(row, version).hashCode() & Integer.MAX_VALUE;
            }
        }
        if (reader != null) {
            int slots = 2 * rows + 1;
            steps += stepsToMove(hashes, slots, true) + stepsToMove(hashes, 2 * slots + 1, false);
        }
    }

    /**
     * Returns a bound of the steps that move these rows into a table of that size, or out of it. A row is inserted
     * behind those that occupy its slot and the next ones. Each removal inserts the rest of its run again.
     */
    private static double stepsToMove(int[] hashes, int slots, boolean out) {
        int[] wanted = new int[slots];
        Arrays.stream(hashes).forEach(hash -> wanted[hash % slots]++);
        double steps = 0;
        double run = 0;
        double probes = 0;
        int unplaced = 0;
        // A run may wrap around, so those that end in the second round count.
        for (int slot = 0; slot < 2 * slots; slot++) {
            unplaced += wanted[slot % slots];
            if (unplaced > 0) {
                run++;
                probes += unplaced--;
            } else {
                steps += slot < slots ? 0 : out ? run * probes : probes;
                run = 0;
                probes = 0;
            }
        }
        return steps;
    }
}
