package io.tidemark.quorum.inspect;

import io.tidemark.model.codec.Json;
import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.model.metadata.QuorumQuery.Recovery;
import io.tidemark.quorum.files.KeyframeFile;
import io.tidemark.quorum.files.MetadataSource;
import io.tidemark.quorum.files.RecoveryFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Writes the state at a point as a snapshot file with that term and index, and its digest beside it; or as JSON, which
 * no controller can start from.
 */
@Command(
        name = "export",
        header = "the state as a snapshot file, or as JSON",
        description = {
            "Writes the state at a point as a snapshot, with its digest beside it.",
            "If FILE is a folder, the snapshot in it is named snapshot.TERM_INDEX. Existing files are not overwritten.",
            "With --json, writes the state as JSON, to the standard output if there is no FILE."
        },
        footer = {
            "",
            "Examples:",
            "  tidemark metadata export image",
            "  tidemark metadata export --at 10:42 --json state.json",
            "  tidemark metadata export --at 1234 --dir DIR ."
        })
final class ExportCommand implements Callable<Integer> {
    @Mixin
    private LogOptions options;

    @Option(names = "--at", paramLabel = "POINT", description = "a time or an index; default: the last committed entry")
    private String at;

    @Option(
            names = "--all",
            description = "include entries that may not be committed: for a restart after a majority was lost")
    private boolean all;

    @Parameters(arity = "0..1", paramLabel = "FILE", description = "file or folder to write to")
    private Path file;

    @Override
    public Integer call() throws IOException {
        Output output = options.output();
        if (file == null && !output.json()) {
            throw options.usage("name the FILE to write");
        }
        try (MetadataSource source = options.open(output)) {
            if (all && at != null) {
                throw options.usage("--all exports everything and cannot be combined with --at");
            }
            Point point = all ? Point.ofIndex(end(source)) : options.start("--at", at, output.moments());
            Locator.Located located = new Locator(source, output).at(point);
            if (output.json()) {
                json(located, output);
                return output.status();
            }
            Recovery recovery = source.recovery();
            Path target =
                    Files.isDirectory(file) ? file.resolve(KeyframeFile.nameOf(located.term(), located.index())) : file;
            absent(target);
            absent(KeyframeFile.digestOf(target));
            // Write this file before the image: an image without it would look like one of a history that was never
            // restored.
            RecoveryFile.write(absent(RecoveryFile.beside(target)), recovery);
            byte[] bytes = SnapshotCodec.encode(located.image());
            write(target, bytes);
            write(
                    KeyframeFile.digestOf(target),
                    (KeyframeFile.md5(bytes) + " *" + target.getFileName() + "\n").getBytes(StandardCharsets.UTF_8));
            tell(output, target, located, bytes.length);
        }
        return output.status();
    }

    private void json(Locator.Located located, Output output) throws IOException {
        String state = StateJson.of(located, new StateSelection(null, -1, -1));
        if (file == null) {
            output.quick(state);
            return;
        }
        Path target = Files.isDirectory(file)
                ? file.resolve("state." + located.term() + "_" + located.index() + ".json")
                : file;
        byte[] bytes = (state + "\n").getBytes(StandardCharsets.UTF_8);
        write(target, bytes);
        tell(output, target, located, bytes.length);
    }

    /** Returns the index of the last entry in the source. */
    private static long end(MetadataSource source) throws IOException {
        long[] last = {source.committed()};
        source.read(last[0] + 1, Long.MAX_VALUE, entry -> {
            last[0] = Math.max(last[0], entry.index());
            return true;
        });
        return last[0];
    }

    private static void write(Path target, byte[] bytes) throws IOException {
        // A snapshot holds the stored keys of users (U4.10).
        Files.createFile(
                absent(target), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.write(target, bytes);
        try (FileChannel channel = FileChannel.open(target, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    private static Path absent(Path target) throws IOException {
        if (Files.exists(target)) {
            throw new IOException(target + " exists already");
        }
        return target;
    }

    private static void tell(Output output, Path target, Locator.Located located, int size) {
        if (output.json()) {
            Map<String, Object> row = new LinkedHashMap<>();
            row.put("file", target.toString());
            row.put("term", located.term());
            row.put("index", located.index());
            row.put("digest", String.format("%016x", located.image().digest()));
            row.put("bytes", size);
            output.quick(Json.of(row));
        } else {
            output.quick(String.format(
                    "%s: the state at index %d (term %d), digest %016x, %d bytes",
                    target, located.index(), located.term(), located.image().digest(), size));
        }
    }
}
