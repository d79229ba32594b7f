"""`brokersim mutants` as users run it: bugs are found, survive, go stale, or are new."""

import json
import re
import shutil
import subprocess

import pytest

from environment import BROKERSIM, MUTANTS, ROOT
from support import pasted, run

pytestmark = pytest.mark.targets("mutants")

NAME = "ack-on-write"  # any that is found at once


def mutants(*arguments, cwd=ROOT):
    return run("mutants", *arguments, cwd=cwd, timeout=300)


def lines_of(result):
    return [json.loads(line) for line in result.stdout.split("\n") if line]


def tree(tmp_path, name):
    """A folder with the library, the sources and a catalogue of its own, for changing."""
    folder = tmp_path / name
    (folder / "faults").mkdir(parents=True)
    shutil.copytree(ROOT / "faults/mutants", folder / "faults/mutants")
    for part in ("broker_core", "scenarios"):
        (folder / part).symlink_to(ROOT / part)
    return folder


def test_hang_is_not_shrunk(tmp_path):
    result = mutants("run", "torn-tail-searched-for-ever", "--shrink", "--campaigns", 1,
                     "--out", tmp_path / "hang")
    assert result.returncode == 0, "--shrink ends for a bug that hangs"


def test_list():
    everything = lines_of(mutants("list", "--json"))
    rows = [row for row in everything if row["type"] == "mutant"]
    impossible = [row for row in everything if row["type"] == "impossible"]
    assert impossible and all(row["why"] for row in impossible) and \
        not {row["id"] for row in impossible} & {row["id"] for row in rows}, \
        "bugs that cannot exist say why"
    patches = sorted(path.stem for path in (ROOT / "faults/mutants").glob("*.patch"))
    assert [row["name"] for row in rows] == patches, "list names every patch once"
    assert len({row["id"] for row in rows}) == len(rows), "ids are unique"
    assert all((ROOT / row["scenario"]).exists() for row in rows), \
        f"every scenario is there: {rows}"
    text = mutants("list").stdout
    assert len(text.strip().split("\n")) == len(everything), "and a line of text each"


def test_found(tmp_path):
    out = tmp_path / "found"
    result = mutants("run", NAME, "--campaigns", 3, "--json", "--out", out)
    assert result.returncode == 0, "a bug that is found: 0"
    row, total = lines_of(result)
    assert row["v"] == 1 and row["type"] == "mutant" and row["name"] == NAME and \
        row["detected"] and row["campaigns"]["run"] == row["campaigns"]["found"] == 3 and \
        len(row["campaigns"]["seeds"]) == 3, "its line"
    figures = row["seeds_to_detection"]
    assert 1 <= figures["median"] <= figures["p95"] <= figures["max"], "percentiles are in order"
    assert row["detector"]["first"] == row["detector"]["expected"][0] and \
        not row["detector"]["later_than_expected"], "the first detector is the expected one"
    assert row["false_alarms"] == [] and row["void"] == 0, "nothing was red without the bug"
    assert total["type"] == "summary" and total["exit_code"] == 0 and \
        total["tiers"] == {"smoke": {"found": 1, "of": 1}}, "the sum"
    again = mutants("run", NAME, "--campaigns", 3, "--json", "--out", out, "-j", 1)
    same = lines_of(again)[0]
    assert same["campaigns"] == row["campaigns"], "the same figures every time"
    words = row["repro"].replace("./dev run ", "", 1).split()
    replay = subprocess.run([BROKERSIM, *words], cwd=ROOT, capture_output=True, text=True,
                            check=False)
    assert replay.returncode == 1 and row["detector"]["first"] in replay.stderr, \
        f"the repro line fails in the same way: {replay.stderr}"


def test_swarm_with_needs(tmp_path):
    """Without a scenario a mutant runs in the swarm, pinned by a file that extends it."""
    folder = tree(tmp_path, "swarm")
    patch = folder / f"faults/mutants/{NAME}.patch"
    text = re.sub(r"^# scenario: .*\n", "", patch.read_text(), flags=re.M)
    patch.write_text(re.sub(r"^# needs: .*$", "# needs: roll async", text, flags=re.M))
    result = mutants("run", NAME, "--campaigns", 1, "--json", cwd=folder)
    row = lines_of(result)[0]
    assert result.returncode == 0 and \
        row["scenario"] == "scenarios/library/swarm/nightly-swarm.json", "found in the swarm"
    written = json.loads((folder / f"runs/mutants/{NAME}-planted.json").read_text())
    assert "extends" in written and written["plant"] == [NAME] and \
        "wal.segment_bytes" in written["tuning"] and "slow_disk" in written["faults"]["random"], \
        "the file extends and pins"


@pytest.mark.second_tier
def test_one_scenario(tmp_path):
    result = mutants("run", "--scenario", "base-three-brokers", "--campaigns", 1, "--seeds", 1,
                     "--json", "--out", tmp_path / "one")
    rows = lines_of(result)
    missing = [row for row in rows if row.get("state") == "not_applicable"]
    assert missing and all("it needs" in row["why"] for row in missing), \
        "mutants whose needs a file does not meet are listed apart"
    assert result.returncode == 1 and any(row.get("detected") for row in rows) and \
        any(row.get("detected") is False for row in rows), "others run, and what survives is red"
    assert re.search(r"base-three-brokers kills \d+ of \d+", result.stderr), "in words"


def test_needs_are_no_condition(tmp_path):
    bug = "dedup-window-of-one"
    result = mutants("run", bug, "--scenario", bug, "--campaigns", 1, "--out", tmp_path / "own")
    assert "kills 1 of 1" in result.stderr, "a file finds a bug without its needs"


def test_cut_runs(tmp_path):
    cut = tmp_path / "cut.json"
    cut.write_text(json.dumps({"format": 1, "name": "cut", "why": "A test.",
                               "extends": "base-three-brokers", "run": {"max_events": 1000}}))
    for bug in NAME, "fence-never-lifts":  # fails before the cut; does not
        result = mutants("run", bug, "--scenario", cut, "--campaigns", 1, "--seeds", 2, "--out",
                         tmp_path / "cut")
        assert result.returncode == 6 and f"unproven: {bug}: 2 of 2" in result.stderr, \
            f"{bug}: cut runs are no false alarms and no misses"


@pytest.mark.second_tier
def test_line_per_scenario():
    """A planted bug has an executable of its own, which is not to say more than its part."""
    chosen = [f"scenarios/library/{name}.json"
              for name in ("base/base-one-broker", "canaries/ack-on-write", "bench/idle")]
    result = subprocess.run([BROKERSIM, "run", *chosen, "--seeds", "60"], cwd=ROOT,
                            capture_output=True, text=True, timeout=300, check=False)
    lines = [line for line in result.stderr.strip().split("\n")
             if not re.fullmatch(r"\S+: \d+ of 60 seeds.*", line)]  # progress, on a slow machine
    assert result.returncode == 0 and len(lines) == len(chosen) + 1, \
        f"run: one line per scenario, and their sum: {result.stderr}"


def test_stale(tmp_path):
    folder = tree(tmp_path, "stale")
    patch = folder / f"faults/mutants/{NAME}.patch"
    lines = patch.read_text().split("\n")
    at = next(i for i, line in enumerate(lines) if line.startswith(" "))
    lines[at] = " no such line"
    patch.write_text("\n".join(lines))
    result = mutants("run", NAME, "--json", cwd=folder)
    row = lines_of(result)[0]
    assert result.returncode == 1 and row["state"] == "stale" and NAME in result.stderr and \
        "Hunk #1" in row["why"], "a stale patch is red and names patch and hunk"


def test_wrong_headers(tmp_path):
    folder = tree(tmp_path, "headers")
    patch = folder / f"faults/mutants/{NAME}.patch"
    whole = patch.read_text()
    for wrong, text in (("unknown key colour", "# colour: red\n" + whole),
                        ("needs is missing", re.sub(r"^# needs: .*\n", "", whole, flags=re.M)),
                        ("tier is given twice", "# tier: smoke\n" + whole),
                        ("unknown tag moon", re.sub(r"^# needs: .*$", "# needs: moon", whole,
                                                    flags=re.M))):
        patch.write_text(text)
        result = mutants("run", NAME, cwd=folder)
        assert result.returncode == 3 and wrong in result.stderr, f"{wrong}: 3"


def test_scoreboard(tmp_path):
    folder = tree(tmp_path, "board")
    board = folder / "faults/mutants/scoreboard.json"
    board.unlink(missing_ok=True)
    assert mutants("run", NAME, "--campaigns", 2, "--update", cwd=folder).returncode == 0, \
        "accepted"
    accepted = json.loads(board.read_text())
    assert len(board.read_text().strip().split("\n")) == 3 and \
        list(accepted["mutants"]) == [NAME], "one mutant per line"
    quiet = mutants("run", NAME, "--campaigns", 2, cwd=folder)
    assert "detector changed: 0" in quiet.stderr, "no difference to itself"
    assert mutants("run", NAME, "--scenario", "nightly-swarm", "--campaigns", 1, "--update",
                   cwd=folder).returncode == 0 and \
        json.loads(board.read_text())["mutants"][NAME]["swarm"]["found"] == 1 and \
        json.loads(board.read_text())["mutants"][NAME]["scenario"] == \
        accepted["mutants"][NAME]["scenario"], "what the swarm finds alone has a column of its own"
    accepted["mutants"][NAME]["detector"] = "B2"
    board.write_text(json.dumps(accepted))
    result = mutants("run", NAME, "--campaigns", 2, "--json", cwd=folder)
    row, total = lines_of(result)
    assert row["detector"]["changed"] and row["detector"]["previous"] == "B2" and \
        total["detectors_changed"] == 1 and f"{NAME}: the first detector is" in result.stderr, \
        "a detector that changed is reported"
    missed = mutants("run", "M29", "--campaigns", 8, "--seeds", 1, "--update", cwd=folder)
    assert missed.returncode == 1 and list(json.loads(board.read_text())["mutants"]) == [NAME], \
        "a miss is not accepted"
    board.write_text("{")
    assert mutants("run", NAME, cwd=folder).returncode == 125, "a board that cannot be read: 125"


def test_built_on_demand(tmp_path):
    """In a build folder, what is not built yet is built first. This folder's ninja only copies."""
    folder = tmp_path / "build"
    (folder / "sim/mutants").mkdir(parents=True)
    shutil.copy(BROKERSIM, folder / "sim/brokersim")
    built = MUTANTS / f"brokersim-{NAME}"
    (folder / "build.ninja").write_text(
        f"rule copy\n  command = cp $in $out\nbuild sim/mutants/{built.name}: copy {built}\n"
        f"build brokersim-{NAME}: phony sim/mutants/{built.name}\n")
    result = subprocess.run([folder / "sim/brokersim", "mutants", "run", NAME, "--campaigns", "1",
                             "--json", "--out", tmp_path / "demand"], cwd=ROOT, capture_output=True,
                            text=True, check=False)
    assert result.returncode == 0 and "building the planted bug" in result.stderr and \
        lines_of(result)[0]["detected"], f"a bug that is not built is built: {result.stderr}"

    bundles = tmp_path / "to-pin"
    subprocess.run([BROKERSIM, "run", NAME, "--seed", "1", "--out", bundles], cwd=ROOT,
                   capture_output=True, check=False)
    stale = folder / "sim/mutants" / built.name
    stale.write_text("#!/bin/sh\necho of-earlier-sources\nexit 1\n")
    (folder / ".ninja_log").unlink()
    result = subprocess.run([folder / "sim/brokersim", "regress", "--pins", bundles], cwd=ROOT,
                            capture_output=True, text=True, check=False)
    assert result.returncode == 0 and "building the planted bug" in result.stderr and "as planted" \
        in result.stderr, f"regress rebuilds a planted bug of earlier sources: {result.stderr}"


@pytest.mark.second_tier
def test_outside(tmp_path):
    """Bugs from outside: one that is found, one that changes nothing, one that does not apply."""
    target = "broker_core/partition/record_batch.cpp"  # in a unit with others, which is small
    source = (ROOT / target).read_text()

    def patch(name, changed):
        copy = tmp_path / "changed.cpp"
        copy.write_text(changed)
        diff = subprocess.run(["diff", "-u", f"--label=a/{target}", f"--label=b/{target}",
                               ROOT / target, copy], capture_output=True, text=True, check=False)
        path = tmp_path / f"{name}.patch"
        path.write_text("# title: An unlisted bug.\n" + diff.stdout)
        return path

    before = subprocess.run(["git", "status", "--porcelain"], cwd=ROOT, capture_output=True,
                            text=True, check=False).stdout
    stamp = "position.base_offset.value());"
    bug = patch("offset-too-high", source.replace(stamp, "1 + " + stamp, 1))
    result = mutants("run", "--patch", bug, "--campaigns", 1, "--seeds", 3, "--json", "--out",
                     tmp_path / "outside")
    assert result.returncode == 0 and lines_of(result)[0]["detected"], \
        "a bug from outside is built and found"
    again = pasted(lines_of(result)[0]["repro"])
    repeated = pasted(again.stderr.splitlines()[-1])
    assert again.returncode == 0 and repeated.stderr.startswith("identical: "), \
        "`run --patch` finds it, too, and its last command repeats the failure"
    told = mutants("run", "--patch", bug, "--campaigns", 1, "--seeds", 3, "--out",
                   tmp_path / "outside").stderr
    bundle = re.search(r"run explain (\S+)", told)[1]
    assert "FAIL " in told and run("replay", bundle).returncode == 1, "its bundle holds the patch"
    counted = run("scenario", "preview", "base-one-broker", "--patch", bug, "--seeds", 2, "--json")
    assert json.loads(counted.stdout)["fail"] == 2, "and so does a preview"
    none = patch("changes-nothing", source.replace(stamp, "0 + " + stamp, 1))
    result = mutants("run", "--patch", none, "--campaigns", 1, "--seeds", 2, "--out",
                     tmp_path / "outside")
    assert result.returncode == 1 and "survives: changes-nothing" in result.stderr, \
        "what changes nothing survives: 1"
    greedy = "(::operator delete(::operator new(std::size_t{1} << 50U)), 0) + "
    result = mutants("run", "--patch", patch("greedy", source.replace(stamp, greedy + stamp, 1)),
                     "--campaigns", 1, "--seeds", 2, "--out", tmp_path / "outside")
    assert result.returncode == 0 and "survives" not in result.stderr, \
        "a run that exhausts the memory only with the bug has found it"
    after = subprocess.run(["git", "status", "--porcelain"], cwd=ROOT, capture_output=True,
                           text=True, check=False).stdout
    assert before == after, "the source tree is as it was"
    text = bug.read_text()
    stale = tmp_path / "stale-outside.patch"
    stale.write_text(text.replace("\n ", "\n x", 1))
    assert mutants("run", "--patch", stale).returncode == 3, "one that does not apply: 3"
    broken = patch("does-not-compile", source.replace(stamp, "nothing + " + stamp, 1))
    result = mutants("run", "--patch", broken)
    assert result.returncode == 3 and "compile" in result.stderr, "one that does not compile: 3"
    folder = tmp_path / "several"
    folder.mkdir()
    for path in (bug, stale):
        shutil.copy(path, folder)
    result = mutants("run", "--patch", folder, "--campaigns", 1, "--seeds", 3, "--json", "--out",
                     tmp_path / "outside")
    assert result.returncode == 3 and any(row.get("detected") for row in lines_of(result)), \
        "one that does not apply hides no other: the rest is measured, and 3"
    for wrong in (text.replace(target, "sim/run/run.cpp"),
                  text.replace(target, "broker_core/wal/wal.h"), "# title: no diff\n"):
        stale.write_text(wrong)
        assert mutants("run", "--patch", stale).returncode == 3, \
            f"one that touches what it may not: 3: {wrong}"


def test_selection(tmp_path):
    assert mutants("run", "M999999").returncode == 2, "an unknown mutant: 2"
    assert mutants("run", NAME, "--seeds", 0).returncode == 5, "no seeds: 5"
    assert mutants("run", NAME, "--tier", "nightly").returncode == 5, "nothing selected: 5"
    alone = tmp_path / "alone"
    alone.mkdir()
    shutil.copy(BROKERSIM, alone / "brokersim")
    result = subprocess.run([alone / "brokersim", "mutants", "run", NAME], cwd=ROOT,
                            capture_output=True, text=True, check=False)
    assert result.returncode == 77 and "--target mutants" in result.stderr, \
        f"not built: 77 and the command that builds it: {result.stderr}"
    result = subprocess.run([alone / "brokersim", "mutants", "run", "--patch",
                             ROOT / f"faults/mutants/{NAME}.patch"], cwd=ROOT, capture_output=True,
                            text=True, check=False)
    assert result.returncode == 77 or result.returncode == 3, f"no build tree: 77: {result.stderr}"


def test_a_patch_is_its_own_canary(tmp_path):
    bug = "ack-by-offset-only"
    assert not (ROOT / f"scenarios/library/canaries/{bug}.json").exists()
    listed = lines_of(run("scenario", "list", "scenarios/library/canaries", "--json"))
    assert bug in [row["name"] for row in listed]
    assert json.loads(run("scenario", "show", bug, cwd=tmp_path).stdout)["name"] == bug
    (tmp_path / "mine.json").write_text(json.dumps(
        {"format": 1, "name": "mine", "why": "A test.", "extends": bug}))
    for words in (("run", bug), ("mutants", "run", bug, "--campaigns", 1),
                  ("campaign", bug, tmp_path / "mine.json", "--seeds", 1)):
        assert run(*words, "--out", tmp_path / words[0]).returncode == 0
