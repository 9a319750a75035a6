package io.tidemark.drill.bench;

import io.tidemark.drill.Servers;

/** A benchmark that compares the servers' CPU time per gigabyte with 100 and with 1,000 busy connections. */
record ManyConnections(String bootstrap, Servers servers) {
    private static final String TOPIC = "bench-connections";
    private static final int FEW_PAIRS = 50;
    private static final int MANY_PAIRS = 500;

    void run(long warmUp, long measured, Figures figures) {
        new ManyPartitions(bootstrap).run(TOPIC, MANY_PAIRS);
        double few = cpuSecondsPerGb(FEW_PAIRS, warmUp, measured);
        figures.add(Figure.CONNECTIONS_100_CPU, few);
        double many = cpuSecondsPerGb(MANY_PAIRS, warmUp / 4, measured);
        figures.add(Figure.CONNECTIONS_1000_CPU, many);
        figures.add(Figure.CONNECTIONS_RATIO, many / few);
    }

    private double cpuSecondsPerGb(int pairs, long warmUp, long measured) {
        try (ClientPairs clients = new ClientPairs(bootstrap, TOPIC, pairs)) {
            clients.move(warmUp);
            double before = servers.cpuSeconds();
            long bytes = clients.move(measured);
            return (servers.cpuSeconds() - before) / (bytes / 1e9);
        }
    }
}
