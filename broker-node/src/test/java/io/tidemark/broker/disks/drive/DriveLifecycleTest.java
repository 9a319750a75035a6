package io.tidemark.broker.disks.drive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.directory.BrokenMoves;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.node.DirectoryException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the table of a drive's states, and the orders of events that need several threads in a broker. */
@Tag("core")
class DriveLifecycleTest {
    private final Deque<Runnable> steps = new ArrayDeque<>();
    private final Deque<Runnable> closes = new ArrayDeque<>();
    private final Deque<CompletableFuture<Void>> timed = new ArrayDeque<>();
    private final List<String> effects = new ArrayList<>();
    private final TestDrive drive = new TestDrive();
    private boolean hangs;

    private final class TestOpening implements Opening {
        @Override
        public LogDirectory directory() {
            return null;
        }

        @Override
        public void refuseCalls() {
            effects.add("refuse");
        }

        @Override
        public boolean isIdle() {
            return !hangs;
        }

        @Override
        public void close() {
            effects.add("close");
        }
    }

    private final class TestDrive extends DriveLifecycle<Opening> {
        TestDrive() {
            super(
                    Path.of("disk"),
                    new DiskRoom(0),
                    TestOpening::new,
                    new Scheduling(steps::add, closes::add, (future, ms) -> timed.add(future), mayHang -> {}));
        }

        @Override
        protected void openAgain(Opening use, boolean format, BrokenMoves moves, Set<String> taken) {
            effects.add("open");
            serve(use);
        }

        @Override
        protected void wentOffline(Throwable cause) {
            effects.add("offline");
        }
    }

    private CompletableFuture<Void> reopen() {
        return drive.reopen(false, new BrokenMoves(List.of(), true), Set.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # phase | RECOVERED FAILURE CALLS_ENDED FILES_CLOSED REOPEN
            OPENING | ONLINE    FAILED  -           -            -
            ONLINE  | -         FAILED  -           -            -
            FAILED  | -         -       CLOSING     -            -
            CLOSING | -         -       -           CLOSED       -
            CLOSED  | -         -       -           -            OPENING
            """)
    void eachPhaseTakesOnlyItsEvents(DrivePhase phase, String row) {
        assertThat(Stream.of(DrivePhase.Event.values())
                        .map(phase::after)
                        .map(next -> next == phase ? "-" : next.name())
                        .collect(Collectors.joining(" ")))
                .isEqualToNormalizingWhitespace(row);
    }

    @Test
    void recoveryThatEndsAfterAFailureLeavesTheDriveOffline() {
        CompletableFuture<Void> recovery = drive.step(drive::serve);

        drive.fail(drive.open(), new IOException("first"));
        drive.fail(drive.open(), new IOException("second"));
        assertThat(recovery).isCompletedExceptionally();
        steps.remove().run();

        assertThat(drive.usable()).isFalse();
        assertThat(drive.problem()).isEqualTo("first");
        assertThat(effects).containsExactly("refuse", "offline");
    }

    /** The start tells a refusal from a broken disk by the cause, whichever thread sees the failure first. */
    @Test
    void everyStepEndsWithTheCauseOfTheFailure() {
        DirectoryException refusal = new DirectoryException("this node was secured");
        CompletableFuture<Void> before = drive.step(drive::serve);

        drive.fail(drive.open(), refusal);
        CompletableFuture<Void> after = drive.step(drive::serve);

        assertThat(List.of(before, after)).map(CompletableFuture::exceptionNow).containsOnly(refusal);
    }

    @Test
    void reopeningThatHasTimedOutDoesNotHappenLater() {
        hangs = true;
        drive.fail(drive.open(), new IOException("hangs"));
        CompletableFuture<Void> reopened = reopen();
        drive.closeIfIdle();
        assertThat(closes).isEmpty();

        timed.remove().completeExceptionally(new TimeoutException());
        hangs = false;
        drive.closeIfIdle();
        closes.remove().run();

        assertThat(reopened).isCompletedExceptionally();
        assertThat(drive.problem()).contains("still hangs");
        assertThat(steps).isEmpty();
    }

    @Test
    void driveReopensAfterOneCloseAndIgnoresItsEarlierOpening() {
        Opening earlier = drive.open();
        drive.fail(earlier, new IOException("dead"));
        CompletableFuture<Void> reopened = reopen();
        drive.closeIfIdle();
        drive.closeIfIdle();
        assertThat(closes).hasSize(1);
        assertThat(steps).isEmpty();

        closes.remove().run();
        steps.remove().run();
        drive.fail(earlier, new IOException("late"));

        assertThat(reopened).isCompleted();
        assertThat(drive.usable()).isTrue();
        assertThat(effects).containsExactly("refuse", "offline", "close", "open");
    }
}
