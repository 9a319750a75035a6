package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.Protections;
import io.tidemark.model.metadata.AccessState;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.MetadataRecord;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** U4.14: the first start after an earlier release, whose brokers have registered only the names of their listeners. */
@Tag("core")
class ClusterProtectionsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PLAINTEXT                  | false | listener PLAINTEXT                            | ''
            PLAINTEXT                  | true  | listener PLAINTEXT                            | ''
            INNER OUTER                | false | listener PLAINTEXT                            | ''
            INNER OUTER                | true  | listener INNER; listener OUTER tls login      | ''
            PLAINTEXT SASL_SSL         | true  | listener PLAINTEXT; listener SASL_SSL tls login | ''
            INNER OUTER                | true  | listener INNER; listener OUTER                | INNER,OUTER
            INNER OUTER                | true  | listener PLAINTEXT                            | PLAINTEXT
            SSL                        | false | listener PLAINTEXT                            | PLAINTEXT
            NODES CLIENTS CERTIFICATES | true  | listener PLAINTEXT                            | authorizer,controllers,PLAINTEXT
            NODES CLIENTS CERTIFICATES | true  | authorizer; controllers; listener CLIENTS tls login; listener NODES tls | NODES
            """)
    void namesAndUsersTellWhatABrokerHad(String names, boolean users, String now, String gaps) {
        List<Endpoint> endpoints = Stream.of(names.split(" "))
                .map(name -> new Endpoint(name, "host", 1))
                .toList();
        BrokerState broker = new BrokerState(1, 1, "", List.of(), endpoints, "", "", 1, 6, true, -1);
        AccessState access = users ? AccessState.EMPTY.with(user()) : AccessState.EMPTY;
        Protections has = Protections.parse(now);
        assertThat(has.gapsTo(ClusterProtections.of(broker, access, has)).stream()
                        .map(Protections.Gap::name)
                        .collect(Collectors.joining(",")))
                .isEqualTo(gaps);
    }

    private static MetadataRecord user() {
        return ScramArgument.parse("SCRAM-SHA-512=[name=admin,password=pencil]");
    }
}
