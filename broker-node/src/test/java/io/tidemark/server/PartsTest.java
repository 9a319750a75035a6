package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.model.metadata.ClusterImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the order in which a broker calls its parts. */
@Tag("core")
class PartsTest {
    private final Parts parts = new Parts();
    private final List<String> calls = new ArrayList<>();
    private String failing = "";

    /** Notes each call, and fails the one that {@link #failing} names. */
    private final class Noting implements Part {
        private final String name;

        Noting(String name) {
            this.name = name;
        }

        private void note(String call) throws IOException {
            calls.add(call);
            if (call.equals(failing)) {
                throw new IOException(call);
            }
        }

        @Override
        public void register(Registry registry) {
            calls.add("register " + name);
        }

        @Override
        public void start() throws IOException {
            note("start " + name);
        }

        @Override
        public void onImage(ClusterImage image, Removal unknownTopics) {
            calls.add(unknownTopics + " " + name);
        }

        @Override
        public void closeInOrder(Shutdown shutdown) throws IOException {
            note("stop " + name);
        }

        @Override
        public void close() {
            calls.add("drop " + name);
        }
    }

    @BeforeEach
    void addParts() {
        parts.add(new Noting("disk"));
        parts.add(Part.onClose(() -> calls.add("end threads")));
        parts.add(new Noting("logs"));
        parts.add(Part.onOrderlyClose(() -> calls.add("unbind")));
        parts.add(new Noting("groups"));
    }

    private static Shutdown shutdown(boolean registered) {
        return new Shutdown(registered, left -> {});
    }

    @Test
    void partsRegisterStartAndReceiveImagesFromFirstToLast() throws Exception {
        parts.register(new Registry(null, null, null, null, null));
        parts.start();
        parts.onImage(null, Removal.DELETE);
        assertThat(calls)
                .containsExactly(
                        "register disk",
                        "register logs",
                        "register groups",
                        "start disk",
                        "start logs",
                        "start groups",
                        "DELETE disk",
                        "DELETE logs",
                        "DELETE groups");
    }

    @Test
    void failedStartStartsNoLaterPartAndTheStopClosesAll() throws Exception {
        failing = "start logs";
        assertThatThrownBy(parts::start).hasMessage(failing);
        assertThat(calls).containsExactly("start disk", "start logs");

        calls.clear();
        parts.closeInOrder(shutdown(false));
        assertThat(calls).containsExactly("stop groups", "unbind", "stop logs", "end threads", "stop disk");
    }

    @Test
    void failedStopDoesNotReachThePartThatMarksItAsClean() {
        failing = "stop logs";
        assertThatThrownBy(() -> parts.closeInOrder(shutdown(true))).hasMessage(failing);
        assertThat(calls).containsExactly("stop groups", "unbind", "stop logs");
    }

    @Test
    void abruptCloseTakesNoStepOfAnOrderlyStop() {
        parts.closeAbruptly();
        assertThat(calls).containsExactly("drop groups", "drop logs", "end threads", "drop disk");
    }

    @Test
    void stopIsCleanOnlyIfTheBrokerWasRegisteredAndAllLogsAreClosed() {
        Shutdown registered = shutdown(true);
        assertThat(registered.clean()).isFalse();
        registered.logsClosed(true);
        assertThat(registered.clean()).isTrue();

        Shutdown unregistered = shutdown(false);
        unregistered.logsClosed(true);
        assertThat(unregistered.clean()).isFalse();
    }
}
