"""Whether a known bug stays known, and whether it hides another one.

  known_bugs.py BROKERSIM_REGRESSED [--bugs 30] [--draw N] [--swarm focus-swarm] [--seeds 400]
                [--jobs 2] [--keep FOLDER]

Draws planted bugs by chance, and plays three nights for each in a build that takes its broker for
clean. The first night's entries become the known findings; a bug that this night misses is skipped.
The second night has other seeds, and should be green. The third has the next of these bugs from
another source file as well. It should stay red with the entries of either bug alone, and with each
entry that it offers itself. If it is green and one of its bugs alone fails none of its seeds, it is
played again with other seeds. Needs the ninja target `brokersim-regressed`.
"""

import argparse
import concurrent.futures
import json
import os
import pathlib
import random
import re
import subprocess
import tempfile

TOP = pathlib.Path(__file__).resolve().parents[2]
MISSED_MAX = 5


def source_of(bug):
    return re.search(r"^--- a/(\S+)", (TOP / f"faults/mutants/{bug}.patch").read_text(), re.M)[1]


def red_bugs(options, folder, known=()):
    """The bugs of a night that these entries do not tolerate, as its summary.json lists them."""
    known_file = folder.with_name(folder.name + ".json")
    known_file.write_text(json.dumps(list(known)))
    subprocess.run([options.program, "merge", folder, "--known", known_file], capture_output=True,
                   check=False)
    return json.loads((folder / "summary.json").read_text())["bugs"]


def night(options, name, seed, bugs):
    """Plays a campaign, unless --keep has it already, and returns its folder."""
    folder = options.keep / f"{bugs[0]}-{name}"
    if not (folder / "summary.json").exists():
        subprocess.run(
            [options.program, "campaign", options.swarm, "--seeds", str(options.seeds), "--seed",
             str(3 * options.draw + seed), "--no-canaries", "-j", "1", "--findings-budget", "1ms",
             "--out", folder],
            env=os.environ | {"BROKERSIM_REGRESSIONS": ",".join(bugs)}, capture_output=True,
            check=False)
    return folder


def first_nights(options, pool):
    """(entries by bug, the number of bugs that were skipped)"""
    left = sorted(path.stem for path in (TOP / "faults/mutants").glob("*.patch"))
    random.Random(options.draw).shuffle(left)
    entries = {}
    skipped = 0
    while left and (missing := options.bugs - len(entries)):
        drawn, left = left[:missing], left[missing:]
        nights = pool.map(lambda bug: red_bugs(options, night(options, "first", 0, [bug])), drawn)
        for bug, found in zip(drawn, nights):
            skipped += not found
            if found:
                entries[bug] = [one["known_entry"] for one in found]
    return entries, skipped


def stays_red(options, pair, entries):
    """(whether the night with both bugs is red, the nights before it in which one did not occur)"""
    for missed in range(MISSED_MAX):
        seed = 2 + 1000 * missed
        third = night(options, f"third-{missed}", seed, pair)
        offered = [[one["known_entry"]] for one in red_bugs(options, third)]
        if all(red_bugs(options, third, known) for known in (*map(entries.get, pair), *offered)):
            return True, missed
        if all(red_bugs(options, night(options, f"without-{other}-{missed}", seed, [bug]))
               for bug, other in (pair, pair[::-1])):
            return False, missed
    return False, MISSED_MAX


def later_nights(options, bug, entries):
    """(whether the second night is green, whether the third is red, the nights played again)"""
    order = list(entries)
    after = order[order.index(bug):] + order
    other = next(one for one in after if source_of(one) != source_of(bug))
    alone = red_bugs(options, night(options, "second", 1, [bug]), entries[bug])
    beside, missed = stays_red(options, [bug, other], entries)
    print(f"{bug:<42} {len(entries[bug])} entries; alone {'RED' if alone else 'green'}; "
          f"with {other} {'red' if beside else 'GREEN'}"
          + (f" in night {missed + 1}" if missed else ""), flush=True)
    return not alone, beside, missed


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=pathlib.Path)
    parser.add_argument("--bugs", type=int, default=30)
    parser.add_argument("--draw", type=int, default=1, help="decides the bugs and the seeds")
    parser.add_argument("--swarm", default="focus-swarm")
    parser.add_argument("--seeds", type=int, default=400)
    parser.add_argument("--jobs", type=int, default=2)
    parser.add_argument("--keep", type=pathlib.Path, help="folder for the campaigns")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="brokersim-known-") as scratch, \
            concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        options.keep = options.keep or pathlib.Path(scratch)
        options.keep.mkdir(parents=True, exist_ok=True)
        entries, skipped = first_nights(options, pool)
        green, red, missed = zip(*pool.map(lambda bug: later_nights(options, bug, entries),
                                           entries))
    print(f"{len(entries)} bugs ({skipped} more were not found), "
          f"{sum(map(len, entries.values())) / len(entries):.2f} entries each: "
          f"{sum(green)} second nights are green, {sum(red)} third nights are red "
          f"({sum(missed)} were played again)")


if __name__ == "__main__":
    main()
