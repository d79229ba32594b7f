"""Findings as users handle them: replay, explain, shrink, pins."""

import json
import os
import re
import shutil
import signal
import subprocess
from pathlib import Path

import pytest

from environment import BROKERSIM, MUTANTS, ROOT
from support import pasted, run, stuck_scenario


def commands_of(text):
    return [line for line in text.split("\n") if line.startswith("    ./dev run ")]


PLANTED = ["canaries/ack-on-write", "canaries/entries-before-their-term",
           "canaries/promise-outlives-its-term", "incident/incident-a-inline-wal-skipped",
           "incident/incident-b-flush-appends-again"]


def planted(names):
    """(scenario, planted bug, a seed that fails) of each of these scenarios."""
    for name in names:
        scenario = f"scenarios/library/{name}.json"
        plant = json.loads(Path(ROOT, scenario).read_text()).get("plant", [""])[0]
        with subprocess.Popen([BROKERSIM, "run", scenario, "--seeds", "20", "--json"], cwd=ROOT,
                              text=True, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                              start_new_session=True) as runs:
            failed = next((line for line in runs.stdout if '"verdict":"fail"' in line), None)
            os.killpg(runs.pid, signal.SIGKILL)
        assert failed, f"{name} fails within 20 seeds"
        yield scenario, plant, json.loads(failed)


@pytest.mark.targets("mutants")
def test_findings(tmp_path):
    """Shrink, explain, replay and pins on every planted bug."""
    factors = []
    for scenario, plant, line in planted(PLANTED):
        seed, signature = line["seed"], line["signature"]
        out = tmp_path / "bundles"
        shown = run("run", scenario, "--seed", seed, "--out", out)
        commands = commands_of(shown.stderr)
        assert len(commands) == 6, f"{plant}: six commands"
        for command in commands:
            result = pasted(command)
            wanted = 1 if " replay " in command and "--state-at" not in command else 0
            assert result.returncode == wanted, f"{plant}: {command.strip()}"
        bundle = re.search(r"run explain (\S+)", shown.stderr).group(1)
        replay = run("replay", bundle)
        assert "identical" in replay.stderr, f"{plant}: replay is identical"
        story = run("explain", bundle).stdout
        assert signature in story and ("message " in story), \
            f"{plant}: explain names the signature and a message, or says that there is none"
        small = Path(bundle, "shrunk.json")
        text = json.loads(small.read_text())
        assert text["plant"] == [plant], f"{plant}: the small file plants the same bug"
        alone = tmp_path / "alone"
        alone.mkdir(exist_ok=True)
        shutil.copy(small, alone)
        lines = run("run", alone / "shrunk.json", "--json").stdout.split("\n")
        shrunk = json.loads(lines[0])
        assert shrunk["group"] == line["group"], f"{plant}: it fails by itself, in the same way"
        assert line["symptoms"][0] in [shrunk["symptoms"][0], *shrunk["resembles"]], \
            f"{plant}: and by the same mechanism"
        factors.append(line["events"] / shrunk["events"])
        pins = tmp_path / "pins"
        assert run("regress", "--pin", bundle, "--pins", pins).returncode == 0, f"{plant}: pinned"
    if factors:
        factors.sort()
        print("shrink factors:", " ".join(f"{factor:.1f}" for factor in factors))
        assert factors[len(factors) // 2] >= 5, "shrinking pays"
        replayed = run("regress", "--pins", pins)
        assert replayed.returncode == 0, "pins of planted bugs are found again"


def bundle_of(scenario, out, *arguments):
    shown = run("run", scenario, "--out", out, *arguments).stderr
    return Path(re.search(r"run explain (\S+)", shown).group(1))


@pytest.mark.targets("mutants")
def test_shrunk_file_outlives_its_bug(tmp_path):
    """The broker stops for lack of file handles, so the cluster never settles while shrinking."""
    path, small = tmp_path / "never-settles.json", tmp_path / "outlives.json"
    canary = Path(ROOT, "scenarios/library/canaries/files-stay-open.json")
    path.write_text(json.dumps({"format": 1, "name": path.stem, "why": "A test.", "extends":
                                os.path.relpath(canary, tmp_path), "expect": {"violates": "L1"}}))
    run("shrink", path, "--seed", 1, "--budget", 3, "--out", small)
    text = json.loads(small.read_text())
    assert "settle" not in text["run"], "the result has no short time for settling"
    assert run("run", small, "--out", tmp_path / "last").returncode == 0, "it meets its expectation"
    del text["plant"]
    small.write_text(json.dumps({**text, "expect": {"holds": ["safety", "liveness"]}}))
    fixed = run("run", small, "--out", tmp_path / "last")
    assert fixed.returncode == 0, "and passes without the bug"


@pytest.mark.targets("mutants")
def test_shrinking_keeps_the_named_mechanism(tmp_path):
    told = run("shrink", "quorum-list-unsorted", "--seed", 2,
               "--out", tmp_path / "same-mechanism.json")
    assert "mechanism quorum_miscounted" in told.stdout + told.stderr, "the mechanism stays"


def test_pins_of_namesakes(tmp_path):
    pins = tmp_path / "namesakes"
    path = stuck_scenario(tmp_path)
    for messages in (20, 21, 21):
        text = json.loads(path.read_text())
        text["workload"]["messages"] = messages
        path.write_text(json.dumps(text))
        run("regress", "--pins", pins, "--pin",
            bundle_of(path, tmp_path / "same-name", "--seed", 5))
    found = list(pins.rglob("*.repro.json"))
    assert len(found) == 2, "two scenarios of one name and seed have a pin each"


def test_events_relative_to_the_failure(tmp_path):
    bundle = bundle_of(stuck_scenario(tmp_path), tmp_path / "relative", "--seed", 5)
    fail = json.loads((bundle / "repro.json").read_text())["failed_at"]

    def events(*arguments):
        lines = run("replay", bundle, "--log", "full", *arguments).stdout.splitlines()
        return sorted({int(line.split()[0]) for line in lines})

    assert events("--window", f"{fail - 9}..FAIL") == list(range(fail - 9, fail + 1)), \
        "a window may end with FAIL"
    reversed_window = run("replay", bundle, "--log", "full", "--window", "FAIL..10")
    assert reversed_window.returncode == 2 and f"FAIL is event {fail}" in reversed_window.stderr, \
        "one that FAIL reverses: 2"
    early = events("--until", 200, "--filter", "node=n1")
    assert early and early[-1] <= 200, "--until with a filter prints the events up to it"
    assert "--until: the run ends" in run("replay", bundle, "--until", 999999).stderr, \
        "--until behind the run is told"
    assert run("replay", bundle, "--bisect", "--until", 10).returncode == 125, \
        "--bisect cannot judge a part of a run"
    assert "--seed is ignored" in run("replay", bundle, "--seed", 6).stderr, \
        "another --seed than the bundle's is told"
    subprocess.run([BROKERSIM, "report", "repro.json"], cwd=bundle,
                   capture_output=True, check=True)
    assert [page.name for page in bundle.glob("*.html")] == ["report.html"], \
        "repro.json stands for its folder, also from inside"
    copy = shutil.copytree(bundle, tmp_path / "copies/of/bundle")
    shown = run("shrink", copy, "--budget", 1, "--out", "-").stderr
    assert "to run it" not in shown, "shrink names no file that it has not written"


@pytest.mark.targets("mutants")
def test_failure_in_time(tmp_path):
    """Where it was decided, and what came right before."""
    for scenario, _, line in planted(PLANTED[-1:]):
        one = ("replay", scenario, "--seed", line["seed"])
        lanes = run(*one, "--log", "short")
        assert "VIOLATED " + line["violated"][0] in lanes.stdout, "the lanes mark the broken rule"
        assert re.search(r"FAIL .*because .*to reproduce it:", lanes.stderr, re.DOTALL), \
            "the command ends with the verdict, the cause and the next commands"
        assert run(*one, "--break-at", "FAIL-5").returncode == -signal.SIGTRAP, \
            "--break-at counts back from the failure"
        assert run(*one, "--break-at", "FAIL-99999999").returncode == -signal.SIGTRAP, \
            "--break-at stops at the first event if it counts back beyond it"
        futures = run(*one, "--inevitable", "--seeds", "5")
        shares = [int(share) for share in re.findall(r" s +(\d+) %", futures.stdout)]
        assert futures.returncode == 0 and len(shares) > 5 and shares[-1] == 100, \
            "--inevitable prints how often it happens, up to the failure"
        assert "FAIL " in futures.stderr, "--inevitable names the failure"
        page = run("report", *one[1:], "--inevitable", "--seeds", "5", "--out",
                   tmp_path / "curve.html")
        assert re.search(r"FAIL .*decided", page.stderr, re.DOTALL), \
            "report --inevitable ends with the decision"
        full = run(*one, "--log", "full").stdout
        assert "VIOLATED" in run(*one, "--log", "full", "--until", "FAIL").stdout, \
            "a log that ends with the failure marks it"
        assert full.count(f"VIOLATED {line['violated'][0]}: ") == 1, \
            "the full log marks the broken rule"


@pytest.mark.targets("mutants")
def test_copies_are_told_right():
    """How far the leader's own copy had got, and how many brokers had one."""
    for scenario, words in (("commit-needs-half", "brokers, synced to its own disk"),
                            ("acks-all-as-one", "brokers, written but not synced to its own disk")):
        for path, _, line in planted([f"canaries/{scenario}"]):
            told = run("replay", path, "--seed", line["seed"]).stderr
            assert words in told, f"{scenario}: {words}: {told}"
    for path, _, line in planted(["canaries/duplicate-acked-early"]):
        told = run("replay", path, "--seed", line["seed"]).stderr  # a voter was added
        counts = re.search(r"synced on (\d)(?: of (\d))? brokers", told)
        assert counts and counts[1] <= (counts[2] or "9"), f"no more copies than brokers: {told}"


@pytest.mark.targets("mutants")
def test_other_rule_is_explained(tmp_path):
    """A planted bug that breaks another rule than the file expects."""
    for path, _, line in planted(["canaries/admission-leaks"]):
        other = tmp_path / "other-rule.json"
        other.write_text(json.dumps({"format": 1, "name": "other-rule", "why": "A test.",
                                     "extends": os.path.relpath(Path(ROOT, path), tmp_path),
                                     "expect": {"violates": "safety"}}))
        done = run("run", other, "--seed", line["seed"], "--out", tmp_path / "other-rule")
        assert done.returncode == 1 and re.search(r"the first of these:\n(.*\n)*FAIL (.*\n)*"
                                                  r"to explain it:", done.stderr), \
            "run ends with the failure and its commands"


@pytest.mark.targets("mutants")
def test_too_few_findings_are_explained(tmp_path):
    """A planted bug that only some seeds find, in a file that sets no share."""
    for _, plant, _ in planted(["canaries/vote-ignores-the-log"]):
        some = tmp_path / "some-seeds.json"
        swarm = Path(ROOT, "scenarios/library/swarm/election-swarm.json")
        some.write_text(json.dumps({
            "format": 1, "name": "some-seeds", "why": "A test.", "plant": [plant],
            "extends": os.path.relpath(swarm, tmp_path), "run": {"seeds": {"count": 16}},
            "expect": {"holds": None, "violates": "safety", "sometimes": None}}))
        done = run("run", some, "--out", tmp_path / "some-seeds")
        assert done.returncode == 1 and re.search(r"16 of 16 runs; found in [1-9].*\n.*in_seeds",
                                                  done.stderr), \
            "run names the share that it needed, and the key that sets it"
        assert re.search(r"FAIL (.*\n)*.* explain \S*/some-seeds/", done.stderr), \
            "it ends with a finding, whose bundle is in the folder"


@pytest.mark.targets("mutants")
def test_bundle_without_file(tmp_path):
    """Such as those of other failures that a shrink comes across."""
    for scenario, _, line in planted(PLANTED[:1]):
        run("run", scenario, "--seed", line["seed"], "--out", tmp_path / "no-file")
        path = next((tmp_path / "no-file").rglob("repro.json"))
        path.write_text(re.sub(r'("scenario_path": )"[^"]*"', r'\1""', path.read_text()))
        done = run("replay", path.parent)
        assert "identical" in done.stderr, "a bundle without a scenario file replays"


@pytest.mark.targets("mutants")
def test_last_lines(tmp_path):
    """Commands end with the last changes, the verdict, the cause and a next command."""
    for scenario, _, line in planted(PLANTED[-1:]):
        one = (scenario, "--seed", line["seed"])
        ending = (r"VIOLATED \w+\nFAIL .*\n(  .*\n)*  because .*\n(  mechanism .*\n)?"
                  r"  circumstances: .*\n(  \w+ means: .*\n)+  \w+ is checked in .*\n"
                  r"  signature ")
        for words in (("run", *one, "--out", tmp_path / "last"), ("replay", *one),
                      ("explain", *one),
                      ("report", *one, "--out", tmp_path / "last.html"),
                      ("shrink", *one, "--out", tmp_path / "last.json")):
            done = run(*words)
            last = "\n".join((done.stdout + done.stderr).split("\n")[-30:])
            assert re.search(ending, last), f"{words[0]} ends with the answer"
        assert "sums:" not in run("explain", *one).stdout and \
            "sums:" in run("explain", *one, "-v").stdout, "explain counts only with -v"
        life = run("replay", *one, "--log", "full", "--filter", "msg=1/0").stdout
        assert "accepted" in life, "a message filter shows a message far from the failure"
        events = json.loads(run("export", *one, "--format", "perfetto").stdout)["traceEvents"]
        assert any(event["ph"] == "i" and event["name"].startswith(line["violated"][0] + ":")
                   for event in events), "Perfetto marks the broken rule"


@pytest.mark.targets("mutants")
def test_changed_source(tmp_path):
    """The same bundle under another source: gone, or the same failure, with the event."""
    for scenario, _, line in planted(PLANTED[-1:]):
        out = tmp_path / "moved"
        run("run", scenario, "--seed", line["seed"], "--out", out)
        bundle = next(out.glob("*/*"))
        repro = json.loads((bundle / "repro.json").read_text())
        marks = bytearray((bundle / "trace.hash").read_bytes())
        marks[8 + 16 * 499] ^= 1
        (bundle / "trace.hash").write_bytes(marks)
        (bundle / "repro.json").write_text(json.dumps({**repro, "source": "another",
                                                       "trace_hash": "00000000000000ff"}))
        moved = run("replay", bundle)
        assert moved.returncode == 1 and "same failure, diverged at event 500" in moved.stderr and \
            "recorded" in moved.stderr and "now" in moved.stderr, \
            "another source: same failure, both sides of the first event that differs"
        assert run("replay", "--bisect", bundle).returncode == 1, "bisect: the same signature is 1"
        (bundle / "repro.json").write_text(json.dumps({**repro, "trace_hash": "00000000000000ff"}))
        unsteady = run("replay", bundle)
        assert unsteady.returncode == 4, "the same source: not deterministic, 4"
        clean = {**repro, "source": "another", "mutant": "", "trace_hash": "00000000000000ff"}
        clean["scenario"] = {key: value for key, value in repro["scenario"].items()
                             if key not in ("plant", "expect")}
        clean["scenario"]["expect"] = {"holds": ["no_lost_acks"]}
        (bundle / "repro.json").write_text(json.dumps(clean))
        fixed = run("replay", bundle)
        assert fixed.returncode == 0 and "gone" in fixed.stderr, "the bug is fixed: gone, 0"
        assert run("replay", "--bisect", bundle).returncode == 0, "bisect: gone is 0"
        clean["faults"] = [*repro["faults"], {"id": "idle", "kind": "pause", "target": "n1",
                                              "fate": "effective"}]
        (bundle / "repro.json").write_text(json.dumps(clean))
        (bundle / "trace.hash").unlink()
        unproved = run("replay", bundle).stderr
        assert re.search(r"no longer took effect \(.*idle\)", unproved), \
            "a fault that no longer takes effect is named"
        assert "diverged between events" in unproved, "without trace.hash, only a range is known"


def test_bundle_of_a_long_run_ends_soon_after_its_failure(tmp_path):
    scenario = tmp_path / "early.json"
    scenario.write_text(json.dumps({
        "format": 1, "name": "early", "why": "A test.", "extends": "base-three-brokers",
        "workload": {"messages": 4000, "rate": "100/s"},
        "faults": {"script": [{"id": "all", "at": "1s", "do": "pause", "target": "all",
                               "for": "2s"}]},
        "run": {"virtual_time": "40s"}, "expect": {"max_ack_gap": "1s"}}))
    assert run("run", scenario, "--seed", "1", "--out", tmp_path).returncode == 1
    bundle = next(tmp_path.glob("*/*/repro.json")).parent
    repro = json.loads((bundle / "repro.json").read_text())
    assert (bundle / "trace.hash").stat().st_size // 16 < 10_000 < repro["events"] // 4
    repro["checkpoints"][5] = "00000000000000ff"
    (bundle / "repro.json").write_text(json.dumps({**repro, "source": "another",
                                                   "trace_hash": "00000000000000ff"}))
    assert "diverged between events 20481 and 24576" in run("replay", bundle).stderr, \
        "the end of trace.hash is no difference"


def test_replay_options():
    one = ("replay", "standard", "--seed", "1")
    plain = run(*one)
    full = run(*one, "--log", "full", "--window", "10..20")
    absent = run(*one, "--log", "short", "--filter", "node=n9")
    assert absent.returncode == 0 and "no broker behind n3" in absent.stderr, \
        "a filter for a broker that this seed lacks is told, and is no error"
    assert "node=n2 replaces" in run(*one, "--log",
                                     "short", "--filter", "node=n1,node=n2").stderr, \
        "a second filter of one kind is told"
    assert "the run ends with event" in run(*one, "--break-at", "99999999").stderr, \
        "a stop behind the run is told"
    hashes = [re.search(r"identical: (.*)", result.stderr).group(1) for result in (plain, full)]
    assert hashes[0] == hashes[1], "a log changes no hash"
    events = {int(line.split()[0]) for line in full.stdout.split("\n") if line.strip()}
    assert events == set(range(10, 21)), "a window shows its events and no others"
    brief = run(*one, "--log", "short", "--filter", "node=n2").stdout
    assert "n2:" in brief and "n1:" not in brief, "a filter by node"
    life = run(*one, "--log", "short", "--filter", "msg=1/0").stdout
    assert "acked" in life and life.count("#0 of producer-1") > 5, "a filter by message"
    loud = run(*one, "--log", "full", "--window", "1..6000").stdout
    assert "append of " in loud and "sync p0-" in loud and "producer-1: Produce " in loud, \
        "the full log names messages and disk operations"
    some = run(*one, "--log", "full", "--window", "1..6000", "--filter", "node=n2").stdout
    assert 0 < len(some) < len(loud) / 2 and "timer of n2" in some and "timer of n1" not in some, \
        "it takes a filter by node"
    some = run(*one, "--log", "full", "--window", "1..99999", "--filter", "msg=1/0").stdout
    assert "producer-1: Produce " in some and some.count("\n") < 200, "and by message"
    until = run(*one, "--log", "full", "--window", "1..99", "--until", "30")
    assert "stopped after event 30" in until.stderr and \
        not re.search(r"^ *31 ", until.stdout, re.M), "--until stops early"
    branches = run(*one, "--branch-at", "500", "--seeds", "3")
    assert branches.returncode == 0 and "fails in 0 of 3 suffixes after event 500" in \
        branches.stdout, "--branch-at draws the rest anew"
    counts = json.loads(run(*one, "--branch-at", "500", "--seeds", "3", "--json").stdout)
    assert (counts["runs"], counts["failed"]) == (3, 0), "and counts in JSON"
    assert run(*one, "--branch-at", "500", "--bisect").returncode == 2, \
        "a count is no answer for git bisect"
    assert run(*one, "--branch-at", "99999999").returncode == 2, "--branch-at behind the end: 2"
    assert run(*one, "--break-at", "500").returncode == -signal.SIGTRAP, \
        "--break-at stops for a debugger"
    assert run(*one, "--break-at", "FAILED").returncode == 2, "--break-at takes no other words"
    assert "probes of" not in plain.stderr and "probes of" in run(*one, "-v").stderr, \
        "counters stand behind -v"
    sound = run(*one, "--inevitable")
    assert sound.returncode == 2 and "does not fail" in sound.stderr, \
        "--inevitable of a run that does not fail: 2"


def test_commands_keep_their_checks(tmp_path):
    told = run("run", stuck_scenario(tmp_path), "--seed", 1, "--net", "history").stderr
    assert commands_of(told)[-1].endswith(" --net history"), "the same checks judge the run again"


@pytest.mark.targets("mutants")
def test_history_of_planted_run(tmp_path):
    history = tmp_path / "last.jsonl"
    run("run", "t01-no-fault", "incident-a-inline-wal-skipped", "--seeds", 1, "--history", history)
    assert run("check", history).returncode == 1, "the last run has lost messages"


@pytest.mark.targets("mutants")
def test_duplicate_answer_is_success(tmp_path):
    told = run("run", "later-sequence-overtakes", "--seeds", 1, "--out", tmp_path / "last").stderr
    assert "was acknowledged" in told and re.search(r"because n\d sent success", told), \
        "the cause knows of the acknowledgement"


def watch_two_builds(program, scenario, seed):
    """A replay begins anew when the program was built again: here, when it is replaced."""
    shutil.copy(BROKERSIM, program)
    with subprocess.Popen([program, "replay", scenario, "--seed", seed, "--watch"], cwd=ROOT,
                          stderr=subprocess.PIPE, stdout=subprocess.DEVNULL, text=True) as watch:
        def seen(words):
            return any(words in line for line in iter(watch.stderr.readline, ""))

        try:
            assert seen("identical") and seen("waiting for the next build"), "the first replay"
            shutil.copy(BROKERSIM, program.with_name("next"))
            program.with_name("next").rename(program)
            assert seen("identical") and seen("waiting for the next build"), "the second replay"
        finally:
            watch.kill()


def test_watch(tmp_path):
    (tmp_path / "watched").mkdir()
    watch_two_builds(tmp_path / "watched" / "brokersim", "standard", "1")
    assert run("replay", "standard", "--watch").returncode == 2, \
        "watch: a wrong command line ends it"


@pytest.mark.targets("mutants")
def test_watch_planted(tmp_path):
    """`./dev run` builds the clean program only, so that is the one to watch."""
    for scenario, _, line in planted(["canaries/ack-on-write"]):
        folder = tmp_path / "watched-planted"
        (folder / "mutants").mkdir(parents=True)
        shutil.copy(MUTANTS / "brokersim-ack-on-write", folder / "mutants")
        watch_two_builds(folder / "brokersim", scenario, line["seed"])
