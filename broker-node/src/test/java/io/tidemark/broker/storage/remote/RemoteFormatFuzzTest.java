package io.tidemark.broker.storage.remote;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.tidemark.model.fuzz.Proportion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/** Any content with a right checksum is refused as damaged, or gives a value that can be written and read again. */
@Tag("core")
class RemoteFormatFuzzTest {
    private static final int BYTES_PER_BYTE = 200;
    private static final Manifest MANIFEST = RemoteFormatTest.sample().manifest();
    private static final Page PAGE = RemoteFormatTest.sample().pages().get(0);
    private static final ObjectWriter.Written OBJECT = RemoteFormatTest.object(1, 10, 20);

    private interface Reader<T> {
        T read(ByteBuffer bytes) throws IOException;
    }

    private static byte[] contentOf(ByteBuffer frame) {
        byte[] content = new byte[frame.limit() - 9];
        frame.get(1, content);
        return content;
    }

    private static <T> void refusedOrStable(
            RemoteName name, byte[] content, Reader<T> reader, Function<T, ByteBuffer> writer) throws Exception {
        Proportion.hold(content.length, BYTES_PER_BYTE, () -> {
            T value;
            try {
                value = reader.read(Frame.write(name, out -> out.write(content)));
            } catch (DamagedFileException refused) {
                return;
            }
            assertThat(reader.read(writer.apply(value))).isEqualTo(value);
        });
    }

    static Stream<byte[]> manifests() {
        return Stream.of(contentOf(MANIFEST.write()));
    }

    @MethodSource("manifests")
    @FuzzTest(maxDuration = "1m")
    void aManifest(byte[] content) throws Exception {
        refusedOrStable(MANIFEST.name(), content, bytes -> Manifest.read(MANIFEST.name(), bytes), Manifest::write);
    }

    static Stream<byte[]> pages() {
        return Stream.of(contentOf(PAGE.write()));
    }

    @MethodSource("pages")
    @FuzzTest(maxDuration = "1m")
    void aPage(byte[] content) throws Exception {
        refusedOrStable(PAGE.name(), content, bytes -> Page.read(PAGE.ref(), bytes), Page::write);
    }

    static Stream<byte[]> footers() {
        return Stream.of(contentOf(RemoteFormatTest.footerOf(OBJECT)));
    }

    @MethodSource("footers")
    @FuzzTest(maxDuration = "1m")
    void aFooter(byte[] content) throws Exception {
        refusedOrStable(
                OBJECT.object().name(),
                content,
                bytes -> Footer.read(OBJECT.object(), bytes),
                footer -> footer.write(OBJECT.object().name()));
    }
}
