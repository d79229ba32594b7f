"""What the tests of campaigns and findings share: calls of the command, and what they expect.

usage of each of them: FILE.py BROKERSIM SOURCE_DIR [--planted | TEST...]
--planted: only the tests of planted bugs, which are left out otherwise.
"""

import functools
import json
import os
import re
import resource
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

EXE, ROOT = sys.argv[1], sys.argv[2]
MUTANTS = Path(EXE).parent / "mutants"
WORK = Path(tempfile.mkdtemp(prefix="brokersim-"))
failures = []


def small_scenarios():
    """A folder of scenarios that run in a millisecond or two, for campaigns about campaigns."""
    folder = WORK / "small"
    folder.mkdir()
    library = os.path.relpath(Path(ROOT) / "scenarios/library/base", folder)
    for name, base, faults in (
            ("small-alone", "base-one-broker", {}),
            ("small-crash", "base-one-broker", {"random": {"crash": {
                "every": "400ms", "for": "50ms", "target": "one"}}}),
            ("small-drop", "base-three-brokers", {"random": {"drop": {"probability": 0.01}}}),
            ("small-stop", "base-one-broker", {"script": [{
                "id": "stop", "at": "300ms", "do": "shutdown", "target": "n1", "for": "100ms"}]})):
        (folder / f"{name}.json").write_text(json.dumps({
            "format": 1, "name": name, "why": "A test.", "extends": f"{library}/{base}.json",
            "workload": {"messages": 20}, "faults": faults, "run": {"virtual_time": "1s"}}))
    return folder


SMALL = [small_scenarios()]


def stuck_scenario():
    """A scenario that fails with the sound broker: it has no time to settle."""
    path = WORK / "no-time-to-settle.json"
    path.write_text(json.dumps({
        "format": 1, "name": path.stem, "why": "A test.",
        "cluster": {"brokers": 3, "topics": [{"name": "orders", "partitions": 1}]},
        "workload": {"messages": 20, "rate": "20/s"},
        "faults": {"script": [{"id": "power", "at": "500ms", "do": "crash", "target": "all",
                               "args": {"kind": "power"}}]},
        "run": {"virtual_time": "2s", "settle": "20ms"},
        "expect": {"holds": ["safety", "liveness"]}}))
    return path


def run(*arguments, **options):
    return subprocess.run([EXE, *map(str, arguments)], cwd=ROOT, capture_output=True, text=True,
                          timeout=1500, **options)


def campaign(out, *arguments, scenarios=SMALL, **options):
    return run("campaign", *scenarios, "-q", "--out", out, "--no-canaries", *arguments, **options)


def expect(what, condition, detail=""):
    if not condition:
        failures.append(what)
        print(f"FAILED: {what}\n{detail}")


def pasted(line):
    """Runs a line of output as a shell would, but with this build, whatever commit it asks for."""
    command = re.fullmatch(r"\s*(git switch --detach [0-9a-f]{12} && )?\./dev run (.*)", line)
    return run(*shlex.split(command.group(2)))


def summary(folder):
    return json.loads((Path(folder) / "summary.json").read_text())


SEEDS = 1000  # in a campaign that takes a second or two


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


@functools.cache
def whole():
    """A campaign that nothing disturbed, and the seconds it took."""
    out = WORK / "whole"
    began = time.time()
    done = campaign(out, "--seeds", SEEDS, "--seed", 5, "-j", 2)
    expect("a clean campaign is green", done.returncode == 0, done.stderr)
    return out, time.time() - began


def processor_seconds():
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def main(tests, of_planted_bugs):
    """Runs the tests that the command line asks for, and exits; with 77 if nothing is built."""
    listed = {test.__name__ for test in tests + of_planted_bugs}
    unlisted = [name for name in vars(sys.modules["__main__"])
                if name.startswith("test_") and name not in listed]
    expect("every test of the file is listed", not unlisted, " ".join(unlisted))
    wanted = sys.argv[3:]
    if wanted == ["--planted"]:
        tests = of_planted_bugs if MUTANTS.is_dir() and any(MUTANTS.iterdir()) else []
    elif wanted:
        tests = [test for test in tests + of_planted_bugs
                 if test.__name__.removeprefix("test_") in wanted]
    try:
        for test in tests:
            began, worked = time.time(), processor_seconds()
            test()
            print(f"{test.__name__}: {time.time() - began:.1f} s, "
                  f"{processor_seconds() - worked:.1f} s of processors", flush=True)
    finally:
        shutil.rmtree(WORK, ignore_errors=True)
    sys.exit(1 if failures else 0 if tests else 77)
