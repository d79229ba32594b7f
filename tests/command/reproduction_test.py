"""A printed command repeats the run that it was printed for, whatever has changed since."""

import json

import pytest

from support import campaign, pasted, run, stuck_scenario


def test_edited_scenario(tmp_path):
    path, out = stuck_scenario(tmp_path), tmp_path / "edited"
    campaign(out, "--seeds", 1, "--seed", 1, scenarios=[path])
    (bundle,) = out.glob("findings/*/*/repro.json")
    line = run("replay", bundle).stderr.splitlines()[-1]
    assert str(path) in line, "an unchanged file is named"
    path.write_text(path.read_text().replace('"20ms"', '"auto"'))
    line = run("replay", bundle).stderr.splitlines()[-1]
    assert pasted(line).returncode == 1, "the command of a replay still fails"
    path.unlink()
    run("merge", out)
    assert f"replay {out}/scenarios" in (out / "junit.xml").read_text(), "merge names the copy"


def test_failure_behind_void_seeds(tmp_path):
    path, out = stuck_scenario(tmp_path), tmp_path / "mixed"
    scenario = json.loads(path.read_text())
    scenario["run"]["settle"] = "3s"
    scenario["tuning"] = {"raft.election_timeout": {"choice": ["150ms", "10s"]}}
    scenario["expect"]["reaches"] = ["read_below_log_start"]
    path.write_text(json.dumps(scenario))
    lines = run("run", path, "--seeds", 20, "--json", "--out", tmp_path).stdout.splitlines()
    seeds = {line.get("verdict"): line.get("seed") for line in map(json.loads, lines)}
    scenario["run"]["seeds"] = {"list": [seeds["void"], seeds["fail"]]}
    path.write_text(json.dumps(scenario))
    done = run("run", path, "--out", out)
    assert done.stderr.endswith(seeds["fail"] + "\n"), "the failure gets the command"
    assert list(out.rglob("repro.json")), "and a bundle"


def test_extends_by_name(tmp_path):
    path, out = tmp_path / "by-name.json", tmp_path / "named"
    path.write_text(json.dumps({"format": 1, "name": path.stem, "why": "Größe",
                                "extends": ["base-one-broker", "base-three-brokers"]},
                               ensure_ascii=False), encoding="utf-8")
    done = campaign(out, "--seeds", 1, scenarios=[path])
    assert done.returncode == 0, "the copy runs"
    (copy,) = out.rglob(path.name)
    for base in json.loads(copy.read_bytes())["extends"]:
        kept = (copy.parent / base).resolve()
        assert kept.is_file() and kept.is_relative_to(out.resolve()), f"it extends copies: {base}"


def test_merge_into_another_campaign(tmp_path):
    for seed in (1, 2):
        campaign(tmp_path / f"night-{seed}", "--seeds", 4, "--seed", seed)
    done = run("merge", tmp_path / "night-1", "--out", tmp_path / "night-2")
    assert done.returncode == 2 and "another campaign" in done.stderr, "is refused"


def test_options_of_replay():
    done = run("replay", "standard", "--seed", 1, "--until", 9, "--json", "--seeds", 5)
    assert json.loads(done.stdout) == {"v": 1, "type": "stopped", "event": 9}, "a stop is JSON"
    assert "has no verdict" in done.stderr, "it has no verdict"
    assert "--seeds has no effect" in done.stderr, "an ignored option is named"


@pytest.mark.targets("mutants")
def test_variants_against_a_planted_bug(tmp_path):
    """An acknowledgement before the sync is a bug only where syncs are promised."""
    path = tmp_path / "modes.json"
    path.write_text(json.dumps({
        "format": 1, "name": path.stem, "why": "A test.", "extends": "base-three-brokers",
        "matrix": {"cluster.durability": ["none", "fsync"]}}))

    def score(scenario):
        return run("mutants", "run", "ack-on-write", "--scenario", scenario, "--campaigns", 1,
                   "--seeds", 3, "--json", "--out", tmp_path / "two words")

    found, missed = score(f"{path}@durability=fsync"), score(path)
    assert found.returncode == 0, "the named variant runs"
    assert missed.returncode == 1 and "@durability=none\n" in missed.stderr, "or the first"
    line = json.loads(found.stdout.splitlines()[0])["repro"]
    assert pasted(line).returncode == 1, "the earlier command still fails"
