package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.records.ProduceHandler;
import io.tidemark.broker.core.replica.Replica;
import org.apache.kafka.common.message.ProduceResponseData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
class DataPathClassesTest {
    @Test
    void classesAreFoundInFoldersAndJarsAndCanBeInitialized() {
        assertThat(DataPathClasses.load())
                .contains(
                        Replica.class.getName(),
                        ProduceHandler.class.getName(),
                        ProduceResponseData.PartitionProduceResponse.class.getName());
    }
}
