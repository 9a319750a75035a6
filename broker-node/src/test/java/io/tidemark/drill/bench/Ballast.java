package io.tidemark.drill.bench;

import io.tidemark.node.ProcessStart;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Occupies memory until its standard input ends. The JVM is started with options that make it touch all of its heap.
 * The rest of the machine's memory is then in use after a warm-up, so the page cache reuses old pages instead of taking
 * memory that was never touched.
 */
public final class Ballast {
    private Ballast() {}

    /** Prints {@code held}, then waits. The JVM has touched the memory before it calls this method. */
    public static void main(String[] arguments) throws IOException {
        ProcessStart.begin();
        System.out.println("held");
        System.in.transferTo(OutputStream.nullOutputStream());
    }
}
