#!/usr/bin/env python3
"""Records what clients of a cluster see, for `brokersim check`: recorder.py HOST:PORT TOPIC COUNT

Uses kafka-python. To record a program of yours, call begin() and ends(), then send() where it
sends, and drain() at the end.
"""
import ctypes
import json
import multiprocessing
import os
import sys
import threading
import time
import uuid
from typing import Any

from kafka import KafkaConsumer, KafkaProducer, TopicPartition  # type: ignore
from kafka.errors import (  # type: ignore
    NoBrokersAvailable, NodeNotReadyError, OffsetOutOfRangeError, UnrecognizedBrokerVersion)

OUTPUT = threading.RLock()  # acknowledgements come from another thread
os.register_at_fork(before=OUTPUT.acquire, after_in_parent=OUTPUT.release,
                    after_in_child=OUTPUT.release)
LOWEST_ACKED: dict[TopicPartition, ctypes.c_int64] = {}  # in memory that forked processes share
CONNECT_SECONDS = 30


def write(**line: object) -> None:
    with OUTPUT:
        sys.stdout.write(json.dumps(line) + "\n")
        sys.stdout.flush()  # the lines of all processes must be in the order of time


def begin() -> None:
    write(format="brokersim-history/1", config={"acks": "all", "idempotent": False})


def connect(kind: Any, brokers: str, **options: object) -> Any:
    """kafka-python takes a starting broker, which closes connections, for a very old one."""
    deadline = time.monotonic() + CONNECT_SECONDS
    while time.monotonic() < deadline:
        try:
            client = kind(bootstrap_servers=brokers, **options)
            if client.config["api_version"] >= (0, 10):
                return client
            client.close()
        except (NoBrokersAvailable, NodeNotReadyError, UnrecognizedBrokerVersion):
            pass
        time.sleep(0.2)
    raise NoBrokersAvailable(f"{brokers} has not served for {CONNECT_SECONDS} s")


def lowest_acked(place: TopicPartition) -> ctypes.c_int64:
    with OUTPUT:
        if place not in LOWEST_ACKED:
            LOWEST_ACKED[place] = multiprocessing.RawValue(ctypes.c_int64, 2**63 - 1)
        return LOWEST_ACKED[place]


def send(producer: KafkaProducer, topic: str, partition: int, value: str) -> None:
    if partition is None or not isinstance(value, str):
        raise TypeError("send() needs the number of a partition, and a text")
    payload, serializer = value.encode(), producer.config["value_serializer"]
    if serializer and not (callable(serializer) and serializer(payload) == payload):
        raise ValueError("send() needs a producer without a value_serializer")
    acks = {0: "0", 1: "1"}.get(producer.config["acks"], "all")
    lowest = lowest_acked(TopicPartition(topic, partition))

    def record(what: str, **offset: object) -> None:
        message = dict(f="send", key=f"{topic}/{partition}", value=value, **offset)
        write(process="producer", type=what, f="send", mops=[message], acks=acks)

    def acknowledged(offset: int) -> None:
        if 0 <= offset < lowest.value:
            lowest.value = offset
        record("ok", offset=offset)
    record("invoke")
    try:
        sent = producer.send(topic, payload, partition=partition)
    except Exception:
        record("info")
        raise
    sent.add_callback(lambda stored: acknowledged(stored.offset))
    sent.add_errback(lambda error: record("info"))  # after a timeout it may still be stored


def ends(brokers: str, topic: str) -> dict[TopicPartition, int]:
    reader = connect(KafkaConsumer, brokers)
    numbers = reader.partitions_for_topic(topic) or sys.exit(f"topic {topic} does not exist")
    places = [TopicPartition(topic, number) for number in numbers]
    for place in places:
        lowest_acked(place)  # before any fork
    return dict(reader.end_offsets(places))


def is_control(record: Any) -> bool:
    """kafka-python 2.0 also returns the control records of the brokers."""
    return record.value is None and len(record.key or b"") == 4


def drain_partition(reader: KafkaConsumer, place: TopicPartition, before: int) -> None:
    reader.assign([place])
    # If the log was lost meanwhile, it has restarted at an offset below `before`.
    own = min(before, lowest_acked(place).value)
    beginning, end = reader.beginning_offsets([place])[place], reader.end_offsets([place])[place]
    start, records = max(beginning, min(own, end)), []
    reader.seek(place, start)
    while reader.position(place) < end:
        for batch in reader.poll(timeout_ms=1000).values():
            records += [[each.offset, (each.value or b"").decode(errors="replace")]
                        for each in batch if not is_control(each)]
    write(process="drain", type="ok", f="drain", key=f"{place.topic}/{place.partition}",
          start=start, hw=end, records=[each for each in records if each[0] < end])


def drain(brokers: str, topic: str, before: dict[TopicPartition, int]) -> None:
    """before: the ends of the partitions before the first send(); older records are not read."""
    reader = connect(KafkaConsumer, brokers, enable_auto_commit=False,
                     auto_offset_reset="none")  # otherwise it would silently jump to the end
    numbers = reader.partitions_for_topic(topic) or sys.exit(f"topic {topic} no longer exists")
    places = [TopicPartition(topic, each) for each in sorted(numbers)]
    for place in sorted(before):
        if place.topic == topic and place not in places:
            print(f"partition {topic}/{place.partition} no longer exists", file=sys.stderr)
    while places:
        try:
            with OUTPUT:  # an acknowledgement beyond the sampled end must follow the drain's line
                drain_partition(reader, places[0], before.get(places[0], 0))
            del places[0]
        except OffsetOutOfRangeError:
            print("retention has overtaken the read, which begins again", file=sys.stderr)


if __name__ == "__main__":
    begin()
    client = connect(KafkaProducer, sys.argv[1], acks="all", retries=5)
    partitions = sorted(client.partitions_for(sys.argv[2]))
    old = ends(sys.argv[1], sys.argv[2])
    run = uuid.uuid4().hex[:8]  # tells these messages from those of other runs
    for i in range(int(sys.argv[3])):
        send(client, sys.argv[2], partitions[i % len(partitions)], f"{run}/1/{i}")
    client.close()
    drain(sys.argv[1], sys.argv[2], old)
