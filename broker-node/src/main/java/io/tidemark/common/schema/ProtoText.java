package io.tidemark.common.schema;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prepares the text of a Protobuf schema for Wire's parser. That parser has no limits of its own, and copies a comment
 * for each of its lines, so a text of 1 MB could hold a worker for long.
 */
final class ProtoText {
    private static final Pattern TOKEN = Pattern.compile(
            "(?<comment>//[^\\n]*+|/\\*.*?(?:\\*/|\\z))|\"(?:[^\"\\\\]|\\\\.)*+\"?|'(?:[^'\\\\]|\\\\.)*+'?|(?<word>[\\w.-]++)|[{}<>]",
            Pattern.DOTALL);

    private ProtoText() {}

    /** Returns the text without comments. Throws Undecodable if it has a long name or deep nesting. */
    static char[] bounded(String text) {
        char[] bare = text.toCharArray();
        int depth = 0;
        for (Matcher token = TOKEN.matcher(text); token.find(); ) {
            char first = text.charAt(token.start());
            if (token.start("comment") >= 0) {
                for (int at = token.start(); at < token.end(); at++) {
                    bare[at] = bare[at] == '\n' ? '\n' : ' ';
                }
            } else if (token.start("word") >= 0) {
                ProtoTypes.checked(token.group());
            } else if (first == '{' || first == '<') {
                Undecodable.unless(
                        ++depth <= ProtoTypes.MOST_SCOPES, "the schema cannot be parsed: it has more than 32 levels");
            } else if (first == '}' || first == '>') {
                depth--;
            }
        }
        return bare;
    }
}
