"""The sources as users configure them: without tests, and in any folder."""

import json
import pathlib
import shlex

from environment import BUILD, ROOT
from installing import cached, cmake


def configure(sources, folder, *variables):
    """Configures without tests, and with these variables as in the tested build."""
    cmake("-S", sources, "-B", folder, "-G", cached("CMAKE_GENERATOR"), "-DBROKERSIM_TESTS=OFF",
          *(f"-D{name}={cached(name)}" for name in ("CMAKE_CXX_COMPILER", *variables)),
          cwd=folder.parent)


def units(folder):
    """The flags and the text of each unit of the product, by its object file."""
    found = {}
    for entry in json.loads((folder / "compile_commands.json").read_text()):
        words = [word.replace(str(folder), "") for word in shlex.split(entry["command"])]
        made = words[words.index("-o") + 1]
        if not made.startswith("tests/"):
            source = pathlib.Path(entry["file"])
            text = source.read_text() if source.parent.name == "Unity" else ""
            found[made] = words, text.replace(str(folder), "")
    return found


def test_a_build_without_tests_compiles_the_tested_units(tmp_path):
    """The suite has no time to build without tests. The warnings of the optimiser are errors, and
    depend on the flags and on the sources that share a unit."""
    configure(ROOT, tmp_path / "build", "CMAKE_CXX_FLAGS", "CMAKE_BUILD_TYPE", "BROKERSIM_PLANTS",
              "BROKERSIM_LOCATE")
    of_users, of_tests = units(tmp_path / "build"), units(BUILD)
    assert of_users
    assert [name for name, unit in of_users.items() if of_tests.get(name) != unit] == []


def test_the_sources_configure_in_a_folder_of_any_name(tmp_path):
    (tmp_path / "c++ sources").symlink_to(ROOT)
    configure(tmp_path / "c++ sources", tmp_path / "c++ build")
    assert units(tmp_path / "c++ build")
