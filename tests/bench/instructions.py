"""Counts instructions, which no other work on the machine changes.

  instructions.py BROKERSIM [--accept] [--growth]

Prints a JSON line each for the memory of a message, for `check` and for a standard run. Fails if
one takes more than accepted, if transactions slow `check` down, or if a heavy seed of a swarm or
the findings of `check` take too much memory. --accept stores the figures. --growth also counts runs
that are larger in one dimension, and fails if one of them grows faster than its limit, or if a long
run takes too much memory for each message.
"""

import contextlib
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

TOP = pathlib.Path(__file__).resolve().parents[2]
ACCEPTED = pathlib.Path(__file__).with_name("instructions.json")
LIMIT = 1.05
MEMORY_LIMIT = 1.15  # resident memory depends on the size of the pages
FEW, MANY = 1, 4  # seeds: the difference is free of the start of the program
SEED_MIB_MAX = 256
# Seeds that have exceeded it, by what took the memory.
HEAVY = "tests/bench/heavy-seeds.json"
HEAVY_SEEDS = {"images of disks": (HEAVY, "0x792ccc0b253e6ba2"),
               "retries": (HEAVY, "0x7cb90d7e3a2c44bf"),
               "segments without a header": (HEAVY, "0xc9604b8490a9f2a1"),
               "cut writes in large segments": ("extreme-swarm", "0x1e490f4bb956bdb4")}

# Runs in which something recurs that could visit the whole past each time.
LONG_RUNS = {
    "with a segment for each message, a capacity and look-ups": {
        "cluster": {"disk": {"capacity": "1GiB"}},
        "workload": {"payload": "2KiB", "lookup_every": "50ms"},
        # Else only the longer run would read its records back from the disk.
        "tuning": {"wal.segment_bytes": "4KiB", "broker.hot_buffer_bytes": "64KiB"}},
    "with a broken connection for each message": {
        "faults": {"random": {"reset": {"every": "50ms"}}}},
    "with clock jumps": {
        "faults": {"random": {"clock_forward": {"every": "50ms", "args": {"by": "1ms"}}}}},
    "with delays that pile up": {
        "faults": {"random": {"delay": {"every": "50ms", "for": "1h", "args": {"by": "1us"}}}}},
    "with retention, crashes and wipes": {
        "tuning": {"partition.retention_bytes": "4KiB", "wal.segment_bytes": "4KiB",
                   "raft.snapshot_threshold": 10, "raft.trailing": 5},
        "faults": {"random": {"crash": {"every": "2s", "for": "300ms"}, "wipe": {"every": "3s"}}}}}

# Runs in which each event could visit all partitions. That shows only with hundreds of them.
WIDE_RUNS = {
    "with graceful stops and look-ups": {
        "workload": {"lookup_every": "200ms"},
        "faults": {"random": {"shutdown": {"every": "1s", "for": "500ms"}}}},
    "with crashes among 9 brokers": {
        "cluster": {"brokers": 9},
        "faults": {"random": {"crash": {"every": "1s", "for": "500ms"}}}},
    "with an armed fault": {
        "faults": {"script": [{"id": "never", "at": "0s", "arm": {"on": "snapshot"}, "do": "pause",
                               "target": "one", "for": "1s", "may_miss": True}]}}}


def measure(brokersim, *arguments, text=""):
    """Instructions, and the JSON lines that the command printed."""
    with tempfile.TemporaryDirectory() as folder:
        profile = pathlib.Path(folder, "profile")
        ended = subprocess.run(
            ["valgrind", "--tool=cachegrind", "--cache-sim=no", f"--cachegrind-out-file={profile}",
             brokersim, *map(str, arguments), "--json"],
            cwd=TOP, input=text, capture_output=True, text=True, check=True)
        total = int(re.search(r"^summary: (\d+)", profile.read_text(), flags=re.M)[1])
        return total, [json.loads(line) for line in ended.stdout.splitlines()]


def events_of(lines):
    return sum(line["events"] for line in lines if line["type"] == "seed")


def standard_run(brokersim):
    (few, first), (many, lines) = (
        measure(brokersim, "run", "standard", "--seed", 7, "--seeds", seeds)
        for seeds in (FEW, MANY))
    return {"name": "standard run",
            "million_instructions": round((many - few) / (MANY - FEW) / 1e6, 1),
            "per_event": round((many - few) / (events_of(lines) - events_of(first)))}


def history(messages, drained):
    """The lines of acknowledged messages and a drain of the first, as a recorder in Python writes
    them."""
    def line(**members):
        return json.dumps(members) + "\n"

    def value(offset):
        return f"0f3a91bc/1/{offset}"

    yield line(format="brokersim-history/1", config={"acks": "all", "idempotent": False})
    for offset in range(messages):
        for kind, more in (("invoke", {}), ("ok", {"offset": offset})):
            yield line(process=1, type=kind, f="send",
                       mops=[{"f": "send", "key": "t/0", "value": value(offset), **more}])
    yield line(process="drain", type="ok", f="drain", key="t/0", start=0, hw=drained,
               records=[[offset, value(offset)] for offset in range(drained)])


def transactions(count, sends=1, is_loop=False):
    """The lines of transactions, of which every tenth aborts, and of their drains. Those of a loop
    also read and handle an input for each send, and send its offset."""
    def line(f, process="p", kind="ok", **members):
        return json.dumps({"process": process, "type": kind, "f": f, **members}) + "\n"

    def call(f, **members):
        return [line(f, kind=kind, **members) for kind in ("invoke", "ok")]

    yield json.dumps({"format": "brokersim-history/1",
                      "config": {"acks": "all", "idempotent": True}}) + "\n"
    yield from call("init_transactions", transactional_id="p")
    logs, batch, offset = {"in/0": [], "t/0": []}, [], 0
    for number in range(count):
        if is_loop and not batch:
            first = len(logs["in/0"])
            batch = [[i, f"0f3a91bc/2/{i}"] for i in range(first, first + sends)]
            logs["in/0"] += batch
            for at, value in batch:
                yield line("send", "source",
                           mops=[{"f": "send", "key": "in/0", "value": value, "offset": at}])
            yield line("poll", mops=[{"f": "poll", "records": {"in/0": batch}}])
        yield line("begin_transaction")
        sent = [[at, f"0f3a91bc/1/{at}"] for at in range(offset, offset + sends)]
        offset += sends + 1
        for at, value in sent:
            for kind, more in (("invoke", {}), ("ok", {"offset": at})):
                yield line("send", kind=kind,
                           mops=[{"f": "send", "key": "t/0", "value": value, **more}])
        if is_loop:
            yield line("handle", group="g", records={"in/0": batch})
            yield from call("send_offsets", group="g", offsets={"in/0": batch[-1][0] + 1})
        yield from call("abort_transaction" if number % 10 == 5 else "commit_transaction")
        if number % 10 != 5:
            logs["t/0"] += sent
            batch = []
    for key, end in (("in/0", len(logs["in/0"])), ("t/0", offset)):
        yield line("drain", "drain", key=key, start=0, hw=end, records=logs[key])


def transactions_keep_pace(brokersim):
    """The instructions of `check` for an operation, against those of a history without them."""
    def per_operation(lines):
        lines = list(lines)
        return (measure(brokersim, "check", "-", text="".join(lines))[0] - start) / len(lines)

    start, limit = measure(brokersim, "check", "-", text="".join(history(1, 1)))[0], 2
    plain = per_operation(history(5000, 5000))
    times = {name: round(per_operation(lines) / plain, 2)
             for name, lines in (("producer", transactions(800, 5)),
                                 ("loop", transactions(1000, is_loop=True)))}
    print(json.dumps({"name": "check with transactions", "times_the_instructions": times,
                      "limit": limit}))
    return max(times.values()) <= limit


def checked_history(brokersim):
    messages = 20_000
    few, many = (measure(brokersim, "check", "-", text="".join(history(count, count)))[0]
                 for count in (1, 1 + messages))
    return {"name": "check", "instructions_per_message": round((many - few) / messages)}


@contextlib.contextmanager
def sized_scenario(seconds=5, messages=500, topics=1, partitions=16, brokers=3, more=None):
    """The path of a scenario, which has no faults unless `more` adds them to its sections."""
    scenario = {
        "format": 1, "name": "growth", "why": "Measures how the cost of a run grows.",
        "cluster": {"brokers": brokers, "topics": [
            {"name": f"t{i}", "partitions": partitions, "replication_factor": 3}
            for i in range(topics)]},
        "workload": {"messages": messages, "rate": f"{messages // seconds}/s"},
        "run": {"virtual_time": f"{seconds}s", "wall_limit": "10m"},
        "expect": {"holds": ["safety", "liveness"]}}
    for section, members in (more or {}).items():
        scenario.setdefault(section, {}).update(members)
    with tempfile.TemporaryDirectory() as folder:
        path = pathlib.Path(folder, "growth.json")
        path.write_text(json.dumps(scenario))
        yield path


def sized_run(brokersim, **size):
    """Instructions of a run, less the start of the program."""
    with sized_scenario(**size) as path:
        return (measure(brokersim, "run", path, "--seed", 7)[0]
                - measure(brokersim, "scenario", "check", path)[0])


def resident(brokersim, scenario, seed, *options):
    """The largest resident memory of a run in bytes, and the line of its seed."""
    child = subprocess.Popen([brokersim, "run", scenario, "--seed", seed, "--json", *options],
                             cwd=TOP, env={**os.environ, "TMPDIR": tempfile.gettempdir()},
                             stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
    line = json.loads(child.stdout.read().splitlines()[0])
    return os.wait4(child.pid, 0)[2].ru_maxrss * 1024, line


def has_room_to_spill():
    """A run leaves 1 GiB of the disk free, and keeps in memory what does not fit."""
    return shutil.disk_usage(tempfile.gettempdir()).free > 2 << 30


def memory(brokersim):
    def peak(messages):
        with sized_scenario(seconds=messages // 200, messages=messages, partitions=2) as path:
            size, line = resident(brokersim, path, "7")
        if line["acked"] < messages:
            sys.exit(f"only {line['acked']} of {messages} messages were acknowledged")
        return size

    few, many = 10_000, 100_000
    return {"name": "memory", "bytes_per_message": (peak(many) - peak(few)) // (many - few)}


def long_runs_fit(brokersim):
    """The whole memory of a run, by its messages. One that fails also writes its bundle."""
    fits = True
    messages, limit = 1_000_000, 600
    for verdict, settle in (("pass", "auto"), ("fail", "1ms")):
        with sized_scenario(seconds=messages // 200, messages=messages, partitions=2,
                            more={"run": {"settle": settle, "max_events": 50_000_000}}) as path:
            size, line = resident(brokersim, path, "7", "--out", path.with_name("bundles"))
        print(json.dumps({"name": f"memory of {messages} messages", "verdict": line["verdict"],
                          "bytes_per_message": size // messages, "limit": limit}))
        fits = fits and line["verdict"] == verdict and size <= limit * messages
    return fits


def findings_fit(brokersim):
    """The whole memory of `check`, by the messages of a history that loses all of them."""
    messages, limit = 200_000, 500
    with tempfile.NamedTemporaryFile("w") as file:
        file.writelines(history(messages, drained=0))
        file.flush()
        child = subprocess.Popen([brokersim, "check", file.name], stdout=subprocess.PIPE,
                                 stderr=subprocess.DEVNULL, text=True)
        report = child.stdout.read()
        size = os.wait4(child.pid, 0)[2].ru_maxrss * 1024
    print(json.dumps({"name": f"memory of check with {messages} lost messages",
                      "bytes_per_message": size // messages, "limit": limit}))
    return f"LOST_ACKED {messages}\n" in report and size <= limit * messages


def heavy_seeds_fit(brokersim):
    sizes = {name: resident(brokersim, swarm, seed)[0] >> 20
             for name, (swarm, seed) in HEAVY_SEEDS.items()}
    print(json.dumps({"name": "heavy seeds", "MiB": sizes, "limit": SEED_MIB_MAX}))
    return max(sizes.values()) <= SEED_MIB_MAX


def growth_is_bounded(brokersim):
    base = sized_run(brokersim)
    rows = [(name, sized_run(brokersim, **size) / base, limit)
            for name, size, limit in (("10 times the virtual time", {"seconds": 50}, 11),
                                      ("10 times the messages", {"messages": 5000}, 11),
                                      ("10 times the partitions", {"topics": 10}, 11),
                                      ("9 brokers instead of 3", {"brokers": 9}, 4))]
    for name, more in LONG_RUNS.items():
        short, long = (sized_run(brokersim, seconds=seconds, messages=20 * seconds, partitions=1,
                                 more=more) for seconds in (20, 200))
        rows.append((f"10 times as long, {name}", long / short, 11))
    # Each start reads the whole log, so only a fixed number of them can cost in proportion.
    short, long = (
        sized_run(brokersim, seconds=seconds, messages=100 * seconds, partitions=2, more={
            "faults": {"random": {"crash": {"every": f"{seconds * 50}ms", "for": "300ms"}}}})
        for seconds in (20, 200))
    rows.append(("10 times as long, with 20 crashes in each", long / short, 13))
    for name, more in WIDE_RUNS.items():
        narrow, wide = (sized_run(brokersim, topics=topics, more=more) for topics in (3, 30))
        rows.append((f"480 partitions instead of 48, {name}", wide / narrow, 11))
    for name, times, limit in rows:
        print(json.dumps({"name": name, "times_the_instructions": round(times, 1), "limit": limit}))
    return all(times <= limit for _, times, limit in rows)


def main():
    brokersim, *flags = sys.argv[1:]
    accepted, passed = json.loads(ACCEPTED.read_text()), True
    if "--growth" in flags and not growth_is_bounded(brokersim):
        print("the cost of a run grows faster than its limit", file=sys.stderr)
        passed = False
    if "--growth" in flags and has_room_to_spill() and not long_runs_fit(brokersim):
        print("a long run takes too much memory, or has another verdict", file=sys.stderr)
        passed = False
    if not heavy_seeds_fit(brokersim):
        print(f"a seed of a swarm takes more than {SEED_MIB_MAX} MiB", file=sys.stderr)
        passed = False
    if not transactions_keep_pace(brokersim):
        print("check takes too many instructions for transactions", file=sys.stderr)
        passed = False
    if not findings_fit(brokersim):
        print("check takes too much memory for its findings, or misses some", file=sys.stderr)
        passed = False
    for key, limit, figures in (("bytes_per_message", MEMORY_LIMIT, memory(brokersim)),
                                ("instructions_per_message", LIMIT, checked_history(brokersim)),
                                ("million_instructions", LIMIT, standard_run(brokersim))):
        print(json.dumps(figures))
        if "--accept" in flags:
            accepted[key] = figures[key]
            ACCEPTED.write_text(json.dumps(accepted) + "\n")
        elif key == "bytes_per_message" and not has_room_to_spill():
            print("memory: not compared, since the disk is too full to spill", file=sys.stderr)
        elif figures[key] > accepted[key] * limit:
            print(f"{figures['name']}: {figures[key]} {key.replace('_', ' ')}, and {accepted[key]} "
                  "are accepted; find out why, or accept it: ./dev bench --accept", file=sys.stderr)
            passed = False
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
