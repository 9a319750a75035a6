package io.tidemark.ecosystem;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;

/** Follows a file of lines "KEY VALUE" and sends each as a record. Its offset is the place in the file. */
public final class LineSource extends SourceConnector {
    private Map<String, String> settings;

    @Override
    public void start(Map<String, String> given) {
        settings = given;
    }

    @Override
    public ExactlyOnceSupport exactlyOnceSupport(Map<String, String> given) {
        return ExactlyOnceSupport.SUPPORTED;
    }

    @Override
    public Class<? extends Task> taskClass() {
        return Reader.class;
    }

    @Override
    public List<Map<String, String>> taskConfigs(int maximum) {
        return List.of(settings);
    }

    @Override
    public void stop() {}

    @Override
    public ConfigDef config() {
        return Lines.CONFIG;
    }

    @Override
    public String version() {
        return "1";
    }

    public static final class Reader extends SourceTask {
        private static final Map<String, String> PARTITION = Map.of("file", "0");
        private static final String PLACE = "place";
        private static final int AT_ONCE = 1_000;

        private final CountDownLatch stopped = new CountDownLatch(1);
        private RandomAccessFile file;
        private String topic;

        @Override
        public void start(Map<String, String> settings) {
            topic = settings.get(Lines.TOPIC);
            Map<String, Object> offset = context.offsetStorageReader().offset(PARTITION);
            try {
                file = new RandomAccessFile(settings.get(Lines.FILE), "r");
                file.seek(offset == null ? 0 : (Long) offset.get(PLACE));
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }

        /** Null if there is nothing new for a moment. */
        @Override
        public List<SourceRecord> poll() throws InterruptedException {
            List<SourceRecord> records = new ArrayList<>();
            try {
                while (records.size() < AT_ONCE && file.getFilePointer() < file.length()) {
                    String[] words = file.readLine().split(" ");
                    Map<String, Long> offset = Map.of(PLACE, file.getFilePointer());
                    records.add(new SourceRecord(
                            PARTITION,
                            offset,
                            topic,
                            null,
                            Schema.STRING_SCHEMA,
                            words[0],
                            Schema.STRING_SCHEMA,
                            words[1]));
                }
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
            if (records.isEmpty()) {
                stopped.await(100, TimeUnit.MILLISECONDS);
                return null;
            }
            return records;
        }

        @Override
        public void stop() {
            stopped.countDown();
        }

        @Override
        public String version() {
            return "1";
        }
    }
}
