package io.tidemark.junit;

import java.lang.reflect.Constructor;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * The JUnit extension behind {@link Tidemark}. It starts and closes the cluster of a test class, injects it as a
 * parameter, and brings its brokers back between tests. A nested class without the annotation shares the cluster of its
 * outer class.
 */
final class TidemarkExtension
        implements InvocationInterceptor,
                BeforeAllCallback,
                BeforeEachCallback,
                AfterEachCallback,
                AfterAllCallback,
                ParameterResolver {
    private static final ExtensionContext.Namespace CLUSTERS = ExtensionContext.Namespace.create(Tidemark.class);

    /** @param before the earlier value of the system property, or null */
    private record Running(TidemarkCluster cluster, String property, String before) {}

    @Override
    public <T> T interceptTestClassConstructor(
            Invocation<T> invocation, ReflectiveInvocationContext<Constructor<T>> constructor, ExtensionContext context)
            throws Throwable {
        cluster(context);
        return invocation.proceed();
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        cluster(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        reachable(context).forEach(cluster -> cluster.call("recover"));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (context.getExecutionException()
                .filter(failure -> !(failure instanceof org.opentest4j.TestAbortedException))
                .isPresent()) {
            System.err.println("The cluster's history until " + context.getDisplayName() + " failed:\n"
                    + cluster(context).history());
        }
        reachable(context).forEach(cluster -> cluster.call("endTest"));
    }

    @Override
    public void afterAll(ExtensionContext context) {
        Running running = context.getStore(CLUSTERS).remove(context.getUniqueId(), Running.class);
        if (running == null) {
            return;
        }
        if (running.before() != null) {
            System.setProperty(running.property(), running.before());
        } else if (!running.property().isEmpty()) {
            System.clearProperty(running.property());
        }
        running.cluster().call("close");
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TidemarkCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return cluster(context);
    }

    /** Starts the cluster at its first use: with one instance for all tests, a constructor runs before {@link #beforeAll}. */
    @SuppressWarnings("deprecation") // Applications bring JUnit 5 or 6, and only 6 has computeIfAbsent.
    private static TidemarkCluster cluster(ExtensionContext context) {
        Optional<Tidemark> wanted = AnnotationSupport.findAnnotation(context.getElement(), Tidemark.class);
        if (wanted.isEmpty()) {
            return cluster(context.getParent().orElseThrow());
        }
        return context.getStore(CLUSTERS)
                .getOrComputeIfAbsent(context.getUniqueId(), absent -> start(wanted.get()), Running.class)
                .cluster();
    }

    /** A nested class with a cluster of its own can also use those of the classes around it. */
    private static Stream<TidemarkCluster> reachable(ExtensionContext test) {
        return Stream.iterate(
                        test, Objects::nonNull, context -> context.getParent().orElse(null))
                .filter(context -> AnnotationSupport.isAnnotated(context.getElement(), Tidemark.class))
                .map(TidemarkExtension::cluster);
    }

    private static Running start(Tidemark wanted) {
        TidemarkCluster cluster = new TidemarkCluster(ServerProcess.shared(), wanted);
        String property = wanted.bootstrapProperty();
        return new Running(
                cluster,
                property,
                property.isEmpty() ? null : System.setProperty(property, cluster.bootstrapServers()));
    }
}
