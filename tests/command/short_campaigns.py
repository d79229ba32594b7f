"""A short campaign searches first, and claims nothing about scenarios that it never ran.

usage: short_campaigns.py BROKERSIM SOURCE_DIR [TEST...]
"""

import json

from support import SMALL, WORK, campaign, expect, main, run, stuck_scenario, summary

REPORTS = ("summary.md", "summary.json", "junit.xml", "report.html")
RANDOM_CRASHES = SMALL[0] / "small-crash.json"


def scripted_scenarios():
    """So many that no test here has the time for all."""
    folder = WORK / "scripted"
    folder.mkdir(exist_ok=True)
    for number in range(100):
        (folder / f"scripted-{number:03}.json").write_text(json.dumps({
            "format": 1, "name": f"scripted-{number:03}", "why": "A test.",
            "extends": "base-one-broker", "workload": {"messages": 200 + number},
            "run": {"seeds": {"count": 64}}}))
    return folder


def drop_chunks(out, unwanted):
    for path in out.glob("shard-*.jsonl"):
        lines = path.read_text().splitlines(keepends=True)
        path.write_text("".join(line for line in lines if not (
            json.loads(line)["type"] == "chunk" and unwanted(json.loads(line)))))


def test_last_swarm_runs_first():
    swarm, known = WORK / "failing-swarm.json", WORK / "known.json"
    swarm.write_text(json.dumps({
        "format": 1, "name": swarm.stem, "why": "A test.", "extends": stuck_scenario().name,
        "faults": {"random": {"drop": {"probability": 0.001}}}, "run": {"seeds": {"count": 2}}}))
    # With a known finding, no time goes into shrinking.
    known.write_text('[{"signature": "L1/stuck.sent/crash.power", "until": "2999-01-01"}]')
    done = campaign(WORK / "found", "--budget", "100ms", "-j", 1, "--seed", 1, "--known", known,
                    scenarios=[scripted_scenarios(), swarm])
    expect("its failure is found", summary(WORK / "found")["findings"], done.stderr)


def test_no_claim_about_unplayed_scenarios():
    out, known = WORK / "short", WORK / "absent.json"
    known.write_text('[{"signature": "L1/stuck.sent/crash.power", "until": "2999-01-01"}]')
    done = campaign(out, "--budget", "100ms", "-j", 2, "--known", known,
                    scenarios=[scripted_scenarios(), RANDOM_CRASHES])
    while done.returncode == 0 and summary(out)["seeds"] < 300:  # enough for "looks fixed"
        done = run("campaign", "--resume", "--budget", "200ms", "-j", 2, "--out", out)
    expect("it is green, and lacks no chunk", done.returncode == 0, done.stderr)
    expect("it names what it left out", "scripted-099" in summary(out)["without_seeds"] and
           "no seed of" in done.stderr and "no seed of" in (out / "summary.md").read_text())
    for text in (done.stderr, *((out / report).read_text() for report in REPORTS)):
        expect("and claims nothing", "chance per seed" not in text and "looks fixed" not in text,
               text)


def test_gaps_among_swarms_and_others():
    """Both run in their own order, so a later chunk of its kind shows that one is missing."""
    for lost in (0, 100):
        out = WORK / f"gap-{lost}"
        campaign(out, "--budget", "1ms", "-j", 4, scenarios=[scripted_scenarios(), RANDOM_CRASHES])
        drop_chunks(out, lambda chunk, number=lost: chunk["chunk"] == number)
        merge = run("merge", out)
        expect(f"chunk {lost} is missing", merge.returncode == 7 and
               summary(out)["holes"] == [{"first": lost, "last": lost, "shard": 1}], merge.stderr)
        resumed = run("campaign", "--resume", "--out", out)
        expect("and runs again", resumed.returncode == 0, resumed.stderr)


def test_no_swarm_ran():
    """Such results are also what earlier releases left of a short campaign."""
    out = WORK / "blind"
    campaign(out, "--budget", "1ms", "-j", 2, scenarios=[scripted_scenarios(), RANDOM_CRASHES])
    drop_chunks(out, lambda chunk: chunk["scenario"] == RANDOM_CRASHES.stem)
    merge = run("merge", out, "--ci", "github")
    expect("it proves too little", merge.returncode == 6, merge.stderr)
    for text in (merge.stderr, merge.stdout, run("status", out).stdout,
                 *((out / report).read_text() for report in REPORTS)):
        expect("every report says why", "no swarm ran" in text, text)


main([test_last_swarm_runs_first, test_no_claim_about_unplayed_scenarios,
      test_gaps_among_swarms_and_others, test_no_swarm_ran], [])
