"""Installs or packs the built programs, and uses them from an empty folder."""

import collections
import json
import os
import pathlib
import re
import socket
import subprocess
import sys
import time

import pytest

from environment import BUILD, ROOT
from installing import (BUG, INCIDENT, build_folder_lock, call, cmake, install, must,
                        pack)

sys.path += [str(ROOT / "packaging"), str(ROOT / "tests/house")]

import words  # noqa: E402
from help_text import read_help  # noqa: E402
from unlink_sources import without_dead_links  # noqa: E402

UNSUPPORTED = 77  # exit code: the planted bug is not built


@pytest.fixture
def prefix(tmp_path):
    return install(tmp_path / "prefix")


@pytest.fixture
def there(tmp_path):
    """The user's working directory."""
    (tmp_path / "there").mkdir()
    return tmp_path / "there"


@pytest.fixture
def brokersim(prefix, there):
    def run(*arguments, code=0):
        done = must(prefix / "bin/brokersim", *arguments, cwd=there, code=code)
        assert "./dev run run" not in done.stderr
        return done
    return run


def files_below(folder):
    return {path.relative_to(folder) for path in folder.rglob("*") if path.is_file()}


def test_the_deb_names_what_it_needs_and_has_the_installed_files(tmp_path, prefix, there):
    deb = pack("DEB", tmp_path)
    needs = must("dpkg-deb", "-f", deb, "Depends", cwd=there).stdout
    for library in ("libc6", "libfmt", "libsqlite3-0"):
        assert library in needs
    must("dpkg-deb", "-x", deb, tmp_path / "root", cwd=there)
    usr = tmp_path / "root/usr"
    assert files_below(usr) == files_below(prefix)
    for page in prefix.rglob("*.md"):
        assert (usr / page.relative_to(prefix)).read_text() == page.read_text()
    must(usr / "bin/brokersim", "run", "quick-swarm", "--seeds", 1, cwd=there)
    assert "--new-cluster" in must(usr / "bin/brokerd", "--help", cwd=there).stdout


def test_the_archive_runs_from_any_folder(tmp_path, there):
    (tmp_path / "archive").mkdir()
    must("tar", "-xf", pack("TGZ", tmp_path), "--strip-components=1", cwd=tmp_path / "archive")
    must("../archive/bin/brokersim", "run", "quick-swarm", "--seeds", 1, cwd=there)


def test_install_builds_what_dev_run_did_not(tmp_path):
    with build_folder_lock():
        (BUILD / "packaging/brokersim.1").unlink(missing_ok=True)
        cmake("--install", BUILD, "--prefix", "relative prefix", cwd=tmp_path)
        manifest = (BUILD / "install_manifest.txt").read_text().splitlines()
    prefix = tmp_path / "relative prefix"
    assert (prefix / "share/man/man1/brokersim.1").is_file()
    assert {(tmp_path / name).relative_to(prefix) for name in manifest} == files_below(prefix)


def test_install_copies_nothing_if_the_build_fails(tmp_path):
    cmake("-S", ROOT, "-B", "build", "-G", "Ninja", "-DBROKERSIM_TESTS=OFF", cwd=tmp_path)
    cmake("build", "-DCMAKE_CXX_COMPILER_LAUNCHER=false", cwd=tmp_path)
    for component, target in (("Unspecified", "installable"),
                              ("development", "installable_libraries")):
        done = cmake("--install", "build", "--prefix", "prefix", "--component", component,
                     cwd=tmp_path, code=1)
        assert "Nothing was installed" in done.stderr
        assert f"--target {target}\n" in done.stderr
        assert not (tmp_path / "prefix").exists()


def test_the_library_is_found_by_name(brokersim):
    assert re.search(r"(\d+) runs +\1 pass .* ok",
                     brokersim("run", "quick-swarm", "--seeds", 2).stderr)
    assert "base-three-brokers" in brokersim("scenario", "list").stdout


def test_a_new_scenario_runs(brokersim, prefix, there):
    done = brokersim("scenario", "new", "my-first")
    scenario = json.loads((there / done.stdout.strip()).read_text())
    assert scenario["extends"] == "base-three-brokers"
    schema = scenario["$schema"].removeprefix("file://")
    assert "properties" in json.loads(pathlib.Path(schema).read_text())
    # The commands that it prints work as they are.
    commands = [line for line in done.stderr.split("\n") if line.startswith("    ")]
    assert len(commands) == 3
    for command in commands:
        assert command.startswith(f"    {prefix}/bin/brokersim ")
        must("sh", "-c", command, cwd=there)
    assert " pass" in brokersim("run", "my-first", "--seeds", 2).stderr


def test_a_scenario_in_a_repository_extends_the_library(brokersim, there):
    (there / ".git").mkdir()
    own = {"format": 1, "name": "own", "why": "A test.", "extends": "chaos-3-leader-kill"}
    (there / "own.json").write_text(json.dumps(own))
    brokersim("scenario", "check", "own.json")
    own["extends"] = "chaos-3-leader-kil"
    (there / "own.json").write_text(json.dumps(own))
    assert "did you mean chaos-3-leader-kill?" in brokersim(
        "scenario", "check", "own.json", code=3).stderr


def test_a_planted_bug_says_how_to_get_it(brokersim):
    assert "install brokersim-planted, or" in brokersim("run", INCIDENT, code=UNSUPPORTED).stderr


def test_a_pin_leaves_the_library_alone(brokersim, prefix, there):
    path = prefix / "share/brokersim/scenarios/library/failing.json"
    text = json.dumps({
        "format": 1, "name": path.stem, "why": "A test.", "extends": "base-three-brokers",
        "faults": {"script": [{"id": "all", "at": "500ms", "do": "crash", "target": "all"}]},
        "run": {"virtual_time": "2s", "settle": "20ms"}})
    path.write_text(text)
    brokersim("run", path.stem, "--seed", 1, code=1)
    brokersim("regress", "--pin", next(there.rglob("repro.json")))
    assert path.read_text() == text
    brokersim("regress", code=1)


@pytest.mark.skipif(not (BUILD / "sim/mutants" / f"brokersim-{BUG}").exists(),
                    reason="the planted bug is not built")
def test_planted_bugs_on_request(tmp_path, there):
    prefix = install(tmp_path / "with planted")
    assert not (prefix / "lib/brokersim" / f"brokersim-{BUG}").exists()
    install(prefix, "--component", "planted")
    program = prefix / "bin/brokersim"
    done = must(program, "run", INCIDENT, "--seed", 1, cwd=there)
    assert "found as expected in 1" in done.stderr
    # The commands that it prints work as they are.
    commands = [line for line in done.stderr.split("\n") if " replay " in line
                and "--state-at" not in line]
    assert len(commands) == 2
    for command in commands:
        assert command.startswith(f"    '{program}' replay ")
        assert "R16" in call("sh", "-c", command, cwd=there).stderr
    done = must(program, "campaign", INCIDENT, "--seeds", 9, "--out", "runs", cwd=there)
    assert "found" in done.stderr


def test_files_that_messages_name_are_installed(brokersim, there):
    told = brokersim("check", "--help").stdout + brokersim("scenario", "doc", "LOST_ACKED").stdout
    named = re.findall(r"\S+\.(?:md|py)\b", told)
    assert len(named) == 4
    assert [path for path in named if not (there / path).is_file()] == []


def test_the_whole_manual_is_installed_and_no_link_is_dead(prefix):
    shared = prefix / "share/brokersim"
    pages = sorted(path.relative_to(shared).as_posix() for path in shared.rglob("*.md"))
    assert pages == sorted(words.pages())
    dead = []
    for page in pages:
        text = (shared / page).read_text()
        words.check_page(page, text, lambda *breach: dead.append(breach), root=shared)
        # Only links to sources have become text.
        kept = r"\]\(([^)\s]*\.(?:md|svg)(?:#[^)\s]*)?)\)"
        assert re.findall(kept, text) == re.findall(kept, (ROOT / page).read_text()), page
    assert dead == []


@pytest.mark.parametrize("text, installed", [
    ("[raft.h](../core/raft.h)", "`core/raft.h`"),
    ("[`core/`](../core/)", "`core`"),
    ("[the\nrules](../core/raft.h#L3).", "the\nrules (`core/raft.h`)."),
    ("[a](page.md#a) [b](#b) [c](https://example.org/c) `[d](e)`\n  ```\n  [f](g)\n  ```", None)])
def test_a_link_to_a_source_becomes_its_path(tmp_path, text, installed):
    (tmp_path / "docs").mkdir()
    (tmp_path / "docs/page.md").write_text(text)
    assert without_dead_links(tmp_path, "docs/page.md") == (installed or text)


def test_man_pages(prefix):
    manual = (prefix / "share/man/man1/brokersim.1").read_text()
    for part in (".SH BROKERSIM SCENARIO NEW", "\\-\\-until\\-fail", '{"process":"drain"'):
        assert part in manual
    assert str(BUILD) not in manual
    assert "\\-\\-new\\-cluster" in (prefix / "share/man/man1/brokerd.1").read_text()
    for name in ("brokersim", "brokerd"):
        sections = dict(re.findall(r"^\.SH (.*)\n((?:(?!\.SH ).*\n)*)",
                                   (prefix / f"share/man/man1/{name}.1").read_text(), re.MULTILINE))
        assert f".EX\n{name} " in sections["EXAMPLES"]
        assert "\\fB2\\fR\nthe command line is wrong" in sections["EXIT STATUS"]


def test_the_examples_of_brokersim_work(prefix, there):
    examples = read_help(prefix / "bin/brokersim").examples
    assert len(examples) > 5
    for _, commands in examples:
        shorter = commands.replace("--seeds 100", "--seeds 4")
        must("sh", "-ec", shorter, cwd=there, PATH=f"{prefix}/bin:{os.environ['PATH']}")


def free_address():
    with socket.create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()


def accepts(address):
    with socket.socket() as client:
        return client.connect_ex(address) == 0


def test_the_examples_of_brokerd_start_and_stop(prefix, there):
    examples = read_help(prefix / "bin/brokerd").examples
    assert len(examples) > 1
    addresses = collections.defaultdict(free_address)  # in place of those of the examples
    for _, command in examples:
        command = re.sub(r"127\.0\.0\.1:\d+", lambda old: "%s:%d" % addresses[old[0]], command)
        with subprocess.Popen(["sh", "-c", f"exec ../prefix/bin/{command}"], cwd=there) as broker:
            try:
                deadline = time.monotonic() + 60
                while not accepts(addresses["127.0.0.1:9092"]):
                    assert broker.poll() is None and time.monotonic() < deadline, command
                    time.sleep(0.05)
                broker.terminate()
                assert broker.wait(60) == 0, command
            finally:
                broker.kill()
