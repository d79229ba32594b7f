"""Every test of ctest belongs to a tier."""

import re

from environment import ROOT

CMAKE_FILES = sorted((ROOT / "tests").rglob("CMakeLists.txt"))


def test_no_folder_bypasses_the_tiers():
    """add_test() gives a test no labels, so `./dev test` could neither select nor build it."""
    assert [path for path in CMAKE_FILES if re.search(r"\badd_test\(", path.read_text())] == []
