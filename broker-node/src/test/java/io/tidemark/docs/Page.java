package io.tidemark.docs;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.node.Code;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Heading;
import org.commonmark.node.Image;
import org.commonmark.node.IndentedCodeBlock;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;

/** A parsed Markdown file. */
public record Page(Path file, Node document) {
    private static final Parser PARSER =
            Parser.builder().extensions(List.of(TablesExtension.create())).build();

    private static final String PROMPT = "$ ";

    /** A command that a page shows after a prompt, with the output that it shows below. */
    public record Example(String command, String output) {}

    public static Page read(Path file) {
        return new Page(file, PARSER.parse(Tree.read(file)));
    }

    /** Returns the destinations of links and images as they are written, except for those on other sites. */
    List<String> links() {
        List<String> links = new ArrayList<>();
        for (Node node : below(document)) {
            if (node instanceof Link link) {
                links.add(link.getDestination());
            } else if (node instanceof Image image) {
                links.add(image.getDestination());
            }
        }
        links.removeIf(link -> link.matches("[a-z]+:.*"));
        return links;
    }

    /** Returns the anchors that GitHub gives to the headings. */
    Set<String> anchors() {
        Set<String> anchors = new HashSet<>();
        for (Node node : below(document)) {
            if (node instanceof Heading) {
                String plain = text(node)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                        .replace(' ', '-');
                String anchor = plain;
                for (int repetition = 1; !anchors.add(anchor); repetition++) {
                    anchor = plain + "-" + repetition;
                }
            }
        }
        return anchors;
    }

    /** Returns the lines of the indented code between this heading and the next one, without comments. */
    public List<String> commandsUnder(String heading) {
        List<String> commands = new ArrayList<>();
        boolean inside = false;
        for (Node node : below(document)) {
            if (node instanceof Heading) {
                inside = text(node).equals(heading);
            } else if (inside && node instanceof IndentedCodeBlock block) {
                block.getLiteral()
                        .lines()
                        .map(line -> line.replaceFirst("\\s+# .*", ""))
                        .filter(line -> !line.isBlank())
                        .forEach(commands::add);
            }
        }
        return commands;
    }

    /** Returns the commands and outputs of all code blocks that begin with a prompt. */
    public List<Example> examples() {
        List<Example> examples = new ArrayList<>();
        for (String block : blocks()) {
            if (block.startsWith(PROMPT)) {
                for (String example : block.substring(PROMPT.length()).split("(?m)^\\$ ", -1)) {
                    String[] parts = example.split("\n", 2);
                    examples.add(new Example(parts[0], parts[1]));
                }
            }
        }
        return examples;
    }

    /** Returns all inline code and all lines of code blocks, except for the output of {@link #examples}. */
    List<String> code() {
        List<String> code = new ArrayList<>();
        for (Node node : below(document)) {
            if (node instanceof Code inline) {
                code.add(inline.getLiteral());
            }
        }
        blocks().stream()
                .filter(block -> !block.startsWith(PROMPT))
                .flatMap(String::lines)
                .forEach(code::add);
        examples().forEach(example -> code.add(example.command()));
        return code;
    }

    /** Returns the text of each code block. A line that ends in a backslash is joined to the next. */
    private List<String> blocks() {
        List<String> blocks = new ArrayList<>();
        for (Node node : below(document)) {
            if (node instanceof IndentedCodeBlock block) {
                blocks.add(block.getLiteral());
            } else if (node instanceof FencedCodeBlock block) {
                blocks.add(block.getLiteral());
            }
        }
        blocks.replaceAll(block -> block.replaceAll("\\\\\n *", ""));
        return blocks;
    }

    private static String text(Node parent) {
        StringBuilder text = new StringBuilder();
        for (Node node : below(parent)) {
            if (node instanceof Text words) {
                text.append(words.getLiteral());
            } else if (node instanceof Code code) {
                text.append(code.getLiteral());
            }
        }
        return text.toString();
    }

    /** Returns all descendants in the order of the text. */
    private static List<Node> below(Node parent) {
        List<Node> nodes = new ArrayList<>();
        for (Node child = parent.getFirstChild(); child != null; child = child.getNext()) {
            nodes.add(child);
            nodes.addAll(below(child));
        }
        return nodes;
    }
}
