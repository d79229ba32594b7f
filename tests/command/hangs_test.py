"""Runs that do not end: every command that meets one ends, and says so."""

import json
import os
import re
import subprocess
from itertools import takewhile
from pathlib import Path

import pytest

from environment import MUTANTS, ROOT
from support import pasted, run, stuck_scenario

pytestmark = pytest.mark.targets("mutants")

HANG = "torn-tail-searched-for-ever"


def hanging_now_and_then(tmp_path):
    """A scenario that fails for lack of time, unless its broker hangs first."""
    path = tmp_path / "hangs.json"
    path.write_text(json.dumps({
        **json.loads(stuck_scenario(tmp_path).read_text()), "name": path.stem,
        "plant": [HANG], "workload": {"messages": 2000, "rate": "2000/s", "payload": "2KiB"},
        "run": {"virtual_time": "1s", "settle": "20ms", "wall_limit": "300ms"},
        "expect": {"violates": "liveness"}}))
    return path


def test_run_in_a_livelock(tmp_path):
    """Brokers that answer each other forever end the run long before its limit of events."""
    bug = "equal-reassignments-answered-for-ever"
    canary = Path(ROOT, "scenarios/library/canaries", f"{bug}.json")
    path = tmp_path / "livelock.json"
    path.write_text(json.dumps({
        "format": 1, "name": path.stem, "why": "A test.", "plant": [bug],
        "extends": os.path.relpath(canary, tmp_path), "run": {"max_events": 5_000_000}}))
    done = run("run", path, "--seeds", 1, "--json", "--out", tmp_path / "last")
    line = json.loads(done.stdout.splitlines()[0])
    assert line["violated"][-1] == "L5" and line["events"] < 1_000_000, "L5, early"


@pytest.mark.second_tier
@pytest.mark.packages("gdb")
@pytest.mark.targets("brokersim-debug")
def test_hang(tmp_path):
    """A broker that does not end a step is found, and its bundle replays."""
    alone = run("run", HANG, "--out", tmp_path / "last")
    assert alone.returncode == 0 and re.search(r"L5 at event \d+, .* does not end", alone.stderr), \
        "run ends it, and says where"
    stopped = pasted(re.search(r"debugger:\n +(.*)", alone.stderr).group(1), input="")
    assert ", broker::Node::boot_each" in stopped.stdout, "gdb stops in the start that hangs"
    seed = re.search(r"seed (0x[0-9a-f]+)", alone.stderr).group(1)
    replayed = run("replay", HANG, "--seed", seed, "--json")
    lines = [json.loads(line) for line in replayed.stdout.splitlines()]
    assert [line["violated"] for line in lines if line["type"] == "seed"] == [["L5"]], \
        "replay --json prints the seed's line"
    shrunk = run("shrink", "--seed", seed, "--out", tmp_path / "hang.json", "--", HANG)
    assert shrunk.returncode == 77 and "does not end" in shrunk.stderr, "nothing to shrink, and why"
    out = tmp_path / "hang"
    result = run("campaign", HANG, "--seeds", 1, "-q", "--out", out)
    assert result.returncode == 0, "a campaign finds it"
    bundle = next((out / "findings").rglob("repro.json")).parent
    again = run("replay", bundle)
    assert again.returncode == 1 and "same failure" in again.stderr, "the bundle replays"
    assert run("replay", "--bisect", bundle).returncode == 1, "bisect: the same signature"
    assert run("explain", bundle).returncode == 77 and run("shrink", bundle).returncode == 77, \
        "nothing to explain or shrink: 77"
    part = run("replay", bundle, "--log", "full", "--until", 20)
    assert "stopped after event 20" in part.stderr and " 20 " in part.stdout, \
        "its first events can be printed"
    beyond = run("replay", bundle, "--until", 999_999)
    assert beyond.returncode == 1 and "same failure" in beyond.stderr and \
        "an earlier event" in beyond.stderr, "a stop behind the hang is not reached"
    pins = tmp_path / "hang-pins"
    run("regress", "--pin", bundle, "--pins", pins)
    found = run("regress", "--pins", pins)
    assert found.returncode == 0 and "as planted" in found.stderr, "pinned, it is found"
    pin = next(pins.rglob("*.repro.json"))
    text = pin.read_text()
    # A pin that does not know of the planted bug takes it for a failure of the clean broker.
    pin.write_text(re.sub(r'("mutant": *)"[^"]*"', r'\1""', text))
    back = run("regress", "--pins", pins)
    assert back.returncode == 1 and "IT IS BACK" in back.stderr, "a failure is back: 1"
    pin.write_text(text.replace("L5/hang.wall_limit/none", "R16/other/none"))
    other = run("regress", "--pins", pins)
    assert other.returncode == 1 and "IN ANOTHER WAY" in other.stderr, \
        "a pin that fails in another way: 1"


def test_hang_while_shrinking(tmp_path):
    """The broker hangs only in runs that the shrinker tries; a campaign would wait forever."""
    path = hanging_now_and_then(tmp_path)
    small = tmp_path / "hangs-shrunk.json"
    for seed in range(4, 60):  # about one in ten meets the hang
        ended = run("shrink", path, "--seed", seed, "--budget", 2, "--out", small)
        if ended.returncode == 6:
            break
    assert ended.returncode == 6 and "shrinking stops" in ended.stderr, "it ends, and says why"
    assert '"verdict":"fail"' in run("run", small, "--json").stdout, "the result so far fails"


@pytest.mark.second_tier
def test_hang_in_variations(tmp_path):
    """Branches and futures that hang are counted as such; the seed itself ends."""
    one = (hanging_now_and_then(tmp_path), "--seed", 1)
    branches = run("replay", *one, "--branch-at", 10, "--seeds", 4, "--json")
    counts = json.loads(branches.stdout)
    assert counts["runs"] == counts["failed"] == 4 and 0 < counts["first_broken"]["L5"] < 4, \
        "a branch that hangs breaks L5"
    futures = run("replay", *one, "--inevitable", "--seeds", 1, "--json")
    curve = json.loads(futures.stdout)
    assert curve["finished"] and curve["unjudged"] == \
        sum(point["runs"] == 0 for point in curve["points"]) > 0, "a future that hangs is left out"


@pytest.mark.second_tier
def test_enumerate_ends(tmp_path):
    for base, options in (("small-log", ()), ("small-cluster", ("--cluster",))):
        path = tmp_path / f"{base}-hangs.json"
        path.write_text(json.dumps({
            "format": 1, "name": path.stem, "why": "A test.", "extends": base, "plant": [HANG],
            "run": {"wall_limit": "100ms"}, "expect": {"holds": None, "violates": "L5"}}))
        done = run("enumerate", path, *options, "--json")
        assert done.returncode == 0 and json.loads(done.stdout)["findings"][0]["code"] == "L5", \
            f"{base}: the planted bug is found"


def test_watch_outlives_hang():
    """Also if the hang is in the watching process itself, as that of a real bug is."""
    with subprocess.Popen([MUTANTS / f"brokersim-{HANG}", "replay", HANG, "--watch", "--seed",
                           "0x975835de1c9756ce"], cwd=ROOT, stderr=subprocess.PIPE,
                          text=True) as watch:
        try:
            told = takewhile(lambda line: "waiting for the next" not in line, watch.stderr)
            assert any("does not end" in line for line in told), "it reports the hang"
            assert any("waiting for the next build" in line for line in watch.stderr), "and waits"
        finally:
            watch.kill()
