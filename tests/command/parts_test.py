"""Campaigns in parts: many machines, job schedulers, budgets over several attempts."""

import json
import os
import re
import signal
import subprocess
import sys
import time

import pytest

from environment import BROKERSIM, ROOT
from support import (SEEDS, SMALL, campaign, merged, pasted, run, stuck_scenario, summary,
                     wait_for_a_chunk, whole)


def test_shards(tmp_path):
    parts = [tmp_path / f"part{i}" for i in (1, 2, 3)]
    for i, part in enumerate(parts, 1):
        done = campaign(part, "--seeds", SEEDS, "--seed", 5, "--shard", f"{i}/3")
        assert done.returncode == 0, f"shard {i}/3 is green"
    one = run("merge", *parts, "--out", tmp_path / "all")
    assert one.returncode == 0 and merged(tmp_path / "all") == merged(whole(tmp_path)), \
        "three shards merge to what one machine did"
    run("merge", *reversed(parts), parts[0], "--out", tmp_path / "other")
    assert merged(tmp_path / "other") == merged(tmp_path / "all"), \
        "order and repetition change nothing"
    run("merge", *parts, "--out", tmp_path / "all")
    rows = subprocess.run([sys.executable, "-c",
                           "import sqlite3,sys;print(sqlite3.connect(sys.argv[1]).execute("
                           "'select count(*), sum(seeds) from chunk').fetchone())",
                           tmp_path / "all/merged.sqlite"], capture_output=True, text=True).stdout
    assert str(sum(json.loads(line)["seeds"] for line in merged(tmp_path / "all").split("\n")
                   if line and json.loads(line)["type"] == "chunk")) in rows, \
        "the store counts each seed once"
    told = {"SLURM_ARRAY_TASK_ID": "14", "SLURM_ARRAY_TASK_MIN": "10",
            "SLURM_ARRAY_TASK_STEP": "2", "SLURM_ARRAY_TASK_COUNT": "3"}
    for name, environment, arguments in (
            ("Slurm", told, ()), ("GitLab", {"CI_NODE_INDEX": "3", "CI_NODE_TOTAL": "3"}, ()),
            ("Kubernetes", {"JOB_COMPLETION_INDEX": "2"}, ("--shard-count", 3)),
            ("flags", {}, ("--shard-index", 2, "--shard-count", 3))):
        out = tmp_path / f"by-{name}"
        campaign(out, "--seeds", SEEDS, "--seed", 5, *arguments, env={**os.environ, **environment})
        assert merged(out) == merged(parts[2]), f"the part that {name} says"
    assert campaign(tmp_path / "apart", "--seeds", 9, "--shard", "1/2").returncode == 2, \
        "parts without a common seed: 2"
    missing = run("merge", parts[0], parts[2], "--out", tmp_path / "hole")
    assert missing.returncode == 7 and "of shard 2/3" in missing.stderr, \
        "a missing shard is named, and exit code 7"
    campaign(tmp_path / "shorter", "--seeds", 9, "--seed", 5, "--shard", "2/3")
    for folders in ([parts[0], tmp_path / "shorter"], [tmp_path / "shorter", parts[0]]):
        mixed = run("merge", *folders, "--out", tmp_path / "mixed")
        assert mixed.returncode == 2 and "another --seeds" in mixed.stderr, \
            "parts with other --seeds: 2"


def test_options_are_remembered(tmp_path):
    known, out = tmp_path / "known.json", tmp_path / "remembers"
    known.write_text('[{"signature": "L1/stuck.sent/crash.power", "until": "2999-01-01"}]')
    first = campaign(out, "--seeds", 1, "--seed", 5, "--known", known, "--timeout", "7s",
                     scenarios=[stuck_scenario(tmp_path)])
    again = run("campaign", "--resume", "-q", "--seeds", 2, "--out", out)
    assert (first.returncode, again.returncode) == (0, 0), \
        "a known finding stays known after --resume"
    assert "are ignored" in again.stderr, "other --seeds are not silently ignored"
    assert json.loads((out / "manifest.json").read_text())["timeout_ns"] == 7e9, \
        "the manifest has the limit"
    merged = run("merge", out, "--out", tmp_path / "remembers-merged")
    assert merged.returncode == 0, "and after merge"
    known.write_text("[]")
    assert run("campaign", "--resume", "--out", out).returncode == 1, "the list is read again"
    known.unlink()
    gone = run("campaign", "--resume", "--out", out)
    assert gone.returncode == 1 and "no longer" in gone.stderr, "one that is gone does not stop it"
    other = tmp_path / "other.json"
    other.write_text('[{"signature": "L1/stuck.sent/crash.power", "until": "2999-01-01"}]')
    run("campaign", "--resume", "--known", other, "--out", out)
    assert run("campaign", "--resume", "--out", out).returncode == 0, "another list stays"


def test_findings_of_parts(tmp_path):
    """Their shrunk scenarios reach the merged folder; an edited scenario is not named."""
    scenario, out, everything = stuck_scenario(tmp_path), tmp_path / "finder", tmp_path / "finders"
    campaign(out, "--seeds", 1, "--seed", 5, scenarios=[scenario])
    scenario.write_text(scenario.read_text().replace('"20ms"', '"auto"'))
    run("merge", out, "--out", everything)
    assert list(everything.glob("findings/*/*/shrunk.json")), "shrunk.json is merged"
    command = summary(everything)["findings"][0]["shortest"][0]["repro"]
    assert pasted(command).returncode == 1, "the command reproduces the failure"


def test_signal_while_publishing(tmp_path):
    out = tmp_path / "publishing"
    with subprocess.Popen([BROKERSIM, "campaign", stuck_scenario(tmp_path), "--no-canaries",
                           "--seeds", "64", "--out", out], cwd=ROOT, stderr=subprocess.PIPE,
                          text=True) as process:
        next(line for line in process.stderr if " virtual h/s" in line)
        process.send_signal(signal.SIGTERM)
        rest = process.stderr.read()
    assert "stopped; to go on" in rest, "it stops, and says how to go on"
    assert not list(out.glob("findings/*/*/shrunk.json")), "without shrinking"


def kill_a_part(command, folder):
    """Begins part 3 of 4 and kills it after its first results, by the process that its status
    names; once more if it was faster."""
    status = folder / "status-03-of-04.json"
    while True:
        part = subprocess.Popen([BROKERSIM, *command], cwd=ROOT, stderr=subprocess.DEVNULL)
        while part.poll() is None and not (status.exists() and list(folder.glob("shard-03*"))):
            time.sleep(0.01)
        if part.poll() is None:
            os.kill(json.loads(status.read_text())["pid"], signal.SIGKILL)
        if part.wait() == -signal.SIGKILL and json.loads(status.read_text())["phase"] != "over":
            return
        for path in (status, *folder.glob("shard-03*")):
            path.unlink()


def test_late_parts(tmp_path):
    """Parts begin in one folder in any order, one is killed and begins again: the merged results
    are those of one machine."""
    together = tmp_path / "together"
    common = ("--seeds", SEEDS, "--seed", 5, "-j", 1)
    command = ["campaign", SMALL, "-q", "--no-canaries", *map(str, common), "--out",
               str(together), "--shard"]
    kill_a_part([*command, "3/4"], together)
    shown = run("status", together)
    assert "DEAD" in shown.stdout and f"campaign --resume --out {together} --shard 3/4" in \
        shown.stdout, "status knows that a part is dead, and how to go on"
    early = run("merge", together, "--out", tmp_path / "early")
    assert early.returncode == 7, "parts that have not begun are missing"
    others = [subprocess.Popen([BROKERSIM, *command, f"{part}/4"], cwd=ROOT, stderr=subprocess.PIPE,
                               text=True) for part in (4, 2)]
    for other in others:
        error = other.communicate(timeout=1000)[1]
        assert other.returncode == 0, f"two parts at once: {error}"
    resumed = run("campaign", "--resume", "-q", "--out", together, "--shard", "1/4")
    assert resumed.returncode == 0 and summary(together)["seeds"] > 0, \
        "--resume begins a part that is late"
    again = run(*command, "3/4")
    assert again.returncode == 0, "a part begins again as it began"
    which = run("campaign", "--resume", "-q", "--out", together)
    assert which.returncode == 2 and "--shard I/4" in which.stderr, "--resume asks which part"
    other = run(*command[:-1], "--shard", "1/4", "--seed", 6)
    assert other.returncode == 2 and "--seed" in other.stderr, "another campaign stays out"
    one = run("merge", together, "--out", tmp_path / "of-late")
    assert one.returncode == 0 and merged(tmp_path / "of-late") == merged(whole(tmp_path)), \
        "they merge to what one machine did"
    late, at_once = (re.sub(r' time="[\d.]+"', "", (folder / "junit.xml").read_text())
                     for folder in (tmp_path / "of-late", whole(tmp_path)))
    assert late == at_once, "junit.xml, too, apart from its times"
    status = json.loads(run("status", together, "--json").stdout)
    assert status["seeds"] == summary(tmp_path / "of-late")["seeds"] and \
        len(status["parts"]) == 4 and status["phase"] == "over", "status sums the parts up"


def files_of(folder):
    """What must not depend on the machines: the results, the report for CI and the findings.
    Only the report's times do."""
    paths = [folder / "merged.jsonl", folder / "junit.xml", *(folder / "findings").rglob("*")]
    return {path.relative_to(folder): re.sub(rb' time="[0-9.]+"', b"", path.read_bytes())
            for path in paths if path.is_file()}


@pytest.mark.second_tier
def test_four_machines(tmp_path):
    """Four parts begin one after the other in one folder, and one of them is killed and begins
    again. They find what one machine finds, byte for byte."""
    one, four = tmp_path / "one-machine", tmp_path / "four-machines"
    scenarios = [stuck_scenario(tmp_path), SMALL]
    common = ("--seeds", SEEDS, "--seed", 5, "-j", 1)
    alone = campaign(one, *common, scenarios=scenarios)
    assert alone.returncode == 1, "one machine finds it"
    command = ["campaign", *map(str, scenarios), "-q", "--no-canaries", *map(str, common), "--out",
               str(four), "--shard"]
    parts = []
    for part in (1, 2, 3, 4):
        if part == 3:
            kill_a_part([*command, "3/4"], four)
        else:
            parts.append(subprocess.Popen([BROKERSIM, *command, f"{part}/4"], cwd=ROOT,
                                          stderr=subprocess.DEVNULL))
        time.sleep(0.5)
    parts.append(subprocess.Popen([BROKERSIM, *command, "3/4"], cwd=ROOT,
                                  stderr=subprocess.DEVNULL))
    codes = [part.wait(timeout=1000) for part in parts]
    assert set(codes) <= {0, 1, 7}, "each part ends with a finding or without"
    merge = run("merge", four)
    assert merge.returncode == 1, "four machines find it"
    found, wanted = files_of(four), files_of(one)
    assert found == wanted and len(found) > 5, "the findings are those of one machine"


def test_job_schedulers(tmp_path):
    """The part that each scheduler's variables say, as its documents define them."""
    kubernetes = {"JOB_COMPLETION_INDEX": "2"}

    def array(*values):
        return {f"SLURM_ARRAY_TASK_{name}": str(value)
                for name, value in zip(("ID", "MIN", "MAX", "STEP", "COUNT"), values)}

    # What Slurm 22.05 sets for --array=5-11:2, --array=5,9,11 and --array=5.
    slurm, listed, single = array(9, 5, 11, 2, 4), array(9, 5, 11, 1, 3), array(5, 5, 5, 1, 1)
    engine = {"SGE_TASK_ID": "14", "SGE_TASK_FIRST": "10", "SGE_TASK_LAST": "16",
              "SGE_TASK_STEPSIZE": "2"}
    batch = {"AWS_BATCH_JOB_ARRAY_INDEX": "2", "AWS_BATCH_JOB_ARRAY_SIZE": "4"}
    status_file = tmp_path / "shard-status"
    bazel = {"TEST_SHARD_INDEX": "2", "TEST_TOTAL_SHARDS": "4",
             "TEST_SHARD_STATUS_FILE": str(status_file)}
    everything = "the whole campaign"
    for variables, words, code, says in (
            (slurm, (), 0, "part 3 of 4"),
            (listed, (), 2, "cannot be known"), (single, (), 0, everything),
            (single, ("--shard", "5/16"), 0, "part 5 of 16"),
            (slurm, ("--shard-count", 8), 2, "cannot be known"),
            (slurm, ("--shard", "08/09"), 0, "part 8 of 9"),
            (engine, (), 0, "part 3 of 4"), (batch, (), 0, "part 3 of 4"),
            (bazel, (), 0, "part 3 of 4"),
            (engine | {"SGE_TASK_ID": "undefined"}, (), 0, "chunks"),
            (kubernetes, (), 0, everything), (kubernetes, ("--shard-count", 4), 0, "part 3 of 4"),
            (kubernetes | {"BROKERSIM_SHARD": "1/2"}, ("--shard-index", "08", "--shard-count", 9),
             0, "part 9 of 9"),
            (kubernetes, ("--shard-count", 2), 2, "part 2 of 2"),
            ({"CI_NODE_INDEX": "03", "CI_NODE_TOTAL": "04"}, (), 0, "part 3 of 4"),
            ({"LSB_JOBINDEX": "0", "LSB_JOBINDEX_END": "0"}, (), 0, "chunks"),
            ({"LSB_JOBINDEX": "3", "LSB_JOBINDEX_END": "4"}, (), 0, "part 3 of 4")):
        done = campaign(tmp_path / "none", "--seeds", "0100", "--seed", 5, "--dry-run", *words,
                        env={**os.environ, **variables})
        assert done.returncode == code and says in done.stderr, f"{variables} {words}: {says}"
    assert status_file.exists(), "Bazel learns that the part is obeyed"
    alone = campaign(tmp_path / "no-count", "--seeds", 64, "--seed", 5,
                     env={**os.environ, **kubernetes})
    assert alone.returncode == 0 and alone.stderr.count("--shard-count is missing") == 2 and \
        "--shard-count is missing" in (tmp_path / "no-count/summary.md").read_text(), \
        "an index without a count is told at the start and at the end"
    one = run("run", "base-one-broker", "--seed", "0x2a",
              env={**os.environ, "BROKERSIM_SEEDS": "5"})
    assert " 1 runs" in one.stderr, "--seed plays that one, whatever the environment asks"


def test_budget_is_remembered(tmp_path):
    """The budget is far longer than any delay of the machine. The test does not wait for it, but
    writes into the status that only a second is left."""
    out, budget_s = tmp_path / "budget", 300
    began = time.monotonic()
    process = subprocess.Popen([BROKERSIM, "campaign", SMALL, "--no-canaries", "-q", "-j", "1",
                                "--budget", f"{budget_s}s", "--out", str(out)], cwd=ROOT,
                               stderr=subprocess.DEVNULL)
    wait_for_a_chunk(process, out)
    time.sleep(0.2)  # the status counts tenths of a second
    process.send_signal(signal.SIGINT)
    process.wait()
    before = json.loads(run("status", out, "--json").stdout)
    assert 0.1 <= before["elapsed_s"] <= time.monotonic() - began + 0.1, \
        "a stopped campaign records the time that it used"
    status = out / "status.json"
    status.write_text(json.dumps(json.loads(status.read_text()) | {"elapsed_s": budget_s - 1.0}))
    began = time.monotonic()
    # One worker may spend that second on the second run of an old chunk.
    rest = run("campaign", "--resume", "-q", "-j", 2, "--out", out)
    took = time.monotonic() - began
    after = json.loads(run("status", out, "--json").stdout)
    assert rest.returncode == 0 and 1 <= took < budget_s / 2 and budget_s <= after["elapsed_s"] < \
        budget_s + took, "--resume goes on for the rest of the budget"
    assert after["seeds"] == summary(out)["seeds"] and after["seeds"] > before["seeds"] > 0, \
        "and counts since the beginning"
    over = run("campaign", "--resume", "-q", "--out", out)
    assert over.returncode == 0 and "time is used up" in over.stderr and \
        f"{after['seeds']} seeds in" in over.stderr, "then only reports are left to write"
