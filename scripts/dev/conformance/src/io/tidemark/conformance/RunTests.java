package io.tidemark.conformance;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.Pattern;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs one class of cluster tests and appends one line a test to a file: result, name, seconds and reason, separated by
 * tabs. {@code RunTests CLASS FILE SECONDS METHODS LANE LANES}: the time limit of one test, a pattern for the names of
 * the methods, and which of several processes this is. The exit status tells only whether the run came to its end.
 */
public final class RunTests {
    private RunTests() {}

    public static void main(String[] arguments) throws IOException {
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(arguments[0]))
                .filters(methods(arguments[3], Integer.parseInt(arguments[4]), Integer.parseInt(arguments[5])))
                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                .configurationParameter(
                        "junit.jupiter.execution.timeout.testtemplate.method.default", arguments[2] + " s")
                .build();
        try (PrintWriter out = new PrintWriter(
                Files.newBufferedWriter(Path.of(arguments[1]), StandardOpenOption.CREATE, StandardOpenOption.APPEND))) {
            LauncherFactory.create().execute(request, new ResultLines(arguments[0], out));
        }
        // Threads that a test or a cluster left behind must not keep the process alive.
        System.exit(0);
    }

    private static PostDiscoveryFilter methods(String pattern, int lane, int lanes) {
        return test -> FilterResult.includedIf(!(test.getSource().orElse(null) instanceof MethodSource method)
                || Pattern.compile(pattern).matcher(method.getMethodName()).find()
                        && Math.floorMod(method.getMethodName().hashCode(), lanes) == lane);
    }
}
