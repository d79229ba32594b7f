"""Each mechanism is a symptom of a planted bug that works this way."""

import json
import os
import re
import subprocess
from pathlib import Path

import pytest

from environment import MUTANTS, ROOT

PLANTED_BUGS = {
    "write_error_ignored": "write-error-ignored",
    "sync_error_ignored": "sync-retried-and-believed",
    "full_disk_ignored": "partial-frame-left-behind",
    "short_write_ignored": "short-write-believed",
    "live_segment_removed": "compaction-removes-live-segment",
    "replaced_entry_counted": "sync-completion-aba",
    "write_not_completed": "write-skipped-promise-kept",
    "name_not_synced": "directory-not-synced",
    "write_not_synced": "sync-opens-all-queued",
    "frames_behind_gap": "append-behind-torn-tail",
    "hard_state_not_synced": "vote-reply-before-sync",
    "entry_altered": "payload-checksum-ignored",
    "leader_lacks_entry": "votes-while-damaged",
    "other_entry_committed": "heartbeat-commit-unclamped",
    "confirmed_ahead_of_log": "ack-own-last-index",
    "quorum_miscounted": "quorum-list-unsorted",
    "producer_clock_ahead": "timestamps-expire-producers",
    "producer_table_differs": "producer-state-survives-cut",
    "size_miscounted": "retained-bytes-never-fall",
}
# The own scenarios of their planted bugs break another rule first.
IN_SWARM = {"replaced_entry_counted": "quick-swarm"}


def scenario_of(tmp_path, bug, mechanism):
    """(file, seeds at most)."""
    patch = Path(ROOT, "faults/mutants", f"{bug}.patch")
    library = Path(ROOT, "scenarios/library")
    if mechanism not in IN_SWARM:
        if "\n# canary: " in patch.read_text():
            return patch, 100
        return library / re.search(r"# scenario: (\S+)", patch.read_text()).group(1), 100
    path = tmp_path / f"{bug}.json"
    path.write_text(json.dumps({
        "format": 1, "name": bug, "why": "A test.", "plant": [bug],
        "extends": os.path.relpath(library / f"swarm/{IN_SWARM[mechanism]}.json", tmp_path),
        "expect": {"holds": None, "violates": "safety", "sometimes": None}}))
    return path, 2000


def symptoms_of(tmp_path, bug, wanted):
    """Those of some runs, up to the first run with the wanted one."""
    scenario, seeds = scenario_of(tmp_path, bug, wanted)
    found = set()
    with subprocess.Popen([MUTANTS / f"brokersim-{bug}", "run", scenario, "--seeds", str(seeds),
                           "--json", "-q", "--out", tmp_path / bug], text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as run:
        for line in run.stdout:
            found.update(json.loads(line).get("symptoms", []))
            if wanted in found:
                run.kill()
                break
    return found


def test_each_mechanism_is_listed():
    header = Path(ROOT, "sim/rules/mechanism.h").read_text()
    listed = re.findall(r"^    X\((\w+),", header, flags=re.MULTILINE)
    assert listed == list(PLANTED_BUGS), \
        f"each mechanism has its planted bug: {set(listed) ^ set(PLANTED_BUGS)}"


@pytest.mark.second_tier
@pytest.mark.targets("mutants")
@pytest.mark.one_process
@pytest.mark.parametrize("mechanism", PLANTED_BUGS)
def test_planted_bug_shows(tmp_path, mechanism):
    assert mechanism in symptoms_of(tmp_path, PLANTED_BUGS[mechanism], mechanism)
