"""The command as users run it: exit codes, messages, and the incident's figures."""

import json
import os
import pathlib
import re
import signal
import subprocess
import tempfile
import time

import pytest

from environment import BROKERSIM, ROOT
from support import call


def test_bad_input(tmp_path):
    folder = str(tmp_path)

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
        got, out, err = call(*arguments)
        assert got == code, f"{name}: exit {code}"
        assert word in err, f"{name}: says why"
        assert out == "", f"{name}: no noise on stdout"


def test_json_lines():
    code, out, _ = call("run", "chaos-1-single-node-basic", "--seeds", "3", "--json")
    lines = [json.loads(line) for line in out.splitlines()]
    assert code == 0 and len(lines) == 3, "run --json: exit 0 and a line per seed"
    wanted = {"v", "type", "scenario", "source", "mutant", "seed", "verdict", "signature",
              "trace_hash", "events", "virtual_ns", "wall_ns", "attempts", "acked", "failed",
              "unknown", "unique", "lost", "duplicated", "phantom"}
    for line in lines:
        assert wanted <= line.keys(), f"run --json: every field of a seed line: {line}"
        assert isinstance(line["seed"], str) and isinstance(line["trace_hash"], str), \
            "run --json: seed and hash are strings"
    code, out, err = call("replay", "chaos-1-single-node-basic", "--seed", lines[0]["seed"],
                          "--json")
    again = json.loads(out)
    assert code == 0 and again["trace_hash"] == lines[0]["trace_hash"], \
        "replay: the same hash as run"
    assert "identical" in err, "replay: says so"
    code, out, _ = call("replay", "chaos-1-single-node-basic", "--seed", lines[0]["seed"], "--log",
                        "short")
    assert code == 0 and "leads" in out, "replay --log: shows the run and changes nothing"


def write_small(folder, name, **keys):
    with open(os.path.join(folder, name + ".json"), "w", encoding="utf-8") as file:
        json.dump({"format": 1, "name": name, "why": "A test.", "expect": {"holds": ["safety"]},
                   "run": {"virtual_time": "1s"}, **keys}, file)


def catches(pid, number):
    """Whether a process has a handler for this signal."""
    mask = re.search(r"SigCgt:\s+(\w+)", pathlib.Path(f"/proc/{pid}/status").read_text()).group(1)
    return int(mask, 16) >> (number - 1) & 1


def test_selection(tmp_path):
    """Which scenarios and seeds run, and that all files are read before the first run."""
    folder = str(tmp_path)
    write_small(folder, "first-one", tags=["pr"])
    write_small(folder, "second-one")
    code, out, _ = call("run", folder, "--dry-run", "--seeds", "7")
    assert code == 0 and out.count(" 7 seeds ") == 2, "run --dry-run: what would run"
    _, out, _ = call("run", folder, "--dry-run", "--seeds", "7", "--json")
    assert [json.loads(line)["seeds"] for line in out.splitlines()] == [7, 7], "and as JSON"
    assert call("run", folder, "--seed", "a" * 39 + "z")[0] == 2, "a commit has only hex digits"
    code, out, _ = call("run", folder, "--tag", "pr", "--seeds", "2", "--json")
    assert code == 0 and out.count("first-one") == 2 and "second-one" not in out, \
        "run --tag: only those"
    code, _, err = call("run", folder, "--tag", "no-such")
    assert code == 5 and "no-such" in err, "run --tag: a tag that nothing has: 5"
    code, out, _ = call("run", folder + "/first-one.json", "--json",
                        BROKERSIM_SEEDS="3", BROKERSIM_SEED="9")
    assert code == 0 and len(out.splitlines()) == 3, "a variable stands for a flag"
    code, out, _ = call("run", folder + "/first-one.json", "--seeds", "1", "--json",
                        BROKERSIM_SEEDS="3")
    assert len(out.splitlines()) == 1, "and the flag beats it"
    write_small(folder, "too-slow", workload={"messages": 2000},
                run={"virtual_time": "1h", "wall_limit": "1ms"})
    code, out, _ = call("run", folder + "/too-slow.json", "--until-fail", "--json", "--out",
                        folder + "/found")
    assert code == 6 and len(out.splitlines()) == 1, "run --until-fail: ends there"
    with subprocess.Popen([BROKERSIM, "run", "quick-swarm", "--seeds", "1000000"],
                          cwd=ROOT,
                          stderr=subprocess.PIPE, text=True) as process:
        while process.poll() is None and not catches(process.pid, signal.SIGINT):
            time.sleep(0.02)
        process.send_signal(signal.SIGINT)
        err = process.communicate(timeout=20)[1]
    assert process.returncode == 130 and re.search(r"stopped after \d+ of \d+ seeds", err), \
        "run: Ctrl-C ends it with a summary"
    write_small(folder, "wrong-one", wokload={})
    code, out, err = call("run", folder, "--seeds", "1", "--json")
    assert code == 3 and '"seed"' not in out and "SCN010" in out, \
        "a mistake in the last file: nothing runs"


@pytest.mark.targets("mutants")
def test_until_fail(tmp_path):
    """It stops only where the scenario as a whole is no longer as expected."""
    folder = str(tmp_path)
    out = ("-q", "--until-fail", "--out", folder + "/found")
    write_small(folder, "seldom-void", extends="base-three-brokers", workload={"messages": 20},
                faults={"script": [{"id": "kill", "when": {"event": "leader_elected"},
                                    "do": "crash", "target": "n1", "for": "100ms"}]},
                run={"virtual_time": "500ms",
                     "warm_up": {"choice": ["0s", "1s"], "weights": [300, 1]}})
    code, _, err = call("run", folder + "/seldom-void.json", "--seed", "100", "--seeds", "100",
                        *out)
    assert code == 0 and " 100 runs " in err and " 1 void " in err, \
        "--until-fail passes a void seed that is tolerated"
    code, _, err = call("run", "idle-epoch-forgotten", *out)
    assert code == 0 and " 20 runs " in err, "and seeds that may miss a rare bug"
    code, lines, _ = call("run", "standard", "--plant", "vote-ignores-the-log", "--json", *out)
    verdicts = re.findall(r'"type":"seed".*?"verdict":"(\w+)"', lines)
    assert code == 0 and verdicts.index("fail") == len(verdicts) - 1, "one failure finds a plant"
    write_small(folder, "too-rare", extends="idle-epoch-forgotten", run={},
                expect={"in_seeds": {"at_least": 0.9, "of": 20}})
    code, _, err = call("run", folder + "/too-rare.json", "--seed", "9", "--seeds", "20", *out)
    assert code == 1 and re.search(r"in 18 of 20 runs; found in \d+ of the first", err), \
        "but not a share that is out of reach"
    write_small(folder, "too-rare", extends="idle-epoch-forgotten", run={},
                expect={"in_seeds": {"at_least": 0.9, "of": None}})
    code, _, err = call("run", folder + "/too-rare.json", *out)
    assert code == 1 and "of the first" in err, "also of the file's own seeds"


def test_matrix_children():
    """Their names have an @, as folders of Jenkins do, and may have a slash."""
    with tempfile.TemporaryDirectory(suffix="@2") as folder:
        write_small(folder, "two", workload={"messages": 20},
                    matrix={"workload.rate": ["100/s", "200/s"], "run.max_events": [100_000, 150]})
        path = folder + "/two.json"
        code, out, err = call("run", path, "--seeds", "1", "--json", "--out", folder + "/found")
        assert code == 6 and out.count('"type":"seed"') == 4, "all children run"
        code, out, err = call("scenario", "preview", path, "--seeds", "1", "--json")
        assert code == 6 and len(out.splitlines()) == 4, "and have a preview"
        child = path + "@rate=200/s,max_events=100000"
        code, out, err = call("scenario", "show", path, "--diff", child, "--json")
        assert {"v": 1, "pointer": "/workload/rate", "value": "100/s",
                "other": "200/s"} in map(json.loads, out.splitlines()), "a difference as JSON"
        code, _, err = call("scenario", "new", "of-child", "--from", child, "--in", folder)
        assert code == 2 and "not one child" in err, "a child is no base"
        drawn = subprocess.run([BROKERSIM, "report", child, "--seed", "1"], cwd=folder,
                               capture_output=True, check=False)
        assert list(pathlib.Path(folder).glob("two@*.html")), f"a page is named after it: {drawn}"


def test_another_folder(tmp_path):
    """From a folder without scenarios, those of the checkout are found by name."""
    folder = str(tmp_path)

    def there(*arguments):
        return subprocess.run([BROKERSIM, *arguments], cwd=folder, text=True, timeout=300,
                              capture_output=True, check=False)

    made = there("scenario", "new", "of-my-own")
    assert made.returncode == 0 and os.path.exists(folder + "/scenarios/of-my-own.json"), \
        f"a new scenario extends one of the library: {made.stderr}"
    played = there("run", "of-my-own", "quick-swarm", "--seeds", "2")
    assert played.returncode == 0 and "of-my-own " in played.stderr and \
        "quick-swarm " in played.stderr, f"both are found by name: {played.stderr}"


def test_counters():
    """The verdict comes last; tables only for those who ask."""
    code, _, plain = call("run", "quick-swarm", "--seeds", "60")
    lines = plain.splitlines()
    assert code == 0 and len(lines) < 5 and lines[-1].endswith("ok") and \
        "of them pinned seeds" in lines[-1], f"run: a line with the verdict: {plain}"
    _, _, full = call("run", "quick-swarm", "--seeds", "60", "--counters")
    assert "drawn in seeds" in full and "checks made" in full and \
        full.splitlines()[-1].startswith("quick-swarm"), "run --counters: tables before it"


def test_completion():
    """What a shell offers behind a line that ends with an unfinished word."""
    code, script, _ = call("--completion", "bash")
    assert code == 0, "completion: exit 0"
    cases = [("ca", ["campaign"]), ("run --un", ["--until-fail"]), ("run --net h", ["history"]),
             ("scenario fm", ["fmt"]), ("scenario check --j", ["--json"]),
             ("replay --wa", ["--watch"]), ("run scenarios/none", []), ("run che", [])]
    for line, offered in cases:
        words = [BROKERSIM, *line.split(" ")]
        program = (f"{script}\nCOMP_WORDS=({' '.join(words)}) COMP_CWORD={len(words) - 1}\n"
                   "_brokersim\necho ${COMPREPLY[@]}")
        done = subprocess.run(["bash", "-c", program], text=True, capture_output=True, check=False)
        assert done.stdout.split() == offered, f"completion of \"{line}\""
    for shell in ("zsh", "fish"):
        code, script, _ = call("--completion", shell)
        assert code == 0 and "--complete " in script, f"completion for {shell}"
    assert call("--completion", "tcsh")[0] == 2, "completion for no shell we know"


def test_colours():
    def coloured(*flags, **variables):
        return "\x1b[" in call("run", "no-such-scenario", *flags, **variables)[2] + call(
            "run", "idle", "--seeds", "1", *flags, **variables)[2]

    assert not coloured(), "no colour in a pipe"
    assert coloured(FORCE_COLOR="1"), "FORCE_COLOR"
    assert not coloured(FORCE_COLOR="0", CLICOLOR_FORCE="1"), "FORCE_COLOR=0"
    assert coloured(CLICOLOR_FORCE="1", TERM="dumb"), "CLICOLOR_FORCE"
    assert not coloured(FORCE_COLOR="1", NO_COLOR="1"), "NO_COLOR beats FORCE_COLOR"
    assert coloured("--color", "always", NO_COLOR="1") and \
        not coloured("--color", "never", FORCE_COLOR="1"), "--color beats both"


def test_round_trip(tmp_path):
    folder = str(tmp_path)
    history = os.path.join(folder, "history.jsonl")
    code, _, err = call("run", "chaos-5-rolling-restarts", "--seed", "7", "--history", history)
    assert code == 0, "run --history: passes"
    code, out, err = call("check", history, "--json")
    judged = json.loads(out.splitlines()[-1])
    assert code == 0 and judged["verdict"] == "PASS", \
        "check: the judge says the same of the written history"


@pytest.mark.targets("mutants")
def test_rare_bug():
    """A planted bug that one seed in ten shows is found, however few seeds were asked for."""
    code, out, err = call("run", "entries-before-their-term", "--seeds", "1", "--json")
    seeds = len([line for line in out.splitlines() if '"seed"' in line])
    assert code == 0 and 1 < seeds < 100, "run --seeds: on until a planted bug shows"


@pytest.mark.targets("mutants")
def test_incident():
    for scenario, lost, copies in [("incident-a-inline-wal-skipped", 30, 0),
                                   ("incident-b-flush-appends-again", 0, 29)]:
        for net in ["both", "history", "invariants"]:
            code, out, err = call("run", scenario, "--seeds", "20", "--json", "--net", net)
            assert code == 0, f"{scenario}: found within 20 seeds, net {net}"
            if net != "both":
                continue
            for line in map(json.loads, out.splitlines()):
                assert (line["lost"], line["duplicated"]) == (lost, copies), \
                    f"{scenario}: lost {lost}, extra copies {copies}: {line}"
        code, _, err = call("run", scenario, "--seeds", "20")
        assert "message orders/0 " in err, f"{scenario}: names the message"
        word = "never written" if lost else "written twice"
        assert word in err, f"{scenario}: names the append that is {word}"
    code, out, err = call("check", "scenarios/library/incident/incident-c-foreign-log.jsonl")
    assert code == 1, "incident c: a finding"
    wanted = [
        "PHANTOM     91 records of other runs: f1a9e2d0 62, f2b04c77 29",
        "read        100 of 191 (sampled end): own 9, extra copies 0, foreign 91, corrupt 0",
        "loss        not trustworthy: reader stopped before the sampled end; "
        "91 foreign records in the log",
        "by bare id  received 71, missing 62, duplicates 29   "
        "(received + missing = 133 > sent 100: at least 33 foreign ids)",
    ]
    for line in wanted:
        assert line in out, f"incident c: {line.split()[0]}"
    assert "LOST_ACKED" not in out and "DUPLICATE" not in out, \
        "incident c: nothing is called lost or doubled"
