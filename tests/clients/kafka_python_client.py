"""A client of kafka-python: does one thing and ends.

  kafka_python_client.py produce BROKERS TOPIC FIRST COUNT   numbered messages
  kafka_python_client.py consume BROKERS TOPIC               every message, one per line
  kafka_python_client.py group BROKERS TOPIC GROUP COUNT     the next COUNT messages of a group
  kafka_python_client.py members BROKERS GROUP               CLIENT/HOST of each member
  kafka_python_client.py offsets BROKERS TOPIC               PARTITION EARLIEST END, by partition
  kafka_python_client.py probe BROKERS                       the version of Kafka that it takes
                                                             the broker for
"""

import sys

from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer, TopicPartition

# With a version, the client does not spend its first connection on finding one out.
COMMON = {"api_version": (2, 5)}


def produce(brokers, topic, first, count):
    # One request at a time: this client has no idempotent producer, and keeps its order so.
    producer = KafkaProducer(bootstrap_servers=brokers, acks="all", retries=0, linger_ms=2,
                             max_in_flight_requests_per_connection=1, **COMMON)
    numbers = range(int(first), int(first) + int(count))
    sent = [producer.send(topic, str(i).encode()) for i in numbers]
    for each in sent:
        each.get(timeout=30)
    producer.close()


def partitions_of(consumer, topic):
    return [TopicPartition(topic, index) for index in sorted(consumer.partitions_for_topic(topic))]


def consume(brokers, topic):
    consumer = KafkaConsumer(bootstrap_servers=brokers, enable_auto_commit=False, **COMMON)
    partitions = partitions_of(consumer, topic)
    ends = consumer.end_offsets(partitions)
    consumer.assign(partitions)
    consumer.seek_to_beginning()
    while any(consumer.position(each) < ends[each] for each in partitions):
        for records in consumer.poll(timeout_ms=500).values():
            for record in records:
                if record.key is None:  # a partition that begins at offset 1 has a control record
                    print(record.value.decode())


def read_group(brokers, topic, group, count):
    consumer = KafkaConsumer(topic, bootstrap_servers=brokers, group_id=group,
                             enable_auto_commit=False, auto_offset_reset="earliest",
                             session_timeout_ms=6000, heartbeat_interval_ms=500, **COMMON)
    left = int(count)
    while left > 0:
        for records in consumer.poll(timeout_ms=500, max_records=left).values():
            for record in records:
                if record.key is None:
                    print(record.value.decode())
                    left -= 1
        consumer.commit()
    consumer.close(autocommit=False)


def members(brokers, group):
    admin = KafkaAdminClient(bootstrap_servers=brokers, **COMMON)
    for member in admin.describe_consumer_groups([group])[0].members:
        print(member.client_id + member.client_host)


def offsets(brokers, topic):
    consumer = KafkaConsumer(bootstrap_servers=brokers, enable_auto_commit=False, **COMMON)
    partitions = partitions_of(consumer, topic)
    starts, ends = consumer.beginning_offsets(partitions), consumer.end_offsets(partitions)
    for each in partitions:
        print(each.partition, starts[each], ends[each])


def probe(brokers):
    consumer = KafkaConsumer(bootstrap_servers=brokers)
    print(*consumer.config["api_version"], sep=".")


if __name__ == "__main__":
    {"produce": produce, "consume": consume, "group": read_group, "offsets": offsets,
     "members": members, "probe": probe}[sys.argv[1]](sys.argv[2].split(","), *sys.argv[3:])
