package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.quorum.status.RackForecast;
import io.tidemark.quorum.status.RackStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks what {@code tidemark cluster racks} says about the loss of east (RK10), on images that the real rules have made. */
@Tag("core")
class RackForecastTest {
    private static final Map<Integer, Boolean> CONTROLLERS = Map.of(101, true, 102, true, 103, true);

    private static TestCluster cluster(String racks, int minIsr, int minRacks, long waiveMs) {
        TestCluster c = TestCluster.inRacks(racks, Map.of());
        c.createTopic(
                "t",
                List.of(List.copyOf(new TreeSet<>(c.racks.keySet()))),
                Map.of(
                        ClusterImage.MIN_ISR_KEY,
                        "" + minIsr,
                        RackSettings.MIN,
                        "" + minRacks,
                        RackSettings.WAIVE,
                        "" + waiveMs));
        return c;
    }

    private static RackForecast.Row east(TestCluster c, Map<Integer, Boolean> controllers) {
        return RackForecast.of(c.image, c.image.topics().values(), controllers)
                .racks()
                .get(0);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                // racks of the replicas | min ISR | racks | waiver | loses | stops | words
                "east east west west     | 2       | 2     | 10000  | false | false | writes pause for about 14 s",
                "east east west west     | 2       | 2     | -1     | false | true  | set min.insync.racks.waive.ms",
                "east east west west     | 2       | 1     | -1     | true  | false | can shrink to east",
                "east east west west     | 3       | 1     | -1     | false | true  | give each partition 3 replicas",
                "east east west          | 2       | 2     | 10000  | false | true  | give each partition 2 replicas",
                "east east west          | 1       | 2     | 10000  | false | true  | give each partition 2 replicas",
                "east north west         | 2       | 1     | -1     | false | false | writes pause for about 4 s",
                "east north west         | 1       | 1     | -1     | true  | false | can shrink to east",
                "east east east          | 2       | 1     | -1     | true  | true  | all replicas of a partition are in east"
            })
    void replicasAndSettingsDecideTheWorstCase(
            String racks, int minIsr, int minRacks, long waiveMs, boolean loses, boolean stops, String words) {
        RackForecast.Row east = east(cluster(racks, minIsr, minRacks, waiveMs), CONTROLLERS);
        assertThat(east.worst().losesRecords()).isEqualTo(loses);
        assertThat(east.worst().stopsWrites()).isEqualTo(stops);
        assertThat(String.join("\n", east.lines())).contains(words);
    }

    @Test
    void recordsAreAtRiskNowOnlyDuringAWaiver() {
        TestCluster c = cluster("east east west west", 2, 2, 0);
        c.fence(3, 4);
        assertThat(east(c, CONTROLLERS).now()).isEqualTo(new RackForecast.Outcome(false, true, 0));
        c.run(new QuorumCommand.WaiveRacks(List.of(c.partition())));
        assertThat(east(c, CONTROLLERS).now().losesRecords()).isTrue();
    }

    @Test
    void majorityOfTheControllersMustRemain() {
        TestCluster c = cluster("east east west west", 2, 2, 0);
        c.run(new QuorumCommand.PlaceController(101, "east"));
        assertThat(east(c, CONTROLLERS).risks()).isEmpty();
        assertThat(east(c, Map.of(101, true, 102, false, 103, true)).lines())
                .anyMatch(line -> line.contains("STOP NOW"));
        c.run(new QuorumCommand.PlaceController(102, "east"));
        assertThat(east(c, CONTROLLERS).lines()).anyMatch(line -> line.contains("spread them over three places"));
    }

    @Test
    void healthWarnsOfATopicWithFewerReplicasThanItWantsRacks() {
        TestCluster c = cluster("east", 1, 2, -1);
        assertThat(RackStatus.warnings(c.image, c.image.topics().values(), List.of()))
                .singleElement()
                .asString()
                .contains("t-0");
    }

    @Test
    void clusterWithoutRacksIsNotCalledSafe() {
        TestCluster c = cluster("- - -", 2, 1, -1);
        RackForecast forecast = RackForecast.of(c.image, c.image.topics().values(), CONTROLLERS);
        assertThat(forecast.safe()).isFalse();
        assertThat(forecast.notes()).singleElement().asString().contains("broker.rack");
    }

    @Test
    void rackThatIsLostAlreadyIsNotCalledHarmless() {
        TestCluster c = cluster("east east west west", 2, 2, 10_000);
        c.fence(1, 2);

        assertThat(east(c, CONTROLLERS).lines()).singleElement().asString().contains("down already");
    }
}
