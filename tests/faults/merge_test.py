"""faults/mutants/merge.py: each bug of a merged unit behaves like its patched source."""

import difflib
import os
import subprocess
import sys

import pytest

from environment import ROOT

COMPILER = os.environ.get("CXX", "c++")
SOURCE = """namespace {

constexpr int base = 100;

struct Counter {
    Counter(int first, int second)
        : count{first}, step{second} {
        count += 0;
    }
    int next() {
        if (count < 0) {
            return 0;
        }
        return count + step;
    }
    int count;
    int step;
};

}  // namespace

int result(int first,
           int second) {
    Counter counter{first, second};
#pragma GCC diagnostic ignored "-Wall"
    return base + counter.next() + __LINE__ * 1000;
}
"""
MAIN = """#include <cstdio>
#include <cstdlib>
#include <string_view>
int result(int, int);
namespace brokersim {
bool is_planted(std::string_view name) { return name == std::getenv("BUG"); }
}
int main() { std::printf("%d", result(1, 2)); }
"""
BUGS = {"in-constructor": ("count += 0;", "count += 10;"),
        "in-method": ("count + step", "count - step"),
        "same-method": ("count < 0", "count > 0"),
        "one-more-line": ("    Counter counter", "    first = 5;\n    Counter counter")}


class TestMerge:
    @pytest.fixture(autouse=True)
    def set_up(self, tmp_path):
        self.folder = tmp_path
        self.source = self.folder / "source.cpp"
        self.source.write_text(SOURCE)
        for name, (old, new) in BUGS.items():
            self.add_patch(name, old, new)

    def add_patch(self, name, old, new):
        (self.folder / f"{name}.patch").write_text("# id: M1\n" + "".join(difflib.unified_diff(
            SOURCE.splitlines(True), SOURCE.replace(old, new).splitlines(True),
            "a/source.cpp", "b/source.cpp")))

    def merge(self):
        return subprocess.run([sys.executable, ROOT / "faults/mutants/merge.py", self.folder,
                               self.folder / "unit.cpp", self.source, *self.folder.glob("*.patch")],
                              capture_output=True, text=True, check=False)

    def results(self):
        unit, main, program = (self.folder / name for name in ("unit.cpp", "main.cpp", "program"))
        done = self.merge()
        assert done.returncode == 0, done.stderr
        main.write_text(MAIN)
        subprocess.run([COMPILER, "-std=c++23", f"-I{ROOT}", unit, main, "-o", program], check=True)
        return {bug: int(subprocess.check_output([program], env={"BUG": bug}))
                for bug in ["", *BUGS]}

    def test_the_name_selects_one_bug_and_lines_keep_their_numbers(self):
        assert self.results() == {"": 26103, "in-constructor": 26113, "in-method": 26099,
                                  "same-method": 26100, "one-more-line": 27107}

    def test_unfit_patches_are_named_and_do_not_stop_the_others(self):
        self.add_patch("outside", "base = 100", "base = 200")
        self.source.write_text(SOURCE.replace("count += 0;", "count -= 0;"))
        results = self.results()
        assert (results["in-constructor"], results["in-method"]) == (26103, 26099)
        unit = (self.folder / "unit.cpp").read_text()
        assert "\n// outside.patch: error: its patch changes more than the bodies" in unit
        assert "\n// in-constructor.patch: error: its patch no longer applies" in unit
