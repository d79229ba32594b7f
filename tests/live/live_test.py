"""brokersim live: scenarios on its own brokers, and bad input."""

import json
import re
import signal
import socket
import subprocess

from cluster import Cluster, free_port, wait_for
from environment import BROKERD, BROKERSIM, ROOT
from live_case import Live, fault, scenario


class TestOwnBrokers(Live):
    def test_incident_clean(self):
        assert "101 acknowledged  0 lost  0 duplicated" in self.live("incident-a-clean")

    def test_incident_a(self):
        """The brokerd of the incident acknowledges messages that it never writes."""
        text = self.live("incident-a-inline-wal-skipped")
        assert re.search(r"101 acknowledged  30 lost", text)
        report = next(self.folder.glob("out/*/round-1/report.txt")).read_text()
        assert "LOST_ACKED" in report
        page = next(self.folder.glob("out/*/round-1/report.html")).read_text()
        assert "without an acknowledgement" in page and "latency and throughput" in page

    def test_incident_b(self):
        """Its first correction writes messages a second time when it stops."""
        assert re.search(r"0 lost  29 duplicated", self.live("incident-b-flush-appends-again"))

    def test_zones_and_expectations(self):
        """brokerd places the replicas, and what clients can see is judged."""
        text = self.live(scenario(
            cluster={"brokers": 3, "zones": {"a": ["n1", "n2"], "b": ["n3"]},
                     "topics": [{"name": "orders", "replication_factor": 2}]},
            workload={"messages": 100, "rate": "100/s"},
            faults={"script": [fault("far", "delay", args={"by": "30ms"},
                                     topology=[["zone(a)"], ["zone(b)"]])]},
            expect={"that": [{"always": "voters == n1, n3"}, "acked == 100", "max_latency < 60ms",
                             {"always": "replica_lag <= 1"}]}), code=1)
        assert 'no client sees it: always "replica_lag <= 1"' in text
        assert re.findall(r"the scenario expects (.*)", text) == ['at_end "max_latency < 60ms"']

    def test_kinds_of_fault(self):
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
        assert checked.returncode == 0, checked.stdout
        timeline = history.with_name("timeline.txt").read_text()
        for words in ("SIGSTOP", "SIGCONT", "SIGKILL", "-- heal"):
            assert words in timeline

    def test_impossible(self):
        """What a machine cannot do is said before the start, and leaves no doubt in the verdict."""
        rot = scenario(faults={"script": [fault("rot", "bit_rot", target="n1")]})
        assert "--without bit_rot" in self.live(rot, code=6)
        self.live(rot, "--without", "bit_rot")

    def test_void_left_out(self):
        """Without the fault that would make it void, a round is expected to pass."""
        self.live("start-conflict-undeclared", "--without", "simulated")

    def test_graceful_roll_kills_nothing(self):
        assert "kill -9" not in self.live("rolling-restart-graceful", "--dry-run")

    def test_stopped_clock(self):
        """SIGSTOP does not stop a clock, so that is the user's to allow."""
        sleep = scenario(faults={"script": [fault("sleep", "suspend", target="leader(orders/0)",
                                                  **{"for": "2s"})]})
        assert "--without stopped_clock" in self.live(sleep, code=6)
        self.live(sleep, "--without", "stopped_clock")

    def test_half_open(self):
        """A connection goes silent, and messages are neither lost nor stored twice."""
        script = [fault("half", "half_open", target="clients")]
        assert "202 acknowledged  0 lost  0 duplicated" in self.live(
            scenario(faults={"script": script}))

    def test_retries_are_legal(self):
        """librdkafka resends what a reset left unanswered, and the copies are no finding."""
        far = {"brokers": 1, "topics": [{"name": "orders"}], "network": {"client_latency": "60ms"}}
        # Requests follow each other evenly, so that some answer is always on its way.
        once_more = {"messages": 350, "rate": "100/s", "idempotent": False, "max_in_flight": 5,
                     "batch_records": 50, "linger": "35ms"}
        script = [{"id": f"reset-{at}", "at": f"{at}s", "do": "reset", "target": "clients"}
                  for at in (1, 2, 3)]
        self.live(scenario(cluster=far, workload=once_more, faults={"script": script}), "--keep")
        assert "DUPLICATE_ALLOWED" in self.kept("report.txt")

    def test_deposed_leader(self):
        """It acknowledges with acks=1 after its successor was elected; that loss is legal."""
        text = self.live("t05-leader-change-uncommitted", "--rounds", "2", "-j", "2", "--keep")
        # After a split vote, the cut of a round may end before there is a successor.
        reports = self.folder.glob("out/*/round-*/report.txt")
        assert "LOST_EXCUSED" in "".join(path.read_text() for path in reports)
        assert re.search(r" \d+ lost legally", text)

    def test_crash_of_the_only_replica(self):
        """No other broker can take over, so the crash excuses no loss with acks=1."""
        crash = scenario(
            cluster={"brokers": 1, "topics": [{"name": "orders", "replication_factor": 1}]},
            workload={"messages": 100, "rate": "100/s", "acks": "1", "idempotent": False,
                      "consumers": 0},
            faults={"script": [{"id": "kill", "at": "2s", "do": "crash", "target": "n1",
                                "for": "300ms"}]})
        self.live(crash, "--keep")
        ops = [json.loads(line) for line in self.kept("history.jsonl").splitlines()]
        del next(op for op in ops if op.get("f") == "drain")["records"][50]
        checked = subprocess.run([BROKERSIM, "check", "-"], capture_output=True, text=True,
                                 input="".join(json.dumps(op) + "\n" for op in ops), check=False)
        assert "LOST_ACKED" in checked.stdout + checked.stderr

    def test_members_change(self):
        """Brokers leave a partition and join it while clients write."""
        partition = {"args": {"partition": "orders/0"}}
        script = [
            fault("leaves", "remove_voter", target="n3", **partition),
            {"id": "joins", "at": "2s", "do": "add_voter", "target": "n3", **partition},
            {"id": "dies", "at": "3s", "do": "crash", "target": "leader(orders/0)", "for": "1s"},
        ]
        text = self.live(scenario(workload={"messages": 500, "rate": "100/s", "batch_records": 20},
                                  expect={"holds": ["safety"], "reaches": ["config_joint"]},
                                  faults={"script": script}))
        assert "502 acknowledged  0 lost  0 duplicated" in text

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
        assert "n2/2 ended: exit code 0" in self.kept("timeline.txt")

    def test_settings_of_topics(self):
        """Old records go, and an acknowledgement means as many copies as the topic demands."""
        topic = {"name": "orders", "partitions": 1, "replication_factor": 3,
                 "min_insync_replicas": 3, "retention_bytes": "4KiB"}
        script = [fault("kill", "crash", target="follower(orders/0)", **{"for": "1s"})]
        text = self.live(scenario(cluster={"brokers": 3, "topics": [topic]},
                                  expect={"holds": ["safety"], "reaches": ["retention_moved"]},
                                  faults={"script": script}), "--keep")
        assert "201 acknowledged  0 lost  0 duplicated" in text
        history = next(self.folder.glob("out/*/round-1/history.jsonl")).read_text()
        drains = [json.loads(line) for line in history.splitlines() if '"drain"' in line]
        assert all(drain["start"] > 0 for drain in drains if drain.get("f") == "drain")

    def test_retention_overtakes_consumer(self):
        """The consumer goes on at the log start, and has skipped nothing."""
        topic = {"name": "orders", "partitions": 1, "replication_factor": 3,
                 "retention_bytes": "8KiB"}
        cluster = {"brokers": 3, "topics": [topic], "network": {"client_latency": "10ms"}}
        slow_reader = {"messages": 600, "rate": "300/s", "producers": 3, "max_in_flight": 5,
                       "consumers": 1, "fetch_bytes": "64B"}
        self.live(scenario(cluster=cluster, workload=slow_reader), "--keep")
        assert '"f":"assign"' in self.kept("history.jsonl")

    def test_retention_overtakes_final_read(self):
        """Records that expire while the harness reads them are not lost."""
        topic = {"name": "orders", "partitions": 1, "replication_factor": 3}
        cluster = {"brokers": 3, "topics": [topic], "network": {"client_latency": "100ms"}}
        self.live(scenario(cluster=cluster, tuning={"partition.retention_time": "2s"},
                           workload={"messages": 300, "rate": "100/s", "max_in_flight": 5,
                                     "batch_records": 20}))

    def test_unasked_deletion(self):
        """Where the scenario has no retention, the log start excuses no message."""
        deleting = self.folder / "deleting-brokerd"
        deleting.write_text(f'#!/bin/sh\nexec {BROKERD} "$@" --retention-time 200ms\n')
        deleting.chmod(0o755)
        batched = {"messages": 200, "rate": "200/s", "consumers": 0, "batch_records": 10}
        text = self.live(scenario(workload=batched), "--brokerd", str(deleting), code=1)
        assert re.search(r"B11: the log start has passed \d+ acknowledged", text)
        unseen = {"messages": 200, "rate": "200/s", "acks": "0", "idempotent": False,
                  "consumers": 0}
        text = self.live(scenario(workload=unseen), "--brokerd", str(deleting), code=1)
        assert re.search(r"B11: the log start has passed \d+ (offsets|acknowledged)", text)

    def test_no_round(self):
        """Where no round could be played, there is nothing to sum up."""
        text = self.live(scenario(), "--brokerd", "/bin/false", code=75)
        assert "ended by itself" in text
        assert "rounds" not in text

    def test_interrupted(self):
        """Ctrl-C ends the brokers, too."""
        process = subprocess.Popen(self.words(scenario(workload={"messages": 5000,
                                                                 "rate": "10/s"})),
                                   cwd=ROOT, stderr=subprocess.DEVNULL)
        data = str(self.folder)

        def brokers():
            found = subprocess.run(["pgrep", "-f", data + ".*/n[0-9]"], capture_output=True,
                                   text=True, check=False)
            return [pid for pid in found.stdout.split() if int(pid) != process.pid]

        wait_for("three brokers", lambda: len(brokers()) == 3)
        process.send_signal(signal.SIGINT)
        assert process.wait(30) == 130
        assert brokers() == []


class TestProbes(Live):
    def test_compared_with_a_swarm(self):
        """What real brokers reach and no simulated one does is a hole of the simulation."""
        text = self.live("incident-a-clean", "--against", "incident-a-clean:1")
        assert re.search(r"probes that only real brokers reached: (none|[a-z_, ]+)", text)


class TestBadInput(Live):
    def test_nobody_there(self):
        text = self.live(scenario(), "--cluster", f"127.0.0.1:{free_port()}", code=75)
        assert "no Kafka broker answers" in text

    def test_no_kafka(self):
        """Something else listens there."""
        with socket.create_server(("127.0.0.1", 0)) as server:
            port = server.getsockname()[1]
            process = subprocess.Popen(self.words(scenario(), "--cluster", f"127.0.0.1:{port}"),
                                       cwd=ROOT, stderr=subprocess.PIPE, text=True)
            server.settimeout(0.2)
            while process.poll() is None:
                try:
                    connection, _ = server.accept()
                except TimeoutError:
                    continue
                connection.sendall(b"HTTP/1.1 400 Bad Request\r\n\r\n")
                connection.close()
            assert process.returncode == 75
            assert "no Kafka broker answers" in process.stderr.read()
            process.stderr.close()

    def test_topic_with_data(self):
        cluster = self.cleanup.enter_context(Cluster(BROKERD, brokers=1,
                                                     flags=("--topic", "orders")))
        cluster.form()
        one = {"brokers": 1, "topics": [{"name": "orders", "replication_factor": 1}]}
        words = ("--cluster", cluster.brokers, "--topic", "orders")
        self.live(scenario(cluster=one), *words)
        assert "is not empty" in self.live(scenario(cluster=one), *words, code=2)

    def test_wrong_arguments(self):
        self.live("no-such-scenario", code=3)
        self.live(scenario(), "--on", "kill=true", code=2)  # without --cluster
