package io.tidemark.broker.health;

import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.SetAsideRecords;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Describes the records that this broker had to truncate and has kept because they may be committed (B27), for
 * {@code /problems} and {@code /why}. Reads the disk.
 */
public record SetAsideReport(Supplier<List<SetAsideRecords>> directories) {

    /**
     * Returns one line for each range. None begins with the name of its partition, because safe-to-stop would take the
     * replica for one that is out of service.
     */
    public List<String> problems() {
        return directories.get().stream()
                .flatMap(records -> problems(records).stream())
                .toList();
    }

    private static List<String> problems(SetAsideRecords records) {
        try {
            return records.list().stream().map(SetAsideReport::words).toList();
        } catch (IOException e) {
            return List.of("cannot look for records that were set aside in " + records.root() + ": " + e);
        }
    }

    List<String> words(LogName log) {
        return of(log).stream().map(SetAsideReport::words).toList();
    }

    List<Map<String, Object>> json(LogName log) {
        return of(log).stream().map(SetAsideReport::json).toList();
    }

    private List<SetAsideRecords.Range> of(LogName log) {
        return directories.get().stream()
                .flatMap(records -> of(records, log).stream())
                .toList();
    }

    private static List<SetAsideRecords.Range> of(SetAsideRecords records, LogName log) {
        try {
            return records.list().stream()
                    .filter(range -> range.log().equals(log))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String words(SetAsideRecords.Range range) {
        return "the records of " + range.log() + " at the " + range.offsets()
                + " may have been acknowledged, but the leader lacks them. They were set aside in " + range.directory()
                + "; produce them again if they are needed, then delete that directory. See docs/operating/recovery.md";
    }

    private static Map<String, Object> json(SetAsideRecords.Range range) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("firstOffset", range.offsets().from());
        fields.put("lastOffset", range.offsets().to() - 1);
        fields.put("directory", range.directory().toString());
        return fields;
    }
}
