package io.tidemark.console.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Ticker;
import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the expiry and the limits of console sessions, and the delay after failed logins. */
@Tag("core")
class SessionsTest {
    private static final KafkaPrincipal ALICE = new KafkaPrincipal("User", "alice");
    private long nanos;
    private final Ticker clock = new Ticker() {
        @Override
        public long read() {
            return nanos++;
        }
    };
    private final Sessions sessions = new Sessions(clock);

    @ParameterizedTest
    @CsvSource({"31, 0", "29, 24"})
    void sessionEndsAfterHalfAnIdleHourOrTwelveHours(int minutesApart, int uses) {
        String token = sessions.begin(ALICE, () -> true);
        for (int i = 0; i <= uses; i++) {
            nanos += TimeUnit.MINUTES.toNanos(minutesApart);
            assertThat(sessions.find(token).isPresent()).isEqualTo(i < uses);
        }
    }

    @Test
    void userDisplacesOnlyItsOwnOldestSession() {
        String other = sessions.begin(KafkaPrincipal.ANONYMOUS, () -> true);
        List<String> own = Stream.generate(() -> sessions.begin(ALICE, () -> true))
                .limit(Sessions.MOST_OF_A_USER + 1)
                .toList();
        assertThat(own).filteredOn(token -> sessions.find(token).isEmpty()).containsExactly(own.get(0));
        assertThat(sessions.find(other)).isPresent();
    }

    @Test
    void eachFurtherFailureDoublesTheWaitOfItsAddress() {
        FailedLogins failures = new FailedLogins(clock);
        InetAddress guesser = InetAddresses.forString("10.0.0.1");
        IntStream.range(1, FailedLogins.FREE).forEach(i -> failures.failed(guesser));
        for (int seconds : List.of(1, 2, 4, 8, 16, 32, 64, 64)) {
            failures.admit(guesser);
            failures.failed(guesser);
            assertThatThrownBy(() -> failures.admit(guesser)).hasMessageEndingWith("in " + seconds + " s");
            failures.admit(InetAddresses.forString("10.0.0.2"));
            nanos += TimeUnit.SECONDS.toNanos(seconds);
        }
    }
}
