package io.tidemark.docs;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Collects the strings of Java sources, so that a test can check the commands that they name. A concatenation is one
 * string, with VALUE in place of each part that is computed.
 */
final class Messages extends TreeScanner<Void, Void> {
    /** The methods that word a command, and the words that they put before their arguments. */
    private static final Map<String, String> HINTS =
            Map.of("OwnCommand.of", "tidemark ", "ClusterCommand.of", "tidemark cluster ");

    /** A command ends at a quote or a punctuation mark. One whose name is computed cannot be checked. */
    private static final Pattern COMMAND = Pattern.compile("(?<![\\w.-])tidemark (?!VALUE)[^'`\";:,()|\n]*");

    private final List<String> found = new ArrayList<>();

    private Messages() {}

    static List<String> of(List<Path> sources) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            Messages messages = new Messages();
            messages.scan(task.parse(), null);
            return messages.found;
        }
    }

    static Stream<String> commandsIn(String message) {
        return COMMAND.matcher(message).results().map(MatchResult::group);
    }

    @Override
    public Void visitLiteral(LiteralTree literal, Void unused) {
        found.add(text(literal));
        return null;
    }

    @Override
    public Void visitBinary(BinaryTree operation, Void unused) {
        found.add(text(operation));
        return null;
    }

    @Override
    public Void visitMethodInvocation(MethodInvocationTree call, Void unused) {
        String start = HINTS.get(call.getMethodSelect().toString());
        if (start == null) {
            return super.visitMethodInvocation(call, null);
        }
        found.add(call.getArguments().stream().map(this::text).collect(Collectors.joining(" ", start, "")));
        return null;
    }

    /** Returns the text of an expression, and collects the strings inside its computed parts. */
    private String text(ExpressionTree expression) {
        if (expression instanceof LiteralTree literal) {
            return String.valueOf(literal.getValue());
        } else if (expression instanceof BinaryTree operation) {
            return text(operation.getLeftOperand()) + text(operation.getRightOperand());
        }
        scan(expression, null);
        return "VALUE";
    }
}
