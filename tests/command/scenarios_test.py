"""`brokersim scenario` as users run it: what each subcommand prints, and its bad input."""

import json
import os
import shutil
import subprocess

from environment import BROKERSIM, ROOT
from support import run


def scenario(*arguments, cwd=ROOT):
    """Exit code, stdout and stderr of `brokersim scenario ...`."""
    done = run("scenario", *arguments, cwd=cwd, timeout=300)
    return done.returncode, done.stdout, done.stderr


def broken_scenario(folder):
    broken = os.path.join(folder, "broken.json")
    with open(broken, "w", encoding="utf-8") as file:
        file.write('{"format": 1,\n "name": "broken", "why": "w", "wokload": {}, '
                   '"expect": {"holds": ["safety"]}}')
    return broken


def test_bad_input(tmp_path):
    folder = str(tmp_path)
    broken = broken_scenario(folder)
    clashing = os.path.join(folder, "clashing.json")
    with open(clashing, "w", encoding="utf-8") as file:
        file.write('{"format": 1, "name": "clashing", "why": "w", "cluster": {"brokers":\n'
                   '             1}, "extends": "chaos-3-leader-kill"}')
    cases = [
        ("check: a missing file", ["check", "no/such.json"], 3, "no/such.json"),
        ("check: an unknown name", ["check", "chaos-3-leader-kil"], 3, "chaos-3-leader-kill"),
        ("check: a mistake", ["check", broken], 3, ":2:32: error[SCN010]"),
        ("check: no file", ["check"], 2, "scenario"),
        ("show: an unknown name", ["show", "quick-swrm"], 3, "quick-swarm"),
        ("show: a mistake", ["show", broken], 3, "SCN010"),
        ("show: no seed", ["show", "quick-swarm", "--seed", "x"], 2, "not a seed"),
        ("show: --seed with --json", ["show", "idle", "--seed", "1", "--json"], 2, "excludes"),
        ("show: a folder", ["show", "scenarios/library/base"], 3, "name one scenario"),
        ("show: no child of that name", ["show", "quick-swarm@acks=1"], 3, "SCN226"),
        ("preview: zero seeds", ["preview", "idle", "--seeds", "0"], 5, "nothing to preview"),
        ("preview: seeds that are none", ["preview", "idle", "--seeds", "x"], 2, "--seeds"),
        ("preview: a mistake", ["preview", broken], 3, "SCN010"),
        ("doc: an unknown word", ["doc", "acsk"], 2, "did you mean acks?"),
        ("fmt: broken JSON", ["fmt", os.path.join(folder, "none.json")], 3, "none.json"),
        ("list: a tag that nothing has", ["list", "--tag", "nosuch"], 5, "nosuch"),
        ("new: a base that is none", ["new", "x-y-z", "--from", "bse-three-brokers"], 3,
         "base-three-brokers"),
        ("new: a name that is taken", ["new", "quick-swarm"], 2, "already"),
        ("new: a name that is none", ["new", "No Name", "--in", folder], 3, "SCN014"),
        ("no subcommand", [], 2, "subcommand"),
        ("an unknown subcommand", ["shwo"], 2, "did you mean show?"),
        ("check: an inherited value that clashes", ["check", clashing], 3,
         "clashing.json:2:14: error[SCN201]"),
        ("check: what to do about it", ["check", clashing], 3,
         'write "topics" in the "cluster" of this file, too'),
    ]
    for name, arguments, code, word in cases:
        got, out, err = scenario(*arguments)
        assert got == code, f"{name}: exit {code}"
        assert word in err, f"{name}: says why"
        assert out == "", f"{name}: no noise on stdout"


def after_fix(folder, text):
    """What `check --fix` answers, and the text of the file afterwards."""
    path = os.path.join(folder, "fixable.json")
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)
    code, _, err = scenario("check", path, "--fix")
    with open(path, encoding="utf-8") as file:
        return code, file.read(), err


def test_check_outputs(tmp_path):
    folder = str(tmp_path)
    path = broken_scenario(folder)
    code, out, _ = scenario("check", path, "--json")
    line = json.loads(out.splitlines()[0])
    assert code == 3 and line["code"] == "SCN010" and (line["line"], line["column"]) == (2, 32), \
        f"check --json: a line per mistake: {out}"
    code, out, _ = scenario("check", path, "--ci", "github")
    assert code == 3 and out.startswith(f"::error file={path},line=2,col=32"), \
        f"check --ci github: a workflow command: {out}"
    code, text, err = after_fix(folder, '{"format": 1, "name": "fixable", "why": "\u00e9", '
                                '"wokload": {"massages": 5},\n "expect": {"hold": ["safty"]}}')
    assert code == 0 and '"\u00e9", "workload"' in text and '"holds"' in text, \
        f"check --fix: makes the edits that are certain: {text + err}"
    _, text, err = after_fix(folder, '{"format": 1, "name": "fixable", "why": "x", '
                             '"workload": {"acks": -1, "linger": 3}}')
    assert '"acks": "all", "linger": "3s"}' in text and ': -1 is now "all"' in err and \
        ': 3 is now "3s"' in err, "check --fix: understands Kafka's -1, and names its edits"
    start = '{"format": 1, "name": "fixable", "why": "x", "workload": {'
    for doubtful in ('"linger_ms": 5', '"nonidempotent": true',
                     '"messages": 3, "message": 5', '"messages": {"choice": [1 500]}'):
        code, text, err = after_fix(folder, start + doubtful + "}}")
        assert code == 3 and doubtful in text, f"check --fix: leaves {doubtful}: {text + err}"
    _, text, err = after_fix(folder, start + '"payload": "1kB", // "a" note\n"messages": 3}}')
    assert '"1KiB", // "a" note\n' in text, f"check --fix: keeps a comment: {text + err}"
    code, out, err = scenario("check", "scenarios/library", "scenarios/regressions")
    assert code == 0 and "checked" in err and out == "", f"check: the library is clean: {err}"


def test_vocabulary():
    for word, row in (("rolling", "rolling_restart"), ("handover", "transfer_leader"),
                      ("power", "lost_fsync")):
        code, out, _ = scenario("doc", word)
        assert code == 0 and row in out, f"doc {word}"


def test_examples():
    """What the description of the format prints as complete files is one."""
    code, _, err = scenario("check", "tests/datadriven/examples")
    assert code == 0 and "4 scenarios" in err, "the examples of the format are right"


def test_show():
    code, out, err = scenario("show", "quick-swarm", "--resolved")
    resolved = json.loads(out)
    assert code == 0 and resolved["run"]["warm_up"] == "2s", "show --resolved: whole and JSON"
    assert "hash " in err, "show: the hash"
    _, out, _ = scenario("show", "nightly-swarm", "--origin")
    rows = {line.split()[0]: line.split()[-1] for line in out.splitlines()}
    assert "nightly-swarm.json:" in rows["/run/max_events"], "show --origin: own"
    assert "quick-swarm.json:" in rows["/workload/acks"], "show --origin: inherited"
    assert rows["/run/warm_up"] == "default", "show --origin: default"
    _, out, _ = scenario("show", "nightly-swarm", "--json")
    rows = [json.loads(line) for line in out.splitlines()]
    assert len(rows) > 40 and "pointer" in rows[0], "show --json: a line per value"
    code, out, _ = scenario("show", "nightly-swarm", "--diff", "quick-swarm")
    assert code == 0 and "/run/virtual_time" in out and "/workload/acks" not in out, \
        "show --diff: what differs"
    first, again, other = (scenario("show", "extreme-swarm", "--seed", seed)[1]
                           for seed in ("17", "0x11", "18"))
    assert "/cluster/brokers = " in first and "wal.group_window = " in first and \
        first == again != other, "show --seed: the draws of that seed"


def test_author(tmp_path):
    """From `new` to a run, as a newcomer would."""
    folder = str(tmp_path)
    own = os.path.join(folder, "tree")
    shutil.copytree(os.path.join(ROOT, "scenarios"), os.path.join(own, "scenarios"))
    code, out, err = scenario("new", "my-first", cwd=own)
    path = out.strip()
    assert code == 0 and os.path.isfile(os.path.join(own, path)), \
        f"new: writes a file and says which: {out + err}"
    for base in ("small-log-acked-on-write", "two-of-three-rotten", "ack-on-write"):
        made = scenario("new", f"from-{base}", "--from", base, "--in", folder, cwd=own)
        assert made[0] == 0, f"new: from {base}, which must not pass"
    assert scenario("new", "my-first", cwd=own)[0] == 2, "new: never over a file"
    assert scenario("check", path, cwd=own)[0] == 0, "new: the file is right"
    assert scenario("fmt", "--check", path, cwd=own)[0] == 0, "new: the file is laid out"
    assert os.path.isfile(os.path.join(own, os.path.dirname(path), json.load(
        open(os.path.join(own, path)))["$schema"])), "new: the schema is where the file says"
    code, out, err = scenario("preview", "my-first", "--seeds", "10", cwd=own)
    assert code == 0 and "100 %" in out, \
        f"preview: the fault takes effect in every seed: {out + err}"
    code, out, _ = scenario("preview", "my-first", "--seeds", "10", "--json", cwd=own)
    got = json.loads(out)
    assert got["runs"] == 10 and got["faults"][0]["effective_seeds"] == 10 and \
        got["warnings"] == [], f"preview --json: counts: {out}"

    def brokersim_there(*arguments):
        return subprocess.run([BROKERSIM, *arguments], cwd=own, text=True, capture_output=True,
                              timeout=300, check=False)

    text = json.load(open(os.path.join(own, path)))
    json.dump({**text, "tags": ["regressions"],
               "expect": {**text["expect"], "max_ack_gap": "1ms"}},
              open(os.path.join(own, path), "w"))
    for seed in ("0x2a", "0x2b", "0x2a"):
        brokersim_there("run", path, "--seed", seed, "--out", "found")
        bundle = next(os.path.join("found", sub, f"{int(seed, 16):016x}")
                      for sub in os.listdir(os.path.join(own, "found")))
        pinned_one = brokersim_there("regress", "--pin", bundle)
        assert pinned_one.returncode == 0 and f'"seed": "{seed}"' in open(os.path.join(
            own, path)).read(), f"regress --pin: the scenario has its seed: {pinned_one.stderr}"
    assert scenario("check", path, cwd=own)[0] == 0, "and is right"
    played = brokersim_there("run", path, "--seeds", "2", "--json").stdout
    assert played.count('"type":"seed"') == 2 and f'"seed":"{seed}"' in played, \
        "and plays them first"

    full = os.path.join(own, path)
    text = json.load(open(full))
    text["faults"]["script"][0]["when"] = {"event": "wal_failed"}
    del text["faults"]["script"][0]["at"], text["faults"]["script"][0]["arm"]
    del text["regressions"]  # they were of another scenario
    json.dump(text, open(full, "w"))
    code, out, _ = scenario("preview", "my-first", "--seeds", "5", cwd=own)
    assert code == 6 and "SCN102" in out and "SCN104" in out and "recovery_sound is vacuous" in \
        out, f"preview: a fault that never fires, and what is vacuous for it: {out}"
    voided = "start-conflict-undeclared"
    assert scenario("preview", voided, "--seeds", "2")[0] == 0, "preview: void runs may be expected"
    unexpected = json.loads(scenario("show", voided, "--resolved")[1])
    unexpected["expect"] = {"holds": ["safety"]}
    json.dump(unexpected, open(os.path.join(own, f"{voided}.json"), "w"))
    code, out, _ = scenario("preview", f"{voided}.json", "--seeds", "2", cwd=own)
    assert code == 6 and "SCN113" in out, f"and are reported if they are not: {out}"
    for word in ("LOST_ACKED", "judge.lost_excused"):
        assert "a code of the judge" in scenario("doc", word)[1], f"doc knows {word}"
    code, out, _ = scenario("fmt", "--check", path, cwd=own)
    assert code == 1 and path in out, f"fmt --check: names the file, changes nothing: {out}"
    assert scenario("fmt", path, cwd=own)[0] == 0 and \
        scenario("fmt", "--check", path, cwd=own)[0] == 0, "fmt: lays it out"


def test_matrix(tmp_path):
    folder = str(tmp_path)
    path = os.path.join(folder, "varied.json")
    with open(path, "w", encoding="utf-8") as file:
        file.write('{"format": 1, "name": "varied", "why": "w", '
                   '"matrix": {"workload.acks": ["1", "all"]}, "run": {"virtual_time": "2s"}, '
                   '"expect": {"holds": ["safety"]}}')
    code, out, _ = scenario("list", path, "--json")
    names = [json.loads(line)["name"] for line in out.splitlines()]
    assert code == 0 and names == ["varied@acks=1", "varied@acks=all"], \
        f"matrix: a scenario per value: {out}"
    done = subprocess.run([BROKERSIM, "run", path, "--seeds", "2"], cwd=ROOT, text=True,
                          capture_output=True, timeout=300, check=False)
    assert done.returncode == 0 and "varied@acks=1 " in done.stderr and \
        "varied@acks=all " in done.stderr, f"matrix: run plays every child: {done.stderr}"
    done = subprocess.run([BROKERSIM, "run", path + "@acks=all", "--seeds", "2"], cwd=ROOT,
                          text=True, capture_output=True, timeout=300, check=False)
    assert done.returncode == 0 and "varied@acks=1 " not in done.stderr, \
        f"matrix: or one of them: {done.stderr}"


def test_pinned(tmp_path):
    folder = str(tmp_path)
    path = os.path.join(folder, "pinned.json")
    with open(path, "w", encoding="utf-8") as file:
        file.write('{"format": 1, "name": "pinned", "why": "w", "run": {"virtual_time": "2s"}, '
                   '"expect": {"holds": ["safety"]}, "regressions": [{"seed": "0x2a"}]}')
    done = subprocess.run([BROKERSIM, "run", path, "--json"], cwd=ROOT, text=True,
                          capture_output=True, timeout=300, check=False)
    seeds = [json.loads(line)["seed"] for line in done.stdout.splitlines()]
    assert len(seeds) == 2 and seeds[0] == "0x2a", \
        f"regressions: their seeds are played first: {done.stdout}"
    done = subprocess.run([BROKERSIM, "run", path, "--seeds", "3", "--json"], cwd=ROOT, text=True,
                          capture_output=True, timeout=300, check=False)
    assert done.stdout.count('"type":"seed"') == 3 and '"seed":"0x2a"' in done.stdout, \
        f"regressions: and count towards --seeds: {done.stdout}"


def test_doc():
    code, out, _ = scenario("doc")
    assert code == 0 and "scenario new" in out and len(out.splitlines()) < 50, \
        "doc: the format on a page"
    code, out, _ = scenario("doc", "acks", "crash", "SCN231", "T07", "R16")
    assert code == 0 and "workload.acks" in out and "args.kind" in out and "SCN231" in out and \
        "legality" in out, "doc: keys, kinds, codes, rows, rules"
    code, out, _ = scenario("doc", "--schema")
    with open(os.path.join(ROOT, "scenarios/scenario.v1.schema.json"), encoding="utf-8") as file:
        assert code == 0 and out == file.read(), "doc --schema: what is committed"
    code, out, _ = scenario("doc", "--coverage")
    assert code == 0 and "t07-power-loss-of-the-leader" in out, \
        "doc --coverage: rows and who covers them"
    code, out, _ = scenario("list", "--tag", "canary", "--tag", "raft")
    assert code == 0 and "promise-outlives-its-term" in out and "ack-on-write " not in out, \
        "list: all tags"


def test_deleted_knobs(tmp_path):
    path = tmp_path / "old.json"
    head = '{"format": 1, "name": "old", "why": "w", "extends": "base-one-broker",\n "tuning": {'
    for before, after in (
            ('"wal.recycle": true', ""),
            ('"wal.pad_groups": {"choice": [true, false]}, "raft.trailing": 3',
             '"raft.trailing": 3'),
            ('"raft.trailing": 3, "broker.acks1": "synced", "raft.read_index": false',
             '"raft.trailing": 3'),
            ('\n  "wal.frontier_slot": "off",\n  "raft.trailing": 3 // kept\n ',
             '\n  "raft.trailing": 3 // kept\n ')):
        path.write_text(head + before + "}}\n")
        done = run("run", path, "--seeds", 1, "--out", tmp_path / "out")
        assert done.returncode == 0 and "no longer exists" in done.stderr, "it runs, and warns"
        assert scenario("check", "--fix", path)[0] == 0
        assert path.read_text() == head + after + "}}\n", "--fix removes the keys, and only those"
