"""How well a campaign tells bugs apart: every planted bug in one and the same swarm.

  grouping.py BROKERSIM [--scenario quick-swarm] [--seeds 300] [--failures 30] [--jobs 2]
              [--seed N] [--keep FILE] [--read FILE]

Prints a line per bug with its first symptoms, then the figures for lists by signature, group,
symptom and bug, without the name of the plant. A bug gets a minute at most. --keep stores the
failures as JSON lines; --read takes them instead of running anything.
Needs the ninja targets `mutants` and `brokersim_bugs`.
"""

import argparse
import collections
import concurrent.futures
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import threading

TOP = pathlib.Path(__file__).resolve().parents[2]
INTERNAL_ERROR = 70


def scenario_text(folder, base, bug):
    """A scenario that plants one bug in the swarm."""
    return json.dumps({
        "format": 1, "name": "grouping", "why": "Measures signatures.",
        "extends": os.path.relpath(base, folder), "plant": [bug],
        "run": {"wall_limit": "2s"},
        "expect": {"holds": None, "violates": "safety", "sometimes": None}})


def failures_of(program, name, base, seeds, most):
    """The failing seeds of one bug that a minute shows: (name, [line of --json, ..]).

    seeds: the options of `run` that choose them.
    """
    patch = (TOP / "faults/mutants" / f"{name}.patch").read_text()
    bug = re.search(r"^# id: (\S+)", patch, flags=re.MULTILINE).group(1)
    with tempfile.TemporaryDirectory(prefix="brokersim-grouping-") as folder:
        scenario = pathlib.Path(folder) / "grouping.json"
        scenario.write_text(scenario_text(pathlib.Path(folder).resolve(), base, bug))
        with subprocess.Popen([program, "run", scenario, *seeds, "--json", "-q",
                               "--out", pathlib.Path(folder) / "out"], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as run:
            found = []
            patience = threading.Timer(60, run.kill)
            patience.start()
            for line in run.stdout:
                seed = json.loads(line)
                if seed.get("type") == "seed" and seed["verdict"] == "fail":
                    found.append(seed)
                if len(found) == most:
                    run.kill()
                    break
            patience.cancel()
    if run.returncode == INTERNAL_ERROR:
        raise RuntimeError(f"{name}: the harness failed after {len(found)} failures")
    return name, found


def without_plant(name):
    """A signature or a group without the name of the planted bug."""
    return name.split(":", 1)[-1]


def first_symptoms(seeds):
    return collections.Counter((seed["symptoms"] or [without_plant(seed["group"])])[0]
                               for seed in seeds)


def print_figures(program, found):
    """Lets the code of the campaigns list the failures."""
    lines = "".join(" ".join([bug, without_plant(seed["signature"]), *seed["symptoms"],
                              *("~" + name for name in seed["resembles"])]) + "\n"
                    for bug, seeds in found.items() for seed in seeds)
    sys.stdout.flush()
    subprocess.run([program.resolve().parents[1] / "tests/bench/brokersim_bugs"], input=lines,
                   text=True, check=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=pathlib.Path)
    parser.add_argument("--scenario", default="quick-swarm")
    parser.add_argument("--seeds", type=int, default=300)
    parser.add_argument("--failures", type=int, default=30)
    parser.add_argument("--seed", help="from which the seeds are derived")
    parser.add_argument("--jobs", type=int, default=2)
    parser.add_argument("--keep", type=pathlib.Path)
    parser.add_argument("--read", type=pathlib.Path)
    options = parser.parse_args()
    if options.read:
        found = collections.defaultdict(list)
        for line in options.read.read_text().splitlines():
            row = json.loads(line)
            found[row.pop("bug")].append(row)
    else:
        base = next((TOP / "scenarios/library").rglob(f"{options.scenario}.json"), None)
        programs = sorted((options.program.resolve().parent / "mutants").glob("brokersim-*"))
        if base is None or not programs:
            sys.exit("grouping: no such scenario, or the planted bugs are not built")
        seeds = ["--seeds", str(options.seeds), *(["--seed", options.seed] if options.seed else [])]
        with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
            found = dict(pool.map(
                lambda path: failures_of(path, path.name.removeprefix("brokersim-"), base,
                                         seeds, options.failures), programs))
    if options.keep:
        options.keep.write_text("".join(json.dumps({"bug": bug, **seed}) + "\n"
                                        for bug, seeds in found.items() for seed in seeds))
    for bug, seeds in sorted(found.items()):
        print(f"{bug:<42} {len(seeds):>3} failures  " + ", ".join(
            f"{symptom} {count}" for symptom, count in first_symptoms(seeds).most_common(3)))
    print("all bugs that failed:")
    print_figures(options.program, found)
    print(f"those with {options.failures} failures:")
    print_figures(options.program, {bug: seeds for bug, seeds in found.items()
                                    if len(seeds) >= options.failures})


if __name__ == "__main__":
    main()
