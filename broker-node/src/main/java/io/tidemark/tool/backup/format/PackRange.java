package io.tidemark.tool.backup.format;

/**
 * A range of bytes in a pack, with consecutive blocks of one partition. The stored format calls it a piece.
 *
 * @param pack the number of the pack
 * @param first the first offset
 * @param end the offset after the last one; the blocks may go on beyond it, after a divergence (W6)
 */
public record PackRange(int pack, int position, int length, long first, long end) {}
