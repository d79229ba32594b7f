"""scenario-keys.md, knobs.md, faults.md, events.md and the tables of rules.md, from tables.cpp."""

import json
import pathlib
import re
import subprocess
from collections.abc import Iterator
from typing import Any

from help_text import sentence
from markup import bullets, code_list, link_to, prose, table

Row = dict[str, Any]
Tables = dict[str, list[Row]]

KEYS = """# Scenario keys

Every key of a scenario file, by the object that holds it. To begin, read
[Write a scenario](../how-to/write-a-scenario.md). `brokersim scenario doc WORD` explains one key,
fault kind, knob, event, property or diagnostic.

- Durations, sizes, rates and seeds are strings: `"250ms"`, `"64KiB"`, `"200/s"`, `"0x2a"`.
- A key that *may be drawn* also takes a [distribution](#distribution) in place of a value.
- Every object accepts the key `comment`, which is ignored."""

# Text below the heading of an object whose name alone does not tell where it stands.
PLACES = {
    "tuning": "Besides `swarm`, this object takes the [knobs](knobs.md).",
    "faults.script[]": "`do` names one of the [fault kinds](faults.md).",
    "when": "The trigger of a fault in `faults.script`, or of a burst in `workload.steps`. "
            "`event` names one of the [events and probes](events.md).",
    "arm": "The trigger of a fault in `faults.script` that waits for work in flight.",
    "faults.random.KIND": "`faults.random` has one such object for each [kind](faults.md) that is "
                          "to happen repeatedly.",
    "expect.that[]": "One [expectation](../how-to/state-expectations.md). It has exactly one of "
                     "the first four keys.",
    "distribution": 'An object in place of a value, such as `{"uniform": ["1ms", "5ms"]}`.',
    "exponential": "The value of `exponential` in a distribution."}

MEASUREMENTS = """A [condition](../how-to/state-expectations.md) compares one of these with a value.
A *state* has a value at each moment, a *total* grows from the start of its window, and a *summary*
is known only `at_end`. The name of an event or a probe is the total of its occurrences."""

KNOBS = """# Knobs

A knob is a setting of the simulated broker. A scenario sets it in its object `tuning`, to a value
or to a [distribution](scenario-keys.md#distribution):

```json
"tuning": {"wal.segment_bytes": "8KiB", "raft.election_timeout": {"uniform": ["150ms", "600ms"]}}
```

With `"swarm": true` in `tuning`, each seed gives a quarter of the other knobs one of their
*swarm values*. `brokerd` does not read knobs: it has [flags](commands.md#brokerd) for a few."""

DIFFERENCES = """## Where brokerd differs

The simulator's default applies if a scenario does not set the knob. The values of `brokerd` are
those for one partition and no optional flag: it derives the sizes of its segments and buffers from
`--memory` and the number of partitions. All other defaults are the same."""

FAULTS = """# Faults

Every kind of fault that a scenario can inject. The [fault model](../design/fault-model.md) explains
when a fault counts as effective, and how much damage a correct broker must survive.

```json
"faults": {
  "script": [{"id": "kill", "at": "1s", "do": "crash", "target": "leader(orders/0)", "for": "2s"}],
  "random": {"partition": {"every": "2s", "for": "1s"}, "drop": {"probability": 0.01}}
}
```

The tables give the keys that each kind accepts besides its
[trigger](scenario-keys.md#faultsscript):

- *target*: `target` names `brokers`, `clients`, `members` of a consumer group, or the brokers whose
  `links` suffer (by default all links). `brokersim scenario doc KIND` lists the forms of a target,
  such as `leader(orders/0)`.
- *keys*: `for`, `topology` (with `direction`), `only`, and the arguments in `args`, which the list
  below each table explains. An argument in bold is required.
- *random*: the key that says how often the kind strikes in `faults.random`: `every`, or a
  `probability` per message. A kind without one works only in `faults.script`."""

EVENTS = """# Events, probes and measurements

A *probe* is a named counter that proves that the broker got into a situation. A scenario can
require one in `expect.reaches` or `expect.sometimes`. The trigger `when` of a fault waits for a
probe or for an event of the simulation."""


def read_tables(program: pathlib.Path) -> Tables:
    tables: Tables = json.loads(subprocess.run([program], check=True,
                                               stdout=subprocess.PIPE).stdout)
    return tables


def values_of(row: Row) -> str:
    """The type and the range of a key, as a sentence without its full stop."""
    if row["words"]:
        words = code_list(row["words"], " or ")
        return f"A list of {words}" if row["type"].startswith("a list") else words
    kind: str = row["type"].split(" such as ")[0].rstrip(",").replace('"auto"', "`auto`")
    kind = kind[0].upper() + kind[1:] if kind != "true or false" else "`true` or `false`"
    return f"{kind} from {bare(row['low'])} to {bare(row['high'])}" if "low" in row else kind


def bare(value: str) -> str:
    """A value of a scenario file without the quotes of JSON."""
    return value.strip('"')


def key_item(row: Row, places: list[str]) -> str:
    path = f"{row['place']}.{row['key']}".lstrip(".")
    inner = [place for place in places if place in (path, f"{path}[]", f"{path}.KIND")
             or (place == row["key"] and row["type"] == "an object")]
    says_enough = inner or row["type"] in ("any value", "a list", "an object")
    facts = [] if says_enough else [values_of(row)]
    facts += ["required"] if row["required"] else []
    facts += [f"default `{row['default']}`"] if row["default"] else []
    facts += ["may be drawn"] if row["drawn"] else []
    name = link_to(inner[0], f"`{row['key']}`") if inner else f"`{row['key']}`"
    told = "; ".join(facts)
    return f"{name}: {prose(sentence(row['text']))}" + (
        f"\n  {told[0].upper()}{told[1:]}." if told else "")


def keys_page(tables: Tables) -> Iterator[str]:
    # faults.md lists the keys of faults.random, which are the kinds, and their arguments.
    rows = [row for row in tables["keys"]
            if row["key"] != "comment" and row["place"] not in ("faults.random", "args")]
    places = list(dict.fromkeys(row["place"] for row in rows))
    yield KEYS
    yield (f"The last sections list the {link_to('Properties', 'properties')} that `expect` names, "
           f"and the {link_to('Diagnostics', 'diagnostics')} of `scenario check`.")
    for place in places:
        yield f"## {place or 'Top level'}"
        if place in PLACES:
            yield PLACES[place]
        yield bullets(key_item(row, places) for row in rows if row["place"] == place)
    yield "## Properties"
    yield ("`holds` and `violates` name a property, a group (`safety`, `liveness`) or one of the "
           "[rules](rules.md) behind them.")
    for group in ("safety", "liveness"):
        yield f"### {group}"
        yield bullets(f"`{row['name']}`: {prose(sentence(row['text']))}\n"
                      f"  Checked by {code_list(row['ids'])}." for row in tables["properties"]
                      if row["liveness"] == (group == "liveness"))
    yield "## Diagnostics"
    yield ("SCN0xx are errors of format, SCN2xx errors of meaning, and SCN1xx warnings. "
           "`brokersim scenario doc CODE` explains one, with an example.")
    yield table(["code", "meaning"],
                ([row["code"], prose(row["title"])]
                 for row in sorted(tables["diagnostics"], key=lambda row: str(row["code"]))))


def knob_item(row: Row) -> str:
    facts = [values_of(row), f"default `{bare(row['default'])}`"]
    if row["brokerd"] != row["default"]:
        facts.append(f"**brokerd `{bare(row['brokerd'])}`**")
    if row["swarm"]:
        facts.append(f"swarm values {code_list(map(bare, row['swarm']))}")
    return f"`{row['key']}`: {prose(sentence(row['text']))}\n  {'; '.join(facts)}."


def knobs_page(tables: Tables) -> Iterator[str]:
    rows = tables["knobs"]
    yield KNOBS
    yield DIFFERENCES
    yield table(["knob", "simulator", "brokerd"],
                ([f"`{row['key']}`", bare(row["default"]), bare(row["brokerd"])]
                 for row in rows if row["brokerd"] != row["default"]))
    for group in dict.fromkeys(row["key"].split(".")[0] for row in rows):
        yield f"## {group}"
        yield bullets(knob_item(row) for row in rows if row["key"].startswith(f"{group}."))


def fault_row(row: Row) -> list[str]:
    keys = [f"`{key}`" for key, accepted in (
        ("for", row["lasts"]), ("topology", row["topology"] or row["target"] == "links"),
        ("only", row["only"])) if accepted]
    keys += [f"**`args.{one['key']}`**" if one["required"] else f"`args.{one['key']}`"
             for one in row["args"]]
    return [f"`{row['name']}`", prose(row["text"]), row["target"].replace("none", ""),
            ", ".join(keys),
            {"never": "", "every": "`every`", "per_message": "`probability`"}[row["placement"]]]


def faults_page(tables: Tables) -> Iterator[str]:
    rows = tables["faults"]
    yield FAULTS
    undrawn = [row["name"] for row in rows if row["placement"] != "never" and not row["swarm"]]
    if undrawn:
        yield (f'`"swarm": true` in `faults` draws from all random kinds except '
               f"{code_list(undrawn, ' and ')}. To get those, name them in `faults.random`. "
               "It draws the consumer faults in every run that has members.")
    groups: dict[str, list[Row]] = {}
    for row in rows:
        groups.setdefault("disk damage" if row["damage"] else row["group"], []).append(row)
    for group, kinds in groups.items():
        yield f"## {group.capitalize()}"
        if kinds[0]["damage"]:
            yield "These kinds corrupt or lose data, so the fault budget limits them."
        yield table(["kind", "effect", "target", "keys", "random"], map(fault_row, kinds))
        owners: dict[str, list[str]] = {}
        for kind in kinds:
            for argument in kind["args"]:
                owners.setdefault(key_item(argument, []), []).append(kind["name"])
        yield bullets(item.replace(":", f" ({', '.join(f'`{name}`' for name in names)}):", 1)
                      for item, names in owners.items())


def events_page(tables: Tables) -> Iterator[str]:
    yield EVENTS
    yield "## Measurements"
    yield MEASUREMENTS
    subjects = ["", "partition", "partition, step or producer", "group", "broker"]
    units = ["number", "time", "size", "rate", "percentage", "brokers"]
    kinds = ["state", "total", "summary"]
    yield table(["name", "of a", "is a", "meaning"],
                ([f"`{row['name']}`", subjects[row["of"]],
                  f"{kinds[row['kind']]}: {units[row['unit']]}", prose(row["text"])]
                 for row in tables["measurements"]))
    for name in ("events", "probes"):
        yield f"## {name.capitalize()}"
        yield table(["name", "meaning"],
                    ([f"`{row['name']}`", prose(row["text"])] for row in tables[name]))


def with_rules(page: str, tables: Tables) -> str:
    """The page with its four tables of rules, and with the sentences of the other ids."""
    def linked(rule: str) -> str:
        return link_to(rule) if f"\n### {rule}\n" in page else rule

    for letter in "RBGL":
        rules = table(["id", "class", "what must hold", "source"],
                      ([linked(rule["id"]), rule["class"], rule["sentence"], rule["source"]]
                       for rule in tables["rules"] if rule["class"] and rule["id"][0] == letter))
        old = re.search(rf"^\| id \|.*\n\|-.*\n\| \[?{letter}1\b.*(\n\|.*)*", page, re.M)
        if old is None:
            raise ValueError(f"rules.md has no table that begins with {letter}1")
        page = page.replace(old[0], rules)
    for code in (rule for rule in tables["rules"] if not rule["class"]):
        row = re.search(rf"^(?:\| \d+ )?\| {code['id']} \| ([^|]*) \|", page, re.M)
        if row is None:
            raise ValueError(f"rules.md has no row for {code['id']}")
        page = page[:row.start(1)] + code["sentence"] + page[row.end(1):]
    return page
