package io.tidemark.quorum.status;

import io.tidemark.config.SecretKeys;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the options of a node's JVM for a comparison. */
final class JavaOptions {
    private static final Pattern HEAP = Pattern.compile("-(?:Xmx|XX:MaxHeapSize=)((\\d+)([kKmMgGtT]?))");

    /** These name files of the installation, or depend on whether it has recorded its classes yet. */
    private static final Pattern OF_INSTALLATION = Pattern.compile("-XX:(SharedArchiveFile|AOTCache)=.*|-Xshare:auto"
            + "|-Xlog:(cds|aot)[^=]*=off|-D(tidemark\\.class\\.archive|log4j2\\.configurationFile)=.*");

    private static final Pattern PROPERTY = Pattern.compile("-D([^=]*)=(true|false|\\d{1,7})");
    private static final Pattern TUNING = Pattern.compile("-XX:\\w+=[\\d.]+[kKmMgG]?|-Xlog.*");

    private JavaOptions() {}

    /** Returns the limit of the heap as it is written, such as 2g. The last option counts, as in Java. */
    static Optional<String> heap(List<String> options) {
        return lastHeap(options).map(found -> found.group(1));
    }

    /** Returns -1 if no option limits the heap. */
    static long heapBytes(List<String> options) {
        return lastHeap(options)
                .map(found -> new BigInteger(found.group(2))
                        .shiftLeft(10 * " kmgt".indexOf(found.group(3).toLowerCase(Locale.ROOT)))
                        .longValue())
                .orElse(-1L);
    }

    private static Optional<Matcher> lastHeap(List<String> options) {
        return options.stream().map(HEAP::matcher).filter(Matcher::matches).reduce((earlier, later) -> later);
    }

    /** Returns the options besides the heap's limit that do not depend on where Tidemark is installed. */
    static List<String> others(List<String> options) {
        return options.stream()
                .filter(option -> !HEAP.matcher(option).matches()
                        && !OF_INSTALLATION.matcher(option).matches())
                .toList();
    }

    /** A property or an agent's argument may be a secret under any name, so only flags and small numbers are shown. */
    static String shown(String option) {
        Matcher property = PROPERTY.matcher(option);
        boolean harmless = property.matches()
                ? !SecretKeys.holdsSecret(property.group(1))
                : TUNING.matcher(option).matches();
        return harmless ? option : option.replaceFirst("=.*", "=[hidden]");
    }
}
