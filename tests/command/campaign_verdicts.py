"""A campaign is red in all its reports whenever something failed, and only then.

usage: campaign_verdicts.py BROKERSIM SOURCE_DIR [TEST...]
"""

import collections
import json
import shutil
import subprocess
import xml.etree.ElementTree as xml

from support import EXE, SMALL, WORK, campaign, expect, main, run, stuck_scenario, summary

ALONE = SMALL[0] / "small-alone.json"


def failed_cases(out):
    return [case.get("name") for case in xml.parse(out / "junit.xml").iter("testcase")
            if case.find("failure") is not None]


def scenario(name, **keys):
    path = WORK / f"{name}.json"
    path.write_text(json.dumps({"format": 1, "name": name, "why": "A test.",
                                "extends": "base-one-broker", **keys}))
    return path


def test_pin_is_back():
    """The replay of a pin is a result: merges, later attempts and all reports know it."""
    folder = WORK / "pinned"
    folder.mkdir()

    def there(*words):
        return subprocess.run([EXE, *map(str, words)], cwd=folder, capture_output=True, text=True,
                              timeout=600)

    there("run", stuck_scenario(), "--seed", 1, "--out", "failed")
    there("regress", "--pin", next(folder.glob("failed/*/*/repro.json")).parent)
    parts = [there("campaign", ALONE, "-q", "--no-canaries", "--seed", 1, "--seeds", 100,
                   "--shard", f"{part}/2", "--out", "night") for part in (1, 2)]
    expect("the first part plays the pin", parts[0].returncode == 1, parts[0].stderr)
    first_status = there("status", "night").stdout
    again = there("campaign", "--resume", "--shard", "1/2", "--out", "night")
    there("merge", "night", "--out", "merged")
    for status in (first_status, there("status", "night").stdout, there("status", "merged").stdout):
        expect("status names it", "IT IS BACK" in status and "no failure" not in status, status)
    expect("it stays red", again.returncode == 1, again.stderr)
    merge = there("merge", "night", "--ci", "github")
    expect("the merge is red", merge.returncode == 1 and "IT IS BACK" in merge.stdout, merge)
    for report in ("summary.md", "summary.json", "junit.xml", "report.html"):
        text = (folder / "night" / report).read_text()
        expect(f"{report} names it", "IT IS BACK" in text and "Nothing failed" not in text, text)
    pin = next(folder.glob("scenarios/regressions/*/*.repro.json"))
    shutil.copy(pin, pin.with_name("second.repro.json"))
    there("campaign", "--resume", "--shard", "1/2", "--out", "night")
    expect("a later attempt replays a pin that has no result yet",
           len(summary(folder / "night")["bad_pins"]) == 2)


def test_last_chunk_given_up():
    """Also where only time limits the campaign, and no later chunk shows the gap."""
    big = scenario("too-big", extends="base-three-brokers", run={"seeds": {"count": 1}},
                   workload={"producers": 4, "messages": 3000, "rate": "1000/s",
                             "payload": "512KiB"})
    out = WORK / "given-up"
    result = campaign(out, "--budget", "100ms", "-j", 2, "--memory", 100, scenarios=[ALONE, big])
    expect("the chunk is missing", result.returncode == 75 and "missing: chunks 1.."
           in result.stderr and "completeness" in failed_cases(out), result.stderr)


def test_expected_violation_is_missing():
    sound = scenario("too-sound", tags=["demonstration"], workload={"messages": 20},
                     expect={"holds": None, "violates": "L2"}, run={"virtual_time": "1s"})
    result = campaign(WORK / "sound", "--seeds", 5, scenarios=[sound])
    expect("it is red", result.returncode == 1 and
           failed_cases(WORK / "sound") == ["canary too-sound"], result.stderr)


def test_scripted_scenarios_beside_a_swarm():
    """They get the seeds that their files ask for, and a verdict on `sometimes`."""
    def short(name, count, **keys):
        return scenario(name, workload={"messages": 5},
                        run={"virtual_time": "1s", "seeds": {"count": count}}, **keys)

    all_three = [short("swarm", 1, faults={"random": {"crash": {"every": "300ms", "for": "10ms"}}}),
                 short("many", 100), short("blind", 8, expect={"sometimes": ["log_truncated"]})]
    out = WORK / "beside"
    result = campaign(out, "--seed", 1, "--seeds", 1100, scenarios=all_three)
    expect("the missed probe is red", result.returncode == 6 and
           "log_truncated in 200 seeds of blind" in result.stderr, result.stderr)
    seeds = collections.Counter()
    for line in map(json.loads, next(out.glob("shard-*.jsonl")).read_text().splitlines()):
        if line["type"] == "chunk":
            seeds[line["scenario"]] += line["seeds"]
    expect("the swarm gets the rest", seeds == {"many": 128, "blind": 200, "swarm": 772}, seeds)


def test_known_finding_does_not_stop():
    stuck = [stuck_scenario()]
    campaign(WORK / "first", "--seed", 1, "--seeds", 3, scenarios=stuck)
    findings = summary(WORK / "first")["findings"]
    for until, code in (("2999-01-01", 0), ("2001-01-01", 1)):
        known = WORK / "known.json"
        known.write_text(json.dumps([{"signature": finding["signature"], "until": until}
                                     for finding in findings]))
        result = campaign(WORK / until, "--seed", 1, "--seeds", 3, "--fail-fast", "--known", known,
                          scenarios=stuck)
        ended = next((WORK / until).glob("shard-*.jsonl")).read_text().splitlines()[-1]
        expect(f"known until {until}", result.returncode == code and
               ("failure limit" in ended) == (code == 1), result.stderr + ended)


def test_parts_with_other_paths():
    for part in (1, 2):
        own = SMALL[0].with_name(f"machine-{part}")
        shutil.copytree(SMALL[0], own)
        campaign(WORK / f"part-{part}", "--seed", 1, "--seeds", 100, "--shard", f"{part}/2",
                 scenarios=[own / ALONE.name])
    result = run("merge", WORK / "part-1", WORK / "part-2")
    expect("they merge", result.returncode == 0 and "100 pass" in result.stderr, result.stderr)


main([test_pin_is_back, test_last_chunk_given_up, test_expected_violation_is_missing,
      test_scripted_scenarios_beside_a_swarm, test_known_finding_does_not_stop,
      test_parts_with_other_paths],
     [])
