#!/usr/bin/env python3
"""Records what clients of a cluster see, for `brokersim check`: recorder.py HOST:PORT TOPIC COUNT

Uses kafka-python. To record a program of yours, call send() where it sends, and drain() at the end.
"""
import json
import sys
import threading
import uuid

from kafka import KafkaConsumer, KafkaProducer, TopicPartition  # type: ignore
from kafka.errors import OffsetOutOfRangeError  # type: ignore

OUTPUT = threading.Lock()  # acknowledgements come from another thread
LOWEST_ACKED: dict[TopicPartition, int] = {}


def write(**line: object) -> None:
    with OUTPUT:
        sys.stdout.write(json.dumps(line) + "\n")


def send(producer: KafkaProducer, topic: str, partition: int, value: str) -> None:
    def record(what: str, **offset: object) -> None:
        message = dict(f="send", key=f"{topic}/{partition}", value=value, **offset)
        write(process="producer", type=what, f="send", mops=[message])

    def acknowledged(offset: int) -> None:
        place = TopicPartition(topic, partition)
        if offset >= 0:
            LOWEST_ACKED[place] = min(offset, LOWEST_ACKED.get(place, offset))
        record("ok", offset=offset)
    record("invoke")
    sent = producer.send(topic, value.encode(), partition=partition)
    sent.add_callback(lambda stored: acknowledged(stored.offset))
    sent.add_errback(lambda error: record("info"))  # after a timeout it may still be stored


def ends(brokers: str, topic: str) -> dict[TopicPartition, int]:
    reader = KafkaConsumer(bootstrap_servers=brokers)
    numbers = reader.partitions_for_topic(topic)
    return dict(reader.end_offsets([TopicPartition(topic, number) for number in numbers]))


def drain_partition(reader: KafkaConsumer, place: TopicPartition, before: int) -> None:
    reader.assign([place])
    # A log that was lost meanwhile has begun again below `before`.
    own = min(before, LOWEST_ACKED.get(place, before))
    beginning, end = reader.beginning_offsets([place])[place], reader.end_offsets([place])[place]
    start, records = max(beginning, min(own, end)), []
    reader.seek(place, start)
    while reader.position(place) < end:
        for batch in reader.poll(timeout_ms=1000).values():
            # Records without a value are not from send(): kafka-python 2.0 also returns the
            # brokers' control records.
            records += [[each.offset, each.value.decode(errors="replace")]
                        for each in batch if each.value is not None]
    write(process="drain", type="ok", f="drain", key=f"{place.topic}/{place.partition}",
          start=start, hw=end, records=[each for each in records if each[0] < end])


def drain(brokers: str, topic: str, before: dict[TopicPartition, int]) -> None:
    """before: the ends of the partitions before the first send(); older records are not read."""
    reader = KafkaConsumer(bootstrap_servers=brokers, enable_auto_commit=False,
                           auto_offset_reset="none")  # else it would jump to the end in silence
    numbers = reader.partitions_for_topic(topic) or sys.exit(f"topic {topic} no longer exists")
    places = [TopicPartition(topic, each) for each in sorted(numbers)]
    while places:
        try:
            drain_partition(reader, places[0], before.get(places[0], 0))
            del places[0]
        except OffsetOutOfRangeError:
            print("retention has overtaken the read, which begins again", file=sys.stderr)


if __name__ == "__main__":
    write(format="brokersim-history/1", config={"acks": "all", "idempotent": False})
    client = KafkaProducer(bootstrap_servers=sys.argv[1], acks="all", retries=5)
    partitions = sorted(client.partitions_for(sys.argv[2]))
    old = ends(sys.argv[1], sys.argv[2])
    run = uuid.uuid4().hex[:8]  # tells these messages from those of other runs
    for i in range(int(sys.argv[3])):
        send(client, sys.argv[2], partitions[i % len(partitions)], f"{run}/1/{i}")
    client.close()
    drain(sys.argv[1], sys.argv[2], old)
