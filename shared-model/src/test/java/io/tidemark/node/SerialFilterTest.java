package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.net.URI;
import java.net.URL;
import java.rmi.MarshalledObject;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the filter on a stream of its own, since a filter of the whole process could not be removed. */
@Tag("core")
class SerialFilterTest {
    private static Object reread(Object object) throws IOException, ClassNotFoundException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(object);
        }
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
            in.setObjectInputFilter(ObjectInputFilter.Config.createFilter(SerialFilter.ALLOWED));
            return in.readObject();
        }
    }

    /** Deserialising an object of this class would run its code. */
    private static final class Foreign implements Serializable {
        private static final long serialVersionUID = 1L;
        private static boolean ran;

        private void readObject(ObjectInputStream in) {
            ran = true;
        }
    }

    @Test
    void foreignClassesAreNotDeserialised() throws Exception {
        IOException carrier = new IOException("an exception", new IllegalStateException());
        assertThat(reread(carrier)).isInstanceOf(IOException.class).hasToString(carrier.toString());
        for (Object object :
                List.of(new Foreign(), List.of(new Foreign()), new Foreign[1], new HashSet<>(Set.of(new Foreign())))) {
            assertThatThrownBy(() -> reread(object)).isInstanceOf(InvalidClassException.class);
        }
        assertThat(Foreign.ran).isFalse();
    }

    @Test
    void transportExceptionsAndMBeanRequestsAreAllowed() throws Exception {
        Exception timeout = new TimeoutException("late");
        timeout.addSuppressed(new InterruptedException());
        assertThat(reread(timeout)).hasToString(timeout.toString());
        ObjectName name = new ObjectName("kafka.server:type=ReplicaManager,name=LeaderCount");
        assertThat(reread(name)).isEqualTo(name);
        assertThat(reread(new MarshalledObject<>(name))).isEqualTo(new MarshalledObject<>(name));
    }

    @Test
    void objectsThatUseTheNetworkOrFillTheHeapAreRefused() throws Exception {
        URL url = URI.create("http://stranger.invalid").toURL();
        for (Object object : List.of(Map.of("url", url), new int[2_000], nested())) {
            assertThatThrownBy(() -> reread(object)).isInstanceOf(InvalidClassException.class);
        }
    }

    /** Nested sets, for which each level doubles the time. */
    private static Object nested() {
        Set<Object> outer = new HashSet<>();
        for (int i = 0; i < 30; i++) {
            outer = new HashSet<>(Set.of(outer));
        }
        return outer;
    }
}
