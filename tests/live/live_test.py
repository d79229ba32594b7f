"""brokersim live: scenarios on real brokers, on other clusters, and on a wrong one.

  live_test.py BROKERSIM BROKERD MOCK_CLUSTER SLOW_CONNECT
"""

import json
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import sys
import tarfile
import tempfile
import time
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / "clients"))
from cluster import Cluster, free_port, wait_for  # noqa: E402
from lying_proxy import UNANSWERED, LyingProxy  # noqa: E402

BROKERSIM, BROKERD, MOCK, SLOW_CONNECT = sys.argv[1:5]
TOP = pathlib.Path(__file__).parent.parent.parent
UNKNOWN_SERVER_ERROR, NOT_LEADER = -1, 6


def scenario(**parts):
    """A scenario with three brokers and a short workload, and with these parts.

    A run adds one message per partition, to see whether the cluster has settled.
    """
    whole = {
        "format": 1, "name": "live", "why": "A test.",
        "cluster": {"brokers": 3, "topics": [{"name": "orders", "partitions": 2,
                                              "replication_factor": 3}]},
        "workload": {"messages": 200, "rate": "100/s"},
        "run": {"virtual_time": "20s"},
        "expect": {"holds": ["safety"]},
    }
    whole.update(parts)
    return whole


def fault(name, kind, **more):
    return {"id": name, "at": "300ms", "do": kind, **more}


class Live(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="brokersim-live-"))
        self.addCleanup(shutil.rmtree, self.folder)

    def words(self, what, *more):
        if isinstance(what, dict):
            path = self.folder / "live.json"
            path.write_text(json.dumps(what))
            what = str(path)
        return [BROKERSIM, "live", what, "--out", str(self.folder / "out"), *more]

    def live(self, what, *more, code=0, env=None):
        ended = subprocess.run(self.words(what, *more), cwd=TOP, capture_output=True, text=True,
                               timeout=170, check=False, env=env)
        self.assertEqual(ended.returncode, code, ended.stdout + ended.stderr)
        return ended.stdout + ended.stderr

    def kept(self, name):
        return next(self.folder.glob(f"out/*/round-1/{name}")).read_text()


class OwnBrokers(Live):
    def test_incident_clean(self):
        self.assertIn("101 acknowledged  0 lost  0 duplicated", self.live("incident-a-clean"))

    def test_incident_a(self):
        """The brokerd of the incident acknowledges messages that it never writes."""
        text = self.live("incident-a-inline-wal-skipped")
        self.assertRegex(text, r"101 acknowledged  30 lost")
        report = next(self.folder.glob("out/*/round-1/report.txt")).read_text()
        self.assertIn("LOST_ACKED", report)

    def test_incident_b(self):
        """Its first correction writes messages a second time when it stops."""
        self.assertRegex(self.live("incident-b-flush-appends-again"), r"0 lost  29 duplicated")

    def test_faults(self):
        """Signals and proxies: each fault takes effect, and nothing is lost."""
        script = [
            fault("cut", "partition", topology="leader", **{"for": "2s"}),
            fault("late", "delay", args={"by": "20ms"}, **{"for": "2s"}),
            {"id": "rest", "at": "2500ms", "do": "pause", "target": "one", "for": "1s"},
            {"id": "kill", "at": "4s", "do": "crash", "target": "leader(orders/0)", "for": "1s"},
        ]
        self.live(scenario(workload={"messages": 700, "rate": "100/s"},
                           faults={"script": script}), "--keep")
        history = next(self.folder.glob("out/*/round-1/history.jsonl"))
        checked = subprocess.run([BROKERSIM, "check", str(history)], capture_output=True,
                                 text=True, check=False)
        self.assertEqual(checked.returncode, 0, checked.stdout)
        timeline = history.with_name("timeline.txt").read_text()
        for words in ("SIGSTOP", "SIGCONT", "SIGKILL", "-- heal"):
            self.assertIn(words, timeline)

    def test_impossible(self):
        """What a machine cannot do is said before the start, and leaves no doubt in the verdict."""
        rot = scenario(faults={"script": [fault("rot", "bit_rot", target="n1")]})
        self.assertIn("--without bit_rot", self.live(rot, code=6))
        self.live(rot, "--without", "bit_rot")

    def test_void_left_out(self):
        """Without the fault that would make it void, a round is expected to pass."""
        self.live("start-conflict-undeclared", "--without", "simulated")

    def test_graceful_roll_kills_nothing(self):
        self.assertNotIn("kill -9", self.live("rolling-restart-graceful", "--dry-run"))

    def test_stopped_clock(self):
        """SIGSTOP does not stop a clock, so that is the user's to allow."""
        sleep = scenario(faults={"script": [fault("sleep", "suspend", target="leader(orders/0)",
                                                  **{"for": "2s"})]})
        self.assertIn("--without stopped_clock", self.live(sleep, code=6))
        self.live(sleep, "--without", "stopped_clock")

    def test_half_open(self):
        """A connection goes silent, and messages are neither lost nor stored twice."""
        script = [fault("half", "half_open", target="clients")]
        self.assertIn("202 acknowledged  0 lost  0 duplicated",
                      self.live(scenario(faults={"script": script})))

    def test_retries_are_legal(self):
        """librdkafka resends what a reset left unanswered, and the copies are no finding."""
        far = {"brokers": 1, "topics": [{"name": "orders"}], "network": {"client_latency": "60ms"}}
        # Requests follow each other evenly, so that some answer is always on its way.
        once_more = {"messages": 350, "rate": "100/s", "idempotent": False, "max_in_flight": 5,
                     "batch_records": 50, "linger": "35ms"}
        script = [{"id": f"reset-{at}", "at": f"{at}s", "do": "reset", "target": "clients"}
                  for at in (1, 2, 3)]
        self.live(scenario(cluster=far, workload=once_more, faults={"script": script}), "--keep")
        self.assertIn("DUPLICATE_ALLOWED", self.kept("report.txt"))

    def test_deposed_leader(self):
        """It acknowledges with acks=1 after its successor was elected; that loss is legal."""
        self.live("t05-leader-change-uncommitted", "--rounds", "2", "-j", "2", "--keep")
        self.assertIn("LOST_EXCUSED", self.kept("report.txt"))

    def test_members_change(self):
        """Brokers leave a partition and join it while clients write."""
        partition = {"args": {"partition": "orders/0"}}
        script = [
            fault("leaves", "remove_voter", target="n3", **partition),
            {"id": "joins", "at": "2s", "do": "add_voter", "target": "n3", **partition},
            {"id": "dies", "at": "3s", "do": "crash", "target": "leader(orders/0)", "for": "1s"},
        ]
        text = self.live(scenario(workload={"messages": 500, "rate": "100/s"},
                                  expect={"holds": ["safety"], "reaches": ["config_joint"]},
                                  faults={"script": script}))
        self.assertIn("502 acknowledged  0 lost  0 duplicated", text)

    def test_too_few_voters(self):
        """A leader that has to refuse acks=all after a removal is not stuck."""
        topic = {"name": "orders", "replication_factor": 3, "min_insync_replicas": 3}
        script = [fault("leaves", "remove_voter", target="n3", args={"partition": "orders/0"})]
        self.live(scenario(cluster={"brokers": 3, "topics": [topic]}, faults={"script": script},
                           workload={"messages": 200, "rate": "100/s", "acks": "1",
                                     "idempotent": False}))

    def test_heal_ends_delays(self):
        """Bytes that a fault has delayed by minutes do not block their connection for so long."""
        script = [fault("late", "delay", args={"by": "10m"}, **{"for": "500ms"})]
        self.live(scenario(faults={"script": script}, run={"virtual_time": "3s"}))

    def test_stop_at_start(self):
        """A SIGTERM right after the start is neither lost nor fatal."""
        script = [fault("kill", "crash", target="n2", **{"for": "100ms"}),
                  {"id": "stop", "when": {"event": "node_up"}, "do": "shutdown", "target": "n2",
                   "for": "100ms"}]
        self.live(scenario(faults={"script": script}), "--keep")
        self.assertIn("n2/2 ended: exit code 0", self.kept("timeline.txt"))

    def test_settings_of_topics(self):
        """Old records go, and an acknowledgement means as many copies as the topic demands."""
        topic = {"name": "orders", "partitions": 1, "replication_factor": 3,
                 "min_insync_replicas": 3, "retention_bytes": "4KiB"}
        script = [fault("kill", "crash", target="follower(orders/0)", **{"for": "1s"})]
        text = self.live(scenario(cluster={"brokers": 3, "topics": [topic]},
                                  expect={"holds": ["safety"], "reaches": ["retention_moved"]},
                                  faults={"script": script}), "--keep")
        self.assertIn("201 acknowledged  0 lost  0 duplicated", text)
        history = next(self.folder.glob("out/*/round-1/history.jsonl")).read_text()
        drains = [json.loads(line) for line in history.splitlines() if '"drain"' in line]
        self.assertTrue(all(drain["start"] > 0 for drain in drains if drain.get("f") == "drain"))

    def test_retention_overtakes_consumer(self):
        """The consumer goes on at the log start, and has skipped nothing."""
        topic = {"name": "orders", "partitions": 1, "replication_factor": 3,
                 "retention_bytes": "1KiB"}
        cluster = {"brokers": 3, "topics": [topic], "network": {"client_latency": "10ms"}}
        slow_reader = {"messages": 600, "rate": "300/s", "producers": 3, "max_in_flight": 5,
                       "consumers": 1, "fetch_bytes": "64B"}
        self.live(scenario(cluster=cluster, workload=slow_reader), "--keep")
        self.assertIn('"f":"assign"', self.kept("history.jsonl"))

    def test_retention_overtakes_final_read(self):
        """Records that expire while the harness reads them are not lost."""
        topic = {"name": "orders", "partitions": 1, "replication_factor": 3}
        cluster = {"brokers": 3, "topics": [topic], "network": {"client_latency": "100ms"}}
        self.live(scenario(cluster=cluster, tuning={"partition.retention_time": "2s"},
                           workload={"messages": 300, "rate": "100/s", "max_in_flight": 5,
                                     "batch_records": 20}))

    def test_broker_deletes_unasked(self):
        """Where the scenario has no retention, the log start excuses no message."""
        deleting = self.folder / "deleting-brokerd"
        deleting.write_text(f'#!/bin/sh\nexec {BROKERD} "$@" --retention-time 200ms\n')
        deleting.chmod(0o755)
        text = self.live(scenario(workload={"messages": 200, "rate": "200/s", "consumers": 0}),
                         "--brokerd", str(deleting), code=1)
        self.assertRegex(text, r"B11: the log start has passed \d+ acknowledged")

    def test_no_round(self):
        """Where no round could be played, there is nothing to sum up."""
        text = self.live(scenario(), "--brokerd", "/bin/false", code=75)
        self.assertIn("ended by itself", text)
        self.assertNotIn("rounds", text)

    def test_interrupted(self):
        """Ctrl-C ends the brokers, too."""
        process = subprocess.Popen(self.words(scenario(workload={"messages": 5000,
                                                                 "rate": "10/s"})),
                                   cwd=TOP, stderr=subprocess.DEVNULL)
        data = str(self.folder)

        def brokers():
            found = subprocess.run(["pgrep", "-f", data + ".*/n[0-9]"], capture_output=True,
                                   text=True, check=False)
            return [pid for pid in found.stdout.split() if int(pid) != process.pid]

        wait_for("three brokers", lambda: len(brokers()) == 3)
        process.send_signal(signal.SIGINT)
        self.assertEqual(process.wait(30), 130)
        self.assertEqual(brokers(), [])


class OtherClusters(Live):
    def hand_made(self, *flags, before_stop="true"):
        """Starts brokers as a user would, and returns the options that hand them to `live`.

        The start command leaves its broker in the background, with the output of its shell.
        """
        cluster = Cluster(BROKERD, flags=("--topic", "orders:2:3", *flags))
        self.addCleanup(cluster.__exit__)
        cluster.form()
        lines = []
        for broker, process in cluster.processes.items():
            (self.folder / f"{broker}.pid").write_text(str(process.pid))
            lines.append(f"if [ $1 = {broker} ]; then {' '.join(cluster.command(broker))} & fi")
        start = self.folder / "start.sh"
        start.write_text("\n".join([*lines, f"echo $! > {self.folder}/$1.pid"]) + "\n")
        pid = f"$(cat {self.folder}/{{node}}.pid)"
        for node in cluster.processes:
            self.addCleanup(subprocess.run, ["sh", "-c", f"kill -9 {pid}".format(node=node)],
                            check=False)
        ended = f"while grep -qs '^State:.[^Z]' /proc/{pid}/status; do sleep 0.05; done"
        commands = {"kill": f"kill -9 {pid}; {ended}", "start": f"sh {start} {{node}}",
                    "stop": f"{before_stop}; kill {pid}; {ended}",
                    "pause": f"kill -STOP {pid}", "resume": f"kill -CONT {pid}"}
        return ["--cluster", cluster.brokers, "--topic", "orders",
                *(word for pair in commands.items() for word in ("--on", "=".join(pair)))]

    def send_times(self):
        ops = map(json.loads, self.kept("history.jsonl").splitlines()[1:])
        return [op["time"] / 1e9 for op in ops if (op["type"], op["f"]) == ("invoke", "send")]

    def time_of(self, words):
        return next(float(line.split()[0]) for line in self.kept("timeline.txt").splitlines()
                    if words in line)

    def test_hand_made_cluster(self):
        """The user's commands play the faults, and each of them counts as effective."""
        script = [fault("rest", "pause", target="follower(orders/0)", **{"for": "500ms"}),
                  {"id": "kill", "at": "1s", "do": "crash", "target": "leader(orders/0)",
                   "for": "1s"}]
        text = self.live(scenario(workload={"messages": 400, "rate": "100/s"},
                                  faults={"script": script}), *self.hand_made())
        self.assertIn("402 acknowledged  0 lost  0 duplicated", text)

    def test_slow_commands(self):
        """Clients go on while a command runs, and the schedule of the faults waits for it."""
        script = [fault("roll", "rolling_restart", target="all", args={"by": "500ms"}),
                  {"id": "rest", "at": "500ms", "do": "pause", "target": "n3", "for": "100ms"}]
        self.live(scenario(workload={"messages": 1000, "rate": "100/s"}, faults={"script": script},
                           run={"virtual_time": "1s"}),
                  *self.hand_made(before_stop="sleep 1"), "--keep")
        begun, stopped = self.time_of("n1 stop command"), self.time_of("n1/1 SIGTERM")
        self.assertGreater(stopped - begun, 0.99)
        self.assertGreater(sum(begun < sent < stopped for sent in self.send_times()), 50)
        self.assertGreater(self.time_of("n3 pause command") - stopped, 0.15)
        self.assertGreater(self.time_of("n1 start command") - stopped, 0.49)
        self.assertLessEqual(self.time_of("n3/2 accepts clients"), self.time_of("-- heal"))

    def test_distant_broker(self):
        """A restarted broker counts as started, although a connection to it takes 300 ms."""
        script = [fault("kill", "crash", target="n2", **{"for": "100ms"})]
        self.live(scenario(faults={"script": script}, expect={"holds": ["safety", "liveness"]}),
                  *self.hand_made(), "--keep", env={**os.environ, "LD_PRELOAD": SLOW_CONNECT})
        waited = self.time_of("n2/2 accepts clients") - self.time_of("n2 start command")
        self.assertGreater(waited, 0.29)

    def test_interrupted_command(self):
        """Ctrl-C lets a command finish, and starts the broker that it has stopped."""
        begun = self.folder / "begun"
        words = self.hand_made(before_stop=f"touch {begun}; sleep 1")
        first = (self.folder / "2.pid").read_text()
        script = [fault("stop", "shutdown", target="n2", **{"for": "10s"})]
        with subprocess.Popen(self.words(scenario(faults={"script": script}), *words), cwd=TOP,
                              stderr=subprocess.DEVNULL, start_new_session=True) as process:
            wait_for("the stop command", begun.exists)
            os.killpg(process.pid, signal.SIGINT)  # as a terminal does
            self.assertEqual(process.wait(30), 130)
        self.assertNotEqual((self.folder / "2.pid").read_text(), first)

    def test_failing_command(self):
        """It has killed its broker, which is started again. The next scenario is not played."""
        words = self.hand_made(before_stop=f"kill -9 $(cat {self.folder}/2.pid); sleep 1; "
                                           "echo connection lost; exit 255")
        first = (self.folder / "2.pid").read_text()
        script = [fault("stop", "shutdown", target="n2", **{"for": "1s"})]
        text = self.live(scenario(faults={"script": script}), "base-three-brokers", *words, code=75)
        self.assertRegex(text, "exit code 255 of .*: connection lost")
        self.assertNotIn("base-three-brokers", text)
        self.assertNotEqual((self.folder / "2.pid").read_text(), first)

    def test_stop_of_paused_broker(self):
        """The stop command waits for the end of its broker, which a paused one never reaches."""
        script = [fault("rest", "pause", target="n2", **{"for": "1s"}),
                  {"id": "stop", "at": "600ms", "do": "shutdown", "target": "n2", "for": "100ms"}]
        self.live(scenario(faults={"script": script}), *self.hand_made(), "--keep")
        self.assertLess(self.time_of("n2 resume command"), self.time_of("n2 stop command"))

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
        self.assertRegex(self.kept("timeline.txt"), r"(?s)(n\d) leads orders/1.*\1/1 SIGKILL")

    def test_rounds_share_topic(self):
        """The records of earlier rounds are no phantoms."""
        text = self.live(scenario(workload={"messages": 50, "rate": "500/s"}), *self.hand_made(),
                         "--rounds", "3", "-j", "2")
        self.assertIn("3 pass  156 sent  156 acknowledged  0 lost  0 duplicated", text)

    def test_earlier_round_is_lost(self):
        """The broker returns with an empty disk, before the round has sent anything."""
        cluster = self.enterContext(Cluster(BROKERD, 1, ("--topic", "orders"))).form()
        pid = self.folder / "pid"
        pid.write_text(str(cluster.processes[1].pid))
        kill = f"kill -9 $(cat {pid})"
        self.addCleanup(subprocess.run, ["sh", "-c", kill], check=False)
        start = (f"rm -r {cluster.folder}/1; {' '.join(cluster.command(1))} --new-cluster & "
                 f"echo $! > {pid}")
        late = {"id": "late", "at": "1s", "messages": 20, "rate": "200/s"}
        wiped = scenario(cluster={"brokers": 1, "topics": [{"name": "orders"}]},
                         workload={"steps": [late], "consumers": 0},
                         faults={"script": [fault("kill", "crash", target="n1",
                                                  **{"for": "500ms"})]})
        text = self.live(wiped, "--cluster", cluster.brokers, "--topic", "orders", "--rounds", "2",
                         "--on", f"kill={kill}", "--on", f"start={start}", code=1)
        self.assertIn("B2: orders/0 has lost or moved 21 records", text)

    def test_rate_covers_all_steps(self):
        steps = [{"id": f"s{i}", "at": "0s", "messages": 25, "rate": "1000/s"} for i in range(4)]
        self.live(scenario(workload={"steps": steps}), *self.hand_made(), "--rate", "40", "--keep")
        times = self.send_times()
        self.assertEqual(len(times), 102)
        self.assertGreater(min(last - first for first, last in zip(times, times[40:])), 0.999)

    def test_unexplained_log_start(self):
        """The cluster may have a retention of its own, but deleted messages prove nothing."""
        text = self.live(scenario(workload={"messages": 200, "rate": "200/s", "consumers": 0}),
                         *self.hand_made("--retention-time", "200ms"), code=6)
        self.assertRegex(text, r"inconclusive: the log start has passed \d+ acknowledged")

    def test_topic_must_be_empty(self):
        cluster = Cluster(BROKERD, flags=("--topic", "orders"))
        self.addCleanup(cluster.__exit__)
        for broker in (1, 2, 3):
            cluster.start(broker, "--new-cluster")
            if broker > 1:
                cluster.hear(broker, "accepts clients")
        one = {"brokers": 3, "topics": [{"name": "orders", "replication_factor": 3}]}
        words = ("--cluster", cluster.brokers, "--topic", "orders")
        self.assertIn("201 acknowledged  0 lost  0 duplicated",
                      self.live(scenario(cluster=one), *words))
        self.assertIn("holds a record at offset 0;",
                      self.live(scenario(cluster=one), *words, code=2))

    def test_control_record_is_no_record(self):
        """In a log of the first release, offset 0 is a record that no client sees."""
        cluster = Cluster(BROKERD, 1, ("--topic", "orders:2"))
        self.addCleanup(cluster.__exit__)
        with tarfile.open(TOP / "tests/released/d0b4304/brokerd-clean.tar.xz") as archive:
            archive.extractall(cluster.folder)
        (cluster.folder / "clean").rename(cluster.folder / "1")
        cluster.form()
        one = {"brokers": 1, "topics": [{"name": "orders", "partitions": 2}]}
        self.assertIn("holds a record at offset 1;", self.live(
            scenario(cluster=one), "--cluster", cluster.brokers, "--topic", "orders", code=2))

    def test_mock_cluster(self):
        """An implementation that is not ours."""
        with subprocess.Popen([MOCK, "3", "orders", "2"], stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE, text=True) as mock:
            text = self.live(scenario(), "--cluster", mock.stdout.readline().strip(),
                             "--topic", "orders")
            mock.stdin.close()
        self.assertIn("0 lost  0 duplicated", text)

    def behind_proxy(self, error_for, workload, code):
        """Plays the workload on one broker behind a LyingProxy."""
        behind, front = free_port(), free_port()
        cluster = Cluster(BROKERD, brokers=1, flags=(
            "--topic", "orders", "--listen", f"127.0.0.1:{behind}",
            "--listen-brokers", f"127.0.0.1:{free_port()}", "--advertise", f"127.0.0.1:{front}"))
        self.addCleanup(cluster.__exit__)
        self.proxy = LyingProxy(front, behind, error_for)
        self.addCleanup(self.proxy.close)
        cluster.form()
        # More replicas than the cluster has must not excuse its refusals.
        three = {"brokers": 3, "topics": [{"name": "orders", "partitions": 1,
                                           "replication_factor": 3, "min_insync_replicas": 2}]}
        text = self.live(scenario(cluster=three, workload=workload), "--topic", "orders",
                         "--cluster", f"127.0.0.1:{front}", code=code)
        self.assertGreater(self.proxy.dropped, 0)
        return text

    def test_lying_broker(self):
        """Acknowledged and dropped: the verdict names the loss."""
        once = {"messages": 200, "rate": "200/s", "idempotent": False, "retry_attempts": 0,
                "max_in_flight": 1}
        self.assertIn("LOST_ACKED", self.behind_proxy(lambda n: None if n % 50 else 0, once, 1))

    def test_first_batch_overtaken(self):
        """If brokerd stored the second batch, librdkafka would report the first as delivered."""
        def refuse_first(number):
            time.sleep(0.3 if number == 1 else 0)  # until the second is on its way
            return NOT_LEADER if number == 1 else None

        pipelined = {"producers": 1, "messages": 50, "rate": "100/s", "max_in_flight": 5}
        self.assertIn("51 acknowledged  0 lost", self.behind_proxy(refuse_first, pipelined, 0))

    def test_request_timeout(self):
        """A batch whose response never comes is sent again, long before its delivery timeout."""
        workload = {"producers": 1, "messages": 20, "rate": "100/s", "request_timeout": "1s",
                    "ack_timeout": "700ms"}
        text = self.behind_proxy(lambda n: UNANSWERED if n == 5 else None, workload, 0)
        self.assertIn("21 sent  21 acknowledged  0 lost  0 duplicated", text)
        self.assertEqual(self.proxy.timeouts_ms[0], 700)

    def test_refusal_does_not_settle(self):
        """The harness sends fresh messages until one is acknowledged."""
        ten = {"producers": 1, "messages": 10, "rate": "100/s", "idempotent": False,
               "batch_records": 1}
        text = self.behind_proxy(lambda n: UNKNOWN_SERVER_ERROR if n == 11 else None, ten, 0)
        self.assertIn("12 sent  11 acknowledged", text)


class Probes(Live):
    def test_compared_with_a_swarm(self):
        """What real brokers reach and no simulated one does is a hole of the simulation."""
        text = self.live("incident-a-clean", "--against", "incident-a-clean:1")
        self.assertRegex(text, r"probes that only real brokers reached: (none|[a-z_, ]+)")


class BadInput(Live):
    def test_nobody_there(self):
        text = self.live(scenario(), "--cluster", f"127.0.0.1:{free_port()}", code=75)
        self.assertIn("no Kafka broker answers", text)

    def test_no_kafka(self):
        """Something else listens there."""
        with socket.create_server(("127.0.0.1", 0)) as server:
            port = server.getsockname()[1]
            process = subprocess.Popen(self.words(scenario(), "--cluster", f"127.0.0.1:{port}"),
                                       cwd=TOP, stderr=subprocess.PIPE, text=True)
            server.settimeout(0.2)
            while process.poll() is None:
                try:
                    connection, _ = server.accept()
                except TimeoutError:
                    continue
                connection.sendall(b"HTTP/1.1 400 Bad Request\r\n\r\n")
                connection.close()
            self.assertEqual(process.returncode, 75)
            self.assertIn("no Kafka broker answers", process.stderr.read())
            process.stderr.close()

    def test_topic_with_data(self):
        cluster = Cluster(BROKERD, brokers=1, flags=("--topic", "orders"))
        self.addCleanup(cluster.__exit__)
        cluster.form()
        one = {"brokers": 1, "topics": [{"name": "orders", "replication_factor": 1}]}
        words = ("--cluster", cluster.brokers, "--topic", "orders")
        self.live(scenario(cluster=one), *words)
        self.assertIn("is not empty", self.live(scenario(cluster=one), *words, code=2))

    def test_words(self):
        self.live("no-such-scenario", code=3)
        self.live(scenario(), "--on", "kill=true", code=2)  # without --cluster


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *sys.argv[5:]])
