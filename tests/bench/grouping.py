"""How well a campaign tells bugs apart: every planted bug in one and the same swarm.

  grouping.py BROKERSIM [--scenario quick-swarm] [--seeds 300] [--failures 30] [--jobs 2]
              [--seed N] [--patience 60] [--bugs NAME,..] [--keep FILE] [--read FILE]

A bug that fails too rarely in the swarm gets the rest of its failures from its own scenario. Each
of the two has --patience seconds at most. Prints a line per bug with its first symptoms, then the
figures for lists by signature, group, symptom and bug, without the name of the plant. --keep stores
the failures as JSON lines; --read takes them instead of running anything.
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
NOT_PLAYED = {2, 3, 5, 70, 75, 77}  # exit codes


def scenario_text(folder, base, bug):
    """A scenario that plants one bug in the swarm."""
    return json.dumps({
        "format": 1, "name": "grouping", "why": "Measures signatures.",
        "extends": os.path.relpath(base, folder), "plant": [bug],
        "run": {"wall_limit": "2s"},
        "expect": {"holds": None, "violates": "safety", "sometimes": None}})


def header_of(name, key):
    """A value in the header of a planted bug's patch."""
    patch = (TOP / "faults/mutants" / f"{name}.patch").read_text()
    return re.search(rf"^# {key}: (\S+)", patch, flags=re.MULTILINE).group(1)


def failures_in(scenario, program, most, options):
    """The --json lines of the first failing seeds of a scenario."""
    seeds = ["--seeds", str(options.seeds), *(["--seed", options.seed] if options.seed else [])]
    found = []
    with tempfile.TemporaryDirectory(prefix="brokersim-grouping-") as out, subprocess.Popen(
            [program, "run", scenario, *seeds, "--json", "-q", "--out", out], text=True,
            stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as run:
        patience = threading.Timer(options.patience, run.kill)
        patience.start()
        for line in run.stdout:
            seed = json.loads(line) if line.endswith("\n") else {}  # a kill can cut the last one
            if seed.get("type") == "seed" and seed["verdict"] == "fail":
                found.append(seed)
            if len(found) == most:
                run.kill()
                break
        patience.cancel()
    if run.returncode in NOT_PLAYED:
        raise RuntimeError(f"{program.name} run {scenario}: exit code {run.returncode}")
    return found


def failures_of(program, swarm, options):
    """(name, failures) of one bug. Each failure says whether the swarm found it."""
    name = program.name.removeprefix("brokersim-")
    with tempfile.TemporaryDirectory(prefix="brokersim-grouping-") as folder:
        scenario = pathlib.Path(folder).resolve() / "grouping.json"
        scenario.write_text(scenario_text(scenario.parent, swarm, header_of(name, "id")))
        found = [{**seed, "in_swarm": True}
                 for seed in failures_in(scenario, program, options.failures, options)]
    if len(found) < options.failures:
        own = TOP / "scenarios/library" / header_of(name, "scenario")
        found += [{**seed, "in_swarm": False}
                  for seed in failures_in(own, program, options.failures - len(found), options)]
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
    parser.add_argument("--patience", type=float, default=60)
    parser.add_argument("--bugs", type=lambda names: names.split(","), help="only these")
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
        if options.bugs:
            programs = [path for path in programs
                        if path.name.removeprefix("brokersim-") in options.bugs]
        if base is None or not programs:
            sys.exit("grouping: no such scenario, or the planted bugs are not built")
        with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
            found = dict(pool.map(lambda path: failures_of(path, base, options), programs))
    if options.keep:
        options.keep.write_text("".join(json.dumps({"bug": bug, **seed}) + "\n"
                                        for bug, seeds in found.items() for seed in seeds))
    in_swarm = {bug: [seed for seed in seeds if seed["in_swarm"]] for bug, seeds in found.items()}
    for bug, seeds in sorted(found.items()):
        print(f"{bug:<42} {len(seeds):>3} failures, {len(in_swarm[bug]):>3} in the swarm  " +
              ", ".join(f"{symptom} {count}"
                        for symptom, count in first_symptoms(seeds).most_common(3)))
    print(f"bugs with {options.failures} failures in the swarm:")
    print_figures(options.program, {bug: seeds for bug, seeds in in_swarm.items()
                                    if len(seeds) >= options.failures})
    print("bugs with any failure in the swarm:")
    print_figures(options.program, in_swarm)
    print("all bugs, with the failures of their own scenarios:")
    print_figures(options.program, found)


if __name__ == "__main__":
    main()
