package io.tidemark.tool.backup.format;

import java.util.Map;

/**
 * The first section of a catalog's file. It suffices to list backups and to find the files that they need.
 *
 * @param parent the id of the catalog whose pieces this one builds on; empty if it lists all
 * @param packs the numbers of the packs with the pieces that this file lists, by the run that wrote them
 */
public record Head(Summary summary, String parent, Map<String, int[]> packs) {}
