"""What the tests of this folder get on their command line: BROKERD PRODUCER MODULES [CASE ..].

BROKERD and PRODUCER are the built programs, MODULES is the folder with the installed kafkajs. A
missing client skips its cases; where the environment variable CI is set, it fails them. A CASE is
written as Members.test_lost_disk; without one, all run.
"""

import os
import pathlib
import sys
import unittest

import programs

BROKERD, PRODUCER, MODULES = sys.argv[1:4]
CLIENTS = {"kcat": programs.kcat(), "kafka-python": programs.kafka_python(),
           "kafkajs": programs.kafkajs(MODULES),
           "librdkafka": PRODUCER if os.access(PRODUCER, os.X_OK) else None}


def client(name):
    found = CLIENTS[name]
    if found is None:
        missing = f"{name} is not installed; ./dev test installs it"
        if os.environ.get("CI"):
            raise AssertionError(missing)
        raise unittest.SkipTest(missing)
    return found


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


def run_cases():
    unittest.main(argv=[sys.argv[0], *sys.argv[4:]], verbosity=2)


def move(cluster, *replicas):
    """Puts orders/0 on these brokers, and waits until they hold it."""
    ids = ",".join(map(str, replicas))
    moved = programs.run([*client("kafkajs").words, "move", cluster.brokers, "orders", "0", ids])
    assert moved.strip() == ids, moved
