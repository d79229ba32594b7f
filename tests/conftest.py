"""Fixtures and hooks of all Python tests."""

import contextlib
import sys
import tempfile
from pathlib import Path

import pytest

from environment import BUILD, MUTANTS

# ctest starts a process for each case. The compiled test modules are cached in the build folder.
sys.pycache_prefix = str(BUILD / "tests/pycache")
sys.dont_write_bytecode = False

pytest.register_assert_rewrite("live_case", "setting", "support")


def pytest_runtest_setup(item):
    if any("mutants" in mark.args for mark in item.iter_markers("targets")):
        if not any(MUTANTS.glob("brokersim-*")):
            pytest.skip("the planted bugs are not built; ./dev test builds them")


def pytest_terminal_summary(terminalreporter):
    """Repeats each failed assertion after the captured output; CI shows only the last lines."""
    for report in terminalreporter.getreports("failed"):
        terminalreporter.write_line(str(getattr(report.longrepr, "reprcrash", ""))[:1000])


@pytest.fixture
def tmp_path():
    """An empty folder. Unlike pytest's own, it is removed with the case, and its path lacks the
    name of the case, whose words could satisfy an assertion about a message."""
    with tempfile.TemporaryDirectory(prefix="brokersim-") as folder:
        yield Path(folder)


@pytest.fixture
def cleanup():
    """An ExitStack that unwinds when the case ends."""
    with contextlib.ExitStack() as stack:
        yield stack
