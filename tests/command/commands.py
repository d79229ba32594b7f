#!/usr/bin/env python3
"""The command as users run it: exit codes, messages, and the incident's figures.

usage: commands.py BROKERSIM SOURCE_DIR
"""
import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import time

brokersim, source = os.path.abspath(sys.argv[1]), os.path.abspath(sys.argv[2])
failures = []
checks = 0


def run(*arguments, **variables):
    """Exit code, stdout and stderr of one call, made from the source directory."""
    done = subprocess.run([brokersim, *arguments], cwd=source, text=True, capture_output=True,
                          timeout=300, check=False, env={**os.environ, **variables})
    return done.returncode, done.stdout, done.stderr


def expect(name, truth, detail=""):
    global checks
    checks += 1
    if not truth:
        failures.append(name)
        print(f"not ok: {name}\n{detail}", file=sys.stderr)


def bad_input():
    with tempfile.TemporaryDirectory() as folder:
        def scenario(text, name="bad-file.json"):
            path = os.path.join(tempfile.mkdtemp(dir=folder), name)
            with open(path, "w", encoding="utf-8") as file:
                file.write(text)
            return path

        good = ('{"format": 1, "name": "bad-file", "why": "w", '
                '"expect": {"holds": ["safety"]}%s}')
        cases = [
            ("a missing file", ["run", "no/such/file.json"], 3, "no/such/file.json"),
            ("an unknown name gets a suggestion", ["run", "chaos-3-leader-kil"], 3,
             "chaos-3-leader-kill"),
            ("broken JSON", ["run", scenario('{"format": 1,')], 3, "SCN001"),
            ("an unknown key", ["run", scenario(good % ', "wokload": {}')], 3, "workload"),
            ("an impossible value", ["run", scenario(good % ', "cluster": {"brokers": 0}')], 3,
             "SCN014"),
            ("a position", ["run", scenario(good % ',\n "cluster": {"brokers": 0}')], 3,
             "bad-file.json:2:25"),
            ("an unknown flag", ["run", "--sedes", "3"], 2, "did you mean --seeds?"),
            ("an unknown command", ["camapign"], 2, "did you mean campaign?"),
            ("a scenario without a command", ["quick-swarm"], 2, "run quick-swarm"),
            ("a seed that is none", ["run", "idle", "--seed", "banana"], 2, "banana"),
            ("no command", [], 2, "subcommand"),
            ("zero seeds", ["run", "idle", "--seeds", "0"], 5, "nothing to run"),
            ("a folder without scenarios", ["run", folder + "/empty"], 5, "no scenario"),
            ("a history that is none", ["check", "README.md"], 125, "README.md:1"),
            ("a missing history", ["check", "no/such/history"], 125, "no/such/history"),
        ]
        os.mkdir(folder + "/empty")
        for name, arguments, code, word in cases:
            got, out, err = run(*arguments)
            expect(f"{name}: exit {code}", got == code, f"exit {got}\n{err}")
            expect(f"{name}: says why", word in err, err)
            expect(f"{name}: no noise on stdout", out == "", out)


def json_lines():
    code, out, _ = run("run", "chaos-1-single-node-basic", "--seeds", "3", "--json")
    lines = [json.loads(line) for line in out.splitlines()]
    expect("run --json: exit 0 and a line per seed", code == 0 and len(lines) == 3, out)
    wanted = {"v", "type", "scenario", "source", "mutant", "seed", "verdict", "signature",
              "trace_hash", "events", "virtual_ns", "wall_ns", "attempts", "acked", "failed",
              "unknown", "unique", "lost", "duplicated", "phantom"}
    for line in lines:
        expect("run --json: every field of a seed line", wanted <= line.keys(), str(line))
        expect("run --json: seed and hash are strings",
               isinstance(line["seed"], str) and isinstance(line["trace_hash"], str))
    code, out, err = run("replay", "chaos-1-single-node-basic", "--seed", lines[0]["seed"],
                         "--json")
    again = json.loads(out)
    expect("replay: the same hash as run", code == 0 and
           again["trace_hash"] == lines[0]["trace_hash"], err)
    expect("replay: says so", "identical" in err, err)
    code, out, _ = run("replay", "chaos-1-single-node-basic", "--seed", lines[0]["seed"], "--log",
                       "short")
    expect("replay --log: shows the run and changes nothing", code == 0 and "leads" in out)


def write_small(folder, name, **keys):
    with open(os.path.join(folder, name + ".json"), "w", encoding="utf-8") as file:
        json.dump({"format": 1, "name": name, "why": "A test.", "expect": {"holds": ["safety"]},
                   "run": {"virtual_time": "1s"}, **keys}, file)


def catches(pid, number):
    """Whether a process has a handler for this signal."""
    mask = re.search(r"SigCgt:\s+(\w+)", pathlib.Path(f"/proc/{pid}/status").read_text()).group(1)
    return int(mask, 16) >> (number - 1) & 1


def selection():
    """Which scenarios and seeds run, and that all files are read before the first run."""
    with tempfile.TemporaryDirectory() as folder:
        write_small(folder, "first-one", tags=["pr"])
        write_small(folder, "second-one")
        code, out, _ = run("run", folder, "--dry-run", "--seeds", "7")
        expect("run --dry-run: what would run", code == 0 and out.count(" 7 seeds ") == 2, out)
        _, out, _ = run("run", folder, "--dry-run", "--seeds", "7", "--json")
        expect("and as JSON", [json.loads(line)["seeds"] for line in out.splitlines()] == [7, 7])
        expect("a commit has only hex digits",
               run("run", folder, "--seed", "a" * 39 + "z")[0] == 2)
        code, out, _ = run("run", folder, "--tag", "pr", "--seeds", "2", "--json")
        expect("run --tag: only those", code == 0 and out.count("first-one") == 2 and
               "second-one" not in out, out)
        code, _, err = run("run", folder, "--tag", "no-such")
        expect("run --tag: a tag that nothing has: 5", code == 5 and "no-such" in err, err)
        code, out, _ = run("run", folder + "/first-one.json", "--json",
                           BROKERSIM_SEEDS="3", BROKERSIM_SEED="9")
        expect("a variable stands for a flag", code == 0 and len(out.splitlines()) == 3, out)
        code, out, _ = run("run", folder + "/first-one.json", "--seeds", "1", "--json",
                           BROKERSIM_SEEDS="3")
        expect("and the flag beats it", len(out.splitlines()) == 1, out)
        write_small(folder, "too-slow", workload={"messages": 2000},
                    run={"virtual_time": "1h", "wall_limit": "1ms"})
        code, out, _ = run("run", folder + "/too-slow.json", "--until-fail", "--json", "--out",
                           folder + "/found")
        expect("run --until-fail: ends there", code == 6 and len(out.splitlines()) == 1, out)
        with subprocess.Popen([brokersim, "run", "quick-swarm", "--seeds", "1000000"],
                              cwd=source,
                              stderr=subprocess.PIPE, text=True) as process:
            while process.poll() is None and not catches(process.pid, signal.SIGINT):
                time.sleep(0.02)
            process.send_signal(signal.SIGINT)
            err = process.communicate(timeout=20)[1]
        expect("run: Ctrl-C ends it with a summary", process.returncode == 130
               and re.search(r"stopped after \d+ of \d+ seeds", err), err)
        write_small(folder, "wrong-one", wokload={})
        code, out, err = run("run", folder, "--seeds", "1", "--json")
        expect("a mistake in the last file: nothing runs", code == 3 and '"seed"' not in out and
               "SCN010" in out, out + err)


def until_fail():
    """It stops only where the scenario as a whole is no longer as expected."""
    with tempfile.TemporaryDirectory() as folder:
        out = ("-q", "--until-fail", "--out", folder + "/found")
        write_small(folder, "seldom-void", extends="base-three-brokers", workload={"messages": 20},
                    faults={"script": [{"id": "kill", "when": {"event": "leader_elected"},
                                        "do": "crash", "target": "n1", "for": "100ms"}]},
                    run={"virtual_time": "500ms",
                         "warm_up": {"choice": ["0s", "1s"], "weights": [300, 1]}})
        code, _, err = run("run", folder + "/seldom-void.json", "--seed", "100", "--seeds", "100",
                           *out)
        expect("--until-fail passes a void seed that is tolerated",
               code == 0 and " 100 runs " in err and " 1 void " in err, err)
        code, _, err = run("run", "idle-epoch-forgotten", *out)
        expect("and seeds that may miss a rare bug", code == 0 and " 20 runs " in err, err)
        write_small(folder, "too-rare", extends="idle-epoch-forgotten", run={},
                    expect={"in_seeds": {"at_least": 0.9, "of": 20}})
        code, _, err = run("run", folder + "/too-rare.json", "--seed", "9", "--seeds", "20", *out)
        expect("but not a share that is out of reach",
               code == 1 and re.search(r"in 18 of 20 runs; found in \d+ of the first", err), err)
        write_small(folder, "too-rare", extends="idle-epoch-forgotten", run={},
                    expect={"in_seeds": {"at_least": 0.9, "of": None}})
        code, _, err = run("run", folder + "/too-rare.json", *out)
        expect("also of the file's own seeds", code == 1 and "of the first" in err, err)


def matrix_children():
    """Their names have an @, as folders of Jenkins do, and may have a slash."""
    with tempfile.TemporaryDirectory(suffix="@2") as folder:
        write_small(folder, "two", workload={"messages": 20},
                    matrix={"workload.rate": ["100/s", "200/s"], "run.max_events": [100_000, 150]})
        path = folder + "/two.json"
        code, out, err = run("run", path, "--seeds", "1", "--json", "--out", folder + "/found")
        expect("all children run", code == 6 and out.count('"type":"seed"') == 4, out + err)
        code, out, err = run("scenario", "preview", path, "--seeds", "1", "--json")
        expect("and have a preview", code == 6 and len(out.splitlines()) == 4, out + err)
        child = path + "@rate=200/s,max_events=100000"
        code, out, err = run("scenario", "show", path, "--diff", child, "--json")
        expect("a difference as JSON", {"v": 1, "pointer": "/workload/rate", "value": "100/s",
                                        "other": "200/s"} in map(json.loads, out.splitlines()), err)
        code, _, err = run("scenario", "new", "of-child", "--from", child, "--in", folder)
        expect("a child is no base", code == 2 and "not one child" in err, err)
        drawn = subprocess.run([brokersim, "report", child, "--seed", "1"], cwd=folder,
                               capture_output=True, check=False)
        expect("a page is named after it", list(pathlib.Path(folder).glob("two@*.html")), drawn)


def another_folder():
    """From a folder without scenarios, those of the checkout are found by name."""
    with tempfile.TemporaryDirectory() as folder:
        def there(*arguments):
            return subprocess.run([brokersim, *arguments], cwd=folder, text=True, timeout=300,
                                  capture_output=True, check=False)

        made = there("scenario", "new", "of-my-own")
        expect("a new scenario extends one of the library", made.returncode == 0 and
               os.path.exists(folder + "/scenarios/of-my-own.json"), made.stderr)
        played = there("run", "of-my-own", "quick-swarm", "--seeds", "2")
        expect("both are found by name", played.returncode == 0 and "of-my-own " in played.stderr
               and "quick-swarm " in played.stderr, played.stderr)


def counters():
    """The verdict comes last; tables only for those who ask."""
    code, _, plain = run("run", "quick-swarm", "--seeds", "60")
    lines = plain.splitlines()
    expect("run: a line with the verdict", code == 0 and len(lines) < 5 and
           lines[-1].endswith("ok") and "of them pinned seeds" in lines[-1], plain)
    _, _, full = run("run", "quick-swarm", "--seeds", "60", "--counters")
    expect("run --counters: tables before it", "drawn in seeds" in full and "checks made" in full
           and full.splitlines()[-1].startswith("quick-swarm"), full)


def completion():
    """What a shell offers behind a line that ends with an unfinished word."""
    code, script, _ = run("--completion", "bash")
    expect("completion: exit 0", code == 0)
    cases = [("ca", ["campaign"]), ("run --un", ["--until-fail"]), ("run --net h", ["history"]),
             ("scenario fm", ["fmt"]), ("scenario check --j", ["--json"]),
             ("replay --wa", ["--watch"]), ("run scenarios/none", []), ("run che", [])]
    for line, offered in cases:
        words = ["brokersim", *line.split(" ")]
        call = (f"{script}\nCOMP_WORDS=({' '.join(words)}) COMP_CWORD={len(words) - 1}\n"
                "_brokersim\necho ${COMPREPLY[@]}")
        done = subprocess.run(["bash", "-c", call], text=True, capture_output=True, check=False)
        expect(f"completion of \"{line}\"", done.stdout.split() == offered, done)
    for shell in ("zsh", "fish"):
        code, script, _ = run("--completion", shell)
        expect(f"completion for {shell}", code == 0 and "until-fail" in script, script)
    expect("completion for no shell we know", run("--completion", "tcsh")[0] == 2)


def colours():
    def coloured(*flags, **variables):
        return "\x1b[" in run("run", "no-such-scenario", *flags, **variables)[2] + run(
            "run", "idle", "--seeds", "1", *flags, **variables)[2]

    expect("no colour in a pipe", not coloured())
    expect("FORCE_COLOR", coloured(FORCE_COLOR="1"))
    expect("FORCE_COLOR=0", not coloured(FORCE_COLOR="0", CLICOLOR_FORCE="1"))
    expect("CLICOLOR_FORCE", coloured(CLICOLOR_FORCE="1", TERM="dumb"))
    expect("NO_COLOR beats FORCE_COLOR", not coloured(FORCE_COLOR="1", NO_COLOR="1"))
    expect("--color beats both", coloured("--color", "always", NO_COLOR="1") and
           not coloured("--color", "never", FORCE_COLOR="1"))


def round_trip():
    with tempfile.TemporaryDirectory() as folder:
        history = os.path.join(folder, "history.jsonl")
        code, _, err = run("run", "chaos-5-rolling-restarts", "--seed", "7", "--history", history)
        expect("run --history: passes", code == 0, err)
        code, out, err = run("check", history, "--json")
        judged = json.loads(out.splitlines()[-1])
        expect("check: the judge says the same of the written history",
               code == 0 and judged["verdict"] == "PASS", out + err)


def rare_bug():
    """A planted bug that one seed in ten shows is found, however few seeds were asked for."""
    code, out, err = run("run", "entries-before-their-term", "--seeds", "1", "--json")
    if code == 77:
        return  # planted bugs are not built
    seeds = len([line for line in out.splitlines() if '"seed"' in line])
    expect("run --seeds: on until a planted bug shows", code == 0 and 1 < seeds < 100, err)


def incident():
    for scenario, lost, copies in [("incident-a-inline-wal-skipped", 30, 0),
                                   ("incident-b-flush-appends-again", 0, 29)]:
        for net in ["both", "history", "invariants"]:
            code, out, err = run("run", scenario, "--seeds", "20", "--json", "--net", net)
            expect(f"{scenario}: found within 20 seeds, net {net}", code == 0, err)
            if net != "both":
                continue
            for line in map(json.loads, out.splitlines()):
                expect(f"{scenario}: lost {lost}, extra copies {copies}",
                       (line["lost"], line["duplicated"]) == (lost, copies), str(line))
        code, _, err = run("run", scenario, "--seeds", "20")
        expect(f"{scenario}: names the message", "message orders/0 " in err, err)
        word = "never written" if lost else "written twice"
        expect(f"{scenario}: names the append that is {word}", word in err, err)
    code, out, err = run("check", "scenarios/library/incident/incident-c-foreign-log.jsonl")
    expect("incident c: a finding", code == 1, out)
    wanted = [
        "PHANTOM     91 records of other runs: f1a9e2d0 62, f2b04c77 29",
        "read        100 of 191 (sampled end): own 9, extra copies 0, foreign 91, corrupt 0",
        "loss        not trustworthy: reader stopped before the sampled end; "
        "91 foreign records in the log",
        "by bare id  received 71, missing 62, duplicates 29   "
        "(received + missing = 133 > sent 100: at least 33 foreign ids)",
    ]
    for line in wanted:
        expect(f"incident c: {line.split()[0]}", line in out, out)
    expect("incident c: nothing is called lost or doubled",
           "LOST_ACKED" not in out and "DUPLICATE" not in out, out)


bad_input()
json_lines()
completion()
selection()
until_fail()
matrix_children()
another_folder()
counters()
colours()
round_trip()
rare_bug()
incident()
print(f"{checks} checks, {len(failures)} failed")
sys.exit(1 if failures else 0)
