"""The name of a symbolic link selects one of the planted bugs that a program holds."""

import json
import shutil
import subprocess

import pytest

from environment import MUTANTS, ROOT

pytestmark = pytest.mark.targets("mutants")

BUG = "ack-on-write"
LINK = MUTANTS / f"brokersim-{BUG}"


def play(program, folder):
    return subprocess.run([program, "run", BUG, "--seed", "1", "--json", "--out", folder / "out"],
                          cwd=ROOT, capture_output=True, text=True, timeout=300)


def test_all_bugs_share_a_few_programs():
    names = [patch.stem for patch in (ROOT / "faults/mutants").glob("*.patch")]
    programs = {(MUTANTS / f"brokersim-{name}").resolve(strict=True) for name in names}
    assert len(programs) * 10 < len(names)


def test_a_link_to_the_link_and_a_copy_keep_the_bug(tmp_path):
    (tmp_path / "other-name").symlink_to(LINK)
    for program in (LINK, tmp_path / "other-name", shutil.copy(LINK, tmp_path)):
        done = play(program, tmp_path)
        seed = json.loads(done.stdout.splitlines()[0])
        assert (done.returncode, seed["mutant"], seed["verdict"]) == (0, BUG, "fail"), done.stderr


def test_a_name_that_selects_no_bug_is_refused(tmp_path):
    for program in (LINK.resolve(), shutil.copy(LINK, tmp_path / "brokersim-ack-on")):
        done = play(program, tmp_path)
        assert (done.returncode, done.stdout) == (77, "")
        assert "selects none of its planted bugs" in done.stderr and BUG in done.stderr
