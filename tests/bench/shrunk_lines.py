"""How long shrunk scenarios are: the first failing seed of a swarm, for bugs drawn by chance.

  shrunk_lines.py BROKERSIM [--bugs 30] [--draw N] [--swarm focus-swarm] [--seeds 200]

Skips a bug that these seeds do not find. Needs the ninja target `mutants`.
"""

import argparse
import json
import pathlib
import random
import statistics
import subprocess
import tempfile

TOP = pathlib.Path(__file__).resolve().parents[2]
READABLE_LINES = 25


def shrunk_lines(options, bug, folder):
    """None if no seed fails."""
    def call(*words):
        return subprocess.run([options.program, *map(str, words)], capture_output=True, text=True,
                              check=False).stdout

    planted = f"{options.swarm}@plant={bug}"
    played = call("run", planted, "--seeds", options.seeds, "--until-fail", "--json",
                  "--out", folder)
    failed = [line for line in map(json.loads, played.splitlines())
              if line.get("verdict") == "fail"]
    if not failed:
        return None
    small = folder / f"{bug}.json"
    call("shrink", planted, "--seed", failed[0]["seed"], "--budget", "20s", "--out", small)
    return small.read_text().count("\n") if small.exists() else None


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=pathlib.Path)
    parser.add_argument("--bugs", type=int, default=30)
    parser.add_argument("--draw", type=int, default=1)
    parser.add_argument("--swarm", default="focus-swarm")
    parser.add_argument("--seeds", type=int, default=200)
    options = parser.parse_args()
    bugs = sorted(path.stem for path in (TOP / "faults/mutants").glob("*.patch"))
    random.Random(options.draw).shuffle(bugs)
    counts = []
    with tempfile.TemporaryDirectory(prefix="brokersim-shrunk-") as folder:
        while bugs and len(counts) < options.bugs:
            bug = bugs.pop()
            if lines := shrunk_lines(options, bug, pathlib.Path(folder)):
                print(f"{bug:<42} {lines:>4} lines", flush=True)
                counts.append(lines)
    print(f"{sum(lines <= READABLE_LINES for lines in counts)} of {len(counts)} have at most "
          f"{READABLE_LINES} lines; median {statistics.median(counts)}, longest {max(counts)}")


if __name__ == "__main__":
    main()
