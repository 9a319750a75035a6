package io.tidemark.cli.backup;

import io.tidemark.node.Moment;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the value of an option that is a length of time. */
final class Length implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        return Moment.length(text)
                .orElseThrow(() -> new TypeConversionException(
                        "'" + text + "' is no length of time, such as 30s, 5m, 12h or 14d"));
    }
}
