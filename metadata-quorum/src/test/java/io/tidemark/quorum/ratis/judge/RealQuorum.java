package io.tidemark.quorum.ratis.judge;

import io.tidemark.config.QuorumVoter;
import io.tidemark.quorum.ratis.Insides;
import io.tidemark.quorum.ratis.QuorumAdmin;
import io.tidemark.quorum.ratis.QuorumServer;
import io.tidemark.quorum.ratis.judge.ModelDisk.Health;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.ratis.server.RaftServer;

/**
 * Runs up to five real controllers that speak gRPC over loopback, with writers and an operator.
 * docs/internals/simulation-quorum.md lists the steps.
 */
final class RealQuorum implements Run {
    /** A healthy majority commits a command within this time. */
    private static final Duration PROMISED = Duration.ofSeconds(5);

    /** A step waits so long for an operation, which then goes on beside the next steps. */
    private static final Duration OPERATION = Duration.ofSeconds(3);

    private static final int FIRST_ID = 101;
    private static final int MOST_MEMBERS = 5;

    /** A {@link Judge.Doubt} may arise while an append or a snapshot is stored, but not in so many looks in a row. */
    private static final int LOOKS = 30;

    private static final Map<String, String> FILES = Map.of(
            "members", "raft-meta\\.conf",
            "vote", "raft-meta",
            "snapshot", "snapshot\\.\\d+_\\d+",
            "digest", "snapshot.*\\.md5",
            "log", "log_inprogress_\\d+",
            "closed-log", "log_\\d+-\\d+");

    private interface Order {
        void give(QuorumAdmin quorum) throws IOException;
    }

    private final Site site;
    private final Judge judge;
    private final Network network;
    private final Writers writers;
    private final Map<Integer, Integer> wrongLooks = new HashMap<>();
    private final List<CompletableFuture<?>> orders = new ArrayList<>();
    private int electionMs = 100;
    private int lastLeader = FIRST_ID;
    private long lastWrite;

    /** The controller that the last step with a name has chosen. */
    private Controller chosen;

    RealQuorum(Site site) {
        this.site = site;
        this.judge = site.judge();
        this.network = new Network(site);
        this.writers = new Writers(site);
    }

    @Override
    public void take(Plan.Step step) {
        if (all().isEmpty()) {
            boolean given = step.word(0).equals("found");
            electionMs = given ? step.number(2) : electionMs;
            found(given ? step.number(1) : 3);
        }
        switch (step.word(0)) {
            case "found" -> {}
            case "write" -> IntStream.range(0, step.number(1)).forEach(count -> writers.write());
            case "run" -> meanwhile(Duration.ofMillis(step.number(1)), () -> false, true);
            case "idle" -> meanwhile(Duration.ofMillis(step.number(1)), () -> false, false);
            case "net" -> disturb(named(step.word(1)), step.word(2), step.word(3));
            case "heal" -> heal();
            case "disk" -> disk(named(step.word(1)), Health.valueOf(upper(step.word(2))));
            case "kill", "power" -> named(step.word(1)).forEach(one -> one.crash(isPower(step, 0), step.number(2)));
            case "in-change" -> crashInChange(isPower(step, 1), step.word(2));
            case "start" -> named(step.word(1)).forEach(this::start);
            case "lose" -> lose(step.word(1), FILES.get(step.word(2)));
            case "move" -> move(named(step.word(1)).get(0));
            case "purge" -> named(step.word(1)).forEach(this::purge);
            case "transfer" -> transfer(named(step.word(1)).get(0).id());
            case "add" -> add();
            case "remove" -> remove(named(step.word(1)).get(0));
            case "commits" -> expectCommit();
            case "settle" -> finish();
            default -> throw new IllegalArgumentException("unknown step " + step.word(0));
        }
        look();
    }

    private static boolean isPower(Plan.Step step, int at) {
        return step.word(at).equals("power");
    }

    private static String upper(String word) {
        return word.toUpperCase(Locale.ROOT);
    }

    private Collection<Controller> all() {
        return site.controllers().values();
    }

    private void found(int count) {
        List<QuorumVoter> founders = IntStream.range(FIRST_ID, FIRST_ID + count)
                .mapToObj(site::voter)
                .toList();
        founders.forEach(voter -> site.controller(voter.id(), founders, electionMs, network::tap));
        chosen = site.controllers().get(FIRST_ID);
        all().forEach(Controller::start);
        // The founders stand for their first election a second after each other, which the promise does not cover.
        expect("a new quorum commits", () -> writers.hasAcknowledged(0));
        finish();
    }

    /** Resolves {@code all}, {@code leader}, {@code newest}, {@code same}, or the number of a follower. */
    private List<Controller> named(String name) {
        List<Controller> kept = all().stream().filter(one -> !one.dismissed).toList();
        if (name.equals("all")) {
            return kept;
        }
        List<Controller> followers =
                kept.stream().filter(one -> one.id() != lastLeader).toList();
        chosen = switch (followers.isEmpty() ? "leader" : name) {
            case "leader" -> site.controllers().get(lastLeader);
            case "newest" -> kept.getLast();
            case "same" -> chosen;
            default -> followers.get(Integer.parseInt(name) % followers.size());
        };
        return List.of(chosen);
    }

    private void disturb(List<Controller> ones, String direction, String fault) {
        for (Controller one : ones) {
            judge.tell("the network of controller " + one.id() + " (" + direction + "): " + fault);
            for (int other = FIRST_ID; other < FIRST_ID + all().size() + MOST_MEMBERS; other++) {
                if (!direction.equals("in")) {
                    network.disturb(one.id(), other, Network.Fault.valueOf(upper(fault)));
                }
                if (!direction.equals("out")) {
                    network.disturb(other, one.id(), Network.Fault.valueOf(upper(fault)));
                }
            }
        }
    }

    private void disk(List<Controller> ones, Health health) {
        for (Controller one : ones) {
            judge.tell("the disk of controller " + one.id() + " is "
                    + health.name().toLowerCase(Locale.ROOT));
            one.life().disk.set(health);
        }
    }

    private void heal() {
        judge.tell("the network and the disks are healthy");
        network.heal();
        network.watcher = (from, to, entry) -> {};
        for (Controller one : all()) {
            one.life().disk.crashAfter(-1);
            one.life().disk.set(Health.HEALTHY);
        }
    }

    /** Crashes the leader, the newest controller or all, when the next change of the members is first sent. */
    private void crashInChange(boolean power, String who) {
        AtomicBoolean done = new AtomicBoolean();
        List<Members> before = judge.membersFrom(-1);
        network.watcher = (from, to, entry) -> {
            Members members = Members.of(entry);
            if (!members.former().isEmpty() && !before.contains(members) && done.compareAndSet(false, true)) {
                int newest = FIRST_ID + all().size() - 1;
                all().stream()
                        .filter(one -> who.equals("all") || one.id() == (who.equals("leader") ? from : newest))
                        .forEach(one -> one.crash(power, 0));
            }
        };
    }

    /** Starts the controller as its supervisor would. The operator replaces one that refuses its damaged directory. */
    private void start(Controller one) {
        if (!one.runs() && one.life().refused && one.damaged) {
            judge.tell("the operator empties the directory of controller " + one.id());
            one.formatToJoin();
            nameAll(one);
        }
        if (!one.dismissed || !one.life().refused) {
            one.start();
        }
    }

    /** A quorum survives the loss of files on one of three or more members. */
    private void lose(String name, String pattern) {
        finish();
        Controller one = named(name).get(0);
        if (members().present().size() >= 3) {
            one.lose(pattern);
            one.name(one.named().stream().map(voter -> site.voter(voter.id())).toList());
            one.start();
        }
    }

    /** Only the controller's own file names its new port, so a controller that has to join might not find the quorum. */
    private void move(Controller one) {
        if (!one.dismissed && all().stream().allMatch(other -> other.hasJoined() && !other.damaged)) {
            one.crash(false, 0);
            one.moved = true;
            site.move(one.id());
            judge.tell("controller " + one.id() + " gets another port");
            nameAll(one);
            one.start();
        }
    }

    private void nameAll(Controller one) {
        one.name(all().stream().map(other -> site.voter(other.id())).toList());
    }

    private void purge(Controller one) {
        QuorumServer server = one.life().server;
        if (server != null && one.runs()) {
            judge.tell("controller " + one.id() + " takes a snapshot");
            CompletableFuture<?> taken = CompletableFuture.runAsync(
                    () -> {
                        try {
                            Insides.takeSnapshot(server);
                        } catch (ExecutionException | InterruptedException e) {
                            throw new IllegalStateException(e);
                        }
                    },
                    Controller.THREADS);
            meanwhile(Duration.ofMillis(200), taken::isDone, false);
        }
    }

    private void transfer(int to) {
        order("transfer to " + to, quorum -> quorum.transfer(to));
    }

    private void add() {
        if (named("all").size() < MOST_MEMBERS) {
            int id = FIRST_ID + all().size();
            List<QuorumVoter> named =
                    IntStream.rangeClosed(FIRST_ID, id).mapToObj(site::voter).toList();
            Controller added = site.controller(id, named, electionMs, network::tap);
            judge.tell("the operator adds controller " + id);
            added.formatToJoin();
            added.start();
            meanwhile(OPERATION, () -> added.life().server != null || !added.runs(), true);
        }
    }

    private void remove(Controller one) {
        if (named("all").size() > 2 && one.hasJoined() && all().stream().noneMatch(other -> other.damaged)) {
            one.dismissed = true;
            order("remove " + one.id(), quorum -> quorum.remove(one.id(), false));
        }
    }

    private void order(String what, Order order) {
        judge.tell("the operator orders: " + what);
        CompletableFuture<?> done = CompletableFuture.runAsync(
                () -> {
                    try (QuorumAdmin quorum = site.admin()) {
                        order.give(quorum);
                        judge.tell("    " + what + ": done");
                    } catch (IOException e) {
                        judge.tell("    " + what + ": " + e.getMessage());
                    }
                },
                Controller.THREADS);
        orders.add(done);
        meanwhile(OPERATION, done::isDone, true);
    }

    /** Ends the faults of network and disks, but starts nobody. If the rest is a majority, it must commit in time. */
    private void expectCommit() {
        heal();
        meanwhile(OPERATION, () -> all().stream().allMatch(one -> !one.runs() || one.division() != null), false);
        int first = writers.next();
        Set<Integer> before = healthy();
        if (!meanwhile(PROMISED, () -> writers.hasAcknowledged(first) || !isMajority(before), true)) {
            judge.broken(
                    "a healthy majority commits within 5 s",
                    "the controllers " + before + " commit nothing; " + states());
        }
        judge.check();
    }

    private Set<Integer> healthy() {
        return all().stream()
                .filter(one -> one.runs() && !one.damaged && !one.moved)
                .map(Controller::id)
                .collect(Collectors.toSet());
    }

    /** True if these controllers are still healthy, and are a majority of all members that may be in force. */
    private boolean isMajority(Set<Integer> ids) {
        return healthy().containsAll(ids)
                && judge.membersFrom(Long.MAX_VALUE).stream().allMatch(members -> members.haveMajorityIn(ids));
    }

    private Members members() {
        return judge.membersFrom(Long.MAX_VALUE).get(0);
    }

    /** All controllers start. Each member must come to have every acknowledged command. */
    @Override
    public void finish() {
        heal();
        all().forEach(this::start);
        expectCommit();
        expect("every operation ends", () -> orders.stream().allMatch(CompletableFuture::isDone));
        int first = writers.next();
        expect("the quorum recovers", () -> writers.hasAcknowledged(first));
        long reached = writers.reached();
        expect("the quorum recovers", () -> all().stream().allMatch(one -> hasRecovered(one, reached)));
        for (Controller one : all()) {
            one.damaged = false;
            one.moved = false;
            one.dismissed &= !members().present().contains(one.id());
        }
    }

    private boolean hasRecovered(Controller one, long index) {
        if (!members().present().contains(one.id())) {
            return one.dismissed;
        }
        RaftServer.Division division = one.division();
        return division != null
                && one.life().server != null
                && Insides.image(division).index() >= index
                && judge.look(one).isEmpty();
    }

    private void expect(String promise, BooleanSupplier condition) {
        BooleanSupplier supervised = () -> {
            all().forEach(this::start);
            return condition.getAsBoolean();
        };
        if (!meanwhile(Judge.PATIENCE, supervised, true)) {
            judge.broken(promise, "nothing helps; " + states());
        }
        judge.check();
    }

    /** Watches the controllers until the condition is true or the time is over; returns the condition. */
    private boolean meanwhile(Duration time, BooleanSupplier condition, boolean writes) {
        return judge.within(time, () -> {
            if (writes && System.nanoTime() - lastWrite > Duration.ofMillis(25).toNanos()) {
                lastWrite = System.nanoTime();
                writers.write();
            }
            look();
            return condition.getAsBoolean();
        });
    }

    private void look() {
        long highest = 0;
        for (Controller one : all()) {
            Optional<Judge.Doubt> problem = judge.look(one);
            if (problem.isEmpty()) {
                wrongLooks.remove(one.id());
            } else if (wrongLooks.merge(one.id(), 1, Integer::sum) >= LOOKS) {
                judge.broken(problem.get().promise(), problem.get().how());
            }
            QuorumServer server = one.life().server;
            if (server != null && one.runs() && server.stampMismatches() > 0) {
                judge.broken("an index has one digest", "controller " + one.id() + " finds that its state differs");
            }
            RaftServer.Division division = one.division();
            if (division != null) {
                long term = division.getInfo().getCurrentTerm();
                boolean leads = division.getInfo().isLeaderReady();
                writers.check(one.id(), Insides.image(division));
                if (leads && term == division.getInfo().getCurrentTerm() && one.division() == division) {
                    judge.leads(one.id(), term);
                    lastLeader = term > highest ? one.id() : lastLeader;
                    highest = Math.max(highest, term);
                }
            }
        }
    }

    private String states() {
        return all().stream()
                .sorted(Comparator.comparing(Controller::id))
                .map(one -> one.id() + " " + state(one))
                .collect(Collectors.joining("; "));
    }

    private static String state(Controller one) {
        RaftServer.Division division = one.division();
        if (division == null || !division.getInfo().isAlive()) {
            return one.runs() ? "runs without a server" : "is down";
        }
        return "is " + division.getInfo().getCurrentRole().name().toLowerCase(Locale.ROOT) + " in term "
                + division.getInfo().getCurrentTerm() + " with the log up to "
                + (division.getRaftLog().getNextIndex() - 1) + " and the members " + Members.of(division.getRaftConf());
    }
}
