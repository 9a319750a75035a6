package io.tidemark.junit;

import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Starts the clusters' child JVM as soon as the test plan shows a class with {@link Tidemark}, so that its start
 * overlaps with earlier tests. JUnit finds this listener as a service.
 */
public final class EarlyStart implements TestExecutionListener {
    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        long classes = plan.countTestIdentifiers(test -> test.getSource().orElse(null) instanceof ClassSource source
                && AnnotationSupport.isAnnotated(source.getJavaClass(), Tidemark.class));
        if (classes > 0) {
            ServerProcess.shared();
        }
    }
}
