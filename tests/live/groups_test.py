"""brokersim live with consumer groups: real members, on local brokers and on other clusters."""

import json
import re
import subprocess

import pytest

from environment import BROKERSIM, ROOT
from live_case import MOCK, Live, fault, scenario
from lying_proxy import METADATA

BOTH_WORLDS = "group-resumes-after-failover"
FORGETS = "coordinator-forgets-offsets"
JOIN_GROUP = 11
OFFSETS = ("--topic", "__consumer_offsets")


def grouped(*script, topics=None, **keys):
    whole = scenario(workload={"messages": 400, "rate": "100/s", "consumers": 2, "group": "billing",
                               "session_timeout": "2s", "max_poll_interval": "2s",
                               "commit": "after_handling", **keys})
    if script:
        whole["faults"] = {"script": list(script)}
    if topics:
        whole["cluster"]["topics"] = topics
    return whole


def lasting(kind, target, time, **args):
    return fault(kind, kind, target=target, args=args, **{"for": time})


class Groups(Live):
    def ops(self, name, process=None, type="ok"):
        ops = map(json.loads, self.kept("history.jsonl").splitlines()[1:])
        return [op for op in ops
                if (op["f"], op["type"]) == (name, type) and process in (None, op["process"])]

    def handled(self, process=None):
        """Each record that the application has finished, as (key, offset)."""
        return [(key, record[0]) for op in self.ops("handle", process)
                for key, records in op["records"].items() for record in records]

    def assignments(self, process):
        return [op["keys"] for op in self.ops("assign", process)]


class TestBothWorlds(Groups):
    def run(self, what, code):
        ended = subprocess.run([BROKERSIM, "run", what, "--seeds", "3", "--out", str(self.folder)],
                               cwd=ROOT, capture_output=True, text=True, check=False)
        assert ended.returncode == code, ended.stdout + ended.stderr
        return ended.stdout + ended.stderr

    def test_passes(self):
        self.run(BOTH_WORLDS, code=0)
        self.live(BOTH_WORLDS, "--keep")
        assert len(self.ops("leave", type="info")) == 2
        assert len(set(self.handled())) == 402
        assert len(set(re.findall(r"n\d coordinates", self.kept("timeline.txt")))) > 1

    def test_planted_bug_fails_for_the_same_reason(self):
        """Each command succeeds only if the judge reports this anomaly."""
        planted = self.folder / "planted.json"
        planted.write_text(json.dumps({
            "format": 1, "name": "planted", "why": "A test.", "extends": BOTH_WORLDS,
            "plant": [FORGETS], "expect": {"holds": None, "violates": "COMMIT_LOST"}}))
        assert "found as expected in 3" in self.run(str(planted), code=0)
        assert "found as expected in 1" in self.live(str(planted))
        assert "COMMIT_LOST" in self.kept("report.txt")


class TestMembers(Groups):
    @pytest.mark.parametrize("assignor", ["range", "round_robin", "cooperative"])
    def test_graceful_hand_over(self, assignor):
        """Automatic commits at each revocation leave nothing to repeat.

        No periodic commit is due: one that crosses a cooperative rebalance is rightly refused, and
        librdkafka then gives up its partitions without a commit.
        """
        self.live(grouped(lasting("member_leave", "member(billing/2)", "2s"), assignor=assignor,
                          commit="auto", commit_every="1m"), "--keep")
        assert self.ops("leave", "billing/2.1")
        assert ["orders/0", "orders/1"] in self.assignments("billing/1.1")
        assert len(self.handled()) == len(set(self.handled())) == 402

    def test_commit_before_handling_loses(self):
        crash = lasting("member_crash", "member(billing)", "100ms", phase="handling")
        self.live(grouped({**crash, "at": "2s"}, commit="before_handling", handling_time="100ms"),
                  "--keep")
        assert len(set(self.handled())) < 402
        assert "COMMITTED_UNHANDLED" in self.kept("report.txt")

    @pytest.mark.parametrize("part", ["process", "handling"])
    def test_zombie(self, part):
        """It handles its batch after the other member has taken over and handled it, too."""
        stall = lasting("member_stall", "member(billing/1)", "6s", part=part, phase="handling")
        self.live(grouped({**stall, "at": "2s"}, handling_time="40ms", poll_records=10,
                          messages=200), "--keep")
        assert set(self.handled("billing/1.1")) & set(self.handled("billing/2.1"))
        assert len(set(self.handled())) == 202

    def test_static_member_fences_its_zombie(self):
        stall = lasting("member_stall", "member(billing/1)", "2s", replaced=True)
        self.live(grouped(stall, static_member=True, session_timeout="6s", messages=600), "--keep")
        assert "billing/1.1 has given up" in self.kept("timeline.txt")
        assert len(self.assignments("billing/2.1")) == 2  # its partition, and none at the end

    def test_resubscribe(self):
        topics = [{"name": "a", "partitions": 2}, {"name": "b", "partitions": 2}]
        self.live(grouped(lasting("member_resubscribe", "member(billing/1)", "2s"), topics=topics),
                  "--keep")
        assert [len(op["keys"]) for op in self.ops("subscribe", "billing/1.1")] == [4, 2, 4]
        assert 3 in map(len, self.assignments("billing/2.1"))

    def test_late_member_resets_to_latest(self):
        self.live(grouped(consumers=1, join_after="1s", offset_reset="latest"), "--keep")
        assert {op["to"] for op in self.ops("reset")} == {"latest"}
        assert 0 < len(self.handled()) < 402

    @pytest.mark.parametrize("assignor", ["range", "cooperative"])
    def test_retention_overtakes_a_member(self, assignor):
        topics = [{"name": "orders", "retention_bytes": "1MiB"}]
        self.live({**grouped(lasting("member_crash", "member(billing)", "4s"), topics=topics,
                             consumers=1, payload="16KiB", assignor=assignor),
                   "tuning": {"wal.segment_bytes": "1MiB"}}, "--keep")
        assert self.ops("reset", "billing/1.2")

    @pytest.mark.parametrize("action, op", [("delete", "delete_group"), ("set_offsets", "commit")])
    def test_administrator_changes_only_an_empty_group(self, action, op):
        def ask(name, at, what=action):
            return fault(name, "group_admin", at=at, args={"action": what})

        leave = {**lasting("member_leave", "members(billing)", "2s"), "at": "1s"}
        self.live(grouped(ask("early", "500ms"), ask("late", "2s"), leave,
                          ask("list", "1s", "list"), ask("describe", "1s", "describe")), "--keep")
        assert self.ops(op, "admin.0", type="fail")
        assert self.ops(op, "admin.1")
        assert len(self.handled()) > len(set(self.handled())) == 402

    def test_member_cut_off_from_its_coordinator(self):
        cut = fault("cut", "partition", topology=[["member(billing/1)"], ["coordinator(billing)"]],
                    **{"for": "4s"})
        self.live(grouped(cut), "--keep")
        assert ["orders/0", "orders/1"] in self.assignments("billing/2.1")


class TestOtherClusters(Groups):
    def test_coordinator_is_killed_in_two_rounds(self):
        text = self.live(BOTH_WORLDS, *self.hand_made(*OFFSETS), "--rounds", "2", "--keep")
        assert "2 pass" in text
        assert "stays on the cluster" not in text
        assert len(set(re.findall(r"n\d coordinates", self.kept("timeline.txt")))) > 1

    def test_offsets_topic_is_left_alone(self):
        frames = []

        def relay(request, ask):
            frames.append(request)
            return ask(request.frame)

        self.live(grouped(messages=50), *self.behind(relay, *OFFSETS))
        assert any(request.api == METADATA for request in frames)
        assert not any(b"__consumer_offsets" in request.frame for request in frames)
        joins = [request.take_text() for request in frames if request.api == JOIN_GROUP]
        assert joins
        assert all(re.fullmatch(rb"brokersim-[0-9a-f]{16}-billing", name) for name in joins)

    def test_cluster_without_groups(self):
        text = self.live(grouped(), *self.behind(lambda request, ask: ask(request.frame)), code=75)
        assert "the cluster refuses the group" in text
        assert "need the topic __consumer_offsets" in text

    def test_group_that_never_reads(self):
        def relay(request, ask):
            if request.api == JOIN_GROUP:
                raise ConnectionError("refused")
            return ask(request.frame)

        text = self.live(grouped(messages=20), *self.behind(relay, *OFFSETS),
                         "--recovery-wait", "3s", code=6)
        assert re.search("group billing has not read orders/0 up to offset .*: no member", text)

    def test_mock_cluster(self):
        """A coordinator that is not ours."""
        with subprocess.Popen([MOCK, "3", "orders", "2"], stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE, text=True) as mock:
            self.live(grouped(session_timeout="6s"), "--cluster", mock.stdout.readline().strip(),
                      "--topic", "orders", "--keep")
            mock.stdin.close()
        assert len(set(self.handled())) == 402
