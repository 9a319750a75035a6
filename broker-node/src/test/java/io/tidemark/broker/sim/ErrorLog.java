package io.tidemark.broker.sim;

import java.util.function.Consumer;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.apache.logging.log4j.core.config.Property;

/**
 * Collects the errors that brokers log, each of which is a bug unless a disk was at fault. Suppresses the rest of the
 * log.
 */
final class ErrorLog implements AutoCloseable {
    private static final String PRODUCT = "io.tidemark";

    private final LoggerContext context = (LoggerContext) LogManager.getContext(false);
    /** The logger settings that this object replaces; null if there were none. */
    private final LoggerConfig replaced;

    /** Each thread runs its own simulation. The threads of its tools inherit the listener. */
    private final InheritableThreadLocal<Consumer<LogEvent>> listener = new InheritableThreadLocal<>();

    private final AbstractAppender appender =
            new AbstractAppender("simulation", null, null, false, Property.EMPTY_ARRAY) {
                @Override
                public void append(LogEvent event) {
                    if (event.getLevel().isMoreSpecificThan(Level.ERROR) && listener.get() != null) {
                        listener.get().accept(event);
                    }
                }
            };

    ErrorLog() {
        appender.start();
        LoggerConfig product = new LoggerConfig(PRODUCT, Level.ERROR, false);
        product.addAppender(appender, null, null);
        replaced = context.getConfiguration().getLoggers().get(PRODUCT);
        context.getConfiguration().removeLogger(PRODUCT);
        context.getConfiguration().addLogger(PRODUCT, product);
        context.updateLoggers();
    }

    /** Returns the simulation of that seed, and reports the errors of its brokers to it. */
    Simulation watch(long seed) {
        Simulation simulation = new Simulation(seed);
        watch(simulation);
        return simulation;
    }

    Simulation watch(Schedule schedule) {
        Simulation simulation = new Simulation(schedule);
        watch(simulation);
        return simulation;
    }

    /** Must be called on the thread that will run the simulation. */
    void watch(Simulation simulation) {
        listener.set(event -> (simulation.mirrors() == null ? simulation : simulation.mirrors().running)
                .checks()
                .errorLogged(event.getMessage().getFormattedMessage(), event.getThrown()));
    }

    @Override
    public void close() {
        context.getConfiguration().removeLogger(PRODUCT);
        if (replaced != null) {
            context.getConfiguration().addLogger(PRODUCT, replaced);
        }
        context.updateLoggers();
    }
}
