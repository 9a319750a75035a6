package io.tidemark.tool.cli.record;

import io.tidemark.tool.cli.common.Text;
import java.io.PrintStream;
import java.time.Instant;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import picocli.CommandLine.Option;

/** Prints a record as a line of text for {@link Consume}, and holds the options that choose the format. */
final class RecordFormat {
    @Option(
            names = {"-K", "--key-separator"},
            paramLabel = "TEXT",
            description = "prints the key and TEXT before each value; \\t is a tab")
    private String separator;

    @Option(
            names = {"-v", "--verbose"},
            description = "prints partition, offset, time, key and headers before each value")
    private boolean verbose;

    @Option(names = "--raw", description = "prints keys and values byte for byte, without escaping control characters")
    private boolean raw;

    boolean isChosen() {
        return separator != null || verbose || raw;
    }

    void print(ConsumerRecord<byte[], byte[]> record, Decoding.Texts decoded, PrintStream out) {
        if (verbose) {
            out.print(record.partition() + "@" + record.offset() + "\t" + Instant.ofEpochMilli(record.timestamp())
                    + "\t");
            for (Header header : record.headers()) {
                out.print("[" + Text.printable(header.key()) + "=" + Text.printable(header.value()) + "] ");
            }
        }
        if (verbose || separator != null) {
            print(record.key(), decoded.key(), out);
            out.print(separator == null ? "\t" : separator.replace("\\t", "\t"));
        }
        print(record.value(), decoded.value(), out);
        out.write('\n');
    }

    private void print(byte[] bytes, String json, PrintStream out) {
        if (json != null) {
            out.print(json);
        } else if (!raw && !Text.isPrintableAscii(bytes)) {
            out.print(Text.printable(bytes));
        } else if (bytes != null) {
            out.write(bytes, 0, bytes.length);
        }
    }
}
