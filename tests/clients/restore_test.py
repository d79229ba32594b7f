"""A lone brokerd keeps every record if its operator restores or repairs a file.

  restore_test.py BROKERD PRODUCER MODULES [CASE ..]     setting.py says what these are
"""

import shutil
import unittest

import programs
from cluster import Cluster
from setting import BROKERD, client, run_cases

RECORDS = [f"{number:04}" * 5000 for number in range(200)]
RESTORED = "restored files, which hold the records below offset 200"


class LoneBroker(unittest.TestCase):
    def setUp(self):
        client("kcat")
        flags = ("--topic", "orders", "--segment-bytes", "1MiB", "--message-bytes", "64KiB")
        self.cluster = self.enterContext(Cluster(BROKERD, 1, flags)).form()
        lines = self.cluster.folder / "lines"
        lines.write_text("\n".join(RECORDS) + "\n")
        self.kcat("-P", "-X", "batch.num.messages=2", "-l", str(lines))
        self.assertEqual(self.cluster.end(1), 0)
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
        self.assertTrue(self.kcat("-C", "-e", "-q").split() == records)

    def assert_refused(self):
        self.cluster.start(1)
        self.cluster.hear(1, "term and vote are older than the log")
        self.assertEqual(self.cluster.processes.pop(1).wait(), 1)

    def start_damaged(self):
        said = self.cluster.said(1)
        self.cluster.start(1)
        for words in ("--accept-loss", "is recovered up to"):
            self.cluster.hear(1, words, times=said.count(words) + 1)
        self.assertEqual(self.cluster.end(1), 0)

    def test_segments_restored_after_starts(self):
        for segment in self.segments[2], self.segments[1]:
            segment.unlink()
            self.start_damaged()
            self.start_damaged()
        for segment in self.segments[1:3]:
            shutil.copy(self.backup / segment.name, segment)

        self.assert_repaired(RESTORED)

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
        self.assertEqual(self.cluster.end(1), 0)
        newest = max(self.data.glob("p0-*.log"))
        newest.write_bytes(newest.read_bytes().replace(b"7025", b"7X25"))
        self.start_damaged()
        for segment in self.segments:
            shutil.copy(self.backup / segment.name, segment)

        self.assert_repaired("goes on with the records before the damage", sound)

    def test_flipped_bit_in_newer_slot(self):
        state = self.data / "p0.state"
        content = bytearray(state.read_bytes())
        content[20] ^= 1
        state.write_bytes(content)

        self.assert_refused()
        self.cluster.hear(1, "damaged in file p0.state at byte 0")
        self.assert_repaired("goes on with the term of its log")


if __name__ == "__main__":
    run_cases()
