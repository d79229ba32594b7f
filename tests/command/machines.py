"""A campaign fits the machine that it is given.

usage: machines.py BROKERSIM SOURCE_DIR [TEST...]
"""

import json
import os

from support import WORK, campaign, expect, main, summary


def use_one_processor():
    os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})


def test_workers_follow_affinity():
    for words in (("--dry-run",), ()):
        done = campaign(WORK / "alone", "--seeds", 4, *words, preexec_fn=use_one_processor)
        expect(f"one processor, one worker {words}", "1 worker\n" in done.stderr, done.stderr)
    done = campaign(WORK / "asked", "--seeds", 4, "-j", 3, preexec_fn=use_one_processor)
    expect("--jobs decides", "3 workers\n" in done.stderr, done.stderr)


def test_crowded_workers():
    """Forty workers share one processor, so each seed takes many times its limit by the clock."""
    folder, workers = WORK / "sound", 40
    folder.mkdir()
    for number in range(workers):
        (folder / f"run-{number}.json").write_text(json.dumps({
            "format": 1, "name": f"run-{number}", "why": "A test.", "extends": "base-three-brokers",
            "workload": {"messages": 9000 + number, "rate": "2000/s"},
            "run": {"seeds": {"count": 1}}}))
    done = campaign(WORK / "crowded", "--seeds", 1, "--seed", 1, "--timeout", "1s", "-j", workers,
                    scenarios=[folder], preexec_fn=use_one_processor)
    expect("waiting for a processor is no hang",
           done.returncode == 0 and summary(WORK / "crowded")["passed"] == workers, done.stderr)


main([test_workers_follow_affinity, test_crowded_workers], [])
