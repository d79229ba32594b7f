"""`campaign --known`: entries that can never match, and findings that look fixed."""

import json

from support import SMALL, campaign


def known_as(tmp_path, entry):
    """Why a campaign refuses this list of known findings."""
    path = tmp_path / "known.json"
    path.write_text(entry if isinstance(entry, str) else "[\n" + json.dumps(entry) + "]")
    done = campaign(tmp_path / "never", "--seeds", 9, "--known", path, "--dry-run")
    return done.returncode, done.stderr


def test_known_findings(tmp_path):
    """An entry that can never match is refused before the first seed, with what was meant."""
    right = "L1/stuck.sent/crash.power"
    for wrong, meant in ((right + " ", right), (right.upper(), right),
                         ("l1/stuck.sent/none", "L1/stuck.sent/none"),
                         (right.replace("/c", "/\u00a0c"), right),
                         (f"signature {right}  (new)", "copy it"),
                         ("L99/stuck.sent/none", "L9/stuck.sent/none"),
                         ("LOST_ACK/lost_on_disk/wipe", "LOST_ACKED/lost_on_disk/wipe"),
                         ("L1/stuck.sent/crash.powr", right), ("L1/stuck.snt/crash.power", right),
                         ("L1", "RULE/CAUSE/FAULT"),
                         ("L1/stuck.sent", "RULE/CAUSE/FAULT"), ("", "RULE/CAUSE/FAULT")):
        code, told = known_as(tmp_path, {"signature": wrong, "until": "2027-03-31"})
        assert code == 2 and ":2:15: entry 1: " in told and meant in told, f"signature {wrong!r}"
    for wrong, meant in (("2027-13-45", "2027-12-31"), ("2027-02-30", "2027-02-28"),
                         ("31.3.2027", "2027-03-31"), ("2027-3-31", "2027-03-31"),
                         ("2027-03-31 ", "2027-03-31"), ("soon", "2027-03-31"),
                         (None, "2027-03-31"), (20270331, "2027-03-31")):
        code, told = known_as(tmp_path, {"signature": right, "until": wrong})
        assert code == 2 and ":2:53: entry 1: " in told and meant in told, f"until {wrong!r}"
    for text, says in (('{}', "array"), ("[1]", ":1:2: entry 1"), ("[{}]", 'needs a "signature"'),
                       ('[{"signature": "%s"}]' % right, 'needs "until"'),
                       ('[{"signature": "%s", "untill": "2027-03-31"}]' % right, '"until"'),
                       ('[{"bug": "%s", "until": "2027-03-31"}]' % right, 'write "signature"'),
                       ('[{"bug": "R7", "symptoms": "R7"}]', "not a list of names"),
                       ('[{"symptoms": ["R7"], "until": "2027-03-31"}]', 'name of a "bug"'),
                       ('[{"bug": "R7", "signature": "%s"}]' % right, "not both")):
        code, told = known_as(tmp_path, text)
        assert code == 2 and says in told, f"known findings {text}"
    for signature in ("clean:LOST_ACKED/never_written/power", "CRASH/SIGSEGV/none",
                      "CHECK/check.log.at/none", "R20/on_disk/clog", "R9/vote/none",
                      "L1/stuck.ack sent/crash.power", "L5/hang.wall_limit/none",
                      "I-02/never_written/none", right):
        code, told = known_as(tmp_path, {"signature": signature, "until": "2027-03-31"})
        assert code == 0, f"signature {signature} is right"


def test_looks_fixed(tmp_path):
    """Only seeds of its own scenario can show that a known finding is fixed."""
    known = tmp_path / "fixed.json"
    entry = {"signature": "L1/stuck.sent/crash.power", "issue": "#1", "until": "2999-03-31"}
    for scenario, fixed in ((None, True), ("no-time-to-settle", False), ("small-alone", True)):
        known.write_text(json.dumps([entry | ({"scenario": scenario} if scenario else {})]))
        done = campaign(tmp_path / f"fixed-{scenario}", "--seeds", 400, "--known", known,
                        scenarios=[SMALL / "small-alone.json"])
        assert ("looks fixed" in done.stderr) == fixed and ("not seen" in done.stderr) != fixed, \
            f"a finding of {scenario}"
