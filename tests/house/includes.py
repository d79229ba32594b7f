"""Which folder may name which: dependencies run one way."""

import re

from sources import ROOT, files

CORE = "broker_core/"
CONTRACT = "broker_core/env"
LOGIC = {"base", "env", "wal", "raft", "partition", "protocol", "groups", "broker", "server"}
# Folder of the including file -> folders it may include from, itself aside.
ALLOWED = {
    "broker_core/base": set(),
    CONTRACT: {"broker_core/base"},
    "broker_core/wal": {"broker_core/base", CONTRACT},
    "broker_core/raft": {"broker_core/base"},
    "broker_core/partition": {"broker_core/base"},
    "broker_core/protocol": {"broker_core/base"},
    "broker_core/groups": {"broker_core/base", "broker_core/partition", "broker_core/protocol"},
    "broker_core/broker": {CORE + name for name in LOGIC - {"broker", "server"}},
    "broker_core/server": {CORE + name for name in LOGIC - {"server"}},
    # No seed runs this folder, so it must not touch logs or votes.
    "broker_core/posix": {CORE + name for name in LOGIC - {"wal", "raft"}},
    "faults": {"broker_core/base"},
    "files": set(),
    }

# Folder of reports/, and of scenarios/src/ -> the folders beside it that it may include from.
REPORTS = {
    "terms": set(),
    "document": {"terms"},
    "history": set(),
    "judge": {"history"},
    "import": {"history", "judge"},
    "diagnosis": {"terms", "document", "history", "judge"},
    "results": {"terms", "history", "judge", "diagnosis"},
    "pages": {"terms", "document", "history", "judge", "diagnosis", "results"},
}
SCENARIOS = {
    "syntax": set(),
    "format": {"syntax"},
    "draw": {"syntax", "format"},
    "check": {"syntax", "format", "draw"},
    "load": {"syntax", "format", "check"},
    "doc": {"syntax", "format"},
}

KERNEL = {"engine", "devices", "rules", "kernel"}
RUNNER = {"inspect", "process", "planted", "selection", "findings", "runner"}
# The simulator, from the bottom up: which of its rooms a room may include from.
ROOMS = {
    "engine": set(),
    "devices": {"engine"},
    "rules": {"engine"},
    "kernel": {"engine", "devices", "rules"},
    "clients": KERNEL,
    "oracle": KERNEL | {"clients"},
    "drills": {"engine", "devices"},
    "world": KERNEL | {"clients", "oracle", "drills"},
    "run": KERNEL | {"clients", "oracle", "world"},
    "inspect": KERNEL | {"run"},
    "enumerate": {"engine", "devices", "clients", "world", "run"},
    "process": {"engine"},
    "planted": {"process"},
    "selection": {"run", "process", "planted"},
    "findings": {"engine", "rules", "run", "inspect", "process", "planted", "selection"},
    "runner": {"engine", "rules", "run"} | RUNNER,
    "coverage": {"process"},
    "locate": {"engine", "rules", "run", "coverage"} | RUNNER,
    "search": {"engine", "rules", "run", "coverage"} | RUNNER,
    "campaign": {"run", "coverage", "search"} | RUNNER,
    "mutants": {"run", "coverage", "search"} | RUNNER,
    "live": KERNEL | {"clients", "oracle", "world", "run"} | RUNNER,
    "command": {"engine", "run", "enumerate", "coverage", "locate", "campaign", "mutants",
                "search", "live"} | RUNNER,
}


def allow(parent, table, outside):
    for folder, beside in table.items():
        ALLOWED[parent + folder] = outside | {parent + name for name in beside}


ALLOWED["sim/systems"] = set()  # adapters use only the public interface
ALLOWED["sim/systems/broker"] = {"sim/systems"} | {CORE + name for name in LOGIC}
allow("reports/", REPORTS, {"files", "broker_core/base"})
allow("scenarios/src/", SCENARIOS, {"faults", "files", "sim/systems", "broker_core/base"})
ALLOWED["scenarios/src/doc"].add("reports/terms")
ALLOWED["scenarios/src/format"].add("reports/terms")
# Faults serve any system, so they reach the broker only through the interfaces of their engine.
ALLOWED["faults/engine"] = {"broker_core/base", CONTRACT, "faults", "scenarios/src/format",
                            "sim/engine", "sim/devices"}
allow("sim/", ROOMS, set(ALLOWED) - {"broker_core/posix", "sim/systems/broker"})
# The kernel must serve any system, so it knows nothing of Raft, the WAL or Kafka.
allow("sim/", {room: ROOMS[room] for room in KERNEL},
      {"broker_core/base", CONTRACT, "faults", "faults/engine", "sim/systems",
       "scenarios/src/format", "reports/terms", "reports/history", "reports/diagnosis"})
ALLOWED["faults/kinds"] = ALLOWED["faults/engine"] | {"faults/engine", "scenarios/src/check",
                                                      "scenarios/src/draw", "sim/systems"}
ALLOWED["sim/command"].add("sim/systems/broker")
ALLOWED["sim/live"].add("broker_core/posix")  # it starts and watches real processes

# The generator of the reference prints the tables of the scenario format and brokerd's settings.
ALLOWED["docs"] = {"faults", "scenarios/src/syntax", "scenarios/src/format", "scenarios/src/draw",
                   "broker_core/base", "broker_core/posix", "reports/terms"}

# CMake takes all sources of these folders.
GLOBBED = ("tests/sim/oracle/",)

# Programs outside include these headers by short names. Each belongs to a folder.
PUBLIC = {
    "reports/check.h": "reports/judge", "reports/finding.h": "reports/judge",
    "reports/history.h": "reports/history", "reports/judge.h": "reports/judge",
    "scenarios/parser.h": "scenarios/src/load", "scenarios/writer.h": "scenarios/src/format",
    "sim/observer.h": "sim/engine", "sim/run.h": "sim/run", "sim/trace.h": "sim/engine",
    "sim/world.h": "sim/world", "sim/harness/temporary_file.h": "sim/process"}

# A scenario describes its topics with the type that the broker takes: plain data over base/ids.h.
# The simulated disk shares its reserve of space with the real one, which needs only the contract.
# The oracle fills in parts of the result of a run, which are plain data too.
# The public header of the temporary file also declares the function that takes it.
# The arguments of a fault are keys of a scenario, and conditions name Kafka's error codes.
ALLOWED_FILES = {("faults", "scenarios/src/format/keys.h"),
                 ("sim/process", "sim/run/run.h"),
                 ("sim/oracle", "sim/world.h"),
                 ("scenarios/src/format", "broker_core/broker/topics.h"),
                 ("scenarios/src/format", "broker_core/protocol/error_code.h"),
                 ("sim/devices", "broker_core/server/space_reserve.h")}


def folder_of(path):
    if path in PUBLIC:
        return PUBLIC[path]
    parts = path.split("/")
    depth = {"broker_core": 2, "faults": 2, "reports": 2, "scenarios": 3, "sim": 2}.get(parts[0], 1)
    depth = 3 if path.startswith("sim/systems/broker/") else depth
    return "/".join(parts[:-1][:depth])


def breach_of(path, target):
    """What is wrong with an #include of `target` in the file `path`; None: nothing."""
    folder = folder_of(path)
    if folder == "tests":
        return None
    if folder not in ALLOWED:
        return f"{folder} is not in the dependency table"
    if (folder_of(target) not in ALLOWED[folder] | {folder}
            and (folder, target) not in ALLOWED_FILES):
        return f"{folder} must not know {folder_of(target)}"
    return None


def is_subscribed(path, rules):
    """The build includes every checker, but only a row of the table of rules makes it run."""
    checker = re.search(r"^class (\w+) : Checker", (ROOT / path).read_text(), flags=re.M)
    return checker is not None and re.search(rf" {checker[1]}[,)]", rules) is not None


def check_includes(report):
    included = set()
    for path in files(".h", ".cpp"):
        folder = folder_of(path)
        for number, line in enumerate((ROOT / path).read_text().split("\n"), 1):
            match = re.match(r'\s*#\s*include\s*"([^"]+)"', line)
            if not match:
                continue
            where, target = f"{path}:{number}", match.group(1)
            if target.endswith(".inc"):
                continue  # generated by the build
            neighbour = (ROOT / path).parent / target
            if folder == "tests" and neighbour.is_file():
                target = neighbour.relative_to(ROOT).as_posix()
            if not (ROOT / target).is_file():
                report(where, f'"{target}" is not a path from the top of the project')
                continue
            included.add(target)
            breach = breach_of(path, target)
            if breach:
                report(where, breach)
    listed = "\n".join((ROOT / path).read_text() for path in files(".txt")
                       if path.endswith("CMakeLists.txt"))
    rules = (ROOT / "reports/terms/rule_table.h").read_text()
    for path in files(".h"):
        if path not in included and not is_subscribed(path, rules):
            report(path, "no file includes it")
    for path in files(".cpp"):
        if path.split("/")[-1] not in listed and not path.startswith(GLOBBED):
            report(path, "no CMakeLists.txt lists it")
