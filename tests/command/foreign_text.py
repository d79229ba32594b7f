"""Foreign text cannot control a console, and every reader refuses input beyond its limits.

usage: foreign_text.py BROKERSIM SOURCE_DIR [TEST...]
"""

import gzip
import json
import os
import re
import shutil
import time
from pathlib import Path

from support import ROOT, WORK, campaign, expect, main, run, stuck_scenario

HOSTILE = "x\x1b[31m\x9b\r\n::error::forged ##[error]forged"
HEADER = {"format": "brokersim-history/1", "config": {"acks": "all", "idempotent": False}}
RELEASED = Path(ROOT) / "tests/released/d0b4304"


def written(name, content):
    path = WORK / name
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content if isinstance(content, bytes) else content.encode())
    return path


def is_safe(what, done, own_commands=False):
    """The text must arrive, or the test would prove nothing."""
    said = done.stdout + done.stderr
    commands = [line for line in said.splitlines() if line.lstrip().startswith("::")]
    expect(f"{what} shows the text", "forged" in said, said)
    expect(f"{what} shows it safely",
           not re.search(r"[\x1b\x9b]|##\[", said) and bool(commands) == own_commands and
           all(re.match(r"::(error|warning) (file|title)=", line) for line in commands), repr(said))


def hostile_scenario():
    scenario = json.loads(stuck_scenario().read_text())
    scenario.update(name="hostile", why=HOSTILE, tags=[HOSTILE])
    scenario["faults"]["script"][0]["id"] = HOSTILE
    return written("hostile.json", json.dumps(scenario))


def test_scenarios():
    path = hostile_scenario()
    for words in (["scenario", "list", path], ["scenario", "list", path, "--json"],
                  ["scenario", "show", path, "--resolved"], ["scenario", "preview", path],
                  ["run", path, "--seeds", 1, "-v", "--out", WORK / "run"],
                  ["replay", path, "--seed", 1, "--log", "short"]):
        is_safe(" ".join(map(str, words)), run(*words))
    listed = json.loads(run("scenario", "list", path, "--json").stdout)
    expect("JSON keeps the text", listed["why"] == HOSTILE, listed)
    wrong = written("wrong.json", json.dumps({"format": 1, "name": "wrong", HOSTILE: 1}))
    is_safe("an unknown key", run("scenario", "check", wrong))
    is_safe("its annotation", run("scenario", "check", wrong, "--ci", "github"), True)
    is_safe("an unknown option", run("run", path, f"--{HOSTILE}"))


def test_known_findings():
    known = written("known.json", json.dumps([
        {"signature": "clean:LOST_ACKED/never_written/power", "issue": HOSTILE,
         "until": "2001-01-01", "note": HOSTILE}]))
    is_safe("a campaign", campaign(WORK / "night", "--seeds", 2, "--known", known, "--ci", "github",
                                   scenarios=[hostile_scenario()]), True)


def test_histories():
    send = {"f": "send", "key": HOSTILE, "value": HOSTILE}
    ops = [{"process": 1, "type": "ok", "f": "send", "mops": [send]},
           {"process": "drain", "type": "ok", "f": "drain", "key": HOSTILE, "start": 0, "hw": 0,
            "records": []}]
    for what, lines in (("a lost message", ops), ("a second drain", ops + ops[1:]),
                        ("an unknown op", [ops[0] | {"f": HOSTILE}])):
        for options in [], ["--json"]:
            is_safe(what, run("check", "-", *options,
                              input="\n".join(map(json.dumps, [HEADER, *lines]))))


def refuses(what, code, words, *arguments):
    began = time.monotonic()
    done = run(*arguments)
    expect(f"{what} is refused", done.returncode == code and words in done.stderr and
           time.monotonic() - began < 60, f"{done.returncode} {done.stderr[:300]}")


def test_nesting():
    deep = "[" * 100_000 + "]" * 100_000
    # A library copies the earlier members when an object grows, by recursion.
    nested = f'{{"a":{deep},"b":1,"c":2}}'
    wide = json.dumps({f"k{i}": 0 for i in range(20_001)})
    for text, words in ((nested, "nested deeper than 2000 levels"), (wide, "20000 members")):
        history = gzip.compress(f"{json.dumps(HEADER)}\n{text}\n".encode())
        refuses("a history", 125, words, "check", written("deep.jsonl.gz", history))
        refuses("its header", 125, words, "check", written("deep.jsonl", text))
        refuses("a bundle", 125, words, "replay", written("bundle/repro.json", text).parent)
        refuses("a manifest", 125, words, "merge", written("part/manifest.json", text).parent)
    refuses("a scenario", 3, "nested deeper than 32", "run", written("deep.json", nested))
    refuses("a list of known findings", 2, "nested deeper than 32", "merge", RELEASED / "shard-1",
            "--known", written("deep.json", f"[{nested}]"), "--out", WORK / "merged")
    folder = shutil.copytree(RELEASED / "shard-1", WORK / "shard")
    for path in [*folder.glob("*.jsonl"), folder / "summary.json", folder / "status.json"]:
        path.write_text(nested + "\n")
    for command in "status", "merge":
        done = run(command, folder)
        expect(f"{command} survives deep results", done.returncode > 0, done.stderr[:300])
    done = run("check", "--csv", written("sent", f"m1\n{nested}\nm2\n"),
               written("received", f"m1\n{nested[:-2]}3}}\nm2\n"), "--complete")
    expect("a payload may have any depth", "LOST_ACKED 1" in done.stdout, done.stderr[:300])


def test_sizes():
    endless = written("endless.gz", gzip.compress(b"x" * 2**24) * 65)
    refuses("a line of a history", 125, "more than 1024 MiB", "check", endless)
    huge = written("huge.txt", "m1\n" * 1000)
    os.truncate(huge, 2**30 + 1)
    refuses("a list", 125, "larger than 1024 MiB", "check", "--csv", huge, huge)
    refuses("a list of known findings", 2, "larger than 1 MiB", "merge", RELEASED / "shard-1",
            "--known", endless, "--out", WORK / "merged")


main([test_scenarios, test_known_findings, test_histories, test_nesting, test_sizes], [])
