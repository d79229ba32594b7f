"""Guided campaigns: their findings, corpora, reports and options."""

import json
import shutil
import signal
import subprocess
import time

import pytest

from environment import BROKERSIM, ROOT
from support import SMALL, campaign, pasted, run, summary

GUIDED = ("--search", "guided")
CRASHING_SEED = "8a49ee3"
HEAD = '{"format":"brokersim-corpus/1"}\n'


def hasty_scenario(folder):
    """With the sound broker it fails if a crash comes too late to settle. Hardly any seed but
    CRASHING_SEED has crashes, so only a run that takes its future from that one fails."""
    path = folder / "hasty.json"
    path.write_text(json.dumps({
        "format": 1, "name": path.stem, "why": "A test.",
        "cluster": {"brokers": 3, "topics": [{"name": "orders", "partitions": 1}]},
        "workload": {"messages": {"uniform": [45, 60]}, "rate": "20/s"},
        "faults": {"random": {"crash": {"every": "240ms", "enabled": 0.00000001,
                                        "for": "100ms", "target": "all"}}},
        "run": {"warm_up": "1s", "virtual_time": "2s", "settle": "150ms"},
        "expect": {"holds": ["safety", "liveness"]}}))
    return path


def corpus(path):
    return [json.loads(line) for line in path.read_text().splitlines()[1:]]


def test_findings_of_four_shards_replay_from_their_bundles_alone(tmp_path):
    scenario = hasty_scenario(tmp_path)
    parts = [tmp_path / f"part-{i}" for i in range(1, 5)]

    def words(i, budget):
        late_crashes = tmp_path / f"corpus-{i}"
        late_crashes.write_text(HEAD + "".join(
            json.dumps({"scenario": "hasty", "seed": hex(8 * i + n),
                        "variation": f"future:2000000:{CRASHING_SEED}"}) + "\n"
            for n in range(8)))
        return ["--corpus", late_crashes, "--budget", budget, "--seed", "7", "-j", "1",
                "--shard", f"{i + 1}/4"]

    with subprocess.Popen([BROKERSIM, "campaign", scenario, "-q", "--no-canaries", "--out",
                           parts[0], *words(0, "1h")], cwd=ROOT) as killed:
        while killed.poll() is None and not list(parts[0].glob("corpus-*.jsonl")):
            time.sleep(0.05)
        killed.send_signal(signal.SIGKILL)
    resumed = run("campaign", "--resume", "-q", "--budget", "1s", "-j", 1, "--out", parts[0])
    assert resumed.returncode == 1
    for i in (1, 2, 3):
        done = campaign(parts[i], *words(i, "2m"), "--fail-fast", scenarios=[scenario])
        assert done.returncode == 1

    night = tmp_path / "night"
    assert run("merge", *parts, "--out", night).returncode == 1
    told = summary(night)
    assert (told["holes"], told["refused"], told["differences"]) == ([], [], [])
    joined = corpus(night / "corpus.jsonl")
    for part in parts:
        own = corpus(part / "corpus.jsonl")
        assert own and all(entry in joined for entry in own)

    failures = [seed for finding in told["findings"] for seed in finding["shortest"]]
    assert failures and all("variation" in seed for seed in failures)
    assert pasted(failures[0]["repro"]).returncode == 1
    bundles = [shutil.copy(night / seed["bundle"] / "repro.json", tmp_path / f"{i}.repro.json")
               for i, seed in enumerate(failures)]
    scenario.unlink()
    for folder in (*parts, night):
        shutil.rmtree(folder)
    for bundle in bundles:
        done = run("replay", bundle)
        assert done.returncode == 1 and "identical" in done.stderr


def test_a_corpus_is_carried_and_a_bad_one_is_skipped(tmp_path):
    assert campaign(tmp_path / "first", *GUIDED, "--budget", "2s").returncode == 0
    entries = corpus(tmp_path / "first/corpus.jsonl")
    (tmp_path / "damaged").write_text(HEAD + json.dumps(entries[0]) + '\n[]\n{"scenario":"cu')
    (tmp_path / "foreign").write_text(HEAD + '{"scenario":"theirs","seed":"0x1"}\n')
    (tmp_path / "later").write_text('{"format":"brokersim-corpus/2"}\n')
    given = [f"--corpus={tmp_path / name}"
             for name in ("first", "damaged", "foreign", "later", "missing")]
    done = campaign(tmp_path / "second", "--budget", "2s", *given)
    assert done.returncode == 0
    for message in ("skipping 2 damaged lines", f"skipping 1 of {len(entries) + 1} runs",
                    "later: it is not of the format", f"skipping the corpus {tmp_path}/missing"):
        assert message in done.stderr
    assert any(entry in entries for entry in corpus(tmp_path / "second/corpus.jsonl"))


def test_the_report_names_the_code_that_no_run_reached(tmp_path):
    done = campaign(tmp_path / "out", *GUIDED, "--budget", "2s")
    search = summary(tmp_path / "out")["search"]
    assert 0 < search["lines_reached"] == search["curve"][-1]["lines"] < search["lines"]
    assert f"runs reached {search['lines_reached']} of {search['lines']} lines" in done.stderr
    missed = {each["function"] for each in search["unreached"] if not each["entered"]}
    assert "groups::Group::join" in missed and "raft::Raft::step" not in missed
    assert not any(name.startswith("_GLOBAL__") for name in missed)
    for page in ("summary.md", "report.html"):
        assert "groups::Group::join: never entered" in (tmp_path / "out" / page).read_text()


def test_since_names_the_changed_lines_that_no_run_reached(tmp_path):
    """A program named git stands in for a history with one change in groups, and one in Raft."""
    diff = ""
    for name, text in (("groups/group.cpp", "member->joining.push_back(caller);"),
                       ("raft/raft.cpp", "on_tick(now);")):
        lines = (ROOT / "broker_core" / name).read_text().splitlines()
        number = next(i for i, line in enumerate(lines, 1) if text in line)
        diff += f"+++ b/broker_core/{name}\n@@ -{number},0 +{number} @@\n+{text}\n"
    git = tmp_path / "git"
    git.write_text(f"#!/bin/sh\ncat <<'END'\n{diff}END\n")
    git.chmod(0o755)
    done = campaign(tmp_path / "out", "--budget", "2s", "--since", "main",
                    env={"PATH": f"{tmp_path}:/usr/bin:/bin"})
    assert done.returncode == 0 and "no run reached 1 of 2 changed lines" in done.stderr
    assert [each["function"] for each in summary(tmp_path / "out")["search"]["changed_unreached"]] \
        == ["groups::Group::join"]


def test_a_random_search_has_only_planned_chunks(tmp_path):
    for name, words in (("asked", ["--search", "random", "--budget", "1s"]),
                        ("default", ["--budget", "1s"])):
        assert campaign(tmp_path / name, *words).returncode == 0
        assert "search" not in summary(tmp_path / name)
        assert not list((tmp_path / name).glob("corpus*"))


@pytest.mark.one_process
@pytest.mark.parametrize("words, message", [
    (["--search", "guided", "--seeds", 9], "takes no --seeds"),
    (["--search", "random", "--budget", "1s", "--corpus", "x"], "need a guided search"),
    (["--search", "clever", "--budget", "1s"], "clever"),
    (["--budget", "1s", "--since", "no-such-commit"], "--since no-such-commit: ")])
def test_contradictions_stop_the_campaign(tmp_path, words, message):
    done = campaign(tmp_path / "out", *words)
    assert done.returncode == 2 and message in done.stderr
    assert not (tmp_path / "out").exists()


def test_a_guided_search_needs_its_worker(tmp_path):
    alone = shutil.copy(BROKERSIM, tmp_path)
    done = subprocess.run([alone, "campaign", SMALL, "--no-canaries", "--budget", "1s", "--out",
                           tmp_path / "out", *GUIDED], cwd=ROOT, capture_output=True, text=True)
    assert done.returncode == 77 and "brokersim-search is not beside" in done.stderr


def patch(folder, name, path, old, new):
    lines = (ROOT / path).read_text().splitlines()
    at = next(i for i, line in enumerate(lines) if old in line)
    (folder / f"{name}.patch").write_text(
        f"# title: A test.\n--- a/{path}\n+++ b/{path}\n@@ -{at},3 +{at},3 @@\n {lines[at - 1]}\n"
        f"-{lines[at]}\n+{lines[at].replace(old, new)}\n {lines[at + 1]}\n")


@pytest.mark.second_tier
def test_time_to_detection_of_own_bugs(tmp_path):
    patch(tmp_path, "found", "broker_core/raft/raft.cpp", "on_tick(now);", ";")
    patch(tmp_path, "harmless", "broker_core/raft/raft.cpp", "on_tick(now);", "on_tick(now);;")
    patch(tmp_path, "unreached", "broker_core/groups/group.cpp", "++generation_;", ";")
    done = run("mutants", "run", "--patch", tmp_path, "--search", "guided", "--budget", "1s",
               "--campaigns", 2, "--scenario", SMALL, "--json")
    rows = {row["name"]: row for row in map(json.loads, done.stdout.splitlines())}
    assert done.returncode == 1
    assert {name: (row["found"], row["never_reached"]) for name, row in rows.items()} == \
        {"found": (2, False), "harmless": (0, False), "unreached": (0, True)}
    assert 0 < rows["found"]["median_s"] < 1 and rows["harmless"]["seconds"] == [None, None]
