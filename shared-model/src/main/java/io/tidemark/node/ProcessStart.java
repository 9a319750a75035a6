package io.tidemark.node;

/** The first steps of every process of Tidemark, including tools and drills (R10.5, R10.6). */
public final class ProcessStart {
    private static final int FAILED = 1;

    private ProcessStart() {}

    /**
     * Sets the filter for serialised Java objects, and the {@link LibraryLimits}. Also makes sure that the process ends
     * if the calling thread, that of {@code main}, throws an uncaught exception: it then prints the reason on standard
     * error and exits with status 1. Otherwise the threads that are already running would keep the process alive,
     * although it would never become ready.
     */
    public static void begin() {
        SerialFilter.set();
        LibraryLimits.setForProcess();
        // Kafka's and Netty's classes copy a private key into key stores that never leave the memory. Deriving a key
        // for each of them from a password in 10,000 rounds would cost a second of every start.
        System.getProperties().putIfAbsent("keystore.pkcs12.keyPbeIterationCount", "1");
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> end(failure));
    }

    private static void end(Throwable failure) {
        try {
            failure.printStackTrace();
            // This is the last line, because scripts show the last line as the reason.
            System.err.println("this process ends: " + reason(failure));
        } finally {
            // Use halt, since the shutdown hooks of exit could wait for the part that has failed.
            Runtime.getRuntime().halt(FAILED);
        }
    }

    /**
     * Describes a failure and its root cause in one line, since the error of a static initializer has no message of its
     * own.
     */
    public static String reason(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return line(failure) + (root == failure || line(failure).contains(line(root)) ? "" : ": " + line(root));
    }

    private static String line(Throwable failure) {
        return failure.toString().lines().findFirst().orElse("");
    }
}
