package io.tidemark.released;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Finds main classes that Java can start, with the commands and flags that their parsers accept. */
final class Mains {
    private Mains() {}

    /** Leaves out a name that is no such class. */
    static Offer of(Collection<String> names, ClassLoader loader) {
        Offer offer = new Offer();
        for (String name : names) {
            try {
                Class<?> type = Class.forName(name, false, loader);
                if (Modifier.isStatic(type.getMethod("main", String[].class).getModifiers())) {
                    offer.add(name, "main", List.of());
                    Class<?> program = programOf(type, loader);
                    if (program.isAnnotationPresent(CommandLine.Command.class)) {
                        addFlags(offer, name, "main", new CommandLine(program, Mains::create).getCommandSpec());
                    }
                }
            } catch (ClassNotFoundException | NoSuchMethodException e) {
                // The comparison with the release names the class.
            }
        }
        return offer;
    }

    /** Follows a main class that has no parser of its own to the program that it starts. */
    private static Class<?> programOf(Class<?> type, ClassLoader loader) throws ClassNotFoundException {
        if (type.isAnnotationPresent(CommandLine.Command.class)) {
            return type;
        }
        List<String> started = new ClassFileImporter()
                .importClass(type).getMethodCallsFromSelf().stream()
                        .filter(call -> call.getOrigin().getName().equals("main")
                                && call.getName().matches("main|run"))
                        .map(call -> call.getTargetOwner().getName())
                        .filter(name -> !name.equals(type.getName()))
                        .toList();
        return started.size() == 1 ? programOf(Class.forName(started.get(0), false, loader), loader) : type;
    }

    private static void addFlags(Offer offer, String heading, String command, CommandSpec parser) {
        List<String> flags = new ArrayList<>();
        for (OptionSpec option : parser.options()) {
            for (String name : option.names()) {
                flags.add(option.arity().max() == 0 ? name : name + "=VALUE");
                if (option.completionCandidates() != null) {
                    option.completionCandidates().forEach(choice -> flags.add(name + "=" + choice));
                }
            }
        }
        offer.add(heading, command, flags);
        parser.subcommands()
                .forEach((name, inner) -> addFlags(offer, heading, command + " " + name, inner.getCommandSpec()));
    }

    /** The programs get their streams as arguments, and do not use them before they run. */
    private static <T> T create(Class<T> type) throws Exception {
        if (!type.isAnnotationPresent(CommandLine.Command.class)) {
            return CommandLine.defaultFactory().create(type);
        }
        Constructor<?> constructor = type.getDeclaredConstructors()[0];
        constructor.setAccessible(true);
        return type.cast(constructor.newInstance(Stream.of(constructor.getParameterTypes())
                .map(parameter -> parameter == boolean.class ? (Object) false : null)
                .toArray()));
    }
}
