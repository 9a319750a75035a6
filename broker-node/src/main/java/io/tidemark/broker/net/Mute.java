package io.tidemark.broker.net;

import io.netty.channel.Channel;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Times the muting of a connection whose client has exceeded a quota (U5.5). Created when a connection is muted for the
 * first time. Used on the event loop only.
 */
final class Mute {
    private final Channel channel;
    private final Runnable onEnd;
    /** Null while the connection is not muted. */
    private ScheduledFuture<?> timer;

    Mute(Channel channel, Runnable onEnd) {
        this.channel = channel;
        this.onEnd = onEnd;
    }

    /** Makes the mute last for at least that time from now. Throttle times overlap; they do not add up. */
    void lastFor(int ms) {
        if (timer == null || timer.getDelay(TimeUnit.MILLISECONDS) < ms) {
            cancel();
            timer = channel.eventLoop().schedule(this::end, ms, TimeUnit.MILLISECONDS);
        }
    }

    boolean lasts() {
        return timer != null;
    }

    void cancel() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private void end() {
        timer = null;
        onEnd.run();
    }
}
