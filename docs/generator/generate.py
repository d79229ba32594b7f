"""Writes the generated pages of docs/reference, and docs/failing-run.svg.

  generate.py BUILD_FOLDER

The CMake target `docs` builds the programs and calls this script.
"""

import pathlib
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.dont_write_bytecode = True
sys.path.append(str(ROOT / "packaging"))

from command_pages import commands_page, exit_codes_page  # noqa: E402
from failing_run import failing_run  # noqa: E402
from help_text import read_help  # noqa: E402
from scenario_pages import (  # noqa: E402
    events_page, faults_page, keys_page, knobs_page, read_tables, with_rules)

COMMAND = "cmake --build --preset release --target docs"
NOTICE = f"<!-- Generated from the code. To update: {COMMAND} -->"


def reference_pages(build: pathlib.Path) -> dict[str, str]:
    """The text of each page, by its path in the repository."""
    programs = [read_help(build / "sim/brokersim"), read_help(build / "broker_core/posix/brokerd")]
    tables = read_tables(build / "docs/generator/reference_tables")
    pages = {"commands": commands_page(programs), "exit-codes": exit_codes_page(programs),
             "scenario-keys": keys_page(tables), "knobs": knobs_page(tables),
             "faults": faults_page(tables), "events": events_page(tables)}
    rules = "docs/reference/rules.md"
    return {f"docs/reference/{name}.md": "\n\n".join([NOTICE, *paragraphs]) + "\n"
            for name, paragraphs in pages.items()} | {
                rules: with_rules((ROOT / rules).read_text(), tables)}


def picture(build: pathlib.Path) -> dict[str, str]:
    """The same for the picture, which needs chromium and a planted bug."""
    tutorial = (ROOT / "docs/tutorial.md").read_text()
    return {"docs/failing-run.svg": failing_run(build / "sim/brokersim", tutorial)}


def main(build: pathlib.Path) -> None:
    for make in (reference_pages, picture):
        for name, text in make(build).items():
            path = ROOT / name
            if not path.exists() or path.read_text() != text:
                path.write_text(text)
                print(f"wrote {name}")


if __name__ == "__main__":
    main(pathlib.Path(sys.argv[1]).resolve())
