"""`run` is green only if a file's expectation is met, and files made of a failure are valid."""

import json
import subprocess

import pytest

from environment import BROKERSIM
from support import run

STUCK = {"virtual_time": "2s", "settle": "0s"}
DEMONSTRATION = {"tags": ["demonstration"], "run": STUCK}
CRASHES = {"random": {"crash": {"every": "300ms", "target": ["all", "one"], "for": "5s"}}}
NEVER = "snapshot_installed"


def scenario(tmp_path, name, **keys):
    path = tmp_path / f"{name}.json"
    path.write_text(json.dumps({
        "format": 1, "name": name, "why": "A test.", "expect": {"holds": ["no_lost_acks"]},
        "cluster": {"brokers": 3, "topics": [{"name": "orders"}]}, "faults": CRASHES,
        "workload": {"messages": 40, "rate": "20/s"}, "run": {"virtual_time": "2s"}, **keys}))
    return path


def ends(tmp_path, code, words, path, *options):
    done = run("run", path, "-q", "--out", tmp_path / path.stem, *options)
    assert done.returncode == code and words in done.stderr, f"{path.stem} {options}: {code}"


def bundle_of(tmp_path, path):
    done = run("run", path, "--seed", 1, "--out", tmp_path / path.stem)
    assert "1 fail" in done.stderr, f"{path.stem} fails"
    return next(tmp_path.glob(f"{path.stem}/*/*/repro.json")).parent


def test_nothing_is_proved(tmp_path):
    ends(tmp_path, 6, f"never reached: {NEVER}", scenario(
        tmp_path, "blind", **DEMONSTRATION, expect={"violates": "liveness", "sometimes": [NEVER]}))
    ends(tmp_path, 6, "no fault took effect", scenario(tmp_path, "idle", faults={
        "random": {"crash": {"every": "500ms", "events": [NEVER]}}}), "--seeds", 50)
    ends(tmp_path, 6, "no fault took effect",
         scenario(tmp_path, "rare", faults={"random": {"crash": {"enabled": 0.5, "every": "500ms",
                                                       "events": [NEVER]}}}), "--seeds", 50)
    ends(tmp_path, 6, "no step began", scenario(tmp_path, "waiting", workload={
        "steps": [{"id": "late", "when": {"event": NEVER}, "messages": 5}]}), "--seed", 1)


def test_target_of_a_trigger(tmp_path):
    """Any broker that fits it counts."""
    def second_after(name, first, when):
        script = [{"id": "first", "at": "300ms", **first},
                  {"id": "second", "when": when, "do": "pause", "target": "one", "for": "100ms"}]
        ends(tmp_path, 0, "10 pass", scenario(tmp_path, name, faults={"script": script},
                                              expect={"holds": ["safety"]}), "--seeds", 10)

    crash = {"do": "crash", "target": "follower(orders/0)", "for": "200ms"}
    second_after("any-follower", crash, {"event": "node_up", "target": "follower(orders/0)"})
    second_after("any-broker", crash, {"event": "node_down", "target": "one"})
    second_after("all-links", {"do": "delay", "for": "1s", "args": {"by": "1ms"}},
                 {"event": "fault_started", "id": "first", "target": "n2"})


def test_keys_without_effect(tmp_path):
    def warns(words, path):
        checked = run("scenario", "check", path)
        assert checked.returncode == 0 and words in checked.stderr, f"{path.stem} warns"

    crash = {"id": "it", "do": "crash", "target": "n1"}
    warns("events belong to brokers", scenario(tmp_path, "of-client", faults={"script": [
        crash | {"when": {"event": "producer_retry", "target": "client(p1)"}}]}))
    warns("shape has no effect", scenario(tmp_path, "shaped", faults={"script": [
        crash | {"at": "1s", "args": {"kind": "process", "shape": "drop_all"}}]}))
    for name, keys in (("five", {"cluster": {"brokers": 5}}), ("long", {"run": {"settle": "9s"}}),
                       ("both", {"extends": ["five.json", "long.json"]})):
        (tmp_path / f"{name}.json").write_text(json.dumps(
            {"format": 1, "name": name, "why": "A test.", "extends": "base-three-brokers", **keys}))
    warns("a later base inherits another value", tmp_path / "both.json")


def test_preview_of_a_rule(tmp_path):
    idle = scenario(tmp_path, "idle-rule", expect={"holds": ["R7"]},
                    faults={"random": {"crash": {"every": "500ms", "events": [NEVER]}}})
    done = run("scenario", "preview", idle, "--seeds", 2)
    assert "R7 is vacuous" in done.stdout + done.stderr, "preview judges a rule id"


def test_one_checker(tmp_path):
    ends(tmp_path, 1, "found in 0",
         scenario(tmp_path, "stalls", **DEMONSTRATION, expect={"violates": "no_duplicates"}),
         "--net", "history")
    noted = scenario(tmp_path, "noted",
                     expect={"holds": ["safety"], "sometimes": ["judge.duplicate_allowed"]})
    ends(tmp_path, 0, "ok", noted, "--net", "invariants")


def test_seeds(tmp_path):
    listed = {"seeds": {"list": ["0x7", "0x8"]}}
    ends(tmp_path, 0, " 2 runs",
         scenario(tmp_path, "pinned", run=listed, regressions=[{"seed": "0x8"}] * 2))
    stuck = scenario(tmp_path, "listed", run=STUCK | listed)
    ends(tmp_path, 1, "0007", stuck, "--until-fail")
    ends(tmp_path, 1, "1 scenarios, 1 not", stuck, scenario(tmp_path, "later"), "--until-fail")


def test_repeated_seeds(tmp_path):
    repeats = {"virtual_time": "2s", "seeds": {"list": ["7", "8", "0x8", "7"]}}
    pins = [{"seed": "8"}] * 2
    ends(tmp_path, 0, " 2 runs", scenario(tmp_path, "listed-twice", run=repeats))
    ends(tmp_path, 0, " 1 of them pinned",
         scenario(tmp_path, "pinned-twice", run=repeats, regressions=pins))
    ends(tmp_path, 6, f"never reached: {NEVER}",
         scenario(tmp_path, "judged", run=repeats, regressions=pins,
                  expect={"holds": ["safety"], "sometimes": [NEVER]}))
    planned = run("campaign", tmp_path / "listed-twice.json", "--no-canaries", "--seeds", 1,
                  "--dry-run")
    assert " 2 seeds first" in planned.stdout, "a campaign plays each once"


def test_probability_in_arguments(tmp_path):
    for probability in (0.5, 1):
        done = run("scenario", "check",
                   scenario(tmp_path, "drops", expect={"holds": ["safety"]}, faults={"random": {
                       "drop": {"probability": 0.1, "args": {"probability": probability}}}}))
        assert ("SCN109" in done.stdout + done.stderr) == (probability != 1), \
            f"args.probability {probability}"


def test_every_failure_shrinks(tmp_path):
    follower = {"id": "c", "at": "1s", "do": "crash", "target": "follower(orders/0)"}
    for name, keys in {
            "refused": {"faults": CRASHES | {"limits": {"max_down": 1}}},
            "no-plan": {"faults": {"random": {"crash": {"enabled": 0.001, "every": "1s"}}}},
            "alone": {"faults": {"script": [follower]}, "cluster": {
                "brokers": {"choice": [1, 3], "weights": [99, 1]}, "topics": [{"name": "orders"}]}},
            "acks-one": {"workload": {"acks": "1"}},
            "violates": DEMONSTRATION | {"expect": {"violates": "liveness"}},
            "voids": DEMONSTRATION | {"expect": {"voids": "fault_refused"}}}.items():
        bundle = bundle_of(tmp_path, scenario(tmp_path, name, **{"run": STUCK, **keys}))
        ends(tmp_path, 0 if name == "violates" else 1, "1 fail", bundle / "scenario.json")
        run("shrink", bundle)
        assert (bundle / "shrunk.json").exists(), f"{name} shrinks"


def test_pin_beside_comments(tmp_path):
    for number, end in ((1, ' // "regressions": [],\n}'),
                        (2, ', "regressions" /* old */: [{"seed": "7"}]}')):
        path = scenario(tmp_path, f"commented-{number}", run=STUCK)
        path.write_text(path.read_text()[:-1] + end)
        subprocess.run([BROKERSIM, "regress", "--pin", bundle_of(tmp_path, path)], cwd=tmp_path,
                       capture_output=True)
        ends(tmp_path, 1, f"{number} of them pinned", path)


def test_new_scenario_has_its_fault(tmp_path):
    run("scenario", "new", "of-one-broker", "--from", "base-one-broker", "--in", tmp_path)
    ends(tmp_path, 0, "ok", tmp_path / "of-one-broker.json")


def replays_with_another_plan(tmp_path, path):
    """As if another build had drawn it."""
    stored = bundle_of(tmp_path, path) / "repro.json"
    repro = json.loads(stored.read_text())
    repro["scenario"]["workload"]["idempotent"] = True  # as the first release wrote it
    stored.write_text(json.dumps(repro | {"source": "0" * 16, "plan": repro["plan"][:-1]}))
    done = run("replay", stored)
    assert done.returncode in (0, 1), f"the plan of {path.stem} is played"


def test_recorded_plan(tmp_path):
    replays_with_another_plan(tmp_path, scenario(tmp_path, "no-acks", run=STUCK, expect={
        "holds": ["safety"]}, workload={"messages": 40, "rate": "20/s", "acks": "0"}))


@pytest.mark.targets("mutants")
def test_recorded_plan_of_planted_bug(tmp_path):
    replays_with_another_plan(tmp_path, scenario(tmp_path, "planted", plant=["ack-on-write"],
                                                 expect={"violates": "safety"}))
