package io.tidemark.conformance;

import java.io.Serializable;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.server.policy.AlterConfigPolicy.RequestMetadata;

/**
 * A call of the policy of {@link #TEST}. That policy notes its calls in a static list, which the test reads. The policy runs
 * in the process of the nodes, so the calls have to cross over.
 */
record PolicyCall(byte type, String name, Map<String, String> configs) implements Serializable {
    static final String TEST = "org.apache.kafka.clients.admin.AdminClientWithPoliciesIntegrationTest";

    /** Empties the list in the process of the nodes. */
    static List<PolicyCall> takeAll() {
        return ((List<?>) list().getAndSet(new ArrayList<>()))
                .stream()
                .map(RequestMetadata.class::cast)
                .map(call -> new PolicyCall(
                        call.resource().type().id(), call.resource().name(), new HashMap<>(call.configs())))
                .toList();
    }

    /** Makes the list in the process of the test fetch the new calls before each use. */
    static void follow(Nodes nodes) {
        List<RequestMetadata> calls = new ArrayList<>();
        list().set(Proxy.newProxyInstance(null, new Class<?>[] {List.class}, (proxy, method, arguments) -> {
            for (PolicyCall call : nodes.takePolicyCalls()) {
                calls.add(new RequestMetadata(
                        new ConfigResource(ConfigResource.Type.forId(call.type), call.name), call.configs));
            }
            return method.invoke(calls, arguments);
        }));
    }

    private static VarHandle list() {
        try {
            Class<?> test = Class.forName(TEST);
            return MethodHandles.privateLookupIn(test, MethodHandles.lookup())
                    .findStaticVarHandle(test, "validations", List.class);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
