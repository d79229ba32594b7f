"""brokersim live with transactions: on a sound coordinator, and on ones broken on purpose."""

import json
import subprocess

import pytest

from environment import BROKERSIM, ROOT
from live_case import MOCK, Live, fault, scenario
from transaction_proxy import Transactions

PRODUCERS = {"messages": 120, "rate": "100/s", "transaction_records": 4, "transaction_aborts": 0.4,
             "request_timeout": "10s"}
LOOP = {"group": "billing", "members": 1, "commit": "transaction", "poll_records": 4,
        "session_timeout": "3s", "static_member": True}


def zombie(target):
    return fault(target.replace("/", "-").translate({40: "-", 41: ""}), "member_stall",
                 target=target, args={"phase": "handling", "replaced": True}, **{"for": "1500ms"})


def crashes(target, *times):
    return [fault(f"crash-{i}", "member_crash", target=target, at=at, args={"phase": "committing"},
                  **{"for": "100ms"}) for i, at in enumerate(times)]


class Sound(Transactions):
    workload, script = {}, ()


class ShowsAborted(Sound):
    def shows(self, transaction, batch):
        return None if transaction.commits is None else True


class ShowsOpen(Sound):
    workload = {"transaction_time": "200ms", "transaction_aborts": 0, "messages": 24}

    def shows(self, transaction, batch):
        return transaction.commits is not False


class AbortsAll(Sound):
    def shows(self, transaction, batch):
        return None if transaction.commits is None else False


class CommitsOneBatch(Sound):
    def shows(self, transaction, batch):
        return transaction.commits and batch == transaction.batches[0]


class NeverFences(Sound):
    workload = {"transaction_aborts": 0, "transaction_time": "200ms", "messages": 60,
                "rate": "20/s"}
    script = [zombie("client(p1)")]

    def is_fenced(self, producer):
        return False

    def fence(self, producer):
        pass


class KeepsAbortedOffsets(Sound):
    """Every transaction of the loop aborts until it has crashed, so offsets of one are left."""

    workload = LOOP | {"transaction_aborts": 1, "transaction_records": 0, "messages": 200}
    script = [fault("crash", "member_crash", target="member(billing)", at="1s",
                    **{"for": "100ms"})]

    def keeps_offsets(self, transaction):
        return True


class DropsOffsets(Sound):
    workload = LOOP | {"transaction_aborts": 0, "messages": 200}
    script = [fault("crash", "member_crash", target="member(billing)",
                    at=None, when={"event": "offsets_committed"}, **{"for": "100ms"})]

    def keeps_offsets(self, transaction):
        return False


class TestTransactions(Live):
    def play(self, broker, what, code):
        words = self.behind(broker.relay, "--topic", "__consumer_offsets", topic="orders:4")
        return self.live(what, *words, "--keep", code=code)

    def judged(self):
        history = next(self.folder.glob("out/*/round-1/history.jsonl"))
        return json.loads(subprocess.run([BROKERSIM, "check", "--json", history], text=True,
                                         capture_output=True, check=False).stdout)

    def codes(self):
        return {anomaly["code"] for anomaly in self.judged()["anomalies"]}

    def test_zombies_are_fenced(self):
        workload = PRODUCERS | LOOP | {"producers": 2, "messages": 400, "members": 2,
                                       "transaction_time": "50ms", "isolation": "read_uncommitted"}
        script = [zombie("client(p1)"), zombie("member(billing/1)"), *crashes("client(p2)", "1s")]
        self.play(Sound(), scenario(workload=workload, faults={"script": script}), 0)
        for name in ("p1.1", "billing/1.1"):
            assert f"{name} has given up" in self.kept("timeline.txt")
        judged = self.judged()
        assert min(judged["transactions"][end] for end in ("committed", "aborted")) > 10
        assert judged["groups"][0]["once"] > 100
        assert '"isolation":"read_uncommitted"' in self.kept("history.jsonl")

    @pytest.mark.parametrize("broken, code", [
        (ShowsAborted, "ABORTED_READ"), (ShowsOpen, "UNCOMMITTED_READ"), (AbortsAll, "LOST_ACKED"),
        (CommitsOneBatch, "TORN_TRANSACTION"), (NeverFences, "FENCED_COMMIT"),
        (KeepsAbortedOffsets, "INPUT_SKIPPED"), (DropsOffsets, "INPUT_REPEATED")])
    def test_broken_coordinator(self, broken, code):
        script = [{key: value for key, value in one.items() if value} for one in broken.script]
        what = scenario(workload=PRODUCERS | broken.workload,
                        faults={"script": script} if script else {})
        assert code in self.play(broken(), what, 1)
        assert code in self.codes()

    def test_delayed_end_txn(self):
        """The coordinator follows the protocol, which cannot tell whose EndTxn that is."""
        self.play(Sound(), "delayed-end-txn", 1)
        assert "has its old EndTxn delivered" in self.kept("timeline.txt")
        assert self.codes() & {"ABORTED_READ", "LOST_ACKED", "UNCOMMITTED_READ"}

    def test_mock_cluster(self):
        """An implementation that is not ours. It shows aborted records, so none aborts here."""
        workload = PRODUCERS | {"transaction_aborts": 0, "consumers": 0}
        with subprocess.Popen([MOCK, "3", "orders", "2"], stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE, text=True) as mock:
            text = self.live(scenario(workload=workload), "--cluster",
                             mock.stdout.readline().strip(), "--topic", "orders")
            mock.stdin.close()
        assert "122 acknowledged  0 lost" in text and "transactions committed" in text

    def test_refused_without_transactions(self):
        assert "brokerd has none" in self.live("transactions-with-zombies", code=77)
        words = self.behind(lambda request, ask: ask(request.frame))
        assert "this broker has no transactions" in self.live("delayed-end-txn", *words, code=77)
        simulated = subprocess.run([BROKERSIM, "run", "delayed-end-txn"], cwd=ROOT, text=True,
                                   capture_output=True, check=False)
        assert simulated.returncode == 6
        assert "a simulation has no transactions" in simulated.stdout + simulated.stderr
