package io.tidemark.quorum.ratis.judge;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.quorum.ratis.Insides;
import io.tidemark.quorum.ratis.QuorumServer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates topics at every controller that says it is active, and remembers those that were acknowledged. */
final class Writers {
    private final Site site;
    private final AtomicInteger sent = new AtomicInteger();
    private final AtomicInteger newestAcknowledged = new AtomicInteger(-1);

    /** The index of each acknowledged topic. */
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

    Writers(Site site) {
        this.site = site;
    }

    /** Returns at once. */
    void write() {
        for (Controller controller : site.controllers().values()) {
            Controller.Life life = controller.life();
            QuorumServer server = life == null || !life.runs() ? null : life.server;
            if (server != null && server.leads() && server.image().level() > 0) {
                int number = sent.getAndIncrement();
                Controller.THREADS.execute(() -> create(life, number));
            }
        }
    }

    private void create(Controller.Life life, int number) {
        String name = "t" + number;
        Map<String, String> padding = Map.of("padding", "x".repeat(number * 7 % 9 * 90));
        QuorumCommand.NewTopic topic = new QuorumCommand.NewTopic(name, 1, 1, List.of(), padding);
        Insides.submit(life.server, new QuorumCommand.CreateTopics(List.of(topic), false, ""))
                .thenAccept(answer -> {
                    if (life.runs() && answer.reply() instanceof QuorumReply.Topics) {
                        acknowledged.put(name, answer.index());
                        newestAcknowledged.accumulateAndGet(number, Math::max);
                    }
                });
    }

    /** The number of the next command. */
    int next() {
        return sent.get();
    }

    /** True if that command or a later one was acknowledged. */
    boolean hasAcknowledged(int number) {
        return newestAcknowledged.get() >= number;
    }

    void check(int id, ClusterImage image) {
        acknowledged.forEach((name, index) -> {
            if (index <= image.index() && image.topic(name) == null) {
                site.judge()
                        .broken(
                                "no acknowledged command is lost",
                                "controller " + id + " lacks the topic " + name + ", acknowledged at index " + index);
            }
        });
    }

    /** The highest index that an answer has named. */
    long reached() {
        return acknowledged.values().stream().reduce(-1L, Math::max);
    }
}
