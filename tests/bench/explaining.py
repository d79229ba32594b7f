"""How often the chain of causes names the file and the function of a planted bug.

  explaining.py BROKERSIM [ARGUMENTS of `mutants run`]

Explains the first failure of each bug, and prints one JSON line.
"""

import concurrent.futures
import json
import pathlib
import re
import shlex
import statistics
import subprocess
import sys

TOP = pathlib.Path(__file__).resolve().parents[2]


def output_of(*command):
    return subprocess.run(command, cwd=TOP, capture_output=True, text=True).stdout


def place_of(bug):
    """The patched file, and the lines of its first patched function."""
    patch = (TOP / f"faults/mutants/{bug}.patch").read_text()
    path = patch.partition("\n--- a/")[2].split()[0]
    start, hunk = re.search(r"^@@ -(\d+).*?\n(.*)", patch, re.M | re.S).groups()
    changed = int(start) + next(i for i, line in enumerate(hunk.splitlines()) if line[:1] in "+-")
    ends = [number for number, line in enumerate((TOP / path).read_text().splitlines(), 1)
            if line == "}"]
    return path, range(max([0] + [end for end in ends if end < changed]),
                       min((end for end in ends if end >= changed), default=changed + 20) + 1)


def score(brokersim, line):
    report = output_of(brokersim, "explain", *shlex.split(line["repro"].partition(" replay ")[2]))
    named = {(path, int(number))
             for path, number in re.findall(r"(broker_core/\S+\.(?:cpp|h)):(\d+)", report)}
    path, function = place_of(line["name"])
    return {"file": any(one == path for one, _ in named),
            "function": any(one == path and number in function for one, number in named),
            "files": len({one for one, _ in named})}


def main(brokersim, *arguments):
    lines = map(json.loads, output_of(brokersim, "mutants", "run", "--campaigns", "1", "--json",
                                      *arguments).splitlines())
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        scores = list(pool.map(lambda line: score(brokersim, line),
                               [line for line in lines if line.get("repro")]))
    print(json.dumps({"bugs": len(scores), "file": sum(one["file"] for one in scores),
                      "function": sum(one["function"] for one in scores),
                      "files_named": statistics.median(one["files"] for one in scores)}))


if __name__ == "__main__":
    main(*sys.argv[1:])
