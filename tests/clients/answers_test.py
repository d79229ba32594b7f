"""What brokerd tells clients, and what it costs its machine."""

import concurrent.futures
import contextlib
import json
import pathlib
import re
import shutil
import signal
import socket
import struct
import subprocess
import time

import pytest

import programs
from cluster import PATIENCE, Cluster, Forwarder, free_port, wait_for
from environment import BROKERD
from setting import client, full_disk_launcher, numbers
from wire import request, response

MIB = 1 << 20


def damage_a_record(path):
    """Flips a bit in a value of SteadyProducer. A fixed offset could lie in unchecked padding."""
    content = bytearray(path.read_bytes())
    content[content.index(b" " * 900, 100_000)] ^= 1
    path.write_bytes(content)


class Cases:
    def cluster(self, cleanup, *flags, brokers=1, files=Cluster.SMALL_FILES):
        made = cleanup.enter_context(Cluster(BROKERD, brokers, flags, files))
        return made.form()


class TestAnswers(Cases):
    def test_wrong_clock(self, cleanup):
        """A record stamped in microseconds makes no broker forget what others have sent."""
        writer, other, reader = client("librdkafka"), client("kafkajs"), client("kcat")
        door, outside = free_port(), free_port()
        cluster = self.cluster(cleanup, "--topic", "orders:1", "--listen", f"127.0.0.1:{door}",
                               "--advertise", f"127.0.0.1:{outside}")
        count = 2000
        with Forwarder(outside, door, mute_after=8 * count) as forwarder:
            brokers = f"127.0.0.1:{outside}"
            producer = programs.SteadyProducer(writer, brokers, "orders", 1, count, 1000)
            wait_for("a batch that is stored and not answered", lambda: forwarder.lost > 0)
            other.ask("stamped", brokers, "orders", str(int(time.time() * 1e6)))
            forwarder.cut()
            assert producer.end() == 0, producer.summary
            read = reader.consume(brokers, "orders")
        assert read.count("stamped") == 1
        read.remove("stamped")
        assert read == numbers(count)
        assert cluster.end(1) == 0

    def test_time_lookup(self, cleanup):
        """A look-up finds the first record since a time, also inside a compressed batch."""
        writer, kcat = client("kafkajs"), client("kcat")
        cluster = self.cluster(cleanup, "--topic", "orders:1")
        writer.ask("stamped", cluster.brokers, "orders", "1000", "2000", "3000")
        for since, offset in ((1, 0), (1000, 0), (1001, 1), (2000, 1), (2001, 2), (3000, 2)):
            assert kcat.offset(cluster.brokers, "orders", 0, since) == offset, since

    def test_compression(self, cleanup):
        """Old clients find what they look for, and compress."""
        kcat = client("kcat")
        cluster = self.cluster(cleanup, "--topic", "orders:1")
        text = "compress me " * 1000
        programs.run([*kcat.words, "-b", cluster.brokers, "-P", "-t", "orders", "-z", "gzip"], text)
        stored = b"".join(path.read_bytes() for path in (cluster.folder / "1").glob("p0-*.log"))
        assert b"compress me compress me" not in stored
        assert " ".join(kcat.consume(cluster.brokers, "orders")) == text.strip()

    def test_probe(self, cleanup):
        """kafka-python finds out by itself what the broker can do."""
        version = client("kafka-python").ask("probe",
                                             self.cluster(cleanup, "--topic", "orders").brokers)
        assert [int(part) for part in version.split(".")] >= [1, 0]

    def test_late_broker(self, cleanup):
        """A topic that begins while a broker is down has nothing but records, from offset 0 on."""
        python = client("kafka-python")
        cluster = cleanup.enter_context(Cluster(BROKERD, 3, ("--topic", "orders:1")))
        for broker in (1, 2):
            cluster.start(broker, "--new-cluster")
        for broker in (1, 2):
            cluster.hear(broker, "accepts clients")
        brokers = ",".join(cluster.addresses[:2])
        client("kcat").produce(brokers, "orders", 0, 10)  # retries if the leader steps down
        assert python.consume(brokers, "orders") == numbers(10)
        (ends,) = python.offsets(brokers, "orders").values()
        assert tuple(ends) == (0, 10)

    def test_leaders(self, cleanup):
        """Every broker names all leaders and a live controller, also where it has no replica."""
        kcat = client("kcat")
        cluster = self.cluster(cleanup, "--topic", "orders:4:1", brokers=4)

        def leaders(broker):
            return [leader for leader, _, _ in
                    kcat.partitions(cluster.addresses[broker - 1], "orders").values()]

        for broker in (1, 2, 3, 4):
            wait_for(f"all leaders at n{broker}",
                     lambda broker=broker: sorted(leaders(broker)) == [1, 2, 3, 4])
        cluster.end(1, signal.SIGKILL)
        for broker in (2, 3, 4):
            listing = json.loads(programs.run(
                [*kcat.words, "-b", cluster.addresses[broker - 1], "-L", "-J"]))
            assert listing["controllerid"] in (2, 3, 4)

    def test_dead_brokers(self, cleanup):
        """Metadata omits a broker that is down, unless the broker that answers may be cut off."""
        kcat = client("kcat")
        cluster = self.cluster(cleanup, "--topic", "orders:1", brokers=3)

        def lists(broker, wanted):
            words = [*kcat.words, "-b", cluster.addresses[broker - 1], "-L", "-J"]
            wait_for(f"n{broker} lists {wanted}", lambda: wanted == [
                each["id"] for each in json.loads(programs.run(words))["brokers"]])

        cluster.end(3, signal.SIGKILL)
        for broker in (1, 2):
            lists(broker, [1, 2])
        cluster.end(2, signal.SIGKILL)
        lists(1, [1, 2, 3])
        cluster.start(3)
        cluster.hear(3, "accepts clients", times=2)  # kcat's reconnect backoff exceeds its timeout
        for broker in (1, 3):
            lists(broker, [1, 3])

    def test_fetches_starve_no_partition(self, cleanup):
        """kafka-python asks for partitions in one order, and each of them can fill a response."""
        kcat = client("kcat")
        cluster = self.cluster(cleanup, "--topic", "orders:3")
        for partition in "012":
            programs.run([*kcat.words, "-b", cluster.brokers, "-P", "-t", "orders",
                          "-p", partition], partition * 600_000)
        fetch = struct.pack(">hhih iiiib ih6si", 1, 4, 0, -1, -1, 0, 1, 50 * MIB, 0,
                            1, 6, b"orders", 3)
        fetch += b"".join(struct.pack(">iqi", partition, 0, MIB) for partition in range(3))
        with socket.create_connection(cluster.brokers.split(":"), PATIENCE) as connection:
            connection.sendall((struct.pack(">i", len(fetch)) + fetch) * 4)
            with connection.makefile("rb") as reader:
                assert bytes(response(reader)[1000] for _ in range(4)) == b"0120"

    def test_batch_beyond_retention(self, cleanup):
        """Retention by size keeps the newest batch, however large it is; -1 keeps everything."""
        kcat = client("kcat")
        cluster = self.cluster(cleanup, "--topic",
                               "orders:1:1:retention.bytes=1000:retention.ms=-1",
                               "--retention-time", "1ms")
        for letter in "ab":
            programs.run([*kcat.words, "-b", cluster.brokers, "-P", "-t", "orders"], letter * 5000)
        wait_for("retention", lambda: kcat.offset(cluster.brokers, "orders", 0, -2) > 0)
        time.sleep(1)
        assert kcat.consume(cluster.brokers, "orders") == ["b" * 5000]
        assert "retention.ms=-1" in client("kafkajs").ask("settings", cluster.brokers, "orders")

    def test_administrator(self, cleanup):
        """Settings are shown, and what the broker cannot do is refused at once."""
        admin = client("kafkajs")
        cluster = self.cluster(cleanup, "--topic", "orders", "--message-bytes", "2MiB")
        brokers = cluster.brokers
        assert f"max.message.bytes={2 * MIB}" in admin.ask("settings", brokers, "orders")
        for command, topic, error in (("create", "another", "configured policy"),
                                      ("grow", "orders", "configured policy"),
                                      ("delete", "orders", "KafkaJSProtocolError")):
            begun = time.monotonic()
            with pytest.raises(AssertionError, match=error):
                admin.ask(command, brokers, topic)
            assert time.monotonic() - begun < 10, command
        assert client("kcat").partitions(brokers, "orders").keys() == {0}


class TestCosts(Cases):
    def memory(self, cluster):
        """The most that the broker has had in memory."""
        status = pathlib.Path(f"/proc/{cluster.processes[1].pid}/status").read_text()
        return int(re.search(r"VmHWM:\s+(\d+) kB", status)[1]) * 1024

    def test_restarts(self, cleanup):
        """Restarts with a few messages each leave no space behind."""
        kcat = client("kcat")
        cluster = self.cluster(cleanup, "--topic", "orders:4", files=())
        for life in range(5):
            kcat.produce(cluster.brokers, "orders", 20 * life, 20)
            cluster.end(1, (signal.SIGKILL, signal.SIGTERM)[life % 2])
            cluster.start(1)
            cluster.hear(1, "accepts clients", times=life + 2)
        assert sorted(kcat.consume(cluster.brokers, "orders"), key=int) == numbers(100)
        assert cluster.end(1) == 0
        assert cluster.data_bytes(1) < 4 * MIB

    def test_start_of_a_long_log(self, cleanup):
        """A start after a kill needs no memory for the whole log."""
        cluster = self.cluster(cleanup, "--topic", "orders:1", "--segment-bytes", "8MiB",
                               "--memory", "64MiB")
        count, size = 400_000, 1000
        producer = programs.SteadyProducer(client("librdkafka"), cluster.brokers, "orders", 1,
                                           count, 1_000_000, size)
        assert producer.end() == 0, producer.summary
        cluster.end(1, signal.SIGKILL)
        cluster.start(1)
        cluster.hear(1, "accepts clients", times=2)
        assert cluster.data_bytes(1) > count * size
        assert self.memory(cluster) < 160 * MIB
        (_, end), = client("kcat").offsets(cluster.brokers, "orders").values()
        assert end == count

    def test_start_of_many_large_tails(self, cleanup):
        """A start does not hold the last batches of all partitions in memory at once."""
        kcat, partitions = client("kcat"), 60
        cluster = self.cluster(cleanup, "--topic", f"orders:{partitions}", "--memory", "64MiB",
                               files=())
        value = cluster.folder / "value"
        value.write_text("x" * 900_000)
        for partition in range(partitions):
            programs.run([*kcat.words, "-P", "-b", cluster.brokers, "-t", "orders",
                          "-p", str(partition), str(value)])
        cluster.end(1, signal.SIGKILL)
        cluster.start(1)
        cluster.hear(1, "accepts clients", times=2)
        assert self.memory(cluster) < 64 * MIB
        read = kcat.consume(cluster.brokers, "orders")
        assert read.count(value.read_text()) == partitions

    def test_start_of_sparse_files(self, cleanup):
        """A record that ends with zeros survives if the file system turns them into a hole."""
        kcat = client("kcat")
        for number in (signal.SIGKILL, signal.SIGTERM):
            cluster = self.cluster(cleanup, "--topic", "orders:1", files=())
            value = cluster.folder / "value"
            value.write_bytes(b"x" + bytes(40_000))
            programs.run([*kcat.words, "-P", "-b", cluster.brokers, "-t", "orders", str(value)])
            cluster.end(1, number)
            for file in (cluster.folder / "1").glob("p0-*"):
                programs.run(["fallocate", "--dig-holes", str(file)])

            cluster.start(1)
            cluster.hear(1, "accepts clients", times=2)

            assert not re.search("torn|damaged", cluster.said(1))
            assert kcat.consume(cluster.brokers, "orders") == ["x" + "\0" * 40_000]

    def test_start_after_a_reboot(self, cleanup):
        """After a clean stop the broker serves before it has read old files, and checks them."""
        for flags in ((), ("--check-after-reboot",)):
            cluster = self.cluster(cleanup, "--topic", "orders:1", "--segment-bytes", "2MiB")
            producer = programs.SteadyProducer(client("librdkafka"), cluster.brokers, "orders", 1,
                                               20_000, 1_000_000, 1000)
            assert producer.end() == 0, producer.summary
            assert cluster.end(1) == 0
            cluster.reboot(1)
            old = sorted((cluster.folder / "1").glob("p0-*.log"))[3]
            damage_a_record(old)

            cluster.start(1, *flags)
            if not flags:
                cluster.hear(1, "stopped at once: a record in its log is damaged")
                assert "damaged in file" not in cluster.said(1)
                cluster.end(1, signal.SIGKILL)
                cluster.start(1)
            cluster.hear(1, f"damaged in file {old.name}")

    def test_start_of_a_damaged_log(self, cleanup):
        """Damage makes a start read everything twice, but not keep it."""
        cluster = self.cluster(cleanup, "--topic", "orders:1", "--memory", "64MiB")
        producer = programs.SteadyProducer(client("librdkafka"), cluster.brokers, "orders", 1,
                                           200_000, 1_000_000, 1000)
        assert producer.end() == 0, producer.summary
        cluster.end(1, signal.SIGKILL)
        cluster.reboot(1)
        damaged = sorted((cluster.folder / "1").glob("p0-*.log"))[-4]
        damage_a_record(damaged)

        cluster.start(1)
        cluster.hear(1, f"damaged in file {damaged.name}")

        assert self.memory(cluster) < 128 * MIB

    def test_idle_connections(self):
        """They leave descriptors for the files."""
        kcat = client("kcat")
        with Cluster(BROKERD, 1, ("--topic", "orders:1")) as cluster, \
                contextlib.ExitStack() as stack:
            cluster.launcher = ["prlimit", "--nofile=64:128"]
            host, port = cluster.form().brokers.split(":")
            producer = programs.SteadyProducer(client("librdkafka"), cluster.brokers, "orders", 1,
                                               20_000, 10_000, 1000)
            wait_for("a message", lambda: producer.acked > 0)
            for _ in range(120):
                stack.enter_context(socket.create_connection((host, int(port))))
            cluster.hear(1, "new clients cannot connect")
            assert producer.end() == 0, producer.summary
            assert len(cluster.open_files(1)) > 64
            stack.close()
            assert len(kcat.consume(cluster.brokers, "orders")) == 20_000

    def connect(self, cleanup, cluster):
        host, port = cluster.brokers.split(":")
        return cleanup.enter_context(socket.create_connection((host, int(port)), PATIENCE))

    def test_unread_responses(self, cleanup):
        """The requests of a client that does not read wait, and are answered once it does."""
        cluster = self.cluster(cleanup, "--topic", "orders:1", "--memory", "64MiB")
        # One record: a response holds whole batches, and a client's timing decides their sizes.
        kcat, value = client("kcat"), "x" * 900_000
        programs.run([*kcat.words, "-b", cluster.brokers, "-P", "-t", "orders"], value)
        fetch = request(1, 4, struct.pack(">iiiib", -1, 0, 1, MIB, 0), struct.pack(">qi", 0, MIB))
        connection = self.connect(cleanup, cluster)

        connection.sendall(fetch * 300)

        assert kcat.consume(cluster.brokers, "orders") == [value]
        with connection.makefile("rb") as reader:
            assert min(len(response(reader)) for _ in range(300)) > len(value)
        assert self.memory(cluster) < 64 * MIB

    def test_idle_producers(self, cleanup):
        """A connection does not keep the memory of its last request."""
        cluster = self.cluster(cleanup, "--topic", "orders:1", "--memory", "64MiB")
        produce = request(0, 3, struct.pack(">hhi", -1, 1, 1000),
                          struct.pack(">i", 900_000) + bytes(900_000))
        for _ in range(150):
            connection = self.connect(cleanup, cluster)
            connection.sendall(produce)
            with connection.makefile("rb") as reader:
                assert response(reader)
        assert self.memory(cluster) < 64 * MIB

    def test_busy_partitions(self, cleanup):
        """--memory covers all that a hundred busy partitions take: here its default, 128 MiB."""
        cluster = self.cluster(cleanup, "--topic", "orders:100")
        producer = programs.SteadyProducer(client("librdkafka"), cluster.brokers, "orders", 100,
                                           200_000, 1_000_000, 1000)
        assert producer.end() == 0, producer.summary
        assert self.memory(cluster) < 140 * MIB

    def test_many_partitions(self, cleanup):
        """A hundred partitions in use share one budget."""
        kcat = client("kcat")
        cluster = self.cluster(cleanup, "--topic", "orders:100", files=())
        kcat.produce(cluster.brokers, "orders", 0, 20_000)
        assert cluster.data_bytes(1) < 900 * MIB
        assert self.memory(cluster) < 256 * MIB


class TestWarnings:
    """What brokerd tells its operator."""

    def test_full_disk(self):
        """ENOSPC in allocated space stops no broker, and loses no acknowledged record."""
        kcat = client("kcat")
        for operation in ("write", "sync"):
            with Cluster(BROKERD, 1, ("--topic", "orders")) as cluster:
                cluster.launcher = full_disk_launcher(cluster.folder)
                kcat.produce(cluster.form().brokers, "orders", 0, 100)
                marker = cluster.folder / f"full.{operation}"
                marker.touch()
                with concurrent.futures.ThreadPoolExecutor(1) as pool:
                    waiting = pool.submit(kcat.produce, cluster.brokers, "orders", 100, 100)
                    cluster.hear(1, "the disk is full")
                    assert kcat.consume(cluster.brokers, "orders") == numbers(100)
                    assert not waiting.done()
                    marker.unlink()
                    waiting.result()
                cluster.hear(1, "the disk has space again")
                cluster.end(1, signal.SIGKILL)
                cluster.start(1)
                cluster.hear(1, "accepts clients", times=2)
                assert kcat.consume(cluster.brokers, "orders") == numbers(200)

    def test_missing_partition(self):
        """A directory without the files of a partition that it has held is not a new one."""
        with Cluster(BROKERD, 1, ("--topic", "orders:2")) as cluster:
            client("kcat").produce(cluster.form().brokers, "orders", 0, 100)
            cluster.end(1, signal.SIGKILL)
            for file in (cluster.folder / "1").glob("p1*"):
                file.unlink()

            cluster.start(1)
            assert cluster.processes[1].wait(30) == 1
            assert "has held orders/1, and its file p1.state is missing" in cluster.said(1)

            cluster.start(1, "--accept-loss")
            cluster.hear(1, "orders/1 has no files, and begins anew")
            cluster.hear(1, "accepts clients", times=2)

    def test_other_topics(self):
        """A broker that lists topics in another order gets only those before the difference."""
        kcat = client("kcat")
        with Cluster(BROKERD, 3, ("--topic", "a", "--topic", "b", "--topic", "c")) as cluster:
            kcat.produce(cluster.form().brokers, "b", 0, 100)
            right = cluster.flags

            def start_anew(flags):
                cluster.end(3, signal.SIGKILL)
                shutil.rmtree(cluster.folder / "3")
                cluster.flags = flags
                cluster.start(3, "--new-disk")

            start_anew(["--topic", "a", "--topic", "c", "--topic", "b"])
            cluster.hear(1, "disagrees with n3: its topic number 2 is c")
            cluster.hear(3, "disagrees with n1: its topic number 2 is b")
            cluster.hear(3, "a/0 has caught up")
            kcat.produce(",".join(cluster.addresses[:2]), "b", 100, 100)
            assert not re.search("[bc]/0 has caught up", cluster.said(3))

            start_anew(right)
            cluster.hear(3, "b/0 has caught up")

    def test_flag_of_the_first_start(self):
        """--new-cluster in a unit file would let an empty directory pass for a lost one."""
        with Cluster(BROKERD, 1, ("--topic", "orders")) as cluster:
            assert "no longer needs" not in cluster.form().said(1)
            cluster.end(1)
            cluster.start(1, "--new-cluster")
            cluster.hear(1, "no longer needs --new-cluster")

    def test_unsupported_requests(self):
        """The client sees only a closed connection, so the log says why: once, and on one line."""
        def is_answered(api, version, name=b"app"):
            body = struct.pack(">hhih", api, version, 0, len(name)) + name + bytes(4)
            with socket.create_connection(cluster.brokers.split(":"), PATIENCE) as connection:
                connection.sendall(struct.pack(">i", len(body)) + body)
                return connection.recv(1) != b""

        metadata, api_versions, sasl_handshake = 3, 18, 17
        with Cluster(BROKERD, 1, ("--topic", "orders")) as cluster:
            cluster.form()
            assert is_answered(metadata, 1) and is_answered(api_versions, 9)
            for asked in ((metadata, 9), (metadata, 9), (sasl_handshake, 1, b"a\nb\xff")):
                assert not is_answered(*asked)
            assert re.findall("disconnects client (.*)", cluster.said(1)) == \
                ['"app": Metadata version 9 is not supported, only 0 to 4',
                 '"a?b?": API key 17 is not supported']
            assert not any(is_answered(api, 0) for api in range(100, 200))
            assert cluster.said(1).count("disconnects client") == 64

    def test_no_authentication(self):
        """The open port lies in a network namespace of its own, which nothing else reaches."""
        alone = ["unshare", "--map-root-user", "--net"]
        if subprocess.run([*alone, "true"], check=False).returncode != 0:
            pytest.skip("this machine permits no network namespaces")
        for host, warns in (("127.0.0.1", False), ("0.0.0.0", True)):
            with Cluster(BROKERD, 1, ("--topic", "orders")) as cluster:
                cluster.launcher = alone if warns else []
                cluster.flags += ["--listen", cluster.brokers.replace("127.0.0.1", host)]
                assert ("without authentication" in cluster.form().said(1)) == warns
