package io.tidemark.tool.apply;

import io.tidemark.model.metadata.Acl;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The steps that make a cluster match some files.
 *
 * @param steps by subject, as a reader wants them; they run by their {@link Step.Phase}
 * @param losses has the steps that can lose records, now or at a later failure. Each lists the topics whose present records
 *     it deletes, and no topic is in two lists
 * @param refusals a sentence for each reason why the plan must not run
 */
public record Plan(List<Step> steps, Map<Step, List<Erosion>> losses, List<String> refusals, List<String> notes) {
    /**
     * Says which of a topic's records would be deleted.
     *
     * @param any true if compaction or the deletion of the topic can reach every record
     * @param retentionMs those that are older go; negative for no limit, and {@code retentionBytes} likewise
     * @param tiered true if the disks have only a part of the topic
     */
    public record Erosion(String topic, boolean any, long retentionMs, long retentionBytes, boolean tiered) {
        static Erosion ofAll(String topic) {
            return new Erosion(topic, true, -1, -1, false);
        }
    }

    /** Returns the steps without the marks. */
    public List<Step> changes() {
        return steps.stream().filter(step -> !(step instanceof Step.Mark)).toList();
    }

    public <S extends Step> List<S> all(Class<S> type) {
        return steps.stream().filter(type::isInstance).map(type::cast).toList();
    }

    public <S extends Step> List<S> in(Step.Phase phase, Class<S> type) {
        return all(type).stream().filter(step -> step.phase() == phase).toList();
    }

    /** Returns these ACLs as the steps up to a phase leave them. */
    public Set<Acl> aclsAfter(Step.Phase last, Set<Acl> before) {
        Set<Acl> acls = new HashSet<>(before);
        for (Step.ChangeAcl step : all(Step.ChangeAcl.class)) {
            if (step.phase().compareTo(last) > 0) {
                continue;
            } else if (step.action() == Step.Action.ADD) {
                acls.add(step.acl());
            } else {
                acls.remove(step.acl());
            }
        }
        return acls;
    }
}
