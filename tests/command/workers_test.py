"""Campaigns whose worker processes crash, hang, are suspended, or disagree."""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest

from environment import BROKERSIM, ROOT
from support import SMALL, campaign, run, stuck_scenario, summary


def processor_ticks(pid):
    """What a process has used, in hundredths of a second."""
    fields = Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
    return int(fields[11]) + int(fields[12])


def with_worker(out, act, *arguments):
    """Runs a slow campaign and does something to its first worker while that runs a seed."""
    process = subprocess.Popen([BROKERSIM, "campaign", "scenarios/library/bench/standard.json",
                                "--no-canaries", "-q", "-j", "1", "--seed", "3", "--out",
                                str(out), *map(str, arguments)],
                               cwd=ROOT, stderr=subprocess.PIPE, text=True)
    while process.poll() is None:
        time.sleep(0.02)
        children = Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split()
        # It needs 1 or 2 until the first seed, and a second for all seeds.
        if children and processor_ticks(children[0]) >= 10:
            act(int(children[0]))
            break
    error = process.communicate(timeout=120)[1]
    return process.returncode, error


def suspend_all(worker):
    """As Ctrl-Z and fg do, or a machine that sleeps."""
    driver = int(Path(f"/proc/{worker}/stat").read_text().rsplit(")", 1)[1].split()[1])
    for number in (signal.SIGSTOP, signal.SIGCONT):
        for process in (driver, worker):
            os.kill(process, number)
        time.sleep(6 if number == signal.SIGSTOP else 0)


@pytest.mark.second_tier
def test_suspended_campaign(tmp_path):
    code, error = with_worker(tmp_path / "suspended", suspend_all, "--seeds", 40, "--timeout", "1s")
    assert code == 0, f"a campaign that was suspended finds no hang: {error}"


@pytest.mark.second_tier
def test_broken_workers(tmp_path):
    code, error = with_worker(tmp_path / "segv", lambda pid: os.kill(pid, signal.SIGSEGV),
                              "--seeds", 40)
    found = summary(tmp_path / "segv")
    assert code == 1 and found["seeds"] >= 40 and len(found["findings"]) == 1 and \
        found["findings"][0]["signature"] == "CRASH/SIGSEGV/none" and \
        found["findings"][0]["shortest"][0]["seed"].startswith("0x"), \
        f"a worker that crashes is a finding with its seed, and the campaign goes on: {error}"
    bundle = tmp_path / "segv" / found["findings"][0]["shortest"][0]["bundle"]
    assert (bundle / "repro.json").exists(), "and has a bundle"
    again = run("replay", bundle)
    assert again.returncode == 4 and "now the run ends: pass" in again.stderr, \
        "which replays: the crash came from outside, so it is not the seed's"
    code, error = with_worker(tmp_path / "fast", lambda pid: os.kill(pid, signal.SIGSEGV),
                              "--seeds", 40_000, "--fail-fast")
    assert code == 1 and summary(tmp_path / "fast")["seeds"] < 40_000, \
        f"--fail-fast ends it early: {error}"
    code, error = with_worker(tmp_path / "stop", lambda pid: os.kill(pid, signal.SIGSTOP),
                              "--seeds", 40, "--timeout", "1s")
    assert code == 1 and "L5/hang.wall_limit/none" in error, \
        f"a worker that hangs is a finding of its own: {error}"
    for number in signal.SIGKILL, signal.SIGXCPU:
        code, error = with_worker(tmp_path / number.name, lambda pid, by=number: os.kill(pid, by),
                                  "--seeds", 40)
        assert code == 0 and "trouble of the machine" in error and \
            summary(tmp_path / number.name)["seeds"] >= 40, \
            f"{number.name} is the machine's trouble, and the worker's chunk runs again: {error}"
    # A small run fits into what the allocator has mapped before the limit is set.
    large = tmp_path / "large.json"
    large.write_text(json.dumps({
        "format": 1, "name": "large", "why": "Needs memory.", "expect": {"holds": ["safety"]},
        "workload": {"messages": 400, "payload": "512KiB", "rate": "400/s"},
        "tuning": {"broker.hot_buffer_bytes": "256MiB"}, "run": {"virtual_time": "2s"}}))
    small = campaign(tmp_path / "memory", "--seeds", 4, "--memory", 1, "-j", 1, scenarios=(large,))
    assert small.returncode == 75, "no memory is no finding: 75"


def test_two_processes_disagree(tmp_path):
    """A worker that answers otherwise, or dies, when its chunk runs again is exit 4.

    If the limit of time has cut off the first run, there is nothing to compare.
    """
    folder = tmp_path / "bin"
    (folder / "mutants").mkdir(parents=True)
    shutil.copy(BROKERSIM, folder / "brokersim")
    worker = folder / "mutants/brokersim-ack-on-write"
    source = run("source").stdout.strip()
    for other, code in (("same", 0), ("hash", 4), ("death", 4), ("late", 1)):
        worker.write_text(f"""#!{sys.executable}
import json, os, signal, sys
if sys.argv[1] == "source":
    sys.exit(print("{source}"))
other = "{other}" if os.environ.get("TZ") == "Pacific/Chatham" else "same"
for line in sys.stdin:
    if other == "death":
        os.kill(os.getpid(), signal.SIGSEGV)
    seed = dict(scenario="s", scenario_hash="h", mutant="ack-on-write", fates=[],
                seed="0x1", verdict="fail", expected=True, violated=["R16"], probes=[],
                signature="ack-on-write:R16/x/none", events=1, virtual_ns=1, faults={{}},
                trace_hash="2" if other == "hash" else "1")
    if ("{other}", other) == ("late", "same"):
        seed.update(verdict="inconclusive", expected=False, trace_hash="0")
    print(json.dumps(seed), flush=True)
""")
        worker.chmod(0o755)
        planted = "scenarios/library/canaries/ack-on-write.json"
        result = subprocess.run([folder / "brokersim", "campaign", planted, "--seeds", "1", "-q",
                                 "--out", tmp_path / f"twice-{other}"], cwd=ROOT,
                                capture_output=True, text=True, timeout=100)
        assert result.returncode == code and ("NOT DETERMINISTIC" in result.stderr) == \
            (code == 4), f"the second process: {other}: {result.stderr}"


@pytest.mark.parametrize("end, code, says", [
    ("kill -SEGV $$", 1, "CRASH/SIGSEGV/none"), ("exit 42", 1, "CRASH/exit.42/none"),
    ("exit 70", 70, "exit code 70"), ("kill -KILL $$", 75, "killed from outside")])
def test_run_whose_worker_ends(tmp_path, end, code, says):
    """As in a campaign, a crash is a finding with a bundle, and trouble of the machine is none."""
    (tmp_path / "mutants").mkdir()
    worker = tmp_path / "mutants/brokersim-ack-on-write"
    worker.write_text(f"#!/bin/sh\n[ $1 = worker ] && {end}\necho {run('source').stdout}")
    worker.chmod(0o755)
    done = subprocess.run([shutil.copy(BROKERSIM, tmp_path), "run", "ack-on-write", "--out",
                           tmp_path / "out"], cwd=ROOT, capture_output=True, text=True, timeout=100)
    assert done.returncode == code and says in done.stderr, done.stderr
    assert len(list(tmp_path.glob("out/*/*/repro.json"))) == (code == 1)


def test_jobs_change_no_output(tmp_path):
    stuck, pins = stuck_scenario(tmp_path), tmp_path / "pins"
    for seed in range(3):
        run("run", stuck, "--seed", seed, "--out", tmp_path / f"found-{seed}")
        run("regress", "--pins", pins, "--pin", *tmp_path.glob(f"found-{seed}/*/*"))
    for words in (("run", SMALL, stuck, "--seeds", 9, "--counters", "--out", tmp_path / "out"),
                  ("scenario", "preview", stuck, "--seeds", 9), ("regress", "--pins", pins)):
        one, three = (run(*words, "-j", jobs) for jobs in (1, 3))
        assert "to reproduce it:" in one.stderr, f"{words[0]} reports the failure"
        assert without_times(one) == without_times(three)


def without_times(done):
    return done.returncode, re.sub(r"(after )?\d+ ms ", "", done.stdout + done.stderr)


def test_limits_of_every_command(tmp_path):
    long = tmp_path / "long.json"
    long.write_text(json.dumps({"format": 1, "name": "long", "why": "A test.",
                                "extends": "base-three-brokers", "run": {"virtual_time": "10h"}}))
    for words in (("run", long), ("scenario", "preview", long)):
        done = run(*words, "--seeds", 1, "--timeout", "10ms")
        assert "1 inconclusive" in done.stdout + done.stderr


def test_progress_of_a_run():
    with subprocess.Popen([BROKERSIM, "run", SMALL / "small-alone.json", "--seeds", "1000000",
                           "--progress", "bar"], stderr=subprocess.PIPE) as process:
        shown = process.stderr.read1()
        process.terminate()
        assert re.match(rb"small-alone: \d+ of 1000000 seeds", shown)
        assert process.stderr.read().startswith(b"\r\x1b[K"), "the next line erases it"
