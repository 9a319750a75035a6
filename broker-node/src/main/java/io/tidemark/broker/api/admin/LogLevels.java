package io.tidemark.broker.api.admin;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.Configuration;
import org.apache.logging.log4j.core.config.Configurator;

/** Shows and changes the levels of this process's loggers. A change lasts until the process ends, as in Kafka. */
public final class LogLevels {
    public static final String ROOT = "root";

    private static final List<String> LEVELS = List.of("OFF", "FATAL", "ERROR", "WARN", "INFO", "DEBUG", "TRACE");

    /** The level that each changed logger had in the log configuration, if it had one. Guarded by the class. */
    private static final Map<String, Optional<Level>> CONFIGURED = new HashMap<>();

    private LogLevels() {}

    /** Returns the levels of all loggers and of their packages, by name. */
    static synchronized Map<String, String> all() {
        LoggerContext context = LoggerContext.getContext(false);
        Configuration configuration = context.getConfiguration();
        Set<String> names = new HashSet<>(configuration.getLoggers().keySet());
        context.getLoggers().forEach(logger -> names.add(logger.getName()));
        Map<String, String> levels = new TreeMap<>();
        levels.put(ROOT, configuration.getRootLogger().getLevel().name());
        for (String logger : names) {
            for (int end = logger.length(); end > 0; end = logger.lastIndexOf('.', end - 1)) {
                levels.computeIfAbsent(
                        logger.substring(0, end),
                        name -> configuration.getLoggerConfig(name).getLevel().name());
            }
        }
        return levels;
    }

    /** Returns why that text is no level; empty if it is one. */
    public static Optional<String> problem(String level) {
        return LEVELS.contains(level.toUpperCase(Locale.ROOT))
                ? Optional.empty()
                : Optional.of("'" + level + "' is no log level; use one of " + String.join(", ", LEVELS));
    }

    /** Also applies to the loggers below {@code name} that have no level of their own. */
    public static synchronized void set(String name, String level) {
        String logger = name.equals(ROOT) ? "" : name;
        CONFIGURED.computeIfAbsent(
                logger,
                first -> Optional.ofNullable(LoggerContext.getContext(false)
                                .getConfiguration()
                                .getLoggers()
                                .get(logger))
                        .map(own -> own.getLevel()));
        Configurator.setLevel(logger, Level.valueOf(level));
    }

    /** Sets a level unless the log configuration has one for this logger. */
    public static synchronized void setUnlessConfigured(String logger, String level) {
        if (!LoggerContext.getContext(false).getConfiguration().getLoggers().containsKey(logger)) {
            Configurator.setLevel(logger, Level.valueOf(level));
        }
    }

    /** Undoes {@link #set}. */
    static synchronized void reset(String logger) {
        if (CONFIGURED.containsKey(logger)) {
            LoggerContext context = LoggerContext.getContext(false);
            CONFIGURED
                    .remove(logger)
                    .ifPresentOrElse(
                            level -> Configurator.setLevel(logger, level),
                            () -> context.getConfiguration().removeLogger(logger));
            context.updateLoggers();
        }
    }
}
