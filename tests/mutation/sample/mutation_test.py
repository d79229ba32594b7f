"""The tools of `./dev mutate`, on sample.cpp.

  mutation_test.py BUILD_FOLDER
"""

import json
import pathlib
import subprocess
import sys
import unittest

COMMAND = [sys.executable, pathlib.Path(__file__).parents[1] / "mutate.py", sys.argv.pop(1),
           "--seeds", "200", "--trials", "4", "--jobs", "2"]


def mutate(*arguments):
    return subprocess.run([*COMMAND, *arguments], capture_output=True, text=True, timeout=100)


def rows(*arguments):
    return [json.loads(line) for line in mutate("--json", *arguments).stdout.splitlines()]


class Mutate(unittest.TestCase):
    def test_each_mutation_gets_its_outcome(self):
        found = [(row["change"], row["code"], row["cause"] or row["outcome"]) for row in rows()]
        self.assertEqual(found, [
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
            ("true", "seed % 2 == 0", "changed")])

    def test_only_survivors_use_all_trials(self):
        self.assertEqual([row["trials"] for row in rows("3", "4")], [1, 4])

    def test_results_do_not_depend_on_the_jobs(self):
        self.assertEqual(rows("3", "7", "12"), rows("3", "7", "12", "--jobs", "1"))

    def test_a_run_that_fails_without_the_mutation_does_not_count(self):
        done = mutate("3", "--scenario", "ack-on-write", "--json")
        self.assertEqual((done.returncode, json.loads(done.stdout)["trials"]), (1, 0))
        self.assertIn("it fails in ack-on-write --seed 0x", done.stderr)

    def test_only_survivors_are_listed(self):
        done = mutate("3", "8")
        self.assertEqual(done.stdout, "tests/mutation/sample/sample.cpp:19: "
                                      "MUTATION=8 false `seed == 0`: unreached\n")
        self.assertIn("1 killed, 0 changed, 0 same, 1 unreached", done.stderr)

    def test_mistakes_are_named(self):
        for arguments in (["nothing.cpp"], ["--scenario", "nothing"], ["--trials", "0"],
                          ["--scenario", __file__]):
            done = mutate(*arguments)
            self.assertEqual((done.returncode, done.stdout), (2, ""))
            self.assertIn(arguments[-1], done.stderr)


if __name__ == "__main__":
    unittest.main()
