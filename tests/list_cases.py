"""Lists test cases for ctest before anything is compiled; tests/register.cmake calls it.

  list_cases.py catch2 OUT SOURCE...       the cases in the sources of a Catch2 program
  list_cases.py pytest OUT FILE...         the cases that pytest collects
  list_cases.py compare PROGRAM SOURCE...  fails unless PROGRAM has exactly the cases of its sources

OUT gets one CMake call for each case: brokersim_case(NAME SELECTOR LABEL...).
"""

import contextlib
import io
import re
import subprocess
import sys
from pathlib import Path

STRINGS = r'(?:"(?:[^"\\]|\\.)*"\s*)+'
# The macro, a fixture if it has one, the name, the tags, and the types of a template.
CASE = re.compile(rf"^(TEMPLATE_)?TEST_CASE(?:_METHOD\(\w+,|\()\s*({STRINGS})"
                  rf"(?:,\s*{STRINGS})?([^)]*)\)", re.MULTILINE)


def catch2_names(sources):
    for source in sources:
        for is_template, literals, types in CASE.findall(Path(source).read_text(encoding="utf-8")):
            name = "".join(re.findall(r'"((?:[^"\\]|\\.)*)"', literals))
            name = re.sub(r"\\(.)", r"\1", name)
            if is_template:
                yield from (f"{name} - {one.strip()}" for one in types.split(",")[1:])
            else:
                yield name


def catch2_cases(sources):
    """In a selector of Catch2, commas separate cases and brackets name tags."""
    return [(name, re.sub(r"([,\[\]\\])", r"\\\1", name)) for name in catch2_names(sources)]


class Collector:
    """A plugin of pytest that notes each case with the labels that its marks ask for."""

    def __init__(self):
        self.cases = []

    def pytest_collectreport(self, report):
        if not report.passed:  # the file becomes one test, which shows the error
            self.cases.append((report.nodeid, report.nodeid))

    def pytest_itemcollected(self, item):
        labels = [f"{kind}:{name}" for kind in ("target", "package")
                  for mark in item.iter_markers(f"{kind}s") for name in mark.args]
        if item.get_closest_marker("second_tier"):
            labels.append("second_tier")
        name = item.nodeid
        if item.get_closest_marker("one_process"):
            name = name.partition("[")[0]
        if (name, name, *labels) not in self.cases:
            self.cases.append((name, name, *labels))


def pytest_cases(files):
    import pytest  # the other commands work without it

    collector = Collector()
    with contextlib.redirect_stdout(io.StringIO()) as printed:
        pytest.main(["--collect-only", "--assert=plain", *files], [collector])
    if not collector.cases:
        sys.exit(f"pytest finds no case:\n{printed.getvalue()}")
    return collector.cases


def compare(program, sources):
    listed = subprocess.run([program, "--list-test-names-only"], capture_output=True, text=True,
                            check=False).stdout.splitlines()  # its exit code counts the cases
    different = set(listed) ^ set(catch2_names(sources))
    if different or not listed:
        sys.exit("\n  ".join(["the program and its sources list different cases:", *different]))


def main(command, subject, *files):
    if command == "compare":
        compare(subject, files)
        return
    cases = {"catch2": catch2_cases, "pytest": pytest_cases}[command](files)
    calls = ("brokersim_case(" + " ".join(f"[==[{word}]==]" for word in case) + ")\n"
             for case in cases)
    Path(subject).write_text("".join(calls), encoding="utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])
