"""`export`: runs in the formats of other tools."""

import json
import re

from support import run


def nests(events):
    """Whether no slice reaches beyond the end of the one that holds its beginning."""
    tracks = {}
    for event in events:
        if event["ph"] == "X":
            begin = round(event["ts"] * 1000)
            end = begin + round(event["dur"] * 1000)
            tracks.setdefault((event["pid"], event["tid"]), []).append((begin, -end))
    for track, slices in tracks.items():
        around = []
        for begin, end in sorted(slices):
            while around and around[-1] <= begin:
                around.pop()
            if around and -end > around[-1]:
                return False, (track, begin, -end, around)
            around.append(-end)
    return True, len(tracks)


def test_exports(tmp_path):
    one = ("standard", "--seed", "1")
    trace = json.loads(run("export", *one, "--format", "perfetto").stdout)
    kinds = {event["ph"] for event in trace["traceEvents"]}
    assert {"M", "X", "s", "f"} <= kinds, "perfetto: slices, names and arrows"
    nested, detail = nests(trace["traceEvents"])
    assert nested, f"perfetto: slices of a track nest: {detail}"
    tracks = {event["args"]["name"] for event in trace["traceEvents"]
              if event["name"] == "thread_name" and event["pid"] == 1}
    assert {"process", "orders/0"} <= tracks, "perfetto: a track for each partition"
    lines = run("export", *one, "--format", "shiviz", "--message", "1/0").stdout.split("\n")[:-1]
    own = {}
    for text, clock in zip(lines[::2], lines[1::2]):
        match = re.fullmatch(r"(\S*) ({.*})", clock)
        host, counts = match.group(1), json.loads(match.group(2))
        own[host] = own.get(host, 0) + 1
        assert counts[host] == own[host], f"shiviz: a clock's own entry grows by one: {clock}"
    assert {"producer-1", "n1", "n2", "n3"} <= own.keys(), "shiviz: the message meets the brokers"
    history = tmp_path / "history.jsonl"
    history.write_text(run("export", *one, "--format", "history").stdout)
    assert run("check", history).returncode == 0, "check reads the exported history"
    edn = run("export", *one, "--format", "jepsen")
    recorded = [json.loads(line) for line in history.read_text().split("\n")[1:] if line]
    for kind in ("ok", "fail", "info"):
        sends = sum(op["f"] == "send" and op["type"] == kind for op in recorded)
        told = len(re.findall(rf":type :{kind}, :process \d+, :f :send,", edn.stdout))
        assert sends == told, f"jepsen: every send that ended with {kind}"
    assert all(re.fullmatch(r";.*|\{:index \d+, .*\}", line)
               for line in edn.stdout.split("\n")[:-1]), "jepsen: one map per line"
    assert run("export", *one, "--format", "jepsen").stdout == edn.stdout, \
        "jepsen: the same bytes again"
    assert run("export", *one, "--format", "edn").returncode == 2, "no such format: 2"
    assert run("export", tmp_path / "nothing", "--format", "jepsen").returncode == 3, \
        "no such run: 3"
    assert run("export", "standard", "--format", "jepsen").returncode == 2, \
        "a scenario without a seed: 2"


def test_shiviz_follows_the_network():
    """A host learns the clocks of others only from what it receives."""
    lines = run("export", "chaos-2-three-node-formation", "--seed", 1, "--format", "shiviz",
                "--message", "1/5").stdout.splitlines()
    clocks = {}
    for text, clock in zip(lines[::2], lines[1::2]):
        host, counts = clock.split(" ", 1)
        clocks[host, re.search(r"producer-1 (.*) event", text)[1]] = json.loads(counts)
    leader = next(host for host, station in clocks if station == "received")
    followers = {"n1", "n2", "n3"} - {leader}
    for follower in followers:
        assert clocks[follower, "appended"].keys() == {"producer-1", leader, follower}, \
            "a follower appends after the leader, and knows nothing of the other follower"
    committed = clocks[leader, "committed"]
    assert any(committed.get(one, 0) >= clocks[one, "synced"][one] for one in followers), \
        f"the commit follows the sync of a follower: {clocks}"
    assert clocks["producer-1", "acked"][leader] == clocks[leader, "ack sent"][leader], \
        "the producer learns what the leader knew when it answered"


def test_deleted_topic_has_no_leader():
    one = ("topic-is-recreated-while-one-sleeps", "--seed", 1)
    events = json.loads(run("export", *one, "--format", "perfetto").stdout)["traceEvents"]
    tracks = {(event["pid"], event["tid"]): event["args"]["name"] for event in events
              if event["name"] == "thread_name"}
    ends = {}
    for event in events:
        if event.get("cat") == "leader":
            partition = event["tid"], tracks[event["pid"], event["tid"]]
            ends[partition] = max(ends.get(partition, 0), event["ts"] + event["dur"])
    first, *_, last = (ends[partition] for partition in sorted(ends))
    assert first < last - 3e6, \
        f"leaderships of the first topic end seconds before those of its successor: {ends}"


def test_run_is_cut_off(tmp_path):
    path = tmp_path / "cut-off.json"
    path.write_text(json.dumps({
        "format": 1, "name": path.stem, "why": "A test.", "extends": "base-three-brokers",
        "faults": {"script": [{"id": "slow", "at": "100ms", "do": "delay",
                               "args": {"by": "30ms"}}]}, "run": {"max_events": 2000}}))
    done = run("export", path, "--seed", 1, "--format", "perfetto", "--message", "1/0")
    slices = [event for event in json.loads(done.stdout)["traceEvents"] if event["ph"] == "X"]
    (fault,) = (event for event in slices if event["cat"] == "fault")
    assert fault["ts"] + fault["dur"] + 1 > max(event["ts"] for event in slices), \
        "the fault lasts to the end"
    assert {True, False} == {"not acknowledged" in event["name"] for event in slices
                             if event["cat"] == "message"}, "unanswered messages are marked"
    assert "--message is ignored" in done.stderr, "an option without effect is named"
