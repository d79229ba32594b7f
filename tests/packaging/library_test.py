"""The libraries, as the CMake projects of users find or fetch them."""

import re

import pytest

from environment import ROOT
from installing import cmake, install, must

FETCHING = """cmake_minimum_required(VERSION 4.4)
project(fetching LANGUAGES CXX)
include(FetchContent)
FetchContent_Declare(brokersim GIT_REPOSITORY file://{source} GIT_TAG {commit})
FetchContent_MakeAvailable(brokersim)
add_executable(fetching main.cpp)
target_link_libraries(fetching PRIVATE brokersim::sim)
brokersim_add_system(own main.cpp)
"""
FINDING = """cmake_minimum_required(VERSION 4.4)
project(finding LANGUAGES CXX)
find_package(brokersim 0.1 REQUIRED)
add_executable(finding main.cpp)
target_link_libraries(finding PRIVATE brokersim::sim)
target_compile_definitions(finding PRIVATE SHARED="${brokersim_SHARED_FILES}")
"""
PLAYING = r"""#include "files/installation.h"
#include "scenarios/parser.h"
#include "sim/harness/temporary_file.h"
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


def test_found_by_a_project(tmp_path):
    """A program that links the installed libraries plays the run that brokersim plays."""
    prefix = install(tmp_path / "prefix")
    assert not list(prefix.glob("lib/*.a")), "libraries only on request"
    install(prefix, "--component", "development")
    project = tmp_path / "finding"
    project.mkdir()
    (project / "CMakeLists.txt").write_text(FINDING)
    (project / "main.cpp").write_text(PLAYING)
    cmake("-G", "Ninja", "-B", "build", f"-DCMAKE_PREFIX_PATH={prefix}", cwd=project)
    must("ninja", "-C", "build", cwd=project)
    scenario = project / "my-first.json"  # extends a scenario of the library by its name
    must(prefix / "bin/brokersim", "scenario", "new", scenario, cwd=tmp_path)
    played = must(project / "build/finding", scenario, cwd=tmp_path).stdout.strip()
    shown = must(prefix / "bin/brokersim", "run", scenario, "--seed", 7, "--json", cwd=tmp_path)
    assert played in shown.stdout


@pytest.mark.skipif(not (ROOT / ".git").exists(), reason="the sources are no git repository")
def test_fetched_by_a_project(tmp_path):
    commit = must("git", "rev-parse", "HEAD", cwd=ROOT).stdout.strip()
    (tmp_path / "CMakeLists.txt").write_text(FETCHING.format(source=ROOT, commit=commit))
    (tmp_path / "main.cpp").write_text('#include "sim/run.h"\nint main() {}\n')
    cmake("-G", "Ninja", "-B", "build", cwd=tmp_path)
    needs = must("ninja", "-C", "build", "-t", "query", "fetching", cwd=tmp_path).stdout
    assert "libbrokersim_run.a" in needs
    needs = must("ninja", "-C", "build", "-t", "query", "own", cwd=tmp_path).stdout
    assert "libbrokersim_commands.a" in needs

    # Without the program that plays the broker, nothing compiles its logic or its oracle.
    (tmp_path / "CMakeLists.txt").write_text("".join(
        line for line in FETCHING.format(source=ROOT, commit=commit).splitlines(keepends=True)
        if "(fetching main" not in line and "(fetching PRIVATE" not in line))
    cmake("-B", "build", cwd=tmp_path)
    commands = must("ninja", "-C", "build", "-t", "commands", "all", cwd=tmp_path).stdout
    built = set(re.findall(r"/lib(broker\w+)\.a", commands))
    assert "brokersim_kernel" in built
    assert built.isdisjoint({"broker_raft", "broker_wal", "broker_node", "broker_server",
                             "broker_groups", "brokersim_oracle", "brokersim_world"})
