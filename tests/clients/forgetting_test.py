"""Idempotent producers on a partition that has forgotten producers.

  forgetting_test.py BROKERD PRODUCER MODULES [CASE ..]     setting.py says what these are
"""

import itertools
import pathlib
import socket
import struct
import subprocess
import sys
import time
import unittest

from cluster import PATIENCE, Cluster, free_port
from setting import BROKERD, client, numbers, run_cases
from wire import batch, request, response

sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / "live"))
from lying_proxy import LyingProxy  # noqa: E402

NOT_LEADER = 6
IDLE_PRODUCERS = 1000  # that brokerd remembers


class Forgetting(unittest.TestCase):
    def setUp(self):
        self.behind, self.front = free_port(), free_port()
        self.brokers, self.ids = f"127.0.0.1:{self.front}", itertools.count(1)
        self.enterContext(Cluster(BROKERD, 1, (
            "--topic", "orders", "--producer-expiry", "100ms", "--advertise", self.brokers,
            "--listen", f"127.0.0.1:{self.behind}"))).form()

    def forget_producers(self):
        """So many others come and expire that no earlier producer is remembered."""
        with socket.create_connection(("127.0.0.1", self.behind), PATIENCE) as connection, \
                connection.makefile("rb") as reader:
            for count in (IDLE_PRODUCERS + 1, 1):
                time.sleep(0.15)
                for producer in itertools.islice(self.ids, count):
                    connection.sendall(request(0, 3, struct.pack(">hhi", -1, 1, 30_000),
                                               batch(producer, b"other")))
                for _ in range(count):
                    response(reader)

    def produce(self, words, count, forgotten_at, error):
        """The partition forgets before that request, which gets the error, if any, on its way.

        Returns the number of produce requests.
        """
        def error_for(number):
            if number != forgotten_at:
                return None
            self.forget_producers()
            return error

        proxy = LyingProxy(self.front, self.behind, error_for)
        self.addCleanup(proxy.close)
        subprocess.run(words, check=True, timeout=2 * PATIENCE, stdout=subprocess.DEVNULL)
        self.assertGreater(proxy.produced, forgotten_at)
        stored = client("kcat").consume(self.brokers, "orders")
        self.assertEqual([text for text in stored if text != "other"], numbers(count))
        return proxy.produced

    def librdkafka(self, forgotten_at, error=None):
        self.produce([client("librdkafka"), self.brokers, "orders", "1", "50", "100", "0",
                      "batch.num.messages=1"], 50, forgotten_at, error)

    def test_first_batch_overtaken(self):
        self.librdkafka(1, NOT_LEADER)

    def test_later_batch_overtaken(self):
        self.librdkafka(10, NOT_LEADER)

    def test_librdkafka_resumes(self):
        self.librdkafka(10)

    def test_kafkajs_resumes(self):
        """Without a retry, in which it would renumber the batches of other partitions."""
        words = [*client("kafkajs").words, "produce", self.brokers, "orders", "0", "100"]
        self.assertEqual(self.produce(words, 100, 3, None), 5)


if __name__ == "__main__":
    run_cases()
