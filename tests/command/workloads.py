"""Producers do what the keys of a workload say, as their history shows.

usage: workloads.py BROKERSIM SOURCE_DIR [TEST...]
"""

import json

from support import WORK, expect, main, run

SECOND = 10**9


def sends(workload, **keys):
    """The send ops of the workload's producer."""
    path, history = WORK / "workload.json", WORK / "history.jsonl"
    path.write_text(json.dumps({
        "format": 1, "name": "workload", "why": "A test.", "expect": {"holds": ["liveness"]},
        "workload": {"messages": 30, **workload}, "run": {"virtual_time": "8s"}, **keys}))
    done = run("run", path, "--seed", 1, "--out", WORK, "--history", history)
    expect(f"{workload} ends", done.returncode in (0, 6), done.stderr)
    ops = [op for op in map(json.loads, history.read_text().splitlines()) if op.get("f") == "send"]
    return [op for op in ops if op["process"] == ops[0]["process"]]


def test_retries():
    for retries in range(3):
        ops = sends({"messages": 1, "idempotent": False, "ack_timeout": "1ms",
                     "retry_attempts": retries})
        expect(f"{retries} retries", ops[-1].get("attempts", 1) == 1 + retries, ops)


def test_pause_with_linger():
    ops = sends({"pause_for": "500ms", "linger": "10s"})
    expect("full batches leave when it ends", ops[-1]["time"] - ops[0]["time"] < 2 * SECOND, ops)
    ops = sends({"pause_for": "5s", "linger": "100ms", "batch_records": 30})
    expect("only the two messages before it leave during it", len(ops[0]["mops"]) == 2, ops[0])


def test_retries_take_time():
    ops = sends({"retry_backoff": "0s"}, cluster={"network": {"client_latency": "0s"}},
                run={"warm_up": "0s", "virtual_time": "2s", "max_events": 200_000})
    expect("all are acknowledged", sum(op["type"] == "ok" for op in ops) == 30, ops)


def test_steps_without_effect():
    path = WORK / "steps.json"
    path.write_text(json.dumps({
        "format": 1, "name": "steps", "why": "A test.", "extends": "base-three-brokers",
        "workload": {"messages": 7, "steps": [
            {"id": "a", "at": "0s", "messages": 10},
            {"id": "b", "when": {"event": "leader_elected", "nth": 99}, "messages": 10}]}}))
    done = run("scenario", "check", path)
    expect("check warns", "no effect beside steps" in done.stdout + done.stderr, done)
    resolved = WORK / "resolved/steps.json"
    resolved.parent.mkdir()
    resolved.write_text(run("scenario", "show", path, "--resolved").stdout)
    done = run("scenario", "check", resolved)
    expect("but not of a resolved file", done.returncode == 0 and
           "beside steps" not in done.stdout + done.stderr, done)
    done = run("scenario", "preview", path, "--seeds", 2)
    text = done.stdout + done.stderr
    expect("preview names the step", done.returncode == 6 and "step b never began" in text
           and "step a" not in text, text)


main([test_retries, test_pause_with_linger, test_retries_take_time, test_steps_without_effect], [])
