package io.tidemark.tool.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.common.base.Splitter;
import io.tidemark.model.metadata.OwnResource.PartitionPace;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how many groups are packed into the names of few resources, and found again in the answers. */
@Tag("core")
class OwnCallsTest {
    private static List<String> groupsIn(List<String> resources) {
        return resources.stream()
                .map(name -> Splitter.on('&').withKeyValueSeparator('=').split(name.substring(name.indexOf('?') + 1)))
                .flatMap(parameters -> parameters.values().stream())
                .map(value -> URLDecoder.decode(value, UTF_8))
                .toList();
    }

    @Test
    void eachGroupIsAskedForOnceAndHundredsShareARequest() {
        List<String> groups =
                IntStream.range(0, 10_000).mapToObj(i -> "ä&b=c " + i).toList();

        List<String> resources = OwnCalls.paceResources(groups);

        assertThat(groupsIn(resources)).isEqualTo(groups);
        assertThat(resources).hasSizeLessThan(20).allMatch(name -> name.length() <= Short.MAX_VALUE);
    }

    @Test
    void answerOfAnOlderBrokerCountsForASingleGroupAndIsRefusedForSeveral() throws IOException {
        PartitionPace unnamed = new PartitionPace(null, "t", 1, null, "tx", 7);
        PartitionPace named = new PartitionPace("a", "t", 1, null, "tx", 7);

        assertThat(OwnCalls.withGroup(unnamed, List.of("a"))).isEqualTo(named);
        assertThat(OwnCalls.withGroup(named, List.of("b", "a"))).isEqualTo(named);
        assertThatIOException()
                .isThrownBy(() -> OwnCalls.withGroup(unnamed, List.of("a", "b")))
                .withMessageContaining("name a single group");
    }

    @Test
    void groupThatFitsIntoNoRequestCostsTheOthersNothing() {
        assertThat(groupsIn(OwnCalls.paceResources(List.of("a", "n".repeat(Short.MAX_VALUE), "b"))))
                .containsExactly("a", "b");
    }
}
