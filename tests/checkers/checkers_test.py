"""One defect of a checker: every witness that its patch names must turn red.

A `# witness:` line of a patch in faults/mutants/checker is one of

  test PROGRAM NAME   the test of that name fails in PROGRAM linked with the defect
  bug ID              in some seed of its scenario the planted bug of the broker is not found, or
                      another check sees it first than without the defect
  void SCENARIO       every seed of this library file is void
  red SCENARIO        this library file does not meet its expectations
  canary TYPE         the CHECK canary of that build type goes unseen

Without the defect each of the others is green, which other tests of this suite say.
"""

import json
import os
import re
import subprocess

import pytest

from environment import BUILD, ROOT

PATCHES = sorted((ROOT / "faults/mutants/checker").glob("*.patch"))
FOLDER = BUILD / "tests/checkers"
LIBRARY = ROOT / "scenarios/library"
SEEDS = 5  # of a scenario
SEEDS_OF_BUG = 12


def run(defect, *command):
    return subprocess.run([str(word) for word in command], cwd=ROOT, capture_output=True, text=True,
                          env={**os.environ, "BROKERSIM_DEFECT": defect}, timeout=300, check=False)


def lines_of(result):
    return [json.loads(line) for line in result.stdout.split("\n") if line.startswith("{")]


def seeds_of(result):
    return [line for line in lines_of(result) if "verdict" in line and "seed" in line]


def failing_test(defect, program, name):
    # Commas separate tests, brackets name tags.
    pattern = re.sub(r"([,\[\]\\])", r"\\\1", name)
    result = run(defect, FOLDER / f"defects-{program}", pattern)
    ended = re.search(r"test cases: +1 \|( +0 passed \|)? +1 failed", result.stdout)
    return bool(ended), (result.stdout + result.stderr)[-2000:]


def first_detectors(identity, scenario, defect):
    """What saw the bug first in each seed, or None; no list if a seed is missing."""
    seeds = seeds_of(run(defect, FOLDER / f"defects-{identity}", "run", scenario,
                         "--seeds", SEEDS_OF_BUG, "--json"))
    if len(seeds) < SEEDS_OF_BUG:  # more, where a bug still unseen runs on to the count of its file
        return None
    return [seed["violated"][0] if seed["verdict"] == "fail" else None
            for seed in seeds[:SEEDS_OF_BUG]]


def bug(defect, identity):
    board = json.loads((ROOT / "faults/mutants/scoreboard.json").read_text())["mutants"]
    row = next(row for row in board.values() if row["id"] == identity)
    sound = first_detectors(identity, row["scenario"], defect="")
    blind = first_detectors(identity, row["scenario"], defect=defect)
    told = f"without the defect {sound}, with {blind}"
    # The runs are the same, so only the defect can make a difference.
    return bool(sound and any(sound) and blind is not None and sound != blind), told


def void(defect, scenario):
    result = run(defect, FOLDER / "defects-brokersim", "run", LIBRARY / scenario,
                 "--seeds", SEEDS, "--json")
    verdicts = [seed["verdict"] for seed in seeds_of(result)]
    return verdicts == ["void"] * SEEDS, f"verdicts {verdicts}\n{result.stderr[-1500:]}"


def red(defect, scenario):
    result = run(defect, FOLDER / "defects-brokersim", "run", LIBRARY / scenario)
    return result.returncode in (1, 6), f"exit {result.returncode}\n{result.stderr[-1500:]}"


def canary(defect, build_type):
    result = run(defect, FOLDER / f"{defect}-{build_type}")
    return result.returncode == 1, f"exit {result.returncode}"


WITNESSES = {"test": failing_test, "bug": bug, "void": void, "red": red, "canary": canary}


def witnesses_of(patch):
    """Each as a list: its kind, and the arguments of the function of that kind."""
    lines = re.findall(r"^# witness: (.*)", patch.read_text(), re.MULTILINE)
    return [line.split(" ", 2 if line.startswith("test ") else 1) for line in lines]


def target_of(patch, kind, subject, *_):
    """The program that runs a witness, as CMakeLists.txt names it."""
    if kind == "canary":
        return f"{patch.stem}-{subject}"
    return f"defects-{subject}" if kind in ("test", "bug") else "defects-brokersim"


def case_of(patch):
    identity = re.search(r"^# id: (\S+)", patch.read_text(), re.MULTILINE).group(1)
    targets = {target_of(patch, *witness) for witness in witnesses_of(patch)}
    return pytest.param(patch, id=f"{identity}-{patch.stem}",
                        marks=pytest.mark.targets("defects", *sorted(targets)))


@pytest.mark.parametrize("patch", map(case_of, PATCHES))
def test_defect_is_seen(patch):
    merged = (FOLDER / "defects.cpp").read_text()
    assert not re.findall(rf"^// {patch.name}: .*", merged, re.MULTILINE), "it cannot be merged"
    assert witnesses_of(patch)
    for kind, *words in witnesses_of(patch):
        seen, detail = WITNESSES[kind](patch.stem, *words)
        assert seen, f"the defect survives {kind} {words}: {detail}"
