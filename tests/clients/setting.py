"""The clients that the tests of this folder use, and steps that several tests share."""

import functools
import pathlib

import programs
from environment import missing


@functools.cache
def client(name):
    """A missing client skips the test, and fails it in CI."""
    find = {"kcat": programs.kcat, "kafka-python": programs.kafka_python,
            "kafkajs": programs.kafkajs, "librdkafka": programs.librdkafka}[name]
    return find() or missing(name)


def preloading(library, *variables):
    """A launcher that loads a library of this folder."""
    shim = pathlib.Path(client("librdkafka")).resolve().with_name(f"lib{library}.so")
    return ["env", f"LD_PRELOAD={shim}", *variables, "ASAN_OPTIONS=verify_asan_link_order=0"]


def full_disk_launcher(folder):
    """Writes fail while the folder has a file full.write, and syncs while it has full.sync.
    Removals are slow while it has full.slow."""
    return preloading("full_disk", f"FULL_DISK={folder}/full")


def numbers(count, first=0):
    return [str(i) for i in range(first, first + count)]


def move(cluster, *replicas):
    """Puts orders/0 on these brokers, and waits until they hold it."""
    ids = ",".join(map(str, replicas))
    moved = programs.run([*client("kafkajs").words, "move", cluster.brokers, "orders", "0", ids])
    assert moved.strip() == ids, moved
