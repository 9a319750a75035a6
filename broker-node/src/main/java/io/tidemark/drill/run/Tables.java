package io.tidemark.drill.run;

import io.tidemark.drill.judge.Findings;
import io.tidemark.drill.plan.Step;
import io.tidemark.drill.plan.WorkloadPlan;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Holds a drill's workloads on compacted topics, one {@link Table} each, and passes the drill's steps to them. */
final class Tables {
    private final Map<String, Table> byName = new LinkedHashMap<>();

    Tables(String bootstrap, WorkloadPlan workload) {
        workload.tables().forEach(plan -> byName.put(plan.name(), new Table(bootstrap, plan)));
    }

    void start() {
        byName.values().forEach(Table::start);
    }

    /** Carries out a step, and returns the work that undoes it: none. */
    Runnable run(Step step, Admins admins, Consumer<String> tell) {
        tell.accept(step.words());
        Table table = byName.get(step.argument("table"));
        switch (step.action()) {
            case FILL_TABLE -> table.fill();
            case ERASE_TABLE -> table.erase();
            case READ_TABLE -> table.read(admins);
            default -> throw new IllegalStateException(step.words() + " does not apply to a table");
        }
        tell.accept("done: " + step.action().key());
        return () -> {};
    }

    /** Takes all measures of tables; none if the drill has no table. */
    Findings judge(Admins admins) {
        Findings findings = new Findings();
        byName.values().forEach(table -> table.judge(admins, findings));
        return findings;
    }

    void stop() {
        byName.values().forEach(Table::stop);
    }
}
