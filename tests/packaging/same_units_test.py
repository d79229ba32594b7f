"""A build without tests compiles the units that the tests were run on, with the same flags.

  same_units_test.py TESTED SOURCES CONFIGURE..     TESTED: a build folder with tests

Users build without tests, which the suite has no time for. The warnings of the optimiser are
errors, and depend on the sources that share a unit.
"""

import json
import pathlib
import shlex
import subprocess
import sys
import tempfile


def units(folder):
    """The flags and the text of each unit of the product, by its object file."""
    found = {}
    for entry in json.loads(pathlib.Path(folder, "compile_commands.json").read_text()):
        words = [word.replace(folder, "") for word in shlex.split(entry["command"])]
        made = words[words.index("-o") + 1]
        if not made.startswith("tests/"):
            source = pathlib.Path(entry["file"])
            text = source.read_text() if source.parent.name == "Unity" else ""
            found[made] = words, text.replace(folder, "")
    return found


def main(tested, sources, *configure):
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([*configure, "-S", sources, "-B", folder, "-DBROKERSIM_TESTS=OFF"],
                       check=True)
        of_users, of_tests = units(folder), units(tested)
    assert of_users
    untested = [name for name, unit in of_users.items() if of_tests.get(name) != unit]
    return "\n".join(["only users compile:", *untested]) if untested else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
