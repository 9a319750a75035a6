package io.tidemark.console;

import io.tidemark.broker.net.Caller;
import io.tidemark.broker.net.ListenerSecurity;
import io.tidemark.config.ConsoleConfig;
import io.tidemark.config.OidcConfig;
import io.tidemark.console.api.Done;
import io.tidemark.console.api.Routes;
import io.tidemark.console.cluster.Backend;
import io.tidemark.console.cluster.Past;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.console.http.Response;
import io.tidemark.console.login.Entrance;
import io.tidemark.console.login.SingleSignOn;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The entry point of the web console's JSON API. It identifies the user of a call, finds its handler in {@link Routes},
 * and runs that on one of the {@link Workers}. The broker creates it at the first call, and calls it on the event loop
 * of the console's HTTP port.
 */
public final class Console implements AutoCloseable {
    private static final Duration HISTORY_KEPT = Duration.ofMinutes(10);

    /**
     * The response to {@code GET login}.
     *
     * @param user null if the browser has to log in; {@code clusterId} and {@code broker} are null then too
     * @param obstacle the reason why no login is possible, or null
     */
    record Welcome(
            String user, List<String> methods, String obstacle, boolean readOnly, String clusterId, Integer broker) {}

    record Token(String token) {
        @Override
        public String toString() {
            return "a token";
        }
    }

    private final ConsoleConfig config;
    private final Backend backend;
    private final Entrance entrance;
    private final Optional<SingleSignOn> signOn;
    private final Past past;
    private final Routes routes;
    private final Workers workers = new Workers();

    /** @param security of the console's listener; empty if it is plain */
    public Console(ConsoleConfig config, Optional<ListenerSecurity> security, Backend backend) {
        this.config = config;
        this.backend = backend;
        this.entrance = new Entrance(
                config.listener(), security, () -> backend.image().get().access());
        this.signOn = config.oidc().map(provider -> new SingleSignOn(provider, entrance));
        this.past = new Past(backend);
        this.routes = new Routes(backend, past);
        workers.every(HISTORY_KEPT, Routes.Kind.HISTORY, past::closeIfUnused);
    }

    /** Does not block. May throw a Refusal. */
    public CompletableFuture<Response> answer(Request request) {
        if (request.path().equals(List.of("login"))) {
            return workers.run(
                    request.method().equals("POST") ? Routes.Kind.LOGIN : Routes.Kind.PAGE,
                    () -> Response.json(200, login(request)));
        } else if (request.path().equals(List.of("login", "sso"))) {
            return signOn(request).thenApply(answer -> Response.json(200, answer));
        }
        Caller caller = entrance.caller(request).orElseThrow(() -> new Refusal(401, entrance.whyNoSession(request)));
        Routes.Route route = routes.find(request);
        if (config.readOnly() && !route.method().equals("GET")) {
            throw new Refusal(403, "this console changes nothing, because console.read.only is set");
        }
        return workers.run(route.kind(), () -> {
            Object answer = route.handler().apply(new User(caller, backend), request);
            return answer instanceof Response file ? file : Response.json(200, answer);
        });
    }

    private CompletableFuture<?> signOn(Request request) {
        SingleSignOn provider =
                signOn.orElseThrow(() -> new Refusal(404, "there is no single sign-on; set " + OidcConfig.ISSUER));
        return switch (request.method()) {
            case "GET" ->
                workers.run(Routes.Kind.LOGIN, () -> provider.begin(request)).thenCompose(Function.identity());
            case "POST" ->
                workers.run(Routes.Kind.LOGIN, () -> provider.finish(request))
                        .thenCompose(Function.identity())
                        .thenCompose(lastStep -> workers.run(Routes.Kind.LOGIN, lastStep))
                        .thenApply(Token::new);
            default -> throw new Refusal(405, "this path takes GET and POST");
        };
    }

    private List<String> methods() {
        return Stream.concat(signOn.stream().map(provider -> "sso"), entrance.methods().stream())
                .toList();
    }

    private Object login(Request request) {
        return switch (request.method()) {
            case "GET" ->
                entrance.caller(request)
                        .map(caller -> new Welcome(
                                caller.principal().toString(),
                                methods(),
                                null,
                                config.readOnly(),
                                backend.link().clusterId(),
                                backend.brokerId()))
                        .orElseGet(() -> new Welcome(
                                null, methods(), entrance.obstacle(request), config.readOnly(), null, null));
            case "POST" -> new Token(entrance.logIn(request));
            case "DELETE" -> {
                entrance.logOut(request);
                yield new Done("logged out");
            }
            default -> throw new Refusal(405, "this path takes GET, POST and DELETE");
        };
    }

    @Override
    public void close() {
        workers.close();
        past.close();
    }
}
