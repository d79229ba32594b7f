"""Packs the built program, unpacks it into a clean root, and uses it from an empty folder.

  packaging_test.py BUILD_FOLDER SOURCE_FOLDER CMAKE [TEST...]
"""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

BUILD, SOURCE = (pathlib.Path(word).resolve() for word in sys.argv[1:3])
CMAKE = sys.argv[3]
WORK = pathlib.Path(tempfile.mkdtemp(prefix="brokersim-packaging-"))
INCIDENT, BUG = "incident-a-inline-wal-skipped", "write-skipped-promise-kept"
UNSUPPORTED = 77  # exit code: the planted bug is not built
FETCHING = """cmake_minimum_required(VERSION 3.25)
project(fetching LANGUAGES CXX)
include(FetchContent)
FetchContent_Declare(brokersim GIT_REPOSITORY file://{source} GIT_TAG {commit})
FetchContent_MakeAvailable(brokersim)
add_executable(fetching main.cpp)
target_link_libraries(fetching PRIVATE brokersim::sim)
"""
FINDING = """cmake_minimum_required(VERSION 3.25)
project(finding LANGUAGES CXX)
find_package(brokersim 0.1 REQUIRED)
add_executable(finding main.cpp)
target_link_libraries(finding PRIVATE brokersim::sim)
target_compile_definitions(finding PRIVATE SHARED="${brokersim_SHARED_FILES}")
"""
PLAYING = r"""#include "files/installation.h"
#include "scenarios/src/load/parser.h"
#include "sim/process/temporary_file.h"
#include "sim/run.h"

#include <cstdio>

int main(int, char** words) {
    brokersim::set_shared_files(SHARED);
    brokersim::spill_runs_with(&brokersim::TemporaryFile::make);
    brokersim::ParseOutcome const read = brokersim::parse_scenario(words[1]);
    if (!read.scenario) {
        return 2;
    }
    brokersim::RunResult const run = brokersim::run_once(*read.scenario, 7, {});
    std::printf("%016llx\n", static_cast<unsigned long long>(run.trace_hash));
    return run.verdict == brokersim::RunVerdict::pass ? 0 : 1;
}
"""


def call(*words, cwd=WORK):
    environment = {name: value for name, value in os.environ.items()
                   if not name.startswith("BROKERSIM_")}
    return subprocess.run([str(word) for word in words], cwd=cwd, capture_output=True, text=True,
                          timeout=300, stdin=subprocess.DEVNULL, check=False,
                          env=environment | {"NO_COLOR": "1"})


def must(*words, cwd=WORK):
    done = call(*words, cwd=cwd)
    if done.returncode != 0:
        raise AssertionError(f"{words}: exit {done.returncode}\n{done.stdout}{done.stderr}")
    return done.stdout


def setUpModule():
    unittest.addModuleCleanup(shutil.rmtree, WORK)
    must(pathlib.Path(CMAKE).with_name("cpack"), "--config", BUILD / "CPackConfig.cmake",
         "-B", WORK / "packages")


class Installed(unittest.TestCase):
    """The .deb, unpacked into a folder that stands for the root of a machine."""

    @classmethod
    def setUpClass(cls):
        cls.root = WORK / "root"
        cls.deb, = (WORK / "packages").glob("brokersim_*.deb")
        must("dpkg-deb", "-x", cls.deb, cls.root)
        cls.program = cls.root / "usr/bin/brokersim"

    def setUp(self):
        self.there = pathlib.Path(tempfile.mkdtemp(dir=WORK))

    def call(self, *words, code=0):
        done = call(self.program, *words, cwd=self.there)
        self.assertEqual(done.returncode, code, f"{words}\n{done.stdout}{done.stderr}")
        self.assertNotIn("./dev run run", done.stderr)
        return done

    def test_the_package_names_what_it_needs(self):
        needs = must("dpkg-deb", "-f", self.deb, "Depends")
        for library in ("libc6", "libstdc++6", "libfmt", "libsqlite3-0"):
            self.assertIn(library, needs)

    def test_the_library_is_found_by_name(self):
        self.assertRegex(self.call("run", "quick-swarm", "--seeds", 2).stderr,
                         r"(\d+) runs +\1 pass .* ok")
        listed = self.call("scenario", "list").stdout
        self.assertIn("base-three-brokers", listed)

    def test_a_new_scenario_runs(self):
        done = self.call("scenario", "new", "my-first")
        path = self.there / done.stdout.strip()
        scenario = json.loads(path.read_text())
        self.assertEqual(scenario["extends"], "base-three-brokers")
        schema = scenario["$schema"].removeprefix("file://")
        self.assertIn("properties", json.loads(pathlib.Path(schema).read_text()))
        # The commands that it prints work as they are.
        commands = [line for line in done.stderr.split("\n") if line.startswith("    ")]
        self.assertEqual(len(commands), 3)
        for command in commands:
            self.assertTrue(command.startswith(f"    {self.program} "), command)
            must("sh", "-c", command, cwd=self.there)
        self.assertIn(" pass", self.call("run", "my-first", "--seeds", 2).stderr)

    def test_a_scenario_in_a_repository_extends_the_library(self):
        (self.there / ".git").mkdir()
        own = {"format": 1, "name": "own", "why": "A test.", "extends": "chaos-3-leader-kill"}
        (self.there / "own.json").write_text(json.dumps(own))
        self.call("scenario", "check", "own.json")
        own["extends"] = "chaos-3-leader-kil"
        (self.there / "own.json").write_text(json.dumps(own))
        self.assertIn("did you mean chaos-3-leader-kill?",
                      self.call("scenario", "check", "own.json", code=3).stderr)

    def test_a_planted_bug_says_how_to_get_it(self):
        done = self.call("run", INCIDENT, code=UNSUPPORTED)
        self.assertIn("install brokersim-planted, or", done.stderr)

    def test_named_files_are_installed(self):
        told = (self.call("check", "--help").stdout
                + self.call("scenario", "doc", "LOST_ACKED").stdout)
        named = re.findall(r"\S+\.(?:md|py)\b", told)
        self.assertEqual([(self.there / path).is_file() for path in named], [True] * 3, named)
        for page in (self.root / "usr/share/brokersim").rglob("*.md"):
            for link in re.findall(r"\]\(([\w./]+\.md)", page.read_text()):
                self.assertTrue((page.parent / link).is_file(), f"{page}: {link}")

    def test_a_pin_leaves_the_library_alone(self):
        path = self.root / "usr/share/brokersim/scenarios/library/failing.json"
        self.addCleanup(path.unlink)
        text = json.dumps({
            "format": 1, "name": path.stem, "why": "A test.", "extends": "base-three-brokers",
            "faults": {"script": [{"id": "all", "at": "500ms", "do": "crash", "target": "all"}]},
            "run": {"virtual_time": "2s", "settle": "20ms"}})
        path.write_text(text)
        self.call("run", path.stem, "--seed", 1, code=1)
        self.call("regress", "--pin", next(self.there.rglob("repro.json")))
        self.assertEqual(path.read_text(), text)
        self.call("regress", code=1)

    def test_brokerd_is_beside_it(self):
        self.assertIn("--new-cluster", must(self.root / "usr/bin/brokerd", "--help"))

    def test_manuals_and_completions(self):
        share = self.root / "usr/share"
        manual = (share / "man/man1/brokersim.1").read_text()
        self.assertIn(".SH BROKERSIM SCENARIO NEW", manual)
        self.assertIn("\\-\\-until\\-fail", manual)
        self.assertIn('{"process":"drain"', manual)
        self.assertNotIn(str(BUILD), manual)
        self.assertIn("\\-\\-new\\-cluster", (share / "man/man1/brokerd.1").read_text())
        script = share / "bash-completion/completions/brokersim"
        completed = must("bash", "-c", f"source {script}; COMP_WORDS=(brokersim scenario pre) "
                         "COMP_CWORD=2; _brokersim; echo ${COMPREPLY[@]}")
        self.assertEqual(completed, "preview\n")
        self.assertTrue((share / "zsh/vendor-completions/_brokersim").read_text()
                        .startswith("#compdef brokersim\n"))
        self.assertIn("complete -c brokersim",
                      (share / "fish/vendor_completions.d/brokersim.fish").read_text())


class OtherWays(unittest.TestCase):
    def test_archive(self):
        archive, = (WORK / "packages").glob("brokersim-*.tar.gz")
        (WORK / "archive").mkdir()
        must("tar", "-xf", archive, "-C", WORK / "archive", "--strip-components=1")
        there = WORK / "beside"
        there.mkdir()
        done = call("../archive/bin/brokersim", "run", "quick-swarm", "--seeds", "1", cwd=there)
        self.assertEqual(done.returncode, 0, done.stderr)

    @unittest.skipUnless((BUILD / "sim/mutants" / f"brokersim-{BUG}").exists(),
                         "the planted bug is not built")
    def test_planted_bugs_on_request(self):
        prefix = WORK / "with planted"
        must(CMAKE, "--install", BUILD, "--prefix", prefix)
        self.assertFalse((prefix / "lib").exists())
        must(CMAKE, "--install", BUILD, "--prefix", prefix, "--component", "planted")
        program = prefix / "bin/brokersim"
        there = WORK / "of planted"
        there.mkdir()
        done = call(program, "run", INCIDENT, "--seed", 1, cwd=there)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("found as expected in 1", done.stderr)
        # The commands that it prints work as they are.
        commands = [line for line in done.stderr.split("\n") if " replay " in line]
        self.assertEqual(len(commands), 2)
        for command in commands:
            self.assertTrue(command.startswith(f"    '{program}' replay "), command)
            self.assertIn("R16", call("sh", "-c", command, cwd=there).stderr)
        done = call(program, "campaign", INCIDENT, "--seeds", 9, "--out", "runs", cwd=there)
        self.assertIn("found", done.stderr)
        self.assertEqual(done.returncode, 0, done.stderr)
        shutil.rmtree(prefix)  # hundreds of megabytes

    def test_found_by_a_project(self):
        """A program that links the installed libraries plays the run that brokersim plays."""
        prefix = WORK / "prefix"
        must(CMAKE, "--install", BUILD, "--prefix", prefix)
        self.assertFalse((prefix / "lib").exists(), "libraries only on request")
        must(CMAKE, "--install", BUILD, "--prefix", prefix, "--component", "development")
        project = WORK / "finding"
        project.mkdir()
        (project / "CMakeLists.txt").write_text(FINDING)
        (project / "main.cpp").write_text(PLAYING)
        must(CMAKE, "-G", "Ninja", "-S", project, "-B", project / "build",
             f"-DCMAKE_PREFIX_PATH={prefix}")
        must("ninja", "-C", project / "build")
        scenario = project / "my-first.json"  # extends a scenario of the library by its name
        must(prefix / "bin/brokersim", "scenario", "new", scenario)
        played = must(project / "build/finding", scenario).strip()
        shown = must(prefix / "bin/brokersim", "run", scenario, "--seed", 7, "--json")
        self.assertIn(played, shown)

    @unittest.skipUnless((SOURCE / ".git").exists(), "the sources are no git repository")
    def test_fetched_by_a_project(self):
        project = WORK / "fetching"
        project.mkdir()
        commit = must("git", "rev-parse", "HEAD", cwd=SOURCE).strip()
        (project / "CMakeLists.txt").write_text(FETCHING.format(source=SOURCE, commit=commit))
        (project / "main.cpp").write_text('#include "sim/run.h"\nint main() {}\n')
        must(CMAKE, "-G", "Ninja", "-S", project, "-B", project / "build")
        needs = must("ninja", "-C", project / "build", "-t", "query", "fetching")
        self.assertIn("libbrokersim_run.a", needs)


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *sys.argv[4:]])
