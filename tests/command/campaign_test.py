"""Campaigns as users run them: kills, damaged results, limits, full disks, hostile names."""

import json
import os
import random
import re
import resource
import shutil
import signal
import subprocess
import time
import xml.etree.ElementTree as xml
from pathlib import Path

import pytest

from environment import BROKERSIM, ROOT
from support import (SEEDS, SMALL, campaign, merged, pasted, run, stuck_scenario, summary,
                     wait_for_a_chunk, whole)


def test_kill_and_resume(tmp_path):
    began = time.time()
    undisturbed = whole(tmp_path)
    took = time.time() - began
    killed = tmp_path / "killed"
    random.seed(1)
    kills = 0
    command = ["campaign", SMALL, "--no-canaries", "--seeds", str(SEEDS), "--seed", "5"]
    while kills < 20:
        process = subprocess.Popen([BROKERSIM, *command, "-q", "-j", "2", "--out", str(killed)],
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
    assert last.returncode == 0, "a killed campaign resumes to the same exit code"
    assert merged(killed) == merged(undisturbed), "and to the same results, line for line"
    again = run("campaign", "--resume", "-q", "--out", killed)
    assert again.returncode == 0 and merged(killed) == merged(undisturbed), \
        "resuming what is done changes nothing"


def test_truncated_results(tmp_path):
    """A result file cut at any byte is read, and nothing is invented."""
    undisturbed = whole(tmp_path)
    source = next(undisturbed.glob("shard-*.jsonl"))
    text = source.read_bytes()
    cut = tmp_path / "cut"
    cut.mkdir()
    shutil.copy(undisturbed / "manifest.json", cut)
    known = set(merged(undisturbed).split("\n"))
    newline = len(text) - 1  # without it alone, every line is whole
    for at in [*sorted(random.Random(2).sample(range(newline), 12)), newline - 1, newline]:
        (cut / source.name).write_bytes(text[:at])
        result = run("merge", cut)
        assert result.returncode in ((0,) if at == newline else (5, 7)), f"cut at byte {at}"
        assert set(merged(cut).split("\n")) <= known, f"cut at byte {at} invents nothing"


def test_damaged_results(tmp_path):
    """Lines that a disk has damaged never turn a failure green, nor hide that they are missing."""
    out = tmp_path / "damaged"
    whole_one = campaign(out, "--seeds", 1, "--seed", 5, scenarios=[stuck_scenario(tmp_path)])
    assert whole_one.returncode == 1, "it fails"
    path = next(out.glob("shard-*.jsonl"))
    lines = path.read_bytes().splitlines(keepends=True)
    kinds = [json.loads(line)["type"] for line in lines]
    for number, kind in enumerate(kinds):
        for name, damaged in (("NUL", b"\0" * (len(lines[number]) - 1) + b"\n"),
                              ("half", lines[number][:40] + b"\n"),
                              ("gone", b"")):
            path.write_bytes(b"".join(lines[:number] + [damaged] + lines[number + 1:]))
            done = run("merge", out, "--out", tmp_path / "of-damaged")
            code = 1 if kind != "chunk" else 7
            assert done.returncode == code, f"{name} for the line of the {kind}: {code}"
            assert name == "gone" or f"{path}:{number + 1}: the line is damaged" in done.stderr, \
                "and the damaged line is named"
    failed = kinds.index("seed")
    path.write_bytes(b"".join(lines[:failed] + lines[failed + 1:]))
    again = run("campaign", "--resume", "--out", out, "-q")
    assert again.returncode == 1 and len(summary(out)["findings"]) == 1, \
        "--resume runs the chunk again whose finding is lost"
    green = tmp_path / "green"
    campaign(green, "--budget", "1s", "-j", 1)
    path = next(green.glob("shard-*.jsonl"))
    path.write_bytes(b"".join(path.read_bytes().splitlines(keepends=True)[:-1]))
    done = run("merge", green, "--out", tmp_path / "of-green")
    assert done.returncode == 7 and "its last line is missing" in done.stderr, \
        "results that are cut off between two lines are incomplete"


def test_damaged_manifest_and_status(tmp_path):
    out = tmp_path / "of-notes"
    shutil.copytree(whole(tmp_path), out)
    for name, command in (("manifest.json", "merge"), ("status.json", "status")):
        text = (out / name).read_text()
        (out / name).write_text("// from Bob\n" + text)
        assert run(command, out).returncode == 0, f"{name} with a comment"
        for damaged in (text[:len(text) // 2], "", text.replace('"', "\u201c")):
            (out / name).write_text(damaged)
            done = run(command, out)
            assert done.returncode in (2, 125) and "json.exception" not in done.stderr and \
                "?" not in done.stdout and (re.search(rf"{name}:\d+:\d+: ", done.stderr) or
                                            not damaged), f"{name} that is damaged"
        (out / name).write_text(text)


def test_status_of_merged_results(tmp_path):
    merged = tmp_path / "merged-only"
    run("merge", whole(tmp_path), "--out", merged)
    shown, parsed = run("status", merged), run("status", merged, "--json")
    assert shown.stdout.startswith("merged: seeds ") and json.loads(parsed.stdout)["seeds"] == \
        summary(merged)["seeds"], "merged results have a status"


def test_inputs_are_read_first(tmp_path):
    """A pin that is cut off stops a campaign before its first seed, also a dry run."""
    folder = tmp_path / "cut-pin"
    pins = folder / "scenarios/regressions"
    pins.mkdir(parents=True)
    released = Path(ROOT, "tests/released/d0b4304/bundle/repro.json").read_text()
    newer = released.replace('"v": 1', '"v": 9')
    for name, text in (("cut", released[:2000]), ("empty", ""), ("of a newer build", newer)):
        (pins / "x.repro.json").write_text(text)
        for words in ((), ("--dry-run",)):
            done = subprocess.run([BROKERSIM, "campaign", SMALL, "--seeds", "9", "--no-canaries",
                                   "--out", "out", *words], cwd=folder, capture_output=True,
                                  text=True, timeout=100, check=False)
            assert done.returncode == 3 and "x.repro.json:" in done.stderr and \
                not (folder / "out").exists(), f"a pin that is {name} {words}: {done.stderr}"


def test_dry_run_is_like_the_run(tmp_path):
    installed = tmp_path / "installed/brokersim"  # without a build folder, it has no planted bugs
    installed.parent.mkdir()
    shutil.copy(BROKERSIM, installed)
    for number, words in enumerate((
            ("ack-on-write",), (SMALL, "--tag", "nosuch"), (SMALL, "--shard", "1/2"),
            (SMALL, "--out", whole(tmp_path)), (SMALL, "scenarios/library/canaries"))):
        codes = []
        out = () if "--out" in words else ("--out", tmp_path / f"as-dry-{number}")
        for dry in (("--dry-run",), ()):
            done = subprocess.run([installed, "campaign", *words, "--seeds", "4", "-q", *out, *dry],
                                  cwd=ROOT, capture_output=True, text=True, timeout=100,
                                  check=False)
            codes.append(done.returncode)
            assert "until it finds" not in done.stdout, \
                f"a dry run lists no bug that is not built: {done.stdout}"
        assert codes[0] == codes[1], f"campaign {words} ends as its dry run: {codes}: {done.stderr}"


def test_slow_run(tmp_path):
    """A run over its limit of time proves nothing, and says where it was cut off."""
    base = os.path.relpath(ROOT / "scenarios/library/base/base-three-brokers.json", tmp_path)
    slow = tmp_path / "slow-run.json"
    slow.write_text(json.dumps({"format": 1, "name": "slow-run", "why": "A test.",
                                "extends": base, "run": {"wall_limit": "50ms",
                                                         "virtual_time": "1h"}}))
    result = campaign(tmp_path / "slow", "--seeds", 1, scenarios=[slow])
    alone = run("run", slow, "--seeds", 1, "--out", tmp_path / "last")
    assert result.returncode == 6 and alone.returncode == 6, "campaign and run judge alike"
    assert re.search(r"cut off after \d+ events \(run.wall_limit.*at \d+ of 3600 s",
                     alone.stderr), "the run says where it ended"


@pytest.mark.targets("mutants")
def test_seeds_are_the_products(tmp_path):
    out = tmp_path / "canaries-apart"
    # One canary that is named stands for all those of the library.
    result = run("campaign", SMALL, "ack-on-write", "--seeds", 100, "--seed", 5, "-q", "--out",
                 out)
    found = summary(out)
    assert found["seeds"] == 100, "--seeds counts seeds that must hold"
    assert len(found["scenarios"]) == 4 and \
        sum(one["seeds"] for one in found["scenarios"].values()) == 100 and "| small-alone |" in (
            out / "summary.md").read_text(), "the summary names every scenario with its seeds"
    assert result.returncode == 0 and all(canary["found"] for canary in found["canaries"]), \
        "canaries that are built are found besides"


def test_few_seeds(tmp_path):
    for seeds in (7, 64, 99):
        out = tmp_path / f"few-{seeds}"
        swarm = str(Path(ROOT, "scenarios/library/swarm/quick-swarm.json"))
        campaign(out, "--seeds", seeds, scenarios=[SMALL, swarm])
        assert summary(out)["seeds"] == seeds, f"{seeds} seeds are {seeds} seeds"


def test_disk_full(tmp_path):
    def little_room():
        signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
        resource.setrlimit(resource.RLIMIT_FSIZE, (3000, 3000))
    full = campaign(tmp_path / "full", "--seeds", 5000, "--seed", 5,
                    preexec_fn=little_room)
    assert full.returncode == 75, "a full disk ends it with 75"
    text = next((tmp_path / "full").glob("shard-*.jsonl")).read_text()
    for line in text.split("\n")[:-1]:
        json.loads(line)
    assert text.endswith("\n") and len(text) > 1000, "and what is written is whole"


def test_idle_faults(tmp_path):
    """A fault that does nothing makes runs void, and a campaign of them is not green."""
    base = os.path.relpath(ROOT / "scenarios/library/base/base-one-broker.json", tmp_path)
    idle = tmp_path / "promotes-no-learner.json"
    idle.write_text(json.dumps({
        "format": 1, "name": "promotes-no-learner", "why": "A test.", "extends": base,
        "workload": {"messages": 10}, "run": {"virtual_time": "1s"},
        "faults": {"script": [{"id": "it", "at": "500ms", "do": "promote",
                               "args": {"partition": "orders/0"}}]}}))
    done = campaign(tmp_path / "idle", "--seeds", 64, scenarios=[idle])
    assert done.returncode == 6, "a campaign of void runs exits 6"
    assert summary(tmp_path / "idle")["void"] == 64, "and counts them"
    alone = run("run", idle, "--seeds", 1)
    assert re.search(r"fault it \(promote\) never took effect: \w+", alone.stderr), \
        "a run says why the fault did nothing"


def quiet_scenario(tmp_path, name, **keys):
    """Three brokers that have nothing to do after ten messages."""
    path = tmp_path / f"{name}.json"
    path.write_text(json.dumps({
        "format": 1, "name": name, "why": "A test.", "extends": "base-three-brokers",
        "workload": {"messages": 10}, "run": {"virtual_time": "2s"}, **keys}))
    return path


def test_reasons_of_idle_faults(tmp_path):
    """The damage budget refuses a second wipe while the pause prevents the repair of the first.
    A slow disk changes nothing while no broker writes."""
    for script, reason in (
            ([{"id": "apart", "at": "900ms", "do": "pause", "target": "n3", "for": "1100ms"},
              {"id": "first", "at": "1s", "do": "wipe", "target": "n2"},
              {"id": "it", "at": "1500ms", "do": "wipe", "target": "n1"}],
             r"\(wipe\) was refused: damage budget .*2 of 3 voters would be damaged"),
            ([{"id": "it", "at": "1500ms", "do": "slow_disk", "target": "n1", "for": "1ms"}],
             r"\(slow_disk\) never took effect: .*nothing in flight")):
        path = quiet_scenario(tmp_path, "idle-fault", faults={"script": script})
        done = run("run", path, "--seed", 1, "--out", tmp_path / "last")
        assert done.returncode == 6 and re.search("fault it " + reason, done.stderr), \
            f"{script} makes the run void, which says why"


def test_slow_votes(tmp_path):
    """`scenario check` warns of a disk with which no leader is elected, and of no other."""
    for sync, is_too_slow in (("30ms", True), ("10ms", False)):
        path = quiet_scenario(tmp_path, "slow-votes",
                              cluster={"disk": {"profile": "slow", "sync": sync}})
        checked = run("scenario", "check", path)
        played = run("run", path, "--seed", 1, "--out", tmp_path / "last")
        assert checked.returncode == 0 and ("warning[SCN111]" in checked.stderr) == is_too_slow, \
            f"SCN111 for {sync}: {is_too_slow}"
        assert ("VIOLATED L1" in played.stderr) == is_too_slow, f"L1 for {sync}: {is_too_slow}"


def test_event_limit(tmp_path):
    """A quiet run that meets max_events is inconclusive, and `scenario check` warns of it."""
    for length, is_cut_off in (("24h", True), ("2s", False)):
        path = quiet_scenario(tmp_path, "quiet", run={"virtual_time": length, "max_events": 20_000})
        checked = run("scenario", "check", path)
        assert checked.returncode == 0 and ("warning[SCN110]" in checked.stderr) == is_cut_off, \
            f"SCN110 for {length}: {is_cut_off}"
        alone = run("run", path, "--seed", 1, "--out", tmp_path / "last")
        assert is_cut_off == ("cut off after 20000 events (run.max_events" in alone.stderr), \
            f"run names the limit for {length}: {is_cut_off}"
        out = tmp_path / f"quiet-{length}"
        done = campaign(out, "--seeds", 1, "--seed", 5, scenarios=[path])
        assert alone.returncode == done.returncode == (6 if is_cut_off else 0) and \
            summary(out)["inconclusive"] == int(is_cut_off) and not summary(out)["findings"], \
            f"{length} is no finding, and inconclusive: {is_cut_off}"


def test_unplayed_scenarios(tmp_path):
    out = tmp_path / "without-seeds"
    said = [campaign(out, "--seeds", 4, "--seed", 1, "--shard", shard,
                     scenarios=["base-one-broker", "base-three-brokers"]).stderr
            for shard in ("1/2", "2/2")]
    assert "no seed of 1 of the 2 scenarios, such as base-" in said[0], \
        "a summary counts the scenarios that it has no seed of"
    assert "no seed of" not in run("merge", out).stderr, "and complete results have none"


def test_interrupt(tmp_path):
    out = tmp_path / "stopped"
    process = subprocess.Popen([BROKERSIM, "campaign", SMALL, "--no-canaries", "--budget", "5m",
                                "--out", str(out)], cwd=ROOT, stderr=subprocess.PIPE, text=True)
    wait_for_a_chunk(process, out)
    process.send_signal(signal.SIGINT)
    error = process.communicate(timeout=60)[1]
    assert process.returncode == 130 and "--resume" in error and summary(out)["seeds"] > 0, \
        f"Ctrl-C finishes, reports and exits 130: {error}"
    shown = run("status", out)
    assert "stopped: signal; to go on:" in shown.stdout, "status says that it was stopped"
    counted = json.loads((out / "status.json").read_text())["seeds"]
    assert counted == summary(out)["seeds"], "and counts no seed of an unfinished chunk"
    assert shown.returncode == 0 and "seeds" in shown.stdout, "status reads what is there"


def test_state_on_demand(tmp_path):
    """SIGUSR1 asks a quiet campaign for a line; it goes on."""
    process = subprocess.Popen([BROKERSIM, "campaign", SMALL, "--no-canaries", "-q",
                                "--budget", "5m", "--out", str(tmp_path / "asked")], cwd=ROOT,
                               stderr=subprocess.PIPE, text=True)
    while not (tmp_path / "asked/status.json").exists() and process.poll() is None:
        time.sleep(0.02)
    process.send_signal(signal.SIGUSR1)
    answered = any(" virtual h/s" in line for line in process.stderr)
    wait_for_a_chunk(process, tmp_path / "asked")
    process.send_signal(signal.SIGINT)
    rest = process.stderr.read()
    assert answered and " virtual h/s" not in rest, "SIGUSR1 asks for the state, once"
    assert process.wait() == 130, f"and the campaign goes on until Ctrl-C: {rest}"


def test_report_of_campaign(tmp_path):
    page = tmp_path / "campaign.html"
    done = run("report", whole(tmp_path), "--out", page)
    assert done.returncode == 0 and " seeds in " in done.stderr and done.stdout == f"{page}\n", \
        "report says what the campaign found, and names its page"


def test_plan(tmp_path):
    shown = run("campaign", SMALL, "--seeds", 500, "--no-canaries", "--dry-run", "--out",
                tmp_path / "dry")
    assert shown.returncode == 0 and shown.stdout.count("seeds first") == 4 and \
        not (tmp_path / "dry").exists(), "--dry-run prints the plan and does nothing"
    tagged = run("campaign", "scenarios/library", "--tag", "swarm", "--seeds", 9, "--no-canaries",
                 "--dry-run").stdout
    assert "quick-swarm" in tagged and "t01-no-fault" not in tagged, "--tag takes some of them"


def test_weights(tmp_path):
    def weights(*names):
        plan = run("campaign", *names, "--seeds", 999, "--no-canaries", "--dry-run").stdout
        return {line.split()[0]: line.partition("by weight ")[2] for line in plan.splitlines()}

    library = weights("scenarios/library/swarm")
    assert (library["focus-swarm"], library["quick-swarm"], library["file-error-swarm"]) == \
        ("3000", "40", "")
    assert weights("file-error-swarm", "quick-swarm")["file-error-swarm"] == "8", \
        "a named one is searched"
    (tmp_path / "own.json").write_text(json.dumps(
        {"format": 1, "name": "own", "why": "A test.", "extends": "file-error-swarm"}))
    assert weights(tmp_path, "quick-swarm")["own"] == "8", "a weight is not inherited"


def test_budget_and_bad_input(tmp_path):
    timed = campaign(tmp_path / "timed", "--budget", "1s")
    assert timed.returncode == 0 and summary(tmp_path / "timed")["seeds"] > 0, \
        "a budget in time ends by itself"
    for arguments, code in ((["campaign", "--seeds", "1", "no-such-scenario"], 3),
                            (["campaign"], 2), (["campaign", "--budget", "8"], 2),
                            (["campaign", "--seeds", "0"], 5),
                            (["campaign", "--seeds", "5", "--shard", "4/3"], 2),
                            (["campaign", "--seeds", "5", "--shard", "0/3"], 2),
                            (["campaign", "--resume"], 2),
                            (["campaign", "--seeds", "5", "--out", str(whole(tmp_path))], 2),
                            (["merge", str(tmp_path)], 2), (["status", str(tmp_path)], 2),
                            (["explain", "standard", "--seed", "1", "--message", "9/9"], 2),
                            (["explain", "standard"], 2),
                            (["shrink", "standard", "--seed", "1"], 6),
                            (["replay", "standard", "--seed", "1", "--window", "9..2"], 2),
                            (["replay", "standard", "--seed", "1", "--filter", "moon=1"], 2),
                            (["replay", str(tmp_path / "no-such-bundle")], 3),
                            (["regress", "--pins", str(whole(tmp_path))], 5)):
        result = run(*arguments)
        assert result.returncode == code, f"{' '.join(arguments)} exits {code}"
    (tmp_path / "bad").mkdir()
    for text in ("", "{", "[]", '{"v":1}', '{"v":2}', "\0\xff", '{"v":1,"seed":7,"scenario":[]}'):
        (tmp_path / "bad/repro.json").write_text(text)
        for command in ("replay", "explain", "report", "shrink"):
            assert run(command, tmp_path / "bad").returncode == 125, \
                f"{command} of a broken bundle exits 125: {text}"
        assert run("replay", "--bisect", tmp_path / "bad").returncode == 125, \
            "and --bisect says skip"


@pytest.mark.second_tier
@pytest.mark.targets("mutants")
def test_campaign_over_plants(tmp_path):
    """The distinct signatures are the planted bugs, and repro lines work when pasted."""
    out = tmp_path / "plants"
    result = run("campaign", "scenarios/library/canaries", "scenarios/library/incident", SMALL,
                 "--seeds", 100, "--seed", 1, "-q", "--out", out)
    found = summary(out)
    plants = {row["signature"].split(":")[0] for row in found["planted"]}
    hit = {canary["mutant"] for canary in found["canaries"] if canary["found"]}
    green = len(hit) == len({canary["mutant"] for canary in found["canaries"]})
    assert result.returncode == (0 if green else 1), "green if every canary was found, else red"
    assert plants == hit, "the distinct bugs are the plants"
    # A signature must identify the bug even without the name of the planted bug.
    bare = {row["signature"].split(":", 1)[1] for row in found["planted"]}
    print(f"{len(bare)} signatures without the names of {len(plants)} plants")
    assert len(bare) >= 0.6 * len(plants), "bugs are told apart by their signatures"
    print(f"{len(found['planted'])} signatures of {len(plants)} plants, "
          f"{len(found['canaries'])} canaries")
    assert len(found["planted"]) <= 1.5 * len(plants), \
        f"about one signature per plant: {[row['signature'] for row in found['planted']]}"
    by_rule = {}  # the campaign has replayed every finding for its bundle
    for row in found["planted"]:
        bundle = out / row["shortest"][0]["bundle"]
        assert (bundle / "repro.json").exists(), "its bundle is there"
        by_rule.setdefault(row["signature"].split(":")[1].split("/")[0], []).append(row)
    for rows in by_rule.values():
        row = min(rows, key=lambda row: row["shortest"][0]["events"])
        line = row["shortest"][0]["repro"]
        again = pasted(line)
        assert again.returncode == 1 and row["signature"] in again.stderr, f"pasted: {line}"
    assert found["findings"] == [], "nothing is left out of the product list by mistake"


@pytest.mark.targets("mutants")
def test_planted_bugs_apart(tmp_path):
    """A planted bug is no finding in the status, and keeps only what a replay needs."""
    out, plant = tmp_path / "apart", "write-skipped-promise-kept:"
    done = run("campaign", "incident-a-inline-wal-skipped", stuck_scenario(tmp_path), "--seeds", 1,
               "--seed", 5, "-q", "--out", out)
    assert done.returncode == 1, "the finding makes the campaign red"
    (finding,), (planted,) = summary(out)["findings"], summary(out)["planted"]
    for when in ("at first", "after --resume"):
        if when != "at first":
            run("campaign", "--resume", "-q", "--out", out)
        status = json.loads(run("status", out, "--json").stdout)
        assert status["failed"] == 1 and status["findings"] == {finding["signature"]: 1} and \
            status["planted"] == {planted["signature"]: 1}, f"status --json keeps them apart {when}"
        shown = run("status", out).stdout
        assert plant not in shown and finding["signature"] in shown and "planted bugs: 1 " in \
            shown, f"status names the finding and counts the planted bug {when}"
    small, full = (out / row["shortest"][0]["bundle"] for row in (planted, finding))
    sizes = {path: path.stat().st_size for path in small.parent.rglob("*") if path.is_file()}
    assert 0 < sum(sizes.values()) < 20_000, "the bundle of a planted bug is small"
    again = run("replay", small)
    assert again.returncode == 1 and "identical" in again.stderr, "and replays"
    assert (full / "report.html").exists(), "the bundle of a finding keeps its report"
    told = (full / "failure.txt").read_text().rstrip("\n")
    assert "the last changes" in told and told + "  (new, " in done.stderr, \
        "the campaign ends with the last changes and the verdict of the finding"


def test_hostile_names(tmp_path):
    """Folders and scenario texts of any kind reach every report as text and nothing else."""
    folder = tmp_path / "it's <b>\"hostile\" & $(touch pwned) `x` ::error::"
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
    assert (out / "junit.xml").exists(), "a campaign in a hostile folder"
    xml.parse(out / "junit.xml")
    summary(out)
    assert not Path(ROOT, "pwned").exists(), "nothing was run by a name"
    for case in re.findall(r"::error .*", result.stdout):
        assert "::" in case, "an annotation is one line"
