"""brokerd when its machine runs short: of disks, of space, of descriptors."""

import contextlib
import errno
import pathlib
import shutil
import signal
import socket
import subprocess

import pytest

import programs
from cluster import Cluster, wait_for
from environment import BROKERD
from setting import client, full_disk_launcher, numbers


class TestLostDisks:
    def cluster(self, cleanup, *flags):
        return cleanup.enter_context(Cluster(BROKERD, 3, flags)).form()

    def replace_disk(self, cluster, broker):
        cluster.end(broker, signal.SIGKILL)
        shutil.rmtree(cluster.folder / str(broker))
        cluster.start(broker, "--new-disk")
        cluster.hear(broker, "a/0 has caught up")
        cluster.hear(broker, "has heard all brokers")

    def restart(self, cluster, broker):
        cluster.end(broker)
        cluster.start(broker)

    def test_appended_topics(self, cleanup):
        """They get leaders, also where the new disks are the majority, or alone."""
        kcat = client("kcat")
        cluster = self.cluster(cleanup, "--topic", "a")
        self.replace_disk(cluster, 3)
        self.replace_disk(cluster, 2)
        cluster.flags += ["--topic", "one:3:1", "--topic", "three:1:3"]
        for broker in (1, 2, 3):
            self.restart(cluster, broker)
        for broker in (1, 2, 3):
            wait_for(f"n{broker} accepts clients again", lambda broker=broker:
                     "accepts clients" in cluster.said(broker).rpartition("stopped")[2])

        for topic in ("one", "three"):
            kcat.produce(cluster.brokers, topic, 0, 100)
            assert sorted(kcat.consume(cluster.brokers, topic), key=int) == numbers(100)

    def test_forgotten_topic(self, cleanup):
        """A topic that the operator left out at --new-disk is no new one: the disk learns it."""
        cluster = self.cluster(cleanup, "--topic", "a", "--topic", "b")
        client("kcat").produce(cluster.brokers, "b", 0, 100)
        whole, cluster.flags = cluster.flags, ["--topic", "a", *Cluster.SMALL_FILES]
        self.replace_disk(cluster, 3)
        cluster.flags = whole
        self.restart(cluster, 3)

        cluster.hear(3, "b/0 has caught up")
        assert "\ninherited-topics 2\n" in (cluster.folder / "3" / "label").read_text()

    def test_lost_label(self):
        """--new-disk must not give the logs of one disk the identity of another."""
        with Cluster(BROKERD, 1, ("--topic", "a")) as cluster:
            cluster.form().end(1)
            (cluster.folder / "1" / "label").unlink()
            cluster.start(1, "--new-disk")
            assert cluster.processes[1].wait(30) == 75
            assert "has logs but no label" in cluster.said(1)
            assert not (cluster.folder / "1" / "label").exists()


class TestLostOutput:
    def test_reader_of_log_ends(self, cleanup):
        cluster = cleanup.enter_context(Cluster(BROKERD, 1))
        cluster.processes[1] = subprocess.Popen(cluster.command(1, "--new-cluster"),
                                                stderr=subprocess.PIPE)
        with cluster.processes[1].stderr as log:
            assert any(b"accepts clients" in line for line in log)

        assert cluster.end(1) == 0


class TestSlowRemovals:
    def test_retention(self):
        """The broker serves clients while it removes many segments, and a stop finishes that."""
        kcat = client("kcat")
        flags = ("--topic", "orders", "--segment-bytes", "1MiB")
        with Cluster(BROKERD, 1, flags) as cluster:
            def segments():
                return len(list((cluster.folder / "1").glob("p0-*.log")))

            cluster.launcher = full_disk_launcher(cluster.folder)
            subprocess.run(["kcat", "-P", "-b", cluster.form().brokers, "-t", "orders"],
                           input=(b"x" * 900_000 + b"\n") * 60, check=True, timeout=120)
            cluster.end(1)
            before = segments()
            (cluster.folder / "full.slow").touch()
            cluster.start(1, "--retention-bytes", "1MiB")
            wait_for("the first removals", lambda: segments() < before - 2)

            kcat.produce(cluster.brokers, "orders", 0, 1)
            assert segments() > 15
            cluster.processes[1].terminate()
            cluster.hear(1, "stops: answers", times=2)
            (cluster.folder / "full.slow").unlink()
            assert cluster.processes[1].wait(60) == 0
            assert segments() <= 15


class TestNoSpace:
    """Another program takes the last byte of the disk."""

    def mount(self, cleanup, cluster, broker):
        """Gives the broker a small file system."""
        holder = subprocess.Popen(
            ["unshare", "--map-root-user", "--mount", "sh", "-c",
             'mount -t tmpfs -o size=64m none "$0" && echo mounted && read -r _', cluster.folder],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        cleanup.enter_context(holder)
        if holder.stdout.readline() != "mounted\n":
            pytest.skip("this machine permits no mount namespaces")
        self.disk = pathlib.Path(f"/proc/{holder.pid}/root{cluster.folder}")
        (self.disk / "data").mkdir()
        (cluster.folder / str(broker)).symlink_to(self.disk / "data")

    def small_disk(self, cleanup, topic, *flags):
        """One broker on a small file system."""
        flags = ("--topic", topic, "--segment-bytes", "2MiB", *flags)
        cluster = cleanup.enter_context(Cluster(BROKERD, 1, flags))
        self.mount(cleanup, cluster, 1)
        return cluster.form()

    def cluster(self, cleanup, *flags):
        """The same with five log files of records."""
        cluster = self.small_disk(cleanup, "orders", *flags)
        producer = programs.SteadyProducer(client("librdkafka"), cluster.brokers, "orders",
                                           1, 10_000, 10_000, 1000)
        assert producer.end() == 0, producer.summary
        return cluster

    def fill(self):
        with open(self.disk / "other", "ab", buffering=0) as other:
            with pytest.raises(OSError) as refused:
                while True:
                    other.write(bytes(4096))
        assert refused.value.errno == errno.ENOSPC

    def test_start_without_reserve(self, cleanup):
        """The unused end of the newest log file gives the space."""
        cluster = self.small_disk(cleanup, "orders")
        producer = programs.SteadyProducer(client("librdkafka"), cluster.brokers, "orders",
                                           1, 300, 1000, 1000)
        assert producer.end() == 0, producer.summary
        cluster.end(1, signal.SIGKILL)
        (self.disk / "data" / "reserve").unlink()
        self.fill()

        cluster.start(1)

        cluster.hear(1, "accepts clients", times=2)
        assert len(client("kcat").consume(cluster.brokers, "orders")) == 300

    def test_start(self, cleanup):
        """The broker serves its records again, and a lower retention frees space."""
        kcat = client("kcat")
        cluster = self.cluster(cleanup)
        for starts, ending in enumerate((signal.SIGKILL, signal.SIGTERM), start=2):
            cluster.end(1, ending)
            self.fill()
            cluster.start(1)
            cluster.hear(1, "accepts clients", times=starts)
            assert len(kcat.consume(cluster.brokers, "orders")) == 10_000

        cluster.end(1)
        self.fill()
        cluster.start(1, "--retention-bytes", "2MiB")
        cluster.hear(1, "accepts clients", times=4)
        kcat.produce(cluster.brokers, "orders", 0, 100)
        wait_for("free space", lambda: shutil.disk_usage(self.disk).free > 1 << 20)

    def send_large(self, cluster, partition, count):
        subprocess.run(["kcat", "-P", "-b", cluster.brokers, "-t", "orders", "-p", str(partition)],
                       input=(b"x" * 900_000 + b"\n") * count, check=True, timeout=60)

    def test_busy_partitions(self, cleanup):
        """A start copies the last batch of each."""
        kcat = client("kcat")
        cluster = self.small_disk(cleanup, "orders:8")
        for partition in range(8):
            self.send_large(cluster, partition, 1)
        self.fill()
        for partition in range(8):
            self.send_large(cluster, partition, 1)  # into space that is allocated already
        cluster.end(1, signal.SIGKILL)
        self.fill()
        cluster.start(1)
        cluster.hear(1, "accepts clients", times=2)
        assert len(kcat.consume(cluster.brokers, "orders")) == 16

    def test_few_large_batches(self, cleanup):
        """Retention frees their files, although a snapshot usually waits for more entries."""
        kcat = client("kcat")
        cluster = self.small_disk(cleanup, "orders")
        self.send_large(cluster, 0, 11)
        cluster.end(1)
        self.fill()
        cluster.start(1, "--retention-bytes", "2MiB")
        wait_for("free space", lambda: shutil.disk_usage(self.disk).free > 2 << 20)
        kcat.produce(cluster.brokers, "orders", 0, 100)

    def test_appended_topic(self, cleanup):
        cluster = self.small_disk(cleanup, "orders")
        cluster.end(1)
        self.fill()
        cluster.start(1, "--topic", "later")
        cluster.hear(1, "accepts clients", times=2)

    def test_retention(self, cleanup):
        cluster = self.cluster(cleanup, "--retention-time", "4s")
        self.fill()
        wait_for("free space", lambda: shutil.disk_usage(self.disk).free > 4 << 20)
        client("kcat").produce(cluster.brokers, "orders", 0, 100)

    def test_full_follower(self, cleanup):
        """The leader has space, but cannot commit the entry that deletes records by itself."""
        flags = ("--topic", "orders:1:2", "--segment-bytes", "2MiB", "--retention-time", "4s")
        cluster = cleanup.enter_context(Cluster(BROKERD, 2, flags))
        self.mount(cleanup, cluster, 2)
        cluster.form()
        self.fill()
        self.send_large(cluster, 0, 3)
        client("kcat").produce(cluster.brokers, "orders", 0, 100)
        assert "needs a follower whose disk is full" in cluster.said(1)

    def test_last_segment(self, cleanup):
        """It holds only expired records, and the disk has no space for a successor."""
        cluster = self.small_disk(cleanup, "orders", "--retention-time", "2s")
        self.fill()
        self.send_large(cluster, 0, 2)
        cluster.hear(1, "the disk is full")
        client("kcat").produce(cluster.brokers, "orders", 0, 100)


class TestNoDescriptors:
    def test_moved_partitions_arrive(self):
        """Clients lose the descriptors that the files of these partitions need."""
        flags = ("--topic", "orders:70:1")
        with Cluster(BROKERD, 2, flags) as cluster, contextlib.ExitStack() as stack:
            cluster.launcher = ["prlimit", "--nofile=256"]
            host, port = cluster.form().addresses[1].split(":")
            for _ in range(140):
                stack.enter_context(socket.create_connection((host, int(port))))
            cluster.hear(2, "new clients cannot connect")
            moved = programs.run([*client("kafkajs").words, "move", cluster.addresses[0],
                                  "orders", ",".join(numbers(70)), "1,2"],
                                 patience=300)  # the syncs of 70 partitions run one by one

            assert [sorted(ids.split(",")) for ids in moved.split()] == [["1", "2"]] * 70
            assert cluster.end(2) == 0, cluster.said(2)
