"""The tools of `./dev mutate`, on sample.cpp."""

import json
import subprocess
import sys

from environment import BUILD, ROOT, missing

SAMPLE = BUILD / "tests/mutation/sample"
COMMAND = [sys.executable, ROOT / "tests/mutation/mutate.py", SAMPLE, "--seeds", "200", "--trials",
           "4", "--jobs", "2"]


def mutate(*arguments):
    if not (SAMPLE / "mutation_search").exists():
        missing("python3-clang-22")
    return subprocess.run([*COMMAND, *arguments], capture_output=True, text=True, timeout=100)


def rows(*arguments):
    return [json.loads(line) for line in mutate("--json", *arguments).stdout.splitlines()]


def test_each_mutation_gets_its_outcome():
    found = [(row["change"], row["code"], row["cause"] or row["outcome"]) for row in rows()]
    assert found == [
        ("skip", "round = round + 1", "timeout"),
        ("skip", "result.checked = 1", "crash"),
        ("skip", "result.checked += 2", "R1"),
        ("skip", "result.unchecked = 0", "same"),
        ("true", "seed % 16 == 0", "same"),
        ("false", "seed % 16 == 0 && (seed == 0 || round == 0)", "unreached"),
        ("true", "(seed == 0 || round == 0)", "R1"),
        ("false", "seed == 0", "unreached"),
        ("false", "round == 0", "unreached"),
        ("skip", "result.checked = 0", "unreached"),
        ("skip", "result.unchecked += seed % 2 == 0 ? 1 : 0", "changed"),
        ("false", "seed % 2 == 0", "changed"),
        ("true", "seed % 2 == 0", "changed")]


def test_only_survivors_use_all_trials():
    assert [row["trials"] for row in rows("3", "4")] == [1, 4]


def test_results_do_not_depend_on_the_jobs():
    assert rows("3", "7", "12") == rows("3", "7", "12", "--jobs", "1")


def test_a_run_that_fails_without_the_mutation_does_not_count():
    done = mutate("3", "--scenario", "ack-on-write", "--json")
    assert (done.returncode, json.loads(done.stdout)["trials"]) == (1, 0)
    assert "it fails in ack-on-write --seed 0x" in done.stderr


def test_only_survivors_are_listed():
    done = mutate("3", "8")
    assert done.stdout == "tests/mutation/sample/sample.cpp:19: " \
        "MUTATION=8 false `seed == 0`: unreached\n"
    assert "1 killed, 0 changed, 0 same, 1 unreached" in done.stderr


def test_mistakes_are_named():
    for arguments in (["nothing.cpp"], ["--scenario", "nothing"], ["--trials", "0"],
                      ["--scenario", __file__]):
        done = mutate(*arguments)
        assert (done.returncode, done.stdout) == (2, "")
        assert arguments[-1] in done.stderr
