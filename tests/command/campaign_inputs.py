"""A campaign plays what its inputs ask for, and reports only its own runs.

usage: campaign_inputs.py BROKERSIM SOURCE_DIR [TEST...]
"""

import json
import shutil
import subprocess
import sys

from support import (EXE, ROOT, SMALL, WORK, campaign, expect, main, merged, run, stuck_scenario,
                     summary)

ALONE = SMALL[0] / "small-alone.json"


def run_in(folder, *words):
    return subprocess.run([EXE, *map(str, words)], cwd=folder, capture_output=True, text=True,
                          timeout=600)


def scenario(name, base, **keys):
    path = WORK / f"{name}.json"
    path.write_text(json.dumps({"format": 1, "name": name, "why": "A test.", "extends": base,
                                **keys}))
    return path


def failed_seeds(out):
    lines = map(json.loads, merged(out).splitlines())
    return [int(line["seed"], 16) for line in lines if line["type"] == "seed"]


def test_pins_from_elsewhere():
    home, out = WORK / "home", WORK / "home/night"
    home.mkdir()
    run_in(home, "run", stuck_scenario(), "--seed", 1, "--out", "failed")
    run_in(home, "regress", "--pin", next(home.glob("failed/*/*/repro.json")).parent)
    (pin,) = (str(path.relative_to(home)) for path in home.glob("scenarios/regressions/*/*"))
    run_in(home, "campaign", ALONE, "--no-canaries", "--seed", 1, "--seeds", 100,
           "--shard", "2/2", "--out", out)
    shutil.copytree(out, WORK / "without-pin")
    resumed = run_in(WORK, "campaign", "--resume", "--shard", "1/2", "--out", out)
    expect("the first part replays the pin", resumed.returncode == 1 and
           "IT IS BACK" in resumed.stderr, resumed.stderr)
    run_in(home, "campaign", "--resume", "--shard", "1/2", "--out", out)
    expect("under the name that it has at home",
           [bad["path"] for bad in summary(out)["bad_pins"]] == [pin], summary(out)["bad_pins"])
    for path in out.glob("shard-*.jsonl"):
        lines = path.read_text().splitlines(keepends=True)
        path.write_text("".join(line for line in lines if json.loads(line)["type"] != "pin"))
    lacking = run_in(WORK, "merge", out)
    expect("a pin without a result makes it incomplete", lacking.returncode == 7 and
           f"not replayed, such as {pin}" in lacking.stderr, lacking.stderr)
    resume = ("campaign", "--resume", "--shard", "1/2", "--out", WORK / "without-pin")
    (home / "scenarios").rename(home / "away")
    gone = run_in(WORK, *resume)
    expect("a pin that is out of reach proves nothing", gone.returncode == 6, gone.stderr)
    (home / "away").rename(home / "scenarios")
    expect("a later attempt replays it", run_in(WORK, *resume).returncode == 1)
    (WORK / "other/scenarios/regressions").mkdir(parents=True)
    parts = [run_in(folder, "campaign", ALONE, "--no-canaries", "--seed", 1, "--seeds", 100,
                    "--shard", part, "--out", WORK / "shared")
             for folder, part in ((WORK / "other", "2/2"), (home, "1/2"))]
    expect("the first part replays pins that the others lack", parts[1].returncode == 1, parts[1])


def test_pin_whose_fault_misses():
    for may_miss, code, words in ((True, 0, "no longer took effect (late)"), (False, 6, "stale")):
        home = WORK / f"missing-{code}"
        home.mkdir()
        idle = scenario("idle", stuck_scenario().name, faults={"script": [
            {"id": "late", "when": {"event": "snapshot_installed"}, "do": "crash", "target": "n1",
             "may_miss": may_miss},
            {"id": "power", "at": "500ms", "do": "crash", "target": "all"}]})
        run_in(home, "run", idle, "--seed", 1, "--out", "failed")
        repro = json.loads(next(home.glob("failed/*/*/repro.json")).read_text())
        # As if other sources had failed in spite of enough time, and had reached the fault.
        repro.update(source="another", trace_hash="00000000000000ff")
        repro["scenario"]["run"]["settle"] = "auto"
        repro["faults"][0]["fate"] = "effective"
        (home / "scenarios/regressions").mkdir(parents=True)
        (home / "scenarios/regressions/idle.repro.json").write_text(json.dumps(repro))
        for command in (["regress"], ["campaign", ALONE, "--no-canaries", "--seeds", 1]):
            done = run_in(home, *command)
            expect(f"{command[0]} with may_miss {may_miss}",
                   done.returncode == code and words in done.stderr, done)


def test_listed_seeds():
    listed = scenario("listed", stuck_scenario().name,
                      run={"seeds": {"list": ["7", "0x2a", "9"]}})
    few = campaign(WORK / "few", "--seeds", 1, scenarios=[ALONE, listed])
    expect("all are played, however few seeds the campaign has",
           failed_seeds(WORK / "few") == [7, 42, 9] and "0 differences" in few.stderr, few.stderr)
    twins = [scenario(name, stuck_scenario().name, run={"seeds": {"list": ["7"]}})
             for name in ("one-list", "other-list")]
    campaign(WORK / "both", "--seeds", 1, scenarios=twins)
    bundles = [json.loads((WORK / "both" / seed["bundle"] / "repro.json").read_text())
               for seed in summary(WORK / "both")["findings"][0]["shortest"]]
    expect("each scenario has its own bundle of a seed",
           sorted(repro["scenario"]["name"] for repro in bundles) == ["one-list", "other-list"])
    campaign(WORK / "more", "--seeds", 8, scenarios=[listed])
    seeds = failed_seeds(WORK / "more")
    expect("later chunks do not repeat them", seeds[:3] == [7, 42, 9] and len(set(seeds)) == 8,
           seeds)


def test_long_list_of_seeds():
    seeds = [*range(1, 131)]
    many = scenario("many", stuck_scenario().name, run={"seeds": {"list": [*map(str, seeds)]}})
    few = scenario("few", stuck_scenario().name, run={"seeds": {"list": ["999"]}})
    known = WORK / "known.json"  # so that no time goes into shrinking
    campaign(WORK / "signature", "--seeds", 1, scenarios=[few])
    known.write_text(json.dumps([{"signature": finding["signature"], "until": "2999-01-01"}
                                 for finding in summary(WORK / "signature")["findings"]]))
    common = ("--seed", 1, "--known", known, "--seeds")
    campaign(WORK / "long", *common, 1, scenarios=[many, few])
    expect("every seed is played", failed_seeds(WORK / "long") == [*seeds, 999],
           failed_seeds(WORK / "long"))
    for part in ("1/2", "2/2"):
        done = campaign(WORK / "long-parts", *common, 140, "--shard", part, scenarios=[many, few])
        expect("a part names what it lacks", ("66 of the 130 seeds that many lists" in done.stderr)
               == (part == "1/2"), done.stderr)
    run("merge", WORK / "long-parts")
    played = failed_seeds(WORK / "long-parts")
    expect("they count towards --seeds", played[:131] == [*seeds, 999] and
           len(set(played)) == len(played) == 140, played)


def test_bundles_of_an_earlier_merge():
    out = WORK / "nightly"
    for messages in (20, 24):
        edited = scenario("edited", stuck_scenario().name, workload={"messages": messages})
        night = WORK / f"night-{messages}"
        campaign(night, "--seeds", 1, "--seed", 7, scenarios=[edited])
        run("merge", night, "--out", out)
        bundle = summary(out)["findings"][0]["shortest"][0]["bundle"]
        for name in ("repro.json", "shrunk.json"):
            expect(f"{name} is of the night with {messages} messages",
                   (out / bundle / name).read_text() == (night / bundle / name).read_text())
        (out / bundle / "notes.txt").write_text("mine")
        run("merge", night, "--out", out)
        expect("a second merge keeps the bundle", (out / bundle / "notes.txt").exists())
    expect("that of the first night is set aside", (out / f"{bundle}-earlier-1/notes.txt").exists())


def test_shrunk_file_of_an_edited_scenario():
    out = WORK / "runs"
    edited = scenario("changing", stuck_scenario().name, workload={"messages": 20})
    run("run", edited, "--seed", 1, "--out", out)
    shrunk = next(out.glob("*/*/repro.json")).with_name("shrunk.json")
    shrunk.write_text("{}")
    run("run", edited, "--seed", 1, "--out", out)
    expect("the same run keeps it", shrunk.exists())
    scenario("changing", stuck_scenario().name, workload={"messages": 24})
    run("run", edited, "--seed", 1, "--out", out)
    expect("another run removes it", not shrunk.exists())


def test_control_that_fails_otherwise():
    control = scenario("control", stuck_scenario().name, tags=["demonstration"],
                       expect={"holds": None, "violates": "no_lost_acks"})
    out = WORK / "failing-control"
    result = campaign(out, "--seeds", 1000, "--fail-fast", "-j", 1, scenarios=[control, ALONE])
    expect("its finding ends the campaign", result.returncode in (1, 7) and
           "failure limit" in next(out.glob("shard-*.jsonl")).read_text(), result.stderr)


def test_controls_with_one_hash():
    twins = [scenario(name, stuck_scenario().name, tags=["demonstration"],
                      expect={"holds": None, "violates": "liveness"})
             for name in ("first-twin", "second-twin")]
    campaign(WORK / "twins", "--seeds", 10, scenarios=[*twins, ALONE])
    names = [canary["scenario"] for canary in summary(WORK / "twins")["canaries"]]
    expect("each has a row", names == ["first-twin", "second-twin"], names)


def machine_with(name, bugs):
    """A copy of the program that cannot build, beside workers that find these bugs at once."""
    folder = WORK / name
    (folder / "mutants").mkdir(parents=True)
    shutil.copy(EXE, folder / "brokersim")
    source = run("worker", input="source\n").stdout.strip()
    for bug in bugs:
        worker = folder / f"mutants/brokersim-{bug}"
        worker.write_text(f"""#!{sys.executable}
import json, sys
for line in sys.stdin if sys.argv[1] == "worker" else []:
    if line == "source\\n":
        print("{source}", flush=True)
    if line.startswith("run "):
        print(json.dumps(dict(
            v=1, type="seed", scenario="{bug}", scenario_hash="h", mutant="{bug}", seed="0x1",
            k=int(line.split()[2]), verdict="fail", expected=True, violated=["R16"], probes=[],
            signature="{bug}:R16/x/none", events=1, virtual_ns=1, faults={{}}, trace_hash="1")))
        print("done", flush=True)
""")
        worker.chmod(0o755)
    return folder


def test_parts_that_built_different_bugs():
    bugs = ["ack-on-write", "truncate-on-overlap", "visible-past-commit", "vote-ignores-the-log"]
    scenarios = [f"{ROOT}/scenarios/library/canaries/{bug}.json" for bug in bugs]

    def part(machine, out, *words):
        run_there = [machine / "brokersim", "campaign", *scenarios, ALONE, "--seed", "1", "-q"]
        return subprocess.run([*run_there, "--out", WORK / out, *words], cwd=WORK, text=True,
                              capture_output=True, timeout=600)

    # The first part has the chunks of bugs 0 and 2, the second those of 1 and 3.
    first, second = machine_with("first", bugs[:2]), machine_with("second", bugs[2:])
    part(first, "built-1", "--seeds", "200", "--shard", "1/2")
    part(second, "built-2", "--seeds", "200", "--shard", "2/2")
    part(machine_with("alone", bugs[::3]), "built-alone", "--seeds", "200")
    for order in ((1, 2), (2, 1)):
        out = WORK / f"built-from-{order[0]}"
        done = run("merge", *(WORK / f"built-{part}" for part in order), "--out", out)
        expect("they merge", done.returncode == 0, done.stderr)
        expect("to the results of one machine", done.returncode == 0 and
               merged(out) == merged(WORK / "built-alone") and "2 scenarios did not run" in
               done.stderr and "no seed of" not in done.stderr, done.stderr)
    part(machine_with("bare", []), "timed-1", "--budget", "50ms", "--shard", "1/2")
    lacking = run("merge", WORK / "timed-1")
    expect("a part is missed although its first chunks are unused",
           lacking.returncode == 7 and "of shard 2/2" in lacking.stderr, lacking.stderr)


def test_parts_with_other_planted_bugs():
    folders = [WORK / f"part-{part}" for part in (1, 2)]
    for part, folder in enumerate(folders, 1):
        campaign(folder, "--seeds", 100, "--seed", 1, "--shard", f"{part}/2", scenarios=[ALONE])
    path = folders[1] / "manifest.json"
    manifest = json.loads(path.read_text())
    manifest["scenarios"].insert(0, {**manifest["scenarios"][0], "mutant": "ack-on-write"})
    path.write_text(json.dumps(manifest))
    result = run("merge", *folders)
    expect("merge names the remedy", result.returncode == 2 and "--no-canaries" in result.stderr,
           result.stderr)


main([test_pins_from_elsewhere, test_pin_whose_fault_misses, test_listed_seeds,
      test_long_list_of_seeds, test_bundles_of_an_earlier_merge,
      test_shrunk_file_of_an_edited_scenario, test_control_that_fails_otherwise,
      test_controls_with_one_hash, test_parts_that_built_different_bugs,
      test_parts_with_other_planted_bugs],
     [])
