package io.tidemark.broker.storage.disk;

import io.tidemark.node.ProcessStart;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.rocksdb.RocksDB;

/**
 * Loads the native libraries at the start of a broker, which unpacks them into its temporary folder. If they were
 * loaded at their first use, one that cannot be loaded would fail that request and all later ones, until the broker is
 * restarted.
 */
public final class NativeLibraries {
    private static final byte[] SAMPLE = new byte[100];

    // Guarded by the class.
    private static boolean tried;
    private static IOException failure;

    private NativeLibraries() {}

    /** A call that needs a library. */
    private interface Use {
        void run() throws IOException;
    }

    /**
     * Loads every library by using it once. Throws IOException with the reason and the remedy if one cannot be used.
     * The process must exit then, because Java does not try to load a library twice.
     */
    public static synchronized void load() throws IOException {
        loadEarly();
        if (failure != null) {
            throw failure;
        }
    }

    /** Does the work of {@link #load} ahead of it, and leaves a failure to that call. */
    public static synchronized void loadEarly() {
        if (!tried) {
            tried = true;
            try {
                useAll();
            } catch (IOException e) {
                failure = e;
            }
        }
    }

    private static void useAll() throws IOException {
        use("RocksDB", RocksDB::loadLibrary);
        for (CompressionType type : CompressionType.values()) {
            use(type.name, () -> packAndUnpack(Compression.of(type).build()));
        }
    }

    private static void use(String name, Use use) throws IOException {
        try {
            use.run();
        } catch (IOException | RuntimeException | Error e) {
            throw new IOException(
                    "cannot load the native library of " + name + " (" + ProcessStart.reason(e)
                            + "): check that there is free space in the temporary folder "
                            + System.getProperty("java.io.tmpdir")
                            + ", and that programs may run from it; TIDEMARK_TMP sets another folder",
                    e);
        }
    }

    private static void packAndUnpack(Compression compression) throws IOException {
        ByteBufferOutputStream packed = new ByteBufferOutputStream(1024);
        try (OutputStream out = compression.wrapForOutput(packed, RecordBatch.MAGIC_VALUE_V2)) {
            out.write(SAMPLE);
        }
        byte[] unpacked = new byte[SAMPLE.length];
        try (InputStream in = compression.wrapForInput(
                packed.buffer().flip(), RecordBatch.MAGIC_VALUE_V2, BufferSupplier.NO_CACHING)) {
            new DataInputStream(in).readFully(unpacked);
        }
        if (!Arrays.equals(unpacked, SAMPLE)) {
            throw new IOException("it returned other bytes than it was given");
        }
    }
}
