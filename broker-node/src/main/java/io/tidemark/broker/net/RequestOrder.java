package io.tidemark.broker.net;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.requests.AbstractRequest;

/**
 * Decides whether one request must wait for the answer to an earlier one of its connection (R4.60). Pipelined requests
 * run at the same time unless their {@link RequestScope}s and {@link RequestNames} show a dependency. Each call has one
 * instance. Not thread-safe.
 */
final class RequestOrder {
    private final AbstractRequest request;
    private final RequestScope scope;
    /** Null until names are compared, which pipelined requests of one kind rarely need. */
    private Map<RequestNames.Kind, RequestNames> names;

    RequestOrder(AbstractRequest request) {
        this.request = request;
        this.scope = RequestScope.of(request);
    }

    /** True if the earlier request may change something that this one depends on. */
    boolean dependsOn(RequestOrder earlier) {
        List<RequestScope.Subject> changes = earlier.scope.changes();
        for (int i = 0; i < changes.size(); i++) {
            RequestScope.Subject subject = changes.get(i);
            if (scope.needs().contains(subject) && names(subject.namedBy).overlaps(earlier.names(subject.namedBy))) {
                return true;
            }
        }
        return false;
    }

    private RequestNames names(RequestNames.Kind kind) {
        if (names == null) {
            names = new EnumMap<>(RequestNames.Kind.class);
        }
        return names.computeIfAbsent(kind, missing -> RequestNames.of(missing, request.data()));
    }
}
