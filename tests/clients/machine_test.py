"""brokerd among the names and signals of its machine."""

import signal
import time

from cluster import PATIENCE, Cluster, wait_for
from environment import BROKERD
from setting import preloading

WITH_HANGUPS = ["env", "--default-signal=HUP"]  # even if the tests run under nohup


def test_peer_listens_on_its_last_address(cleanup):
    cluster = cleanup.enter_context(Cluster(BROKERD, 2, ("--topic", "orders:1:2")))
    cluster.launcher = preloading("many_addresses")
    real = cluster.addresses
    cluster.addresses = [address.replace("127.0.0.1", "many.test") for address in real]

    def elections():
        return sum(cluster.said(broker).count(": leads orders/0") for broker in (1, 2))

    for broker in (1, 2):
        cluster.start(broker, "--new-cluster", "--listen", real[broker - 1])
    wait_for("a leader", elections)

    leader = 1 if ": leads orders/0" in cluster.said(1) else 2
    cluster.end(leader, signal.SIGKILL)
    before = elections()
    cluster.start(leader, "--listen", real[leader - 1])
    wait_for("a leader after a restart", lambda: elections() > before)


def test_hangups_stop_gracefully(cleanup):
    """However many come, none counts as the second signal, which would end it at once."""
    cluster = cleanup.enter_context(Cluster(BROKERD))
    cluster.launcher = WITH_HANGUPS
    cluster.form()
    for broker, first in ((1, signal.SIGHUP), (2, signal.SIGTERM)):
        process = cluster.processes[broker]
        process.send_signal(first)
        until = time.monotonic() + PATIENCE
        while process.poll() is None and time.monotonic() < until:
            process.send_signal(signal.SIGHUP)
            time.sleep(0.001)
        assert process.poll() == 0
        assert cluster.said(broker).endswith(": stopped\n"), cluster.said(broker)


def test_nohup(cleanup):
    cluster = cleanup.enter_context(Cluster(BROKERD, 1))
    cluster.launcher = ["env", "--ignore-signal=HUP"]
    cluster.form()
    cluster.processes[1].send_signal(signal.SIGHUP)
    time.sleep(0.5)
    assert "stops" not in cluster.said(1)
    assert cluster.end(1) == 0
