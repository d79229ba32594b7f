"""Foreign text cannot control a console, and every reader refuses input beyond its limits."""

import gzip
import json
import os
import re
import shutil
import time

import pytest

from environment import ROOT
from support import campaign, run, stuck_scenario

HOSTILE = "x\x1b[31m\x9b\r\n::error::forged ##[error]forged"
HEADER = {"format": "brokersim-history/1", "config": {"acks": "all", "idempotent": False}}
RELEASED = ROOT / "tests/released/d0b4304"


def written(tmp_path, name, content):
    path = tmp_path / name
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content if isinstance(content, bytes) else content.encode())
    return path


def is_safe(what, done, own_commands=False):
    """The text must arrive, or the test would prove nothing."""
    said = done.stdout + done.stderr
    commands = [line for line in said.splitlines() if line.lstrip().startswith("::")]
    assert "forged" in said, f"{what} shows the text"
    assert not re.search(r"[\x1b\x9b]|##\[", said) and bool(commands) == own_commands and \
        all(re.match(r"::(error|warning) (file|title)=", line) for line in commands), \
        f"{what} shows it safely: {repr(said)}"


def hostile_scenario(tmp_path):
    scenario = json.loads(stuck_scenario(tmp_path).read_text())
    scenario.update(name="hostile", why=HOSTILE, tags=[HOSTILE])
    scenario["faults"]["script"][0]["id"] = HOSTILE
    return written(tmp_path, "hostile.json", json.dumps(scenario))


def test_hostile_scenarios(tmp_path):
    path = hostile_scenario(tmp_path)
    for words in (["scenario", "list", path], ["scenario", "list", path, "--json"],
                  ["scenario", "show", path, "--resolved"], ["scenario", "preview", path],
                  ["run", path, "--seeds", 1, "-v", "--out", tmp_path / "run"],
                  ["replay", path, "--seed", 1, "--log", "short"]):
        is_safe(" ".join(map(str, words)), run(*words))
    listed = json.loads(run("scenario", "list", path, "--json").stdout)
    assert listed["why"] == HOSTILE, "JSON keeps the text"
    wrong = written(tmp_path, "wrong.json", json.dumps({"format": 1, "name": "wrong", HOSTILE: 1}))
    is_safe("an unknown key", run("scenario", "check", wrong))
    is_safe("its annotation", run("scenario", "check", wrong, "--ci", "github"), True)
    is_safe("an unknown option", run("run", path, f"--{HOSTILE}"))


def test_known_findings(tmp_path):
    known = written(tmp_path, "known.json", json.dumps([
        {"signature": "clean:LOST_ACKED/never_written/power", "issue": HOSTILE,
         "until": "2001-01-01", "note": HOSTILE}]))
    is_safe("a campaign", campaign(tmp_path / "night", "--seeds", 2, "--known", known, "--ci",
                                   "github", scenarios=[hostile_scenario(tmp_path)]), True)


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
    assert done.returncode == code and words in done.stderr and time.monotonic() - began < 60, \
        f"{what} is refused"


def test_nesting(tmp_path):
    deep = "[" * 100_000 + "]" * 100_000
    # A library copies the earlier members when an object grows, by recursion.
    nested = f'{{"a":{deep},"b":1,"c":2}}'
    wide = json.dumps({f"k{i}": 0 for i in range(20_001)})
    for text, words in ((nested, "nested deeper than 1000"), (wide, "20000 members")):
        history = gzip.compress(f"{json.dumps(HEADER)}\n{text}\n".encode())
        refuses("a history", 125, words, "check", written(tmp_path, "deep.jsonl.gz", history))
        refuses("its header", 125, words, "check", written(tmp_path, "deep.jsonl", text))
        refuses("a bundle", 125, words, "replay",
                written(tmp_path, "bundle/repro.json", text).parent)
        refuses("a manifest", 125, words, "merge",
                written(tmp_path, "part/manifest.json", text).parent)
    refuses("a scenario", 3, "nested deeper than 32", "run", written(tmp_path, "deep.json", nested))
    refuses("a list of known findings", 2, "nested deeper than 32", "merge", RELEASED / "shard-1",
            "--known", written(tmp_path, "deep.json", f"[{nested}]"), "--out", tmp_path / "merged")
    folder = shutil.copytree(RELEASED / "shard-1", tmp_path / "shard")
    for path in [*folder.glob("*.jsonl"), folder / "summary.json", folder / "status.json"]:
        path.write_text(nested + "\n")
    for command in "status", "merge":
        done = run(command, folder)
        assert done.returncode > 0, f"{command} survives deep results"
    done = run("check", "--csv", written(tmp_path, "sent", f"m1\n{nested}\nm2\n"),
               written(tmp_path, "received", f"m1\n{nested[:-2]}3}}\nm2\n"), "--complete")
    assert "LOST_ACKED 1" in done.stdout, "a payload may have any depth"


@pytest.mark.second_tier
def test_sizes(tmp_path):
    endless = written(tmp_path, "endless.gz", gzip.compress(b"x" * 2**24) * 65)
    refuses("a line of a history", 125, "more than 1024 MiB", "check", endless)
    huge = written(tmp_path, "huge.txt", "m1\n" * 1000)
    os.truncate(huge, 2**30 + 1)
    refuses("a list", 125, "larger than 1024 MiB", "check", "--csv", huge, huge)
    refuses("a list of known findings", 2, "larger than 1 MiB", "merge", RELEASED / "shard-1",
            "--known", endless, "--out", tmp_path / "merged")
