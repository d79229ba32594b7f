"""brokerd keeps every record if its operator restores a file or forces a leader."""

import os
import re
import shutil
import signal
import time

import pytest

import programs
from cluster import Cluster, wait_for
from environment import BROKERD
from setting import client, move, numbers

RECORDS = [f"{number:04}" * 5000 for number in range(200)]
RESTORED = "restored files, which hold the records below offset 200"


class TestLoneBroker:
    @pytest.fixture(autouse=True)
    def set_up(self, cleanup):
        client("kcat")
        flags = ("--topic", "orders", "--segment-bytes", "1MiB", "--message-bytes", "64KiB")
        self.cluster = cleanup.enter_context(Cluster(BROKERD, 1, flags)).form()
        lines = self.cluster.folder / "lines"
        lines.write_text("\n".join(RECORDS) + "\n")
        self.kcat("-P", "-X", "batch.num.messages=2", "-l", str(lines))
        assert self.cluster.end(1) == 0
        self.data = self.cluster.folder / "1"
        self.segments = sorted(self.data.glob("p0-*.log"))
        self.backup = shutil.copytree(self.data, self.cluster.folder / "backup")

    def kcat(self, *words):
        return programs.run(["kcat", "-b", self.cluster.brokers, "-t", "orders", "-p", "0", *words])

    def repair(self, message):
        said = self.cluster.said(1)
        self.cluster.start(1, "--accept-loss")
        for words in (message, "accepts clients"):
            self.cluster.hear(1, words, times=said.count(words) + 1)

    def assert_repaired(self, message, records=RECORDS):
        self.repair(message)
        assert self.kcat("-C", "-e", "-q").split() == records

    def assert_refused(self):
        self.cluster.start(1)
        self.cluster.hear(1, "term and vote are older than the log")
        assert self.cluster.processes.pop(1).wait() == 1

    def start_damaged(self):
        said = self.cluster.said(1)
        self.cluster.start(1)
        for words in ("--accept-loss", "is recovered up to"):
            self.cluster.hear(1, words, times=said.count(words) + 1)
        assert self.cluster.end(1) == 0

    def test_segments_restored_after_starts(self):
        for segment in self.segments[2], self.segments[1]:
            segment.unlink()
            self.start_damaged()
            self.start_damaged()
        for segment in self.segments[1:3]:
            shutil.copy(self.backup / segment.name, segment)

        self.assert_repaired(RESTORED)

    def test_restored_segment_is_unreadable(self):
        """A link to itself stands for a wrong owner, which would not stop root."""
        segment = self.segments[1]
        segment.unlink()
        self.start_damaged()
        segment.symlink_to(segment.name)

        self.cluster.start(1, "--accept-loss")
        assert self.cluster.processes[1].wait(30) == 75
        assert f"cannot read {segment.name}: Too many levels" in self.cluster.said(1)
        segment.unlink()
        shutil.copy(self.backup / segment.name, segment)
        self.assert_repaired(RESTORED)

    def force(self):
        """In the term that follows the first damage."""
        self.cluster.start(1, "--force-leader=orders/0:2")
        self.cluster.hear(1, "leads orders/0", times=2)
        self.cluster.hear(1, "accepts clients", times=2)

    def test_forced_leader_keeps_restored_segment(self):
        self.segments[1].unlink()
        self.start_damaged()
        shutil.copy(self.backup / self.segments[1].name, self.segments[1])

        self.force()

        assert self.kcat("-C", "-e", "-q").split() == RECORDS

    def test_restore_keeps_segment_of_forced_leader(self):
        self.segments[2].unlink()
        self.start_damaged()
        self.force()
        client("kcat").produce_batch(self.cluster.brokers, "orders", 7000, 10)
        records = self.kcat("-C", "-e", "-q").split()
        assert self.cluster.end(1) == 0
        self.segments[0].unlink()
        self.start_damaged()
        shutil.copy(self.backup / self.segments[0].name, self.segments[0])

        self.assert_repaired("goes on with its restored files", records)

    def test_backup_copied_over_salvaged_log(self):
        self.segments[1].unlink()
        self.start_damaged()
        shutil.copytree(self.backup, self.data, dirs_exist_ok=True)

        self.assert_refused()
        self.assert_repaired(RESTORED)

    def test_abandoned_records_stay_deleted(self):
        self.segments[1].unlink()
        self.repair("goes on with the records before the damage")
        for first in range(7000, 7030, 10):
            client("kcat").produce_batch(self.cluster.brokers, "orders", first, 10)
        sound = self.kcat("-C", "-e", "-q").split()[:-10]
        assert self.cluster.end(1) == 0
        newest = max(self.data.glob("p0-*.log"))
        newest.write_bytes(newest.read_bytes().replace(b"7025", b"7X25"))
        self.start_damaged()
        for segment in self.segments:
            shutil.copy(self.backup / segment.name, segment)

        self.assert_repaired("goes on with the records before the damage", sound)

    def assert_newest_restored(self, damage):
        for witness in (*self.data.glob("p0.clean"), *self.data.glob("p0-*.index")):
            witness.unlink()  # as after a crash
        newest = self.segments[-1]
        damage(newest)
        self.start_damaged()
        assert newest.name in self.cluster.said(1)
        self.start_damaged()
        shutil.copy(self.backup / newest.name, newest)

        self.assert_repaired(RESTORED)

    def test_newest_segment_is_missing(self):
        self.assert_newest_restored(os.remove)

    def test_newest_segment_is_cut(self):
        self.assert_newest_restored(lambda path: os.truncate(path, 512))

    def test_state_is_cut(self):
        """One copy of the hard state is enough."""
        os.truncate(self.data / "p0.state", 4096)

        before = self.cluster.said(1).count("accepts clients")
        self.cluster.start(1)
        self.cluster.hear(1, "accepts clients", times=before + 1)
        assert self.kcat("-C", "-e", "-q").split() == RECORDS


class TestTwoReplicas:
    @pytest.fixture(autouse=True)
    def set_up(self, cleanup):
        self.kcat = client("kcat")
        self.cluster = cleanup.enter_context(Cluster(BROKERD, 2, ("--topic", "orders:1:2"))).form()
        self.kcat.produce(self.cluster.brokers, "orders", 0, 20)
        self.cluster.end(2, signal.SIGKILL)
        self.data = self.cluster.folder / "2"

    def test_manifest_is_missing_too(self):
        for file in (self.data / "p0.state", self.data / "label"):
            file.unlink()

        self.cluster.start(2, "--new-cluster")

        self.cluster.hear(2, "has held orders/0, and its file p0.state is missing")
        assert self.cluster.processes.pop(2).wait() == 1

    def test_sound_replica_is_forced_to_lead(self):
        cluster = self.cluster
        os.truncate(max(self.data.glob("p0-*.log")), 512)
        cluster.start(2)
        cluster.hear(2, "index 0, and its log is damaged")
        cluster.hear(1, "its last entry has")
        flag = "--force-leader=orders/0:" + re.findall(r"is in term (\d+)", cluster.said(1))[-1]
        cluster.end(1)

        cluster.start(1, flag)
        cluster.hear(1, "goes on with this broker as its only replica")
        cluster.hear(1, "accepts clients", times=2)
        self.kcat.produce(cluster.addresses[0], "orders", 20, 20)
        move(cluster, 1, 2)
        cluster.hear(2, "orders/0 is repaired")

        cluster.end(1)
        cluster.start(1, flag)
        cluster.hear(1, "ignores --force-leader for orders/0")
        cluster.hear(1, "accepts clients", times=3)
        assert self.kcat.consume(cluster.brokers, "orders") == numbers(40)

    def test_forced_leader_is_lost_too(self):
        """n1 has not heard of the term in which n2 was forced."""
        cluster = self.cluster
        cluster.end(1, signal.SIGKILL)
        term = re.findall(r"leads orders/0 in term (\d+)", cluster.said(1) + cluster.said(2))
        order = f"--force-leader=orders/0:{max(map(int, term))}"
        cluster.start(2, f"{order}:5000000")
        cluster.hear(2, "leads orders/0 in term 5251073")
        cluster.hear(2, "accepts clients", times=2)
        cluster.end(2)
        os.truncate(max(self.data.glob("p0-*.log")), 512)
        cluster.start(2)
        cluster.hear(2, "a leader was forced, and this replica does not campaign")
        cluster.end(2)

        cluster.start(1, f"{order}:5251074")
        cluster.hear(1, "leads orders/0 in term 6295553")
        cluster.hear(1, "accepts clients", times=2)
        cluster.start(2)
        move(cluster, 1, 2)

        cluster.hear(2, "orders/0 is repaired")
        assert self.kcat.consume(cluster.brokers, "orders") == numbers(20)


class TestOlderCopy:
    def test_lost_records_are_kept_aside(self):
        """n1 and n2 confirm records. n2 returns on an older copy, and elects a leader with n3."""
        kcat = client("kcat")
        with Cluster(BROKERD, 3, ("--topic", "orders")) as cluster:
            def start(*brokers):
                starts = {n: cluster.said(n).count("accepts clients") for n in brokers}
                for broker in brokers:
                    cluster.start(broker)
                for broker in brokers:
                    cluster.hear(broker, "accepts clients", times=starts[broker] + 1)

            kcat.produce(cluster.form().brokers, "orders", 0, 10)
            cluster.end(2)
            shutil.copytree(cluster.folder / "2", cluster.folder / "copy")
            start(2)
            time.sleep(1)  # n2 catches up, so that n3 can hand over and knows the next term
            cluster.end(3)
            kcat.produce(cluster.brokers, "orders", 1000, 10)
            time.sleep(1)  # a follower learns of the commit from the next heartbeat
            for broker in 1, 2:
                cluster.end(broker)
            shutil.rmtree(cluster.folder / "2")
            (cluster.folder / "copy").rename(cluster.folder / "2")
            start(2, 3)
            kcat.produce(cluster.brokers, "orders", 2000, 10)

            cluster.start(1)
            cluster.hear(1, "lacks offsets 10 to 19, which were committed")
            kept, = wait_for("the file", lambda: list(cluster.folder.glob("1/lost-p0-10-*.log")))
            assert all(value.encode() in kept.read_bytes() for value in numbers(10, 1000))
