"""Chooses the sources that clang-tidy checks.

These are the sources that changed in the last commits or in the work tree, and a source for each
header that did. All sources would not fit into the time of CI.
"""

import functools
import re
import subprocess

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


@functools.cache
def included_by(path):
    names = re.findall(r'^#include "(.*\.h)"', path.read_text(), re.MULTILINE)
    return {ROOT / name for name in names if (ROOT / name).exists()}


def headers_of(source):
    """All headers of the project that the source includes, also through others."""
    found, left = set(), [source]
    while left:
        new = included_by(left.pop()) - found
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
