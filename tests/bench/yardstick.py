"""Counts the hits per processor second that a search scores on three sets of bugs: hard planted
bugs, mutations, and the defects of libraft.

The search plays the broker without a bug, and lists its runs with their processor time. The list is
cut into slices, and each bug plays each slice up to its first failure there. The hits of a bug,
divided by the time that it has played, are its rate."""

import argparse
import bisect
import collections
import concurrent.futures
import dataclasses
import json
import os
import pathlib
import shutil
import statistics
import subprocess
import sys
from collections.abc import Callable, Iterable
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parents[2]
SETS = pathlib.Path(__file__).with_name("yardstick.json")
SLICE_SECONDS = 2  # short enough that a hard bug seldom fails twice in one


@dataclasses.dataclass
class Slice:
    path: pathlib.Path
    begin: float  # processor seconds of the search
    end: float


@dataclasses.dataclass
class Score:
    seconds: float = 0
    hits: int = 0
    runs: list[str] = dataclasses.field(default_factory=list)  # "SEED SCENARIO" of each hit

    @property
    def rate(self) -> float:
        """Half a hit is added, so that a bug without any has a rate, too."""
        return (self.hits + 0.5) / self.seconds


Scores = dict[str, Score]


def command_line() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="./dev yardstick", description=__doc__)
    parser.add_argument("build", type=pathlib.Path, help=argparse.SUPPRESS)
    parser.add_argument("--half", choices=("tuning", "report"), default="tuning",
                        help="tune with one half of each set, and report the other (default: "
                             "tuning)")
    parser.add_argument("--set", action="append", choices=("planted", "mutations", "libraft"),
                        help="repeatable (default: all)")
    parser.add_argument("--seconds", type=int, default=60, help="of the search (default: 60)")
    parser.add_argument("--seed", type=int, default=0, help="of the search (default: 0)")
    parser.add_argument("--jobs", type=int, default=len(os.sched_getaffinity(0)))
    parser.add_argument("--out", type=pathlib.Path, default=pathlib.Path("runs/yardstick"),
                        help="folder for the run lists and hits.json (default: runs/yardstick)")
    parser.add_argument("--against", type=pathlib.Path, metavar="FOLDER",
                        help="compare with an earlier measurement of the same length")
    return parser


def json_lines(*command: object) -> list[Any]:
    """Exit code 1 only says that a bug survived."""
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True)
    if done.returncode not in (0, 1):
        sys.exit(done.stderr)
    return [json.loads(line) for line in done.stdout.splitlines()]


def seed_of(options: argparse.Namespace) -> int:
    """The halves have different seeds, too."""
    return 2 * int(options.seed) + (options.half == "report")


class Search:
    """The runs of one search, in slices."""

    def __init__(self, options: argparse.Namespace):
        lines = subprocess.run(
            [options.build / "sim/brokersim", "search", "--budget", f"{options.seconds}s", "--seed",
             str(seed_of(options))],
            stdout=subprocess.PIPE, text=True, check=True).stdout.splitlines()
        self.ends = [int(line.split()[0]) / 1e9 for line in lines]
        self.runs = [line.split(maxsplit=1)[1] for line in lines]
        self.slices: list[Slice] = []
        first = 0
        while first < len(lines):
            begin = self.ends[first - 1] if first else 0
            end = min(bisect.bisect_left(self.ends, begin + SLICE_SECONDS) + 1, len(lines))
            path = options.out / f"slice-{len(self.slices)}.runs"
            path.write_text("".join(f"{line}\n" for line in lines[first:end]))
            self.slices.append(Slice(path, begin, self.ends[end - 1]))
            first = end

    def score(self, hits: Iterable[float | None]) -> Score:
        """hits: for each slice, the time of the search at its first hit."""
        score = Score()
        for part, hit in zip(self.slices, hits, strict=True):
            score.seconds += (hit or part.end) - part.begin
            if hit is not None:
                score.hits += 1
                score.runs.append(self.runs[bisect.bisect_left(self.ends, hit - 1e-6)])
        return score


def mutation_ids(build: pathlib.Path) -> dict[str, int]:
    """The ids change with the sources, so a set names a mutation by its place and its text."""
    ids = {}
    seen = collections.Counter[str]()
    for row in json.loads((build / "tests/mutation/mutations.json").read_text()):
        name = f"{row['file'].removeprefix('broker_core/')} {row['function']}: " \
            f"{row['change']} {row['code'][:40]}"
        seen[name] += 1
        ids[name if seen[name] == 1 else f"{name} #{seen[name]}"] = row["id"]
    return ids


def score_mutations(options: argparse.Namespace, names: list[str], search: Search) -> Scores:
    ids = mutation_ids(options.build)
    for name in sorted(set(names) - set(ids)):
        print(f"the broker no longer has this mutation: {name}", file=sys.stderr)
    names = [name for name in names if name in ids]

    def play(part: Slice) -> dict[int, float]:
        rows = json_lines(sys.executable, ROOT / "tests/mutation/mutate.py",
                          options.build / "tests/mutation", "--json", "--jobs", 1, "--runs",
                          part.path, *(ids[name] for name in names))
        return {row["id"]: row["seconds"] for row in rows if row["outcome"] == "killed"}

    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        killed = list(pool.map(play, search.slices))
    return {name: search.score(one.get(ids[name]) for one in killed) for name in names}


def score_planted(options: argparse.Namespace, names: list[str], search: Search) -> Scores:
    rows = json_lines(options.build / "sim/brokersim", "mutants", "run", "--json", "--jobs",
                      options.jobs, *(f"--runs={part.path}" for part in search.slices), *names)
    return {row["name"]: search.score(row["seconds"]) for row in rows}


def score_libraft(options: argparse.Namespace, names: list[str]) -> Scores:
    """The library has all its defects at once, so one campaign counts the hits of each."""
    out = options.out / "libraft"
    shutil.rmtree(out, ignore_errors=True)
    subprocess.run([options.build / "sim/brokersim", "campaign", "libraft-swarm", "-q", "-j", "1",
                    "--budget", f"{options.seconds}s", "--seed", str(seed_of(options)),
                    "--out", out, "--known", ROOT / "sim/systems/libraft/known-findings.json",
                    "--no-canaries", "--findings-budget", "1s"], capture_output=True)
    summary = json.loads((out / "summary.json").read_text())
    hits = {bug["bug"]: bug["seeds"] for bug in summary["known_bugs"]}
    return {name: Score(summary["cpu_ns"] / 1e9, hits.get(name, 0)) for name in names}


def means(values: list[float], text: Callable[[float], str]) -> str:
    worst = sorted(values)[:-(-len(values) // 10)]
    return (f"geometric mean {text(statistics.geometric_mean(values))}, "
            f"of the worst tenth {text(statistics.geometric_mean(worst))}")


def report(name: str, scores: Scores, earlier: Scores) -> None:
    print(f"{name}: {len(scores)} bugs, {sum(one.hits for one in scores.values())} hits, "
          f"{sum(one.hits == 0 for one in scores.values())} bugs without any; hits per second: "
          f"{means([one.rate for one in scores.values()], '{:.4f}'.format)}", flush=True)
    if ratios := [one.rate / earlier[bug].rate for bug, one in scores.items() if bug in earlier]:
        print(f"  against the earlier rates: {means(ratios, '{:.2f}'.format)}", flush=True)


def main() -> None:
    options = command_line().parse_args()
    earlier = json.loads((options.against / "hits.json").read_text()) if options.against else {}
    options.out.mkdir(parents=True, exist_ok=True)
    sets = json.loads(SETS.read_text())
    search = None
    scores = {}
    for name in options.set or sets:
        bugs = sets[name][options.half]
        if name == "libraft":
            scores[name] = score_libraft(options, bugs)
        else:
            search = search or Search(options)
            scores[name] = (score_planted if name == "planted" else score_mutations)(
                options, bugs, search)
        report(name, scores[name],
               {bug: Score(**one) for bug, one in earlier.get(name, {}).items()})
        (options.out / "hits.json").write_text(
            json.dumps(scores, indent=1, default=dataclasses.asdict))


if __name__ == "__main__":
    main()
