"""Producers do what the keys of a workload say, as their history shows."""

import json

from support import run

SECOND = 10**9


def sends(tmp_path, workload, **keys):
    """The send ops of the workload's producer."""
    path, history = tmp_path / "workload.json", tmp_path / "history.jsonl"
    path.write_text(json.dumps({
        "format": 1, "name": "workload", "why": "A test.", "expect": {"holds": ["liveness"]},
        "workload": {"messages": 30, **workload}, "run": {"virtual_time": "8s"}, **keys}))
    done = run("run", path, "--seed", 1, "--out", tmp_path, "--history", history)
    assert done.returncode in (0, 6), f"{workload} ends"
    ops = [op for op in map(json.loads, history.read_text().splitlines()) if op.get("f") == "send"]
    return [op for op in ops if op["process"] == ops[0]["process"]]


def test_retries(tmp_path):
    for retries in range(3):
        ops = sends(tmp_path, {"messages": 1, "idempotent": False, "ack_timeout": "1ms",
                               "retry_attempts": retries})
        assert ops[-1].get("attempts", 1) == 1 + retries, f"{retries} retries"


def test_pause_with_linger(tmp_path):
    ops = sends(tmp_path, {"pause_for": "500ms", "linger": "10s"})
    assert ops[-1]["time"] - ops[0]["time"] < 2 * SECOND, "full batches leave when it ends"
    ops = sends(tmp_path, {"pause_for": "5s", "linger": "100ms", "batch_records": 30})
    assert len(ops[0]["mops"]) == 2, "only the two messages before it leave during it"


def test_retries_take_time(tmp_path):
    ops = sends(tmp_path, {"retry_backoff": "0s"}, cluster={"network": {"client_latency": "0s"}},
                run={"warm_up": "0s", "virtual_time": "2s", "max_events": 200_000})
    assert sum(op["type"] == "ok" for op in ops) == 30, "all are acknowledged"


def test_steps_without_effect(tmp_path):
    path = tmp_path / "steps.json"
    path.write_text(json.dumps({
        "format": 1, "name": "steps", "why": "A test.", "extends": "base-three-brokers",
        "workload": {"messages": 7, "steps": [
            {"id": "a", "at": "0s", "messages": 10},
            {"id": "b", "when": {"event": "leader_elected", "nth": 99}, "messages": 10}]}}))
    done = run("scenario", "check", path)
    assert "no effect beside steps" in done.stdout + done.stderr, "check warns"
    resolved = tmp_path / "resolved/steps.json"
    resolved.parent.mkdir()
    resolved.write_text(run("scenario", "show", path, "--resolved").stdout)
    done = run("scenario", "check", resolved)
    assert done.returncode == 0 and "beside steps" not in done.stdout + done.stderr, \
        "but not of a resolved file"
    done = run("scenario", "preview", path, "--seeds", 2)
    text = done.stdout + done.stderr
    assert done.returncode == 6 and "step b never began" in text and "step a" not in text, \
        "preview names the step"
