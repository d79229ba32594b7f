"""Tries small mistakes in the broker, and lists those that the scenarios do not find."""

import argparse
import collections
import contextlib
import dataclasses
import json
import os
import pathlib
import random
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
OUTCOMES = ("unreached", "same", "changed", "killed")  # a mutation gets the last that a trial had


@dataclasses.dataclass
class Mutation:
    id: int
    file: str
    line: int
    function: str
    change: str
    code: str
    outcome: str = OUTCOMES[0]
    trials: int = 0
    cause: str | None = None
    scenario: str | None = None  # with `seed`: the first run that had the outcome
    seed: str | None = None
    seconds: float | None = None  # with --runs: the processor time of the search up to that run

    def is_named(self, word):
        return word in (str(self.id), self.function) or f"/{word.strip('/')}/" in f"/{self.file}/"

    def count(self, outcome, scenario, seed, cause, cpu_ns):
        self.trials += 1
        if OUTCOMES.index(outcome) > OUTCOMES.index(self.outcome):
            self.outcome, self.scenario, self.seed = outcome, scenario, seed
            self.cause = None if cause == "pass" else cause
            self.seconds = int(cpu_ns) / 1e9 or None

    def __str__(self):
        run = f" ({self.trials} trials; {self.scenario} --seed {self.seed})" if self.trials else ""
        return (f"{self.file}:{self.line}: MUTATION={self.id} {self.change} `{self.code}`: "
                f"{self.outcome}{run}")


def positive(text):
    if int(text) < 1:
        raise ValueError(text)
    return int(text)


def scenario_file(name):
    found = (pathlib.Path(name), *(ROOT / "scenarios").rglob(f"{pathlib.Path(name).name}.json"))
    for path in found:
        if path.is_file():
            return path
    raise ValueError(name)


def run_list(name):
    if not pathlib.Path(name).is_file():
        raise ValueError(name)
    return pathlib.Path(name)


def command_line():
    parser = argparse.ArgumentParser(prog="./dev mutate", description=__doc__)
    parser.add_argument("build", type=pathlib.Path, help=argparse.SUPPRESS)
    parser.add_argument("names", nargs="*", metavar="NAME",
                        help="a folder, a file or a function of the broker, or the id of a "
                             "mutation (default: all)")
    parser.add_argument("--scenario", action="append", type=scenario_file,
                        help="a name or a file; repeatable (default: all swarms)")
    parser.add_argument("--seed", type=positive, default=1, help="selects the seeds (default: 1)")
    parser.add_argument("--seeds", type=positive, default=2000,
                        help="runs of the sound broker (default: 2000)")
    parser.add_argument("--runs", type=run_list, metavar="FILE",
                        help="play the runs that `brokersim search` has listed, instead of seeds")
    parser.add_argument("--trials", type=positive,
                        help="runs with each mutation, at most (default: 50; with --runs, all)")
    parser.add_argument("--sample", type=positive, metavar="COUNT",
                        help="try only so many of the mutations, drawn by --seed")
    parser.add_argument("--jobs", type=positive, default=len(os.sched_getaffinity(0)))
    parser.add_argument("--json", action="store_true", help="a line for every mutation")
    return parser


def arguments_of_search(options):
    if options.runs:
        runs = len(options.runs.read_bytes().splitlines())
        return [options.runs, -(-runs // options.trials) if options.trials else 1]
    scenarios = options.scenario or sorted((ROOT / "scenarios/library/swarm").glob("*.json"))
    return [options.seed, options.seeds, -(-options.seeds // (options.trials or 50)), *scenarios]


def search(options, mutations, unusable):
    """Counts the trials in `mutations`, and adds sound runs that do not pass to `unusable`. Each
    job plays all seeds, for its share of the mutations."""
    command = [options.build / "mutation_search", *arguments_of_search(options)]
    read_end, write_end = os.pipe()
    with contextlib.ExitStack() as stack:
        jobs = []
        for share in range(min(options.jobs, len(mutations))):
            job = stack.enter_context(subprocess.Popen(
                list(map(str, command)), stdin=subprocess.PIPE, stdout=write_end, text=True))
            stack.callback(job.kill)
            job.stdin.write(" ".join(map(str, list(mutations)[share::options.jobs])))
            job.stdin.close()
            jobs.append(job)
        os.close(write_end)
        for line in stack.enter_context(open(read_end)):
            number, *trial = line.split()
            if trial[0] == "sound":
                unusable.add(tuple(trial[1:4]))
            else:
                mutations[int(number)].count(*trial)
        return all(job.wait() == 0 for job in jobs)


def main():
    parser = command_line()
    options = parser.parse_intermixed_args()
    known = [Mutation(**row) for row in json.loads((options.build / "mutations.json").read_text())]
    for name in options.names:
        if not any(mutation.is_named(name) for mutation in known):
            parser.error(f"no mutation is in {name}")
    chosen = {mutation.id: mutation for mutation in known
              if not options.names or any(map(mutation.is_named, options.names))}
    if options.sample:
        drawn = random.Random(options.seed).sample(list(chosen), min(options.sample, len(chosen)))
        chosen = {number: chosen[number] for number in sorted(drawn)}
    print(f"trying {len(chosen)} mutations; Ctrl-C shows the results so far", file=sys.stderr)
    unusable = set()
    try:
        code = 0 if search(options, chosen, unusable) else 2
    except KeyboardInterrupt:
        code = 130
    if code != 0 and not any(mutation.trials for mutation in chosen.values()):
        return code
    for mutation in chosen.values():
        if options.json:
            print(json.dumps(dataclasses.asdict(mutation)))
        elif mutation.outcome != "killed":
            print(mutation)
    counts = collections.Counter(mutation.outcome for mutation in chosen.values())
    print(", ".join(f"{counts[name]} {name}" for name in reversed(OUTCOMES)), file=sys.stderr)
    if unusable:
        print(f"{len(unusable)} runs do not count: the sound broker does not pass", file=sys.stderr)
    failed = sorted(run for run in unusable if run[2] == "fail")
    for scenario, seed, _ in failed[:10]:
        print(f"it fails in {scenario} --seed {seed}", file=sys.stderr)
    return code or int(bool(failed))


if __name__ == "__main__":
    sys.exit(main())
