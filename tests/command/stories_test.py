"""The story of a run agrees with its history, and its stations come in a possible order."""

import collections
import json
import re

import pytest

from support import run

ORDER = ["appended", "written", "synced"]
PLANTED_SEED = "0x975835de1c9756ce"
OTHER_PLANTED_SEED = "0x910a2dec89025cc1"


def stations(scenario, seed):
    """By message: (host, station) in the order of the run."""
    lines = run("export", scenario, "--seed", seed, "--format", "shiviz").stdout.splitlines()
    found = collections.defaultdict(list)
    for text, clock in zip(lines[::2], lines[1::2]):
        message, station = re.fullmatch(r"(.* of producer-\d+) (.*) event .*", text).groups()
        found[message].append((clock.split()[0], station))
    return found


def mistake_in(passed):
    """The first station that a broker cannot have reached; None if all is well."""
    copies = collections.Counter()  # by broker and station: of the entries that it has
    for host, station in passed:
        before = ORDER[ORDER.index(station) - 1] if station in ORDER[1:] else None
        if before and copies[host, before] == 0:
            return host, station
        if station == "appended" and copies[host, station] > 0:
            return host, "appended again"
        if station in ("truncated", "lost"):
            for one in ORDER:
                copies[host, one] = 0
        copies[host, station] += 1
    seen = {station for _, station in passed}
    return "not admitted" if "appended" in seen and "admitted" not in seen else None


def test_order_of_stations():
    """With truncations, a wiped disk, batches that wait for memory, and a crash during a write."""
    for scenario, seed in (("t08-write-cache-power-loss-of-one", 1), ("t15-unsafe-wipe", 1),
                           ("memory-limit", 1), ("quick-swarm", 10)):
        all_stations = stations(scenario, seed)
        wrong = {message: mistake for message, passed in all_stations.items()
                 if (mistake := mistake_in(passed))}
        assert all_stations and not wrong, f"{scenario}: possible stations"


def test_deleted_is_not_lost():
    told = run("explain", "topics-come-and-go", "--seed", 1, "--message", "1/0").stdout
    assert "synced" in told and " lost " not in told, "a later crash does not lose it"


def test_offset_within_batch():
    one = ("small-log", "--seed", 1)
    history = run("export", *one, "--format", "history").stdout.splitlines()[1:]
    offset = next(message["offset"] for op in map(json.loads, history)
                  if op["f"] == "send" and op["type"] == "ok"
                  for message in op["mops"] if message["value"].endswith("/1/3"))
    told = run("explain", *one, "--message", "1/3").stdout
    assert f"for offset {offset}\n" in told, "the story has the offset of the history"


def test_cut_off_leader():
    lanes = run("replay", "old-leader-isolated", "--seed", 1, "--log", "short").stdout
    assert "~" in lanes and all(line.count("~") <= 1 for line in lanes.splitlines()), \
        "one broker is cut off, and no other"


@pytest.mark.targets("mutants")
def test_failure_in_the_past_is_certain():
    """Also in futures that change voters, whose histories have no log ends."""
    curve = json.loads(run("replay", "leader-counts-unsynced-self", "--seed", PLANTED_SEED,
                           "--inevitable", "--json").stdout)
    assert curve["points"][-1]["failed"] == curve["points"][-1]["runs"] and \
        curve["failure"].startswith("R7"), "all futures fail"


def overtaking(folder):
    """The arguments of a run in which a producer infers an ack that only the judge refutes."""
    path = folder / "inferred.json"
    path.write_text(json.dumps({
        "format": 1, "name": "inferred", "why": "A batch overtakes one that was refused.",
        "extends": "no-batch-overtakes-after-retirement",
        "cluster": {"strict_unknown_producer": False},
        "workload": {"producers": 40, "messages": 200, "rate": "1000/s"},
        "faults": {"random": {"partition": {"every": "100ms"}}}}))
    lines = run("run", path, "--seeds", "200", "--json").stdout.splitlines()
    lost = next(line for line in lines if "LOST_ACKED/never_written" in line)
    return path, "--seed", json.loads(lost)["seed"]


@pytest.mark.targets("mutants")
def test_causes(tmp_path):
    assert "inferred it from a later sequence" in run("replay", *overtaking(tmp_path)).stderr
    told = run("replay", "wiped-voter-accepted", "--seed", PLANTED_SEED).stderr
    assert "for the former disk of" in told


@pytest.mark.targets("mutants")
def test_place_of_the_failure(tmp_path):
    def explain(bug, seed=OTHER_PLANTED_SEED):
        return run("explain", bug, "--seed", seed).stdout

    told = run("explain", *overtaking(tmp_path)).stdout
    last = re.search(r'as far as "received" on n\d at event (\d+)', told)[1]
    assert re.search(rf" {last} .*VIOLATED", told), "an inferred ack: at the last request"
    told = explain("read-back-unchecked")
    assert re.search(r"(?s)bit_rot.*VIOLATED", told), "a sound ack: behind the fault"
    told = explain("later-sequence-overtakes", 1)  # a run that loses the skipped message
    skipped = re.search(r"expected was (\d+)", told)[1]
    assert re.search(r"\(id \d+/(\d+)\)", told)[1] == skipped, "the skipped message comes first"


@pytest.mark.targets("mutants")
def test_entry_appended_again():
    """Its first copy is still on the media."""
    all_stations = stations("truncate-on-overlap", OTHER_PLANTED_SEED)
    wrong = [message for message, passed in all_stations.items() if mistake_in(passed)]
    assert all_stations and not wrong, "it is not synced before it is written"


def test_explain_tells_why_the_application_repeated_a_message():
    subject = ("zombie-cannot-commit", "--seed", "1")
    story = run("explain", *subject).stdout
    zombie = re.search(r"REPEATED_BY_ZOMBIE \d+: .* offsets? \d+.*: (\S+) worked on", story)[1]
    cited = re.findall(r"^> +\d+ +\S+ s +(\S+) +(receives|has handled) ", story, flags=re.M)
    assert (zombie, "has handled") in cited
    assert any(who != zombie and what == "receives" for who, what in cited), cited
    assert "handled offset" in run("explain", *subject, "--message", "1/20").stdout


def test_a_run_and_its_exported_history_have_one_account_of_the_group():
    subject = ("zombie-cannot-commit", "--seed", "1")
    seed = json.loads(run("run", *subject, "--json").stdout.splitlines()[0])
    history = run("export", *subject, "--format", "history").stdout
    judged = json.loads(run("check", "--json", "-", input=history).stdout)
    assert seed["consumer_groups"] == judged["groups"]
    assert judged["groups"][0]["again"]["application"] > 0
