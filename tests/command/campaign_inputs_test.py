"""A campaign plays what its inputs ask for, and reports only its own runs."""

import json
import shutil
import subprocess
import sys

from environment import BROKERSIM, ROOT
from support import SMALL, campaign, merged, run, stuck_scenario, summary

ALONE = SMALL / "small-alone.json"


def run_in(folder, *words):
    return subprocess.run([BROKERSIM, *map(str, words)], cwd=folder, capture_output=True, text=True,
                          timeout=600)


def scenario(tmp_path, name, base, **keys):
    path = tmp_path / f"{name}.json"
    path.write_text(json.dumps({"format": 1, "name": name, "why": "A test.", "extends": base,
                                **keys}))
    return path


def failed_seeds(out):
    lines = map(json.loads, merged(out).splitlines())
    return [int(line["seed"], 16) for line in lines if line["type"] == "seed"]


def test_pins_from_elsewhere(tmp_path):
    home, out = tmp_path / "home", tmp_path / "home/night"
    home.mkdir()
    run_in(home, "run", stuck_scenario(tmp_path), "--seed", 1, "--out", "failed")
    run_in(home, "regress", "--pin", next(home.glob("failed/*/*/repro.json")).parent)
    (pin,) = (str(path.relative_to(home)) for path in home.glob("scenarios/regressions/*/*"))
    run_in(home, "campaign", ALONE, "--no-canaries", "--seed", 1, "--seeds", 100,
           "--shard", "2/2", "--out", out)
    shutil.copytree(out, tmp_path / "without-pin")
    resumed = run_in(tmp_path, "campaign", "--resume", "--shard", "1/2", "--out", out)
    assert resumed.returncode == 1 and "IT IS BACK" in resumed.stderr, \
        f"the first part replays the pin: {resumed.stderr}"
    run_in(home, "campaign", "--resume", "--shard", "1/2", "--out", out)
    assert [bad["path"] for bad in summary(out)["bad_pins"]] == [pin], \
        "under the name that it has at home"
    for path in out.glob("shard-*.jsonl"):
        lines = path.read_text().splitlines(keepends=True)
        path.write_text("".join(line for line in lines if json.loads(line)["type"] != "pin"))
    lacking = run_in(tmp_path, "merge", out)
    assert lacking.returncode == 7 and f"not replayed, such as {pin}" in lacking.stderr, \
        f"a pin without a result makes it incomplete: {lacking.stderr}"
    resume = ("campaign", "--resume", "--shard", "1/2", "--out", tmp_path / "without-pin")
    (home / "scenarios").rename(home / "away")
    gone = run_in(tmp_path, *resume)
    assert gone.returncode == 6, f"a pin that is out of reach proves nothing: {gone.stderr}"
    (home / "away").rename(home / "scenarios")
    assert run_in(tmp_path, *resume).returncode == 1, "a later attempt replays it"
    (tmp_path / "other/scenarios/regressions").mkdir(parents=True)
    parts = [run_in(folder, "campaign", ALONE, "--no-canaries", "--seed", 1, "--seeds", 100,
                    "--shard", part, "--out", tmp_path / "shared")
             for folder, part in ((tmp_path / "other", "2/2"), (home, "1/2"))]
    assert parts[1].returncode == 1, "the first part replays pins that the others lack"


def test_pin_whose_fault_misses(tmp_path):
    for may_miss, code, words in ((True, 0, "no longer took effect (late)"), (False, 6, "stale")):
        home = tmp_path / f"missing-{code}"
        home.mkdir()
        idle = scenario(tmp_path, "idle", stuck_scenario(tmp_path).name, faults={"script": [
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
            assert done.returncode == code and words in done.stderr, \
                f"{command[0]} with may_miss {may_miss}"


def test_listed_seeds(tmp_path):
    listed = scenario(tmp_path, "listed", stuck_scenario(tmp_path).name,
                      run={"seeds": {"list": ["7", "0x2a", "9"]}})
    few = campaign(tmp_path / "few", "--seeds", 1, scenarios=[ALONE, listed])
    assert failed_seeds(tmp_path / "few") == [7, 42, 9] and "0 differences" in few.stderr, \
        "all are played, however few seeds the campaign has"
    twins = [scenario(tmp_path, name, stuck_scenario(tmp_path).name, run={"seeds": {"list": ["7"]}})
             for name in ("one-list", "other-list")]
    campaign(tmp_path / "both", "--seeds", 1, scenarios=twins)
    bundles = [json.loads((tmp_path / "both" / seed["bundle"] / "repro.json").read_text())
               for seed in summary(tmp_path / "both")["findings"][0]["shortest"]]
    assert sorted(repro["scenario"]["name"] for repro in bundles) == ["one-list", "other-list"], \
        "each scenario has its own bundle of a seed"
    campaign(tmp_path / "more", "--seeds", 8, scenarios=[listed])
    seeds = failed_seeds(tmp_path / "more")
    assert seeds[:3] == [7, 42, 9] and len(set(seeds)) == 8, "later chunks do not repeat them"


def test_long_list_of_seeds(tmp_path):
    seeds = [*range(1, 131)]
    many = scenario(tmp_path, "many", stuck_scenario(tmp_path).name,
                    run={"seeds": {"list": [*map(str, seeds)]}})
    few = scenario(tmp_path, "few", stuck_scenario(tmp_path).name, run={"seeds": {"list": ["999"]}})
    known = tmp_path / "known.json"  # so that no time goes into shrinking
    campaign(tmp_path / "signature", "--seeds", 1, scenarios=[few])
    known.write_text(json.dumps([{"signature": finding["signature"], "until": "2999-01-01"}
                                 for finding in summary(tmp_path / "signature")["findings"]]))
    common = ("--seed", 1, "--known", known, "--seeds")
    campaign(tmp_path / "long", *common, 1, scenarios=[many, few])
    assert failed_seeds(tmp_path / "long") == [*seeds, 999], "every seed is played"
    for part in ("1/2", "2/2"):
        done = campaign(tmp_path / "long-parts", *common, 140, "--shard", part,
                        scenarios=[many, few])
        assert ("66 of the 130 seeds that many lists" in done.stderr) == (part == "1/2"), \
            "a part names what it lacks"
    run("merge", tmp_path / "long-parts")
    played = failed_seeds(tmp_path / "long-parts")
    assert played[:131] == [*seeds, 999] and len(set(played)) == len(played) == 140, \
        "they count towards --seeds"


def test_bundles_of_an_earlier_merge(tmp_path):
    out = tmp_path / "nightly"
    for messages in (20, 24):
        edited = scenario(tmp_path, "edited", stuck_scenario(tmp_path).name,
                          workload={"messages": messages})
        night = tmp_path / f"night-{messages}"
        campaign(night, "--seeds", 1, "--seed", 7, scenarios=[edited])
        run("merge", night, "--out", out)
        bundle = summary(out)["findings"][0]["shortest"][0]["bundle"]
        for name in ("repro.json", "shrunk.json"):
            assert (out / bundle / name).read_text() == (night / bundle / name).read_text(), \
                f"{name} is of the night with {messages} messages"
        (out / bundle / "notes.txt").write_text("mine")
        run("merge", night, "--out", out)
        assert (out / bundle / "notes.txt").exists(), "a second merge keeps the bundle"
    assert (out / f"{bundle}-earlier-1/notes.txt").exists(), "that of the first night is set aside"


def test_shrunk_file_of_an_edited_scenario(tmp_path):
    out = tmp_path / "runs"
    edited = scenario(tmp_path, "changing", stuck_scenario(tmp_path).name,
                      workload={"messages": 20})
    run("run", edited, "--seed", 1, "--out", out)
    shrunk = next(out.glob("*/*/repro.json")).with_name("shrunk.json")
    shrunk.write_text("{}")
    run("run", edited, "--seed", 1, "--out", out)
    assert shrunk.exists(), "the same run keeps it"
    scenario(tmp_path, "changing", stuck_scenario(tmp_path).name, workload={"messages": 24})
    run("run", edited, "--seed", 1, "--out", out)
    assert not shrunk.exists(), "another run removes it"


def test_control_that_fails_otherwise(tmp_path):
    control = scenario(tmp_path, "control", stuck_scenario(tmp_path).name, tags=["demonstration"],
                       expect={"holds": None, "violates": "no_lost_acks"})
    out = tmp_path / "failing-control"
    result = campaign(out, "--seeds", 1000, "--fail-fast", "-j", 1, scenarios=[control, ALONE])
    assert result.returncode in (1, 7) and "failure limit" in next(
        out.glob("shard-*.jsonl")).read_text(), "its finding ends the campaign"


def test_two_controls_with_one_hash(tmp_path):
    twins = [scenario(tmp_path, name, stuck_scenario(tmp_path).name, tags=["demonstration"],
                      expect={"holds": None, "violates": "liveness"})
             for name in ("first-twin", "second-twin")]
    campaign(tmp_path / "twins", "--seeds", 100, scenarios=[*twins, ALONE])
    names = [canary["scenario"] for canary in summary(tmp_path / "twins")["canaries"]]
    assert names == ["first-twin", "second-twin"], "each has a row"


def machine_with(tmp_path, name, bugs):
    """A copy of the program that cannot build, beside workers that find these bugs at once."""
    folder = tmp_path / name
    (folder / "mutants").mkdir(parents=True)
    shutil.copy(BROKERSIM, folder / "brokersim")
    source = run("source").stdout.strip()
    for bug in bugs:
        worker = folder / f"mutants/brokersim-{bug}"
        worker.write_text(f"""#!{sys.executable}
import json, sys
if sys.argv[1] == "source":
    print("{source}")
for line in sys.stdin if sys.argv[1] == "worker" else []:
    print(json.dumps(dict(
        scenario="{bug}", scenario_hash="h", mutant="{bug}", seed="0x1", verdict="fail",
        expected=True, violated=["R16"], probes=[], signature="{bug}:R16/x/none", events=1,
        virtual_ns=1, faults={{}}, fates=[], trace_hash="1")), flush=True)
""")
        worker.chmod(0o755)
    return folder


def test_parts_that_built_different_bugs(tmp_path):
    bugs = ["ack-on-write", "truncate-on-overlap", "visible-past-commit", "vote-ignores-the-log"]
    scenarios = [f"{ROOT}/scenarios/library/canaries/{bug}.json" for bug in bugs]

    def part(machine, out, *words):
        run_there = [machine / "brokersim", "campaign", *scenarios, ALONE, "--seed", "1", "-q"]
        return subprocess.run([*run_there, "--out", tmp_path / out, *words], cwd=tmp_path,
                              text=True, capture_output=True, timeout=600)

    # The first part has the chunks of bugs 0 and 2, the second those of 1 and 3.
    first = machine_with(tmp_path, "first", bugs[:2])
    second = machine_with(tmp_path, "second", bugs[2:])
    part(first, "built-1", "--seeds", "200", "--shard", "1/2")
    part(second, "built-2", "--seeds", "200", "--shard", "2/2")
    part(machine_with(tmp_path, "alone", bugs[::3]), "built-alone", "--seeds", "200")
    for order in ((1, 2), (2, 1)):
        out = tmp_path / f"built-from-{order[0]}"
        done = run("merge", *(tmp_path / f"built-{part}" for part in order), "--out", out)
        assert done.returncode == 0, "they merge"
        assert done.returncode == 0 and merged(out) == merged(tmp_path / "built-alone") and \
            "2 scenarios did not run" in done.stderr and "no seed of" not in done.stderr, \
            "to the results of one machine"
    part(machine_with(tmp_path, "bare", []), "timed-1", "--budget", "50ms", "--shard", "1/2")
    lacking = run("merge", tmp_path / "timed-1")
    assert lacking.returncode == 7 and "of shard 2/2" in lacking.stderr, \
        "a part is missed although its first chunks are unused"


def test_parts_with_other_planted_bugs(tmp_path):
    folders = [tmp_path / f"part-{part}" for part in (1, 2)]
    for part, folder in enumerate(folders, 1):
        campaign(folder, "--seeds", 100, "--seed", 1, "--shard", f"{part}/2", scenarios=[ALONE])
    path = folders[1] / "manifest.json"
    manifest = json.loads(path.read_text())
    manifest["scenarios"].insert(0, {**manifest["scenarios"][0], "mutant": "ack-on-write"})
    path.write_text(json.dumps(manifest))
    result = run("merge", *folders)
    assert result.returncode == 2 and "--no-canaries" in result.stderr, "merge names the remedy"
