"""Idempotent producers on a partition that has retired producers."""

import itertools
import socket
import struct
import subprocess
import time

import pytest

from cluster import PATIENCE, Cluster, free_port
from environment import BROKERD
from lying_proxy import LyingProxy
from setting import client, numbers
from wire import batch, request, response

NOT_LEADER = 6
IDLE_PRODUCERS = 1000  # whose batches brokerd remembers


class TestForgetting:
    @pytest.fixture(autouse=True)
    def set_up(self, cleanup):
        self.behind, self.front = free_port(), free_port()
        self.brokers, self.ids = f"127.0.0.1:{self.front}", itertools.count(1)
        cleanup.enter_context(Cluster(BROKERD, 1, (
            "--topic", "orders", "--producer-expiry", "100ms", "--advertise", self.brokers,
            "--listen", f"127.0.0.1:{self.behind}"))).form()

    def forget_producers(self):
        """So many others come and expire that every earlier producer retires."""
        with socket.create_connection(("127.0.0.1", self.behind), PATIENCE) as connection, \
                connection.makefile("rb") as reader:
            for count in (IDLE_PRODUCERS + 1, 1):
                time.sleep(0.15)
                for producer in itertools.islice(self.ids, count):
                    connection.sendall(request(0, 3, struct.pack(">hhi", -1, 1, 30_000),
                                               batch(producer, b"other")))
                for _ in range(count):
                    response(reader)

    def produce(self, cleanup, words, count, forgotten_at, error):
        """The partition forgets before that request, which gets the error, if any, on its way.

        Returns the number of produce requests.
        """
        def error_for(number):
            if number != forgotten_at:
                return None
            self.forget_producers()
            return error

        proxy = LyingProxy(self.front, self.behind, error_for)
        cleanup.callback(proxy.close)
        subprocess.run(words, check=True, timeout=2 * PATIENCE, stdout=subprocess.DEVNULL)
        assert proxy.produced > forgotten_at
        stored = client("kcat").consume(self.brokers, "orders")
        assert [text for text in stored if text != "other"] == numbers(count)
        return proxy.produced

    def librdkafka(self, cleanup, forgotten_at, error=None):
        self.produce(cleanup, [client("librdkafka"), self.brokers, "orders", "1", "50", "100", "0",
                               "batch.num.messages=1"], 50, forgotten_at, error)

    def test_first_batch_overtaken(self, cleanup):
        self.librdkafka(cleanup, 1, NOT_LEADER)

    def test_later_batch_overtaken(self, cleanup):
        self.librdkafka(cleanup, 10, NOT_LEADER)

    def test_resumption_of_librdkafka(self, cleanup):
        self.librdkafka(cleanup, 10)

    def test_resumption_of_kafkajs(self, cleanup):
        """Without a retry, in which it would renumber the batches of other partitions."""
        words = [*client("kafkajs").words, "produce", self.brokers, "orders", "0", "100"]
        assert self.produce(cleanup, words, 100, 3, None) == 5

    def test_overtaking_without_api_versions(self):
        """Neither a new producer nor a retired one skips a batch, however often it tries."""
        def error_of(producer, sequence):
            with socket.create_connection(("127.0.0.1", self.behind), PATIENCE) as connection, \
                    connection.makefile("rb") as reader:
                connection.sendall(request(0, 3, struct.pack(">hhi", -1, -1, 30_000),
                                           batch(producer, b"own", sequence)))
                return int.from_bytes(response(reader)[24:26], "big")

        retired, new = 5000, 5001
        assert error_of(retired, 0) == 0
        self.forget_producers()
        assert [error_of(new, sequence) for sequence in (1, 1, 0, 1)] == [45, 45, 0, 0]
        assert [error_of(retired, sequence) for sequence in (2, 2, 1, 2)] == [45, 45, 0, 0]
