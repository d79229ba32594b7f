"""Calls of brokersim, scenarios and readers of campaigns that the tests of this folder share."""

import json
import os
import re
import shlex
import subprocess
import time
from pathlib import Path

from environment import BROKERSIM, ROOT

# A folder of scenarios that run in a millisecond or two, for tests of the campaign machinery.
SMALL = Path(__file__).resolve().with_name("small")
SEEDS = 1000  # in a campaign that takes a second or two
SHOWN_CHARACTERS = 1500  # of each stream of a call, when a test fails


def stuck_scenario(folder):
    """A scenario that fails with the sound broker: it has no time to settle."""
    path = folder / "no-time-to-settle.json"
    path.write_text(json.dumps({
        "format": 1, "name": path.stem, "why": "A test.",
        "cluster": {"brokers": 3, "topics": [{"name": "orders", "partitions": 1}]},
        "workload": {"messages": 20, "rate": "20/s"},
        "faults": {"script": [{"id": "power", "at": "500ms", "do": "crash", "target": "all",
                               "args": {"kind": "power"}}]},
        "run": {"virtual_time": "2s", "settle": "20ms"},
        "expect": {"holds": ["safety", "liveness"]}}))
    return path


def impatient_scenario(folder):
    """Fails with the sound broker in another way: an election takes longer than it allows."""
    path = folder / "impatient.json"
    path.write_text(json.dumps({
        "format": 1, "name": path.stem, "why": "A test.",
        "cluster": {"brokers": 3, "topics": [{"name": "orders", "partitions": 1}]},
        "workload": {"messages": 20, "rate": "20/s"},
        "faults": {"script": [{"id": "gone", "at": "500ms", "do": "crash",
                               "target": "leader(orders/0)", "for": "1s"}]},
        "run": {"virtual_time": "2s"},
        "expect": {"holds": ["safety", "liveness"], "max_ack_gap": "60ms"}}))
    return path


def run(*arguments, cwd=ROOT, timeout=1500, **options):
    """Runs brokersim, and prints the call with its output; pytest shows that if the test fails."""
    words = [str(word) for word in arguments]
    done = subprocess.run([BROKERSIM, *words], cwd=cwd, capture_output=True, text=True,
                          timeout=timeout, **options)
    print(f"$ brokersim {shlex.join(words)}: exit {done.returncode}")
    print(done.stdout[-SHOWN_CHARACTERS:], done.stderr[-SHOWN_CHARACTERS:], sep="", end="")
    return done


def call(*arguments, **variables):
    """Exit code, stdout and stderr of a run with further environment variables."""
    done = run(*arguments, timeout=300, env={**os.environ, **variables})
    return done.returncode, done.stdout, done.stderr


def campaign(out, *arguments, scenarios=(SMALL,), **options):
    return run("campaign", *scenarios, "-q", "--out", out, "--no-canaries", *arguments, **options)


def pasted(line, **options):
    """Runs a line of output as a shell would, but with this build, whatever commit it asks for."""
    command = re.fullmatch(r"\s*(git switch --detach [0-9a-f]{12} && )?\./dev run (.*)", line)
    return run(*shlex.split(command.group(2)), **options)


def summary(folder):
    return json.loads((Path(folder) / "summary.json").read_text())


def merged(folder):
    return (Path(folder) / "merged.jsonl").read_text()


def wait_for_a_chunk(process, folder):
    """Waits until a campaign has written one more chunk, or has ended."""
    def chunks():
        return sum(path.read_bytes().count(b'"type":"chunk"')
                   for path in folder.glob("shard-*.jsonl"))

    before = chunks()
    while process.poll() is None and chunks() == before:
        time.sleep(0.02)


def whole(folder):
    """The results of a campaign that nothing disturbed. It runs once in each folder."""
    out = folder / "whole"
    if not out.exists():
        done = campaign(out, "--seeds", SEEDS, "--seed", 5, "-j", 2)
        assert done.returncode == 0, "a clean campaign is green"
    return out
