"""Findings as users handle them: replay, explain, shrink, pins.

usage: findings.py BROKERSIM SOURCE_DIR [--planted | TEST...]
"""

import json
import os
import re
import shutil
import signal
import subprocess
from pathlib import Path

from support import EXE, ROOT, WORK, expect, main, pasted, run, stuck_scenario


def commands_of(text):
    return [line for line in text.split("\n") if line.startswith("    ./dev run ")]


PLANTED = ["canaries/ack-on-write", "canaries/entries-before-their-term",
           "canaries/promise-outlives-its-term", "incident/incident-a-inline-wal-skipped",
           "incident/incident-b-flush-appends-again"]


def planted(names):
    """(scenario, planted bug, a seed that fails) of each whose bug is built."""
    for name in names:
        scenario = f"scenarios/library/{name}.json"
        plant = json.loads(Path(ROOT, scenario).read_text()).get("plant", [""])[0]
        with subprocess.Popen([EXE, "run", scenario, "--seeds", "20", "--json"], cwd=ROOT,
                              text=True, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                              start_new_session=True) as runs:
            failed = next((line for line in runs.stdout if '"verdict":"fail"' in line), None)
            os.killpg(runs.pid, signal.SIGKILL)
        if failed:
            yield scenario, plant, json.loads(failed)


def test_findings():
    """Shrink, explain, replay and pins on every planted bug."""
    factors = []
    for scenario, plant, line in planted(PLANTED):
        seed, signature = line["seed"], line["signature"]
        out = WORK / "bundles"
        shown = run("run", scenario, "--seed", seed, "--out", out)
        commands = commands_of(shown.stderr)
        expect(f"{plant}: five commands", len(commands) == 5, shown.stderr)
        for command in commands:
            result = pasted(command)
            wanted = 1 if " replay " in command else 0
            expect(f"{plant}: {command.strip()}", result.returncode == wanted,
                   result.stdout + result.stderr)
        bundle = re.search(r"run explain (\S+)", shown.stderr).group(1)
        replay = run("replay", bundle)
        expect(f"{plant}: replay is identical", "identical" in replay.stderr, replay.stderr)
        story = run("explain", bundle).stdout
        expect(f"{plant}: explain names the signature and a message, or says that there is none",
               signature in story and ("message " in story), story)
        small = Path(bundle, "shrunk.json")
        text = json.loads(small.read_text())
        expect(f"{plant}: the small file plants the same bug", text["plant"] == [plant])
        alone = WORK / "alone"
        alone.mkdir(exist_ok=True)
        shutil.copy(small, alone)
        lines = run("run", alone / "shrunk.json", "--json").stdout.split("\n")
        shrunk = json.loads(lines[0])
        expect(f"{plant}: it fails by itself, in the same way", shrunk["signature"] == signature,
               shrunk)
        expect(f"{plant}: and by the same mechanism",
               line["symptoms"][0] in [shrunk["symptoms"][0], *shrunk["resembles"]], shrunk)
        factors.append(line["events"] / shrunk["events"])
        pins = WORK / "pins"
        expect(f"{plant}: pinned", run("regress", "--pin", bundle, "--pins", pins).returncode == 0)
    if factors:
        factors.sort()
        print("shrink factors:", " ".join(f"{factor:.1f}" for factor in factors))
        expect("shrinking pays", factors[len(factors) // 2] >= 5, factors)
        replayed = run("regress", "--pins", pins)
        expect("pins of planted bugs are found again", replayed.returncode == 0, replayed.stderr)


def bundle_of(scenario, out, *arguments):
    shown = run("run", scenario, "--out", out, *arguments).stderr
    return Path(re.search(r"run explain (\S+)", shown).group(1))


def test_shrunk_file_outlives_its_bug():
    """The broker stops for lack of file handles, so the cluster never settles while shrinking."""
    path, small = WORK / "never-settles.json", WORK / "outlives.json"
    canary = Path(ROOT, "scenarios/library/canaries/files-stay-open.json")
    path.write_text(json.dumps({
        "format": 1, "name": path.stem, "why": "A test.", "extends": os.path.relpath(canary, WORK),
        "expect": {"violates": "L1"}}))
    run("shrink", path, "--seed", 1, "--budget", 3, "--out", small)
    text = json.loads(small.read_text())
    expect("the result has no short time for settling", text["run"]["settle"] == "auto", text)
    expect("it meets its expectation", run("run", small, "--out", WORK / "last").returncode == 0)
    del text["plant"]
    small.write_text(json.dumps({**text, "expect": {"holds": ["safety", "liveness"]}}))
    fixed = run("run", small, "--out", WORK / "last")
    expect("and passes without the bug", fixed.returncode == 0, fixed.stderr)


def test_shrinking_keeps_the_named_mechanism():
    """A smaller run of this seed fits a second mechanism, which reports would name instead."""
    told = run("shrink", "quorum-list-unsorted", "--seed", "0xdf4b662ed70ca6e9",
               "--out", WORK / "same-mechanism.json")
    expect("the mechanism stays", "mechanism quorum_miscounted" in told.stdout + told.stderr, told)


def test_pins_of_namesakes():
    pins = WORK / "namesakes"
    path = stuck_scenario()
    for messages in (20, 21, 21):
        text = json.loads(path.read_text())
        text["workload"]["messages"] = messages
        path.write_text(json.dumps(text))
        run("regress", "--pins", pins, "--pin", bundle_of(path, WORK / "same-name", "--seed", 5))
    found = list(pins.rglob("*.repro.json"))
    expect("two scenarios of one name and seed have a pin each", len(found) == 2, found)


def test_events_relative_to_the_failure():
    bundle = bundle_of(stuck_scenario(), WORK / "relative", "--seed", 5)
    fail = json.loads((bundle / "repro.json").read_text())["failed_at"]

    def events(*arguments):
        lines = run("replay", bundle, "--log", "full", *arguments).stdout.splitlines()
        return sorted({int(line.split()[0]) for line in lines})

    expect("a window may end with FAIL",
           events("--window", f"{fail - 9}..FAIL") == list(range(fail - 9, fail + 1)))
    reversed_window = run("replay", bundle, "--log", "full", "--window", "FAIL..10")
    expect("one that FAIL reverses: 2", reversed_window.returncode == 2 and
           f"FAIL is event {fail}" in reversed_window.stderr, reversed_window.stderr)
    early = events("--until", 50, "--filter", "node=n1")
    expect("--until with a filter prints the events up to it", early and early[-1] <= 50, early)
    expect("--until behind the run is told",
           "--until: the run ends" in run("replay", bundle, "--until", 999999).stderr)
    expect("--bisect cannot judge a part of a run",
           run("replay", bundle, "--bisect", "--until", 10).returncode == 125)
    expect("another --seed than the bundle's is told",
           "--seed is ignored" in run("replay", bundle, "--seed", 6).stderr)
    subprocess.run([os.path.abspath(EXE), "report", "repro.json"], cwd=bundle,
                   capture_output=True, check=True)
    expect("repro.json stands for its folder, also from inside",
           [page.name for page in bundle.glob("*.html")] == ["report.html"])
    copy = shutil.copytree(bundle, WORK / "copies/of/bundle")
    shown = run("shrink", copy, "--budget", 1, "--out", "-").stderr
    expect("shrink names no file that it has not written", "to run it" not in shown, shown)


def test_failure_in_time():
    """Where it was decided, and what came right before."""
    for scenario, _, line in planted(PLANTED[-1:]):
        one = ("replay", scenario, "--seed", line["seed"])
        lanes = run(*one, "--log", "short")
        expect("the lanes mark the broken rule", "VIOLATED " + line["violated"][0] in lanes.stdout,
               lanes.stdout[-3000:])
        expect("the command ends with the verdict, the cause and the next commands",
               re.search(r"FAIL .*because .*to reproduce it:", lanes.stderr, re.DOTALL),
               lanes.stderr)
        before = run(*one, "--break-at", "FAIL-5")
        expect("--break-at counts back from the failure", before.returncode == -signal.SIGTRAP
               and re.search(r"--break-at \d+, then run", before.stderr), before.stderr)
        expect("--break-at stops at the first event if it counts back beyond it",
               run(*one, "--break-at", "FAIL-99999999").returncode == -signal.SIGTRAP)
        expect("the line for gdb defines `back`",
               re.search(r"set \$event = \d+' -ex 'alias back = eval \"run replay ", before.stderr),
               before.stderr)
        debugged = re.search(r"gdb --args (\S+)", before.stderr).group(1)
        expect("the program for the debugger has source lines",
               b".debug_line\0" in Path(debugged).read_bytes(), debugged)
        futures = run(*one, "--inevitable", "--seeds", "5")
        shares = [int(share) for share in re.findall(r" s +(\d+) %", futures.stdout)]
        expect("--inevitable prints how often it happens, up to the failure",
               futures.returncode == 0 and len(shares) > 5 and shares[-1] == 100, futures.stdout)
        expect("--inevitable names the failure", "FAIL " in futures.stderr, futures.stderr)
        page = run("report", *one[1:], "--inevitable", "--seeds", "5", "--out", WORK / "curve.html")
        expect("report --inevitable ends with the decision",
               re.search(r"FAIL .*decided", page.stderr, re.DOTALL), page.stderr)
        full = run(*one, "--log", "full").stdout
        expect("a log that ends with the failure marks it",
               "VIOLATED" in run(*one, "--log", "full", "--until", "FAIL").stdout)
        expect("the full log marks the broken rule",
               full.count(f"VIOLATED {line['violated'][0]}: ") == 1, full[-3000:])


def test_copies_are_told_right():
    """How far the leader's own copy had got, and how many brokers had one."""
    for scenario, words in (("commit-needs-half", "brokers, synced to its own disk"),
                            ("acks-all-as-one", "brokers, written but not synced to its own disk")):
        for path, _, line in planted([f"canaries/{scenario}"]):
            told = run("replay", path, "--seed", line["seed"]).stderr
            expect(f"{scenario}: {words}", words in told, told)
    for path, _, _ in planted(["canaries/duplicate-acked-early"]):
        told = run("replay", path, "--seed", 1).stderr  # a voter was added
        counts = re.search(r"synced on (\d)(?: of (\d))? brokers", told)
        expect("no more copies than brokers", counts and counts[1] <= (counts[2] or "9"), told)


def test_other_rule_is_explained():
    """A planted bug that breaks another rule than the file expects."""
    for path, _, line in planted(["canaries/admission-leaks"]):
        other = WORK / "other-rule.json"
        other.write_text(json.dumps({"format": 1, "name": "other-rule", "why": "A test.",
                                     "extends": os.path.relpath(Path(ROOT, path), WORK),
                                     "expect": {"violates": "safety"}}))
        done = run("run", other, "--seed", line["seed"], "--out", WORK / "other-rule")
        expect("run ends with the failure and its commands",
               done.returncode == 1 and re.search(r"the first of these:\n(.*\n)*FAIL (.*\n)*"
                                                  r"to explain it:", done.stderr), done.stderr)


def test_too_few_findings_are_explained():
    """A planted bug that only some seeds find, in a file that sets no share."""
    for _, plant, _ in planted(["canaries/vote-ignores-the-log"]):
        some = WORK / "some-seeds.json"
        swarm = Path(ROOT, "scenarios/library/swarm/election-swarm.json")
        some.write_text(json.dumps({
            "format": 1, "name": "some-seeds", "why": "A test.", "plant": [plant],
            "extends": os.path.relpath(swarm, WORK), "run": {"seeds": {"count": 16}},
            "expect": {"holds": None, "violates": "safety", "sometimes": None}}))
        done = run("run", some, "--out", WORK / "some-seeds")
        expect("run names the share that it needed, and the key that sets it",
               done.returncode == 1 and re.search(r"16 of 16 runs; found in [1-9].*\n.*in_seeds",
                                                  done.stderr), done.stderr)
        expect("it ends with a finding, whose bundle is in the folder",
               re.search(r"FAIL (.*\n)*.* explain \S*/some-seeds/", done.stderr), done.stderr)


def test_bundle_without_file():
    """Such as those of other failures that a shrink comes across."""
    for scenario, _, line in planted(PLANTED[:1]):
        run("run", scenario, "--seed", line["seed"], "--out", WORK / "no-file")
        path = next((WORK / "no-file").rglob("repro.json"))
        path.write_text(re.sub(r'("scenario_path": )"[^"]*"', r'\1""', path.read_text()))
        done = run("replay", path.parent)
        expect("a bundle without a scenario file replays", "identical" in done.stderr, done.stderr)


def test_last_lines():
    """Commands end with the marked lanes, the verdict, the cause and a next command."""
    for scenario, _, line in planted(PLANTED[-1:]):
        one = (scenario, "--seed", line["seed"])
        ending = (r"VIOLATED \w+\nFAIL .*\n(  .*\n)*  because .*\n  mechanism .*\n"
                  r"  circumstances: .*\n  signature ")
        for words in (("run", *one, "--out", WORK / "last"), ("replay", *one), ("explain", *one),
                      ("report", *one, "--out", WORK / "last.html"),
                      ("shrink", *one, "--out", WORK / "last.json")):
            done = run(*words)
            last = "\n".join((done.stdout + done.stderr).split("\n")[-26:])
            expect(f"{words[0]} ends with the answer", re.search(ending, last), last)
        expect("explain counts only with -v", "sums:" not in run("explain", *one).stdout
               and "sums:" in run("explain", *one, "-v").stdout)
        life = run("replay", *one, "--log", "full", "--filter", "msg=1/0").stdout
        expect("a message filter shows a message far from the failure", "accepted" in life, life)
        events = json.loads(run("export", *one, "--format", "perfetto").stdout)["traceEvents"]
        expect("Perfetto marks the broken rule", any(
            event["ph"] == "i" and event["name"].startswith(line["violated"][0] + ":")
            for event in events))


def test_changed_source():
    """The same bundle under another source: gone, or the same failure, with the event."""
    for scenario, _, line in planted(PLANTED[-1:]):
        out = WORK / "moved"
        run("run", scenario, "--seed", line["seed"], "--out", out)
        bundle = next(out.glob("*/*"))
        repro = json.loads((bundle / "repro.json").read_text())
        marks = bytearray((bundle / "trace.hash").read_bytes())
        marks[8 + 16 * 499] ^= 1
        (bundle / "trace.hash").write_bytes(marks)
        (bundle / "repro.json").write_text(json.dumps({**repro, "source": "another",
                                                       "trace_hash": "00000000000000ff"}))
        moved = run("replay", bundle)
        expect("another source: same failure, both sides of the first event that differs",
               moved.returncode == 1 and "same failure, diverged at event 500" in moved.stderr
               and "recorded" in moved.stderr and "now" in moved.stderr, moved.stderr)
        expect("bisect: the same signature is 1",
               run("replay", "--bisect", bundle).returncode == 1)
        (bundle / "repro.json").write_text(json.dumps({**repro, "trace_hash": "00000000000000ff"}))
        unsteady = run("replay", bundle)
        expect("the same source: not deterministic, 4", unsteady.returncode == 4, unsteady.stderr)
        clean = {**repro, "source": "another", "mutant": "", "trace_hash": "00000000000000ff"}
        clean["scenario"] = {key: value for key, value in repro["scenario"].items()
                             if key not in ("plant", "expect")}
        clean["scenario"]["expect"] = {"holds": ["no_lost_acks"]}
        (bundle / "repro.json").write_text(json.dumps(clean))
        fixed = run("replay", bundle)
        expect("the bug is fixed: gone, 0", fixed.returncode == 0 and "gone" in fixed.stderr,
               fixed.stderr)
        expect("bisect: gone is 0", run("replay", "--bisect", bundle).returncode == 0)
        clean["faults"] = [*repro["faults"], {"id": "idle", "kind": "pause", "target": "n1",
                                              "fate": "effective"}]
        (bundle / "repro.json").write_text(json.dumps(clean))
        (bundle / "trace.hash").unlink()
        unproved = run("replay", bundle).stderr
        expect("a fault that no longer takes effect is named",
               re.search(r"no longer took effect \(.*idle\)", unproved), unproved)
        expect("without trace.hash, only a range is known", "diverged between events" in unproved,
               unproved)


def test_replay_options():
    one = ("replay", "standard", "--seed", "1")
    plain = run(*one)
    full = run(*one, "--log", "full", "--window", "10..20")
    absent = run(*one, "--log", "short", "--filter", "node=n9")
    expect("a filter for a broker that this seed lacks is told, and is no error",
           absent.returncode == 0 and "no broker behind n3" in absent.stderr, absent.stderr)
    expect("a second filter of one kind is told", "node=n2 replaces" in
           run(*one, "--log", "short", "--filter", "node=n1,node=n2").stderr)
    expect("a stop behind the run is told",
           "the run ends with event" in run(*one, "--break-at", "99999999").stderr)
    hashes = [re.search(r"identical: (.*)", result.stderr).group(1) for result in (plain, full)]
    expect("a log changes no hash", hashes[0] == hashes[1])
    events = {int(line.split()[0]) for line in full.stdout.split("\n") if line.strip()}
    expect("a window shows its events and no others", events == set(range(10, 21)), full.stdout)
    brief = run(*one, "--log", "short", "--filter", "node=n2").stdout
    expect("a filter by node", "n2:" in brief and "n1:" not in brief, brief)
    life = run(*one, "--log", "short", "--filter", "msg=1/0").stdout
    expect("a filter by message", "acked" in life and life.count("#0 of producer-1") > 5, life)
    loud = run(*one, "--log", "full", "--window", "1..6000").stdout
    expect("the full log names messages and disk operations", "append of " in loud
           and "sync p0-" in loud and "produce request" in loud, loud[:3000])
    some = run(*one, "--log", "full", "--window", "1..6000", "--filter", "node=n2").stdout
    expect("it takes a filter by node", 0 < len(some) < len(loud) / 2
           and "timer of n2" in some and "timer of n1" not in some, some[:3000])
    some = run(*one, "--log", "full", "--window", "1..99999", "--filter", "msg=1/0").stdout
    expect("and by message", "produce request" in some and some.count("\n") < 100, some[:3000])
    until = run(*one, "--log", "full", "--window", "1..99", "--until", "30")
    expect("--until stops early", "stopped after event 30" in until.stderr
           and not re.search(r"^ *31 ", until.stdout, re.M), until.stdout)
    branches = run(*one, "--branch-at", "500", "--seeds", "3")
    expect("--branch-at draws the rest anew", branches.returncode == 0
           and "fails in 0 of 3 suffixes after event 500" in branches.stdout, branches.stderr)
    counts = json.loads(run(*one, "--branch-at", "500", "--seeds", "3", "--json").stdout)
    expect("and counts in JSON", (counts["runs"], counts["failed"]) == (3, 0), counts)
    expect("a count is no answer for git bisect",
           run(*one, "--branch-at", "500", "--bisect").returncode == 2)
    expect("--branch-at behind the end: 2",
           run(*one, "--branch-at", "99999999").returncode == 2)
    expect("--break-at stops for a debugger",
           run(*one, "--break-at", "500").returncode == -signal.SIGTRAP)
    expect("--break-at takes no other words", run(*one, "--break-at", "FAILED").returncode == 2)
    expect("counters stand behind -v", "probes of" not in plain.stderr
           and "probes of" in run(*one, "-v").stderr, plain.stderr)
    sound = run(*one, "--inevitable")
    expect("--inevitable of a run that does not fail: 2",
           sound.returncode == 2 and "does not fail" in sound.stderr, sound.stderr)


def test_commands_keep_their_checks():
    told = run("run", stuck_scenario(), "--seed", 1, "--net", "history").stderr
    expect("the same checks judge the run again", commands_of(told)[-1].endswith(" --net history"),
           told)


def test_history_of_planted_run():
    history = WORK / "last.jsonl"
    run("run", "t01-no-fault", "incident-a-inline-wal-skipped", "--seeds", 1, "--history", history)
    expect("the last run has lost messages", run("check", history).returncode == 1)


def test_duplicate_answer_is_success():
    told = run("run", "later-sequence-overtakes", "--seeds", 1, "--out", WORK / "last").stderr
    expect("the cause knows of the acknowledgement",
           "was acknowledged" in told and re.search(r"because n\d sent success", told), told)


def watch_two_builds(program, scenario, seed):
    """A replay begins anew when the program was built again: here, when it is replaced."""
    shutil.copy(EXE, program)
    with subprocess.Popen([program, "replay", scenario, "--seed", seed, "--watch"], cwd=ROOT,
                          stderr=subprocess.PIPE, stdout=subprocess.DEVNULL, text=True) as watch:
        def seen(words):
            return any(words in line for line in iter(watch.stderr.readline, ""))
        expect("watch: the first replay", seen("identical") and seen("waiting for the next build"))
        shutil.copy(EXE, program.with_name("next"))
        program.with_name("next").rename(program)
        expect("watch: the next build replays, too",
               seen("identical") and seen("waiting for the next build"))
        watch.kill()


def test_watch():
    (WORK / "watched").mkdir()
    watch_two_builds(WORK / "watched" / "brokersim", "standard", "1")
    expect("watch: a wrong command line ends it",
           run("replay", "standard", "--watch").returncode == 2)


def test_watch_planted():
    """`./dev run` builds the clean program only, so that is the one to watch."""
    for scenario, _, line in planted(["canaries/ack-on-write"]):
        folder = WORK / "watched-planted"
        (folder / "mutants").mkdir(parents=True)
        shutil.copy(Path(EXE).with_name("mutants") / "brokersim-ack-on-write", folder / "mutants")
        watch_two_builds(folder / "brokersim", scenario, line["seed"])


main([test_replay_options, test_watch, test_pins_of_namesakes,
      test_events_relative_to_the_failure, test_commands_keep_their_checks],
     [test_findings, test_failure_in_time, test_last_lines, test_changed_source,
      test_watch_planted, test_copies_are_told_right, test_other_rule_is_explained,
      test_too_few_findings_are_explained, test_bundle_without_file,
      test_shrunk_file_outlives_its_bug, test_history_of_planted_run,
      test_duplicate_answer_is_success, test_shrinking_keeps_the_named_mechanism])
