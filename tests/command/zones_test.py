"""Zones, lists of replicas and of targets, and windows of random faults."""

import json

from support import run

ZONES = {"a": ["n1", "n2", "client(p1)"], "b": ["n3", "n4"], "c": ["n5"]}


def passes(tmp_path, that, topic=None, network=None, zones=True, **faults):
    path = tmp_path / "places.json"
    path.write_text(json.dumps({
        "format": 1, "name": "places", "why": "A test.",
        "cluster": {"brokers": 5, **({"zones": ZONES} if zones else {}), "network": network or {},
                    "topics": [{"name": "orders", **(topic or {})}]},
        "workload": {"messages": 200, "rate": "50/s"}, "faults": faults,
        "tuning": {"broker.preferred_leader_after": "200ms"},
        "run": {"virtual_time": "4s"}, "expect": {"that": that}}))
    done = run("run", path, "--seeds", 3, "--out", tmp_path)
    assert done.returncode in (0, 1), done.stderr
    return done.returncode == 0


def test_replicas_that_are_spread_survive_a_zone(tmp_path):
    crash = {"id": "power", "at": "1s", "do": "crash", "for": "2s"}
    that, topic = ["ack_gap <= 1900ms", {"once": "up == n3, n4, n5"}], {"partitions": 5}
    assert passes(tmp_path, that, topic, script=[{**crash, "target": "zone(a)"}])
    assert not passes(tmp_path, that, topic, zones=False,
                      script=[{**crash, "target": ["n1", "n2"]}])


def test_latency_is_added_only_between_zones(tmp_path):
    far = {"zone_latency": "20ms"}
    assert passes(tmp_path, ["p50_latency < 15ms", {"always": "leader == n2", "from": "1s"}],
                  {"replicas": ["n2", "n1", "n5"]}, far)
    assert passes(tmp_path, ["p50_latency > 40ms", "p50_latency < 55ms"],
                  {"replicas": ["n1", "n3", "n5"]}, far), "the quorum is far"
    assert passes(tmp_path, ["p50_latency > 40ms", "p50_latency < 55ms"],
                  {"replicas": ["n3", "n4"]}, far), "the producer is far"


def test_a_fault_of_links_strikes_between_two_groups(tmp_path):
    def slow(*sides):
        return [{"id": "slow", "at": "0s", "do": "delay", "args": {"by": "20ms"},
                 "topology": list(sides)}]

    topic = {"replicas": ["n1", "n2", "n5"]}
    assert passes(tmp_path, ["p50_latency < 15ms"], topic, script=slow(["zone(a)"], ["rest"]))
    assert passes(tmp_path, ["p50_latency > 40ms"], topic, script=slow(["n1"], ["n2", "zone(c)"]))
    assert passes(tmp_path, ["p50_latency > 40ms"], topic, script=slow(["client(p1)"], ["n1"]))


def test_a_zone_is_cut_off_with_its_clients(tmp_path):
    cut = {"id": "cut", "at": "1s", "do": "partition", "for": "2s",
           "topology": [["zone(a)"], ["rest"]]}
    assert passes(tmp_path, ["ack_gap >= 2s", {"once": "leader in zone(b), zone(c)"}], script=[cut])


def test_a_move_goes_where_it_says(tmp_path):
    move = {"id": "move", "at": "1s", "do": "replace_voter", "target": "n1"}
    for to in ("n4", "n5"):
        assert passes(tmp_path, [{"at_end": f"voters == n2, n3, {to}"}], zones=False,
                      script=[{**move, "args": {"partition": "orders/0", "with": to}}])
    assert passes(tmp_path, [{"at_end": "voters == n3, n4"}], script=[
        {**move, "do": "reassign", "target": "zone(b)", "args": {"partition": "orders/0"}}])


def test_random_faults_keep_to_their_window(tmp_path):
    crashes = {"every": "300ms", "from": "1s", "until": "2s", "target": ["zone", ["n1", "n5"]],
               "for": "50ms"}
    assert passes(tmp_path, [{"at_end": "node_down == 0", "until": "1s"}, "node_down >= 1",
                             {"at_end": "node_down == 0", "from": "2500ms"}],
                  random={"crash": crashes})
