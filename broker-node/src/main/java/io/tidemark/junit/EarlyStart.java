package io.tidemark.junit;

import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/** Starts the child JVM as soon as JUnit knows that a test will need it. JUnit finds this class as a service. */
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
