"""The page of a campaign in a browser: its order, its width, and the way to a picture."""

import json
import subprocess

import pytest

import browser
from environment import BROKERSIM

PHONE = 390


@pytest.fixture
def night(tmp_path):
    """A red night of the sound broker: a crashed cluster has no time to settle."""
    scenario = tmp_path / "stuck.json"
    scenario.write_text(json.dumps({
        "format": 1, "name": "stuck", "why": "A test.", "extends": "base-three-brokers",
        "workload": {"messages": 20, "rate": "20/s"},
        "faults": {"script": [{"id": "power", "at": "500ms", "do": "crash", "target": "all"}]},
        "run": {"virtual_time": "2s", "settle": "20ms"}}))
    done = subprocess.run([BROKERSIM, "campaign", scenario, "--seeds", "8", "--no-canaries",
                           "--findings-budget", "20s", "--out", tmp_path / "night"],
                          capture_output=True, text=True, timeout=300, check=False)
    assert done.returncode == 1, done.stderr
    return tmp_path / "night"


def test_a_reader_gets_from_the_verdict_to_the_fault_that_the_bug_needs(night):
    seen = browser.open_page(night / "report.html", width=PHONE, script="""
        const all = (what) => [...document.querySelectorAll(what)];
        const link = all("a").find((one) => one.textContent.includes("picture"));
        return {verdict: text("h1"), headings: all("h2").map((one) => one.textContent),
            picture: link.getAttribute("href"), loads: all("[src], link").length,
            width: document.documentElement.scrollWidth,
            window: document.documentElement.clientWidth};
    """)
    assert seen["verdict"].startswith("Red") and "1 bug in 8 runs" in seen["verdict"]
    assert [one.split()[0] for one in seen["headings"][-3:]] == ["Would", "What", "Scenarios"]
    assert seen["width"] <= seen["window"], "nothing is wider than the phone"
    assert seen["loads"] == 0, "the page is one file"

    seen = browser.open_page(night / seen["picture"], script="""
        return {now: text(".now"), page: document.body.textContent,
            chart: document.querySelectorAll("svg[aria-label^=latency]").length};
    """)
    assert "fault power" in seen["now"], "the picture opens at the fault"
    assert "log end" in seen["page"] and seen["chart"] == 1
