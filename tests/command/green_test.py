"""A pass says what it proved, seeds mean the same everywhere, and no bug hides behind another."""

import json
import os
import subprocess
from xml.etree import ElementTree

import pytest

from environment import BUILD, ROOT
from support import campaign, run, summary


def isolated_leader(folder, holds):
    """Its clients get acks=1 for messages that the next leader lacks."""
    path = folder / "isolated.json"
    path.write_text(json.dumps({
        "format": 1, "name": path.stem, "why": "A test.",
        "cluster": {"brokers": 3, "topics": [{"name": "orders"}]},
        "workload": {"acks": "1", "messages": 300, "rate": "100/s"},
        "faults": {"script": [{"id": "cut", "at": "1s", "do": "partition",
                               "topology": "leader_with_clients", "for": "2s"}]},
        "run": {"virtual_time": "4s", "seeds": {"count": 3}},
        "expect": {"holds": [holds]}}))
    return path


def seed_lines(*arguments):
    lines = map(json.loads, run("run", *arguments, "--json").stdout.splitlines())
    return [line for line in lines if line["type"] == "seed"]


def test_legal_losses_are_counted(tmp_path):
    path = isolated_leader(tmp_path, "safety")
    lost = sum(line["lost_legally"] for line in seed_lines(path))
    done = run("run", path)
    assert lost > 0 and done.returncode == 0
    assert f"{lost} lost legally" in done.stdout + done.stderr
    assert campaign(tmp_path / "night", "--seeds", 3, scenarios=[path]).returncode == 0
    assert summary(tmp_path / "night")["lost_legally"] > 0
    assert "lost legally" in (tmp_path / "night/summary.md").read_text()


def test_excused_property_does_not_pass(tmp_path):
    path = isolated_leader(tmp_path, "no_lost_acks")
    for done in run("run", path), campaign(tmp_path / "night", "--seeds", 3, scenarios=[path]):
        assert done.returncode == 6
        assert "settings excuse" in done.stdout + done.stderr


def test_neighbouring_seeds_share_no_run(tmp_path):
    path = isolated_leader(tmp_path, "safety")
    first, second = ({line["seed"] for line in seed_lines(path, "--seed", seed, "--seeds", 9)}
                     for seed in (1001, 1002))
    assert len(first | second) == 18


def test_seeds_plays_so_many(tmp_path):
    assert len(seed_lines("quick-swarm", "--seeds", 3)) == 3
    campaign(tmp_path, "--seeds", 7, scenarios=[ROOT / "scenarios/library/faults"])
    assert summary(tmp_path)["seeds"] == 7


def test_short_campaign_draws_its_swarms_by_weight():
    def first_seeds(seed):
        plan = run("campaign", "scenarios/library/swarm", "--no-canaries", "--dry-run",
                   "--budget", "1m", "--seed", seed)
        rows = [line.split() for line in plan.stdout.splitlines() if "by weight" in line]
        return [(row[0], int(row[1]), int(row[-1])) for row in rows if int(row[-1]) > 1]

    plans = [first_seeds(seed) for seed in range(6)]
    assert len({plan[0][0] for plan in plans}) > 1
    _, most_seeds, most_weight = max(plans[0], key=lambda row: row[2])
    assert all(seeds == max(most_seeds * weight // most_weight, 1) for _, seeds, weight in plans[0])


def test_junit_names_stay(tmp_path):
    def cases(seeds):
        campaign(tmp_path / str(seeds), "--seeds", seeds)
        found = list(ElementTree.parse(tmp_path / f"{seeds}/junit.xml").iter("testcase"))
        assert sum(float(case.get("time")) for case in found) > 0
        return [(case.get("classname"), case.get("name")) for case in found]

    assert cases(300) == cases(400)


@pytest.mark.second_tier
@pytest.mark.targets("brokersim-regressed")
def test_two_bugs_in_one_night(tmp_path):
    bugs = "vote-ignores-the-log,coordinator-forgets-offsets"
    subprocess.run([BUILD / "sim/brokersim-regressed", "campaign", "focus-swarm", "quick-swarm",
                    "--seeds", "600", "--seed", "12", "--no-canaries", "--findings-budget", "1ms",
                    "--out", tmp_path / "night"], cwd=ROOT, capture_output=True, check=False,
                   env=os.environ | {"BROKERSIM_REGRESSIONS": bugs})
    entries = [bug["known_entry"] for bug in summary(tmp_path / "night")["bugs"]]
    assert len(entries) >= 2
    for known, code in ((entries[:1], 1), (entries[1:], 1), (entries, 0)):
        (tmp_path / "known.json").write_text(json.dumps(known))
        done = run("merge", tmp_path / "night", "--known", tmp_path / "known.json")
        assert done.returncode == code
