package io.tidemark.quorum.inspect;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.reflect.Reflection;
import io.tidemark.model.codec.QueryCodec.QueryFailedException;
import io.tidemark.quorum.files.MetadataSource;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("cluster")
class EntryStreamTest {
    static List<Exception> failures() {
        return List.of(new IOException("the connection has ended"), new QueryFailedException("the controller stops"));
    }

    /** The type tells {@code watch} to continue with another controller. */
    @ParameterizedTest
    @MethodSource("failures")
    void failureOfTheSourceReachesTheCallerAsItIs(Exception failure) {
        MetadataSource source = Reflection.newProxy(MetadataSource.class, (proxy, method, arguments) -> {
            throw failure;
        });
        EntryStream stream = new EntryStream(source, finding -> {});

        assertThatThrownBy(() -> stream.read(0, Long.MAX_VALUE, (raw, entry, unreadable) -> true))
                .isSameAs(failure);
    }
}
