"""`brokersim enumerate` as users run it: figures, refusals, findings that play again."""

import json
import os
import re
import shlex
import tempfile

import pytest

from environment import ROOT
from support import call

FOLDER = "scenarios/library/enumerate"


@pytest.mark.second_tier
def test_clean_logs():
    """tests/sim/enumerate plays the other logs of the library."""
    for name, seed, visited in [("small-log", "1", 100_000),
                                ("small-log-behind-a-base", "2", 50_000)]:
        code, out, err = call("enumerate", name, "--seed", seed, "--json")
        assert code == 0, f"{name}: exit 0"
        line = json.loads(out)
        assert line["findings"] == [], f"{name}: nothing is found"
        assert line["visited"] >= visited, f"{name}: {visited} states or more"
        assert 0 < line["nested"] < line["visited"], f"{name}: nested ones too"
        assert (line["sampled_crash_points"] > 0) == ("were sampled" in err), \
            f"{name}: says whether it sampled"
        assert line["records"] <= 64 and line["groups"] <= 4 and line["segments"] <= 3, \
            f"{name}: in scope"
    other = json.loads(call("enumerate", name, "--seed", seed, "--json")[1])
    for key in ["hash", "visited", "distinct", "recoveries", "crash_points"]:
        assert line[key] == other[key], f"{name}: the same {key} again"
    code, out, _ = call("enumerate", "small-log-cut-and-rolled", "--nested", "none", "--json")
    assert json.loads(out)["nested"] == 0, "--nested none: no nested state"


def writer_of(base_name, scratch):
    """A function that writes a scenario which extends `base_name`, and tells its path."""
    base = os.path.join(ROOT, FOLDER, f"{base_name}.json")

    def scenario(**sections):
        path = os.path.join(tempfile.mkdtemp(dir=scratch), "too-large.json")
        with open(path, "w", encoding="utf-8") as file:
            json.dump({"format": 1, "name": "too-large", "why": "w",
                       "extends": os.path.relpath(base, os.path.dirname(path)), **sections}, file)
        return path
    return scenario


def test_refusals(tmp_path):
    scratch = str(tmp_path)
    scenario = writer_of("small-log", scratch)
    large_sectors = scenario(cluster={"disk": {"sector": "4KiB", "capacity": "1GiB"}})
    _, out, err = call("enumerate", large_sectors, "--nested", "none", "--json")
    assert json.loads(out)["most_units"] <= 4, "sectors are those of the disk"
    assert 'ignores "cluster.disk.capacity"' in err, "an ignored key is named"

    cases = [
        ("too many records", scenario(workload={"messages": 65}), 3, "65 records"),
        ("too many groups", scenario(tuning={"wal.group_max_batches": 1}), 3, "groups"),
        ("too many segments", scenario(tuning={"wal.segment_bytes": "4KiB",
                                               "wal.group_max_batches": 100},
                                       workload={"rate": "100000/s",
                                                 "payload": "900B"}), 3, "at most"),
        ("more than one log", scenario(cluster={"topics": [
            {"name": "orders", "partitions": 2, "replication_factor": 1}]}), 3, "2 partitions"),
        ("a scenario that is none", "no-such-scenario", 3, "no-such-scenario"),
    ]
    for name, path, code, word in cases:
        got, out, err = call("enumerate", path)
        assert got == code, f"{name}: exit {code}"
        assert word in err, f"{name}: says why"
        assert out == "", f"{name}: no noise on stdout"
    for state in ["banana", "e1.power.u.s1.n1111", "e99999.power.u.s1.n", "e1.process.f999"]:
        got, _, err = call("enumerate", "small-log", "--state", state)
        assert got == 2, f"--state {state}: exit 2"
    assert call("enumerate")[0] == 2, "no scenario: exit 2"
    assert call("enumerate", "small-log", "--nested", "some")[0] == 2, \
        "a word that --nested does not know: exit 2"


def test_one_state():
    code, out, err = call("enumerate", "small-log", "--state", "e0.power.u.s1.n")
    assert code == 0 and "nothing is wrong with it" in err, "a sound state: exit 0 and a story"
    code, out, _ = call("enumerate", "small-log", "--state", "e0.power.u.s1.n+e2.power.u.s1.n0",
                        "--json")
    line = json.loads(out)
    assert code == 0 and line["finding"] == "" and line["story"], "a nested state as JSON"


@pytest.mark.parametrize("seed", ["1", "2"])
@pytest.mark.parametrize("name, finding", [("small-log-acked-on-write", "LOST_ACKED"),
                                           ("small-log-name-not-synced", "CRASHLOOP")])
@pytest.mark.targets("mutants")
def test_planted(name, finding, seed):
    code, out, err = call("enumerate", name, "--seed", seed, "--json")
    assert code == 0, f"{name}: found, as it expects"
    line = json.loads(out)
    lost = [one for one in line["findings"] if one["code"] == finding]
    assert len(lost) == 1 and lost[0]["states"] > 0, f"{name}: {finding}"
    words = shlex.split(lost[0]["command"])
    assert words[:2] == ["./dev", "run"], f"{name}: a command to paste: {str(words)}"
    code, _, err = call(*words[2:])
    assert code == 1, f"{name}: the state plays alone"
    assert "power fails" in err and finding in err, f"{name}: and tells its story"
    # Shrunk: no bit of it can go without the finding going too.
    state = words[words.index("--state") + 1]
    for at, letter in enumerate(state):
        inside = state.rfind(".", 0, at) + 1
        if letter == "1" and state[inside] in "un" and at > inside:
            smaller = state[:at] + "0" + state[at + 1:]
            code, _, err = call("enumerate", name, "--seed", seed, "--state", smaller)
            assert code != 1, f"{name}: {state} is smallest: {smaller + err}"


@pytest.mark.second_tier
def test_clean_clusters():
    code, out, err = call("enumerate", "small-cluster", "--cluster", "--seed", "1", "--json")
    assert code == 0, "small-cluster: exit 0"
    line = json.loads(out)
    assert line["findings"] == [], "small-cluster: nothing is found"
    assert line["undecided"] == 0, "small-cluster: every run says something"
    assert line["states"] == 64 * line["instants"], "small-cluster: 64 states an instant"
    assert line["written"] == line["records"], "small-cluster: all records are covered"
    assert line["instants"] > 100, "small-cluster: many instants"
    assert 1000 < line["played"] < line["states"], "small-cluster: equal disks are played once"
    _, again, _ = call("enumerate", "small-cluster", "--cluster", "--seed", "1", "--json")
    assert line["hash"] == json.loads(again)["hash"], "small-cluster: the same hash again"


def test_cluster_refusals(tmp_path):
    scratch = str(tmp_path)
    scenario = writer_of("small-cluster", scratch)
    lingering = scenario(workload={"batch_records": 16, "linger": "3s"})
    got, _, err = call("enumerate", lingering, "--cluster")
    assert got == 6 and "only 0 records" in err, "cluster, no record is written: exit 6"
    cut = scenario(run={"max_events": 150})
    got, _, err = call("enumerate", cut, "--cluster")
    state = re.search(r"state (\S+) is (inconclusive: .+)", err)
    assert got == 6 and state, "cluster, runs are cut: exit 6 and why"
    got, _, err = call("enumerate", cut, "--cluster", "--state", state[1])
    assert got == 6 and state[2] in err, "cluster, such a state alone: the same"

    cases = [
        ("too many brokers", scenario(cluster={"brokers": 4}), "4 brokers"),
        ("too many records", scenario(workload={"messages": 65}), "65 records"),
        ("more than one partition", scenario(cluster={"topics": [
            {"name": "orders", "partitions": 2, "replication_factor": 3}]}), "2 partitions"),
    ]
    for name, path, word in cases:
        got, out, err = call("enumerate", path, "--cluster")
        assert got == 3, f"cluster, {name}: exit 3"
        assert word in err, f"cluster, {name}: says why"
        assert out == "", f"cluster, {name}: no noise on stdout"
    for state in ["banana", "c", "c1", "c1.keep", "c1.keep.keep.some", "c99999.keep.keep.keep",
                  "c1x.keep.keep.keep", "e0.power.u.s1.n"]:
        got, _, err = call("enumerate", "small-cluster", "--cluster", "--state", state)
        assert got == 2, f"cluster, --state {state}: exit 2"
    got, _, err = call("enumerate", "small-log", "--state", "c1.keep")
    assert got == 2, "a state of a cluster without --cluster: exit 2"


@pytest.mark.second_tier
@pytest.mark.targets("mutants")
def test_planted_cluster():
    name = "small-cluster-torn-tail"
    code, out, err = call("enumerate", name, "--cluster", "--json")
    assert code == 0, f"{name}: found, as it expects"
    found = json.loads(out)["findings"]
    assert [one["code"] for one in found] == ["R24"], f"{name}: R24"
    for one in found:
        assert sorted(one["state"].split(".")[1:]) in \
            [["keep", "keep", "max"], ["keep", "keep", "min"]], f"{name}: one torn disk is enough"
        words = shlex.split(one["command"])
        code, _, err = call(*words[2:])
        assert code == 1 and "R24" in err, f"{name}: the state plays alone"
        sound = one["state"].replace("min", "drop").replace("max", "drop")
        code, _, err = call(*words[2:-1], sound)
        assert code == 0 and "power fails" in err and "nothing is wrong" in err, \
            f"{name}: the same instant without the tear is sound"
