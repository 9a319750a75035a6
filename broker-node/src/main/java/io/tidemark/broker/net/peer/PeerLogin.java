package io.tidemark.broker.net.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.tidemark.broker.security.login.Login;
import io.tidemark.broker.security.login.Logins;
import io.tidemark.broker.security.login.Remote;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Logs this broker in at another one, and again before the session ends (U4.5). Called on the event loop only. */
final class PeerLogin {
    private final Logins logins;
    private final Login login;
    private final Channel channel;
    private final Runnable succeeded;
    private final Consumer<Throwable> failed;

    /** As of {@link System#nanoTime}; null if the session never ends. */
    private Long renewAt;

    PeerLogin(Logins logins, Remote remote, Channel channel, Runnable succeeded, Consumer<Throwable> failed) {
        this.logins = logins;
        this.login = logins.login(remote);
        this.channel = channel;
        this.succeeded = succeeded;
        this.failed = failed;
    }

    /** No request may be in progress. */
    void begin() {
        renewAt = null;
        run(() -> login.begin(null));
    }

    /** Evaluates an answer of the other broker. Does not release the frame. */
    void received(ByteBuf frame) {
        byte[] bytes = ByteBufUtil.getBytes(frame);
        run(() -> login.next(bytes));
    }

    /** True if the session is about to end. */
    boolean due() {
        return renewAt != null && System.nanoTime() - renewAt >= 0;
    }

    private void run(Supplier<Login.Step> step) {
        try {
            Logins.OWN_STEPS.execute(() -> {
                Login.Step result = step.get();
                channel.eventLoop().execute(() -> stepped(result));
            });
        } catch (RejectedExecutionException e) {
            failed.accept(e);
        }
    }

    private void stepped(Login.Step step) {
        if (step instanceof Login.Failed failure) {
            failed.accept(new IOException("this broker cannot log in (" + logins.ownKey() + "): " + failure.reason()));
            return;
        }
        if (step.send().length > 0) {
            channel.writeAndFlush(Unpooled.wrappedBuffer(step.send()));
        }
        if (step instanceof Login.Succeeded success) {
            renewAt = success.renewNanos();
            succeeded.run();
        }
    }
}
