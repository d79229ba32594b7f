"""How well `./dev locate` finds bugs: the rank of the function that each planted bug changes.

  locating.py BROKERSIM [--scenario FILE] [--seeds 150] [--jobs 2] [BUG..]

BROKERSIM is that of the locate preset, with its planted bugs (ninja target `mutants`). Prints a
line per bug, then the median rank and the share among the first five. Bugs that no seed shows, or
that hang, are left out.
"""

import argparse
import concurrent.futures
import difflib
import json
import pathlib
import re
import statistics
import subprocess
import tempfile

import grouping

TOP = pathlib.Path(__file__).resolve().parents[2]
NOT_RANKED = 10_000


def changed_lines(build, name):
    """(file, lines): what a planted bug changes, by the numbers of the changed file."""
    patch = (TOP / "faults/mutants" / f"{name}.patch").read_text()
    file = re.search(r"^--- a/(\S+)", patch, flags=re.MULTILINE).group(1)
    clean = (TOP / file).read_text().splitlines()
    planted = (build / "faults/mutants" / name / file).read_text().splitlines()[1:]
    lines = set()
    for kind, _, _, first, last in difflib.SequenceMatcher(None, clean, planted,
                                                           autojunk=False).get_opcodes():
        if kind != "equal":
            lines.update(range(first + 1, max(last, first + 1) + 1))
    return file, lines, planted


def function_around(text, line):
    """The last definition that begins at the margin before a line."""
    for number in range(min(line, len(text)) - 1, -1, -1):
        if re.match(r"[A-Za-z].*\(", text[number]) and not text[number].endswith(";"):
            return re.search(r"([\w~]+)\(", text[number]).group(1)
    return ""


def rank(brokersim, base, seeds, name):
    """(name, rank, functions ranked); the rank is None if no seed fails."""
    file, lines, text = changed_lines(brokersim.parent.parent, name)
    wanted = {function_around(text, line) for line in lines}
    with tempfile.TemporaryDirectory(prefix="brokersim-locating-") as folder:
        scenario = grouping.write_scenario(pathlib.Path(folder).resolve(), base, name)
        ended = subprocess.run(
            [brokersim, "locate", scenario, "--seeds", str(seeds), "--top", str(NOT_RANKED),
             "--json"],
            cwd=TOP, capture_output=True, text=True, check=False)
    if ended.returncode not in (0, 1, 5):  # 1: a step of the broker does not end
        raise RuntimeError(f"{name}: exit code {ended.returncode}: {ended.stderr}")
    if ended.returncode != 0:
        return name, None, 0
    functions = json.loads(ended.stdout)["functions"]
    for place, each in enumerate(functions, 1):
        if each["file"] == file and each["function"].split("::")[-1] in wanted:
            return name, place, len(functions)
    return name, NOT_RANKED, len(functions)


def main():
    words = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    words.add_argument("brokersim", type=pathlib.Path)
    words.add_argument("bugs", nargs="*", help="default: all")
    words.add_argument("--scenario", type=pathlib.Path,
                       default=TOP / "scenarios/library/swarm/quick-swarm.json")
    words.add_argument("--seeds", type=int, default=150)
    words.add_argument("--jobs", type=int, default=2)
    options = words.parse_args()
    names = options.bugs or [path.name.removeprefix("brokersim-") for path in sorted(
        (options.brokersim.resolve().parent / "mutants").glob("brokersim-*"))]
    ranks = []
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        for name, place, of in pool.map(
                lambda name: rank(options.brokersim.resolve(), options.scenario, options.seeds,
                                  name), names):
            print(f"{name:<44} {'no failure' if place is None else f'{place} of {of}'}",
                  flush=True)
            if place is not None:
                ranks.append(place)
    print(f"{len(ranks)} bugs: median rank {statistics.median(ranks):.0f}; first for "
          f"{sum(place == 1 for place in ranks)}, among the first five for "
          f"{sum(place <= 5 for place in ranks)}, the first ten for "
          f"{sum(place <= 10 for place in ranks)}")


if __name__ == "__main__":
    main()
