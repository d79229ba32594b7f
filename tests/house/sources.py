"""The source files of the project, and the rules that read them line by line."""

import functools
import pathlib
import re

ROOT = pathlib.Path(__file__).resolve().parents[2]
FOLDERS = ("broker_core", "docs", "faults", "files", "packaging", "reports", "scenarios", "sim",
           "tests")
LINE_COLUMNS_MAX = 100
# What earlier releases wrote: it stays as it is.
RELEASED = re.compile(r"/tests/released/[0-9a-f]{7}/")

# What runs inside a run is deterministic. These files act around runs, not in them.
DETERMINISTIC = ("broker_core/", "sim/", "faults/", "scenarios/")
AROUND_RUNS = re.compile(
    r"broker_core/posix/|"
    r"sim/(process|planted|harness|selection|findings|runner|coverage|locate|search)/|"
    r"sim/(campaign|mutants|live|command)/|sim/inspect/causes\.|"
    r"sim/systems/(?!broker/)|"  # std::chrono is their unit; runs check their determinism
    r"faults/kinds/kinds\.cpp$|"  # locks the list of kinds, to which a system may add
    r"sim/kernel/fiber\.(h|cpp)$|"  # limits the processor time of a step
    r"scenarios/src/\w+/(extends|library|parser|systems)\.(h|cpp)$")  # load and store files
BANNED_HEADERS = {
    "thread", "mutex", "shared_mutex", "condition_variable", "atomic", "future", "random",
    "chrono", "ctime", "time.h", "sys/time.h", "filesystem", "fstream", "unordered_map",
    "unordered_set", "locale", "regex"}
NEW_THREAD = re.compile(r"std::(?:j?thread|async)\b|pthread_create")
NEW_PROCESS = re.compile(
    r"(?<![\w.>])(?:v?fork|clone3?|f?exec[lv]p?e?|execveat|posix_spawnp?|system|popen)\s*\(")
SUBPROCESS = "sim/process/subprocess.cpp"
BANNED_NAMES = (
    (re.compile(r"(?<![\w.>])(?:std::)?time\s*\((?:nullptr|NULL|0|&)"), "time()"),
    (re.compile(r"(?<![\w.>])(?:std::)?s?rand\s*\("), "rand()"),
    (re.compile(r"\bgetenv\b"), "getenv"),
    (re.compile(r"\bstd::hash\b"), "std::hash"),
    (re.compile(r"\bstd::shuffle\b"), "std::shuffle"),
    (re.compile(r"\bstd::random_device\b"), "std::random_device"),
    (re.compile(r"\bstd::\w+_distribution\b"), "a std distribution"),
    (re.compile(r"\bstd::(?:map|set)<\s*(?:const\s+)?[\w:]+(?:\s+const)?\s*\*"),
     "a container ordered by addresses"),
    (re.compile(r"%p\b|fmt::ptr\b"), "a printed address"),
)
# nlohmann's reader demands the parameter; the value is read from the text instead.
FLOATS_ALLOWED = {"scenarios/src/syntax/json_reader.cpp"}
FLOAT = re.compile(r"\b(?:float|double)\b")
INCLUDE = re.compile(r"#\s*include\s*<([^>]+)>")
STREAM = re.compile(r"std::[io]?fstream\b|\bfopen\b")
# Built from pieces, so that this file obeys itself.
LEFTOVER = re.compile(r"\b(?:" + "|".join(("TO" "DO", "FIX" "ME", "XX" "X")) + r")\b")
ABSOLUTE_PATH = re.compile(
    r"""["'(\s=](/(?:home|root|work|tmp|usr|opt|mnt|srv|var|Users)/[\w./-]*)""")
# Paths that are the system's, not a machine's.
SYSTEM_PATHS = ("/usr/bin/env", "/usr/lib/cmake/Catch2")


@functools.cache
def all_files():
    found = (path for folder in FOLDERS for path in (ROOT / folder).rglob("*"))
    return sorted(path.relative_to(ROOT).as_posix() for path in found
                  if path.is_file() and "__pycache__" not in path.parts
                  and not RELEASED.search(path.as_posix()))


def files(*suffixes):
    """Repository-relative paths of the files with these suffixes, in a fixed order."""
    return [path for path in all_files() if path.endswith(suffixes)]


def texts():
    """Every file people write here, by path."""
    own = [name for name in ("CMakeLists.txt", "CMakePresets.json", "CONTRIBUTING.md", "README.md",
                             "dev", ".ci/run") if (ROOT / name).exists()]
    return own + files(".h", ".cpp", ".txt", ".json", ".py", ".sh", ".md", ".patch", ".js",
                       ".css")


@functools.cache
def without_comments(text):
    """The code alone, line by line as before. Strings stay."""
    def blank(match):
        whole = match.group(0)
        return whole if whole[0] in "\"'" else re.sub(r"[^\n]", " ", whole)
    return re.sub(r'//[^\n]*|/\*.*?\*/|"(?:\\.|[^"\\\n])*"|\'(?:\\.|[^\'\\\n])\'', blank, text,
                  flags=re.S)


def lines_with(pattern, text):
    """The numbers of the lines in which a match begins."""
    return sorted({text.count("\n", 0, found.start()) + 1 for found in pattern.finditer(text)})


def check_text(path, text, report):
    """Rules for every kind of text."""
    code = path == "dev" or path.endswith((".h", ".cpp", ".py", ".sh", ".js", ".css",
                                           "CMakeLists.txt"))
    for number, line in enumerate(text.split("\n"), 1):
        where = f"{path}:{number}"
        if path.endswith(".patch"):
            continue  # a patch holds what the patched file holds
        if "\t" in line:
            report(where, "a tab")
        if line != line.rstrip():
            report(where, "trailing blanks")
        if code and len(line) > LINE_COLUMNS_MAX:
            report(where, f"{len(line)} columns, at most {LINE_COLUMNS_MAX}")
        if LEFTOVER.search(line):
            report(where, "an open point belongs in an issue or a failing test")
        for found in ABSOLUTE_PATH.findall(line):
            if not found.startswith(SYSTEM_PATHS):
                report(where, f"an absolute path: {found}")


def check_streams(path, text, report):
    """Files are read and written by files/, which knows encodings and full disks."""
    if not path.startswith(("faults/", "reports/", "scenarios/", "sim/")):
        return
    for number in lines_with(STREAM, without_comments(text)):
        report(f"{path}:{number}", "read and write files with files/")


def check_first_line(path, text, report):
    """The first line says what the file is."""
    first = text.split("\n", 1)[0]
    if not re.match(r"// \S.{9,}", first):
        report(f"{path}:1", "the first line must be a comment that says what the file is")


def check_determinism(path, text, report):
    """Laws of everything that runs inside a run."""
    if not path.startswith(DETERMINISTIC) or AROUND_RUNS.match(path):
        return
    code = without_comments(text)
    for found in INCLUDE.finditer(code):
        if found.group(1) in BANNED_HEADERS:
            number = code.count("\n", 0, found.start()) + 1
            report(f"{path}:{number}", f"<{found.group(1)}> is banned inside a run")
    for pattern, name in BANNED_NAMES:
        for number in lines_with(pattern, code):
            report(f"{path}:{number}", f"{name} is banned inside a run")
    if path not in FLOATS_ALLOWED:
        for number in lines_with(FLOAT, code):
            report(f"{path}:{number}", "no floating point inside a run")


def check_threads(path, text, report):
    """Workers and the watchdog fork without exec, which is only safe with one thread."""
    if not path.startswith(("broker_core/posix/", "sim/live/", "tests/")):
        for number in lines_with(NEW_THREAD, without_comments(text)):
            report(f"{path}:{number}", "brokersim forks, so it must have one thread")


def check_processes(path, text, report):
    """One file of the simulator starts processes."""
    if path.startswith("sim/") and path != SUBPROCESS:
        for number in lines_with(NEW_PROCESS, without_comments(text)):
            report(f"{path}:{number}", "start processes with sim/process/subprocess.h")


def check_probes(report):
    """Each probe is declared once, and some code reaches it."""
    header = (ROOT / "broker_core/base/probes.h").read_text()
    names = re.findall(r"^\s*X\((\w+),", header, flags=re.M)
    for name in sorted(set(names)):
        if names.count(name) > 1:
            report("broker_core/base/probes.h", f"probe {name} is declared twice")
    code = "\n".join(without_comments((ROOT / path).read_text())
                     for path in files(".h", ".cpp") if path.startswith("broker_core/"))
    reached = set(re.findall(r"Probe::(\w+)", code))
    retired = re.findall(r'X\((\w+), "only in old results', header)  # they keep their numbers
    for name in names:
        if name not in reached and name not in retired:
            report("broker_core/base/probes.h", f"nothing reaches probe {name}")
