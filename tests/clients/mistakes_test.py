"""What brokerd makes of an operator's mistakes with directories and flags."""

import re
import shutil
import signal
import socket
import time

from cluster import PATIENCE, Cluster, wait_for
from environment import BROKERD
from setting import full_disk_launcher

REFUSED = 75


def tokens_in(manifest):
    return manifest.read_text().count("\ntoken ")


def formed(cleanup, brokers=3):
    made = cleanup.enter_context(Cluster(BROKERD, brokers, ("--topic", "orders")))
    made.form()
    for path in made.folder.glob("*/label"):
        wait_for("the brokers have met", lambda path=path: tokens_in(path) == brokers)
    return made


def assert_refused(cluster, words, *flags):
    cluster.start(1, *flags)
    assert cluster.processes[1].wait(PATIENCE) == REFUSED
    assert words in cluster.said(1)


def test_directory_of_another_cluster(cleanup):
    own, other = formed(cleanup), formed(cleanup)
    for cluster in (own, other):
        cluster.end(1, signal.SIGKILL)
    (own.folder / "1").rename(own.folder / "kept")
    shutil.move(other.folder / "1", own.folder / "1")

    assert_refused(own, "belongs to another cluster than those of the majority")

    shutil.rmtree(own.folder / "1")
    (own.folder / "kept").rename(own.folder / "1")
    own.start(1)
    own.hear(1, "accepts clients", times=2)
    assert "without --new-disk" not in own.said(2)


def test_strangers_connect_first(cleanup):
    """Another cluster still names the address of n1, whose own peers start a moment later."""
    own, other = formed(cleanup), formed(cleanup)
    for cluster in (own, other):
        for broker in (1, 2, 3):
            cluster.end(broker, signal.SIGKILL)
    other.addresses[0] = own.addresses[0]
    other.start(2)
    other.start(3)
    own.start(1)
    own.hear(1, "disagrees with n2")
    own.hear(1, "disagrees with n3")
    own.start(2)
    own.hear(1, "accepts clients", times=2)


def test_token_on_a_full_disk(cleanup):
    cluster = formed(cleanup)
    cluster.end(1)
    launcher, cluster.launcher = cluster.launcher, full_disk_launcher(cluster.folder)
    cluster.start(1)
    cluster.hear(1, "accepts clients", times=2)
    cluster.launcher = launcher
    cluster.end(2)
    shutil.rmtree(cluster.folder / "2")
    full = cluster.folder / "full.write"
    full.touch()

    cluster.start(2, "--new-disk")
    cluster.hear(1, "has no space for the file label")
    time.sleep(0.5)  # for several attempts
    full.unlink()
    wait_for("n1 stores the new token", lambda: tokens_in(cluster.folder / "1/label") == 4)
    assert cluster.said(1).count("has no space for the file label") == 1


def test_empty_directories(cleanup):
    """Neither counts as foreign, and only the one without --new-disk is ignored."""
    cluster = formed(cleanup)
    for broker, flag in ((1, "--new-disk"), (2, "--new-cluster")):
        cluster.end(broker)
        shutil.rmtree(cluster.folder / str(broker))
        cluster.start(broker, flag)
        cluster.hear(1, "orders/0 has caught up")
    cluster.hear(3, "disagrees with n2: it has another data directory without --new-disk")
    cluster.hear(2, "ignores this one")
    assert not re.search("disagrees with n1|other settings", cluster.said(3))


def test_other_flags(cleanup):
    cluster = formed(cleanup)
    cluster.end(3)
    cluster.start(3, "--retention-time", "7s")
    cluster.hear(1, "n3 has other settings for orders: retention.bytes=-1:retention.ms=7000")
    cluster.end(3, signal.SIGKILL)
    cluster.addresses[:2] = cluster.addresses[1::-1]
    cluster.start(3)
    cluster.hear(1, "disagrees with n3: its --broker flags name this address as that of n2")


def test_label(cleanup):
    cluster = formed(cleanup, brokers=1)
    cluster.end(1)
    label = cluster.folder / "1/label"
    host, port = cluster.brokers.split(":")
    with socket.create_server((host, int(port))):
        assert_refused(cluster, "did not start", "--topic", "typo")
    assert "typo" not in label.read_text()

    cluster.flags[1] = "other"
    assert_refused(cluster, "has these topics: orders:1:1")
    label.unlink()
    assert_refused(cluster, "exactly the former --topic flags")
