package io.tidemark.drill.run;

import io.tidemark.drill.plan.ClusterPlan.TopicPlan;
import io.tidemark.drill.plan.Drill;
import io.tidemark.drill.plan.SourcePlan;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/**
 * The two clusters of a drill with a source, and the addresses through which they are reached.
 *
 * @param clients the addresses of the drill's clients; both clusters advertise them
 * @param link the addresses through which the mirror reaches a source of Tidemark
 */
record Sites(Site source, Site copy, Addresses clients, Addresses link) {
    /** The distances of the listeners behind {@code clients} and {@code link} from a broker's own port. */
    private static final int CLIENTS = 2_000;

    private static final int LINK = 3_000;

    /**
     * One of the clusters.
     *
     * @param name the name that a mirror of this cluster has
     * @param cluster null for Kafka
     * @param ports those to which the clients' addresses lead while this cluster has the clients
     * @param reader the client properties for a mirror of this cluster
     * @param admin those for a switch away from it
     */
    record Site(String name, DrillCluster cluster, List<Integer> ports, Path reader, Path admin) {}

    /** Starts both clusters in the directory {@code work}. The clients' addresses lead to the source. */
    static Sites start(Drill drill, ClusterMaker maker, Path work) throws IOException {
        SourcePlan plan = drill.source().orElseThrow();
        int brokers = drill.cluster().layout().brokers().size();
        Addresses clients = new Addresses(brokers);
        Addresses link = new Addresses(brokers);
        ClusterMaker listening =
                maker.with(List.of(), (broker, port) -> listeners(port, clients.of(broker), link.of(broker)));
        Site source;
        if (plan.kafka().isPresent()) {
            source = kafka(plan, clients, work.resolve("source"));
        } else {
            // A drill that fails keeps only the logs in this folder.
            Path logs = Files.createDirectories(work.resolve("cluster/logs/source"));
            Files.createSymbolicLink(
                    Files.createDirectories(work.resolve("source/cluster")).resolve("logs"), logs);
            DrillCluster east = listening.makeSecond(drill, false, work.resolve("source"));
            link.leadTo(ports(east, LINK));
            source = tidemark("east", east, link.bootstrap(), work);
        }
        clients.leadTo(source.ports);
        DrillCluster west = listening.make(drill, false, false, work);
        return new Sites(source, tidemark("west", west, west.bootstrap(), work), clients, link);
    }

    private static String listeners(int port, String clients, String link) {
        String own = "PLAINTEXT://127.0.0.1:" + port;
        return " listeners=" + own + ",FRONT://127.0.0.1:" + (port + CLIENTS) + ",LINK://127.0.0.1:" + (port + LINK)
                + " advertised.listeners=" + own + ",FRONT://" + clients + ",LINK://" + link
                + " listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,FRONT:PLAINTEXT,LINK:PLAINTEXT";
    }

    private static Site tidemark(String name, DrillCluster cluster, String bootstrap, Path work) throws IOException {
        Path file = work.resolve(name + ".properties");
        SecretFile.write(file, Map.of("bootstrap.servers", bootstrap));
        return new Site(name, cluster, ports(cluster, CLIENTS), file, file);
    }

    private static List<Integer> ports(DrillCluster cluster, int distance) {
        return Stream.of(cluster.bootstrap().split(","))
                .map(address -> Utils.getPort(address) + distance)
                .toList();
    }

    /** The drill's script ends this Kafka with all other processes of the directory. */
    private static Site kafka(SourcePlan plan, Addresses clients, Path directory) throws IOException {
        int port = FreePorts.block();
        SourceKafka kafka = new SourceKafka(plan.kafka().orElseThrow(), 1, plan.secure(), directory);
        kafka.up(settings -> {
            settings.merge("listeners", ",FRONT://127.0.0.1:" + port, String::concat);
            settings.merge("advertised.listeners", ",FRONT://" + clients.of(1), String::concat);
            settings.merge("listener.security.protocol.map", ",FRONT:PLAINTEXT", String::concat);
        });
        return new Site("old", null, List.of(port), kafka.clientFile("reader"), kafka.clientFile("admin"));
    }

    /** Creates the drill's topics and idle groups at the source, and fills its ballast. */
    void fillSource(Drill drill) {
        SourcePlan plan = drill.source().orElseThrow();
        try (Admins admins = new Admins(clients.bootstrap())) {
            admins.awaitBrokers(source.ports.size());
            admins.awaitGroupCoordinators();
            for (TopicPlan topic : drill.cluster().topics()) {
                List<List<Integer>> assignment = plan.kafka().isPresent()
                        ? Collections.nCopies(topic.assignment().size(), List.of(1))
                        : topic.assignment();
                admins.create(new TopicPlan(topic.name(), assignment, topic.configs()), true, new HashSet<>());
            }
        }
        if (plan.ballastMb() > 0) {
            Tending.ballast(clients.bootstrap(), plan.ballastMb(), plan.ballastPartitions());
        }
        if (plan.groups() > 0) {
            Tending.idleGroups(
                    clients.bootstrap(),
                    plan.groups(),
                    drill.cluster().topics().get(0).name());
        }
    }
}
