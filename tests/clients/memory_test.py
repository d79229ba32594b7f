"""Connections that close, stall, trickle or do not read stay within --memory, and others go on."""

import concurrent.futures
import contextlib
import functools
import pathlib
import re
import resource
import socket
import struct
import subprocess
import threading
import time

import pytest

import programs
from cluster import PATIENCE, Cluster, wait_for
from environment import BROKERD
from setting import client
from wire import batch, request, response

KIB, MIB = 1 << 10, 1 << 20
LIMIT = 64 * MIB
VALUE = b"x" * 900_000
METADATA = struct.pack(">ihhihi", 14, 3, 1, 0, -1, -1)  # of all topics
large_batch = functools.cache(lambda: batch(-1, VALUE))


def fetch(offset, wait_ms=0, padding=0):
    """padding: how many more times it names the partition."""
    part = struct.pack(">qi", offset, MIB)
    frame = request(1, 4, struct.pack(">iiiib", -1, wait_ms, 1, MIB, 0), part)
    body = frame[4:-20] + struct.pack(">i", 1 + padding) + (bytes(4) + part) * (1 + padding)
    return struct.pack(">i", len(body)) + body


def produce(batches=1):
    frame = request(0, 3, struct.pack(">hhi", -1, -1, 30_000), b"")
    body = frame[4:-8] + struct.pack(">i", batches) + (bytes(4) + large_batch()) * batches
    return struct.pack(">i", len(body)) + body


def half_sent(size, sent):
    return struct.pack(">ihhih", size, 0, 3, 0, -1) + bytes(sent)


def as_peer(data):
    return b"brk1" + struct.pack(">i", 1) + data


def is_stored(answer):
    return answer[24:26] == bytes(2)


class Broker:
    def __init__(self, cleanup, *flags):
        self.cleanup = cleanup
        self.cluster = cleanup.enter_context(Cluster(BROKERD, 1, (
            "--memory", "64MiB", "--topic", "orders", *flags))).form()
        self.host, self.port = self.cluster.brokers.split(":")

    def memory(self, figure="VmHWM"):
        status = pathlib.Path(f"/proc/{self.cluster.processes[1].pid}/status").read_text()
        return int(re.search(figure + r":\s+(\d+) kB", status)[1]) * KIB

    def connect(self, count=1):
        _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
        if most < count + 500:
            pytest.skip(f"this machine permits only {most} open files")
        resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
        return [self.cleanup.enter_context(
            socket.create_connection((self.host, int(self.port)), PATIENCE)) for _ in range(count)]

    def ask(self, frame, connection=None):
        """As every client does, it connects again if the broker has closed its connection."""
        for _ in range(5):
            connection = connection or self.connect()[0]
            with contextlib.suppress(ConnectionError), connection.makefile("rb") as reader:
                connection.sendall(frame)
                if answer := response(reader):
                    return answer
            connection = None
        raise AssertionError("the broker closes every connection")

    def fill(self, batches):
        """Beyond 40, the first batches are only on the disk."""
        connection, = self.connect()
        for _ in range(batches):
            assert is_stored(self.ask(produce(), connection))

    def flood(self, count, data, piece=MIB):
        """So many connections send these bytes as far as they get, and read nothing."""
        left = {connection: memoryview(data) for connection in self.connect(count)}
        for connection in left:
            connection.setblocking(False)
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 64 * KIB)

        def send_round():
            for connection, rest in list(left.items()):
                try:
                    left[connection] = rest[connection.send(rest[:piece]):]
                except BlockingIOError:
                    continue
                except ConnectionError:
                    left[connection] = b""
                if not left[connection]:
                    del left[connection]

        def send_rest():
            while left and not over.wait(0.002):
                send_round()

        connections, over = list(left), threading.Event()
        send_round()
        sender = threading.Thread(target=send_rest)
        sender.start()
        self.cleanup.callback(sender.join)
        self.cleanup.callback(over.set)
        return connections

    def serves_others(self):
        for _ in range(10):
            assert is_stored(self.ask(produce()))
            assert len(self.ask(fetch(0))) > len(VALUE)


# How many connections, and what each of them sends.
FLOODS = {
    "unread_fetches_from_disk": (200, lambda: fetch(0) * 20),
    "unread_fetches_from_memory": (200, lambda: fetch(49) * 20),
    "unread_metadata": (300, lambda: METADATA * 3000),
    "fetches_behind_a_parked_one": (200, lambda: fetch(50, 30_000) + fetch(49) * 3),
    "metadata_behind_a_parked_fetch": (300, lambda: fetch(50, 30_000) + METADATA * 99),
    "long_metadata_behind_a_parked_fetch": (20, lambda: fetch(50, 30_000) + 99 * (
        struct.pack(">ihhihi", 14 + 30_002 * 10, 3, 1, 0, -1, 10)
        + (struct.pack(">h", 30_000) + bytes(30_000)) * 10)),
    "long_parked_fetches": (200, lambda: fetch(50, 30_000, padding=5000) * 4),
    "half_sent_short_requests": (3000, lambda: half_sent(1000, 500)),
    "half_sent_batches": (300, lambda: half_sent(MIB, MIB - 1000)),
    "half_sent_large_requests": (30, lambda: half_sent(16 * MIB, 16 * MIB - 1000)),
    "half_sent_oversized_requests": (10, lambda: struct.pack(">i", 50 * MIB) + produce(20)[4:]),
    "half_sent_datagrams": (100, lambda: as_peer(half_sent(MIB, MIB - 1000))),
    "half_sent_large_datagrams": (30, lambda: as_peer(
        struct.pack(">i", 16) + bytes(16) + half_sent(16 * MIB, 16 * MIB - 1000))),
}


@pytest.mark.parametrize("name", FLOODS)
def test_stalled_connections(cleanup, name):
    broker = Broker(cleanup, "--topic", "wide:60")
    broker.fill(50)
    count, data = FLOODS[name]
    broker.flood(count, data())
    time.sleep(1)  # gives them a head start
    broker.serves_others()
    assert broker.memory() < LIMIT


def test_trickling_connections(cleanup):
    """Their bytes do not count as progress."""
    broker = Broker(cleanup)
    broker.fill(1)
    broker.flood(300, half_sent(MIB, MIB - 1000), piece=20)
    broker.serves_others()
    broker.cluster.hear(1, "short of memory")
    assert broker.memory() < LIMIT


@pytest.mark.parametrize("linger", [False, True], ids=["closed", "reset"])
def test_closed_connections(cleanup, linger):
    broker = Broker(cleanup)
    connections = broker.connect(3000)
    wait_for("all are accepted", lambda: len(broker.cluster.open_files(1)) > 3000)
    before = broker.memory()
    for connection in connections:
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", linger, 0))
        connection.close()
    wait_for("all are closed", lambda: len(broker.cluster.open_files(1)) < 30)
    assert broker.memory() < before + 2 * MIB


def test_silent_connections_make_way(cleanup):
    broker = Broker(cleanup)
    broker.fill(1)
    oldest, *_ = broker.connect(12_000)
    broker.serves_others()
    with pytest.raises(ConnectionResetError):
        oldest.recv(1)


def test_one_batch_wakes_many_consumers(cleanup):
    """All get it, although their responses do not fit together."""
    broker = Broker(cleanup)
    consumers = broker.connect(300)
    for consumer in consumers:
        consumer.sendall(fetch(0, 30_000))
    broker.ask(METADATA)  # their fetches are parked by now
    broker.fill(1)
    with concurrent.futures.ThreadPoolExecutor(len(consumers)) as pool:
        sizes = list(pool.map(lambda each: len(response(each.makefile("rb"))), consumers))
    assert min(sizes) > len(VALUE)
    assert broker.memory() < LIMIT


def test_overload_closes_no_connection(cleanup):
    """Clients that send and read as fast as they can only have to wait."""
    broker = Broker(cleanup)
    broker.fill(1)
    frames = (produce() + fetch(0)) * 2

    def work(connection):
        sender = threading.Thread(target=connection.sendall, args=(frames,))
        sender.start()
        with connection.makefile("rb") as reader:
            answers = [response(reader) for _ in range(4)]
        sender.join()
        return all(map(is_stored, answers[::2])) and min(map(len, answers[1::2])) > len(VALUE)

    with concurrent.futures.ThreadPoolExecutor(150) as pool:
        assert all(pool.map(work, broker.connect(150)))
    assert "short of memory" not in broker.cluster.said(1)
    assert broker.memory() < LIMIT


def test_largest_request_passes_stalled_ones(cleanup):
    broker = Broker(cleanup)
    broker.flood(10, half_sent(16 * MIB, 1000))
    assert is_stored(broker.ask(produce(18)))
    assert len(client("kcat").consume(broker.cluster.brokers, "orders")) == 18


def test_largest_batch_is_read(cleanup):
    broker = Broker(cleanup, "--message-bytes", "15MiB", "--segment-bytes", "32MiB")
    value = "x" * 15_000_000
    subprocess.run(["kcat", "-P", "-b", broker.cluster.brokers, "-t", "orders", "-X",
                    "message.max.bytes=16000000"], input=value, text=True, check=True, timeout=60)
    broker.flood(10, fetch(0) * 4)
    assert client("kcat").consume(broker.cluster.brokers, "orders") == [value]


def test_stalled_clients_do_not_delay_brokers(cleanup):
    """Large batches are replicated while clients hold the memory of both followers."""
    cluster = cleanup.enter_context(Cluster(BROKERD, 3, (
        "--memory", "64MiB", "--topic", "orders:1:3:min.insync.replicas=3"))).form()
    kcat = client("kcat")
    kcat.produce(cluster.brokers, "orders", 0, 1)
    leader = kcat.partitions(cluster.brokers, "orders")[0][0]
    followers = {1, 2, 3} - {leader}
    for follower in followers:
        host, port = cluster.addresses[follower - 1].split(":")
        for _ in range(50):
            connection = cleanup.enter_context(socket.create_connection((host, int(port))))
            connection.sendall(half_sent(MIB, 1000))
    programs.run([*kcat.words, "-P", "-b", cluster.addresses[leader - 1], "-t", "orders"],
                 (VALUE.decode() + "\n") * 20)
    assert kcat.partitions(cluster.addresses[leader - 1], "orders")[0][0] == leader
