package io.tidemark.console.api;

import com.google.common.collect.Lists;
import io.tidemark.console.cluster.Backend;
import io.tidemark.console.cluster.OwnResources;
import io.tidemark.console.cluster.Past;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/**
 * The routing table of the console's API: maps each method and path below {@code /api/v1/}, except the login, to its
 * handler. A GET route must change nothing, because a read-only console admits exactly those.
 */
public final class Routes {
    /** Selects a call's queue for the worker threads. Calls of one kind run one at a time, except PAGE. */
    public enum Kind {
        PAGE,
        SCAN,
        HISTORY,
        CHANGE,
        LOGIN
    }

    /** @param path with a * for each name or number */
    public record Route(String method, String path, Kind kind, BiFunction<User, Request, Object> handler) {
        boolean matches(List<String> segments) {
            String[] own = path.split("/");
            return own.length == segments.size()
                    && IntStream.range(0, own.length)
                            .allMatch(i -> own[i].equals("*") || own[i].equals(segments.get(i)));
        }
    }

    private final List<Route> routes = new ArrayList<>();
    private final Sources sources;

    public Routes(Backend backend, Past past) {
        sources = new Sources(backend);
        ClusterApi cluster = new ClusterApi(sources);
        ChartApi charts = new ChartApi(sources);
        SettingsApi settings = new SettingsApi(sources.kafka());
        get("cluster", Kind.PAGE, cluster::overview);
        get("cluster/status", Kind.PAGE, cluster::status);
        get("find", Kind.PAGE, cluster::find);
        get("charts", Kind.PAGE, charts::ofBrokers);
        get("mirrors", Kind.PAGE, new MirrorApi(new OwnResources(sources.kafka()))::list);
        get("latency", Kind.PAGE, new LatencyApi(backend)::summary);
        BrokerApi brokers = new BrokerApi(sources);
        get("brokers", Kind.PAGE, brokers::nodes);
        get("racks", Kind.PAGE, brokers::racks);
        get("brokers/*/partitions", Kind.PAGE, brokers::partitions);
        get("brokers/*/settings", Kind.PAGE, settings::ofBroker);

        BalanceApi balance = new BalanceApi(sources);
        get("balance", Kind.PAGE, balance::balance);
        get("balance/plan", Kind.HISTORY, namingControllers(balance::plan));
        get("brokers/*/retirement", Kind.HISTORY, namingControllers(balance::retirement));
        change("POST", "brokers/*/retirement", balance::retire);
        change("DELETE", "brokers/*/retirement", balance::keep);

        DeletedApi deleted = new DeletedApi(new OwnResources(sources.kafka()));
        get("deleted", Kind.PAGE, deleted::list);
        change("POST", "deleted/*/restore", deleted::restore);

        LossApi losses = new LossApi(new OwnResources(sources.kafka()));
        get("losses", Kind.PAGE, losses::list);
        change("DELETE", "losses", losses::dismiss);

        TopicApi topics = new TopicApi(sources);
        TopicChanges changes = new TopicChanges(sources.kafka());
        RecordApi records = new RecordApi(sources.kafka(), backend.schemas());
        get("topics", Kind.PAGE, topics::list);
        get("topics/*", Kind.PAGE, topics::one);
        get("topics/*/charts", Kind.PAGE, charts::ofTopic);
        get("topics/*/partitions", Kind.PAGE, topics::partitions);
        get("topics/*/partitions/*", Kind.PAGE, topics::why);
        get("topics/*/settings", Kind.PAGE, settings::ofTopic);
        get("topics/*/bounds", Kind.PAGE, records::bounds);
        get("topics/*/records", Kind.SCAN, records::page);
        get("topics/*/records/*/*", Kind.SCAN, records::download);
        get("topics/*/records/*/*/schemas", Kind.SCAN, records::schemas);
        change("POST", "topics", changes::create);
        change("DELETE", "topics/*", changes::delete);
        change("POST", "topics/*/settings", settings::change);
        change("POST", "topics/*/records", changes::write);
        PartitionChanges partitions = new PartitionChanges(sources.kafka());
        change("POST", "topics/*/partitions", partitions::grow);
        change("DELETE", "topics/*/records", partitions::empty);

        GroupApi groups = new GroupApi(sources);
        SeekApi seeks = new SeekApi(sources);
        get("groups", Kind.PAGE, groups::list);
        get("groups/*", Kind.PAGE, groups::one);
        get("groups/*/charts", Kind.PAGE, charts::ofGroup);
        get("groups/*/seek", Kind.SCAN, seeks::preview);
        change("POST", "groups/*/seek", seeks::seek);
        get("groups/*/queue", Kind.PAGE, new QueueApi(sources)::one);
        change("DELETE", "groups/*", new GroupRemoval(sources)::delete);

        HistoryApi history = new HistoryApi(past);
        get("history", Kind.HISTORY, history::events);
        get("history/outline", Kind.HISTORY, history::outline);
        get("history/incidents", Kind.HISTORY, history::incidents);
        get("state", Kind.HISTORY, new StateApi(past)::at);

        AccessApi access = new AccessApi(sources.kafka());
        get("access", Kind.PAGE, access::acls);
        get("access/users", Kind.PAGE, access::users);
        get("access/quotas", Kind.PAGE, access::quotas);
        get("access/decision", Kind.PAGE, new DecisionApi(backend)::decide);
        AccessEdits edits = new AccessEdits(sources.kafka());
        change("POST", "access", edits::addAcl);
        change("DELETE", "access", edits::removeAcl);
        change("POST", "access/users", edits::addUser);
        change("DELETE", "access/users", edits::removeUser);
        change("POST", "access/quotas", edits::setQuota);
    }

    private void get(String path, Kind kind, BiFunction<User, Request, Object> handler) {
        routes.add(new Route("GET", path, kind, handler));
    }

    private void change(String method, String path, BiFunction<User, Request, Object> handler) {
        routes.add(new Route(method, path, Kind.CHANGE, namingControllers(handler)));
    }

    /** A broker that waits for the controllers seems silent, so the refusal names them if none is active. */
    private BiFunction<User, Request, Object> namingControllers(BiFunction<User, Request, Object> handler) {
        return (user, request) -> {
            try {
                return handler.apply(user, request);
            } catch (Refusal e) {
                if (e.status() != 503 || sources.controllers().hasActive()) {
                    throw e;
                }
                String silent = "^broker " + sources.kafka().here() + " does not answer in time(; )?";
                String rest = e.getMessage().replaceFirst(silent, "");
                throw Refusal.unavailable("there is no active controller, so start the controllers"
                        + (rest.isEmpty() ? "" : "; " + rest));
            }
        };
    }

    public List<Route> all() {
        return List.copyOf(routes);
    }

    /** Throws a Refusal if there is no such route. */
    public Route find(Request request) {
        List<Route> atPath =
                routes.stream().filter(route -> route.matches(request.path())).toList();
        if (atPath.isEmpty()) {
            throw new Refusal(404, "the API has no such path; docs/reference/console-api.md lists all");
        }
        return atPath.stream()
                .filter(route -> route.method().equals(request.method()))
                .findFirst()
                .orElseThrow(() -> new Refusal(
                        405, "this path takes " + String.join(" and ", Lists.transform(atPath, Route::method))));
    }
}
