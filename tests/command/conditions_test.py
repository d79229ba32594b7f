"""Expectations and the conditions that aim faults: each kind holds, and fails when it should."""

import json
import re

import pytest

from support import run

# One message every 20 ms for 4 s, and a second without a leader or with a missing replica.
CRASH = {"id": "kill", "at": "1s", "do": "crash", "target": "n1", "for": "1s"}
GROUP = {"group": "billing", "members": 2, "session_timeout": "900ms", "commit": "auto"}


def scenario(tmp_path, *that, script=(CRASH,), workload=None, **keys):
    path = tmp_path / "wishes.json"
    path.write_text(json.dumps({
        "format": 1, "name": "wishes", "why": "A test.",
        "cluster": {"brokers": 3, "topics": [{"name": "orders", "partitions": 2}]},
        "workload": {"messages": 200, "rate": "50/s", **(workload or {})},
        "faults": {"script": list(script)} if script else {}, "run": {"virtual_time": "4s"},
        "tuning": {"broker.preferred_leader_after": "200ms"},  # n1 leads orders/0, n2 orders/1
        "expect": {"that": list(that)}, **keys}))
    return path


def outcomes(path, *options):
    """The exit code, the seed line, and by expectation its outcome and value."""
    done = run("run", path, "--seed", 1, "--json", "--out", path.parent / "out", *options)
    line = next(one for one in map(json.loads, done.stdout.splitlines()) if "expectations" in one)
    return done.returncode, line, [(one["outcome"], one["value"]) for one in line["expectations"]]


def check_pairs(path_of, pairs):
    """Of each pair, the first must hold and the second break."""
    code, line, seen = outcomes(path_of(*[one for pair in pairs for one in pair]))
    assert [(pair, seen[2 * i][0], seen[2 * i + 1][0]) for i, pair in enumerate(pairs)] == \
        [(pair, "held", "broken") for pair in pairs]
    assert (code, line["violated"]) == (1, ["L12"])


def test_messages(tmp_path):
    check_pairs(lambda *that: scenario(tmp_path, *that), [
        ("p50_latency <= 20ms", "p50_latency <= 1ms"),
        ("p99_latency <= 1s", "p99_latency <= 10ms"),
        ({"at_end": "p99_latency <= 50ms", "until": "900ms"},
         {"at_end": "max_latency <= 50ms", "from": "900ms", "until": "1100ms"}),
        ("max_latency(orders/1) <= 50ms", "max_latency(orders/0) <= 50ms"),
        ("p50_delivery_time <= 30ms", "max_delivery_time <= 50ms"),
        ("acked(orders) == 200", "elections(orders) == 0"),
        ("ack_gap <= 1s", {"always": "ack_gap <= 50ms"}),
        ("throughput >= 49/s", "throughput(orders/0) >= 49/s"),
        ({"always": "ack_rate >= 30/s"}, {"never": "ack_rate < 50/s"}),
        ("acked == 200", {"at_end": "acked > 51", "until": "1s"}),
        ("failed == 0", "failed_share > 0%"),
        ({"at_end": "lag == 0"}, {"always": "lag == 0"})])


def test_state(tmp_path):
    check_pairs(lambda *that: scenario(tmp_path, *that), [
        ("elections(orders/1) == 0", "elections == 0"),
        ({"at_end": "leader(orders/0) == n1"}, {"at_end": "leader(orders/0) == n1", "until": "2s"}),
        ({"once": "leader(orders/0) in n2, n3", "after": "kill", "within": "1s"},
         {"once": "leader(orders/0) != none", "after": "kill", "within": "10ms"}),
        ({"always": "leader(orders/0) != same(kill)", "after": "kill", "until": "1s"},
         {"always": "leader != none"}),
        ({"once": "leader(orders/0) != same(kill)", "after": "kill", "within": "1s"},
         {"once": "leader(orders/0) != same(kill)", "after": "kill", "within": "1ms"}),
        ({"always": "up == 2", "after": "kill", "until": "end(kill)"},
         {"always": "up == 2", "after": "up == 2"}),
        ({"never": "leader == n1", "after": "up == 2", "until": "up == 3"},
         {"once": "up == 3", "from": "1100ms", "within": "800ms"}),
        ("node_up(same(kill)) == 1", "node_up(same(kill)) == 0"),
        ({"always": "voters == all"}, {"at_end": "voters(orders/0) == n1, n2"}),
        ({"always": "learners == none"}, {"once": "learners >= 1"}),
        ({"once": "in_sync has n1", "after": "end(kill)", "within": "1s"},
         {"always": "in_sync(orders/1) >= 3"}),
        ({"at_end": "under_replicated == 0"}, {"never": "under_replicated == 2"}),
        ({"always": "up has n2, n3"}, {"always": "up == 3"}),
        ({"always": "leaderships(n3) <= 1"}, {"always": "leaderships(n1) == 1"}),
        ({"always": "replica_lag <= 30"}, {"always": "replica_lag(orders/1) <= 20"}),
        ({"always": "disk_use <= 64MiB"}, {"always": "disk_use(n2) <= 1KiB"}),
        ("node_down(n2) == 0", "node_down == 0"),
        ("leader_elected(orders/1) == 0", {"never": "election_started >= 1"})])


def test_groups(tmp_path):
    crash = {"id": "gone", "at": "1500ms", "do": "member_crash", "target": "member(billing/1)"}
    check_pairs(lambda *that: scenario(tmp_path, *that, script=[crash], workload=GROUP), [
        ("rebalances(billing) == 1", "rebalances == 0"),
        ("redelivered <= 30", "redelivered(billing) == 0"),
        ({"once": "unowned == 0", "after": "gone", "within": "2s"},
         {"once": "unowned == 0", "after": "gone", "within": "10ms"}),
        ({"at_end": "members(billing) == 1", "until": "3s"}, {"always": "members >= 2"}),
        ({"once": "lag(billing) <= 2", "from": "2s"}, {"always": "lag(billing) <= 10"})])


def test_what_a_group_received_and_committed(tmp_path):
    crash = {"id": "gone", "at": "1500ms", "do": "member_crash", "target": "member(billing/1)",
             "for": "1200ms"}
    check_pairs(lambda *that: scenario(tmp_path, *that, script=[crash], workload=GROUP), [
        ("received(billing) == acked", "received < 100% of acked"),
        ("skipped == 0", "resets >= 1"),
        ("commit_rewinds == 0", {"always": "commit_lag <= 100% of lag(billing)"}),
        ({"at_end": "commit_lag <= 60"}, {"always": "commit_lag <= 30"}),
        ({"at_end": "revoked == 0", "until": "2s"}, "revoked == 0")])


def test_a_group_that_retention_overtakes(tmp_path):
    stall = {"id": "stuck", "at": "500ms", "do": "member_stall", "target": "member(billing/1)",
             "for": "3s"}
    check_pairs(lambda *that: scenario(
        tmp_path, *that, script=[stall], workload={"group": "billing", "payload": "500B"},
        cluster={"topics": [{"name": "orders", "retention_time": "500ms"}]},
        tuning={"wal.segment_bytes": "8KiB", "raft.snapshot_threshold": 10, "raft.trailing": 5}), [
            ("resets == 1", "skipped == 0"),
            ("fetch_error(OFFSET_OUT_OF_RANGE) == 1", "received == acked"),
            ("commit_error == 0", "fetch_error(CORRUPT_MESSAGE) > 0")])


def test_a_skip_after_the_faults_counts(tmp_path):
    stall = {"id": "stuck", "at": "500ms", "do": "member_stall", "target": "member(billing/1)"}
    check_pairs(lambda *that: scenario(
        tmp_path, *that, script=[stall], workload={"group": "billing", "payload": "500B"},
        cluster={"topics": [{"name": "orders", "retention_time": "500ms"}]},
        tuning={"wal.segment_bytes": "8KiB", "raft.snapshot_threshold": 10, "raft.trailing": 5}), [
            ({"at_end": "skipped == 0", "until": "4s"}, "skipped == 0")])


def test_bounds_from_other_measurements_and_from_before(tmp_path):
    check_pairs(lambda *that: scenario(tmp_path, *that), [
        ("producer_retry <= 20% of acked", "producer_retry <= 0.1% of acked"),
        ("acked(orders/0) == 50% of acked", "acked(orders/0) >= 50.1% of acked"),
        ("max_latency >= 300% of p50_latency", "p99_latency(orders/0) <= p99_latency(orders/1)"),
        ({"at_end": "throughput >= 95% of before", "after": "kill", "from": "2s"},
         {"at_end": "throughput(orders/0) >= 50% of before", "after": "kill", "within": "100ms"}),
        ({"once": "leader == before", "after": "kill", "from": "1ms"},
         {"always": "leader == before", "after": "kill"}),
        ({"always": "up >= 60% of before", "from": "500ms"},
         {"always": "up >= before", "from": "500ms"}),
        ({"always": "elections <= acked"}, {"always": "node_down >= 1% of acked"})])


def test_steps_and_producers_as_subjects(tmp_path):
    steps = [{"id": "calm", "at": "0s", "messages": 150, "to": "orders/1"},
             {"id": "hot", "at": "900ms", "messages": 30, "to": "orders/0"}]
    workload = {"steps": steps, "producers": 2}
    check_pairs(lambda *that: scenario(tmp_path, *that, workload=workload), [
        ("acked(step(calm)) == acked(orders/1)", "acked(step(hot)) != 30"),
        ("max_latency(step(calm)) <= 50ms", "max_latency(step(hot)) <= 50ms"),
        ("acked(client(p2)) == 90", "acked(client(p1)) == acked")])


def test_subjects_of_several_parts(tmp_path):
    stall = {"id": "stuck", "at": "1s", "do": "member_stall", "target": "member(billing/1)",
             "for": "600ms"}
    workload = {"group": "billing", "groups": 2, "members": 2, "consumers": 0}
    check_pairs(lambda *that: scenario(tmp_path, *that, script=[stall], workload=workload), [
        ("max_delivery_time(billing-2) <= 300ms", "max_delivery_time(billing, orders/1) <= 300ms"),
        ({"always": "lag_time(billing-2) <= 300ms"}, {"always": "lag_time(billing) <= 500ms"}),
        ("received(billing, orders/0) == acked(orders/0)", "received(billing, each) == acked"),
        ("acked(each) == 100", "acked(orders, each) == 200"),
        ("produce_entry(each) <= 60% of produce_entry", "produce_entry(each) >= 1"),
        ("disk_written(each) >= 30% of disk_written", "disk_written(n1) <= 1KiB"),
        ({"always": "leaderships(all) == 2"}, {"always": "leaderships(leader(orders/0)) == 0"})])


def test_the_wait_in_a_producer_counts(tmp_path):
    flood = {"steps": [{"id": "flood", "at": "0s", "messages": 4000, "rate": "40000/s"}],
             "producers": 1, "max_in_flight": 1, "delivery_timeout": "2s"}
    check_pairs(lambda *that: scenario(tmp_path, *that, script=[], workload=flood), [
        ("max_queue_time >= 1s", "max_latency <= 1s"), ("p50_latency == 2s", "max_queue_time > 2s"),
        ("failed >= 2000", "failed_share < 50%")])


def test_a_finding_names_the_faults_that_its_own_expectation_needs(tmp_path):
    told = run("run", scenario(tmp_path, "elections == 0", "node_down == 1"), "--seed", 1,
               "--out", tmp_path).stderr
    assert "elections is" in told and "needs no fault" not in told


def test_slices_and_busy_disks(tmp_path):
    check_pairs(lambda *that: scenario(tmp_path, *that), [
        ("p90_latency <= 50ms", {"at_end": "p90_latency <= 50ms", "every": "250ms"}),
        ({"at_end": "acked == 25", "every": "500ms"}, {"at_end": "up == 3", "every": "300ms"}),
        ({"at_end": "disk_busy(each) <= 600ms", "every": "1s"}, "disk_busy(n2) <= 300ms"),
        ({"at_end": "disk_busy(n1) == 0s", "after": "kill", "until": "end(kill)"},
         "disk_busy(each) >= 3s")])


def test_bytes_and_the_lag_of_one_replica(tmp_path):
    check_pairs(lambda *that: scenario(tmp_path, *that), [
        ("bytes_from_peers == bytes_to_peers",
         "bytes_from_clients(each) <= 40% of bytes_from_clients"),
        ("bytes_to_clients >= 20KiB", {"at_end": "bytes_from_peers(n1) > 0B", "every": "500ms"}),
        ({"always": "replica_lag(orders/1, n3) <= 3"}, {"always": "replica_lag(n1) <= 3"}),
        ({"always": "up == 3", "after": "kill", "then": "up == 3"},
         {"always": "up == 3", "after": "up == 3"})])


def test_a_gap_lasts_while_producers_give_up(tmp_path):
    down = {"id": "down", "at": "500ms", "do": "crash", "target": ["n1", "n2"], "for": "3s"}
    for seed in range(1, 6):
        path = scenario(tmp_path, "ack_gap >= 2500ms", script=[down],
                        workload={"delivery_timeout": "300ms"})
        assert run("run", path, "--seed", seed, "--out", tmp_path).returncode == 0


def test_a_member_joins_later_than_its_session_would_end(tmp_path):
    workload = {**GROUP, "join_after": {"in_turn": ["0s", "3s"]}, "consumers": 0}
    check_pairs(lambda *that: scenario(tmp_path, *that, script=[], workload=workload), [
        ({"always": "members == 1", "until": "3s"}, {"always": "members == 1"})])


def test_producers_take_values_in_turn(tmp_path):
    workload = {"producers": 4, "acks": {"in_turn": ["all", "1"]}, "idempotent": False}
    check_pairs(lambda *that: scenario(tmp_path, *that, script=[], workload=workload), [
        ("ack_one_sent == acked(orders/0)", "ack_one_sent == 0"),
        ("p50_latency(client(p2)) < p50_latency(client(p1))",
         "p50_latency(client(p3)) < p50_latency(client(p4))")])


@pytest.mark.parametrize("dead", [[], [{"id": "dead", "at": "1s", "do": "crash", "target": "n3"}]])
def test_a_new_disk_is_behind_until_it_has_every_partition(tmp_path, dead):
    new = {"id": "new", "at": "2s", "do": "replace", "target": "n3"}
    check_pairs(lambda *that: scenario(tmp_path, *that, script=[*dead, new]), [
        ({"once": "in_sync has n3", "after": "new"},
         {"once": "in_sync has n3", "after": "new", "within": "1ms"}),
        ({"once": "replica_lag <= 2", "after": "new"},
         {"once": "replica_lag <= 2", "after": "new", "within": "1ms"}),
        ({"always": "under_replicated >= 1", "after": "new", "until": "in_sync has n3"},
         {"always": "under_replicated == 2", "after": "new", "until": "in_sync has n3"})])


def test_errors_and_deposed_leaders(tmp_path):
    script = [{"id": "gc", "at": "500ms", "do": "pause", "target": "n1", "for": "1s"},
              {"id": "cut", "at": "2500ms", "do": "partition", "for": "1s",
               "topology": [["n1"], ["n2"], ["n3"]]}]
    check_pairs(lambda *that: scenario(tmp_path, *that, script=script), [
        ("produce_error(NOT_LEADER_OR_FOLLOWER) >= 1", "produce_error(MESSAGE_TOO_LARGE) >= 1"),
        ({"always": "self_leaders(orders/1) <= 1"}, {"always": "self_leaders(orders/0) <= 1"}),
        ({"at_end": "in_sync_shrinks == 0", "until": "500ms"}, "in_sync_shrinks(orders) == 0")])


def test_a_restart_ends_a_crash_without_a_duration(tmp_path):
    script = [{"id": "kill", "at": "1s", "do": "crash", "target": "n1"},
              {"id": "back", "at": "2s", "do": "restart", "target": "n1"}]
    check_pairs(lambda *that: scenario(tmp_path, *that, script=script), [
        ({"always": "up == 2", "after": "kill", "until": "end(kill)"},
         {"at_end": "acked == 0", "after": "end(kill)"})])


def test_windows_begin_with_all_of_their_first_instant(tmp_path):
    pause = {"id": "gc", "at": "1s", "do": "pause", "target": "n1", "for": "1500ms"}
    steps = [{"id": "peak", "at": "3s", "messages": 20}]
    check_pairs(
        lambda *that: scenario(tmp_path, *that, script=[pause], workload={"steps": steps}), [
            ({"once": "leader_stepped_down(same(gc)) >= 1", "after": "end(gc)", "within": "50ms"},
             {"once": "leader_stepped_down(same(gc)) >= 1", "after": "gc", "within": "1s"}),
            ({"always": "up == 3", "after": "end(peak)"},
             {"at_end": "elections >= 1", "after": "end(peak)"})])


def test_a_breach_at_the_end_of_a_window_has_the_event_of_that_time(tmp_path):
    path = scenario(tmp_path, {"at_end": "node_down == 2", "until": "1900ms"})
    told = run("replay", path, "--seed", 1, "--log", "short")
    times = [float(time) for time in re.findall(r"^ +\d+ +([\d.]+) s ", told.stdout, re.MULTILINE)]
    assert 1.9 in times and times == sorted(times)


def test_legal_losses_and_copies_agree_with_the_judge(tmp_path):
    script = [{"id": "cut", "at": "1s", "do": "partition", "topology": "leader_with_clients",
               "for": "1s"}, {"id": "reset", "at": "3s", "do": "reset", "args": {"point": "after"}}]
    path = scenario(tmp_path, "lost == 0", "duplicates == 0", script=script,
                    workload={"acks": "1", "idempotent": False})
    code, line, seen = outcomes(path)
    assert code == 1 and seen[0] == ("broken", str(line["lost_legally"]))
    assert seen[1][0] == "broken"


def test_what_was_never_evaluated_is_not_green(tmp_path):
    never = {**CRASH, "may_miss": True, "when": {"event": "snapshot_installed"}}
    del never["at"]
    for that, script, workload, why in (
            ({"once": "up == 3", "after": "kill"}, [never], {}, "the fault kill did not strike"),
            ({"at_end": "p99_latency <= 1s", "from": "3s"}, [], {"messages": 5}, "had no value"),
            ({"always": "up == 3", "until": "up == 3"}, [], {}, "had come when it began"),
            ({"once": "up == 1", "within": "1h"}, [], {}, "ended before its window")):
        path = scenario(tmp_path, that, script=script, workload=workload)
        done = run("run", path, "--seed", 1)
        assert done.returncode == 6 and why in done.stderr
    shown = run("scenario", "preview", path, "--seeds", 2)
    assert shown.returncode == 6 and "never evaluated in 2 of 2 seeds" in shown.stdout


def test_a_broken_expectation_is_an_ordinary_finding(tmp_path):
    noise = {"id": "noise", "at": "3s", "do": "slow_disk", "target": "n3", "for": "100ms"}
    path = scenario(tmp_path, {"always": "up >= 3"}, script=[CRASH, noise])
    told = run("run", path, "--seed", 1, "--out", tmp_path).stderr
    assert re.search(r'L12 at event \d+, 1.000 s: up is 2; the scenario expects always "up >= 3"',
                     told), "its moment is the time of the script"
    bundle = re.search(r"run explain (\S+)", told)[1]
    assert "1.000000 s" in run("explain", bundle).stdout
    assert re.search(r"First broken rule.*1.000000 s.*L12: up is 2",
                     (tmp_path / bundle / "report.html").read_text())
    assert run("shrink", bundle).returncode == 0
    small = json.loads((tmp_path / bundle / "shrunk.json").read_text())
    assert [fault["id"] for fault in small["faults"]["script"]] == ["kill"]
    assert small["cluster"].get("brokers", 3) == 3, "fewer brokers would break it without a fault"


def test_shrink_keeps_the_fault_that_should_have_met_a_demand(tmp_path):
    move = {"id": "move", "at": "1s", "do": "reassign", "target": ["n1", "n2"],
            "args": {"partition": "orders/0"}}
    path = scenario(tmp_path, {"at_end": "voters(orders/0) == n1, n3"}, script=[move])
    out = tmp_path / "small.json"
    assert "voters(orders/0) is n1, n2" in run("shrink", path, "--seed", 1, "--out", out).stderr


def test_share_of_seeds_and_preview(tmp_path):
    path = scenario(tmp_path, "ack_gap <= 2s")
    shown = json.loads(run("scenario", "preview", path, "--seeds", 50, "--json").stdout)
    gap = next(one for one in shown["measurements"] if one["name"] == "ack_gap")
    assert shown["expectations"][0] == {**shown["expectations"][0], "held": 50, "p90": gap["p90"]}
    for share, code in ((0.5, 0), (0.6, 1)):
        path = scenario(tmp_path, {"at_end": f"ack_gap <= {gap['median']}", "in_seeds": share})
        done = run("run", path, "--seeds", 50)
        assert done.returncode == code and " 50 pass" in done.stderr
    assert "held in 25 of 50 seeds, and must in 60 %" in done.stderr


def test_a_condition_aims_a_fault(tmp_path):
    script = [{"id": "slow", "at": "1s", "do": "pause", "target": "n3", "for": "2s"},
              {"id": "kill", "when": {"event": "replica_lag(orders/0) >= 20"}, "do": "crash",
               "target": "source", "for": "500ms"},
              {"id": "late", "when": {"event": "acked >= 150"}, "do": "crash", "target": "n2"}]
    code, _, seen = outcomes(scenario(
        tmp_path, {"at_end": "replica_lag(orders/0) == 20", "after": "kill", "until": "1ms"},
        {"once": "up == n1, n2", "after": "kill", "within": "1ms"},
        {"at_end": "acked <= 50", "after": "late"}, script=script))
    assert code == 0, seen


def test_a_system_adds_its_names(tmp_path):
    def path_of(*that):
        return scenario(tmp_path, *that, system="libraft", cluster={"brokers": 3}, script=[],
                        workload={"messages": 20}, tuning={})

    check_pairs(path_of, [({"at_end": "libraft.last_stored >= 21"},
                           {"always": "libraft.last_stored(n2) <= 10"}),
                          ({"at_end": "in_sync == 3"}, "p99_latency <= 1us")])


@pytest.mark.parametrize("wrong, right", [
    ("p99_latancy <= 1s", "p99_latency <= 1s"), ("acked = 200", "acked == 200"),
    ("acked(order/0) >= 1", "acked(orders/0) >= 1"),
    ({"always": "disk_use <= 64MB"}, {"always": "disk_use <= 64MiB"}),
    ({"once": "leader != sane(kill)", "after": "kil"},
     {"once": "leader != same(kill)", "after": "kill"})])
def test_fix_corrects_a_condition(tmp_path, wrong, right):
    path = scenario(tmp_path, wrong, script=[{**CRASH, "do": "kill", "target": "leadr(order/0)"}])
    assert run("scenario", "check", "--fix", path).returncode == 0
    fixed = json.loads(path.read_text())
    assert fixed["expect"]["that"] == [right]
    assert fixed["faults"]["script"] == [{**CRASH, "target": "leader(orders/0)"}]
