"""Campaigns as users run them: kills, crashes, shards, full disks, hostile names.

usage: campaign.py BROKERSIM SOURCE_DIR [--planted | TEST...]
"""

import json
import os
import random
import re
import resource
import shutil
import signal
import subprocess
import sys
import time
import xml.etree.ElementTree as xml
from pathlib import Path

from support import (EXE, ROOT, SEEDS, SMALL, WORK, campaign, expect, main, merged, pasted, run,
                     stuck_scenario, summary, wait_for_a_chunk, whole)


def test_kill_and_resume():
    undisturbed, took = whole()
    killed = WORK / "killed"
    random.seed(1)
    kills = 0
    command = ["campaign", *SMALL, "--no-canaries", "--seeds", str(SEEDS), "--seed", "5"]
    while kills < 20:
        process = subprocess.Popen([EXE, *command, "-q", "-j", "2", "--out", str(killed)],
                                   cwd=ROOT, stderr=subprocess.DEVNULL)
        try:
            process.wait(random.uniform(0.02, took / 10))
            break
        except subprocess.TimeoutExpired:
            process.send_signal(signal.SIGKILL)
            process.wait()
            kills += 1
        if (killed / "manifest.json").exists():
            command = ["campaign", "--resume"]
    last = run(*command, "-q", "--out", killed)
    expect("a killed campaign resumes to the same exit code", last.returncode == 0, last.stderr)
    expect("and to the same results, line for line", merged(killed) == merged(undisturbed))
    again = run("campaign", "--resume", "-q", "--out", killed)
    expect("resuming what is done changes nothing",
           again.returncode == 0 and merged(killed) == merged(undisturbed), again.stderr)


def test_truncated_results():
    """A result file cut at any byte is read, and nothing is invented."""
    undisturbed, _ = whole()
    source = next(undisturbed.glob("shard-*.jsonl"))
    text = source.read_bytes()
    cut = WORK / "cut"
    cut.mkdir()
    shutil.copy(undisturbed / "manifest.json", cut)
    known = set(merged(undisturbed).split("\n"))
    newline = len(text) - 1  # without it alone, every line is whole
    for at in [*sorted(random.Random(2).sample(range(newline), 12)), newline - 1, newline]:
        (cut / source.name).write_bytes(text[:at])
        result = run("merge", cut)
        expect(f"cut at byte {at}", result.returncode in ((0,) if at == newline else (5, 7)),
               result.stderr)
        expect(f"cut at byte {at} invents nothing", set(merged(cut).split("\n")) <= known)


def test_damaged_results():
    """Lines that a disk has damaged never turn a failure green, nor hide that they are missing."""
    out = WORK / "damaged"
    whole_one = campaign(out, "--seeds", 1, "--seed", 5, scenarios=[stuck_scenario()])
    expect("it fails", whole_one.returncode == 1, whole_one.stderr)
    path = next(out.glob("shard-*.jsonl"))
    lines = path.read_bytes().splitlines(keepends=True)
    kinds = [json.loads(line)["type"] for line in lines]
    for number, kind in enumerate(kinds):
        for name, damaged in (("NUL", b"\0" * (len(lines[number]) - 1) + b"\n"),
                              ("half", lines[number][:40] + b"\n"),
                              ("gone", b"")):
            path.write_bytes(b"".join(lines[:number] + [damaged] + lines[number + 1:]))
            done = run("merge", out, "--out", WORK / "of-damaged")
            code = 1 if kind != "chunk" else 7
            expect(f"{name} for the line of the {kind}: {code}", done.returncode == code,
                   f"{done.returncode} {done.stderr}")
            expect("and the damaged line is named", name == "gone" or
                   f"{path}:{number + 1}: the line is damaged" in done.stderr, done.stderr)
    failed = kinds.index("seed")
    path.write_bytes(b"".join(lines[:failed] + lines[failed + 1:]))
    again = run("campaign", "--resume", "--out", out, "-q")
    expect("--resume runs the chunk again whose finding is lost", again.returncode == 1 and
           len(summary(out)["findings"]) == 1, again.stderr)
    green = WORK / "green"
    campaign(green, "--budget", "1s", "-j", 1)
    path = next(green.glob("shard-*.jsonl"))
    path.write_bytes(b"".join(path.read_bytes().splitlines(keepends=True)[:-1]))
    done = run("merge", green, "--out", WORK / "of-green")
    expect("results that are cut off between two lines are incomplete", done.returncode == 7 and
           "its last line is missing" in done.stderr, done.stderr)


def test_damaged_manifest_and_status():
    out = WORK / "of-notes"
    shutil.copytree(whole()[0], out)
    for name, command in (("manifest.json", "merge"), ("status.json", "status")):
        text = (out / name).read_text()
        (out / name).write_text("// from Bob\n" + text)
        expect(f"{name} with a comment", run(command, out).returncode == 0)
        for damaged in (text[:len(text) // 2], "", text.replace('"', "\u201c")):
            (out / name).write_text(damaged)
            done = run(command, out)
            expect(f"{name} that is damaged", done.returncode in (2, 125) and
                   "json.exception" not in done.stderr and "?" not in done.stdout and
                   (re.search(rf"{name}:\d+:\d+: ", done.stderr) or not damaged), done.stderr)
        (out / name).write_text(text)


def test_status_of_merged_results():
    merged = WORK / "merged-only"
    run("merge", whole()[0], "--out", merged)
    shown, parsed = run("status", merged), run("status", merged, "--json")
    expect("merged results have a status", shown.stdout.startswith("merged: seeds ") and
           json.loads(parsed.stdout)["seeds"] == summary(merged)["seeds"],
           shown.stderr + parsed.stderr)


def known_as(entry):
    """Why a campaign refuses this list of known findings."""
    path = WORK / "known.json"
    path.write_text(entry if isinstance(entry, str) else "[\n" + json.dumps(entry) + "]")
    done = campaign(WORK / "never", "--seeds", 9, "--known", path, "--dry-run")
    return done.returncode, done.stderr


def test_known_findings():
    """An entry that can never match is refused before the first seed, with what was meant."""
    right = "L1/stuck.sent/crash.power"
    for wrong, meant in ((right + " ", right), (right.upper(), right),
                         ("l1/stuck.sent/none", "L1/stuck.sent/none"),
                         (right.replace("/c", "/\u00a0c"), right), (f"`{right}`", right),
                         (f"\u201c{right}\u201d", right), (f"signature {right}  (new)", right),
                         ("L99/stuck.sent/none", "L9/stuck.sent/none"),
                         ("LOST_ACK/lost_on_disk/wipe", "LOST_ACKED/lost_on_disk/wipe"),
                         ("L1/stuck.sent/crash.powr", right), ("L1/stuck.snt/crash.power", right),
                         ("L1", "RULE/CAUSE/FAULT"),
                         ("L1/stuck.sent", "RULE/CAUSE/FAULT"), ("", "RULE/CAUSE/FAULT")):
        code, told = known_as({"signature": wrong, "until": "2027-03-31"})
        expect(f"signature {wrong!r}", code == 2 and ":2:15: entry 1: " in told and meant in told,
               told)
    for wrong, meant in (("2027-13-45", "2027-12-31"), ("2027-02-30", "2027-02-28"),
                         ("31.3.2027", "2027-03-31"), ("2027-3-31", "2027-03-31"),
                         ("2027-03-31 ", "2027-03-31"), ("soon", "2027-03-31"),
                         (None, "2027-03-31"), (20270331, "2027-03-31")):
        code, told = known_as({"signature": right, "until": wrong})
        expect(f"until {wrong!r}", code == 2 and ":2:53: entry 1: " in told and meant in told, told)
    for text, says in (('{}', "array"), ("[1]", ":1:2: entry 1"), ("[{}]", 'needs a "signature"'),
                       ('[{"signature": "%s"}]' % right, 'needs "until"'),
                       ('[{"signature": "%s", "untill": "2027-03-31"}]' % right, '"until"')):
        code, told = known_as(text)
        expect(f"known findings {text}", code == 2 and says in told, told)
    for signature in ("clean:LOST_ACKED/never_written/power", "CRASH/SIGSEGV/none",
                      "CHECK/check.log.at/none", "R20/on_disk/clog", "R9/vote/none",
                      "L1/stuck.ack sent/crash.power", "L5/hang.wall_limit/none",
                      "I-02/never_written/none", right):
        code, told = known_as({"signature": signature, "until": "2027-03-31"})
        expect(f"signature {signature} is right", code == 0, told)


def test_looks_fixed():
    """Only seeds of its own scenario can show that a known finding is fixed."""
    known = WORK / "fixed.json"
    entry = {"signature": "L1/stuck.sent/crash.power", "issue": "#1", "until": "2999-03-31"}
    for scenario, fixed in ((None, True), ("no-time-to-settle", False), ("small-alone", True)):
        known.write_text(json.dumps([entry | ({"scenario": scenario} if scenario else {})]))
        done = campaign(WORK / f"fixed-{scenario}", "--seeds", 400, "--known", known,
                        scenarios=[SMALL[0] / "small-alone.json"])
        expect(f"a finding of {scenario}", ("looks fixed" in done.stderr) == fixed and
               ("not seen" in done.stderr) != fixed, done.stderr)


def test_inputs_are_read_first():
    """A pin that is cut off stops a campaign before its first seed, also a dry run."""
    folder = WORK / "cut-pin"
    pins = folder / "scenarios/regressions"
    pins.mkdir(parents=True)
    released = Path(ROOT, "tests/released/d0b4304/bundle/repro.json").read_text()
    newer = released.replace('"v": 1', '"v": 9')
    for name, text in (("cut", released[:2000]), ("empty", ""), ("of a newer build", newer)):
        (pins / "x.repro.json").write_text(text)
        for words in ((), ("--dry-run",)):
            done = subprocess.run([EXE, "campaign", SMALL[0], "--seeds", "9", "--no-canaries",
                                   "--out", "out", *words], cwd=folder, capture_output=True,
                                  text=True, timeout=100, check=False)
            expect(f"a pin that is {name} {words}", done.returncode == 3 and
                   "x.repro.json:" in done.stderr and not (folder / "out").exists(), done.stderr)


def test_dry_run_is_like_the_run():
    installed = WORK / "installed/brokersim"  # without a build folder, it has no planted bugs
    installed.parent.mkdir()
    shutil.copy(EXE, installed)
    for number, words in enumerate((
            ("ack-on-write",), (SMALL[0], "--tag", "nosuch"), (SMALL[0], "--shard", "1/2"),
            (SMALL[0], "--out", whole()[0]), (SMALL[0], "scenarios/library/canaries"))):
        codes = []
        out = () if "--out" in words else ("--out", WORK / f"as-dry-{number}")
        for dry in (("--dry-run",), ()):
            done = subprocess.run([installed, "campaign", *words, "--seeds", "4", "-q", *out, *dry],
                                  cwd=ROOT, capture_output=True, text=True, timeout=100,
                                  check=False)
            codes.append(done.returncode)
            expect("a dry run lists no bug that is not built", "until it finds" not in done.stdout,
                   done.stdout)
        expect(f"campaign {words} ends as its dry run: {codes}", codes[0] == codes[1], done.stderr)


def processor_ticks(pid):
    """What a process has used, in hundredths of a second."""
    fields = Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
    return int(fields[11]) + int(fields[12])


def with_worker(out, act, *arguments):
    """Runs a slow campaign and does something to its first worker while that runs a seed."""
    process = subprocess.Popen([EXE, "campaign", "scenarios/library/bench/standard.json",
                                "--no-canaries", "-q", "-j", "1", "--seed", "3", "--out",
                                str(out), *map(str, arguments)],
                               cwd=ROOT, stderr=subprocess.PIPE, text=True)
    while process.poll() is None:
        time.sleep(0.02)
        children = Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split()
        # It needs 1 or 2 until the first seed, and a second for all seeds.
        if children and processor_ticks(children[0]) >= 10:
            act(int(children[0]))
            break
    error = process.communicate(timeout=120)[1]
    return process.returncode, error


def suspend_all(worker):
    """As Ctrl-Z and fg do, or a machine that sleeps."""
    driver = int(Path(f"/proc/{worker}/stat").read_text().rsplit(")", 1)[1].split()[1])
    for number in (signal.SIGSTOP, signal.SIGCONT):
        for process in (driver, worker):
            os.kill(process, number)
        time.sleep(6 if number == signal.SIGSTOP else 0)


def test_suspended_campaign():
    code, error = with_worker(WORK / "suspended", suspend_all, "--seeds", 40, "--timeout", "1s")
    expect("a campaign that was suspended finds no hang", code == 0, error)


def test_broken_workers():
    code, error = with_worker(WORK / "segv", lambda pid: os.kill(pid, signal.SIGSEGV),
                              "--seeds", 40)
    found = summary(WORK / "segv")
    expect("a worker that crashes is a finding with its seed, and the campaign goes on",
           code == 1 and found["seeds"] >= 40 and len(found["findings"]) == 1
           and found["findings"][0]["signature"] == "CRASH/SIGSEGV/none"
           and found["findings"][0]["shortest"][0]["seed"].startswith("0x"), error)
    bundle = WORK / "segv" / found["findings"][0]["shortest"][0]["bundle"]
    expect("and has a bundle", (bundle / "repro.json").exists())
    again = run("replay", bundle)
    expect("which replays: the crash came from outside, so it is not the seed's",
           again.returncode == 4 and "now the run ends: pass" in again.stderr, again.stderr)
    code, error = with_worker(WORK / "fast", lambda pid: os.kill(pid, signal.SIGSEGV),
                              "--seeds", 40_000, "--fail-fast")
    expect("--fail-fast ends it early", code == 1 and summary(WORK / "fast")["seeds"] < 40_000,
           error)
    code, error = with_worker(WORK / "stop", lambda pid: os.kill(pid, signal.SIGSTOP),
                              "--seeds", 40, "--timeout", "1s")
    expect("a worker that hangs is a finding of its own",
           code == 1 and "L5/hang.wall_limit/none" in error, error)
    for number in signal.SIGKILL, signal.SIGXCPU:
        code, error = with_worker(WORK / number.name, lambda pid, by=number: os.kill(pid, by),
                                  "--seeds", 40)
        expect(f"{number.name} is the machine's trouble, and the worker's chunk runs again",
               code == 0 and "trouble of the machine" in error
               and summary(WORK / number.name)["seeds"] >= 40, error)
    small = campaign(WORK / "memory", "--seeds", 64, "--memory", 1, "-j", 1)
    expect("no memory is no finding: 75", small.returncode == 75, small.stderr)


def test_two_processes_disagree():
    """A worker that answers otherwise, or dies, when its chunk runs again is exit 4.

    If the limit of time has cut off the first run, there is nothing to compare.
    """
    folder = WORK / "bin"
    (folder / "mutants").mkdir(parents=True)
    shutil.copy(EXE, folder / "brokersim")
    worker = folder / "mutants/brokersim-ack-on-write"
    source = run("worker", input="source\n").stdout.strip()
    for other, code in (("same", 0), ("hash", 4), ("death", 4), ("late", 1)):
        worker.write_text(f"""#!{sys.executable}
import json, os, signal, sys
if sys.argv[1] != "worker":
    sys.exit(42)
other = "{other}" if os.environ.get("TZ") == "Pacific/Chatham" else "same"
for line in sys.stdin:
    if line == "source\\n":
        print("{source}", flush=True)
    if not line.startswith("run "):
        continue
    k = int(line.split()[2])
    print("@", k, flush=True)
    if other == "death":
        os.kill(os.getpid(), signal.SIGSEGV)
    seed = dict(v=1, type="seed", scenario="s", scenario_hash="h", mutant="ack-on-write", k=k,
                seed="0x1", verdict="fail", expected=True, violated=["R16"], probes=[],
                signature="ack-on-write:R16/x/none", events=1, virtual_ns=1, faults={{}},
                trace_hash="2" if other == "hash" else "1")
    if ("{other}", other) == ("late", "same"):
        seed.update(verdict="inconclusive", expected=False, trace_hash="0")
    print(json.dumps(seed), flush=True)
    print("done", flush=True)
""")
        worker.chmod(0o755)
        planted = "scenarios/library/canaries/ack-on-write.json"
        result = subprocess.run([folder / "brokersim", "campaign", planted, "--seeds", "1", "-q",
                                 "--out", WORK / f"twice-{other}"], cwd=ROOT, capture_output=True,
                                text=True, timeout=100)
        expect(f"the second process: {other}", result.returncode == code
               and ("NOT DETERMINISTIC" in result.stderr) == (code == 4), result.stderr)
    odd = subprocess.run([folder / "brokersim", "run", planted], cwd=ROOT, capture_output=True,
                         text=True, timeout=100)
    expect("a child that ends with an unknown code is an error of the harness",
           odd.returncode == 70, odd.returncode)


def test_slow_run():
    """A run over its limit of time proves nothing, and says where it was cut off."""
    base = os.path.relpath(Path(ROOT) / "scenarios/library/base/base-three-brokers.json", WORK)
    slow = WORK / "slow-run.json"
    slow.write_text(json.dumps({"format": 1, "name": "slow-run", "why": "A test.",
                                "extends": base, "run": {"wall_limit": "1ms",
                                                         "virtual_time": "1h"}}))
    result = campaign(WORK / "slow", "--seeds", 1, scenarios=[slow])
    alone = run("run", slow, "--seeds", 1, "--out", WORK / "last")
    expect("campaign and run judge alike", result.returncode == 6 and alone.returncode == 6,
           result.stderr + alone.stderr)
    expect("the run says where it ended", re.search(
        r"cut off after \d+ events \(run.wall_limit.*at \d+ of 3600 s", alone.stderr), alone.stderr)


def test_seeds_are_the_products():
    out = WORK / "canaries-apart"
    # One canary that is named stands for all those of the library.
    result = run("campaign", *SMALL, "ack-on-write", "--seeds", 100, "--seed", 5, "-q", "--out",
                 out)
    found = summary(out)
    expect("--seeds counts seeds that must hold", found["seeds"] == 100, found["seeds"])
    expect("the summary names every scenario with its seeds", len(found["scenarios"]) == 4 and
           sum(one["seeds"] for one in found["scenarios"].values()) == 100 and
           "| small-alone |" in (out / "summary.md").read_text(), found["scenarios"])
    expect("canaries that are built are found besides", result.returncode == 0
           and all(canary["found"] for canary in found["canaries"]), result.stderr)


def test_few_seeds():
    for seeds in (7, 64, 99):
        out = WORK / f"few-{seeds}"
        swarm = str(Path(ROOT, "scenarios/library/swarm/quick-swarm.json"))
        campaign(out, "--seeds", seeds, scenarios=[*SMALL, swarm])
        expect(f"{seeds} seeds are {seeds} seeds", summary(out)["seeds"] == seeds)


def test_disk_full():
    def little_room():
        signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
        resource.setrlimit(resource.RLIMIT_FSIZE, (3000, 3000))
    full = campaign(WORK / "full", "--seeds", 5000, "--seed", 5,
                    preexec_fn=little_room)
    expect("a full disk ends it with 75", full.returncode == 75, full.stderr)
    text = next((WORK / "full").glob("shard-*.jsonl")).read_text()
    for line in text.split("\n")[:-1]:
        json.loads(line)
    expect("and what is written is whole", text.endswith("\n") and len(text) > 1000)


def test_idle_faults():
    """A fault that does nothing makes runs void, and a campaign of them is not green."""
    base = os.path.relpath(Path(ROOT) / "scenarios/library/base/base-one-broker.json", WORK)
    idle = WORK / "promotes-no-learner.json"
    idle.write_text(json.dumps({
        "format": 1, "name": "promotes-no-learner", "why": "A test.", "extends": base,
        "workload": {"messages": 10}, "run": {"virtual_time": "1s"},
        "faults": {"script": [{"id": "it", "at": "500ms", "do": "promote",
                               "args": {"partition": "orders/0"}}]}}))
    done = campaign(WORK / "idle", "--seeds", 64, scenarios=[idle])
    expect("a campaign of void runs exits 6", done.returncode == 6, done.stderr)
    expect("and counts them", summary(WORK / "idle")["void"] == 64, done.stderr)
    alone = run("run", idle, "--seeds", 1)
    expect("a run says why the fault did nothing", re.search(
        r"fault it \(promote\) never took effect: \w+", alone.stderr), alone.stderr)


def quiet_scenario(name, **keys):
    """Three brokers that have nothing to do after ten messages."""
    path = WORK / f"{name}.json"
    path.write_text(json.dumps({
        "format": 1, "name": name, "why": "A test.", "extends": "base-three-brokers",
        "workload": {"messages": 10}, "run": {"virtual_time": "2s"}, **keys}))
    return path


def test_reasons_of_idle_faults():
    """The damage budget refuses a second wipe while the pause prevents the repair of the first.
    A slow disk changes nothing while no broker writes."""
    for script, reason in (
            ([{"id": "apart", "at": "900ms", "do": "pause", "target": "n3", "for": "1100ms"},
              {"id": "first", "at": "1s", "do": "wipe", "target": "n2"},
              {"id": "it", "at": "1500ms", "do": "wipe", "target": "n1"}],
             r"\(wipe\) was refused: damage budget .*2 of 3 voters would be damaged"),
            ([{"id": "it", "at": "1500ms", "do": "slow_disk", "target": "n1", "for": "1ms"}],
             r"\(slow_disk\) never took effect: .*nothing in flight")):
        path = quiet_scenario("idle-fault", faults={"script": script})
        done = run("run", path, "--seed", 1, "--out", WORK / "last")
        expect(f"{script} makes the run void, which says why", done.returncode == 6 and
               re.search("fault it " + reason, done.stderr), done.stderr)


def test_slow_votes():
    """`scenario check` warns of a disk with which no leader is elected, and of no other."""
    for sync, is_too_slow in (("30ms", True), ("10ms", False)):
        path = quiet_scenario("slow-votes", cluster={"disk": {"profile": "slow", "sync": sync}})
        checked = run("scenario", "check", path)
        played = run("run", path, "--seed", 1, "--out", WORK / "last")
        expect(f"SCN111 for {sync}: {is_too_slow}", checked.returncode == 0 and
               ("warning[SCN111]" in checked.stderr) == is_too_slow, checked.stderr)
        expect(f"L1 for {sync}: {is_too_slow}", ("VIOLATED L1" in played.stderr) == is_too_slow,
               played.stderr)


def test_event_limit():
    """A quiet run that meets max_events is inconclusive, and `scenario check` warns of it."""
    for length, is_cut_off in (("24h", True), ("2s", False)):
        path = quiet_scenario("quiet", run={"virtual_time": length, "max_events": 20_000})
        checked = run("scenario", "check", path)
        expect(f"SCN110 for {length}: {is_cut_off}", checked.returncode == 0 and
               ("warning[SCN110]" in checked.stderr) == is_cut_off, checked.stderr)
        alone = run("run", path, "--seed", 1, "--out", WORK / "last")
        expect(f"run names the limit for {length}: {is_cut_off}", is_cut_off ==
               ("cut off after 20000 events (run.max_events" in alone.stderr), alone.stderr)
        out = WORK / f"quiet-{length}"
        done = campaign(out, "--seeds", 1, "--seed", 5, scenarios=[path])
        expect(f"{length} is no finding, and inconclusive: {is_cut_off}",
               alone.returncode == done.returncode == (6 if is_cut_off else 0) and
               summary(out)["inconclusive"] == int(is_cut_off) and not summary(out)["findings"],
               alone.stderr + done.stderr)


def test_scenarios_without_seeds():
    out = WORK / "without-seeds"
    said = [campaign(out, "--seeds", 4, "--seed", 1, "--shard", shard,
                     scenarios=["base-one-broker", "base-three-brokers"]).stderr
            for shard in ("1/2", "2/2")]
    expect("a summary counts the scenarios that it has no seed of",
           "no seed of 1 of the 2 scenarios, such as base-" in said[0], said[0])
    expect("and complete results have none", "no seed of" not in run("merge", out).stderr)


def test_interrupt():
    out = WORK / "stopped"
    process = subprocess.Popen([EXE, "campaign", *SMALL, "--no-canaries", "--budget", "5m", "--out",
                                str(out)], cwd=ROOT, stderr=subprocess.PIPE, text=True)
    wait_for_a_chunk(process, out)
    process.send_signal(signal.SIGINT)
    error = process.communicate(timeout=60)[1]
    expect("Ctrl-C finishes, reports and exits 130",
           process.returncode == 130 and "--resume" in error and summary(out)["seeds"] > 0, error)
    shown = run("status", out)
    expect("status says that it was stopped", "stopped: signal; to go on:" in shown.stdout,
           shown.stdout)
    counted = json.loads((out / "status.json").read_text())["seeds"]
    expect("and counts no seed of an unfinished chunk", counted == summary(out)["seeds"], counted)
    expect("status reads what is there", shown.returncode == 0 and "seeds" in shown.stdout,
           shown.stderr)


def test_state_on_demand():
    """SIGUSR1 asks a quiet campaign for a line; it goes on."""
    process = subprocess.Popen([EXE, "campaign", *SMALL, "--no-canaries", "-q", "--budget", "5m",
                                "--out", str(WORK / "asked")], cwd=ROOT, stderr=subprocess.PIPE,
                               text=True)
    while not (WORK / "asked/status.json").exists() and process.poll() is None:
        time.sleep(0.02)
    process.send_signal(signal.SIGUSR1)
    answered = any(" virtual h/s" in line for line in process.stderr)
    wait_for_a_chunk(process, WORK / "asked")
    process.send_signal(signal.SIGINT)
    rest = process.stderr.read()
    expect("SIGUSR1 asks for the state, once", answered and " virtual h/s" not in rest, rest)
    expect("and the campaign goes on until Ctrl-C", process.wait() == 130, rest)


def test_report_of_campaign():
    page = WORK / "campaign.html"
    done = run("report", whole()[0], "--out", page)
    expect("report says what the campaign found, and names its page",
           done.returncode == 0 and " seeds in " in done.stderr and done.stdout == f"{page}\n",
           done.stderr)


def test_plan():
    shown = run("campaign", *SMALL, "--seeds", 500, "--no-canaries", "--dry-run", "--out",
                WORK / "dry")
    expect("--dry-run prints the plan and does nothing", shown.returncode == 0
           and shown.stdout.count("seeds first") == 4 and not (WORK / "dry").exists(),
           shown.stdout + shown.stderr)
    tagged = run("campaign", "scenarios/library", "--tag", "swarm", "--seeds", 9, "--no-canaries",
                 "--dry-run").stdout
    expect("--tag takes some of them", "quick-swarm" in tagged and "t01-no-fault" not in tagged,
           tagged)


def test_budget_and_bad_input():
    timed = campaign(WORK / "timed", "--budget", "1s")
    expect("a budget in time ends by itself", timed.returncode == 0 and
           summary(WORK / "timed")["seeds"] > 0, timed.stderr)
    for arguments, code in ((["campaign", "--seeds", "1", "no-such-scenario"], 3),
                            (["campaign"], 2), (["campaign", "--budget", "8"], 2),
                            (["campaign", "--seeds", "0"], 5),
                            (["campaign", "--seeds", "5", "--shard", "4/3"], 2),
                            (["campaign", "--seeds", "5", "--shard", "0/3"], 2),
                            (["campaign", "--resume"], 2),
                            (["campaign", "--seeds", "5", "--out", str(whole()[0])], 2),
                            (["merge", str(WORK)], 2), (["status", str(WORK)], 2),
                            (["explain", "standard", "--seed", "1", "--message", "9/9"], 2),
                            (["explain", "standard"], 2),
                            (["shrink", "standard", "--seed", "1"], 6),
                            (["replay", "standard", "--seed", "1", "--window", "9..2"], 2),
                            (["replay", "standard", "--seed", "1", "--filter", "moon=1"], 2),
                            (["replay", str(WORK / "no-such-bundle")], 3),
                            (["regress", "--pins", str(whole()[0])], 5)):
        result = run(*arguments)
        expect(f"{' '.join(arguments)} exits {code}", result.returncode == code,
               f"{result.returncode}\n{result.stderr}")
    (WORK / "bad").mkdir()
    for text in ("", "{", "[]", '{"v":1}', '{"v":2}', "\0\xff", '{"v":1,"seed":7,"scenario":[]}'):
        (WORK / "bad/repro.json").write_text(text)
        for command in ("replay", "explain", "report", "shrink"):
            expect(f"{command} of a broken bundle exits 125",
                   run(command, WORK / "bad").returncode == 125, text)
        expect("and --bisect says skip", run("replay", "--bisect", WORK / "bad").returncode == 125)


def test_campaign_over_plants():
    """The distinct signatures are the planted bugs, and repro lines work when pasted."""
    out = WORK / "plants"
    result = run("campaign", "scenarios/library/canaries", "scenarios/library/incident", *SMALL,
                 "--seeds", 100, "--seed", 1, "-q", "--out", out)
    found = summary(out)
    plants = {row["signature"].split(":")[0] for row in found["planted"]}
    hit = {canary["mutant"] for canary in found["canaries"] if canary["found"]}
    green = len(hit) == len({canary["mutant"] for canary in found["canaries"]})
    expect("green if every canary was found, else red", result.returncode == (0 if green else 1),
           result.stderr)
    expect("the distinct bugs are the plants", plants == hit, (plants, hit))
    # A signature must identify the bug even without the name of the planted bug.
    bare = {row["signature"].split(":", 1)[1] for row in found["planted"]}
    print(f"{len(bare)} signatures without the names of {len(plants)} plants")
    expect("bugs are told apart by their signatures", len(bare) >= 0.6 * len(plants), bare)
    print(f"{len(found['planted'])} signatures of {len(plants)} plants, "
          f"{len(found['canaries'])} canaries")
    expect("about one signature per plant", len(found["planted"]) <= 1.5 * len(plants),
           [row["signature"] for row in found["planted"]])
    by_rule = {}  # the campaign has replayed every finding for its bundle
    for row in found["planted"]:
        bundle = out / row["shortest"][0]["bundle"]
        expect("its bundle is there", (bundle / "repro.json").exists())
        by_rule.setdefault(row["signature"].split(":")[1].split("/")[0], []).append(row)
    for rows in by_rule.values():
        row = min(rows, key=lambda row: row["shortest"][0]["events"])
        line = row["shortest"][0]["repro"]
        again = pasted(line)
        expect(f"pasted: {line}", again.returncode == 1 and row["signature"] in again.stderr,
               again.stderr)
    expect("nothing is left out of the product list by mistake", found["findings"] == [])


def test_planted_bugs_apart():
    """A planted bug is no finding in the status, and keeps only what a replay needs."""
    out, plant = WORK / "apart", "write-skipped-promise-kept:"
    done = run("campaign", "incident-a-inline-wal-skipped", stuck_scenario(), "--seeds", 1,
               "--seed", 5, "-q", "--out", out)
    expect("the finding makes the campaign red", done.returncode == 1, done.stderr)
    (finding,), (planted,) = summary(out)["findings"], summary(out)["planted"]
    for when in ("at first", "after --resume"):
        if when != "at first":
            run("campaign", "--resume", "-q", "--out", out)
        status = json.loads(run("status", out, "--json").stdout)
        expect(f"status --json keeps them apart {when}", status["failed"] == 1 and
               status["findings"] == {finding["signature"]: 1} and
               status["planted"] == {planted["signature"]: 1}, status)
        shown = run("status", out).stdout
        expect(f"status names the finding and counts the planted bug {when}", plant not in shown and
               finding["signature"] in shown and "planted bugs: 1 " in shown, shown)
    small, full = (out / row["shortest"][0]["bundle"] for row in (planted, finding))
    sizes = {path: path.stat().st_size for path in small.parent.rglob("*") if path.is_file()}
    expect("the bundle of a planted bug is small", 0 < sum(sizes.values()) < 20_000, sizes)
    again = run("replay", small)
    expect("and replays", again.returncode == 1 and "identical" in again.stderr, again.stderr)
    expect("the bundle of a finding keeps its report", (full / "report.html").exists())
    told = (full / "failure.txt").read_text().rstrip("\n")
    expect("the campaign ends with the lanes and the verdict of the finding",
           "commit/sync/append" in told and told + "  (new, " in done.stderr, done.stderr)


def test_hostile_names():
    """Folders and scenario texts of any kind reach every report as text and nothing else."""
    folder = WORK / "it's <b>\"hostile\" & $(touch pwned) `x` ::error::"
    folder.mkdir()
    text = json.loads(Path(ROOT, "scenarios/library/legality/t01-no-fault.json").read_text())
    text["name"] = "hostile-names"
    text["why"] = "]]> </script><script>alert(1)</script> %0A::error::"
    text["extends"] = []
    text["expect"] = {"violates": "no_lost_acks"}
    text.pop("covers", None)
    path = folder / "hostile-names.json"
    base = json.loads(Path(ROOT, "scenarios/library/base/base-three-brokers.json").read_text())
    path.write_text(json.dumps({**base, **text, "tags": ["demonstration"]} | {"extends": []}))
    out = folder / "out"
    result = campaign(out, "--seeds", 3, "--ci", "github", scenarios=[path])
    if not (out / "junit.xml").exists():
        expect("a campaign in a hostile folder", False, result.stderr)
        return
    xml.parse(out / "junit.xml")
    summary(out)
    expect("nothing was run by a name", not Path(ROOT, "pwned").exists())
    for case in re.findall(r"::error .*", result.stdout):
        expect("an annotation is one line", "::" in case)


main([test_report_of_campaign,
      test_kill_and_resume, test_truncated_results, test_damaged_results,
      test_damaged_manifest_and_status, test_status_of_merged_results, test_known_findings,
      test_looks_fixed,
      test_inputs_are_read_first, test_dry_run_is_like_the_run, test_broken_workers,
      test_suspended_campaign, test_two_processes_disagree, test_slow_run,
      test_seeds_are_the_products, test_few_seeds, test_disk_full, test_idle_faults, test_interrupt,
      test_reasons_of_idle_faults, test_event_limit, test_slow_votes, test_state_on_demand,
      test_plan, test_budget_and_bad_input, test_hostile_names, test_scenarios_without_seeds],
     [test_campaign_over_plants, test_planted_bugs_apart])
