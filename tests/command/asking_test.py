"""Questions to a run: its state at an event, its log, what if, its causes, and the debugger."""

import json
import re
from pathlib import Path

import pytest

from environment import ROOT
from support import run, stuck_scenario

STANDARD = ("replay", "standard", "--seed", "1")
GROUP = ("replay", "zombie-cannot-commit", "--seed", "1")


def answer(*arguments):
    done = run(*arguments, "--json")
    return json.loads(done.stdout.splitlines()[0])


def state(subject, event, *more):
    return answer(*subject, "--state-at", event, *more)["values"]


def events_of(log):
    """By number: the lines of each event."""
    events = {}
    for line in log.splitlines():
        events.setdefault(int(line.split()[0]), []).append(line.partition(" s  ")[2].strip())
    return events


def bundle_of(tmp_path, *arguments):
    shown = run("run", *arguments, "--out", tmp_path / "bundles").stderr
    return Path(re.search(r"run explain (\S+)", shown).group(1))


def test_state_has_beliefs_disks_and_what_is_in_flight():
    values = state(STANDARD, 3000, "--filter", "partition=orders/0")
    leader, = (path[:2] for path, value in values.items() if value == "Leader")
    of = f"{leader}.orders/0.raft."
    matches = [value for path, value in values.items() if path.endswith(".progress.match")]
    assert len(matches) == 2 and max(matches) <= values[of + "log.entries.last"]
    assert 0 < values[of + "log.commit"] <= values[f"{leader}.disk.orders/0.written"]
    assert any(".records.producers.producers." in path for path in values)
    assert not any("orders/1" in path for path in values)
    arrives = next(event for event, lines in events_of(run(
        *STANDARD, "--log", "full", "--window", "3000..3100").stdout).items()
        if lines[0].startswith("datagram"))
    text = run(*STANDARD, "--state-at", arrives).stdout
    said = text.splitlines()[1].partition(" s  ")[2].strip()
    assert any(said in str(value) for value in state(STANDARD, arrives - 1).values()), \
        "a datagram is in flight before it arrives"
    assert "is=Leader" in text and "=false" not in text
    assert "=false" in run(*STANDARD, "--state-at", arrives, "-v").stdout


@pytest.mark.parametrize("subject, first, last", [
    (STANDARD, 0, 9000), (("replay", "nightly-swarm", "--seed", "3"), 2000, 12000),
    (("replay", "deletion-swarm", "--seed", "2"), 1000, 9000), (GROUP, 500, 5000),
    (("replay", "libraft-swarm", "--seed", "1"), 100, 2500)],
    ids=["standard", "nightly", "deletion", "group", "libraft"])
def test_changes_lead_from_one_state_to_another(subject, first, last):
    """Changes come only from what a step has touched, and a state is written whole."""
    def at(event):
        return {path: value for path, value in state(subject, event).items()
                if not path.startswith("in_flight")}

    values = at(first)
    changes = answer(*subject, "--state-at", f"{first}..{last}")["changes"]
    for change in changes:
        assert values.pop(change["path"], None) == change["before"]
        assert first < change["event"] <= last
        if change["after"] is not None:
            values[change["path"]] = change["after"]
    assert len(changes) > 20 and values == at(last)


def test_a_system_shows_its_own_state():
    values = state(("replay", "libraft-swarm", "--seed", "1"), 100)
    leader = next(path[:2] for path, value in values.items() if value == "leader")
    assert values[f"{leader}.orders/0.role"] == "leads"
    assert any(path.startswith(f"{leader}.state.progress.") for path in values)


def test_state_options_are_checked():
    for event, words in (("99999999", "the run has"), ("9..3", "the smaller first"),
                         ("soon", "neither an event")):
        done = run(*STANDARD, "--state-at", event)
        assert done.returncode == 2 and words in done.stderr
    assert "orders/0, orders/1" in run(*STANDARD, "--state-at", 9, "--filter", "partition=x").stderr


def test_log_is_filtered_by_partition_member_and_field():
    def log(subject, *more):
        return events_of(run(*subject, "--log", "full", *more).stdout)

    window = ("--window", "3000..3400")
    every, one = log(STANDARD, *window), log(STANDARD, *window, "--filter", "partition=orders/1")
    assert set(one) == {event for event, lines in every.items() if "orders/1" in " ".join(lines)}
    assert 0 < len(one) < len(every)
    member = [" ".join(lines) for lines in log(GROUP, "--filter", "member=billing/2").values()]
    assert all("billing/2" in lines for lines in member)
    assert any(re.search(r"answers billing/2: Heartbeat \d+ {error=rebalance_in_progress}", lines)
               for lines in member), "an answer shows what it said"
    roles = log(STANDARD, "--filter", "field=raft.role.is,partition=orders/0")
    assert all(any("orders/0.raft.role.is: " in line for line in lines) for lines in roles.values())
    assert any("Candidate -> Leader" in lines[-1] for lines in roles.values())


def test_what_if_leaves_a_sound_broker_sound():
    events = events_of(run(*STANDARD, "--log", "full", "--window", "3000..3200").stdout)
    for title, options in (("datagram", ["--drop {}", "--delay {}:2s"]),
                           ("request", ["--drop {}", "--delay {}:2s"]),
                           ("response", ["--drop {}", "--delay {}:2s"]),
                           ("disk operation", ["--fail {}", "--delay {}:2s"])):
        event = next(event for event, lines in events.items() if lines[0].startswith(title))
        for option in options:
            told = answer(*STANDARD, *option.format(event).split())
            assert (told["failure"], told["without_effect"]) == ("none", [])
            assert event <= told["parts_at"] < event + 200
    swarm = answer("replay", "quick-swarm", "--seed", 236, "--add", "2544:crash:n3:1s")
    assert swarm["without_effect"] == [], "a broker that the smallest cluster of the swarm lacks"
    for wrong, words in (("--fail=1", "faults strike only"), ("--without=x", "no fault x"),
                         ("--delay=3000", "EVENT:TIME"), ("--add=3000:crsh", "crash"),
                         (f"--drop={event}", "needs the arrival of a message")):
        done = run(*STANDARD, wrong)
        assert done.returncode == 2 and words in done.stderr


def test_what_if_removes_and_makes_a_failure(tmp_path):
    one = ("replay", stuck_scenario(tmp_path), "--seed", 5)
    fault = json.loads(one[1].read_text())["faults"]["script"][0]["id"]
    calm = tmp_path / "calm.json"
    assert answer(*one, "--without", fault, "--out", calm)["failure"] == "gone"
    assert run("run", calm, "--out", tmp_path).returncode == 0
    log = events_of(run(*one, "--log", "full", "--window", "1..FAIL").stdout)
    event = next(event for event, lines in log.items() if f"fault {fault} " in " ".join(lines))
    again = run("replay", calm, "--add", f"{event}:crash:all", "--seeds", 5).stdout
    assert "the failure is: new" in again and "fails in 5 of 5" in again


@pytest.mark.targets("mutants")
def test_causes_name_their_lines_and_the_bundle_keeps_them(tmp_path):
    bundle = bundle_of(tmp_path, "vote-ignores-the-log", "--seed", 1)
    story = run("explain", bundle).stdout
    for pattern, word in ((r"vote_granted: .*\((\S+):(\d+)\)", "Probe::vote_granted"),
                          (r"R11 is checked in (\S+):(\d+)", '"R11')):
        path, line = re.search(pattern, story).groups()
        # The patch removes one line above the probe.
        assert word in (ROOT / path).read_text().splitlines()[int(line) - ("oracle" in path)]
    assert re.search(r"raft.ballot.state.vote: n\d -> n\d  \(raft::Ballot\)", story)
    kept = bundle / "investigation.json"
    kept.write_text(kept.read_text().replace("vote_granted", "as_it_was_kept"))
    assert "as_it_was_kept" in run("explain", bundle).stdout
    kept.write_text("{")
    assert run("explain", bundle).stdout == story


@pytest.mark.second_tier
@pytest.mark.packages("gdb")
@pytest.mark.targets("brokersim-debug")
def test_debugger_stops_at_the_event_with_variables():
    events = events_of(run(*STANDARD, "--log", "full", "--window", "3000..3100").stdout)
    event = next(event for event, lines in events.items() if lines[0].startswith("datagram")
                 and events.get(event - 1, [""])[0].startswith("disk"))
    said = run(*STANDARD, "--debug", event, input="print event\nback\nprint event\n").stdout
    assert said.count("broker::Node::step") >= 2 and "from = " in said and "outcome = " in said
