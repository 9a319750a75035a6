package io.tidemark.tool.check.rules;

import com.google.common.collect.Maps;
import io.tidemark.common.check.Finding;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.quorum.status.RackForecast;
import java.util.ArrayList;
import java.util.List;

/** Turns the forecast of {@code tidemark cluster racks} into findings, for a cluster whose brokers are in several racks. */
final class SiteRules {
    private SiteRules() {}

    static List<Finding> judge(Survey survey) {
        ClusterImage image = survey.image();
        if (image.racks().names().size() < 2) {
            return List.of();
        }
        // A controller that does not answer has a finding of its own.
        RackForecast forecast =
                RackForecast.of(image, image.topics().values(), Maps.toMap(survey.controllerIds(), any -> true));
        List<Finding> findings = new ArrayList<>();
        for (RackForecast.Row row : forecast.racks()) {
            String subject = "rack " + row.rack();
            if (row.risks().isEmpty()) {
                findings.add(Finding.ok(
                        "rack", subject, "If it is lost, " + row.lines().get(0) + "."));
            }
            row.risks().forEach(risk -> findings.add(finding(subject, risk)));
        }
        return findings;
    }

    private static Finding finding(String subject, RackForecast.Risk risk) {
        int remedy = risk.text().lastIndexOf("; ") + 2;
        return (risk.losesRecords() ? Finding.Level.DANGER : Finding.Level.WARNING)
                .of(
                        "rack",
                        subject,
                        "If it is lost, " + risk.text().substring(0, remedy - 2) + ".",
                        risk.losesRecords()
                                ? "Records that were acknowledged with acks=all would be gone."
                                : "Clients would wait until the rack is back, or an operator acts.",
                        Character.toUpperCase(risk.text().charAt(remedy))
                                + risk.text().substring(remedy + 1) + ".");
    }
}
