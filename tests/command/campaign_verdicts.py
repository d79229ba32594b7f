"""A campaign is red in all its reports whenever something failed, and only then.

usage: campaign_verdicts.py BROKERSIM SOURCE_DIR [TEST...]
"""

import collections
import json
import shutil
import subprocess
import xml.etree.ElementTree as xml

from support import (EXE, SMALL, WORK, campaign, expect, main, merged, run, stuck_scenario, summary,
                     wait_for_a_chunk)

ALONE = SMALL[0] / "small-alone.json"


def failed_cases(out):
    return [case.get("name") for case in xml.parse(out / "junit.xml").iter("testcase")
            if case.find("failure") is not None]


def expect_red_reports(out, reason):
    expect("status says why without a merge", reason in run("status", out).stdout)
    merge = run("merge", out, "--ci", "github")
    expect("an annotation says why", "::error" in merge.stdout and reason in merge.stdout, merge)
    expect("status says why", reason in run("status", out).stdout)
    for report in ("summary.md", "summary.json", "junit.xml", "report.html"):
        text = (out / report).read_text()
        expect(f"{report} says why", reason in text and "Nothing failed" not in text and
               '"verdict good"' not in text, text)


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

    def rewrite(old, new):
        for path in (folder / "night").rglob("*.jsonl"):
            path.write_text(path.read_text().replace(old, new))

    back = '"failed","text":"IT IS BACK"'
    rewrite(back, '"stale","text":"not replayed, because the machine failed: keep the pin"')
    expect("a failure of the machine proves nothing", there("merge", "night").returncode == 6)
    again = there("campaign", "--resume", "--shard", "1/2", "--out", "night")
    expect("the next attempt replays the pin", again.returncode == 1, again.stderr)
    rewrite(back, '"ok","text":"gone"')
    expect("a good replay supersedes that failure", there("merge", "night").returncode == 0)


def test_last_chunk_given_up():
    """Also where only time limits the campaign, and no later chunk shows the gap."""
    big = scenario("too-big", extends="base-three-brokers", run={"seeds": {"count": 1}},
                   workload={"producers": 16, "messages": 3000, "rate": "4000/s",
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
    expect_red_reports(WORK / "sound", "found in 0 of")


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
    expect_red_reports(out, "in 200 seeds of blind")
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


def test_lost_line_of_last_chunk():
    """Its failed seeds show that it ran, and --resume repeats it although the time is up."""
    out = WORK / "last-line"
    campaign(out, "--budget", "1ms", "-j", 2, scenarios=[ALONE, stuck_scenario()])
    path = next(out.glob("shard-*.jsonl"))
    path.write_text("".join(line for line in path.read_text().splitlines(keepends=True)
                            if json.loads(line).get("chunk", 0) == 0))
    result = run("merge", out)
    expect("the chunk is missing", result.returncode == 7, result.stderr)
    result = run("campaign", "--resume", "--out", out)
    expect("and runs again", result.returncode == 1 and summary(out)["holes"] == [], result.stderr)


def test_part_stopped_early():
    out = WORK / "preempted"
    process = subprocess.Popen([EXE, "campaign", ALONE, "--no-canaries", "--budget", "8h", "-j1",
                                "--out", out], stderr=subprocess.DEVNULL)
    wait_for_a_chunk(process, out)
    process.terminate()
    expect("the signal decides the exit code of the part", process.wait() == 143)
    expect_red_reports(out, "before its time was up")
    result = run("merge", out)
    expect("the merge is incomplete", result.returncode == 7, result.stderr)
    result = run("campaign", "--resume", "--budget", "1ms", "--out", out)
    expect("a shorter budget completes it", result.returncode == 0, result.stderr)


def test_control_beside_the_product():
    """A scenario that must fail proves nothing of the others, and takes none of their seeds."""
    control = scenario("control", extends=stuck_scenario().name, tags=["demonstration"],
                       expect={"holds": None, "violates": "liveness"})
    out = WORK / "with-control"
    campaign(out, "--seeds", 401, "--seed", 1, scenarios=[control, ALONE])
    status = json.loads(run("status", out, "--json").stdout)
    expect("it has one seed, and no finding", (status["seeds"], status["findings"]) == (400, {}),
           status)
    result = campaign(WORK / "only-control", "--budget", "1ms", "-j", 1, "--seed", 1,
                      scenarios=[control, ALONE])
    expect("alone, it is no pass", result.returncode == 5, result.stderr)


def test_part_without_a_chunk():
    result = campaign(WORK / "idle", "--seeds", 1, "--seed", 1, "--shard", "2/2", scenarios=[ALONE])
    expect("it is green", result.returncode == 0 and not failed_cases(WORK / "idle"), result.stderr)
    campaign(WORK / "idle", "--seeds", 1, "--seed", 1, "--shard", "1/2", scenarios=[ALONE])
    expect("one seed proves little", "below 0.95" in (WORK / "idle/summary.md").read_text())


def test_other_directory():
    """Scenarios, bundles and known findings are found from anywhere. A renewed entry counts."""
    home, out = WORK / "home", WORK / "home/night"
    (home / "scenarios").mkdir(parents=True)
    name = stuck_scenario().name
    shutil.copy(stuck_scenario(), home)
    subprocess.run([EXE, "campaign", name, "--no-canaries", "--seeds", "1", "--out", "night"],
                   cwd=home, capture_output=True, timeout=600)
    (finding,) = summary(out)["findings"]
    bundle = finding["shortest"][0]["bundle"]
    (home / "scenarios/known-findings.json").write_text(json.dumps([
        {"signature": finding["signature"], "until": f"{year}-01-01"} for year in (2001, 2999)]))
    (out / bundle / "functions.txt").write_text("no replay writes this")
    for words in (("merge", out, "--out", "copied"), ("campaign", "--resume", "--out", out)):
        result = subprocess.run([EXE, *words], cwd=WORK, capture_output=True, text=True,
                                timeout=600)
        expect(f"{words[0]} knows the finding", result.returncode == 0, result.stderr)
    expect("merge copies the bundle", (WORK / "copied" / bundle / "functions.txt").exists())
    shutil.rmtree(out / "findings")
    run("merge", out)
    expect("or writes it again", (out / bundle / "repro.json").exists())


def test_chunk_cut_off_once():
    """A slow machine is no nondeterminism: the complete result counts, in either order."""
    long = scenario("long", extends="base-three-brokers", run={"virtual_time": "30m"})
    late, timely = WORK / "late", WORK / "timely"
    result = campaign(late, "--seeds", 1, "--seed", 1, "--timeout", "10ms", scenarios=[long])
    expect("the first is cut off", result.returncode == 6, result.stderr)
    campaign(timely, "--seeds", 1, "--seed", 1, scenarios=[long])
    for folders in ((late, timely), (timely, late)):
        result = run("merge", *folders, "--out", WORK / "both")
        expect("they merge", result.returncode == 0 and merged(WORK / "both") == merged(timely),
               result.stderr)


def test_two_scenarios_with_one_failure():
    twin = scenario("twin", extends=stuck_scenario().name)
    for _ in range(2):
        run("run", stuck_scenario(), twin, "--out", WORK / "twins")
    bundles = list(WORK.glob("twins/*/*/repro.json"))
    expect("each has one bundle", len(bundles) == 2, bundles)


def test_report_after_merge():
    """The first folder has the reports, but only the second one has the failure."""
    home = WORK / "shards"
    stuck = scenario("stuck-matrix", extends=stuck_scenario().name,
                     matrix={"workload.messages": [20]})
    for part in (1, 2):
        campaign(home / f"p#{part}", "--seed", 1, "--seeds", 70, "--shard", f"{part}/2",
                 scenarios=[ALONE, stuck])
    expect("the first part is green", not failed_cases(home / "p#1"))
    for out in ("p#1", "both"):
        merge = run("merge", home / "p#1", home / "p#2", "--out", home / out, "--ci", "github")
        expect("the annotation names a file", f"file={stuck}," in merge.stdout, merge)
    home = home.rename(WORK / "moved")
    for out in (home / "p#1", home / "both"):
        page = (out / "report.html").read_text()
        result = run("report", out)
        expect("report repeats the page of the merge", result.returncode == 0 and
               (out / "report.html").read_text() == page, result.stderr)
        status = run("status", out).stdout
        expect("status names the finding", "no failure" not in status and
               summary(out)["findings"][0]["signature"] in status, status)
    run("report", home / "p#1", "--out", home / "page.html")
    expect("links lead to the bundles", 'href="p%231/findings/' in (home / "page.html").read_text())
    shutil.rmtree(home / "p#2")
    result = run("report", home / "p#1")
    expect("without a part, the page stays", result.returncode == 0 and "is gone" in result.stderr
           and (home / "p#1/report.html").read_text() == page, result.stderr)
    for damaged in ("", "[]", '{"known": "", "folders": [1]}', '{"known": "", "folders": []}'):
        (home / "p#1/last-merge.json").write_text(damaged)
        expect(f"{damaged} is damaged", "is damaged" in run("report", home / "p#1").stderr)
    run("campaign", "--resume", "--out", home / "p#1")
    expect("a campaign replaces the merge", run("report", home / "p#1").returncode == 0)


def test_page_of_a_void_run():
    void = scenario("void", tags=["demonstration"], faults={"script": [
        {"id": "f", "at": "1s", "do": "start_conflict", "target": "n1",
         "args": {"declared": False}}]})
    page = run("report", void, "--seed", 1, "--out", "-").stdout
    heading = page[page.find("<h1>"):page.find("</h1>")]
    expect("its heading says why", "did not start" in heading, heading)


main([test_pin_is_back, test_last_chunk_given_up, test_expected_violation_is_missing,
      test_scripted_scenarios_beside_a_swarm, test_known_finding_does_not_stop,
      test_parts_with_other_paths, test_lost_line_of_last_chunk, test_part_stopped_early,
      test_control_beside_the_product, test_part_without_a_chunk, test_other_directory,
      test_chunk_cut_off_once, test_two_scenarios_with_one_failure, test_report_after_merge,
      test_page_of_a_void_run],
     [])
