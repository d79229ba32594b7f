"""brokersim live --cluster: what a round proves of a cluster that is slow, forgetful or hostile."""

import json
import re
import struct
import subprocess
import time

from cluster import Cluster, free_port, wait_for
from environment import BROKERD, BROKERSIM
from live_case import Live, fault, scenario
from lying_proxy import CREATE_TOPICS, LIST_OFFSETS, METADATA, LyingProxy

SHORT = {"messages": 20, "rate": "100/s"}


def denial(request, ask):
    """The answer of a broker that does not know the topic."""
    return ask(request.frame.replace(b"orders", b"absent")).replace(b"absent", b"orders")


class Proof(Live):
    def behind(self, relay, brokers=1):
        """Starts brokers, the first one behind a proxy. Returns the options for `live`."""
        cluster = self.cleanup.enter_context(Cluster(BROKERD, brokers, ("--topic", "orders:2")))
        front = free_port()
        cluster.flags += ["--advertise", f"127.0.0.1:{front}", *cluster.addresses[1:]]
        self.proxy = LyingProxy(front, int(cluster.addresses[0].split(":")[1]), relay=relay)
        self.cleanup.callback(self.proxy.close)
        cluster.form()
        return ["--cluster", f"127.0.0.1:{front}", "--topic", "orders"]

    def check(self):
        """The exit code and the headline of `check` for the history of the round."""
        done = subprocess.run([BROKERSIM, "check", "-"], input=self.kept("history.jsonl"),
                              capture_output=True, text=True, check=False)
        return done.returncode, done.stdout.splitlines()[0]


class TestHosts(Proof):
    def test_host_with_a_command(self):
        cluster = self.cleanup.enter_context(Cluster(BROKERD, flags=("--topic", "orders:1:1")))
        mark = self.folder / "mark"
        cluster.flags += ["--advertise", *cluster.addresses[:2], f"n3;touch {mark};:9092"]
        cluster.form()
        crash = scenario(faults={"script": [fault("kill", "crash", target="n3")]})
        text = self.live(crash, "--cluster", cluster.addresses[0], "--topic", "orders",
                         "--on", "kill=echo {host}", "--on", "start=true", code=75)
        assert f"broker 3 at 'n3;touch {mark};', which is no DNS name or IP address" in text
        assert not mark.exists()

    def test_commands_get_the_host(self):
        seen = self.folder / "seen"
        words = self.hand_made(before_stop=f"echo {{host}} '{{host}} {{node}}' > {seen}")
        script = [fault("stop", "shutdown", target="n2", **{"for": "100ms"})]
        self.live(scenario(faults={"script": script}), *words)
        assert seen.read_text() == "127.0.0.1 127.0.0.1 2\n"


class TestTopics(Proof):
    def test_restart_without_the_topic(self):
        """Consumers have read every message, so only the final read can show the loss."""
        cluster = self.cleanup.enter_context(Cluster(BROKERD, 1, ("--topic", "orders:2"))).form()
        cluster.flags[1] = "other"
        pid = self.folder / "pid"
        pid.write_text(str(cluster.processes[1].pid))
        kill = f"kill -9 $(cat {pid})"
        self.cleanup.callback(subprocess.run, ["sh", "-c", kill], check=False)
        start = (f"rm -r {cluster.folder}/1; {' '.join(cluster.command(1))} --new-cluster & "
                 f"echo $! > {pid}")
        steps = [{"id": "before", "at": "0s", **SHORT}, {"id": "after", "at": "4s", **SHORT}]
        script = [{"id": "kill", "at": "3s", "do": "crash", "target": "n1", "for": "100ms"}]
        text = self.live(scenario(workload={"steps": steps}, faults={"script": script},
                                  run={"virtual_time": "10m"}),
                         "--cluster", cluster.brokers, "--topic", "orders", "--rounds", "2",
                         "--on", f"kill={kill}", "--on", f"start={start}", code=1)
        assert "B2: 20 acknowledged messages are gone with topic orders" in text
        assert "20 acknowledged  20 lost" in text
        assert "no further round begins" in text
        assert self.time_of("-- drain") - self.time_of("n1/2 accepts clients") < 20
        assert self.check() == (1, "FAIL   (orders/0 and 1 more vanished before the final read)")

    def denying(self, seconds, brokers):
        """The first broker denies the topic for so long, once it has stored a message."""
        until = []

        def relay(request, ask):
            if not until and self.proxy.produced > 0:
                until.append(time.monotonic() + seconds)
            denies = until and time.monotonic() < until[0] and request.api == METADATA
            return denial(request, ask) if denies else ask(request.frame)

        return self.behind(relay, brokers)

    def test_short_denial_is_no_loss(self):
        assert "0 lost" in self.live(scenario(), *self.denying(4, brokers=1))

    def test_denial_of_one_broker_is_no_loss(self):
        assert "0 lost" in self.live(scenario(), *self.denying(14, brokers=3))

    def test_failed_final_read(self):
        def relay(request, ask):
            if request.api == LIST_OFFSETS and self.proxy.produced > 2:
                raise ConnectionError("refused")
            return ask(request.frame)

        late = {"steps": [{"id": "late", "at": "1s", **SHORT}]}
        text = self.live(scenario(workload=late), *self.behind(relay), "--recovery-wait", "3s",
                         code=6)
        assert "the final read did not end within 6s; --recovery-wait allows" in text
        assert '"process":"drain","type":"fail"' in self.kept("history.jsonl")
        code, headline = self.check()
        assert code == 6
        assert "the final read of orders/0 and 1 more failed" in headline

    def test_metadata_of_own_topics_only(self):
        asked, creates = set(), set()

        def relay(request, ask):
            if request.api == METADATA:
                count = request.take(">i")
                lists_all = count < 0 or (count == 0 and request.version == 0)
                asked.update(["all"] if lists_all else (request.take_text() for _ in range(count)))
                creates.add(count > 0 and request.take(">?"))
            return ask(request.frame)

        self.live(scenario(workload=SHORT), *self.behind(relay))
        assert asked == {b"orders"}
        assert creates == {False}

    def test_settings_of_created_topics(self):
        """brokerd refuses the request, which the proxy has seen by then."""
        frames = []

        def relay(request, ask):
            frames.extend([request.frame] if request.api == CREATE_TOPICS else [])
            return ask(request.frame)

        cluster = self.behind(relay, brokers=3)[:2]
        self.live(scenario(tuning={"wal.segment_bytes": "2MiB"}), *cluster, code=75)
        for setting in ((b"min.insync.replicas", b"2"), (b"segment.bytes", b"2097152")):
            assert b"".join(struct.pack(">h", len(text)) + text for text in setting) in frames[0]


class TestRecovery(Proof):
    def slow(self, wait, code):
        """The killed broker accepts clients seven seconds after its start command."""
        started = self.folder / "started"
        words = self.hand_made(start=f"(sleep 7; sh {self.folder}/start.sh 2; touch {started}) &")
        self.cleanup.callback(wait_for, "the late start", started.exists)
        script = [fault("kill", "crash", target="n2", **{"for": "100ms"})]
        return self.live(scenario(workload={"messages": 50, "rate": "100/s"},
                                  faults={"script": script}, run={"virtual_time": "1s"}),
                         *words, "--recovery-wait", wait, *(["--rounds", "2"] if code else []),
                         code=code)

    def test_wait_runs_out(self):
        text = self.slow("3s", code=6)
        assert re.search("inconclusive: .* 3s after the faults; --recovery-wait allows more", text)
        assert "no further round begins, because the cluster has not recovered" in text
        assert "STUCK" not in text

    def test_wait_suffices(self):
        assert "0 lost  0 duplicated  ok" in self.slow("30s", code=0)

    def test_unanswered_messages_are_not_lost(self):
        """The only broker stays away: nothing can be read, and nothing is concluded."""
        cluster = self.cleanup.enter_context(Cluster(BROKERD, 1, ("--topic", "orders"))).form()
        script = [fault("kill", "crash", target="n1", **{"for": "100ms"})]
        text = self.live(scenario(faults={"script": script}, run={"virtual_time": "1s"}),
                         "--cluster", cluster.brokers, "--topic", "orders", "--recovery-wait", "1s",
                         "--on", f"kill=kill -9 {cluster.processes[1].pid}", "--on", "start=true",
                         code=6)
        assert "the final read of orders/0 failed" in text
        assert self.check()[0] == 6

    def test_own_broker_is_stuck(self):
        """A brokerd of this program that does not come back is still a finding."""
        once = self.folder / "once"
        once.write_text(f'#!/bin/sh\nmkdir "$0.$2" || exec sleep 3\nexec {BROKERD} "$@"\n')
        once.chmod(0o755)
        script = [fault("kill", "crash", target="n2", **{"for": "100ms"})]
        text = self.live(scenario(workload=SHORT, faults={"script": script},
                                  run={"virtual_time": "1s"}),
                         "--brokerd", str(once), "--recovery-wait", "1s", code=1)
        assert "STUCK L1" in text


class TestFailover(Proof):
    def pause(self, expect, *more, code):
        """The leader rests for a fraction of brokerd's election timeout."""
        script = [{"id": "rest", "at": "100ms", "do": "pause", "target": "leader(orders/0)",
                   "for": "250ms"}]
        text = self.live(scenario(workload={"messages": 45, "rate": "100/s"},
                                  faults={"script": script},
                                  expect={"holds": ["safety"], **expect}),
                         *self.hand_made(), "--json", *more, code=code)
        return text, json.loads(text.splitlines()[0])["failover"]

    def test_expected_failover_is_missing(self):
        text, failover = self.pause({"sometimes": ["leader_stepped_down"]}, code=6)
        assert "inconclusive: the scenario expects a failover, and none happened" in text
        assert "--stretch" in text
        assert not failover

    def test_pass_without_failover_says_so(self):
        text, failover = self.pause({}, code=0)
        assert "(no failover: no leader changed)" in text
        assert "1 without failover" in text
        assert not failover

    def test_stretched(self):
        text, failover = self.pause({"sometimes": ["leader_stepped_down"]}, "--stretch", "20",
                                    "--keep", code=0)
        assert failover
        assert "no failover" not in text
        assert self.time_of("resume command") - self.time_of("pause command") > 4.99

    def test_wrong_options(self):
        for option, value in (("--stretch", "0.5"), ("--stretch", "nan"), ("--recovery-wait", "5")):
            assert option in self.live(scenario(), option, value, code=2)
