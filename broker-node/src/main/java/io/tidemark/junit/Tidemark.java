package io.tidemark.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Starts a new cluster for a test class. Constructors and methods receive it as a parameter of the type {@link
 * TidemarkCluster}. After each test, waiting faults are dropped; before the next one, all brokers are back in service. Topics
 * and records stay.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(TidemarkExtension.class)
public @interface Tidemark {
    /** The brokers have the ids 1, 2 and so on. Topics have up to three replicas. */
    int brokers() default 1;

    /** Each is {@code NAME[:PARTITIONS][ KEY=VALUE]...}, such as {@code "orders:6"} or {@code "prices cleanup.policy=compact"}. */
    String[] topics() default {};

    /** Settings of all nodes, as {@code KEY=VALUE}. */
    String[] settings() default {};

    /** A system property that has the brokers' addresses while the class runs, such as {@code spring.kafka.bootstrap-servers}. */
    String bootstrapProperty() default "";
}
