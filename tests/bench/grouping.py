"""How well a campaign tells bugs apart: every planted bug in one and the same mix of swarms.

  grouping.py BROKERSIM [--swarms quick-swarm,..] [--failures 30] [--seed N] [--patience 300]
              [--jobs 2] [--bugs NAME,..] [--keep FILE] [--read FILE]

The swarms take turns with equal numbers of seeds, until the bug has its failures or --patience
seconds are over. Once it has three, the swarms that found none in 32 seeds or more drop out. Prints
a line per bug with its first symptoms, then the figures for lists by signature, group, symptom and
bug, without the name of the plant. --keep stores the failures as JSON lines; --read takes them
instead of running anything. Needs the ninja targets `mutants` and `brokersim_bugs`.
"""

import argparse
import collections
import concurrent.futures
import json
import math
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import time

TOP = pathlib.Path(__file__).resolve().parents[2]
NOT_PLAYED = {2, 3, 5, 70, 75, 77}  # exit codes
SWARMS = "quick election membership old-leader producer reading recovery snapshot".split()
TURN_MIN, TURN_MAX = 4, 64  # seeds
DROP_AFTER_FAILURES, DROP_AFTER_SEEDS = 3, 32


def write_scenario(folder, swarm, bug):
    """Writes a scenario that plants one bug in a swarm, and returns its path."""
    path = folder / swarm.name
    path.write_text(json.dumps({
        "format": 1, "name": swarm.stem, "why": "Measures signatures.",
        "extends": os.path.relpath(swarm, folder), "plant": [bug],
        "run": {"wall_limit": "2s"},
        "expect": {"holds": None, "violates": "safety", "sometimes": None}}))
    return path


def id_of(name):
    """The id in the header of a planted bug's patch."""
    patch = (TOP / "faults/mutants" / f"{name}.patch").read_text()
    return re.search(r"^# id: (\S+)", patch, flags=re.MULTILINE).group(1)


def take_turn(program, scenario, seed, seeds):
    """(place in the turn, --json line) of each failing seed."""
    run = subprocess.run([program, "run", scenario, "--seed", str(seed), "--seeds", str(seeds),
                          "--json", "-q", "--out", scenario.parent / "out"],
                         text=True, capture_output=True, check=False)
    if run.returncode in NOT_PLAYED:
        raise RuntimeError(f"{program.name} run {scenario.stem}: exit code {run.returncode}")
    played = [line for line in map(json.loads, run.stdout.splitlines()) if line["type"] == "seed"]
    return [(place, {**line, "swarm": scenario.stem})
            for place, line in enumerate(played) if line["verdict"] == "fail"]


def failures_of(program, swarms, options):
    """(name, the first failures) of one bug. Each has its swarm, and the seeds played by then."""
    name = program.name.removeprefix("brokersim-")
    found = []
    each = 0  # seeds of every swarm that is left
    played = 0
    end = time.monotonic() + options.patience
    with tempfile.TemporaryDirectory(prefix="brokersim-grouping-") as folder:
        left = [write_scenario(pathlib.Path(folder).resolve(), swarm, id_of(name))
                for swarm in swarms]
        while len(found) < options.failures and time.monotonic() < end:
            needed = math.ceil((options.failures - len(found)) * each / max(len(found), 1))
            seeds = max(TURN_MIN, min(needed, each, TURN_MAX))
            failed = [failure for scenario in left
                      for failure in take_turn(program, scenario, options.seed + each, seeds)]
            each += seeds
            played += seeds * len(left)
            found += [{**line, "played": played}
                      for _, line in sorted(failed, key=lambda failure: failure[0])]
            if len(found) >= DROP_AFTER_FAILURES and each >= DROP_AFTER_SEEDS:
                left = [scenario for scenario in left
                        if any(line["swarm"] == scenario.stem for line in found)]
    return name, found[:options.failures]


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
    parser.add_argument("--swarms", type=lambda names: names.split(","),
                        default=[f"{name}-swarm" for name in SWARMS])
    parser.add_argument("--failures", type=int, default=30)
    parser.add_argument("--seed", type=lambda text: int(text, 0), default=0,
                        help="from which the seeds are derived")
    parser.add_argument("--patience", type=float, default=300)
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
        swarms = [next((TOP / "scenarios/library").rglob(f"{name}.json"), None)
                  for name in options.swarms]
        programs = sorted((options.program.resolve().parent / "mutants").glob("brokersim-*"))
        if options.bugs:
            programs = [path for path in programs
                        if path.name.removeprefix("brokersim-") in options.bugs]
        if None in swarms or not programs:
            sys.exit("grouping: no such scenario, or the planted bugs are not built")
        with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
            found = dict(pool.map(lambda path: failures_of(path, swarms, options), programs))
    if options.keep:
        options.keep.write_text("".join(json.dumps({"bug": bug, **seed}) + "\n"
                                        for bug, seeds in found.items() for seed in seeds))
    for bug, seeds in sorted(found.items()):
        print(f"{bug:<42} {len(seeds):>3} failures in {seeds[-1]['played'] if seeds else '-':>5} "
              "seeds  " + ", ".join(f"{symptom} {count}"
                                    for symptom, count in first_symptoms(seeds).most_common(3)))
    short = [bug for bug, seeds in found.items() if len(seeds) < options.failures]
    print(f"bugs with fewer than {options.failures} failures: {', '.join(short) or 'none'}")
    print_figures(options.program, found)


if __name__ == "__main__":
    main()
