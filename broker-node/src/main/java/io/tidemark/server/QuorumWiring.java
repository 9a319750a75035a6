package io.tidemark.server;

import com.google.common.collect.Maps;
import io.tidemark.broker.controllers.OutOfServiceReports;
import io.tidemark.broker.controllers.link.ImageCheck;
import io.tidemark.broker.controllers.link.LinkSettings;
import io.tidemark.broker.controllers.link.MetadataListener.IndexedEntry;
import io.tidemark.broker.controllers.link.QuorumLink;
import io.tidemark.broker.core.replica.LeaderLease;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.common.defaults.TopicTerms;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.NodeRole;
import io.tidemark.model.metadata.BrokerDefaults;
import io.tidemark.model.metadata.BrokerKeys;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.FileDefaults;
import io.tidemark.model.metadata.NodeHeap;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.NoteDifference;
import io.tidemark.model.metadata.SafestValue;
import io.tidemark.node.ClusterProtections;
import io.tidemark.node.FindingKind;
import io.tidemark.node.MetricName;
import io.tidemark.node.MonoClock;
import io.tidemark.node.Uuids;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects a broker to the controllers: registers it, and follows the metadata from its registration on. */
final class QuorumWiring implements Part {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumWiring.class);
    private static final long COMPARE_HISTORY_MS = 600_000;

    /** The broker, as it takes part in its registration and receives the metadata. */
    interface Member {
        /** Returns the listeners, and then the health port. */
        List<Endpoint> endpoints();

        /** Called before the registration. May block for as long as a call to the controllers. */
        void reachedControllers();

        void registered(long brokerEpoch);

        /** See {@link BrokerHealth#received}. */
        void received(List<IndexedEntry> entries);

        void publish(ClusterImage image, Removal unknownTopics);
    }

    private final BrokerContext broker;
    private final Storage storage;
    private final Member member;
    private final QuorumLink link;
    private final HistoryCheck history;
    private final ImageFeed feed;
    private final OutOfServiceReports failures;
    private final LeaderLease lease;

    QuorumWiring(BrokerContext broker, LinkSettings settings, Storage storage, BrokerThreads threads, Member member) {
        this.broker = broker;
        this.storage = storage;
        this.member = member;
        this.link = new QuorumLink(settings);
        this.history = new HistoryCheck(
                broker.node().path(), storage.known(), link, threads.blocking(), broker.stopping(), broker.fatal());
        this.feed = new ImageFeed(
                broker.id(),
                storage.known(),
                history,
                link,
                broker.epoch(),
                image -> ClusterProtections.ofAcls(image, broker.config().protections()),
                member::received,
                member::publish,
                broker.fatal());
        this.failures = new OutOfServiceReports(broker.id(), broker.epoch(), link, MonoClock.SYSTEM::now);
        BrokerConfig config = broker.config();
        this.lease = LeaderLease.of(
                config.session().sessionTimeoutMs() - config.session().heartbeatIntervalMs());
    }

    @Override
    public void register(Registry registry) {
        registry.jobs()
                .every(COMPARE_HISTORY_MS, "compare the metadata with that of the controllers", history::compareSoon);
        ImageCheck check = link.check();
        // The note's entry also gives the controllers an image that is newer than the last one published here.
        check.onOutvoted(index -> link.submit(new NoteDifference(NoteDifference.Kind.BROKER, broker.id(), index)));
        registry.health()
                .findings()
                .problems(
                        FindingKind.METADATA_DIFFERS,
                        () -> check.problem().stream().toList());
        registry.health()
                .findings()
                .warnings(
                        FindingKind.METADATA_REPAIRED,
                        () -> check.warning().stream().toList());
        registry.health().add(sink -> {
            sink.gauge(
                    MetricName.of("tidemark.server", "Metadata", "Differs"),
                    check.problem().isPresent() ? 1 : 0);
            sink.gauge(MetricName.of("tidemark.server", "Metadata", "Repairs"), check.loads());
        });
    }

    /**
     * Returns once the first image is published. Throws IOException if the controllers refuse the broker permanently.
     */
    @Override
    public void start() throws IOException, InterruptedException {
        history.requireSame(broker.config().roles().contains(NodeRole.CONTROLLER));
        Admission.require(broker, storage, link);
        member.reachedControllers();
        String incarnationId = Uuids.random();
        storage.drives().registering(incarnationId);
        long epoch = BrokerRegistration.register(link, registration(incarnationId), broker.stopping());
        // Must happen before any record is acknowledged under this epoch.
        storage.drives().judged(epoch);
        member.registered(epoch);
        LOG.info("registered with broker epoch {}", epoch);
        link.follow(feed);
        feed.awaitFirst();
    }

    private QuorumCommand.RegisterBroker registration(String incarnationId) {
        return QuorumCommand.RegisterBroker.of(
                        broker.node().clusterId(),
                        broker.id(),
                        incarnationId,
                        member.endpoints(),
                        broker.config().rack().orElse(""),
                        storage.found())
                .with(new FileDefaults(true, valuesOfFile()));
    }

    private Map<String, String> valuesOfFile() {
        Map<String, String> given = broker.config().shown().given();
        Map<String, String> values = TopicTerms.of(given);
        given.forEach((key, value) -> {
            if (SafestValue.keys().contains(key) && BrokerDefaults.brokerKey(key) == null) {
                values.put(key, value.strip().toLowerCase(Locale.ROOT));
            } else if (BrokerKeys.contains(key)) {
                values.put(key, value.strip());
            }
        });
        Maps.filterKeys(broker.config().forControllers().byKey(), SafestValue.keys()::contains)
                .forEach((key, value) -> values.put(FileDefaults.FOR_CONTROLLERS + key, value));
        values.put(
                ClusterProtections.KEY,
                ClusterProtections.registered(broker.config().protections().has()));
        return NodeHeap.withOwn(values);
    }

    /** In an abrupt stop, {@link Heartbeats} has closed the link before. */
    @Override
    public void closeInOrder(Shutdown shutdown) {
        link.close();
    }

    QuorumLink link() {
        return link;
    }

    HistoryCheck history() {
        return history;
    }

    ImageFeed feed() {
        return feed;
    }

    OutOfServiceReports failures() {
        return failures;
    }

    LeaderLease lease() {
        return lease;
    }
}
