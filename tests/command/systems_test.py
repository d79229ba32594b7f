"""libraft, SQLite and plain-broker under the simulator."""

import json
import re

import pytest

from environment import ROOT
from support import campaign, run, summary

SYSTEMS = ROOT / "scenarios/systems"
KNOWN = ROOT / "sim/systems/libraft/known-findings.json"


def sqlite_with(folder, **settings):
    path = folder / "settings.json"
    path.write_text(json.dumps({
        "format": 1, "name": path.stem, "why": "A test.", "extends": "sqlite-swarm",
        "tuning": {f"sqlite.{name}": value for name, value in settings.items()}}))
    return path


def test_sqlite_keeps_its_rows_with_durable_settings(tmp_path):
    """A campaign would also be red if its swarm drew faults that cannot act on one node."""
    assert campaign(tmp_path / "night", "--seeds", 600, scenarios=("sqlite-swarm",)).returncode == 0


def test_sqlite_survives_a_power_loss_soon_after_a_failed_sync(tmp_path):
    """The loss strikes at each moment of the next start, and of the checkpoint that follows."""
    path = sqlite_with(tmp_path, journal_mode="wal", page_size="512B", wal_autocheckpoint=4)
    path.write_text(json.dumps(json.loads(path.read_text()) | {
        "run": {"virtual_time": "2s"}, "workload": {"messages": 40, "rate": "20/s"},
        "faults": {"swarm": None, "script": [
            {"id": "error", "at": "1s", "do": "sync_error", "target": "n1", "for": "250ms",
             "args": {"strikes": "all", "during": "writeback"}, "may_miss": True},
            {"id": "loss", "at": {"uniform": ["1250ms", "1262ms"]}, "do": "crash", "target": "n1",
             "args": {"kind": "power"}, "for": "100ms", "may_miss": True}]}}))
    assert run("run", path, "--seeds", 400, "--out", tmp_path / "out").returncode == 0


@pytest.mark.parametrize("mode, synchronous", [("delete", "off"), ("wal", "normal")])
def test_sqlite_loses_rows_with_unsafe_settings(tmp_path, mode, synchronous):
    scenario = sqlite_with(tmp_path, journal_mode=mode, synchronous=synchronous)
    done = run("run", scenario, "--seeds", 100, "--out", tmp_path / "out")
    assert done.returncode == 1
    assert "LOST_ACKED" in done.stderr
    assert "synced on" not in done.stderr, "SQLite does not report what it has stored"


@pytest.mark.parametrize("path", sorted(SYSTEMS.glob("bugs/*.json")), ids=lambda path: path.stem)
def test_a_bug_of_a_library_still_shows(tmp_path, path):
    assert len(path.read_text().splitlines()) <= 25
    assert run("run", path, "--out", tmp_path).returncode == 0


def test_a_night_of_libraft_is_green_only_with_its_known_findings(tmp_path):
    night = tmp_path / "night"
    done = campaign(night, "--seeds", 600, "--seed", 1, "--findings-budget", "1ms",
                    scenarios=("libraft-swarm",))
    assert done.returncode == 1
    assert {"R1", "R3", "R7.quorum"} <= {bug["bug"] for bug in summary(night)["bugs"]}
    assert "of the broker reached" not in (night / "summary.md").read_text()
    assert run("merge", night, "--known", KNOWN).returncode == 0


def test_the_broker_passes_on_the_public_interface(tmp_path):
    done = run("run", "plain-broker-swarm", "--seeds", 100, "-j", 2, "--counters",
               "--out", tmp_path)
    assert done.returncode == 0
    for counted in ("R4", "R7", "B13", "LOST_ACKED", "leader_elected", "ack_sent"):
        assert re.search(rf"\b{counted} +[1-9]", done.stderr), counted
    assert "elections" not in run("run", "plain-broker-swarm", "--seed", 1, "-v").stderr


@pytest.mark.targets("mutants")
@pytest.mark.parametrize("bug, rule, cause", [
    ("vote-ignores-the-log", "R4", ""),
    ("new-leader-forgets-producers", "DUPLICATE", "dedup_lost")])
def test_the_judge_and_the_general_rules_find_a_planted_bug(tmp_path, bug, rule, cause):
    done = run("run", "plain-broker-swarm", "--plant", bug, "--seeds", 200, "--json",
               "--out", tmp_path)
    assert done.returncode == 0
    assert f"{rule}/{cause}" in done.stdout


def test_commands_of_the_broker_refuse_a_system():
    done = run("enumerate", "sqlite-swarm")
    assert (done.returncode, "names a system" in done.stderr) == (3, True)
    assert run("run", "sqlite-swarm", "--plant", "M59a").returncode == 3


def test_an_unknown_system_is_one_error(tmp_path):
    path = tmp_path / "mine.json"
    path.write_text(json.dumps({"format": 1, "name": "mine", "why": "A test.", "system": "mylog",
                                "extends": "system-swarm", "tuning": {"mylog.size": 1}}))
    done = run("scenario", "check", path)
    assert (done.returncode, (done.stdout + done.stderr).count("error[")) == (3, 1)
    assert "SCN237" in done.stdout + done.stderr
