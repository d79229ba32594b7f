"""`export`: runs in the formats of other tools.

usage: exports.py BROKERSIM SOURCE_DIR [TEST...]
"""

import json
import re

from support import WORK, expect, main, run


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


def test_exports():
    one = ("standard", "--seed", "1")
    trace = json.loads(run("export", *one, "--format", "perfetto").stdout)
    kinds = {event["ph"] for event in trace["traceEvents"]}
    expect("perfetto: slices, names and arrows", {"M", "X", "s", "f"} <= kinds, kinds)
    expect("perfetto: slices of a track nest", *nests(trace["traceEvents"]))
    tracks = {event["args"]["name"] for event in trace["traceEvents"]
              if event["name"] == "thread_name" and event["pid"] == 1}
    expect("perfetto: a track for each partition", {"process", "orders/0"} <= tracks, tracks)
    lines = run("export", *one, "--format", "shiviz", "--message", "1/0").stdout.split("\n")[:-1]
    own = {}
    for text, clock in zip(lines[::2], lines[1::2]):
        match = re.fullmatch(r"(\S*) ({.*})", clock)
        host, counts = match.group(1), json.loads(match.group(2))
        own[host] = own.get(host, 0) + 1
        expect("shiviz: a clock's own entry grows by one", counts[host] == own[host], clock)
    expect("shiviz: the message meets the brokers", {"producer-1", "n1", "n2", "n3"} <= own.keys())
    history = WORK / "history.jsonl"
    history.write_text(run("export", *one, "--format", "history").stdout)
    expect("check reads the exported history", run("check", history).returncode == 0)
    edn = run("export", *one, "--format", "jepsen")
    recorded = [json.loads(line) for line in history.read_text().split("\n")[1:] if line]
    for kind in ("ok", "fail", "info"):
        sends = sum(op["f"] == "send" and op["type"] == kind for op in recorded)
        told = len(re.findall(rf":type :{kind}, :process \d+, :f :send,", edn.stdout))
        expect(f"jepsen: every send that ended with {kind}", sends == told, (sends, told))
    expect("jepsen: one map per line", all(re.fullmatch(r";.*|\{:index \d+, .*\}", line)
                                           for line in edn.stdout.split("\n")[:-1]))
    expect("jepsen: the same bytes again",
           run("export", *one, "--format", "jepsen").stdout == edn.stdout)
    expect("no such format: 2", run("export", *one, "--format", "edn").returncode == 2)
    expect("no such run: 3", run("export", WORK / "nothing", "--format", "jepsen").returncode == 3)
    expect("a scenario without a seed: 2",
           run("export", "standard", "--format", "jepsen").returncode == 2)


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
        expect("a follower appends after the leader, and knows nothing of the other follower",
               clocks[follower, "appended"].keys() == {"producer-1", leader, follower}, clocks)
    committed = clocks[leader, "committed"]
    expect("the commit follows the sync of a follower",
           any(committed.get(one, 0) >= clocks[one, "synced"][one] for one in followers), clocks)
    expect("the producer learns what the leader knew when it answered",
           clocks["producer-1", "acked"][leader] == clocks[leader, "ack sent"][leader], clocks)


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
    expect("leaderships of the first topic end seconds before those of its successor",
           first < last - 3e6, ends)


def test_run_is_cut_off():
    path = WORK / "cut-off.json"
    path.write_text(json.dumps({
        "format": 1, "name": path.stem, "why": "A test.", "extends": "base-three-brokers",
        "faults": {"script": [{"id": "slow", "at": "100ms", "do": "delay",
                               "args": {"by": "30ms"}}]}, "run": {"max_events": 1000}}))
    done = run("export", path, "--seed", 1, "--format", "perfetto", "--message", "1/0")
    slices = [event for event in json.loads(done.stdout)["traceEvents"] if event["ph"] == "X"]
    (fault,) = (event for event in slices if event["cat"] == "fault")
    expect("the fault lasts to the end",
           fault["ts"] + fault["dur"] + 1 > max(event["ts"] for event in slices), fault)
    expect("unanswered messages are marked", {True, False} == {
        "not acknowledged" in event["name"] for event in slices if event["cat"] == "message"})
    expect("an option without effect is named", "--message is ignored" in done.stderr, done.stderr)


main([test_exports, test_shiviz_follows_the_network, test_deleted_topic_has_no_leader,
      test_run_is_cut_off], [])
