"""A short campaign searches first, and claims nothing about scenarios that it never ran."""

import json

from support import SMALL, campaign, run, stuck_scenario, summary

REPORTS = ("summary.md", "summary.json", "junit.xml", "report.html")
RANDOM_CRASHES = SMALL / "small-crash.json"


def scripted_scenarios(tmp_path):
    """So many that no test here has the time for all."""
    folder = tmp_path / "scripted"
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


def test_last_swarm_runs_first(tmp_path):
    swarm, known = tmp_path / "failing-swarm.json", tmp_path / "known.json"
    swarm.write_text(json.dumps({
        "format": 1, "name": swarm.stem, "why": "A test.", "extends": stuck_scenario(tmp_path).name,
        "faults": {"random": {"drop": {"probability": 0.001}}}, "run": {"seeds": {"count": 2}}}))
    # With a known finding, no time goes into shrinking.
    known.write_text('[{"signature": "L1/stuck.sent/crash.power", "until": "2999-01-01"}]')
    campaign(tmp_path / "found", "--budget", "100ms", "-j", 1, "--seed", 1, "--known", known,
             scenarios=[scripted_scenarios(tmp_path), swarm])
    assert summary(tmp_path / "found")["findings"], "its failure is found"


def test_no_claim_about_unplayed_scenarios(tmp_path):
    out, known = tmp_path / "short", tmp_path / "absent.json"
    known.write_text('[{"signature": "L1/stuck.sent/crash.power", "until": "2999-01-01"}]')
    done = campaign(out, "--budget", "100ms", "-j", 2, "--seed", 1, "--known", known,
                    scenarios=[scripted_scenarios(tmp_path), RANDOM_CRASHES])
    while done.returncode == 0 and summary(out)["seeds"] < 300:  # enough for "looks fixed"
        done = run("campaign", "--resume", "--budget", "200ms", "-j", 2, "--out", out)
    assert done.returncode == 0, "it is green, and lacks no chunk"
    assert "scripted-099" in summary(out)["without_seeds"] and "no seed of" in done.stderr and \
        "no seed of" in (out / "summary.md").read_text(), "it names what it left out"
    for text in (done.stderr, *((out / report).read_text() for report in REPORTS)):
        assert "chance per seed" not in text and "looks fixed" not in text, "and claims nothing"


def test_gaps_among_swarms_and_others(tmp_path):
    """Both run in their own order, so a later chunk of its kind shows that one is missing."""
    for lost in (0, 100):
        out = tmp_path / f"gap-{lost}"
        campaign(out, "--budget", "1ms", "-j", 4,
                 scenarios=[scripted_scenarios(tmp_path), RANDOM_CRASHES])
        drop_chunks(out, lambda chunk, number=lost: chunk["chunk"] == number)
        merge = run("merge", out)
        assert merge.returncode == 7 and summary(out)["holes"] == \
            [{"first": lost, "last": lost, "shard": 1}], f"chunk {lost} is missing"
        resumed = run("campaign", "--resume", "--out", out)
        assert resumed.returncode == 0, "and runs again"


def test_no_swarm_ran(tmp_path):
    """Such results are also what earlier releases left of a short campaign."""
    out = tmp_path / "blind"
    campaign(out, "--budget", "1ms", "-j", 2,
             scenarios=[scripted_scenarios(tmp_path), RANDOM_CRASHES])
    drop_chunks(out, lambda chunk: chunk["scenario"] == RANDOM_CRASHES.stem)
    merge = run("merge", out, "--ci", "github")
    assert merge.returncode == 6, "it proves too little"
    for text in (merge.stderr, merge.stdout, run("status", out).stdout,
                 *((out / report).read_text() for report in REPORTS)):
        assert "no swarm ran" in text, "every report says why"
