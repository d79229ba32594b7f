"""Runs that do not end: every command that meets one ends, and says so.

usage: hangs.py BROKERSIM SOURCE_DIR [--planted | TEST...]
"""

import json
import os
import re
import signal
import subprocess
from pathlib import Path

from support import MUTANTS, ROOT, WORK, expect, main, pasted, run, stuck_scenario

HANG = "torn-tail-searched-for-ever"


def hanging_now_and_then():
    """A scenario that fails for lack of time, unless its broker hangs first."""
    path = WORK / "hangs.json"
    path.write_text(json.dumps({
        **json.loads(stuck_scenario().read_text()), "name": path.stem,
        "plant": [HANG], "workload": {"messages": 400, "rate": "400/s"},
        "run": {"virtual_time": "1s", "settle": "20ms", "wall_limit": "300ms"},
        "expect": {"violates": "liveness"}}))
    return path


def test_livelock():
    """Brokers that answer each other forever end the run long before its limit of events."""
    bug = "equal-reassignments-answered-for-ever"
    canary = Path(ROOT, "scenarios/library/canaries", f"{bug}.json")
    path = WORK / "livelock.json"
    path.write_text(json.dumps({
        "format": 1, "name": path.stem, "why": "A test.", "plant": [bug],
        "extends": os.path.relpath(canary, WORK), "run": {"max_events": 5_000_000}}))
    done = run("run", path, "--seeds", 1, "--json", "--out", WORK / "last")
    line = json.loads(done.stdout.splitlines()[0])
    expect("L5, early", line["violated"] == ["L5"] and line["events"] < 1_000_000, line)


def test_hang():
    """A broker that does not end a step is found, and its bundle replays."""
    alone = run("run", HANG, "--out", WORK / "last")
    expect("run ends it, and says where", alone.returncode == 0
           and re.search(r"L5 at event \d+, .* does not end", alone.stderr), alone.stderr)
    stopped = pasted(re.search(r"debugger:\n +(.*)", alone.stderr).group(1))
    expect("a debugger stops before it", stopped.returncode == -signal.SIGTRAP, stopped.stderr)
    seed = re.search(r"seed (0x[0-9a-f]+)", alone.stderr).group(1)
    replayed = run("replay", HANG, "--seed", seed, "--json")
    lines = [json.loads(line) for line in replayed.stdout.splitlines()]
    expect("replay --json prints the seed's line",
           [line["violated"] for line in lines if line["type"] == "seed"] == [["L5"]],
           replayed.stdout)
    shrunk = run("shrink", "--seed", seed, "--out", WORK / "hang.json", "--", HANG)
    expect("nothing to shrink, and why",
           shrunk.returncode == 77 and "does not end" in shrunk.stderr, shrunk.stderr)
    out = WORK / "hang"
    result = run("campaign", HANG, "--seeds", 1, "-q", "--out", out)
    expect("a campaign finds it", result.returncode == 0, result.stderr)
    bundle = next((out / "findings").rglob("repro.json")).parent
    again = run("replay", bundle)
    expect("the bundle replays", again.returncode == 1 and "same failure" in again.stderr,
           again.stderr)
    expect("bisect: the same signature", run("replay", "--bisect", bundle).returncode == 1)
    expect("nothing to explain or shrink: 77", run("explain", bundle).returncode == 77
           and run("shrink", bundle).returncode == 77)
    part = run("replay", bundle, "--log", "full", "--until", 20)
    expect("its first events can be printed",
           "stopped after event 20" in part.stderr and " 20 " in part.stdout, part.stderr)
    beyond = run("replay", bundle, "--until", 999_999)
    expect("a stop behind the hang is not reached", beyond.returncode == 1
           and "same failure" in beyond.stderr and "an earlier event" in beyond.stderr,
           beyond.stderr)
    pins = WORK / "hang-pins"
    run("regress", "--pin", bundle, "--pins", pins)
    found = run("regress", "--pins", pins)
    expect("pinned, it is found", found.returncode == 0 and "as planted" in found.stderr,
           found.stderr)
    pin = next(pins.rglob("*.repro.json"))
    text = pin.read_text()
    # A pin that does not know of the planted bug takes it for a failure of the clean broker.
    pin.write_text(re.sub(r'("mutant": *)"[^"]*"', r'\1""', text))
    back = run("regress", "--pins", pins)
    expect("a failure is back: 1", back.returncode == 1 and "IT IS BACK" in back.stderr,
           back.stderr)
    pin.write_text(text.replace("L5/hang.wall_limit/none", "R16/other/none"))
    other = run("regress", "--pins", pins)
    expect("a pin that fails in another way: 1", other.returncode == 1
           and "IN ANOTHER WAY" in other.stderr, other.stderr)


def test_hang_while_shrinking():
    """The broker hangs only in runs that the shrinker tries; a campaign would wait forever."""
    path = hanging_now_and_then()
    small = WORK / "hangs-shrunk.json"
    for seed in range(4, 60):  # about one in ten meets the hang
        ended = run("shrink", path, "--seed", seed, "--budget", 2, "--out", small)
        if ended.returncode == 6:
            break
    expect("it ends, and says why", ended.returncode == 6 and "shrinking stops" in ended.stderr,
           ended.stderr)
    expect("the result so far fails", '"verdict":"fail"' in run("run", small, "--json").stdout)


def test_hang_in_variations():
    """Branches and futures that hang are counted as such; the seed itself ends."""
    one = (hanging_now_and_then(), "--seed", 4)
    branches = run("replay", *one, "--branch-at", 10, "--seeds", 4, "--json")
    counts = json.loads(branches.stdout)
    expect("a branch that hangs breaks L5", counts["runs"] == counts["failed"] == 4
           and 0 < counts["first_broken"]["L5"] < 4, branches.stdout)
    futures = run("replay", *one, "--inevitable", "--seeds", 1, "--json")
    curve = json.loads(futures.stdout)
    expect("a future that hangs is left out", curve["finished"] and
           curve["unjudged"] == sum(point["runs"] == 0 for point in curve["points"]) > 0,
           futures.stdout)


def test_enumerate_ends():
    for base, options in (("small-log", ()), ("small-cluster", ("--cluster",))):
        path = WORK / f"{base}-hangs.json"
        path.write_text(json.dumps({
            "format": 1, "name": path.stem, "why": "A test.", "extends": base, "plant": [HANG],
            "run": {"wall_limit": "100ms"}, "expect": {"holds": None, "violates": "L5"}}))
        done = run("enumerate", path, *options, "--json")
        expect(f"{base}: the planted bug is found", done.returncode == 0 and
               json.loads(done.stdout)["findings"][0]["code"] == "L5", done.stderr)


def test_watch_outlives_hang():
    """Also if the hang is in the watching process itself, as that of a real bug is."""
    with subprocess.Popen([MUTANTS / f"brokersim-{HANG}", "replay", HANG, "--watch", "--seed",
                           "0xe220a8397b1dcdaf"], cwd=ROOT, stderr=subprocess.PIPE,
                          text=True) as watch:
        expect("it reports the hang, and waits",
               any("does not end" in line for line in watch.stderr) and
               any("waiting for the next build" in line for line in watch.stderr))
        watch.kill()


main([], [test_livelock, test_hang, test_hang_while_shrinking, test_hang_in_variations,
          test_enumerate_ends, test_watch_outlives_hang])
