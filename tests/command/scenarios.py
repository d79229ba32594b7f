#!/usr/bin/env python3
"""`brokersim scenario` as users run it: what each subcommand prints, and its bad input.

usage: scenarios.py BROKERSIM SOURCE_DIR
"""
import json
import os
import shutil
import subprocess
import sys
import tempfile

brokersim, source = os.path.abspath(sys.argv[1]), os.path.abspath(sys.argv[2])
failures = []
checks = 0


def run(*arguments, cwd=source):
    """Exit code, stdout and stderr of `brokersim scenario ...`."""
    done = subprocess.run([brokersim, "scenario", *arguments], cwd=cwd, text=True,
                          capture_output=True, timeout=300, check=False)
    return done.returncode, done.stdout, done.stderr


def expect(name, truth, detail=""):
    global checks
    checks += 1
    if not truth:
        failures.append(name)
        print(f"not ok: {name}\n{detail}", file=sys.stderr)


def bad_input(folder):
    broken = os.path.join(folder, "broken.json")
    with open(broken, "w", encoding="utf-8") as file:
        file.write('{"format": 1,\n "name": "broken", "why": "w", "wokload": {}, '
                   '"expect": {"holds": ["safety"]}}')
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
        got, out, err = run(*arguments)
        expect(f"{name}: exit {code}", got == code, f"exit {got}\n{err}")
        expect(f"{name}: says why", word in err, err)
        expect(f"{name}: no noise on stdout", out == "", out)


def after_fix(folder, text):
    """What `check --fix` answers, and the text of the file afterwards."""
    path = os.path.join(folder, "fixable.json")
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)
    code, _, err = run("check", path, "--fix")
    with open(path, encoding="utf-8") as file:
        return code, file.read(), err


def check_outputs(folder):
    path = os.path.join(folder, "broken.json")
    code, out, _ = run("check", path, "--json")
    line = json.loads(out.splitlines()[0])
    expect("check --json: a line per mistake", code == 3 and line["code"] == "SCN010" and
           (line["line"], line["column"]) == (2, 32), out)
    code, out, _ = run("check", path, "--ci", "github")
    expect("check --ci github: a workflow command",
           code == 3 and out.startswith(f"::error file={path},line=2,col=32"), out)
    code, text, err = after_fix(folder, '{"format": 1, "name": "fixable", "why": "\u00e9", '
                                '"wokload": {"massages": 5},\n "expect": {"hold": ["safty"]}}')
    expect("check --fix: makes the edits that are certain", code == 0 and
           '"\u00e9", "workload"' in text and '"holds"' in text, text + err)
    _, text, err = after_fix(folder, '{"format": 1, "name": "fixable", "why": "x", '
                             '"workload": {"acks": -1, "linger": 3}}')
    expect("check --fix: understands Kafka's -1, and names its edits",
           '"acks": "all", "linger": "3s"}' in text and ': -1 is now "all"' in err
           and ': 3 is now "3s"' in err, text + err)
    start = '{"format": 1, "name": "fixable", "why": "x", "workload": {'
    for doubtful in ('"linger_ms": 5', '"nonidempotent": true',
                     '"messages": 3, "message": 5', '"messages": {"choice": [1 500]}'):
        code, text, err = after_fix(folder, start + doubtful + "}}")
        expect(f"check --fix: leaves {doubtful}", code == 3 and doubtful in text, text + err)
    _, text, err = after_fix(folder, start + '"payload": "1kB" // "a" note\n"messages": 3}}')
    expect("check --fix: keeps a comment", '"1KiB", // "a" note\n' in text, text + err)
    code, out, err = run("check", "scenarios/library", "scenarios/regressions")
    expect("check: the library is clean", code == 0 and "checked" in err and out == "", err)


def words():
    for word, row in (("rolling", "rolling_restart"), ("handover", "transfer_leader"),
                      ("power", "lost_fsync")):
        code, out, err = run("doc", word)
        expect(f"doc {word}", code == 0 and row in out, out + err)


def examples():
    """What the description of the format prints as complete files is one."""
    code, _, err = run("check", "tests/datadriven/examples")
    expect("the examples of the format are right", code == 0 and "4 scenarios" in err, err)


def show():
    code, out, err = run("show", "quick-swarm", "--resolved")
    resolved = json.loads(out)
    expect("show --resolved: whole and JSON", code == 0 and
           resolved["run"]["warm_up"] == "2s", out)
    expect("show: the hash", "hash " in err, err)
    _, out, _ = run("show", "nightly-swarm", "--origin")
    rows = {line.split()[0]: line.split()[-1] for line in out.splitlines()}
    expect("show --origin: own", "nightly-swarm.json:" in rows["/run/max_events"], out)
    expect("show --origin: inherited", "quick-swarm.json:" in rows["/workload/acks"], out)
    expect("show --origin: default", rows["/run/warm_up"] == "default", out)
    _, out, _ = run("show", "nightly-swarm", "--json")
    rows = [json.loads(line) for line in out.splitlines()]
    expect("show --json: a line per value", len(rows) > 40 and "pointer" in rows[0], out)
    code, out, _ = run("show", "nightly-swarm", "--diff", "quick-swarm")
    expect("show --diff: what differs", code == 0 and "/run/virtual_time" in out and
           "/workload/acks" not in out, out)
    first, again, other = (run("show", "extreme-swarm", "--seed", seed)[1]
                           for seed in ("17", "0x11", "18"))
    expect("show --seed: the draws of that seed", "/cluster/brokers = " in first and
           "wal.group_window = " in first and first == again != other, first)


def author(folder):
    """From `new` to a run, as a newcomer would."""
    own = os.path.join(folder, "tree")
    shutil.copytree(os.path.join(source, "scenarios"), os.path.join(own, "scenarios"))
    code, out, err = run("new", "my-first", cwd=own)
    path = out.strip()
    expect("new: writes a file and says which", code == 0 and
           os.path.isfile(os.path.join(own, path)), out + err)
    for base in ("small-log-acked-on-write", "two-of-three-rotten", "ack-on-write"):
        made = run("new", f"from-{base}", "--from", base, "--in", folder, cwd=own)
        expect(f"new: from {base}, which must not pass", made[0] == 0, made[2])
    expect("new: never over a file", run("new", "my-first", cwd=own)[0] == 2)
    expect("new: the file is right", run("check", path, cwd=own)[0] == 0)
    expect("new: the file is laid out", run("fmt", "--check", path, cwd=own)[0] == 0)
    expect("new: the schema is where the file says", os.path.isfile(os.path.join(
        own, os.path.dirname(path), json.load(open(os.path.join(own, path)))["$schema"])))
    code, out, err = run("preview", "my-first", "--seeds", "10", cwd=own)
    expect("preview: the fault takes effect in every seed", code == 0 and "100 %" in out,
           out + err)
    code, out, _ = run("preview", "my-first", "--seeds", "10", "--json", cwd=own)
    got = json.loads(out)
    expect("preview --json: counts", got["runs"] == 10 and
           got["faults"][0]["effective_seeds"] == 10 and got["warnings"] == [], out)

    def brokersim_there(*arguments):
        return subprocess.run([brokersim, *arguments], cwd=own, text=True, capture_output=True,
                              timeout=300, check=False)

    text = json.load(open(os.path.join(own, path)))
    json.dump({**text, "tags": ["regressions"]}, open(os.path.join(own, path), "w"))
    for seed in ("0x2a", "0x2b", "0x2a"):
        brokersim_there("bundle", path, "--seed", seed, "--out", "found")
        bundle = next(os.path.join("found", sub, f"{int(seed, 16):016x}")
                      for sub in os.listdir(os.path.join(own, "found")))
        pinned_one = brokersim_there("regress", "--pin", bundle)
        expect("regress --pin: the scenario has its seed", pinned_one.returncode == 0 and
               f'"seed": "{seed}"' in open(os.path.join(own, path)).read(), pinned_one.stderr)
    expect("and is right", run("check", path, cwd=own)[0] == 0, run("check", path, cwd=own)[2])
    played = brokersim_there("run", path, "--seeds", "1", "--json").stdout
    expect("and plays both, once each", played.count('"type":"seed"') == 3, played)

    full = os.path.join(own, path)
    text = json.load(open(full))
    text["faults"]["script"][0]["when"] = {"event": "wal_failed"}
    del text["faults"]["script"][0]["at"], text["faults"]["script"][0]["arm"]
    del text["regressions"]  # they were of another scenario
    json.dump(text, open(full, "w"))
    code, out, _ = run("preview", "my-first", "--seeds", "5", cwd=own)
    expect("preview: a fault that never fires, and what is vacuous for it", code == 6 and
           "SCN102" in out and "SCN104" in out and "recovery_sound is vacuous" in out, out)
    voided = "start-conflict-undeclared"
    expect("preview: void runs may be expected", run("preview", voided, "--seeds", "2")[0] == 0)
    unexpected = json.loads(run("show", voided, "--resolved")[1])
    unexpected["expect"] = {"holds": ["safety"]}
    json.dump(unexpected, open(os.path.join(own, f"{voided}.json"), "w"))
    code, out, _ = run("preview", f"{voided}.json", "--seeds", "2", cwd=own)
    expect("and are reported if they are not", code == 6 and "SCN113" in out, out)
    for word in ("LOST_ACKED", "judge.lost_excused"):
        expect(f"doc knows {word}", "a code of the judge" in run("doc", word)[1])
    code, out, _ = run("fmt", "--check", path, cwd=own)
    expect("fmt --check: names the file, changes nothing", code == 1 and path in out, out)
    expect("fmt: lays it out", run("fmt", path, cwd=own)[0] == 0 and
           run("fmt", "--check", path, cwd=own)[0] == 0)


def matrix(folder):
    path = os.path.join(folder, "varied.json")
    with open(path, "w", encoding="utf-8") as file:
        file.write('{"format": 1, "name": "varied", "why": "w", '
                   '"matrix": {"workload.acks": ["1", "all"]}, "run": {"virtual_time": "2s"}, '
                   '"expect": {"holds": ["safety"]}}')
    code, out, _ = run("list", path, "--json")
    names = [json.loads(line)["name"] for line in out.splitlines()]
    expect("matrix: a scenario per value", code == 0 and
           names == ["varied@acks=1", "varied@acks=all"], out)
    done = subprocess.run([brokersim, "run", path, "--seeds", "2"], cwd=source, text=True,
                          capture_output=True, timeout=300, check=False)
    expect("matrix: run plays every child", done.returncode == 0 and
           "varied@acks=1 " in done.stderr and "varied@acks=all " in done.stderr, done.stderr)
    done = subprocess.run([brokersim, "run", path + "@acks=all", "--seeds", "2"], cwd=source,
                          text=True, capture_output=True, timeout=300, check=False)
    expect("matrix: or one of them", done.returncode == 0 and
           "varied@acks=1 " not in done.stderr, done.stderr)


def pinned(folder):
    path = os.path.join(folder, "pinned.json")
    with open(path, "w", encoding="utf-8") as file:
        file.write('{"format": 1, "name": "pinned", "why": "w", "run": {"virtual_time": "2s"}, '
                   '"expect": {"holds": ["safety"]}, "regressions": [{"seed": "0x2a"}]}')
    done = subprocess.run([brokersim, "run", path, "--json"], cwd=source, text=True,
                          capture_output=True, timeout=300, check=False)
    seeds = [json.loads(line)["seed"] for line in done.stdout.splitlines()]
    expect("regressions: their seeds are played first", len(seeds) == 2 and seeds[0] == "0x2a",
           done.stdout)
    done = subprocess.run([brokersim, "run", path, "--seeds", "3", "--json"], cwd=source, text=True,
                          capture_output=True, timeout=300, check=False)
    expect("regressions: and before a number of others", done.stdout.count('"type":"seed"') == 4 and
           '"seed":"0x2a"' in done.stdout, done.stdout)


def doc():
    code, out, _ = run("doc")
    expect("doc: the format on a page", code == 0 and "scenario new" in out and
           len(out.splitlines()) < 50, out)
    code, out, _ = run("doc", "acks", "crash", "SCN231", "T07", "R16")
    expect("doc: keys, kinds, codes, rows, rules", code == 0 and "workload.acks" in out and
           "args.kind" in out and "SCN231" in out and "legality" in out, out)
    code, out, _ = run("doc", "--schema")
    with open(os.path.join(source, "scenarios/scenario.v1.schema.json"), encoding="utf-8") as file:
        expect("doc --schema: what is committed", code == 0 and out == file.read())
    code, out, _ = run("doc", "--coverage")
    expect("doc --coverage: rows and who covers them", code == 0 and
           "t07-power-loss-of-the-leader" in out, out)
    code, out, _ = run("list", "--tag", "canary", "--tag", "raft")
    expect("list: all tags", code == 0 and "promise-outlives-its-term" in out and
           "ack-on-write " not in out, out)


with tempfile.TemporaryDirectory() as temporary:
    bad_input(temporary)
    check_outputs(temporary)
    matrix(temporary)
    pinned(temporary)
    author(temporary)
examples()
show()
doc()
words()
print(f"{checks} checks, {len(failures)} failed")
sys.exit(1 if failures else 0)
