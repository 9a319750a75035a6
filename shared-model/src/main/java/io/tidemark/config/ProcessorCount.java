package io.tidemark.config;

/**
 * Counts the processors that a process plans its threads for. Every busy thread needs buffers, and a small container
 * without a CPU limit sees all processors of a large machine. So the heap limits the number too.
 */
public final class ProcessorCount {
    private static final long HEAP_BYTES_EACH = 16 << 20;

    /** An event loop leaves a processor to the kernel and to the other threads. */
    private static final int FOR_A_LOOP = 2;

    private ProcessorCount() {}

    /** Returns the size for a pool of threads that compute; 1 or more. */
    public static int usable() {
        Runtime runtime = Runtime.getRuntime();
        return usable(runtime.availableProcessors(), runtime.maxMemory());
    }

    static int usable(int available, long heapBytes) {
        return (int) Math.min(available, FOR_A_LOOP * loopsThatFit(heapBytes));
    }

    /** Returns the default number of event loops; 1 or more. */
    public static int loops() {
        return Math.max(1, usable() / FOR_A_LOOP);
    }

    /**
     * Returns the largest default number of event loops for a heap. It is rounded, because Java reports less than -Xmx.
     */
    public static long loopsThatFit(long heapBytes) {
        return Math.max(1, Math.round((double) heapBytes / (FOR_A_LOOP * HEAP_BYTES_EACH)));
    }
}
