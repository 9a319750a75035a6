package io.tidemark.broker.security.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.util.concurrent.MoreExecutors;
import io.tidemark.broker.security.access.AuditEvent.Kind;
import io.tidemark.broker.security.access.AuditEvent.Who;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class AuditLogTest {
    private final List<String> lines = new ArrayList<>();
    private final AuditLog log = new AuditLog(1, MoreExecutors.newDirectExecutorService(), lines::add);

    private void add(Kind kind, String user, String resource) {
        log.add(new AuditEvent(kind, new Who(user, "127.0.0.1", "c"), "Fetch", resource, null, "ok"));
    }

    @Test
    void textOfAUserStaysInItsField() throws IOException {
        String text = "\"}\r\n{\"outcome\":\"\\" + (char) 0x2028 + (char) 0x85 + (char) 0xd800;
        add(Kind.REFUSAL, text, "x".repeat(30_000));
        assertThat(lines).singleElement().asString().matches("[ -~]{1,600}");
        assertThat(new ObjectMapper().readTree(lines.get(0)).get("principal").asText())
                .isEqualTo(text);
    }

    @Test
    void floodIsCountedAndHidesNeitherOtherUsersNorChanges() {
        IntStream.range(0, 5_000).forEach(i -> add(Kind.REFUSAL, "loud", "t" + i));
        assertThat(String.join("", lines).length()).isBetween(200_000, 201_000);
        int written = lines.size();
        lines.clear();
        for (int i = 0; i < 12; i++) {
            add(Kind.REFUSAL, "quiet", "t");
            add(Kind.CHANGE, "loud", "t");
        }
        assertThat(lines).hasSize(10 + 12);
        lines.clear();
        log.endMinute();
        add(Kind.REFUSAL, "loud", "t");
        assertThat(lines)
                .hasSize(3)
                .anySatisfy(line -> assertThat(line).contains("Omitted", "loud", "\"" + (5_000 - written) + "\""))
                .anySatisfy(line -> assertThat(line).contains("Omitted", "quiet", "\"2\""));
    }

    @Test
    void floodOfManyUsersIsBoundedToo() {
        IntStream.range(0, 20_000).forEach(i -> add(Kind.LOGIN, "user" + i, "t".repeat(300)));
        log.close();
        assertThat(String.join("", lines).length()).isBetween(1_000_000, 1_030_000);
    }

    @Test
    void applicationOnManyHostsHidesNoOtherUser() {
        for (int i = 0; i < 3_000; i++) {
            log.add(new AuditEvent(
                    Kind.OFFSETS, new Who("loud", "host" + i, "c"), "OffsetCommit", "g", "d".repeat(500), "ok"));
        }
        lines.clear();
        add(Kind.OFFSETS, "admin", "group:billing");
        assertThat(lines).hasSize(1);
    }
}
