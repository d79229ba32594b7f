"""brokerd with the clients that people use: no message is lost, and none is there twice."""

import json
import shutil
import signal
import socket
import struct
import subprocess

import pytest

import programs
from cluster import Cluster, Forwarder, free_port, wait_for
from environment import BROKERD
from setting import client, move, numbers


def flip_record(cluster, broker, number):
    """Damages that record of orders/0. Returns the file and the place in it."""
    files = (cluster.folder / str(broker)).glob("p0-*.log")
    segment = max(files, key=lambda path: path.stat().st_size)
    content = bytearray(segment.read_bytes())
    place = content.index(b"%d" % number, content.index(b"%d" % (number - 1)))
    content[place] ^= 1
    segment.write_bytes(content)
    return segment, place


class TestThreeBrokers:
    """Cases that share one cluster; each uses a topic of its own."""

    @pytest.fixture(autouse=True)
    def set_up(self, cleanup):
        topics = ("kcat:3", "kafka-python:3", "kafkajs:3", "restarts:3", "__consumer_offsets",
                  "groups:3")
        flags = [word for topic in topics for word in ("--topic", topic)]
        # Each move of a leader makes kafkajs join its group again, which would delay the cases.
        flags += ["--preferred-leader-after", "0"]
        self.cluster = cleanup.enter_context(Cluster(BROKERD, flags=flags))
        self.cluster.form()

    def check_round_trip(self, name):
        writer, reader = client(name), client("kcat")
        brokers = self.cluster.brokers
        writer.produce(brokers, name, 0, 500)
        assert sorted(reader.consume(brokers, name), key=int) == numbers(500)
        assert sorted(writer.consume(brokers, name), key=int) == numbers(500)
        offsets = writer.offsets(brokers, name)
        assert offsets == reader.offsets(brokers, name)
        assert [low for low, _ in offsets.values()] == [0, 0, 0]
        assert sum(end for _, end in offsets.values()) == 500

    def test_kcat(self):
        self.check_round_trip("kcat")

    def test_kafka_python(self):
        self.check_round_trip("kafka-python")

    def test_kafkajs(self):
        self.check_round_trip("kafkajs")

    def test_consumer_groups(self):
        """Each consumer of a group goes on where the one before it has stopped."""
        readers = [client(name) for name in ("kafka-python", "kafkajs", "kcat")]
        cluster = self.cluster
        readers[2].produce(cluster.brokers, "groups", 0, 300)
        read = []
        for reader in readers:
            read += reader.read_group(cluster.brokers, "groups", "readers", 100)
            assert len(read) == len(set(read))
        assert sorted(read, key=int) == numbers(300)

    def test_group_through_restarts(self, cleanup):
        """Two consumers share a topic, and miss nothing while brokers fail."""
        kcat, writer = client("kcat"), client("librdkafka")
        cluster = cleanup.enter_context(Cluster(BROKERD, flags=("--topic", "orders:4", "--topic",
                                                                "__consumer_offsets")))
        cluster.form()
        members = [kcat.join(cluster, "orders", "readers") for _ in range(2)]
        for member in members:
            cleanup.callback(member.end)
        count = 4000
        producer = programs.SteadyProducer(writer, cluster.brokers, "orders", 4, count, 500)
        for broker in (1, 2, 3):
            wait_for("more messages", lambda goal=broker * 800: producer.acked >= goal)
            cluster.end(broker, signal.SIGKILL if broker == 1 else signal.SIGTERM)
            cluster.start(broker)
            cluster.hear(broker, "accepts clients", times=2)
        assert producer.end() == 0, producer.summary
        wait_for("every message read", lambda: set(numbers(count)) == set(
            members[0].values() + members[1].values()))
        for member in members:
            assert member.process.poll() is None
            assert len(set(member.values())) > count // 10

    def test_group_without_its_coordinator(self, cleanup):
        """Committed offsets outlive the broker that served the group."""
        reader = client("kafka-python")
        cluster = cleanup.enter_context(Cluster(BROKERD, flags=("--topic", "orders:3", "--topic",
                                                                "__consumer_offsets")))
        cluster.form()
        client("kcat").produce(cluster.brokers, "orders", 0, 200)
        read = reader.read_group(cluster.brokers, "orders", "readers", 100)
        leads = "leads __consumer_offsets/0"
        coordinator = next(id for id in (1, 2, 3) if leads in cluster.said(id))
        cluster.end(coordinator, signal.SIGKILL)
        read += reader.read_group(cluster.brokers, "orders", "readers", 100)
        assert sorted(read, key=int) == numbers(200)

    def test_restarts_under_load(self):
        """Two brokers end and start again while an idempotent producer writes."""
        writer, reader = client("librdkafka"), client("kcat")
        cluster, count = self.cluster, 4000
        producer = programs.SteadyProducer(writer, cluster.brokers, "restarts", 3, count, 1000)
        wait_for("500 messages", lambda: producer.acked >= 500)
        assert cluster.end(1, signal.SIGKILL) == -signal.SIGKILL
        wait_for("1000 messages", lambda: producer.acked >= 1000)
        cluster.start(1)
        cluster.hear(1, "accepts clients", times=2)
        assert cluster.end(2) == 0
        wait_for("2000 messages", lambda: producer.acked >= 2000)
        cluster.start(2)
        cluster.hear(2, "accepts clients", times=2)
        assert producer.end() == 0, producer.summary
        read = reader.consume(cluster.brokers, "restarts")
        assert sorted(read, key=int) == numbers(count)


class TestMembers:
    """Which brokers vote on a partition changes while clients write."""

    def test_lost_disk(self, cleanup):
        """A broker on a new disk votes again, so that another one may fail."""
        kcat = client("kcat")
        cluster = cleanup.enter_context(Cluster(BROKERD))
        cluster.form()
        kcat.produce(cluster.brokers, "orders", 0, 300)
        cluster.end(3, signal.SIGKILL)
        shutil.rmtree(cluster.folder / "3")

        cluster.start(3, "--new-disk")
        for partition in range(3):
            cluster.hear(3, f"orders/{partition} has caught up: this broker votes")
        cluster.end(2, signal.SIGKILL)
        kcat.produce(cluster.brokers, "orders", 300, 100)

        # Its new disk stays a member, without the flag, too.
        assert cluster.end(3) == 0
        cluster.start(3)
        cluster.hear(3, "accepts clients", times=2)
        kcat.produce(cluster.brokers, "orders", 400, 100)
        assert sorted(kcat.consume(cluster.brokers, "orders"), key=int) == numbers(500)

    def test_rolling_restart(self, cleanup):
        """A tool waits until all replicas are in sync. Then each broker leads its share again."""
        writer, kcat = client("librdkafka"), client("kcat")
        cluster = cleanup.enter_context(Cluster(BROKERD, flags=("--topic", "orders:3",
                                                                "--preferred-leader-after", "2s")))
        cluster.form()

        def in_sync(asked):
            found = kcat.partitions(cluster.addresses[asked - 1], "orders")
            assert len(found) == 3
            return [sorted(ids) for _, _, ids in found.values()]

        count = 6000
        producer = programs.SteadyProducer(writer, cluster.brokers, "orders", 3, count, 300)
        for broker in (1, 2, 3):
            others = [each for each in (1, 2, 3) if each != broker]
            for asked in others:
                wait_for("all in sync", lambda asked=asked: in_sync(asked) == [[1, 2, 3]] * 3)
            cluster.end(broker, signal.SIGKILL)
            for asked in others:
                wait_for(f"n{broker} out of sync",
                         lambda asked=asked, others=others: in_sync(asked) == [others] * 3)
            said = cluster.said(broker).count("accepts clients")
            cluster.start(broker)
            cluster.hear(broker, "accepts clients", times=said + 1)
        wait_for("the preferred leaders", lambda: [
            leader for leader, _, _ in kcat.partitions(cluster.brokers, "orders").values()
        ] == [1, 2, 3])
        found = kcat.partitions(cluster.brokers, "orders")
        assert [replicas for _, replicas, _ in found.values()] == [[1, 2, 3], [2, 1, 3], [3, 1, 2]]
        assert producer.end() == 0, producer.summary
        read = kcat.consume(cluster.brokers, "orders")
        assert sorted(read, key=int) == numbers(count)

    def test_reassignment(self, cleanup):
        """A partition moves to a broker that had none while a client writes."""
        writer, reader = client("librdkafka"), client("kcat")
        cluster = cleanup.enter_context(Cluster(BROKERD, brokers=4,
                                                flags=("--topic", "orders:1:3")))
        cluster.form()

        count = 3000
        producer = programs.SteadyProducer(writer, cluster.brokers, "orders", 1, count, 500)
        wait_for("500 messages", lambda: producer.acked >= 500)
        move(cluster, 1, 2, 4)
        cluster.hear(4, "orders/0 has caught up: this broker votes")
        cluster.end(3, signal.SIGKILL)
        move(cluster, 4)
        cluster.end(2, signal.SIGKILL)
        cluster.end(1, signal.SIGKILL)
        assert producer.end() == 0, producer.summary
        read = reader.consume(cluster.addresses[3], "orders")
        assert sorted(read, key=int) == numbers(count)


class TestMovedAndDamaged:
    """--accept-loss goes by the replicas that a partition has now."""

    FIRST = 700_000  # no other bytes of a log look like these numbers

    def cluster(self, cleanup, topic):
        made = cleanup.enter_context(Cluster(BROKERD, flags=("--topic", topic)))
        return made.form()

    def produce(self, cluster, begin, end):
        for first in range(begin, end, 10):
            client("kcat").produce_batch(cluster.brokers, "orders", self.FIRST + first, 10)

    def read(self, brokers):
        return [int(value) - self.FIRST for value in client("kcat").consume(brokers, "orders")]

    def damage(self, cluster, record):
        for broker in (3, 2, 1):
            assert cluster.end(broker) == 0
        flip_record(cluster, 1, self.FIRST + record)

    def test_gained_replicas(self, cleanup):
        """The damaged log no longer shows the move, and its broker must not lead alone."""
        cluster = self.cluster(cleanup, "orders:1:1")
        self.produce(cluster, 0, 30)
        move(cluster, 1, 2, 3)
        self.produce(cluster, 30, 40)
        self.damage(cluster, 15)

        cluster.start(1, "--accept-loss")
        cluster.hear(1, "accepts clients", times=2)
        assert "goes on with the records" not in cluster.said(1)
        cluster.start(2)
        cluster.start(3)
        cluster.hear(1, "orders/0 is repaired")
        assert self.read(cluster.brokers) == list(range(40))

    def test_lost_replicas(self, cleanup):
        cluster = self.cluster(cleanup, "orders:1:3")
        move(cluster, 1)
        self.produce(cluster, 0, 30)
        self.damage(cluster, 15)

        cluster.start(1, "--accept-loss")
        cluster.hear(1, "goes on with the records before the damage, below offset 10")
        cluster.hear(1, "accepts clients", times=2)
        assert self.read(cluster.addresses[0]) == list(range(10))

    def test_damage_before_the_move(self, cleanup):
        cluster = self.cluster(cleanup, "orders:1:3")
        self.produce(cluster, 0, 30)
        move(cluster, 1)
        self.damage(cluster, 15)

        cluster.start(1, "--accept-loss")
        cluster.hear(1, "the damage took the entries that removed its other replicas")

    def test_emptied_manifest(self, cleanup):
        """A copy that stopped early leaves empty files, which must not read as a new disk."""
        cluster = self.cluster(cleanup, "orders:1:1")
        self.produce(cluster, 0, 30)
        move(cluster, 1, 2, 3)
        self.damage(cluster, 15)

        (cluster.folder / "1" / "label").write_bytes(b"")
        cluster.start(1, "--accept-loss")
        assert cluster.processes[1].wait(30) == 75
        assert "its label is unreadable" in cluster.said(1)


class TestOneBroker:
    """What an operator sets, and what happens to a disk."""

    def cluster(self, cleanup, *flags, topic="orders"):
        made = cleanup.enter_context(Cluster(BROKERD, brokers=1, flags=("--topic", topic, *flags)))
        return made

    def test_addresses(self, cleanup):
        """Clients connect where the broker listens, and go on where it is advertised."""
        kcat = client("kcat")
        door, inside, outside = free_port(), free_port(), free_port()
        cluster = self.cluster(cleanup, "--listen", f"127.0.0.1:{door}",
                               "--listen-brokers", f"127.0.0.1:{inside}",
                               "--advertise", f"127.0.0.1:{outside}").form()
        with Forwarder(outside, door) as forwarder:
            listing = json.loads(programs.run([*kcat.words, "-b", f"127.0.0.1:{door}", "-L", "-J"]))
            assert [each["name"] for each in listing["brokers"]] == [f"127.0.0.1:{outside}"]
            kcat.produce(f"127.0.0.1:{door}", "orders", 0, 10)
            assert kcat.consume(f"127.0.0.1:{door}", "orders") == numbers(10)
            assert forwarder.connections > 0
        # The port for brokers turns clients away, and the --broker address is not in use.
        for port in (inside, int(cluster.addresses[0].split(":")[1])):
            assert subprocess.run([*kcat.words, "-b", f"127.0.0.1:{port}", "-L", "-m", "1"],
                                  capture_output=True, check=False).returncode != 0

    def test_not_able_to_answer(self, cleanup):
        """A broker without leaders turns clients away, so that they go to another one."""
        cluster = cleanup.enter_context(Cluster(BROKERD, brokers=2))
        cluster.start(1, "--new-cluster")
        cluster.hear(1, "orders/2 is recovered")

        def ask():
            """The answer to ApiVersions, or nothing if the broker closes the connection."""
            host, port = cluster.addresses[0].split(":")
            with socket.create_connection((host, int(port)), timeout=30) as connection:
                connection.sendall(struct.pack(">ihhih", 10, 18, 0, 7, -1))
                return connection.recv(1000)

        assert ask() == b""
        assert "accepts clients" not in cluster.said(1)
        cluster.start(2, "--new-cluster")
        cluster.hear(1, "accepts clients")
        assert ask()[4:8] == struct.pack(">i", 7)

    def test_no_groups(self, cleanup):
        """A consumer of a group gets an error where no broker can serve it."""
        cluster = self.cluster(cleanup).form()
        with pytest.raises(AssertionError, match="exits with"):
            client("kafkajs").read_group(cluster.brokers, "orders", "readers", 1)
        cluster.hear(1, "append --topic __consumer_offsets")

    def test_growth(self, cleanup):
        """Records are copied to a larger cluster as the documentation of brokerd says."""
        kcat = client("kcat")
        old = self.cluster(cleanup).form()
        new = cleanup.enter_context(Cluster(BROKERD, flags=("--topic", "orders:1")))
        new.form()
        kcat.produce(old.brokers, "orders", 0, 300)
        records = programs.run([*kcat.words, "-C", "-b", old.brokers, "-t", "orders", "-p", "0",
                                "-e", "-q", "-K", "\\t"])
        programs.run([*kcat.words, "-P", "-b", new.brokers, "-t", "orders", "-p", "0",
                      "-K", "\\t"], records)
        assert kcat.consume(new.brokers, "orders") == numbers(300)

    def test_message_size(self, cleanup):
        kcat = client("kcat")
        cluster = self.cluster(cleanup, "--message-bytes", "6MiB", "--segment-bytes", "8MiB").form()

        def send(size):
            return subprocess.run(
                [*kcat.words, "-b", cluster.brokers, "-P", "-t", "orders", "-D", "|",
                 "-X", "message.max.bytes=12000000"],
                input="x" * size, text=True, capture_output=True, check=False)

        assert send(5_000_000).returncode == 0
        assert "size too large" in send(7_000_000).stderr
        assert [len(each) for each in kcat.consume(cluster.brokers, "orders")] == [5_000_000]

    def test_retention(self, cleanup):
        """Old records go, and so do their files."""
        kcat = client("kcat")
        cluster = self.cluster(cleanup, "--segment-bytes", "1MiB", "--retention-bytes",
                               "2MiB").form()
        written, total = 0, 12_000_000
        while written < total:
            programs.run([*kcat.words, "-b", cluster.brokers, "-P", "-t", "orders",
                          "-X", "batch.num.messages=1"], f"{'x' * 4000}\n" * 500)
            written += 2_000_000
        low, end = wait_for("deleted records",
                            lambda: next((each for each in kcat.offsets(
                                cluster.brokers, "orders").values() if each[0] > 1000), None))
        assert (end - low) * 4000 < 5_000_000
        wait_for("deleted files", lambda: cluster.data_bytes(1) < 9_000_000)
        # The page file never has a name.
        assert [name for name in cluster.open_files(1)
                if "(deleted)" in name and "+pages" not in name] == []

    def pause(self, cleanup, count, start):
        """A producer pauses for longer than its state lives, and its records are deleted."""
        kcat = client("kcat")
        cluster = self.cluster(cleanup, "--producer-expiry", "100ms", "--segment-bytes", "1MiB",
                               "--retention-bytes", "1MiB").form()
        producer = start(cluster.brokers)
        rounds = 0
        while producer.poll() is None or rounds < 3:
            rounds += 1
            programs.run([*kcat.words, "-b", cluster.brokers, "-P", "-t", "orders",
                          "-X", "batch.num.messages=1"], f"{'x' * 4000}\n" * 300)
        _, said = producer.communicate()
        assert producer.returncode == 0, said
        (low, _), = kcat.offsets(cluster.brokers, "orders").values()
        assert low > 300
        left = [text for text in kcat.consume(cluster.brokers, "orders") if text[0] != "x"]
        assert left == numbers(len(left), count - len(left))

    def test_pause_of_librdkafka(self, cleanup):
        writer = client("librdkafka")
        self.pause(cleanup, 6, lambda brokers: subprocess.Popen(
            [writer, brokers, "orders", "1", "6", "1"], text=True,
            stdout=subprocess.PIPE, stderr=subprocess.PIPE))

    def test_pause_of_kafkajs(self, cleanup):
        writer = client("kafkajs")
        self.pause(cleanup, 100, lambda brokers: subprocess.Popen(
            [*writer.words, "produce", brokers, "orders", "0", "100", "1000"], text=True,
            stdout=subprocess.PIPE, stderr=subprocess.PIPE))

    def test_flipped_byte(self, cleanup):
        """A broker alone names the place of the damage, and goes on with the sound part."""
        kcat = client("kcat")
        cluster = self.cluster(cleanup).form()
        for first in range(0, 60, 10):
            kcat.produce_batch(cluster.brokers, "orders", first, 10)
        assert cluster.end(1) == 0
        segment, place = flip_record(cluster, 1, 35)

        cluster.start(1)
        cluster.hear(1, f"damaged in file {segment.name} at byte ")
        start = int(cluster.said(1).split(" at byte ")[1].split()[0])
        assert start < place
        assert place - start < 1000
        cluster.hear(1, "--accept-loss")
        assert cluster.end(1) == 0

        cluster.start(1, "--accept-loss")
        cluster.hear(1, f"{segment.name} is damaged at byte {start}")
        cluster.hear(1, "goes on with the records before the damage, below offset 30")
        cluster.hear(1, "accepts clients", times=2)
        assert kcat.consume(cluster.brokers, "orders") == numbers(30)
        kcat.produce(cluster.brokers, "orders", 30, 5)
        assert kcat.consume(cluster.brokers, "orders") == numbers(35)
