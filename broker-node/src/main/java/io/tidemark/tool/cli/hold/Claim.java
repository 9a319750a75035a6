package io.tidemark.tool.cli.hold;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.node.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A holder's claim on one machine: a shell there whose name has the cluster's data directory and the holder. The list of
 * processes is the only record, so a claim needs no installation and no room on a disk, and nothing stays behind. The
 * shell ends when its input does, or is silent for the lease.
 *
 * <p>The shell takes its name before it looks for others. Of two that begin together, at least one therefore sees the
 * other, and ends. Only processes of the same user and of root count, so other users of the machine block nothing.
 */
final class Claim implements AutoCloseable {
    /** Runs under the claim's name, with the name's common beginning, the holder and the lease as its arguments. */
    private static final String KEEPER = """
            names() {
              [[ -d /proc/self ]] || { ps -xww -o command=; return; }
              for p in /proc/[0-9]*; do
                IFS= read -r -d "" name <$p/cmdline && [[ $name == "$1"* ]] || continue
                [[ -O $p || -O / ]] || grep -q "^Uid:.0[^0-9]" $p/status && echo "$name"
              done 2>/dev/null
            }
            while IFS= read -r name; do
              [[ $name == "$1"* && $name != "$1$2"* ]] || continue
              name=${name#"$1"}
              echo "tidemark-hold taken ${name%% *}"
              exit
            done < <(names "$1")
            echo "tidemark-hold ours"
            while read -r -t "$3" line; do [[ -z $line ]] || echo "tidemark-hold $line"; done
            """;

    /** Spells the data directory, the shell's argument, in one way. The directory need not exist yet. */
    private static final String START = """
            d=$1; [[ $d == /* ]] || d=$PWD/$d; d=${d//\\/.\\//\\/}; d="tidemark-hold ${d%%/} by "; \
            exec -a "$d"'%1$s' bash --norc -c '%2$s' keeper "$d" '%1$s' %3$d
            """;

    /** Tells the keeper's lines from what ssh or a login script prints. */
    private static final String MARK = "tidemark-hold ";

    private static final String TAKEN = "taken ";
    private static final String ENDED = "ended";

    private final Process shell;
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    private volatile String problem = "no answer";
    private volatile boolean granted;
    private Holder rival;
    private long questions;

    /** @param command starts {@code bash -s DIRECTORY} on the machine */
    Claim(String command, Holder holder, Duration lease) {
        try {
            shell = new ProcessBuilder("sh", "-c", command)
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Threads.daemon("claim").newThread(this::read).start();
        send(START.formatted(holder.word(), KEEPER, lease.toSeconds()));
    }

    private void read() {
        try (BufferedReader lines = shell.inputReader(UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.contains(MARK)) {
                    answers.add(line.substring(line.indexOf(MARK) + MARK.length()));
                } else if (!line.isBlank()) {
                    problem = line.strip();
                }
            }
        } catch (IOException e) {
            problem = e.getMessage();
        }
        answers.add(ENDED);
    }

    private synchronized void send(String text) {
        try {
            shell.getOutputStream().write(text.getBytes(UTF_8));
            shell.getOutputStream().flush();
        } catch (IOException e) {
            // The reader reports the end of the shell.
        }
    }

    private String next(long deadlineNs) {
        try {
            String answer = answers.poll(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
            return answer == null ? ENDED : answer;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ENDED;
        }
    }

    /** Waits for the machine's decision. Returns this claim, which is closed unless it was granted. */
    Claim decided(Duration patience) {
        String answer = next(System.nanoTime() + patience.toNanos());
        granted = answer.equals("ours");
        rival = answer.startsWith(TAKEN) ? Holder.parse(answer.substring(TAKEN.length())) : null;
        if (!granted) {
            close();
        }
        return this;
    }

    boolean granted() {
        return granted;
    }

    Optional<Holder> rival() {
        return Optional.ofNullable(rival);
    }

    /** Returns the last words of ssh or of the shell. */
    String problem() {
        return problem;
    }

    void renew() {
        if (granted) {
            send("\n");
        }
    }

    /** True if the shell answers now. It has then lived without a break, and lives for another lease. */
    boolean confirm(Duration patience) {
        long deadlineNs = System.nanoTime() + patience.toNanos();
        String question = String.valueOf(++questions);
        if (granted) {
            send(question + "\n");
        }
        while (granted) {
            String answer = next(deadlineNs);
            if (answer.equals(question)) {
                return true;
            } else if (answer.equals(ENDED)) {
                close();
            }
        }
        return false;
    }

    @Override
    public synchronized void close() {
        granted = false;
        try {
            shell.getOutputStream().close();
        } catch (IOException e) {
            // The shell has ended already.
        }
        shell.descendants().forEach(ProcessHandle::destroy);
        shell.toHandle().destroy();
    }
}
