"""Measures the processor time until a search finds each bug of two sets: planted bugs, and
mutations. The search plays the broker without a bug, and its runs are then played with each bug."""

import argparse
import collections
import concurrent.futures
import json
import math
import os
import pathlib
import statistics
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
SETS = pathlib.Path(__file__).with_name("yardstick.json")


def command_line():
    parser = argparse.ArgumentParser(prog="./dev yardstick", description=__doc__)
    parser.add_argument("build", type=pathlib.Path, help=argparse.SUPPRESS)
    parser.add_argument("--search", choices=("random", "guided"), default="guided")
    parser.add_argument("--corpus", help="a campaign folder or a corpus for the guided search")
    parser.add_argument("--half", choices=("tuning", "report"), default="tuning",
                        help="tune with one half of each set, and report the other (default: "
                             "tuning)")
    parser.add_argument("--set", choices=("planted", "mutations"), help="default: both")
    parser.add_argument("--seconds", type=int, default=60, help="of each campaign (default: 60)")
    parser.add_argument("--campaigns", type=int, default=5)
    parser.add_argument("--jobs", type=int, default=len(os.sched_getaffinity(0)))
    parser.add_argument("--out", type=pathlib.Path, default=pathlib.Path("runs/yardstick"),
                        help="folder for the run lists and times.json (default: runs/yardstick)")
    parser.add_argument("--against", type=pathlib.Path, metavar="FOLDER",
                        help="compare with the times of an earlier measurement")
    return parser


def json_lines(*command):
    """Exit code 1 only says that a bug survived."""
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True)
    if done.returncode not in (0, 1):
        sys.exit(done.stderr)
    return [json.loads(line) for line in done.stdout.splitlines()]


def search(options, campaign):
    """Returns the file that lists the runs."""
    program = "brokersim-search" if options.search == "guided" else "brokersim"
    path = options.out / f"campaign-{campaign}.runs"
    # The halves have different seeds, too.
    seed = campaign + (1000 if options.half == "report" else 0)
    with path.open("w") as runs:
        subprocess.run([options.build / "sim" / program, "search", "--search", options.search,
                        "--budget", f"{options.seconds}s", "--seed", str(seed),
                        *([f"--corpus={options.corpus}"] if options.corpus else [])],
                       stdout=runs, check=True)
    return path


def mutation_ids(build):
    """The ids change with the sources, so a set names a mutation by its place and its text."""
    ids, seen = {}, collections.Counter()
    for row in json.loads((build / "tests/mutation/mutations.json").read_text()):
        name = f"{row['file'].removeprefix('broker_core/')} {row['function']}: " \
            f"{row['change']} {row['code'][:40]}"
        seen[name] += 1
        ids[name if seen[name] == 1 else f"{name} #{seen[name]}"] = row["id"]
    return ids


def time_mutations(options, names, lists, pool):
    ids = mutation_ids(options.build)
    for name in set(names) - set(ids):
        print(f"the broker no longer has this mutation: {name}", file=sys.stderr)
    names = [name for name in names if name in ids]

    def play(runs):
        rows = json_lines(sys.executable, ROOT / "tests/mutation/mutate.py",
                          options.build / "tests/mutation", "--json", "--jobs", 1, "--runs", runs,
                          *(ids[name] for name in names))
        return {row["id"]: row["seconds"] for row in rows if row["outcome"] == "killed"}

    campaigns = list(pool.map(play, lists))
    return {name: [killed.get(ids[name]) for killed in campaigns] for name in names}


def time_planted(options, names, lists, _pool):
    rows = json_lines(options.build / "sim/brokersim", "mutants", "run", "--json", "--jobs",
                      options.jobs, *(f"--runs={runs}" for runs in lists), *names)
    return {row["name"]: row["seconds"] for row in rows}


def median(times):
    """None: not found. It counts as longer than any time."""
    return statistics.median_high(math.inf if each is None else each for each in times)


def summary(times, seconds):
    """The geometric mean counts a miss as twice the budget."""
    every = [each for of_bug in times.values() for each in of_bug]
    middle = median(map(median, times.values()))
    mean = statistics.geometric_mean(2 * seconds if each is None else each for each in every)
    return (f"{len(times)} bugs, found in {len(every) - every.count(None)} of {len(every)} "
            f"campaigns; median {f'{middle:.1f}' if middle < math.inf else f'> {seconds}'} s, "
            f"geometric mean {mean:.1f} s")


def comparison(times, earlier, seconds):
    ratios = [min(median(times[name]), 2 * seconds) / min(median(earlier[name]), 2 * seconds)
              for name in times if name in earlier]
    return (f"{sum(ratio < 0.5 for ratio in ratios)} bugs take less than half the time, "
            f"{sum(ratio > 2 for ratio in ratios)} more than twice")


def main():
    options = command_line().parse_args()
    earlier = json.loads((options.against / "times.json").read_text()) if options.against else {}
    options.out.mkdir(parents=True, exist_ok=True)
    sets, times = json.loads(SETS.read_text()), {}
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        lists = list(pool.map(lambda each: search(options, each), range(options.campaigns)))
        for name, measure in (("mutations", time_mutations), ("planted", time_planted)):
            if options.set not in (None, name):
                continue
            times[name] = measure(options, sets[name][options.half], lists, pool)
            print(f"{name}: {summary(times[name], options.seconds)}", flush=True)
            if name in earlier:
                print(f"  {comparison(times[name], earlier[name], options.seconds)}")
    (options.out / "times.json").write_text(json.dumps(times, indent=1))


if __name__ == "__main__":
    main()
