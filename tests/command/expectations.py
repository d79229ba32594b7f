"""`run` is green only if a file's expectation is met, and files made of a failure are valid.

usage: expectations.py BROKERSIM SOURCE_DIR [--planted | TEST...]
"""

import json
import subprocess

from support import EXE, WORK, expect, main, run

STUCK = {"virtual_time": "2s", "settle": "0s"}
DEMONSTRATION = {"tags": ["demonstration"], "run": STUCK}
CRASHES = {"random": {"crash": {"every": "300ms", "target": ["all", "one"], "for": "5s"}}}
NEVER = "snapshot_installed"


def scenario(name, **keys):
    path = WORK / f"{name}.json"
    path.write_text(json.dumps({
        "format": 1, "name": name, "why": "A test.", "expect": {"holds": ["no_lost_acks"]},
        "cluster": {"brokers": 3, "topics": [{"name": "orders"}]}, "faults": CRASHES,
        "workload": {"messages": 40, "rate": "20/s"}, "run": {"virtual_time": "2s"}, **keys}))
    return path


def ends(code, words, path, *options):
    done = run("run", path, "-q", "--out", WORK / path.stem, *options)
    expect(f"{path.stem} {options}: {code}", done.returncode == code and words in done.stderr,
           done.stderr)


def bundle_of(path):
    done = run("run", path, "--seed", 1, "--out", WORK / path.stem)
    expect(f"{path.stem} fails", "1 fail" in done.stderr, done.stderr)
    return next(WORK.glob(f"{path.stem}/*/*/repro.json")).parent


def test_nothing_is_proved():
    ends(6, f"never reached: {NEVER}",
         scenario("blind", **DEMONSTRATION, expect={"violates": "liveness", "sometimes": [NEVER]}))
    ends(6, "no fault took effect",
         scenario("idle", faults={"random": {"crash": {"every": "500ms", "events": [NEVER]}}}),
         "--seeds", 50)
    ends(6, "no fault took effect",
         scenario("rare", faults={"random": {"crash": {"enabled": 0.5, "every": "500ms",
                                                       "events": [NEVER]}}}), "--seeds", 50)
    ends(6, "no step began",
         scenario("waiting", workload={"steps": [{"id": "late", "when": {"event": NEVER},
                                                  "messages": 5}]}), "--seed", 1)


def test_target_of_a_trigger():
    """Any broker that fits it counts."""
    def second_after(name, first, when):
        script = [{"id": "first", "at": "300ms", **first},
                  {"id": "second", "when": when, "do": "pause", "target": "one", "for": "100ms"}]
        ends(0, "10 pass", scenario(name, faults={"script": script}, expect={"holds": ["safety"]}),
             "--seeds", 10)

    crash = {"do": "crash", "target": "follower(orders/0)", "for": "200ms"}
    second_after("any-follower", crash, {"event": "node_up", "target": "follower(orders/0)"})
    second_after("any-broker", crash, {"event": "node_down", "target": "one"})
    second_after("all-links", {"do": "delay", "for": "1s", "args": {"by": "1ms"}},
                 {"event": "fault_started", "id": "first", "target": "n2"})


def test_keys_without_effect():
    def warns(words, path):
        checked = run("scenario", "check", path)
        expect(f"{path.stem} warns", checked.returncode == 0 and words in checked.stderr, checked)

    crash = {"id": "it", "do": "crash", "target": "n1"}
    warns("events belong to brokers", scenario("of-client", faults={"script": [
        crash | {"when": {"event": "producer_retry", "target": "client(p1)"}}]}))
    warns("shape has no effect", scenario("shaped", faults={"script": [
        crash | {"at": "1s", "args": {"kind": "process", "shape": "drop_all"}}]}))
    for name, keys in (("five", {"cluster": {"brokers": 5}}), ("long", {"run": {"settle": "9s"}}),
                       ("both", {"extends": ["five.json", "long.json"]})):
        (WORK / f"{name}.json").write_text(json.dumps(
            {"format": 1, "name": name, "why": "A test.", "extends": "base-three-brokers", **keys}))
    warns("a later base inherits another value", WORK / "both.json")


def test_preview_of_a_rule():
    idle = scenario("idle-rule", expect={"holds": ["R7"]},
                    faults={"random": {"crash": {"every": "500ms", "events": [NEVER]}}})
    done = run("scenario", "preview", idle, "--seeds", 2)
    expect("preview judges a rule id", "R7 is vacuous" in done.stdout + done.stderr, done)


def test_one_checker():
    ends(1, "found in 0", scenario("stalls", **DEMONSTRATION, expect={"violates": "no_duplicates"}),
         "--net", "history")
    noted = scenario("noted", expect={"holds": ["safety"],
                                      "sometimes": ["judge.duplicate_allowed"]})
    ends(0, "ok", noted, "--net", "invariants")


def test_seeds():
    listed = {"seeds": {"list": ["0x7", "0x8"]}}
    ends(0, " 2 runs", scenario("pinned", run=listed, regressions=[{"seed": "0x8"}] * 2))
    stuck = scenario("listed", run=STUCK | listed)
    ends(1, "0007", stuck, "--until-fail")
    ends(1, "1 scenarios, 1 not", stuck, scenario("later"), "--until-fail")


def test_repeated_seeds():
    repeats = {"virtual_time": "2s", "seeds": {"list": ["7", "8", "0x8", "7"]}}
    pins = [{"seed": "8"}] * 2
    ends(0, " 2 runs", scenario("listed-twice", run=repeats))
    ends(0, " 1 of them pinned", scenario("pinned-twice", run=repeats, regressions=pins))
    ends(6, f"never reached: {NEVER}",
         scenario("judged", run=repeats, regressions=pins,
                  expect={"holds": ["safety"], "sometimes": [NEVER]}))
    planned = run("campaign", WORK / "listed-twice.json", "--no-canaries", "--seeds", 1,
                  "--dry-run")
    expect("a campaign plays each once", " 2 seeds first" in planned.stdout, planned)


def test_probability_in_arguments():
    for probability in (0.5, 1):
        done = run("scenario", "check", scenario("drops", expect={"holds": ["safety"]}, faults={
            "random": {"drop": {"probability": 0.1, "args": {"probability": probability}}}}))
        expect(f"args.probability {probability}",
               ("SCN109" in done.stdout + done.stderr) == (probability != 1), done.stderr)


def test_every_failure_shrinks():
    follower = {"id": "c", "at": "1s", "do": "crash", "target": "follower(orders/0)"}
    for name, keys in {
            "refused": {"faults": CRASHES | {"limits": {"max_down": 1}}},
            "no-plan": {"faults": {"random": {"crash": {"enabled": 0.001, "every": "1s"}}}},
            "alone": {"faults": {"script": [follower]}, "cluster": {
                "brokers": {"choice": [1, 3], "weights": [99, 1]}, "topics": [{"name": "orders"}]}},
            "acks-one": {"workload": {"acks": "1"}},
            "violates": DEMONSTRATION | {"expect": {"violates": "liveness"}},
            "voids": DEMONSTRATION | {"expect": {"voids": "fault_refused"}}}.items():
        bundle = bundle_of(scenario(name, **{"run": STUCK, **keys}))
        ends(0 if name == "violates" else 1, "1 fail", bundle / "scenario.json")
        done = run("shrink", bundle)
        expect(f"{name} shrinks", (bundle / "shrunk.json").exists(), done.stderr)


def test_pin_beside_comments():
    for number, end in ((1, ' // "regressions": [],\n}'),
                        (2, ', "regressions" /* old */: [{"seed": "7"}]}')):
        path = scenario(f"commented-{number}", run=STUCK)
        path.write_text(path.read_text()[:-1] + end)
        subprocess.run([EXE, "regress", "--pin", bundle_of(path)], cwd=WORK, capture_output=True)
        ends(1, f"{number} of them pinned", path)


def test_new_scenario_has_its_fault():
    run("scenario", "new", "of-one-broker", "--from", "base-one-broker", "--in", WORK)
    ends(0, "ok", WORK / "of-one-broker.json")


def replays_with_another_plan(path):
    """As if another build had drawn it."""
    stored = bundle_of(path) / "repro.json"
    repro = json.loads(stored.read_text())
    repro["scenario"]["workload"]["idempotent"] = True  # as the first release wrote it
    stored.write_text(json.dumps(repro | {"source": "0" * 16, "plan": repro["plan"][:-1]}))
    done = run("replay", stored)
    expect(f"the plan of {path.stem} is played", done.returncode in (0, 1), done.stderr)


def test_recorded_plan():
    replays_with_another_plan(scenario("no-acks", run=STUCK, expect={"holds": ["safety"]},
                                       workload={"messages": 40, "rate": "20/s", "acks": "0"}))


def test_recorded_plan_of_planted_bug():
    replays_with_another_plan(scenario("planted", plant=["ack-on-write"],
                                       expect={"violates": "safety"}))


main([test_nothing_is_proved, test_one_checker, test_seeds, test_repeated_seeds,
      test_probability_in_arguments, test_every_failure_shrinks, test_pin_beside_comments,
      test_new_scenario_has_its_fault, test_recorded_plan, test_target_of_a_trigger,
      test_keys_without_effect, test_preview_of_a_rule],
     [test_recorded_plan_of_planted_bug])
