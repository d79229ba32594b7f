"""The house test finds what it is for: each rule is shown one breach and one sound text."""

import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

import pytest

import failures
import includes
import library
import mutants
import sources
import tidy
import words
from environment import missing

HEADER = ["# id: M1", "# title: t", "# story: s", "# source: s", "# needs: -", "# trigger: t",
          "# detectors: R16", "# tier: smoke", "# scenario: canaries/ack-on-write.json"]


def breaches(check, *arguments):
    found = []
    check(*arguments, lambda where, what: found.append(what))
    return found


def diff(target, lines, changed=1):
    return ([f"--- a/{target}", f"+++ b/{target}", f"@@ -1,2 +1,{changed + 2} @@", f" {lines[0]}"]
            + ["+int x;"] * changed + [f" {lines[1]}"])


class TestTextRules:
    def test_each_rule_of_text_finds_its_breach(self):
        home = "/" "home/someone/x"
        for line in ("a\tb", "a ", "x" * 101, "// TO" "DO later", f'"{home}"'):
            assert len(breaches(sources.check_text, "sim/a.cpp", line + "\n")) == 1, line
        assert breaches(sources.check_text, "sim/a.cpp", "int sound;\n") == []

    def test_a_file_says_what_it_is(self):
        assert breaches(sources.check_first_line, "sim/a.cpp", "#pragma once\n")
        assert not breaches(sources.check_first_line, "sim/a.cpp", "// Sound files.\n")

    def test_only_one_folder_reads_and_writes_files(self):
        line = "std::ifstream file{path};"
        assert breaches(sources.check_streams, "sim/command/a.cpp", line)
        assert not breaches(sources.check_streams, "broker_core/posix/a.cpp", line)


class TestDeterminismRules:
    def test_names_that_bring_the_world_in_are_found(self):
        for line in ("#include <chrono>", "time(nullptr);", "std::rand();", "std::getenv(name);",
                     "std::hash<int>{}(1);", "std::map<Node*, int> nodes;", "double ratio = 0;"):
            assert breaches(sources.check_determinism, "sim/a.cpp", line), line

    def test_only_other_programs_start_threads(self):
        line = "std::jthread worker{work};"
        assert breaches(sources.check_threads, "sim/command/a.cpp", line)
        assert not breaches(sources.check_threads, "sim/live/a.cpp", line)

    def test_one_file_starts_processes(self):
        for line in ("fork();", "::execv(a, b);", "posix_spawn(&a);", "std::system(a);",
                     "popen(a, b);"):
            assert breaches(sources.check_processes, "sim/live/a.cpp", line), line
            assert not breaches(sources.check_processes, sources.SUBPROCESS, line), line
        assert not breaches(sources.check_processes, "sim/a.cpp", "random.fork(1);")

    def test_comments_reports_and_the_command_are_free(self):
        for path, line in (("sim/a.cpp", "int a = 0;  // not a double"),
                           ("reports/a.cpp", "double shown = 0;"),
                           ("sim/command/a.cpp", "#include <chrono>")):
            assert not breaches(sources.check_determinism, path, line), line


class TestIncludeRules:
    def test_a_room_includes_only_what_lies_below_it(self):
        for path, target in (("sim/engine/a.cpp", "sim/world/world.h"),
                             ("sim/campaign/a.h", "sim/command/run_command.h"),
                             ("sim/campaign/a.h", "sim/mutants/score.h"),
                             ("sim/attic/a.h", "sim/engine/scheduler.h"),
                             ("broker_core/wal/a.h", "sim/trace.h"),
                             ("reports/judge/a.h", "reports/pages/page.h"),
                             ("reports/a.cpp", "files/output.h"),
                             ("scenarios/src/syntax/a.h", "scenarios/src/format/keys.h"),
                             ("scenarios/a.cpp", "files/output.h"),
                             ("sim/kernel/a.cpp", "sim/run.h")):
            assert includes.breach_of(path, target) is not None, f"{path} {target}"
        for path, target in (("sim/world/a.cpp", "sim/trace.h"),
                             ("sim/engine/a.cpp", "sim/trace.h"),
                             ("sim/run.h", "sim/run.h"),
                             ("tests/sim/engine/a_test.cpp", "sim/world/world.h")):
            assert includes.breach_of(path, target) is None, f"{path} {target}"

    def test_every_room_of_the_simulator_stands_in_the_table(self):
        rooms = {path.name for path in (sources.ROOT / "sim").iterdir() if path.is_dir()}
        assert rooms == set(includes.ROOMS) | {"systems", "harness"}
        public = (sources.ROOT / "sim/harness").iterdir()
        assert all(f"sim/harness/{path.name}" in includes.PUBLIC for path in public)


class TestLibraryRules:
    def test_a_scenario_has_a_reason(self):
        assert not library.has_reason({"name": "a", "why": "w", "covers": []})
        for reason in ({"plant": ["M1"]}, {"covers": ["T07"]}, {"comment": "for figures"}):
            assert library.has_reason(reason)


class TestWordRules:
    BREACHES = ("no" "body knows it", "it is lost for" " ever", "the cluster gets" " on.",
                "a link that was men" "ded", "requests in" " hand", "it gives" " way to a snapshot",
                "a leader that lost its" " office", "the follower stands for" " election")

    def test_each_phrase_is_found_in_prose(self):
        for phrase in self.BREACHES:
            for path, text in (("a.h", f"// {phrase}"), ("a.cpp", f'say("{phrase}");'),
                               ("a.cpp", "// " + phrase.replace(" ", "\n    // ")),
                               ("a.py", f"x = 1  # {phrase}"), ("a.py", f'"""{phrase}"""'),
                               ("a.md", phrase),
                               ("a.json", f'{{"faults": [{{"comment": "{phrase}"}}]}}')):
                assert len(breaches(words.check_phrases, path, text + "\n")) == 1, f"{path}: {text}"

    def test_names_code_and_sound_prose_are_free(self):
        name = "no" "body"
        for path, text in (("a.cpp", f"int {name} = 0; cut.men" "d(scene);"),
                           ("a.cpp", "// For good measure, get on with one request; a recommended"
                                     " way: hand it over."),
                           ("a.md", f"See `{name}`, or {name}-could-be-served."),
                           ("a.json", f'{{"name": "{name}", "why": "A test."}}')):
            assert breaches(words.check_phrases, path, text + "\n") == [], text

    def test_a_breach_is_reported_at_its_line(self):
        places = []
        words.check_phrases("a.h", "int a;\n// It is\n// lost for\n// ev" "er.\n",
                            lambda where, what: places.append(where))
        assert places == ["a.h:3"]

    def test_links_lead_somewhere(self):
        page = "# A page\n## What `it` does, and why\n[x](%s)\n```\n[x](none)\n```\n"
        for link in ("none.md", "#no-heading", "faults/README.md#no-heading"):
            assert len(breaches(words.check_page, "README.md", page % link)) == 1, link
        for link in ("faults/README.md", "#what-it-does-and-why", "sim/", "https://example.org/x"):
            assert breaches(words.check_page, "README.md", page % link) == [], link


class TestMutantRules:
    TARGET = "broker_core/base/check.cpp"

    def check_diff(self, lines):
        with tempfile.NamedTemporaryFile("w", suffix=".patch") as file:
            file.write("\n".join(lines) + "\n")
            file.flush()
            return breaches(mutants.check_diff, "x", pathlib.Path(file.name), lines,
                            mutants.is_broker_source)

    def test_headers(self):
        assert not breaches(mutants.check_header, "x", HEADER)
        assert breaches(mutants.check_header, "x", HEADER[1:])
        assert breaches(mutants.check_header, "x", HEADER + ["# colour: red"])
        assert breaches(mutants.check_header, "x", HEADER + ["# tier: smoke"])
        assert breaches(mutants.check_header, "x", HEADER[:-1] + ["# scenario: canaries/none.json"])

    def test_a_patch_must_fit_without_fuzz(self):
        first = (sources.ROOT / self.TARGET).read_text().split("\n")[:2]
        assert not self.check_diff(diff(self.TARGET, first))
        assert self.check_diff(diff(self.TARGET, ["no such line", first[1]]))
        assert self.check_diff(diff(self.TARGET, first, changed=21))
        assert self.check_diff(diff("sim/world/world.cpp", first))

    def test_what_a_defect_of_a_checker_may_change(self):
        for path in ("sim/world/world.cpp", "reports/judge/judge.cpp",
                     "broker_core/base/check.h"):
            assert mutants.is_checker_source(path), path
        for path in ("reports/judge.h", "broker_core/wal/wal.cpp",
                     "tests/sim/run/run_test.cpp"):
            assert not mutants.is_checker_source(path), path


class TestRefreshMutants:
    """faults/mutants/refresh.py, in a repository of its own."""

    SOURCE = "broker_core/a.cpp"
    OLD = ["// Adds.", "int a = 1;", "int b = 2;", "int c = 3;", "int d = 4;", "int e = 5;",
           "int f = 6;", "int g = 7;", "int h = 8;", ""]

    def patch(self, name, old, new):
        """Writes a patch that replaces one line of the source as it was committed."""
        at = self.OLD.index(old)
        first, last = max(at - 1, 0), at + 2
        (self.folder / f"{name}.patch").write_text("\n".join(
            ["# id: M1", f"--- a/{self.SOURCE}", f"+++ b/{self.SOURCE}",
             f"@@ -{first + 1},{last - first} +{first + 1},{last - first} @@"]
            + [" " + line for line in self.OLD[first:at]] + ["-" + old, "+" + new]
            + [" " + line for line in self.OLD[at + 1:last]] + [""]))

    def run_in(self, *command):
        return subprocess.run(command, cwd=self.root, capture_output=True, text=True, check=False)

    def commit(self):
        self.run_in("git", "-c", "user.name=t", "-c", "user.email=t@localhost", "commit",
                    "--quiet", "--message=sources")

    def test_a_patch_follows_its_source_or_is_named(self):
        with tempfile.TemporaryDirectory() as name:
            self.root = pathlib.Path(name)
            self.folder = self.root / "faults/mutants"
            self.folder.mkdir(parents=True)
            source = self.root / self.SOURCE
            source.parent.mkdir()
            source.write_text("\n".join(self.OLD))
            self.patch("moves", "int a = 1;", "int a = 0;")
            self.patch("conflicts", "int f = 6;", "int f = 0;")
            self.run_in("git", "init", "--quiet")
            self.run_in("git", "add", ".")
            self.commit()
            source.write_text("\n".join(self.OLD).replace("Adds.", "Sums up.").replace("6", "9"))
            stale = (self.folder / "conflicts.patch").read_text()

            script = str(sources.ROOT / "faults/mutants/refresh.py")
            result = self.run_in(sys.executable, script)

            assert result.returncode == 1, result.stderr
            assert result.stdout.splitlines() == \
                ["faults/mutants/conflicts.patch: hunk 1 (@@ -6,3 +6,3 @@) conflicts with " +
                 self.SOURCE, "faults/mutants/moves.patch: refreshed"]
            assert (self.folder / "conflicts.patch").read_text() == stale
            moved = (self.folder / "moves.patch").read_text()
            assert moved.startswith("# id: M1\n--- a/"), moved
            assert "\n // Sums up.\n-int a = 1;\n+int a = 0;\n" in moved

            self.run_in("git", "add", ".")
            self.commit()
            assert "older commit with --base" in self.run_in(sys.executable, script).stdout


class TestTidy:
    def units(self, cleanup, *texts):
        # clang-tidy reports only on files below the folders of the project.
        folder = pathlib.Path(cleanup.enter_context(tempfile.TemporaryDirectory()), "sim")
        folder.mkdir()
        paths = [folder / f"source_{number}.cpp" for number in range(len(texts))]
        for path, text in zip(paths, texts):
            path.write_text(text)
        return [tidy.Unit([path], ["-std=c++23"]) for path in paths]

    def test_units_with_equal_names_stay_apart(self, cleanup):
        first, second, third = self.units(cleanup, "struct Row {};", "struct Row {};",
                                          "int rows = 0;")
        assert tidy.batches_of([first, second, third]) == [[first, third], [second]]

    def test_units_with_other_options_stay_apart(self, cleanup):
        plain, silent, with_paths = self.units(cleanup, "", "", "")
        silent.flags += ["-w"]
        with_paths.flags += ["-Isim", '-DFOLDER="sim"']
        assert tidy.batches_of([plain, silent, with_paths]) == [[plain, with_paths], [silent]]

    @pytest.mark.second_tier
    @pytest.mark.packages("clang-tidy-22")
    def test_only_findings_of_single_units_count(self, cleanup):
        if not shutil.which("clang-tidy-22"):
            missing("clang-tidy-22")
        sound, clashing, faulty = self.units(cleanup, "struct Row {};", "struct Row {};",
                                             "int Rows = 0;")
        assert tidy.check([[sound, clashing]], 1) == ""
        for batch in ([faulty], [sound, faulty], [sound, clashing, faulty]):
            assert tidy.check([batch], 1).count("error: invalid case style") == 1


class TestFailures:
    def test_only_the_last_lines_of_failed_tests_are_repeated(self):
        with tempfile.TemporaryDirectory() as folder:
            pathlib.Path(folder, "CTestTestfile.cmake").write_text(
                'add_test(green echo fine)\nadd_test(red sh -c "seq 1000 && false")\n')
            results = pathlib.Path(folder, "results.xml")
            subprocess.run(["ctest", "--test-dir", folder, "--output-junit", results],
                           capture_output=True, check=False)
            title, *lines = failures.summary(results.read_bytes())
        assert re.search("^== red ", title)
        assert lines == [str(number) for number in range(941, 1001)]
