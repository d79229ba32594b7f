#!/usr/bin/env python3
"""Merges planted bugs into one copy of their sources, so that the compiler reads these only once.

Each function that a patch changes gets the patched body as a branch before its own. is_planted()
selects the branch when the program starts (mutation testing calls this a schema).
A patch may therefore change the bodies of functions only.

usage: merge.py [--defects] ROOT OUT (SOURCE|PATCH)...
--defects: of the checkers; the variable BROKERSIM_DEFECT selects them, so that they can meet a bug.
A patch that cannot be merged is left out, so that the others can be built; a comment says why.
"""

import dataclasses
import pathlib
import re
import subprocess
import sys

FUNCTION_END = re.compile(r"( *)\}")
PLANTED_NAME = """#include "sim/planted/planted_name.h"
#include <string_view>
[[gnu::weak]] const char* brokersim::merged_bugs() {
    return "NAMES";
}
using brokersim::is_planted;
"""
NAME_IN_ENVIRONMENT = """#include <cstdlib>
#include <string_view>
static bool is_planted(std::string_view name) {
    const char* const chosen = std::getenv("BROKERSIM_DEFECT");
    return chosen != nullptr && name == chosen;
}
"""


class Unfit(Exception):
    """Why a patch cannot be merged."""


@dataclasses.dataclass
class Piece:
    line: int = dataclasses.field(compare=False)
    lines: list[str]

    def text(self, source: pathlib.Path) -> str:
        """Keeps the lines of the source in CHECK texts and debuggers."""
        return "".join(f"{line}\n" for line in [f'#line {self.line} "{source}"', *self.lines])


def pieces(text: str) -> list[Piece]:
    """Splits formatted C++: the pieces at odd places are the bodies of its functions.

    Only a function ends with a brace that stands alone in its line, outside of functions. Its head
    is the nearest line above that is indented no further and is not for the preprocessor.
    """
    lines = text.splitlines()
    cuts = [len(lines)]
    at = len(lines) - 1
    while at > 0:
        if end := FUNCTION_END.fullmatch(lines[at]):
            head = re.compile(rf"{end.group(1)}[^\s#]")
            last = at
            at = next(i for i in reversed(range(last)) if head.match(lines[i]))
            cuts += [last, 1 + next(i for i in range(at, last) if lines[i].endswith(" {"))]
        at -= 1
    cuts = [0, *reversed(cuts)]
    return [Piece(begin + 1, lines[begin:end]) for begin, end in zip(cuts, cuts[1:])]


def source_of(root: pathlib.Path, patch: pathlib.Path) -> pathlib.Path:
    return root / patch.read_text().partition("\n--- a/")[2].split(maxsplit=1)[0]


def patched_pieces(source: pathlib.Path, original: list[Piece], patch: pathlib.Path) -> list[Piece]:
    """No fuzz: a patch that fits only approximately is stale."""
    done = subprocess.run(["patch", "--fuzz=0", "--force", "--silent", "--reject-file=-",
                           "--output=-", f"--input={patch}", source],
                          capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise Unfit("its patch no longer applies; faults/mutants/refresh.py adapts it where only "
                    "the lines around the bug have changed")
    patched = pieces(done.stdout)
    if patched[::2] != original[::2]:
        raise Unfit("its patch changes more than the bodies of functions")
    return patched


def flag(bug: str) -> str:
    return "has_bug_" + bug.replace("-", "_")


def merged(source: pathlib.Path, patches: list[pathlib.Path]) -> tuple[str, list[str]]:
    """The source with its bugs, and the names of those that fit."""
    original = pieces(source.read_text())
    text = ""
    bugs = {}
    for patch in patches:
        try:
            bugs[patch.stem] = patched_pieces(source, original, patch)
            text += f'static bool const {flag(patch.stem)} = is_planted("{patch.stem}");\n'
        except Unfit as reason:
            text += f"// {patch.name}: error: {reason}\n"
    for place, piece in enumerate(original):
        branches = "".join(f"if ({flag(bug)}) {{\n{patched[place].text(source)}}} else "
                           for bug, patched in bugs.items() if patched[place] != piece)
        text += f"{branches}{{\n{piece.text(source)}}}\n" if branches else piece.text(source)
    return text, list(bugs)


def write(root: pathlib.Path, out: pathlib.Path, paths: list[pathlib.Path], defects: bool) -> None:
    """Leaves an equal file untouched: a change to the header of a patch compiles nothing."""
    patches = [path for path in paths if path.suffix == ".patch"]
    sources = [merged(path, [patch for patch in patches if source_of(root, patch) == path])
               for path in paths if path not in patches]
    names = " ".join(name for _, names in sources for name in names)
    text = NAME_IN_ENVIRONMENT if defects else PLANTED_NAME.replace("NAMES", names)
    text += "".join(source for source, _ in sources)
    if not out.exists() or out.read_text() != text:
        out.write_text(text)


if __name__ == "__main__":
    of_checkers = sys.argv[1] == "--defects"
    root_folder, out_file, *inputs = map(pathlib.Path, sys.argv[2 if of_checkers else 1:])
    write(root_folder, out_file, inputs, of_checkers)
