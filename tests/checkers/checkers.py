"""One defect of a checker: every witness that its patch names must turn red.

Usage: checkers.py PATCH EXECUTABLES ROOT. A `# witness:` line of the patch is one of

  test PROGRAM NAME   the test of that name fails in PROGRAM linked with the defect
  bug ID              in some seed of its scenario the planted bug of the broker is not found, or
                      another check sees it first than without the defect
  void SCENARIO       every seed of this library file is void
  red SCENARIO        this library file does not meet its expectations
  canary TYPE         the CHECK canary of that build type goes unseen

Without the defect each of the others is green, which other tests of this suite say.
Exit 1: the defect survives.
"""

import json
import os
import re
import subprocess
import sys
from pathlib import Path

PATCH, FOLDER, ROOT = Path(sys.argv[1]), Path(sys.argv[2]), Path(sys.argv[3])
NAME = PATCH.stem
LIBRARY = ROOT / "scenarios/library"
SEEDS = 5  # of a scenario
SEEDS_OF_BUG = 12


def run(*command, defect=NAME):
    return subprocess.run([str(word) for word in command], cwd=ROOT, capture_output=True, text=True,
                          env={**os.environ, "BROKERSIM_DEFECT": defect}, timeout=300, check=False)


def lines_of(result):
    return [json.loads(line) for line in result.stdout.split("\n") if line.startswith("{")]


def seeds_of(result):
    return [line for line in lines_of(result) if "verdict" in line and "seed" in line]


def test(program, name):
    # Commas separate tests, brackets name tags.
    pattern = re.sub(r"([,\[\]\\])", r"\\\1", name)
    result = run(FOLDER / f"defects-{program}", pattern)
    ended = re.search(r"test cases: +1 \|( +0 passed \|)? +1 failed", result.stdout)
    return bool(ended), (result.stdout + result.stderr)[-2000:]


def first_detectors(identity, scenario, defect):
    """What saw the bug first in each seed, or None; no list if a seed is missing."""
    seeds = seeds_of(run(FOLDER / f"defects-{identity}", "run", scenario, "--seeds", SEEDS_OF_BUG,
                         "--json", defect=defect))
    if len(seeds) < SEEDS_OF_BUG:  # more, where a bug still unseen runs on to the count of its file
        return None
    return [seed["violated"][0] if seed["verdict"] == "fail" else None
            for seed in seeds[:SEEDS_OF_BUG]]


def bug(identity):
    board = json.loads((ROOT / "faults/mutants/scoreboard.json").read_text())["mutants"]
    row = next(row for row in board.values() if row["id"] == identity)
    sound = first_detectors(identity, row["scenario"], defect="")
    blind = first_detectors(identity, row["scenario"], defect=NAME)
    told = f"without the defect {sound}, with {blind}"
    # The runs are the same, so only the defect can make a difference.
    return bool(sound and any(sound) and blind is not None and sound != blind), told


def void(scenario):
    result = run(FOLDER / "defects-brokersim", "run", LIBRARY / scenario, "--seeds", SEEDS,
                 "--json")
    verdicts = [seed["verdict"] for seed in seeds_of(result)]
    return verdicts == ["void"] * SEEDS, f"verdicts {verdicts}\n{result.stderr[-1500:]}"


def red(scenario):
    result = run(FOLDER / "defects-brokersim", "run", LIBRARY / scenario)
    return result.returncode in (1, 6), f"exit {result.returncode}\n{result.stderr[-1500:]}"


def canary(build_type):
    result = run(FOLDER / f"{NAME}-{build_type}")
    return result.returncode == 1, f"exit {result.returncode}"


WITNESSES = {"test": test, "bug": bug, "void": void, "red": red, "canary": canary}


def left_out():
    """Why the patch could not be merged, if so."""
    return re.findall(rf"^// {PATCH.name}: .*", (FOLDER / "defects.cpp").read_text(), re.MULTILINE)


def main():
    for reason in left_out():
        sys.exit(reason)
    witnesses = [line[len("# witness: "):] for line in PATCH.read_text().split("\n")
                 if line.startswith("# witness: ")]
    survived = not witnesses
    for witness in witnesses:
        kind, *words = witness.split(" ", 2 if witness.startswith("test ") else 1)
        seen, detail = WITNESSES[kind](*words)
        print(f"{'red, as it must be' if seen else 'SURVIVES'}: {witness}")
        if not seen:
            print(detail)
            survived = True
    return 1 if survived else 0


if __name__ == "__main__":
    sys.exit(main())
