package io.tidemark.broker.clients;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Collects outcomes, and prints them as a Markdown table with a column for each client and a row for each feature. */
final class ClientTable {
    private final Set<String> features = new LinkedHashSet<>();
    private final Map<String, Map<String, Outcome>> byClient = new LinkedHashMap<>();

    void put(RealClient client, String feature, Outcome outcome) {
        features.add(feature);
        byClient.computeIfAbsent(client.name(), name -> new LinkedHashMap<>()).put(feature, outcome);
    }

    List<Map.Entry<String, Outcome>> failures(RealClient client) {
        return byClient.get(client.name()).entrySet().stream()
                .filter(row -> row.getValue().kind() == Outcome.Kind.FAILED)
                .toList();
    }

    @Override
    public String toString() {
        StringBuilder table = new StringBuilder("| |");
        byClient.keySet().forEach(name -> table.append(' ').append(name).append(" |"));
        table.append("\n| --- |").append(" --- |".repeat(byClient.size())).append('\n');
        for (String feature : features) {
            table.append("| ").append(feature).append(" |");
            for (Map<String, Outcome> outcomes : byClient.values()) {
                table.append(' ').append(cell(outcomes.get(feature))).append(" |");
            }
            table.append('\n');
        }
        return table.toString();
    }

    private static String cell(Outcome outcome) {
        if (outcome == null) {
            return "not run";
        }
        return switch (outcome.kind()) {
            case WORKS -> "works";
            case LACKS -> "not in the client: " + outcome.detail();
            case FAILED ->
                "**fails**: " + outcome.detail().lines().findFirst().orElse("").replace("|", "\\|");
        };
    }
}
