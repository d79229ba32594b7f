"""Runs clang-tidy on recent changes; with --all, or in a tree without a history, on all sources.

  tidy.py BUILD_FOLDER JOBS [--all]

clang-tidy spends most of its time on headers, so it checks several units of the build as one batch.
The units of a batch that fails are checked again one by one, and only their findings count: the
private names of two units may clash, which is no mistake. In a batch, one unit may supply an
#include that another lacks, so --all forms none.
"""

import concurrent.futures
import dataclasses
import functools
import json
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile

from sources import ROOT
from tidy_sources import changed, covering, headers_of

BATCH_SOURCES_MAX = 80  # bounds the memory, and the time that a failure costs
# Namespaces are not indented, so each of these finds the declarations at their scope.
TYPE = re.compile(r"^(?:struct|class|enum class|enum) (\w+)(?= [{:f])", re.MULTILINE)
VALUE = re.compile(r"^(?!namespace|template)\w[^(={\n]* (\w+)(?: =|\{|\[)", re.MULTILINE)
FUNCTION = re.compile(r"^[\w\[][^(=\n]* (\w+\((?:const )?[\w:]*)", re.MULTILINE)


@functools.cache
def declared_in(path):
    """Functions have the type of their first parameter, which tells most overloads apart."""
    text = path.read_text()
    return {name for kind in (TYPE, VALUE, FUNCTION) for name in kind.findall(text)}


@dataclasses.dataclass
class Unit:
    sources: list
    flags: list
    is_alone: bool = False  # the build compiles its source with no other

    @functools.cached_property
    def public(self):
        return {name for source in self.sources for header in headers_of(source)
                for name in declared_in(header)}

    @functools.cached_property
    def private(self):
        return {name for source in self.sources for name in declared_in(source)} - self.public

    @property
    def uses_catch(self):
        return "-DCATCH_CONFIG_FAST_COMPILE" in self.flags

    @property
    def options(self):
        """The flags that would change how another unit is checked; paths do not."""
        return [flag for flag in self.flags if not flag.startswith("-I") and '="' not in flag]

    def fits(self, other):
        """Whether the two probably compile as one."""
        return (not self.is_alone and not other.is_alone and self.options == other.options and
                self.private.isdisjoint(other.private | other.public) and
                self.public.isdisjoint(other.private))


def units_of(build):
    units = []
    for command in json.loads((build / "compile_commands.json").read_text()):
        path = pathlib.Path(command["file"])
        parts = re.findall(r'^#include "(/.*\.cpp)"', path.read_text(), re.MULTILINE)
        words = shlex.split(command["command"])
        units.append(Unit([*map(pathlib.Path, parts)] or [path], words[1:words.index("-o")],
                          is_alone=not parts))
    return units


def narrowed(units, chosen):
    """The units with only the chosen sources, each source once for each set of flags."""
    seen = set()
    for unit in units:
        sources = [source for source in unit.sources
                   if source in chosen and (source, *unit.flags) not in seen]
        seen.update((source, *unit.flags) for source in sources)
        if sources:
            yield dataclasses.replace(unit, sources=sources)


def sources_of(batch):
    return [source for unit in batch for source in unit.sources]


def batches_of(units):
    """The largest come first, so that the processors are done at about the same time."""
    batches = []
    for unit in sorted(units, key=lambda unit: -len(unit.sources)):
        for batch in batches:
            sources = sources_of([*batch, unit])
            has_room = len(set(sources)) == len(sources) <= BATCH_SOURCES_MAX
            if has_room and all(map(unit.fits, batch)):
                batch.append(unit)
                break
        else:
            batches.append([unit])
    return batches


def findings_of(batch):
    """What clang-tidy says against the units; empty if it accepts them."""
    # The broker's CHECK must be defined before that of Catch2, which then replaces it.
    first = [ROOT / "broker_core/base/check.h"] if batch[0].uses_catch else []
    with tempfile.NamedTemporaryFile("w", suffix=".cpp") as file:
        file.writelines(f'#include "{path}"\n' for path in first + sources_of(batch))
        file.flush()
        ended = subprocess.run(
            ["clang-tidy-22", "--quiet", f"--config-file={ROOT / '.clang-tidy'}", file.name, "--",
             *(flag for unit in batch for flag in unit.flags),
             "-Wno-c2y-extensions"],  # Catch2 uses __COUNTER__
            capture_output=True, text=True)
    if ended.returncode == 0:
        return ""
    return ended.stdout or f"{ended.stderr}clang-tidy ended with {ended.returncode}\n"


def check(batches, jobs):
    with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
        results = list(zip(batches, pool.map(findings_of, batches)))
        again = [[unit] for batch, found in results if found and len(batch) > 1 for unit in batch]
        return "".join([*(found for batch, found in results if len(batch) == 1),
                        *pool.map(findings_of, again)])


def main(build, jobs, *options):
    units = units_of(pathlib.Path(build))
    sources = set(sources_of(units))
    paths = None if "--all" in options else changed()
    chosen = narrowed(units, sources if paths is None else covering(paths, sources))
    batches = [[unit] for unit in chosen] if "--all" in options else batches_of(chosen)
    findings = check(batches, int(jobs))
    print(findings, end="")
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
