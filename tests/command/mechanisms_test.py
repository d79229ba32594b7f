"""Each mechanism of the post-mortem is a symptom of a planted bug that works this way."""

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
    "segment_removed_early": "segments-removed-before-base",
    "live_segment_removed": "compaction-removes-live-segment",
    "frames_overwritten": "group-write-overwrites-segment",
    "frames_garbled": "pending-group-dropped",
    "replaced_entry_counted": "sync-completion-aba",
    "write_not_completed": "write-skipped-promise-kept",
    "segment_misnamed": "segment-name-mismatch",
    "boot_name_not_synced": "tail-repair-not-synced",
    "name_not_synced": "directory-not-synced",
    "segment_cut_short": "seal-not-synced",
    "frontier_ahead": "frontier-claims-unsynced",
    "cache_trusted": "boot-trusts-the-cache",
    "sealed_segment_not_synced": "seal-not-synced",
    "write_not_synced": "sync-opens-all-queued",
    "frames_behind_gap": "append-behind-torn-tail",
    "hard_state_not_synced": "vote-reply-before-sync",
    "snapshot_confirmed_early": "install-confirmed-unsynced",
    "confirmed_at_write": "ack-on-write",
    "confirmed_ahead_of_log": "ack-own-last-index",
    "term_not_own": "prevote-refusal-without-term",
    "vote_before_stored": "term-and-vote-apart",
    "message_before_term": "message-outruns-its-term",
    "message_before_log": "empty-append-acks-unsynced",
    "vote_after_its_term": "promise-outlives-its-term",
    "new_disk_counted_as_old": "wiped-voter-accepted",
    "vote_of_earlier_term": "late-vote-counts",
    "reply_of_earlier_term": "stale-ack-accepted",
    "elected_without_quorum": "vote-counted-per-reply",
    "joint_quorum_miscounted": "joint-quorum-of-union",
    "leader_counts_itself_early": "leader-counts-unsynced-self",
    "half_counted_as_majority": "commit-needs-half",
    "leader_waits_for_all": "commit-waits-for-everybody",
    "quorum_miscounted": "quorum-list-unsorted",
    "confirmation_not_recorded": "confirmed-probe-counts-late",
    "follower_not_counted": "in-sync-by-the-newest-check",
    "follower_not_announced": "all-clear-is-no-news",
    "commit_by_heartbeat": "heartbeat-commit-unclamped",
    "commit_by_append": "commit-before-prev-check",
    "resent_at_rejection": "rejection-repeats-window",
    "uncommitted_entry_read": "read-back-past-commit",
    "truncated_entry_read": "places-survive-cut",
    "read_back_breaks_down": "places-survive-cut",
    "install_breaks_down": "install-keeps-conflicting-tail",
    "produce_at_follower": "leader-known-means-leader",
    "role_survives_restart": "restart-as-leader",
    "hard_state_misread": "hard-state-slot-unchecked",
    "damage_read_back": "read-back-unchecked",
    "damage_accepted": "payload-checksum-ignored",
    "damage_taken_for_end": "first-bad-frame-ends-log",
    "misread_taken_for_end": "cache-believed-twice",
    "recovery_drops_entries": "last-frame-not-replayed",
    "entries_before_term": "entries-before-their-term",
    "truncation_not_replayed": "replay-keeps-cut-suffix",
    "stop_incomplete": "no-final-group-on-shutdown",
    "clean_mark_wrong": "mark-before-the-sync",
    "sync_never_submitted": "last-group-never-synced",
    "completion_missed": "late-completion-dropped",
    "fetch_wakeup_wrong": "poll-oversleeps",
    "expired_request_kept": "request-never-expires",
    "request_deadline_late": "producer-timeout-ignored",
    "admitted_bytes_leak": "admission-leaks",
    "snapshot_never_arrives": "chunk-offset-only-grows",
    "compaction_passes_limit": "snapshot-never-catches-up",
    "snapshot_replaced": "compacts-under-transfer",
    "tail_compacted": "log-dropped-behind-snapshot",
    "damage_met_again": "damage-forgotten-by-restart",
    "lost_disk_stays_member": "disk-told-once",
    "follower_not_repaired": "heartbeat-commit-unclamped",
    "ack_after_leadership": "ack-by-offset-only",
    "retry_acked_early": "duplicate-acked-early",
    "ack_before_copies": "ack-counts-a-majority-only",
    "success_before_commit": "acks-all-as-one",
    "failure_answered_as_success": "error-mapped-to-success",
    "appended_again_at_stop": "shutdown-writes-twice",
    "appended_again": "two-writers-one-batch",
    "producer_clock_ahead": "timestamps-expire-producers",
    "producer_forgotten_early": "idle-producer-forgotten",
    "first_batch_skipped": "unknown-producer-overtakes",
    "old_epoch_accepted": "idle-epoch-forgotten",
    "mistaken_for_duplicate": "idle-epoch-forgotten",
    "epoch_begins_late": "new-epoch-begins-anywhere",
    "sequence_skipped": "later-sequence-overtakes",
    "last_batch_repeated": "two-writers-one-batch",
    "earlier_batch_repeated": "dedup-window-of-one",
    "producers_missing": "new-leader-forgets-producers",
    "snapshot_lacks_producers": "snapshot-without-producers",
    "producer_not_restored": "expiry-not-undone",
    "table_not_rolled_back": "producer-state-survives-cut",
    "snapshot_unreadable": "snapshot-refuses-wrapped-batch",
    "size_wrong_after_install": "size-survives-snapshot",
    "size_miscounted": "retained-bytes-never-fall",
    "old_round_confirms_read": "read-joins-round",
    "read_not_confirmed": "read-index-unconfirmed",
    "old_watermark_shown": "read-before-own-commit",
    "large_batch_left_out": "big-batch-never-fetched",
    "fetch_offset_misplaced": "fetch-offset-of-32-bits",
    "deleted_record_found": "lookup-finds-deleted",
    "append_time_ignored": "append-time-ignored",
    "wrong_record_of_batch": "compressed-batch-unopened",
    "wrong_answer_by_time": "append-time-ignored",
}
# The own scenarios of their planted bugs break another rule first.
IN_SWARM = {"commit_by_append": "quick-swarm", "replaced_entry_counted": "quick-swarm",
            "segment_cut_short": "recovery-swarm"}
# Where the search begins if the mechanism is rare. Other draws only make it longer.
FIRST_SEED = {"segment_cut_short": 874}
# A more specific mechanism explains each planted bug of this kind.
GENERAL = {"read_back_breaks_down", "mistaken_for_duplicate", "wrong_answer_by_time"}


def scenario_of(tmp_path, bug, mechanism):
    """(file, seeds at most)."""
    header = Path(ROOT, "faults/mutants", f"{bug}.patch").read_text()
    library = Path(ROOT, "scenarios/library")
    if mechanism not in IN_SWARM:
        return library / re.search(r"# scenario: (\S+)", header).group(1), 100
    path = tmp_path / f"{bug}.json"
    path.write_text(json.dumps({
        "format": 1, "name": bug, "why": "A test.", "plant": [bug],
        "extends": os.path.relpath(library / f"swarm/{IN_SWARM[mechanism]}.json", tmp_path),
        "expect": {"holds": None, "violates": "safety", "sometimes": None}}))
    return path, 2000


def symptoms_of(tmp_path, bug, wanted):
    """Those of some runs, up to the first run with the wanted one."""
    scenario, seeds = scenario_of(tmp_path, bug, wanted)
    first = ("--seed", str(FIRST_SEED[wanted])) if wanted in FIRST_SEED else ()
    found = set()
    with subprocess.Popen([MUTANTS / f"brokersim-{bug}", "run", scenario, "--seeds", str(seeds),
                           *first, "--json", "-q", "--out", tmp_path / bug], text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as run:
        for line in run.stdout:
            seed = json.loads(line)
            found.update(seed.get("symptoms", []), GENERAL.intersection(seed.get("resembles", [])))
            if wanted in found:
                run.kill()
                break
    return found


def test_each_mechanism_is_listed():
    header = Path(ROOT, "sim/oracle/post_mortem/mechanism.h").read_text()
    listed = re.findall(r"^    X\((\w+),", header, flags=re.MULTILINE)
    assert listed == list(PLANTED_BUGS), \
        f"each mechanism has its planted bug: {set(listed) ^ set(PLANTED_BUGS)}"


@pytest.mark.second_tier
@pytest.mark.targets("mutants")
@pytest.mark.one_process
@pytest.mark.parametrize("mechanism", PLANTED_BUGS)
def test_planted_bug_shows(tmp_path, mechanism):
    assert mechanism in symptoms_of(tmp_path, PLANTED_BUGS[mechanism], mechanism)
