package io.tidemark.tool.secure;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Writes the systemd service and timer that renew a cluster's certificates (U7.8). */
final class RenewalTimer {
    private RenewalTimer() {}

    /**
     * Returns both units, each after a comment with its path.
     *
     * @param command the words that run {@code tidemark cluster} for this cluster, with absolute paths
     */
    static String text(String cluster, String user, List<String> command, Map<String, String> environment) {
        String unit = "tidemark-" + cluster.replaceAll("[^A-Za-z0-9_.-]", "_") + "-renew";
        String program =
                command.stream().map(word -> quoted(word).replace("$", "$$")).collect(Collectors.joining(" "));
        String variables = new TreeMap<>(environment)
                .entrySet().stream()
                        .map(variable -> "Environment=" + quoted(variable.getKey() + "=" + variable.getValue()) + "\n")
                        .collect(Collectors.joining());
        return """
                # /etc/systemd/system/%1$s.service
                [Unit]
                Description=Renews the certificates of the Tidemark cluster %2$s
                Wants=network-online.target
                After=network-online.target

                [Service]
                Type=oneshot
                # This user must reach the machines without an ssh agent.
                User=%3$s
                %4$sExecStart=%5$s secure rotate --due
                # The unit also fails if a certificate that it cannot renew expires soon, or if a port is open.
                ExecStart=%5$s secure status
                TimeoutStartSec=1h

                # /etc/systemd/system/%1$s.timer
                [Unit]
                Description=Renews the certificates of the Tidemark cluster %2$s daily

                [Timer]
                OnCalendar=*-*-* 10:00
                RandomizedDelaySec=1h
                Persistent=true

                [Install]
                WantedBy=timers.target
                """.formatted(unit, cluster.replace("%", "%%"), user, variables, program);
    }

    private static String quoted(String word) {
        return '"' + word.replace("\\", "\\\\").replace("\"", "\\\"").replace("%", "%%") + '"';
    }
}
