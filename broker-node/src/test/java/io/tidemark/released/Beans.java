package io.tidemark.released;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Reads the names and attributes of a node's MBeans, as jconsole does. */
final class Beans {
    private static final Set<String> NAMING = Set.of("type", "name");

    private Beans() {}

    /** @param process the id of the node's process */
    @SuppressWarnings("BanJNDI") // The address is that of a node which the test has started.
    static Offer of(String heading, String process) throws IOException, AttachNotSupportedException, JMException {
        VirtualMachine node = VirtualMachine.attach(process);
        try (JMXConnector connector =
                JMXConnectorFactory.connect(new JMXServiceURL(node.startLocalManagementAgent()))) {
            MBeanServerConnection server = connector.getMBeanServerConnection();
            Map<String, ObjectName> examples = new TreeMap<>();
            for (ObjectName bean : server.queryNames(null, null)) {
                if (bean.getDomain().matches("(kafka|tidemark).*")) {
                    examples.put(pattern(bean), bean);
                }
            }
            Offer offer = new Offer();
            for (Map.Entry<String, ObjectName> example : examples.entrySet()) {
                Stream<MBeanAttributeInfo> attributes =
                        Stream.of(server.getMBeanInfo(example.getValue()).getAttributes());
                offer.add(
                        heading,
                        example.getKey(),
                        attributes.map(MBeanAttributeInfo::getName).toList());
            }
            return offer;
        } finally {
            node.detach();
        }
    }

    /** Returns the name with a star for values such as the topic. */
    private static String pattern(ObjectName bean) {
        return new TreeMap<>(bean.getKeyPropertyList())
                .entrySet().stream()
                        .map(key -> key.getKey() + "=" + (NAMING.contains(key.getKey()) ? key.getValue() : "*"))
                        .collect(Collectors.joining(",", bean.getDomain() + ":", ""));
    }
}
