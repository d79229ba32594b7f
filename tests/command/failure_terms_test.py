"""Failures that lose no message are explained in their own terms, and so is every rule."""

import json
import re

import pytest

from support import SMALL, impatient_scenario, run, stuck_scenario


def explained(tmp_path, scenario):
    """What `explain` says of the scenario's first failure."""
    lines = map(json.loads, run("run", scenario, "--json", "--out", tmp_path).stdout.splitlines())
    seed = next(line["seed"] for line in lines if line["verdict"] == "fail" and
                "untold" not in line["signature"])
    done = run("explain", scenario, "--seed", seed)
    return done.stdout + done.stderr


@pytest.mark.targets("mutants")
@pytest.mark.parametrize("scenario, request_words, rule", [
    ("fetch-limit-ignored", "fetch from offset", "B7"),
    ("lookup-finds-deleted", "ListOffsets", "B17"),
    ("silent-follower-in-sync", "metadata", "B19"),
    ("outsider-ignores-leader", "metadata", "L3")])
def test_a_wrong_answer_stands_between_its_request_and_the_truth(tmp_path, scenario, request_words,
                                                                 rule):
    text = explained(tmp_path, scenario)
    assert re.search(rf"request .*{request_words}.*\n +answer .+\n +truth .+", text)
    assert f"\n  {rule} means: " in text
    assert "station" not in text, "no story of an unrelated message"


def test_a_stuck_cluster_shows_its_replicas_and_the_fault_that_it_needs(tmp_path):
    path = stuck_scenario(tmp_path)
    scenario = json.loads(path.read_text())
    scenario["faults"]["script"].append({"id": "later", "at": "1500ms", "do": "slow_link",
                                         "for": "100ms", "may_miss": True})
    path.write_text(json.dumps(scenario))
    text = explained(tmp_path, path)
    assert re.search(r"partition +broker +role +term +log end +commit +voters\n +orders/0 ", text)
    assert re.search(r"it needs 1 of the run's 2 faults:\n +crash.power on .* at 0\.5", text)


def test_a_scenario_bounds_the_time_without_an_acknowledgement(tmp_path):
    path = impatient_scenario(tmp_path)
    lines = run("run", path, "--seeds", 5, "--json", "--out", tmp_path).stdout.splitlines()
    assert len(lines) == 5
    for line in map(json.loads, lines):
        assert line["violated"] == ["L12"] and line["ack_gap_ns"] > 60e6
    longest = max(json.loads(line)["ack_gap_ns"] for line in lines)
    path.write_text(path.read_text().replace("60ms", f"{longest}ns"))
    assert run("run", path, "--seeds", 5).returncode == 0


@pytest.mark.parametrize("word, says", [
    ("B7", "B7: A fetch returns consecutive batches"), ("properties", "no_lost_acks"),
    ("rules", "L12"), ("probes", "a broker decoded a produce request"),
    ("wal_failed", "a write or sync failed")])
def test_doc_explains(word, says):
    assert says in run("scenario", "doc", word).stdout


@pytest.mark.targets("mutants")
def test_a_shrunk_file_is_short_and_names_the_settings_that_matter(tmp_path):
    """The clue is one of several values that each seed draws."""
    path, small = tmp_path / "drawn.json", tmp_path / "small.json"
    path.write_text(json.dumps({
        "format": 1, "name": "drawn", "why": "A test.", "extends": "base-three-brokers",
        "workload": {"messages": 60, "payload": "300B",
                     "fetch_bytes": {"choice": ["1KiB", "1MiB"]}},
        "tuning": {"swarm": True},
        "faults": {"random": {"partition": {"every": "1s", "for": "1s"}}},
        "plant": ["fetch-limit-ignored"], "expect": {"holds": None, "violates": "B7"}}))
    lines = map(json.loads, run("run", path, "--json", "--out", tmp_path).stdout.splitlines())
    failed = next(line for line in lines if line["verdict"] == "fail")

    done = run("shrink", path, "--seed", failed["seed"], "--budget", "90s", "--json",
               "--out", small)

    result, text = json.loads(done.stdout.splitlines()[-1]), small.read_text()
    assert any(setting.startswith("workload.fetch_bytes = ") for setting in result["settings"])
    assert "choice" not in text and "swarm" not in text and text.count("\n") <= 25
    assert result["events"] <= failed["events"] and result["virtual_ns"] <= failed["virtual_ns"]
    assert "B7" in run("replay", small).stderr, "it needs no --seed"


def test_jobs_change_only_the_time():
    def played(jobs):
        lines = run("run", SMALL, "--seeds", 40, "-j", jobs, "--json").stdout.splitlines()
        return [(line["seed"], line["trace_hash"]) for line in map(json.loads, lines)]

    assert played(3) == played(1) and len(played(2)) >= 40


@pytest.mark.targets("mutants")
def test_a_bug_is_planted_from_the_command_line(tmp_path):
    words = ("run", "base-three-brokers", "--seeds", 10, "--out", tmp_path)
    done = run(*words, "--plant", "ack-on-write")
    assert done.returncode == 0 and re.search(r" 10 runs .* found as expected in", done.stderr)
    assert re.search(r" 10 seeds", run(*words, "--plant", "M43", "--dry-run").stdout)
    done = run(*words, "--plant", "ack-on-writ")
    assert done.returncode == 3 and 'did you mean "ack-on-write"' in done.stderr


@pytest.mark.parametrize("fault, says", [
    ({"do": "pause", "duration": "1s"}, '"for"'),
    ({"do": "disk_full", "for": "1s"}, "only one operation fails")])
def test_check_catches_a_misleading_duration(tmp_path, fault, says):
    path = stuck_scenario(tmp_path)
    script = [{"id": "one", "at": "1s", "target": "n1", **fault}]
    path.write_text(json.dumps(json.loads(path.read_text()) | {"faults": {"script": script}}))
    done = run("scenario", "check", path)
    assert says in done.stdout + done.stderr


@pytest.mark.targets("mutants")
def test_shrink_names_a_knob_although_the_run_lowered_a_drawn_value(tmp_path):
    """This seed draws more in-sync replicas than replicas, which no file may state."""
    done = run("shrink", "focus-swarm@plant=error-mapped-to-success", "--seed",
               "0x8b1f5810418ded43", "--out", tmp_path / "small.json")
    assert "setting tuning.broker.request_timeout" in done.stderr and "swarm =" not in done.stderr
