package io.tidemark.conformance;

import java.io.File;
import java.io.Serializable;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The cluster of one test, as the tests' process operates it. The nodes run in another process, since their libraries are
 * of another version than the tests' own: only types of Java and of this folder cross over. Nodes are named by their ids.
 */
interface Nodes {
    /** The server property with which a test asks for tiered storage. */
    String TIERED = "remote.log.storage.system.enable";

    /**
     * The cluster that a test asks for.
     *
     * @param listener the brokers' only listener
     * @param protocol the security protocol of that listener
     * @param properties of every server
     * @param perServer further properties of single servers
     */
    record Spec(
            Collection<Integer> controllers,
            Collection<Integer> brokers,
            int disksPerBroker,
            String listener,
            String protocol,
            Map<String, String> properties,
            Map<Integer, Map<String, String>> perServer)
            implements Serializable {}

    /** The metadata that a broker acts on; topics by name. */
    record Metadata(long tip, Set<Integer> active, Set<Integer> fenced, Map<String, Topic> topics)
            implements Serializable {}

    /** Its id is in two halves. */
    record Topic(long idHigh, long idLow, List<Partition> partitions) implements Serializable {}

    record Partition(int leader, int leaderEpoch, int partitionEpoch, List<Integer> isr) implements Serializable {}

    /** An ACL with Kafka's codes. */
    record Acl(
            byte resourceType,
            String name,
            byte patternType,
            String principal,
            String host,
            byte operation,
            byte permission)
            implements Serializable {}

    /** Tidemark does not accept the properties of the test's servers. */
    final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        RefusedException(List<String> problems) {
            super(String.join("; ", problems));
        }
    }

    /** Returns when all brokers are ready. */
    void start();

    /** Stops all nodes and removes their directories. */
    void stop();

    /** Does nothing if the broker runs. */
    void startBroker(int id);

    /** Stops the broker in order; does nothing if it is down. */
    void stopBroker(int id);

    String clusterId();

    /** Returns the calls that the policy of a test has noted since the last time. */
    List<PolicyCall> takePolicyCalls();

    /** The errors that would have ended a node's process. */
    List<String> fatal();

    /** The port of every broker that was ever started; a broker keeps its port. */
    Map<Integer, Integer> ports();

    /** The metadata of each running broker. */
    Map<Integer, Metadata> metadata();

    /** Returns the ACLs that a running broker knows. */
    List<Acl> acls(int broker);

    /** Creates an ACL at the controllers, as an operator does. */
    void createAcl(Acl acl);

    /** Deletes the ACLs that fit a filter, whose texts may be null. */
    void deleteAcls(Acl filter);

    List<File> directories(int id);

    /** The properties that a broker of Kafka's would have been given. */
    Map<String, String> kafkaProperties(int id);
}
