"""One night after another: known bugs, `--previous`, `--only-new`, and the texts for tickets."""

import json
import re
import shutil

from environment import ROOT
from support import SMALL, campaign, impatient_scenario, run, stuck_scenario, summary

SOUND = SMALL / "small-alone.json"


def night(tmp_path, number, scenarios, *arguments):
    """The exit code and the folder."""
    out = tmp_path / f"night-{number}"
    done = campaign(out, "--seeds", 64 * len(scenarios), "--seed", number, "--findings-budget",
                    "1ms", *arguments, scenarios=scenarios)
    return done.returncode, out


def tickets(folder):
    return sorted(re.match(r"<!-- brokersim bug \S+: (\w+) -->\n# \w", path.read_text())[1]
                  for path in folder.glob("tickets/*"))


def test_the_offered_entry_tolerates_its_bug_and_no_other(tmp_path):
    stuck, known = stuck_scenario(tmp_path), tmp_path / "known.json"
    code, first = night(tmp_path, 1, [stuck])
    assert code == 1
    entries = re.findall(r'^\{"bug": .*', (first / "summary.md").read_text(), flags=re.M)
    assert list(map(json.loads, entries)) == [bug["known_entry"] for bug in summary(first)["bugs"]]
    known.write_text(f"[{','.join(entries)}]")

    code, second = night(tmp_path, 2, [stuck], "--known", known)
    assert code == 0 and summary(second)["known_bugs"] and tickets(second) == []

    code, third = night(tmp_path, 3, [stuck, impatient_scenario(tmp_path)], "--known", known)
    assert code == 1 and [bug["bug"] for bug in summary(third)["bugs"]] == ["L12"]
    assert (third / "junit.xml").read_text().count("<failure") == 1


def test_a_bug_comes_stays_and_goes(tmp_path):
    impatient = impatient_scenario(tmp_path)
    failing = impatient.read_text()
    impatient.write_text(failing.replace("60ms", "10s"))
    code, first = night(tmp_path, 1, [impatient])
    assert code == 0

    impatient.write_text(failing)
    code, second = night(tmp_path, 2, [impatient], "--previous", first, "--only-new")
    assert code == 1 and [bug["age"] for bug in summary(second)["bugs"]] == ["new"]
    assert (second / "summary.md").read_text().startswith("# Red: 1 new bug in 64 runs")

    code, third = night(tmp_path, 3, [impatient], "--previous", second / "summary.json")
    assert code == 1 and [bug["age"] for bug in summary(third)["bugs"]] == ["ongoing"]
    assert tickets(third) == ["seen"]
    assert run("merge", third, "--previous", second, "--only-new").returncode == 0
    assert tickets(third) == [], "a new report replaces the tickets"

    impatient.write_text(failing.replace("60ms", "10s"))
    code, fourth = night(tmp_path, 4, [impatient], "--previous", third)
    assert code == 0 and tickets(fourth) == ["gone"]
    assert [bug["probably_fixed"] for bug in summary(fourth)["absent_bugs"]] == [True]


def test_a_night_runs_without_a_readable_previous_one(tmp_path):
    (tmp_path / "other.json").write_text('{"format": 1}')
    for number, previous in enumerate((tmp_path / "missing", tmp_path / "other.json")):
        done = campaign(tmp_path / f"night-{number}", "--seeds", 64, "--previous", previous,
                        scenarios=[SOUND])
        assert done.returncode == 0 and f"no comparison: {previous}" in done.stderr
    assert campaign(tmp_path / "never", "--seeds", 64, "--only-new").returncode == 2


def test_a_released_campaign_serves_as_the_previous_one_once_it_is_merged_again(tmp_path):
    old = shutil.copytree(ROOT / "tests/released/d0b4304/campaign-stopped", tmp_path / "old")
    done = campaign(tmp_path / "night", "--seeds", 64, "--previous", old, scenarios=[SOUND])
    assert "`merge` of its folder writes it anew" in done.stderr
    run("merge", old)
    assert "previous" in summary(night(tmp_path, 1, [SOUND], "--previous", old)[1])
