"""A campaign fits the machine that it is given."""

import json
import os

import pytest

from support import campaign, summary


def use_one_processor():
    os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})


def test_affinity_limits_workers(tmp_path):
    for words in (("--dry-run",), ()):
        done = campaign(tmp_path / "alone", "--seeds", 4, *words, preexec_fn=use_one_processor)
        assert "1 worker\n" in done.stderr, f"one processor, one worker {words}"
    done = campaign(tmp_path / "asked", "--seeds", 4, "-j", 3, preexec_fn=use_one_processor)
    assert "3 workers\n" in done.stderr, "--jobs decides"


@pytest.mark.second_tier
def test_crowded_workers(tmp_path):
    """Forty workers share one processor, so each seed takes many times its limit by the clock."""
    folder, workers = tmp_path / "sound", 40
    folder.mkdir()
    for number in range(workers):
        (folder / f"run-{number}.json").write_text(json.dumps({
            "format": 1, "name": f"run-{number}", "why": "A test.", "extends": "base-three-brokers",
            "workload": {"messages": 9000 + number, "rate": "2000/s"},
            "run": {"seeds": {"count": 1}}}))
    done = campaign(tmp_path / "crowded", "--seeds", workers, "--seed", 1, "--timeout", "1s", "-j",
                    workers, scenarios=[folder], preexec_fn=use_one_processor)
    assert done.returncode == 0 and summary(tmp_path / "crowded")["passed"] == workers, \
        "waiting for a processor is no hang"
