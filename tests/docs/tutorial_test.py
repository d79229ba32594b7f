"""Types the commands of docs/tutorial.md into a scratch copy of the sources.

Each `sh` block of the page must exit with 0, or as its comment "# exits with N" says. The block
that follows it, if that is a `text` or `diff` block, must match what it printed: "..." stands for
the rest of a line, or on a line of its own for any lines. Blanks and wall-clock times may differ.
"""

import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys

import pytest

from environment import BUILD, ROOT

pytestmark = pytest.mark.second_tier  # it compiles the planted change


def steps(page):
    """Pairs of commands and the output that the page shows for them, or None."""
    blocks = re.findall(r"^```(\w*)\n(.*?)^```", page, re.DOTALL | re.MULTILINE)
    found = []
    for language, text in blocks:
        if language == "sh":
            found.append([text, None])
        else:
            assert language in ("text", "diff") and found[-1][1] is None, f"unchecked:\n{text}"
            found[-1][1] = text
    return found


def normal_lines(text):
    timeless = re.sub(r"\b\d+ ms\b", "N ms", text)
    return [" ".join(line.split()) for line in timeless.splitlines() if line.strip()]


def shows(shown, printed):
    pattern = "".join(r"(?:.*\n)*?" if line == "..." else
                      ".*".join(map(re.escape, re.split(r" ?\.\.\. ?", line))) + r"\n"
                      for line in normal_lines(shown))
    return re.fullmatch(pattern, "".join(line + "\n" for line in normal_lines(printed))) is not None


def shell(commands, folder):
    environment = {name: value for name, value in os.environ.items()
                   if not name.startswith(("BROKERSIM_", "GIT_", "GITHUB_"))}
    return subprocess.run(["sh", "-ec", commands], cwd=folder, text=True, timeout=900, check=False,
                          stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT,
                          env=environment | {"NO_COLOR": "1", "GIT_CONFIG_GLOBAL": os.devnull})


def scratch_checkout(folder):
    for name in ("broker_core", "faults", "files", "reports", "scenarios", "sim"):
        shutil.copytree(ROOT / name, folder / name, ignore=shutil.ignore_patterns("own"))
    shutil.copy(ROOT / ".gitignore", folder)
    words = [sys.executable, str(pathlib.Path(__file__).with_name("scratch_dev.py")), str(BUILD)]
    (folder / "dev").write_text(f'#!/bin/sh\nexec {shlex.join(words)} "$@"\n')
    (folder / "dev").chmod(0o755)
    done = shell("git init -q && git add . && "
                 "git -c user.name=reader -c user.email=reader@localhost commit -qm copy", folder)
    assert done.returncode == 0, done.stdout
    return folder


def test_every_command_prints_what_the_page_shows(tmp_path):
    checkout = scratch_checkout(tmp_path.resolve())
    found = steps((ROOT / "docs/tutorial.md").read_text())
    assert len(found) >= 8
    wrong = []
    for commands, shown in found:
        done = shell(commands, checkout)
        expected = re.search(r"# exits with (\d+)", commands)
        if done.returncode != (int(expected[1]) if expected else 0) or not (
                shown is None or shows(shown, done.stdout)):
            wrong.append(f"{commands}exits with {done.returncode}, and prints:\n"
                         f"{done.stdout[-6000:]}\nThe page shows:\n{shown}")
    if wrong:
        pytest.fail("\n".join([*wrong, "Update docs/tutorial.md."]), pytrace=False)
    assert shell("git status --porcelain", checkout).stdout == "", "the reader is left with changes"


@pytest.mark.parametrize("shown, matches", [
    ("one 5 ms\ntwo words\nthree\n", True), ("...\ntwo ...\n...\n", True),
    ("one 5 ms\nthree\n", False), ("...\nthree\n...\ntwo words\n", False),
    ("...\ntwo\n...\n", False), ("one 5 ms\n", False)])
def test_shortened_output_is_compared(shown, matches):
    assert shows(shown, "one   17 ms\n  two words\nthree\n") == matches
