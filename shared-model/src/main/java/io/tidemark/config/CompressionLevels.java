package io.tidemark.config;

/**
 * How hard a broker compresses batches whose topic asks for another compression than their producer used: the levels of
 * each codec, with Kafka's meaning ({@code compression.gzip.level} and the others).
 */
public record CompressionLevels(int gzip, int lz4, int zstd) {
    /** Kafka's defaults. */
    public static final CompressionLevels DEFAULTS =
            new CompressionLevels(standard("gzip"), standard("lz4"), standard("zstd"));

    /** Brokers accept 0 as their level of gzip, which Kafka's compressor refuses. It counts as the lowest level, 1. */
    public CompressionLevels {
        gzip = gzip == 0 ? 1 : gzip;
    }

    static CompressionLevels read(ConfigReader reader) {
        return new CompressionLevels(
                reader.integer("compression.gzip.level"),
                reader.integer("compression.lz4.level"),
                reader.integer("compression.zstd.level"));
    }

    private static int standard(String codec) {
        return Integer.parseInt(Keys.get("compression." + codec + ".level").standard());
    }
}
