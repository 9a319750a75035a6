"""Books each payment in a file, and writes a receipt for it.

It makes two mistakes, unless the variable MENDED is set. It needs the package confluent-kafka.
"""

import os
import signal
import threading
import uuid
from pathlib import Path

from confluent_kafka import OFFSET_END, Consumer, Producer, TopicPartition

MENDED = "MENDED" in os.environ


def settings(client: str, more: dict[str, object]) -> dict[str, object]:
    lines = Path(os.environ["TIDEMARK_LIBRDKAFKA_CONFIG"]).read_text().splitlines()
    login = dict(line.split("=", 1) for line in lines)
    quick = {"socket.timeout.ms": 2000, "socket.connection.setup.timeout.ms": 2000, "reconnect.backoff.max.ms": 1000}
    return {**login, **quick, "client.id": client, **more}


def main() -> None:
    book = Path(os.environ["TIDEMARK_DRILL_DIR"], "booked.txt")
    restarted = book.exists()

    def assigned(consumer: Consumer, partitions: list[TopicPartition]) -> None:
        # Mistake 5: after a restart it goes on with the newest payments, and not where it had stopped.
        if restarted and not MENDED:
            for partition in partitions:
                partition.offset = OFFSET_END
        consumer.assign(partitions)

    # Mistake 6: librdkafka has no idempotence by default, so a retry can store a receipt twice.
    receipts = Producer(settings("receipts", {"enable.idempotence": MENDED, "delivery.timeout.ms": 600000}))
    consumer = Consumer(
        settings(
            "ledger",
            {
                "group.id": "ledger",
                "auto.offset.reset": "earliest",
                "session.timeout.ms": 6000,
                "heartbeat.interval.ms": 1000,
                "auto.commit.interval.ms": 500,
                "enable.auto.offset.store": False,
            },
        )
    )
    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    consumer.subscribe(["payments"], on_assign=assigned)
    with book.open("a", buffering=1) as booked:
        while not stopping.is_set():
            receipts.poll(0)
            message = consumer.poll(0.1)
            if message is not None and message.error() is None:
                print(message.key().decode(), file=booked)
                receipts.produce("receipts", key=str(uuid.uuid4()), value=message.key())
                # Only a payment that is booked may be committed.
                consumer.store_offsets(message)
    receipts.flush()
    consumer.close()


if __name__ == "__main__":
    main()
