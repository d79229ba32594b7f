"""Signals from terminals, job schedulers and the kernel are no failures of the broker."""

import json
import os
import re
import signal
import subprocess
import time
from pathlib import Path

import pytest

from environment import BROKERSIM, ROOT
from support import SMALL, run, stuck_scenario, summary, wait_for_a_chunk


def start(*words):
    return subprocess.Popen([BROKERSIM, *map(str, words)], cwd=ROOT, stderr=subprocess.PIPE,
                            text=True, stdout=subprocess.PIPE, start_new_session=True)


def start_campaign(out):
    return start("campaign", SMALL, "--no-canaries", "-q", "-j1", "--budget", "60s", "--out", out)


def child_of(process, command, parent=None):
    """Returns as soon as the child exists, so it has hardly begun. parent: the id of a descendant
    of the process, whose child is wanted instead."""
    parent = parent or process.pid
    while process.poll() is None:
        for child in Path(f"/proc/{parent}/task/{parent}/children").read_text().split():
            try:
                if f"\0{command}\0" in Path(f"/proc/{child}/cmdline").read_text():
                    return int(child)
            except OSError:
                continue  # it has ended
    raise AssertionError(process.stderr.read())


def test_worker_is_starting(tmp_path):
    with start_campaign(tmp_path / "early") as process:
        child_of(process, "worker")
        os.killpg(process.pid, signal.SIGINT)
        told = process.stderr.read()
    assert process.returncode == 130 and "CRASH" not in told, f"Ctrl-C is no crash: {told}"


def test_repeated_signal(tmp_path):
    """As timeout(1) sends it."""
    out = tmp_path / "twice"
    with start_campaign(out) as process:
        wait_for_a_chunk(process, out)
        process.terminate()
        while not re.search(r"ShdPnd:\s0+\n", Path(f"/proc/{process.pid}/status").read_text()):
            time.sleep(0.001)  # two pending signals would count as one
        os.killpg(process.pid, signal.SIGTERM)
        told = process.stderr.read()
    assert process.returncode == 143 and summary(out), f"the reports are written: {told}"


def test_terminal_closes(tmp_path):
    out = tmp_path / "hangup"
    signal.signal(signal.SIGHUP, signal.SIG_DFL)  # the tests may run under nohup
    with start_campaign(out) as process:
        wait_for_a_chunk(process, out)
        os.killpg(process.pid, signal.SIGHUP)
        told = process.stderr.read()
    assert process.returncode == -signal.SIGHUP and summary(out), f"the reports are written: {told}"
    assert "CRASH" not in told, f"no worker counts as crashed: {told}"


@pytest.mark.parametrize("victim", ["watched child", "variation"])
def test_killed_replay(victim):
    with start("replay", "standard", "--seed", 1, "--branch-at", 10, "--seeds", 1000) as process:
        child = child_of(process, "replay")
        os.kill(child_of(process, "replay", child) if victim == "variation" else child,
                signal.SIGKILL)
        told = process.stderr.read()
    assert process.returncode == 75 and "killed" in told, f"the machine is to blame: {told}"


def test_progress_signal(tmp_path):
    out = tmp_path / "asked"
    with start_campaign(out) as process:
        wait_for_a_chunk(process, out)
        os.killpg(process.pid, signal.SIGUSR1)
        next(line for line in process.stderr if " virtual h/s" in line)
        wait_for_a_chunk(process, out)
        process.terminate()
        told = process.stderr.read()
    assert process.returncode == 143 and "CRASH" not in told, f"it kills no worker: {told}"


def test_shrinking_is_interrupted(tmp_path):
    out, path = tmp_path / "shrinking", stuck_scenario(tmp_path)
    slow = {"workload": {"messages": 4000, "rate": "8000/s"}}
    path.write_text(json.dumps(json.loads(path.read_text()) | slow))
    with start("campaign", path, "--no-canaries", "--seeds=1", "--out", out) as process:
        child_of(process, "shrink")
        os.kill(process.pid, signal.SIGSTOP)
        while not list(out.rglob("shrunk.json")):
            time.sleep(0.01)
        process.terminate()
        os.kill(process.pid, signal.SIGCONT)
        process.stderr.read()
    assert not list(out.rglob("shrunk.json")), "the next attempt shrinks again"


@pytest.mark.targets("mutants")
def test_planted_bug_stops_too(tmp_path):
    with start("run", "ack-on-write", "--seeds=2000", "--json", "--out",
               tmp_path / "bug") as process:
        process.stdout.readline()
        process.terminate()
        told = process.communicate()[1]
    assert "stopped after" in told, f"its process stops in good order: {told[-500:]}"


@pytest.mark.targets("mutants")
def test_caller_ignores_children(tmp_path):
    done = run("run", "ack-on-write", "--out", tmp_path / "planted",
               preexec_fn=lambda: signal.signal(signal.SIGCHLD, signal.SIG_IGN))
    assert done.returncode == 0, "the exit code of the child counts"
