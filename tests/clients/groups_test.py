"""The coordinator with real consumers: how long a group waits, and who keeps its partitions."""

import pathlib
import signal
import subprocess
import time

import pytest

from cluster import Cluster, wait_for
from environment import BROKERD
from setting import client

LEADS = "leads __consumer_offsets/0"


class Consumer:
    """rdkafka_consumer in the group "readers". Its session outlasts the patience of a test."""

    def __init__(self, cluster, name, *settings):
        program = pathlib.Path(client("librdkafka")).with_name("rdkafka_consumer")
        self.path = cluster.folder / f"consumer-{len(list(cluster.folder.glob('consumer-*')))}"
        with open(self.path, "wb") as sink:
            self.process = subprocess.Popen(
                [program, f"bootstrap.servers={cluster.brokers}", "group.id=readers",
                 f"client.id={name}", "session.timeout.ms=120000", "heartbeat.interval.ms=200",
                 "auto.offset.reset=earliest", *settings],
                stdin=subprocess.PIPE, stdout=sink, stderr=subprocess.DEVNULL, bufsize=0)

    def tell(self, command):
        self.process.stdin.write(f"{command}\n".encode())

    def said(self, kind):
        lines = (line.split() for line in self.path.read_text().splitlines())
        return [words[1] for words in lines if words[0] == kind]

    def await_partitions(self, count):
        wait_for(f"{count} partitions", lambda: self.said("owns")[-1:] == [str(count)])

    def kill(self):
        self.process.kill()
        self.process.wait()
        self.process.stdin.close()


class TestGroups:
    @pytest.fixture(autouse=True)
    def set_up(self, cleanup):
        self.cleanup = cleanup
        flags = ("--topic", "orders:4", "--topic", "audit:4", "--topic", "__consumer_offsets",
                 "--preferred-leader-after", "1s")
        self.cluster = cleanup.enter_context(Cluster(BROKERD, flags=flags)).form()

    def consumer(self, name, *settings):
        consumer = Consumer(self.cluster, name, *settings)
        self.cleanup.callback(consumer.kill)
        return consumer

    def static_member(self, instance):
        member = self.consumer(instance, f"group.instance.id={instance}")
        member.tell("subscribe orders")
        return member

    def elections(self):
        """How often each broker has become the coordinator."""
        return {broker: self.cluster.said(broker).count(LEADS) for broker in (1, 2, 3)}

    def first_coordinator(self):
        return wait_for("a coordinator", lambda: [b for b, n in self.elections().items() if n])[0]

    def members(self):
        """The client id and host of each member."""
        return client("kafka-python").ask("members", self.cluster.brokers, "readers").split()

    def test_subscription_changes_in_the_first_join(self):
        """The consumer drops the answer to that JoinGroup, and must not stay as a ghost."""
        first, second = self.consumer("first"), self.consumer("second")
        first.tell("subscribe orders")
        first.await_partitions(4)
        first.process.send_signal(signal.SIGSTOP)  # so that the next JoinGroup waits
        second.tell("subscribe orders")
        wait_for("the second member", lambda: "second/127.0.0.1" in self.members())
        second.tell("subscribe orders audit")
        time.sleep(1)  # for its next JoinGroup
        first.process.send_signal(signal.SIGCONT)
        second.await_partitions(6)
        assert self.members() == ["first/127.0.0.1", "second/127.0.0.1"]

    def test_static_members(self):
        """A restart disturbs no other member, and a twin is fenced, at the next coordinator too."""
        first = self.static_member("first")
        first.await_partitions(4)
        second = self.static_member("second")
        second.await_partitions(2)
        first.await_partitions(2)
        before = first.said("owns")
        second.kill()
        restarted = self.static_member("second")
        restarted.await_partitions(2)
        self.cluster.end(self.first_coordinator(), signal.SIGKILL)
        self.static_member("second").await_partitions(2)
        wait_for("the fence", lambda: "FENCED_INSTANCE_ID" in restarted.said("error"))
        assert first.said("owns") == before

    def test_offset_fetch_at_the_former_coordinator(self):
        client("kcat").produce(self.cluster.brokers, "orders", 7, 1, "-p", "0")
        former = self.first_coordinator()
        consumer = self.consumer("idle", "client.software.name=karafka")
        time.sleep(2)  # it connects to its coordinator, and then sends nothing
        self.cluster.processes[former].send_signal(signal.SIGSTOP)
        wait_for("the next coordinator", lambda: sum(self.elections().values()) > 1)
        self.cluster.processes[former].send_signal(signal.SIGCONT)
        consumer.tell("assign orders 0")
        wait_for("the message", lambda: consumer.said("value") == ["7"])

    def test_coordinator_is_not_handed_back(self):
        preferred = client("kcat").partitions(self.cluster.brokers, "__consumer_offsets")[0][1][0]
        self.cluster.end(preferred)
        others = [broker for broker in (1, 2, 3) if broker != preferred]
        wait_for("another coordinator", lambda: any(self.elections()[b] for b in others))
        before = self.elections()
        handed_back = self.cluster.said(preferred).count("leads orders/")
        self.cluster.start(preferred)
        self.cluster.hear(preferred, "leads orders/", times=handed_back + 1)
        time.sleep(2)  # twice the time after which it would follow
        assert self.elections() == before

    def test_transactional_producer(self):
        done = subprocess.run([*client("kcat").words, "-b", self.cluster.brokers, "-P", "-t",
                               "orders", "-X", "transactional.id=till", "-m", "30"],
                              input="1\n", capture_output=True, text=True, timeout=20, check=False)
        assert done.returncode != 0
        assert "this broker has no transactions" in done.stderr
        assert any("transactions are not supported" in self.cluster.said(b) for b in (1, 2, 3))
