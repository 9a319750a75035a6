package io.tidemark.drill.bench;

/**
 * The disk that {@code --disk} gives each server.
 *
 * @param syncMs the time that a cloud volume adds to each sync; 0 if the file system keeps its own speed
 */
record DiskModel(int syncMs) {
    static final DiskModel REAL = new DiskModel(0);
    static final DiskModel CLOUD = new DiskModel(1);
    private static final DiskModel SLOW = new DiskModel(10);

    /** Throws IllegalArgumentException if no disk has that name. */
    static DiskModel named(String name) {
        return switch (name) {
            case "real", "memory" -> REAL;
            case "cloud" -> CLOUD;
            case "slow" -> SLOW;
            case String time
            when time.matches("[1-9][0-9]{0,2}ms") -> new DiskModel(Integer.parseInt(time.replace("ms", "")));
            default ->
                throw new IllegalArgumentException(
                        name + " is none of real, memory, cloud and slow, nor the time of a sync such as 5ms");
        };
    }
}
