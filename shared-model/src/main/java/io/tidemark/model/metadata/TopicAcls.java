package io.tidemark.model.metadata;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the ACLs of a topic, so that its records keep their protection when they get another name (U3.9). */
public final class TopicAcls {
    /** By the name or prefix in them. */
    private final Map<String, List<Acl>> acls;

    public TopicAcls(Collection<Acl> all) {
        acls = all.stream().filter(acl -> acl.resourceType() == Acl.TOPIC).collect(Collectors.groupingBy(Acl::name));
    }

    /** Returns the ACLs that apply to this topic. */
    public List<Acl> of(String topic) {
        return Stream.concat(
                        Stream.of(Acl.WILDCARD),
                        IntStream.rangeClosed(1, topic.length()).mapToObj(length -> topic.substring(0, length)))
                .flatMap(name -> acls.getOrDefault(name, List.of()).stream())
                .filter(acl -> acl.appliesTo(topic))
                .toList();
    }

    /** Returns an ACL of the topic for each of these entries that does not apply to it yet. */
    public List<Acl> missingAt(String topic, Collection<Acl> entries) {
        Set<Acl> present =
                of(topic).stream().map(acl -> acl.on(Acl.LITERAL, topic)).collect(Collectors.toSet());
        return entries.stream()
                .map(acl -> acl.on(Acl.LITERAL, topic))
                .distinct()
                .filter(acl -> !present.contains(acl))
                .toList();
    }

    /**
     * Returns the ACLs that a restored topic needs: the denials among its former ACLs. A name without any ACL gets the
     * grants too, if it may be open to everyone otherwise.
     */
    public List<Acl> keptBy(String topic, Collection<Acl> former, boolean openWithoutAcls) {
        boolean open = openWithoutAcls && of(topic).isEmpty();
        return missingAt(
                topic, former.stream().filter(acl -> open || acl.denies()).toList());
    }
}
