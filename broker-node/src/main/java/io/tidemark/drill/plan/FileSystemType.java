package io.tidemark.drill.plan;

import io.tidemark.common.yaml.YamlNode;
import java.util.Arrays;
import java.util.Locale;

/** The file system of the disks in a drill that cuts the power. */
public enum FileSystemType {
    EXT4,
    XFS,
    BTRFS;

    /** Returns the name that drill files and {@code mount} use. */
    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    static FileSystemType read(YamlNode node) {
        return Arrays.stream(values())
                .filter(type -> type.key().equals(node.text()))
                .findFirst()
                .orElseThrow(() -> node.wrong("it must be one of: ext4, xfs, btrfs"));
    }
}
