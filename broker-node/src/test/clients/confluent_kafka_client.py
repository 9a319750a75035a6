"""One step of work with transactions, with confluent-kafka (librdkafka); see README.md."""

import sys
import time

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition

PATIENCE_S = 90


def transactional(name):
    source = Producer({"bootstrap.servers": bootstrap, "transactional.id": name})
    source.init_transactions(PATIENCE_S)
    return source


def consumer(group):
    return Consumer({"bootstrap.servers": bootstrap, "group.id": group, "enable.auto.commit": False,
                     "isolation.level": "read_committed"})


def transact(topic):
    source = transactional(topic)
    # Else the library asks for the topic's partitions only at its next scan, up to a second later.
    source.list_topics(topic, PATIENCE_S)
    for first, end in ((0, source.commit_transaction), (100, source.abort_transaction),
                       (200, source.commit_transaction)):
        source.begin_transaction()
        for i in range(first, first + 100):
            source.produce(topic, b"%d" % i, partition=i % 2)
        source.flush(PATIENCE_S)
        end(PATIENCE_S)


def offsets(topic, group):
    source = transactional(group)
    member = consumer(group)
    for offset, end in ((7, source.commit_transaction), (9, source.abort_transaction)):
        source.begin_transaction()
        source.send_offsets_to_transaction([TopicPartition(topic, 0, offset)], member.consumer_group_metadata(),
                                           PATIENCE_S)
        end(PATIENCE_S)
    member.close()


def committed(topic, count):
    source = consumer(topic)
    source.assign([TopicPartition(topic, p, OFFSET_BEGINNING) for p in range(2)])
    values, deadline = [], time.time() + PATIENCE_S
    while len(values) < int(count) and time.time() < deadline:
        for message in source.consume(100, 0.2):
            assert not message.error(), message.error()
            values.append(int(message.value()))
    assert sorted(values) == list(range(int(count))), "read %s" % values
    source.close()


if __name__ == "__main__":
    bootstrap = sys.argv[2]
    globals()[sys.argv[1]](*sys.argv[3:])
