"""brokersim live --cluster: scenarios on other clusters, and on a wrong one."""

import json
import os
import re
import signal
import subprocess
import tarfile
import time

from cluster import Cluster, free_port, wait_for
from environment import BROKERD, ROOT
from live_case import MOCK, SLOW_CONNECT, Live, fault, scenario
from lying_proxy import TWICE, UNANSWERED, LyingProxy

UNKNOWN_SERVER_ERROR, NOT_LEADER, NOT_ENOUGH_REPLICAS, OUT_OF_ORDER = -1, 6, 19, 45


class TestOtherClusters(Live):
    def send_times(self):
        ops = map(json.loads, self.kept("history.jsonl").splitlines()[1:])
        return [op["time"] / 1e9 for op in ops if (op["type"], op["f"]) == ("invoke", "send")]

    def test_hand_made_cluster(self):
        """The user's commands play the faults, and each of them counts as effective."""
        script = [fault("rest", "pause", target="follower(orders/0)", **{"for": "500ms"}),
                  {"id": "kill", "at": "1s", "do": "crash", "target": "leader(orders/0)",
                   "for": "1s"}]
        text = self.live(scenario(workload={"messages": 400, "rate": "100/s"},
                                  faults={"script": script}), *self.hand_made())
        assert "402 acknowledged  0 lost  0 duplicated" in text

    def test_slow_commands(self):
        """Clients go on while a command runs, and the schedule of the faults waits for it."""
        script = [fault("roll", "rolling_restart", target="all", args={"by": "500ms"}),
                  {"id": "rest", "at": "500ms", "do": "pause", "target": "n3", "for": "100ms"}]
        self.live(scenario(workload={"messages": 1000, "rate": "100/s"}, faults={"script": script},
                           run={"virtual_time": "1s"}),
                  *self.hand_made(before_stop="sleep 1"), "--keep")
        begun, stopped = self.time_of("n1 stop command"), self.time_of("n1/1 SIGTERM")
        assert stopped - begun > 0.99
        assert sum(begun < sent < stopped for sent in self.send_times()) > 50
        assert self.time_of("n3 pause command") - stopped > 0.15
        assert self.time_of("n1 start command") - stopped > 0.49
        assert self.time_of("n3/2 accepts clients") <= self.time_of("-- heal")

    def test_distant_broker(self):
        """A restarted broker counts as started, although a connection to it takes 300 ms."""
        script = [fault("kill", "crash", target="n2", **{"for": "100ms"})]
        self.live(scenario(faults={"script": script}, expect={"holds": ["safety", "liveness"]}),
                  *self.hand_made(), "--keep", env={**os.environ, "LD_PRELOAD": SLOW_CONNECT})
        waited = self.time_of("n2/2 accepts clients") - self.time_of("n2 start command")
        assert waited > 0.29

    def test_interrupted_command(self):
        """Ctrl-C lets a command finish, and starts the broker that it has stopped."""
        begun = self.folder / "begun"
        words = self.hand_made(before_stop=f"touch {begun}; sleep 1")
        first = (self.folder / "2.pid").read_text()
        script = [fault("stop", "shutdown", target="n2", **{"for": "10s"})]
        with subprocess.Popen(self.words(scenario(faults={"script": script}), *words), cwd=ROOT,
                              stderr=subprocess.DEVNULL, start_new_session=True) as process:
            wait_for("the stop command", begun.exists)
            os.killpg(process.pid, signal.SIGINT)  # as a terminal does
            assert process.wait(30) == 130
        assert (self.folder / "2.pid").read_text() != first

    def test_lost_terminal(self):
        """Neither SIGHUP nor a closed pipe leaves the broker down."""
        begun = self.folder / "begun"
        words = self.hand_made(before_stop=f"touch {begun}")
        first = (self.folder / "2.pid").read_text()
        script = [fault("stop", "shutdown", target="n2", **{"for": "15s"})]
        with subprocess.Popen(self.words(scenario(faults={"script": script}), *words), cwd=ROOT,
                              stderr=subprocess.PIPE, start_new_session=True,
                              preexec_fn=lambda: signal.signal(signal.SIGHUP, signal.SIG_DFL)
                              ) as process:
            wait_for("the stop command", begun.exists)
            process.stderr.close()
            os.killpg(process.pid, signal.SIGHUP)
            assert process.wait(30) == 143
        assert (self.folder / "2.pid").read_text() != first

    def test_pause_misses_its_broker(self):
        script = [fault("rest", "pause", target="n2", **{"for": "3s"})]
        text = self.live(scenario(faults={"script": script}), *self.hand_made(pause="true"),
                         code=75)
        assert "broker 2 still answered after its pause command" in text
        assert "n2 resume command" in self.kept("timeline.txt")

    def test_resume_misses_its_broker(self):
        script = [fault("rest", "pause", target="n2", **{"for": "100ms"})]
        text = self.live(scenario(faults={"script": script}), *self.hand_made(resume="true"),
                         code=75)
        assert "broker 2 does not answer 15 s after its resume command" in text

    def test_failing_command(self):
        """It has killed its broker, which is started again. The next scenario is not played."""
        words = self.hand_made(before_stop=f"kill -9 $(cat {self.folder}/2.pid); sleep 1; "
                                           "echo connection lost; exit 255")
        first = (self.folder / "2.pid").read_text()
        script = [fault("stop", "shutdown", target="n2", **{"for": "1s"})]
        text = self.live(scenario(faults={"script": script}), "base-three-brokers", *words, code=75)
        assert re.search("exit code 255 of .*: connection lost", text)
        assert "base-three-brokers" not in text
        assert (self.folder / "2.pid").read_text() != first

    def test_command_misses_its_broker(self):
        script = [fault("stop", "shutdown", target="n2", **{"for": "1s"})]
        text = self.live(scenario(faults={"script": script}), *self.hand_made(before_stop="exit"),
                         code=75)
        assert "broker 2 still answers after its stop command" in text

    def test_workload_is_refused(self):
        """The messages of the settle phase prove nothing. Rounds of an earlier run do not stay."""
        old = self.folder / "out/live/round-7"
        old.mkdir(parents=True)
        text = self.live(scenario(workload={"messages": 10, "payload": "8KiB"}),
                         *self.hand_made("--message-bytes", "4KiB"), code=6)
        assert "no message of the workload was stored: 10 failed" in text
        assert not old.exists()

    def test_workload_is_dropped(self):
        """With acks=0, no producer learns of a refusal."""
        workload = {"messages": 10, "payload": "8KiB", "acks": "0", "idempotent": False}
        text = self.live(scenario(workload=workload), *self.hand_made("--message-bytes", "4KiB"),
                         code=6)
        assert "no message of the workload was stored" in text
        assert "10 lost legally" in text

    def test_stop_of_paused_broker(self):
        """The stop command waits for the end of its broker, which a paused one never reaches."""
        script = [fault("rest", "pause", target="n2", **{"for": "1s"}),
                  {"id": "stop", "at": "600ms", "do": "shutdown", "target": "n2", "for": "100ms"}]
        self.live(scenario(faults={"script": script}), *self.hand_made(), "--keep")
        timeline = self.kept("timeline.txt")  # both may begin in the same millisecond
        assert timeline.index("n2 resume command") < timeline.index("n2 stop command")

    def test_window_waits_for_command(self):
        script = [fault("stop", "shutdown", target="n2", **{"for": "100ms"}),
                  {"id": "kill", "when": {"event": "node_up", "not_after": "1s"}, "do": "crash",
                   "target": "n2", "for": "100ms"}]
        self.live(scenario(faults={"script": script}), *self.hand_made(before_stop="sleep 1"))

    def test_role_beyond_the_topic(self):
        """The scenario has four partitions, and the user's topic has two."""
        two = {"brokers": 3, "topics": [{"name": name, "partitions": 2, "replication_factor": 3}
                                        for name in ("orders", "payments")]}
        script = [fault("kill", "crash", target="leader(payments/1)", **{"for": "100ms"})]
        self.live(scenario(cluster=two, faults={"script": script}), *self.hand_made(), "--keep")
        assert re.search(r"(?s)(n\d) leads orders/1.*\1/1 SIGKILL", self.kept("timeline.txt"))

    def test_rounds_share_topic(self):
        """The records of earlier rounds are no phantoms."""
        text = self.live(scenario(workload={"messages": 50, "rate": "500/s"}), *self.hand_made(),
                         "--rounds", "3", "-j", "2")
        assert "3 pass  156 sent  156 acknowledged  0 lost  0 duplicated" in text

    def test_earlier_round_is_lost(self):
        """The broker returns with an empty disk, before the round has sent anything."""
        cluster = self.cleanup.enter_context(Cluster(BROKERD, 1, ("--topic", "orders"))).form()
        pid = self.folder / "pid"
        pid.write_text(str(cluster.processes[1].pid))
        kill = f"kill -9 $(cat {pid})"
        self.cleanup.callback(subprocess.run, ["sh", "-c", kill], check=False)
        start = (f"rm -r {cluster.folder}/1; {' '.join(cluster.command(1))} --new-cluster & "
                 f"echo $! > {pid}")
        only_twice = f"echo >> {self.folder}/kills && [ $(wc -l < {self.folder}/kills) -le 2 ]"
        late = {"id": "late", "at": "1s", "messages": 20, "rate": "200/s"}
        wiped = scenario(cluster={"brokers": 1, "topics": [{"name": "orders"}]},
                         workload={"steps": [late], "consumers": 0},
                         faults={"script": [fault("kill", "crash", target="n1",
                                                  **{"for": "500ms"})]})
        text = self.live(wiped, "--cluster", cluster.brokers, "--topic", "orders", "--rounds", "3",
                         "--on", f"kill={only_twice} && {kill}", "--on", f"start={start}", code=1)
        assert "exit code 1 of" in text  # which must not hide the finding
        assert "B2: orders/0 has lost or moved 21 records" in text

    def test_rate_covers_all_steps(self):
        steps = [{"id": f"s{i}", "at": "0s", "messages": 25, "rate": "1000/s"} for i in range(4)]
        self.live(scenario(workload={"steps": steps}), *self.hand_made(), "--rate", "40", "--keep")
        times = self.send_times()
        assert len(times) == 102
        assert min(last - first for first, last in zip(times, times[40:])) > 0.999

    def test_unexplained_log_start(self):
        """The cluster may have a retention of its own, but deleted messages prove nothing."""
        batched = {"messages": 200, "rate": "200/s", "consumers": 0, "batch_records": 10}
        text = self.live(scenario(workload=batched),
                         *self.hand_made("--retention-time", "200ms"), code=6)
        assert re.search(r"inconclusive: the log start has passed \d+ acknowledged", text)

    def test_topic_must_be_empty(self):
        cluster = self.cleanup.enter_context(Cluster(BROKERD, flags=("--topic", "orders")))
        for broker in (1, 2, 3):
            cluster.start(broker, "--new-cluster")
            if broker > 1:
                cluster.hear(broker, "accepts clients")
        one = {"brokers": 3, "topics": [{"name": "orders", "replication_factor": 3}]}
        words = ("--cluster", cluster.brokers, "--topic", "orders")
        assert "201 acknowledged  0 lost  0 duplicated" in self.live(scenario(cluster=one), *words)
        assert "holds a record at offset 0;" in self.live(scenario(cluster=one), *words, code=2)

    def test_control_record_is_no_record(self):
        """In a log of the first release, offset 0 is a record that no client sees."""
        cluster = self.cleanup.enter_context(Cluster(BROKERD, 1, ("--topic", "orders:2")))
        with tarfile.open(ROOT / "tests/released/d0b4304/brokerd-clean.tar.xz") as archive:
            archive.extractall(cluster.folder)
        (cluster.folder / "clean").rename(cluster.folder / "1")
        cluster.form()
        one = {"brokers": 1, "topics": [{"name": "orders", "partitions": 2}]}
        assert "holds a record at offset 1;" in self.live(
            scenario(cluster=one), "--cluster", cluster.brokers, "--topic", "orders", code=2)

    def test_mock_cluster(self):
        """An implementation that is not ours."""
        with subprocess.Popen([MOCK, "3", "orders", "2"], stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE, text=True) as mock:
            text = self.live(scenario(), "--cluster", mock.stdout.readline().strip(),
                             "--topic", "orders")
            mock.stdin.close()
        assert "0 lost  0 duplicated" in text

    def behind_proxy(self, error_for, workload, code, lag=0):
        """Plays the workload on one broker behind a LyingProxy."""
        behind, front = free_port(), free_port()
        cluster = Cluster(BROKERD, brokers=1, flags=(
            "--topic", "orders", "--listen", f"127.0.0.1:{behind}",
            "--listen-brokers", f"127.0.0.1:{free_port()}", "--advertise", f"127.0.0.1:{front}"))
        self.cleanup.push(cluster)
        self.proxy = LyingProxy(front, behind, error_for, lag)
        self.cleanup.callback(self.proxy.close)
        cluster.form()
        # More replicas than the cluster has must not excuse its refusals.
        three = {"brokers": 3, "topics": [{"name": "orders", "partitions": 1,
                                           "replication_factor": 3, "min_insync_replicas": 2}]}
        text = self.live(scenario(cluster=three, workload=workload), "--topic", "orders",
                         "--cluster", f"127.0.0.1:{front}", code=code)
        assert self.proxy.dropped > 0
        return text

    def test_lying_broker(self):
        """Acknowledged and dropped: the verdict names the loss."""
        once = {"messages": 200, "rate": "200/s", "idempotent": False, "retry_attempts": 0,
                "max_in_flight": 1}
        assert "LOST_ACKED" in self.behind_proxy(lambda n: None if n % 50 else 0, once, 1)

    def test_one_retry_explains_one_copy(self):
        """Each message took long enough for a retry, but the producer made only one."""
        def double(number):
            time.sleep(0.05)
            return NOT_ENOUGH_REPLICAS if number == 1 else TWICE if number <= 20 else None

        slow = {"producers": 1, "messages": 20, "rate": "100/s", "idempotent": False,
                "batch_records": 1, "retry_backoff": "10ms", "request_timeout": "20s"}
        assert "B4: the logs hold 39 records of producer p1, which transmitted only 21" in \
            self.behind_proxy(double, slow, 1)

    def test_fatal_error_of_producer(self):
        single = {"producers": 1, "messages": 20, "rate": "100/s", "batch_records": 1,
                  "max_in_flight": 1}
        text = self.behind_proxy(lambda n: OUT_OF_ORDER if n == 5 else None, single, 6)
        assert "p1 stopped with the fatal error OUT_OF_ORDER_SEQUENCE_NUMBER" in text

    def test_stale_end_offset(self):
        text = self.behind_proxy(lambda n: None, {"messages": 20, "rate": "100/s"}, 0, lag=3)
        assert "21 acknowledged  0 lost" in text

    def test_first_batch_overtaken(self):
        """If brokerd stored the second batch, librdkafka would report the first as delivered."""
        def refuse_first(number):
            time.sleep(0.3 if number == 1 else 0)  # until the second is on its way
            return NOT_LEADER if number == 1 else None

        pipelined = {"producers": 1, "messages": 50, "rate": "100/s", "max_in_flight": 5}
        assert "51 acknowledged  0 lost" in self.behind_proxy(refuse_first, pipelined, 0)

    def test_request_timeout(self):
        """A batch whose response never comes is sent again, long before its delivery timeout."""
        workload = {"producers": 1, "messages": 20, "rate": "100/s", "request_timeout": "1s",
                    "ack_timeout": "700ms"}
        text = self.behind_proxy(lambda n: UNANSWERED if n == 5 else None, workload, 0)
        assert "21 sent  21 acknowledged  0 lost  0 duplicated" in text
        assert self.proxy.timeouts_ms[0] == 700

    def test_refusal_does_not_settle(self):
        """The harness sends fresh messages until one is acknowledged."""
        ten = {"producers": 1, "messages": 10, "rate": "100/s", "idempotent": False,
               "batch_records": 1}
        text = self.behind_proxy(lambda n: UNKNOWN_SERVER_ERROR if n == 11 else None, ten, 0)
        assert "12 sent  11 acknowledged" in text
