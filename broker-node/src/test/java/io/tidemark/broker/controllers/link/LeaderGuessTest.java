package io.tidemark.broker.controllers.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.QuorumVoter;
import java.io.IOException;
import java.net.ConnectException;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class LeaderGuessTest {
    private static final Throwable REFUSED =
            new IOException("io exception", new ConnectException("Connection refused"));
    private static final Throwable SILENT = new TimeoutException();

    private final List<QuorumVoter> voters =
            List.of(new QuorumVoter(101, "a", 1), new QuorumVoter(102, "b", 1), new QuorumVoter(103, "c", 1));
    private final LeaderGuess guess = new LeaderGuess(voters);

    private void fails(int id, Throwable why) {
        guess.failed(voters.get(id - 101), why);
    }

    @Test
    void majorityIsAbsentIfItsPortsRefuseConnections() {
        fails(101, REFUSED);
        assertThat(guess.majorityAbsent()).isFalse();
        fails(102, SILENT);
        assertThat(guess.majorityAbsent()).as("who is silent may be there").isFalse();
        fails(103, REFUSED);
        assertThat(guess.majorityAbsent()).isTrue();
        fails(101, SILENT);
        assertThat(guess.majorityAbsent()).as("it listens again").isFalse();
    }

    /** The controllers were restarted one after another, and this broker has not contacted them since. */
    @Test
    void activeControllerProvesThatAMajorityIsRunning() {
        fails(101, REFUSED);
        guess.confirm(voters.get(1));
        fails(102, REFUSED);
        assertThat(guess.majorityAbsent()).isFalse();
        fails(101, REFUSED);
        assertThat(guess.majorityAbsent()).isTrue();
        guess.confirm(voters.get(2));
        assertThat(guess.majorityAbsent()).isFalse();
    }
}
