"""A printed command repeats the run that it was printed for, whatever has changed since.

usage: reproduction.py BROKERSIM SOURCE_DIR [--planted | TEST...]
"""

import json

from support import WORK, campaign, expect, main, pasted, run, stuck_scenario


def test_edited_scenario():
    path, out = stuck_scenario(), WORK / "edited"
    campaign(out, "--seeds", 1, "--seed", 1, scenarios=[path])
    (bundle,) = out.glob("findings/*/*/repro.json")
    line = run("replay", bundle).stderr.splitlines()[-1]
    expect("an unchanged file is named", str(path) in line, line)
    path.write_text(path.read_text().replace('"20ms"', '"auto"'))
    line = run("replay", bundle).stderr.splitlines()[-1]
    expect("the command of a replay still fails", pasted(line).returncode == 1, line)
    path.unlink()
    run("merge", out)
    expect("merge names the copy", f"replay {out}/scenarios" in (out / "junit.xml").read_text())


def test_failure_behind_void_seeds():
    path, out = stuck_scenario(), WORK / "mixed"
    scenario = json.loads(path.read_text())
    scenario["run"]["settle"] = "3s"
    scenario["tuning"] = {"raft.election_timeout": {"choice": ["150ms", "10s"]}}
    scenario["expect"]["reaches"] = ["read_below_log_start"]
    path.write_text(json.dumps(scenario))
    lines = run("run", path, "--seeds", 20, "--json", "--out", WORK).stdout.splitlines()
    seeds = {line.get("verdict"): line.get("seed") for line in map(json.loads, lines)}
    scenario["run"]["seeds"] = {"list": [seeds["void"], seeds["fail"]]}
    path.write_text(json.dumps(scenario))
    done = run("run", path, "--out", out)
    expect("the failure gets the command", done.stderr.endswith(seeds["fail"] + "\n"), done.stderr)
    expect("and a bundle", list(out.rglob("repro.json")))


def test_base_by_name():
    path, out = WORK / "by-name.json", WORK / "named"
    path.write_text(json.dumps({"format": 1, "name": path.stem, "why": "Größe",
                                "extends": ["base-one-broker", "base-three-brokers"]},
                               ensure_ascii=False), encoding="utf-8")
    done = campaign(out, "--seeds", 1, scenarios=[path])
    expect("the copy runs", done.returncode == 0, done.stderr)
    (copy,) = out.rglob(path.name)
    for base in json.loads(copy.read_bytes())["extends"]:
        kept = (copy.parent / base).resolve()
        expect("it extends copies", kept.is_file() and kept.is_relative_to(out.resolve()), base)


def test_merge_into_another_campaign():
    for seed in (1, 2):
        campaign(WORK / f"night-{seed}", "--seeds", 4, "--seed", seed)
    done = run("merge", WORK / "night-1", "--out", WORK / "night-2")
    expect("is refused", done.returncode == 2 and "another campaign" in done.stderr, done.stderr)


def test_options_of_replay():
    done = run("replay", "standard", "--seed", 1, "--until", 9, "--json", "--seeds", 5)
    expect("a stop is JSON", json.loads(done.stdout) == {"v": 1, "type": "stopped", "event": 9})
    expect("it has no verdict", "has no verdict" in done.stderr, done.stderr)
    expect("an ignored option is named", "--seeds has no effect" in done.stderr, done.stderr)


def test_variants_against_a_planted_bug():
    """An acknowledgement before the sync is a bug only where syncs are promised."""
    path = WORK / "modes.json"
    path.write_text(json.dumps({
        "format": 1, "name": path.stem, "why": "A test.", "extends": "base-three-brokers",
        "matrix": {"cluster.durability": ["none", "fsync"]}}))

    def score(scenario):
        return run("mutants", "run", "ack-on-write", "--scenario", scenario, "--campaigns", 1,
                   "--seeds", 3, "--json", "--out", WORK / "two words")

    found, missed = score(f"{path}@durability=fsync"), score(path)
    expect("the named variant runs", found.returncode == 0, found.stderr)
    expect("or the first", missed.returncode == 1 and "@durability=none runs" in missed.stderr,
           missed.stderr)
    line = json.loads(found.stdout.splitlines()[0])["repro"]
    expect("the earlier command still fails", pasted(line).returncode == 1, line)


main([test_edited_scenario, test_failure_behind_void_seeds, test_base_by_name,
      test_merge_into_another_campaign, test_options_of_replay],
     [test_variants_against_a_planted_bug])
