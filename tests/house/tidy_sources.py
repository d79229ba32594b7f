"""Chooses what clang-tidy checks.

  tidy_sources.py BUILD_FOLDER OUT_FOLDER [--all]

Writes units and their compile commands to OUT_FOLDER, and prints the units. They hold the sources
that changed in the last commits or in the work tree, and a source for each header that did. All
sources would not fit into the time of CI; --all, or a tree without a history, chooses them. The
largest units come first, so that the processors are done at about the same time.
"""

import json
import pathlib
import re
import shutil
import subprocess
import sys

from sources import ROOT

COMMITS = 50


def changed():
    """The paths of the last commits and of the work tree; None if there is no history."""
    names = []
    for words in (["log", f"-{COMMITS}", "--diff-merges=first-parent", "--format=",
                   "--name-only"],
                  ["diff", "HEAD", "--name-only"], ["ls-files", "--others", "--exclude-standard"]):
        told = subprocess.run(["git", *words], cwd=ROOT, capture_output=True, text=True)
        if told.returncode != 0:
            return None
        names += told.stdout.splitlines()
    return {ROOT / name for name in names if (ROOT / name).exists()}


def parts_of(unit):
    """The sources that a unit includes by their full path, or else the unit itself."""
    grouped = re.findall(r'^#include "(/.*\.cpp)"', unit.read_text(), re.MULTILINE)
    return [pathlib.Path(part) for part in grouped] or [unit]


def text_of(unit, parts):
    """Includes only these parts of a unit, behind the header that it includes before each."""
    before = re.findall(r'^#include ".*\.h"\n', unit.read_text(), re.MULTILINE)
    return "".join([*(before[:1] if parts != [unit] else []),
                    *(f'#include "{part}"\n' for part in parts)])


def headers_of(source):
    """All headers of the project that the source includes, also through others."""
    found, left = set(), [source]
    while left:
        names = re.findall(r'^#include "(.*\.h)"', left.pop().read_text(), re.MULTILINE)
        new = {ROOT / name for name in names if (ROOT / name).exists()} - found
        found |= new
        left += new
    return found


def covering(paths, sources):
    """The sources among the paths, and further ones until each header among them is included."""
    chosen = paths & sources
    headers = {path for path in paths if path.suffix == ".h"}
    chosen |= {header.with_suffix(".cpp") for header in headers} & sources
    for source in sorted(sources, key=lambda source: (source not in chosen, source)):
        if not headers:
            break
        included = headers & headers_of(source)
        if included:
            chosen.add(source)
            headers -= included
    return chosen


def main():
    build, out = (pathlib.Path(folder).resolve() for folder in sys.argv[1:3])
    commands = {command["file"]: command
                for command in json.loads((build / "compile_commands.json").read_text())}
    units = {name: parts_of(pathlib.Path(name)) for name in commands}
    chosen = {part for parts in units.values() for part in parts}
    paths = None if "--all" in sys.argv else changed()
    if paths is not None:
        chosen = covering(paths, chosen)
    shutil.rmtree(out, ignore_errors=True)
    out.mkdir()
    written = []
    for name, parts in units.items():
        parts = [part for part in parts if part in chosen]
        if parts:
            unit = out / f"unit_{len(written)}.cpp"
            unit.write_text(text_of(pathlib.Path(name), parts))
            command = {**commands[name], "file": str(unit),
                       "command": commands[name]["command"].replace(name, str(unit))}
            written.append((sum(part.stat().st_size for part in parts), command))
    written.sort(key=lambda row: -row[0])
    (out / "compile_commands.json").write_text(json.dumps([command for _, command in written]))
    for _, command in written:
        print(command["file"], end="\0")


main()
