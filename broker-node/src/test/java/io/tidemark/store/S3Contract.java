package io.tidemark.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.store.Store.Entry;
import io.tidemark.store.StoreException.Kind;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Adds what a store promises on every S3 server. A subclass starts the server, and each test has a prefix of its own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class S3Contract extends StoreContract {
    private S3Server server;

    abstract S3Server start(Path folder) throws Exception;

    @BeforeAll
    void startServer(@TempDir Path folder) throws Exception {
        server = start(folder);
    }

    @AfterAll
    void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @Override
    Store emptyStore() throws Exception {
        return server.open("s3://" + S3Server.BUCKET + "/site=a b/" + UUID.randomUUID());
    }

    @Test
    void listingHasAllPagesAndNothingOfALongerPrefix() throws Exception {
        try (Store neighbour = server.open(store.location() + "2")) {
            neighbour.put("other", bytes("x"));
        }
        List<String> names =
                IntStream.range(0, 1_010).mapToObj(i -> i % 7 + "/" + i).toList();
        for (String name : names) {
            store.put(name, bytes(""));
        }
        assertThat(store.list("")).extracting(Entry::name).containsExactlyInAnyOrderElementsOf(names);
    }

    @Test
    void missingBucketIsNotAnEmptyOne() {
        fails(Kind.NO_STORE, "Check the name of the bucket", () -> server.open("s3://mistyped/prefix"));
    }

    @Test
    void wrongCredentialsAreNamed() {
        for (String variable : List.of("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")) {
            Map<String, String> environment = server.environment();
            environment.put(variable, "wrong");
            fails(Kind.DENIED, variable, () -> Locations.bucket(store.location(), environment, Patience.USUAL));
        }
    }
}
