"""The generated pages and the picture are what the code generates today."""

import difflib
import re
import subprocess
import sys

import pytest

from environment import BUILD, ROOT, missing

sys.path.append(str(ROOT / "docs/generator"))

import generate  # noqa: E402
from failing_run import chromium  # noqa: E402
from help_text import read_option  # noqa: E402
from markup import prose  # noqa: E402


def assert_current(files):
    changes = [line for name, text in files.items() for line in difflib.unified_diff(
        (ROOT / name).read_text().splitlines(), text.splitlines(), name, "generated", n=0,
        lineterm="")]
    if changes:
        pytest.fail("\n".join([*changes[:40], f"Out of date. Run: {generate.COMMAND}"]),
                    pytrace=False)


def test_the_reference_is_current():
    assert_current(generate.reference_pages(BUILD))


@pytest.mark.second_tier
@pytest.mark.targets("mutants")
@pytest.mark.packages("chromium-headless-shell")
def test_the_picture_is_current():
    if chromium() is None:
        missing("chromium")
    assert_current(generate.picture(BUILD))


def test_the_reference_has_every_option_that_completion_knows():
    """The page comes from parsing --help, the completion from the parser's own options."""
    page = (ROOT / "docs/reference/commands.md").read_text()
    count = 0
    for command, section in re.findall(r"^##+ brokersim(.*)\n((?:(?!##).*\n)*)", page, re.M):
        offers = subprocess.run([BUILD / "sim/brokersim", "--complete", *command.split(), "--"],
                                check=True, capture_output=True, text=True).stdout
        for option in re.findall(r"^--(?!help\t)[\w-]+", offers, re.M):
            count += 1
            assert re.search(rf"^- `(-\w, )?{option}[ `]", section, re.M), option
    assert count > 100


@pytest.mark.one_process
@pytest.mark.parametrize("signature, name, notes", [
    ("--json", "--json", []),
    ("-j,--jobs UINT:INT in [1 - 1024] (Env:JOBS)", "-j, --jobs N",
     ["From 1 to 1,024.", "Variable: JOBS."]),
    ("--seeds UINT:UINT in [0 - 9]=50", "--seeds N", ["From 0 to 9.", "Default: 50."]),
    ("--log TEXT:{none,full} REQUIRED", "--log none|full", ["Required."]),
    ("--csv TEXT x 2 Excludes: history", "--csv VALUE VALUE", ["Not with history."]),
    ("--on TEXT ... Needs: --cluster", "--on VALUE", ["May be repeated.", "Needs --cluster."]),
    ("--bisect Excludes: --a --b", "--bisect", ["Not with --a, --b."]),
    ("scenario TEXT ... REQUIRED", "SCENARIO...", ["Required."])])
def test_the_notation_of_help_is_translated(signature, name, notes):
    option = read_option(signature, "")
    assert (option.name, option.notes) == (name, notes)


def test_words_that_markdown_would_change_become_code():
    assert prose("HOST:PORT[,..] or A/B:C[:D], if") == "`HOST:PORT[,..]` or `A/B:C[:D]`, if"
    assert (prose("needs __consumer_offsets, --seed and `for`; see wal.group_window.")
            == "needs `__consumer_offsets`, `--seed` and `for`; see `wal.group_window`.")
