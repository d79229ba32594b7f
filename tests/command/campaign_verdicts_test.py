"""A campaign is red in all its reports whenever something failed, and only then."""

import collections
import json
import shutil
import subprocess
import xml.etree.ElementTree as xml

from environment import BROKERSIM, ROOT
from support import SMALL, campaign, merged, run, stuck_scenario, summary, wait_for_a_chunk

ALONE = SMALL / "small-alone.json"


def failed_cases(out):
    return [case.get("name") for case in xml.parse(out / "junit.xml").iter("testcase")
            if case.find("failure") is not None]


def expect_red_reports(out, reason):
    assert reason in run("status", out).stdout, "status says why without a merge"
    merge = run("merge", out, "--ci", "github")
    assert "::error" in merge.stdout and reason in merge.stdout, "an annotation says why"
    assert reason in run("status", out).stdout, "status says why"
    for report in ("summary.md", "summary.json", "junit.xml", "report.html"):
        text = (out / report).read_text()
        assert reason in text and "Nothing failed" not in text and '"verdict good"' not in text, \
            f"{report} says why"


def scenario(tmp_path, name, **keys):
    path = tmp_path / f"{name}.json"
    path.write_text(json.dumps({"format": 1, "name": name, "why": "A test.",
                                "extends": "base-one-broker", **keys}))
    return path


def test_pin_is_back(tmp_path):
    """The replay of a pin is a result: merges, later attempts and all reports know it."""
    folder = tmp_path / "pinned"
    folder.mkdir()

    def there(*words):
        return subprocess.run([BROKERSIM, *map(str, words)], cwd=folder, capture_output=True,
                              text=True, timeout=600)

    there("run", stuck_scenario(tmp_path), "--seed", 1, "--out", "failed")
    there("regress", "--pin", next(folder.glob("failed/*/*/repro.json")).parent)
    parts = [there("campaign", ALONE, "-q", "--no-canaries", "--seed", 1, "--seeds", 100,
                   "--shard", f"{part}/2", "--out", "night") for part in (1, 2)]
    assert parts[0].returncode == 1, "the first part plays the pin"
    first_status = there("status", "night").stdout
    again = there("campaign", "--resume", "--shard", "1/2", "--out", "night")
    there("merge", "night", "--out", "merged")
    for status in (first_status, there("status", "night").stdout, there("status", "merged").stdout):
        assert "IT IS BACK" in status and "no failure" not in status, "status names it"
    assert again.returncode == 1, f"it stays red: {again.stderr}"
    merge = there("merge", "night", "--ci", "github")
    assert merge.returncode == 1 and "IT IS BACK" in merge.stdout, "the merge is red"
    for report in ("summary.md", "summary.json", "junit.xml", "report.html"):
        text = (folder / "night" / report).read_text()
        assert "IT IS BACK" in text and "Nothing failed" not in text, f"{report} names it"
    pin = next(folder.glob("scenarios/regressions/*/*.repro.json"))
    shutil.copy(pin, pin.with_name("second.repro.json"))
    there("campaign", "--resume", "--shard", "1/2", "--out", "night")
    assert len(summary(folder / "night")["bad_pins"]) == 2, \
        "a later attempt replays a pin that has no result yet"

    def rewrite(old, new):
        for path in (folder / "night").rglob("*.jsonl"):
            path.write_text(path.read_text().replace(old, new))

    back = '"failed","text":"IT IS BACK"'
    rewrite(back, '"stale","text":"not replayed, because the machine failed: keep the pin"')
    assert there("merge", "night").returncode == 6, "a failure of the machine proves nothing"
    again = there("campaign", "--resume", "--shard", "1/2", "--out", "night")
    assert again.returncode == 1, f"the next attempt replays the pin: {again.stderr}"
    rewrite(back, '"ok","text":"gone"')
    assert there("merge", "night").returncode == 0, "a good replay supersedes that failure"


def test_last_chunk_given_up(tmp_path):
    """Also where only time limits the campaign, and no later chunk shows the gap."""
    big = scenario(tmp_path, "too-big", extends="base-three-brokers", run={"seeds": {"count": 1}},
                   workload={"producers": 16, "messages": 3000, "rate": "4000/s",
                             "payload": "512KiB"})
    out = tmp_path / "given-up"
    result = campaign(out, "--budget", "100ms", "-j", 2, "--memory", 100, scenarios=[ALONE, big])
    assert result.returncode == 75 and "missing: chunks 1.." in result.stderr and \
        "completeness" in failed_cases(out), "the chunk is missing"


def test_expected_violation_is_missing(tmp_path):
    sound = scenario(tmp_path, "too-sound", tags=["demonstration"], workload={"messages": 20},
                     expect={"holds": None, "violates": "L2"}, run={"virtual_time": "1s"})
    result = campaign(tmp_path / "sound", "--seeds", 5, scenarios=[sound])
    assert result.returncode == 1 and failed_cases(tmp_path / "sound") == ["canary too-sound"], \
        "it is red"
    expect_red_reports(tmp_path / "sound", "found in 0 of")


def test_scripted_scenarios_beside_a_swarm(tmp_path):
    """They get the seeds that their files ask for, and a verdict on `sometimes`."""
    def short(name, count, **keys):
        return scenario(tmp_path, name, workload={"messages": 5},
                        run={"virtual_time": "1s", "seeds": {"count": count}}, **keys)

    all_three = [short("swarm", 1, faults={"random": {"crash": {"every": "300ms", "for": "10ms"}}}),
                 short("many", 100), short("blind", 8, expect={"sometimes": ["log_truncated"]})]
    out = tmp_path / "beside"
    result = campaign(out, "--seed", 1, "--seeds", 1100, scenarios=all_three)
    assert result.returncode == 6 and "log_truncated in 200 seeds of blind" in result.stderr, \
        "the missed probe is red"
    expect_red_reports(out, "in 200 seeds of blind")
    seeds = collections.Counter()
    for line in map(json.loads, next(out.glob("shard-*.jsonl")).read_text().splitlines()):
        if line["type"] == "chunk":
            seeds[line["scenario"]] += line["seeds"]
    assert seeds == {"many": 128, "blind": 200, "swarm": 772}, "the swarm gets the rest"


def test_known_finding_does_not_stop(tmp_path):
    stuck = [stuck_scenario(tmp_path)]
    campaign(tmp_path / "first", "--seed", 1, "--seeds", 3, scenarios=stuck)
    findings = summary(tmp_path / "first")["findings"]
    for until, code in (("2999-01-01", 0), ("2001-01-01", 1)):
        known = tmp_path / "known.json"
        known.write_text(json.dumps([{"signature": finding["signature"], "until": until}
                                     for finding in findings]))
        result = campaign(tmp_path / until, "--seed", 1, "--seeds", 3, "--fail-fast", "--known",
                          known, scenarios=stuck)
        ended = next((tmp_path / until).glob("shard-*.jsonl")).read_text().splitlines()[-1]
        assert result.returncode == code and ("failure limit" in ended) == (code == 1), \
            f"known until {until}"


def test_parts_with_other_paths(tmp_path):
    for part in (1, 2):
        checkout = tmp_path / f"machine-{part}"
        own = shutil.copytree(SMALL, checkout / "tests/command/small")
        (checkout / "scenarios").symlink_to(ROOT / "scenarios")
        campaign(tmp_path / f"part-{part}", "--seed", 1, "--seeds", 100, "--shard", f"{part}/2",
                 scenarios=[own / ALONE.name])
    result = run("merge", tmp_path / "part-1", tmp_path / "part-2")
    assert result.returncode == 0 and "100 pass" in result.stderr, "they merge"


def test_lost_line_of_last_chunk(tmp_path):
    """Its failed seeds show that it ran, and --resume repeats it although the time is up."""
    out = tmp_path / "last-line"
    campaign(out, "--budget", "1ms", "-j", 2, scenarios=[ALONE, stuck_scenario(tmp_path)])
    path = next(out.glob("shard-*.jsonl"))
    path.write_text("".join(line for line in path.read_text().splitlines(keepends=True)
                            if json.loads(line).get("chunk", 0) == 0))
    result = run("merge", out)
    assert result.returncode == 7, "the chunk is missing"
    result = run("campaign", "--resume", "--out", out)
    assert result.returncode == 1 and summary(out)["holes"] == [], "and runs again"


def test_part_stopped_early(tmp_path):
    out = tmp_path / "preempted"
    process = subprocess.Popen([BROKERSIM, "campaign", ALONE, "--no-canaries", "--budget", "8h",
                                "-j1", "--out", out], stderr=subprocess.DEVNULL)
    wait_for_a_chunk(process, out)
    process.terminate()
    assert process.wait() == 143, "the signal decides the exit code of the part"
    expect_red_reports(out, "before its time was up")
    result = run("merge", out)
    assert result.returncode == 7, "the merge is incomplete"
    result = run("campaign", "--resume", "--budget", "1ms", "--out", out)
    assert result.returncode == 0, "a shorter budget completes it"


def test_control_beside_the_product(tmp_path):
    """A scenario that must fail proves nothing of the others, and takes none of their seeds."""
    control = scenario(tmp_path, "control", extends=stuck_scenario(tmp_path).name,
                       tags=["demonstration"], expect={"holds": None, "violates": "liveness"})
    out = tmp_path / "with-control"
    campaign(out, "--seeds", 401, "--seed", 1, scenarios=[control, ALONE])
    status = json.loads(run("status", out, "--json").stdout)
    assert (status["seeds"], status["findings"]) == (400, {}), "it has one seed, and no finding"
    result = campaign(tmp_path / "only-control", "--budget", "1ms", "-j", 1, "--seed", 1,
                      scenarios=[control, ALONE])
    assert result.returncode == 5, "alone, it is no pass"


def test_part_without_a_chunk(tmp_path):
    result = campaign(tmp_path / "idle", "--seeds", 1, "--seed", 1, "--shard", "2/2",
                      scenarios=[ALONE])
    assert result.returncode == 0 and not failed_cases(tmp_path / "idle"), "it is green"
    campaign(tmp_path / "idle", "--seeds", 1, "--seed", 1, "--shard", "1/2", scenarios=[ALONE])
    assert "**Probably:**" in (tmp_path / "idle/summary.md").read_text(), "one seed proves little"


def test_other_directory(tmp_path):
    """Scenarios, bundles and known findings are found from anywhere. A renewed entry counts."""
    home, out = tmp_path / "home", tmp_path / "home/night"
    (home / "scenarios").mkdir(parents=True)
    name = stuck_scenario(tmp_path).name
    shutil.copy(stuck_scenario(tmp_path), home)
    subprocess.run([BROKERSIM, "campaign", name, "--no-canaries", "--seeds", "1", "--out", "night"],
                   cwd=home, capture_output=True, timeout=600)
    (finding,) = summary(out)["findings"]
    bundle = finding["shortest"][0]["bundle"]
    (home / "scenarios/known-findings.json").write_text(json.dumps([
        {"signature": finding["signature"], "until": f"{year}-01-01"} for year in (2001, 2999)]))
    (out / bundle / "functions.txt").write_text("no replay writes this")
    for words in (("merge", out, "--out", "copied"), ("campaign", "--resume", "--out", out)):
        result = subprocess.run([BROKERSIM, *words], cwd=tmp_path, capture_output=True, text=True,
                                timeout=600)
        assert result.returncode == 0, f"{words[0]} knows the finding: {result.stderr}"
    assert (tmp_path / "copied" / bundle / "functions.txt").exists(), "merge copies the bundle"
    shutil.rmtree(out / "findings")
    run("merge", out)
    assert (out / bundle / "repro.json").exists(), "or writes it again"


def test_chunk_cut_off_once(tmp_path):
    """A slow machine is no nondeterminism: the complete result counts, in either order."""
    long = scenario(tmp_path, "long", extends="base-three-brokers", run={"virtual_time": "30m"})
    late, timely = tmp_path / "late", tmp_path / "timely"
    result = campaign(late, "--seeds", 1, "--seed", 1, "--timeout", "10ms", scenarios=[long])
    assert result.returncode == 6, "the first is cut off"
    campaign(timely, "--seeds", 1, "--seed", 1, scenarios=[long])
    for folders in ((late, timely), (timely, late)):
        result = run("merge", *folders, "--out", tmp_path / "both")
        assert result.returncode == 0 and merged(tmp_path / "both") == merged(timely), "they merge"


def test_two_scenarios_with_one_failure(tmp_path):
    twin = scenario(tmp_path, "twin", extends=stuck_scenario(tmp_path).name)
    for _ in range(2):
        run("run", stuck_scenario(tmp_path), twin, "--out", tmp_path / "twins")
    bundles = list(tmp_path.glob("twins/*/*/repro.json"))
    assert len(bundles) == 2, "each has one bundle"


def test_report_after_merge(tmp_path):
    """The first folder has the reports, but only the second one has the failure."""
    home = tmp_path / "shards"
    stuck = scenario(tmp_path, "stuck-matrix", extends=stuck_scenario(tmp_path).name,
                     matrix={"workload.messages": [20]})
    for part in (1, 2):
        campaign(home / f"p#{part}", "--seed", 1, "--seeds", 70, "--shard", f"{part}/2",
                 scenarios=[ALONE, stuck])
    assert not failed_cases(home / "p#1"), "the first part is green"
    for out in ("p#1", "both"):
        merge = run("merge", home / "p#1", home / "p#2", "--out", home / out, "--ci", "github")
        assert f"file={stuck}," in merge.stdout, "the annotation names a file"
    home = home.rename(tmp_path / "moved")
    for out in (home / "p#1", home / "both"):
        page = (out / "report.html").read_text()
        result = run("report", out)
        assert result.returncode == 0 and (out / "report.html").read_text() == page, \
            "report repeats the page of the merge"
        status = run("status", out).stdout
        assert "no failure" not in status and summary(out)["findings"][0]["signature"] in status, \
            "status names the finding"
    run("report", home / "p#1", "--out", home / "page.html")
    assert 'href="p%231/findings/' in (home / "page.html").read_text(), "links lead to the bundles"
    shutil.rmtree(home / "p#2")
    result = run("report", home / "p#1")
    assert result.returncode == 0 and "is gone" in result.stderr and \
        (home / "p#1/report.html").read_text() == page, "without a part, the page stays"
    for damaged in ("", "[]", '{"known": "", "folders": [1]}', '{"known": "", "folders": []}'):
        (home / "p#1/last-merge.json").write_text(damaged)
        assert "is damaged" in run("report", home / "p#1").stderr, f"{damaged} is damaged"
    run("campaign", "--resume", "--out", home / "p#1")
    assert run("report", home / "p#1").returncode == 0, "a campaign replaces the merge"


def test_page_of_a_void_run(tmp_path):
    void = scenario(tmp_path, "void", tags=["demonstration"], faults={"script": [
        {"id": "f", "at": "1s", "do": "start_conflict", "target": "n1",
         "args": {"declared": False}}]})
    page = run("report", void, "--seed", 1, "--out", "-").stdout
    heading = page[page.find("<h1>"):page.find("</h1>")]
    assert "did not start" in heading, "its heading says why"
