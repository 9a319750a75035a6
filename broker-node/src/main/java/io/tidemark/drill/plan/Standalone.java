package io.tidemark.drill.plan;

import io.tidemark.common.yaml.YamlNode;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Says what a drill can do with {@code cluster.standalone}, the single node of {@code tidemark standalone}. */
final class Standalone {
    static final Layout LAYOUT = new Layout(List.of(1), List.of(1), Map.of());

    private static final Set<String> FIELDS = Set.of("standalone", "settings", "file-system", "topics");
    private static final Set<Action> ACTIONS = EnumSet.of(
            Action.KILL,
            Action.STOP,
            Action.START,
            Action.RESTART,
            Action.PAUSE,
            Action.RESUME,
            Action.CUT_POWER,
            Action.CONFIGURE,
            Action.NOTE,
            Action.AWAIT);

    private Standalone() {}

    /** True if the cluster asks for that node. Throws FileMistake if it also has fields that need an inventory. */
    static boolean isAskedFor(YamlNode cluster) {
        YamlNode flag = cluster.fields().get("standalone");
        if (flag == null || !flag.flag()) {
            return false;
        }
        cluster.fields(FIELDS);
        return true;
    }

    static Optional<String> problem(Drill drill) {
        if (!drill.cluster().layout().isStandalone()) {
            return Optional.empty();
        } else if (drill.source().isPresent() || drill.tier().isPresent()) {
            return Optional.of("a drill with a source or a tier cannot have cluster.standalone");
        }
        return drill.steps().stream()
                .map(Step::action)
                .filter(action -> !ACTIONS.contains(action)
                        && !action.isForProcessor()
                        && !action.isForTable()
                        && !action.isForApplication())
                .findFirst()
                .map(action -> action.key() + " is not possible with cluster.standalone");
    }
}
