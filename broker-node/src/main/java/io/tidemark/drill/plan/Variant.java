package io.tidemark.drill.plan;

import io.tidemark.common.yaml.YamlNode;
import io.tidemark.config.SavedText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** Completes a drill file that says {@code like: NAME} with the fields of that drill, which lies in the same folder. */
final class Variant {
    static final String LIKE = "like";

    private Variant() {}

    /**
     * Returns the fields of a file, and for a variant also those of its model. A field of the variant replaces that of
     * the model; the fields of {@code cluster} do so one by one.
     */
    static YamlNode complete(String file, YamlNode root) {
        Map<String, YamlNode> own = root.fields();
        YamlNode like = own.remove(LIKE);
        if (like == null) {
            return root;
        }
        DrillReader.required(root, own, "name");
        Map<String, YamlNode> all = model(Path.of(file), like).fields();
        if (all.containsKey(LIKE)) {
            throw like.wrong("the drill " + like.text() + " is itself like another one; name that one");
        }
        if (own.containsKey("cluster") && all.containsKey("cluster")) {
            Map<String, YamlNode> cluster =
                    new LinkedHashMap<>(all.get("cluster").fields());
            cluster.putAll(own.get("cluster").fields());
            own.put("cluster", own.get("cluster").withFields(cluster));
        }
        all.putAll(own);
        return root.withFields(all);
    }

    private static YamlNode model(Path variant, YamlNode like) {
        Path file = variant.resolveSibling(DrillReader.name(like) + ".yaml");
        try {
            return YamlNode.parse(file.toString(), SavedText.read(file));
        } catch (IOException e) {
            throw like.wrong("the drill " + like.text() + " must lie beside this one, but " + file + " cannot be read");
        }
    }
}
