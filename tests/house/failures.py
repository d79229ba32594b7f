"""Repeats the last lines of each failed test, for CI services that keep only the end of a log.

  failures.py RESULTS     the file that `ctest --output-junit` wrote
"""

import sys
from xml.etree import ElementTree

LINES = 60  # shared by all failures
LINES_EACH_MIN = 10
COLUMNS = 300


def summary(results):
    failed = ElementTree.fromstring(results).findall("testcase[failure]")
    lines = []
    for test in failed:
        output = [line for line in test.findtext("system-out", "").splitlines() if line.strip()]
        lines.append(f"== {test.get('name')} ({float(test.get('time')):.0f} s)")
        lines += [line[:COLUMNS] for line in output[-max(LINES // len(failed), LINES_EACH_MIN):]]
    return lines


if __name__ == "__main__":
    with open(sys.argv[1], "rb") as file:
        sys.stdout.writelines(f"{line}\n" for line in summary(file.read()))
