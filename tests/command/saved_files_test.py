"""Files as people save them, and disks that are full: each command reads the one and survives the
other.
"""

import bz2
import gzip
import json
import re
import resource
import subprocess
import zipfile

import pytest

from environment import BROKERSIM, ROOT
from support import SMALL, campaign, run

PLAIN = {"format": 1, "name": "plain", "why": "Müller's topic, with a drop or two.",
         "cluster": {"brokers": 3, "topics": [{"name": "orders", "partitions": 2}]},
         "workload": {"messages": 50, "rate": "200/s"},
         "faults": {"random": {"drop": {"probability": 0.00001}}},
         "run": {"virtual_time": "1s", "seeds": {"count": 1}},
         "expect": {"holds": ["safety", "liveness"]}}
TEXT = json.dumps(PLAIN, indent=1, ensure_ascii=False)
KNOWN = '[{"signature": "R16/x/none", "issue": "#1", "until": "2999-01-01", "note": "Müller"}]\n'


@pytest.fixture(autouse=True)
def no_colour(monkeypatch):
    monkeypatch.setenv("NO_COLOR", "1")


def forms(text):
    """The same text in every form that must be read alike."""
    return {"utf-8": text.encode(), "marked": text.encode("utf-8-sig"),
            "utf-16 of PowerShell": text.replace("\n", "\r\n").encode("utf-16"),
            "big-endian utf-16": b"\xfe\xff" + text.encode("utf-16-be"),
            "crlf": text.replace("\n", "\r\n").encode(), "cr": text.replace("\n", "\r").encode(),
            "without last line end": text.rstrip().encode(), "gzip": gzip.compress(text.encode())}


def written(tmp_path, name, content):
    path = tmp_path / name
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content if isinstance(content, bytes) else content.encode())
    return path


def on_full_disk(*words, bytes_max=8192, stdout=subprocess.PIPE):
    """Runs a command that cannot make a file longer than this."""
    def limit():
        resource.setrlimit(resource.RLIMIT_FSIZE, (bytes_max, bytes_max))
    return subprocess.run([BROKERSIM, *map(str, words)], cwd=ROOT, stdout=stdout,
                          stderr=subprocess.PIPE,
                          text=True, timeout=300, check=False, preexec_fn=limit)


def test_all_forms_of_a_scenario(tmp_path):
    reference = run("scenario", "show", written(tmp_path, "forms/plain.json", TEXT),
                    "--resolved").stdout
    for name, content in forms(TEXT).items():
        shown = run("scenario", "show", written(tmp_path, "forms/plain.json", content),
                    "--resolved")
        assert shown.stdout == reference, f"scenario in {name}"
    printed = TEXT.replace('"brokers": 3', '"brokers": 3.0')
    printed = printed.replace("1e-05", "0.00001000000000000001")
    shown = run("scenario", "show", written(tmp_path, "forms/plain.json", printed), "--resolved")
    assert shown.stdout == reference, "numbers as programs print them"
    for other in (TEXT.encode("cp1252"), TEXT.encode("utf-16-le"), bz2.compress(TEXT.encode())):
        done = run("scenario", "check", written(tmp_path, "forms/plain.json", other))
        assert done.returncode == 3 and "not UTF-8" in done.stderr and "iconv" in done.stderr
    quotes = written(tmp_path, "forms/plain.json", TEXT.replace('"1s"', "“1s”"))
    assert "not JSON at `“1s”" in run("scenario", "check", quotes).stderr


def test_fix_keeps_the_form(tmp_path):
    wrong = TEXT.replace('"virtual_time": "1s"', '"virtual_time": 1')
    for name in ("marked", "utf-16 of PowerShell", "big-endian utf-16", "crlf", "cr"):
        path = written(tmp_path, "fix/plain.json", forms(wrong)[name])
        run("scenario", "check", "--fix", path)
        assert path.read_bytes() == forms(TEXT)[name], f"--fix of {name}"
    plain = written(tmp_path, "fix/plain.json", TEXT)
    run("scenario", "fmt", plain)
    laid = plain.read_text()
    for name in ("marked", "utf-16 of PowerShell", "big-endian utf-16", "crlf", "cr"):
        path = written(tmp_path, "fix/plain.json", forms(TEXT)[name])
        run("scenario", "fmt", path)
        assert path.read_bytes() == forms(laid)[name] and \
            run("scenario", "fmt", "--check", path).returncode == 0, f"fmt of {name}"


def test_folders_and_names(tmp_path):
    folder = written(tmp_path, "folder/plain.json", TEXT).parent
    written(tmp_path, "folder/._plain.json", b"\0\5\26\7")
    written(tmp_path, "folder/.history/plain.json", "{")
    written(tmp_path, "folder/known (1).json", KNOWN)
    done = run("scenario", "check", folder)
    assert (done.returncode, done.stderr) == (0, "1 scenario checked\n"), \
        "hidden files and other kinds are no scenarios"
    copy = written(tmp_path, "copies/plain (1).json", TEXT)
    done = run("run", copy, "--seed", 1, "--out", tmp_path / "out")
    assert done.returncode == 0 and " plain " in done.stderr, "a copy keeps its name"
    history = written(tmp_path, "folder/history.jsonl", "")
    run("run", folder / "plain.json", "--seed", 1, "--history", history, "--out", tmp_path / "out")
    done = run("run", history)
    assert "brokersim check" in done.stderr, "a history says what it is"


def test_histories(tmp_path):
    history = tmp_path / "whole.jsonl"
    run("run", SMALL / "small-drop.json", "--seed", 1, "--history", history, "--out",
        tmp_path / "out")
    text = history.read_text()
    reference = run("check", history, "--json").stdout
    for name, content in forms(text).items():
        done = run("check", written(tmp_path, "form.jsonl", content), "--json")
        assert done.stdout == reference and done.returncode == 0, f"history in {name}"
        piped = subprocess.run([BROKERSIM, "check", "-", "--json"], input=content,
                               capture_output=True, timeout=60, check=False)
        assert piped.stdout.decode() == reference, f"history in {name}, piped"
    header, _, rest = text.partition("\n")
    own = json.dumps({key: value for key, value in json.loads(header).items() if key != "ops"})
    done = run("check", written(tmp_path, "cut.jsonl", f"{own}\n{rest[:-60]}"))
    assert "the last line is cut off; the rest" in done.stderr and done.returncode in (0, 6), \
        "a cut last line is named, and the rest is judged"
    done = run("check", written(tmp_path, "cut.jsonl", text[:-60]))
    assert done.returncode == 125 and "the last line is cut off" in done.stderr, \
        "a header that names more ops refuses the rest"


def test_known_findings_are_read_first(tmp_path):
    wrong = written(tmp_path, "known.json", KNOWN.replace("}]", "},\n]"))
    for words in ((), ("--dry-run",)):
        out = tmp_path / "never"
        done = campaign(out, "--seeds", 64, "--known", wrong, *words)
        assert done.returncode == 2 and f"{wrong}:2:1: not JSON" in done.stderr and \
            not out.exists(), \
            f"a mistake in --known ends a campaign before it begins {words}"
    for name, content in forms(KNOWN).items():
        done = campaign(tmp_path / name, "--seeds", 64, "--known",
                        written(tmp_path, "known.json", content), "--dry-run")
        assert done.returncode == 0, f"known findings in {name}"


def test_scenario_files_are_kept(tmp_path):
    """Who edits a scenario while its campaign runs changes nothing in it."""
    folder = written(tmp_path, "edited/plain.json", json.dumps(PLAIN | {"faults": {}})).parent
    first = campaign(tmp_path / "kept", "--seeds", 64, "-j", 1, scenarios=[folder])
    assert first.returncode == 0, "the campaign passes"
    written(tmp_path, "edited/plain.json", "{")
    again = run("campaign", "--resume", "--out", tmp_path / "kept", "-q")
    assert again.returncode == 0, "it can go on without the original"


def test_new_scenario(tmp_path):
    """`scenario new` takes a name, or the path of the new file."""
    path = tmp_path / "mine/own-drop.json"
    made = run("scenario", "new", path)
    assert made.returncode == 0 and path.exists(), "scenario new PATH"
    assert run("scenario", "check", path).returncode == 0, "it is sound"
    for base in ("lying-majority-refused", "restart-as-leader"):
        made = run("scenario", "new", tmp_path / f"mine/like-{base}.json", "--from", base)
        assert made.returncode == 0, f"it replaces the expectation of {base}"
    assert run("scenario", "new", "abc", "--in", "-").returncode == 2, "- is no folder"


@pytest.mark.targets("mutants")
def test_full_disk(tmp_path):
    """Every command that writes: 75, and what was there stays whole."""
    long = TEXT.replace("Müller's topic", "M" * 100)
    wrong = json.dumps(json.loads(long), indent=12).replace('"1s"', "1")
    own = written(tmp_path, "disk/plain.json", wrong)
    bundle = tmp_path / "finding"
    for words in (("scenario", "fmt", own), ("scenario", "check", "--fix", own)):
        done = on_full_disk(*words, bytes_max=100)
        assert done.returncode == 75 and own.read_text() == wrong and \
            len(list(own.parent.iterdir())) == 1, \
            f"{words[1]} on a full disk: {done.returncode} {done.stderr}"
    (tmp_path / "stuck.json").write_text(json.dumps(PLAIN | {
        "name": "stuck", "run": {"virtual_time": "2s", "settle": "20ms"},
        "faults": {"script": [{"id": "power", "at": "500ms", "do": "crash", "target": "all",
                               "args": {"kind": "power"}}]}}))
    run("run", tmp_path / "stuck.json", "--seed", 1, "--out", bundle)
    finding = next(bundle.glob("*/*"))
    old = written(tmp_path, "disk/old", "old")
    for words in (("run", SMALL / "small-drop.json", "--seed", 1, "--history", old, "-q"),
                  ("report", finding, "--out", old)):
        done = on_full_disk(*words, bytes_max=1000)
        assert (done.returncode, old.read_text()) == (75, "old"), \
            f"{words[0]} on a full disk: {done.stderr}"
    done = on_full_disk("merge", ROOT / "tests/released/d0b4304/shard-1", "--out", own.parent,
                        bytes_max=1000)
    assert done.returncode == 75 and sorted(own.parent.iterdir()) == sorted([own, old]), \
        f"merge on a full disk: {done.stderr}"
    with open("/dev/full", "w", encoding="utf-8") as full:
        for words in (("export", finding, "--format", "history"), ("explain", finding),
                      ("scenario", "doc", "--schema"),
                      ("scenario", "show", "quick-swarm"), ("scenario", "list"), ("--help",),
                      ("replay", finding, "--log", "short"), ("--completion", "bash"),
                      ("mutants", "list"), ("run", "--dry-run")):
            done = on_full_disk(*words, stdout=full)
            finds = words[0] == "replay"  # which is more urgent
            assert done.returncode == (1 if finds else 75) and "No space left on device" in \
                done.stderr, f"{words[0]} to a full disk: {done.returncode} {done.stderr}"


def test_standard_output_as_a_file(tmp_path):
    """A result that goes to standard output's own file follows what is there."""
    path = tmp_path / "all.txt"
    with path.open("w", encoding="utf-8") as out:
        out.write("before\n")
        out.flush()
        subprocess.run([BROKERSIM, "run", SMALL / "small-drop.json", "--seed", "1", "-q",
                        "--history", "/dev/stdout"], cwd=ROOT, stdout=out,
                       stderr=subprocess.DEVNULL, check=True)
    lines = path.read_text().splitlines()
    assert lines[0] == "before" and "brokersim-history/1" in lines[1], "/dev/stdout"


def test_dash(tmp_path):
    """- is standard output wherever a file is to be written, and refused for a folder."""
    here = tmp_path / "dash"
    here.mkdir()

    def run_here(*words):
        return subprocess.run([BROKERSIM, *map(str, words)], cwd=here, capture_output=True,
                              text=True, timeout=300, check=False)

    scenario = SMALL / "small-drop.json"
    history = run_here("run", scenario, "--seed", 1, "-q", "--history", "-").stdout
    assert history.startswith('{"format":"brokersim-history/1"'), "run --history -"
    page = run_here("report", scenario, "--seed", 1, "--out", "-").stdout
    assert page.startswith("<!") and page.rstrip().endswith(">"), "report --out -"
    stuck = written(tmp_path, "dash/stuck.json", json.dumps(PLAIN | {
        "name": "stuck", "run": {"virtual_time": "2s", "settle": "20ms"},
        "faults": {"script": [{"id": "power", "at": "500ms", "do": "crash", "target": "all",
                               "args": {"kind": "power"}}]}}))
    small = run_here("shrink", stuck, "--seed", 1, "--out", "-", "--budget", 2)
    assert small.returncode == 0 and json.loads(small.stdout)["name"] == "shrunk", \
        f"shrink --out -: {small.stderr}"
    for words in (("run", scenario), ("campaign", scenario, "--seeds", 1), ("merge", here),
                  ("mutants", "run")):
        for name in ("-", stuck):
            done = run_here(*words, "--out", name)
            assert done.returncode == 2 and "folder" in done.stderr, \
                f"{words[0]} --out {name}: {done.stderr}"
    assert sorted(here.iterdir()) == [stuck], f"and no file has that name: {list(here.iterdir())}"


def test_damaged_bundles(tmp_path):
    """A bundle is one under any name, and a damaged one says where and why."""
    text = (ROOT / "tests/released/d0b4304/bundle/repro.json").read_text()
    compact = json.dumps(json.loads(text), separators=(",", ":"), ensure_ascii=False)
    for name, content in (("bug.json", compact), ("a.txt", "// from Bob\n" + text),
                          ("b.jsonl", "/* x */" + compact)):
        done = run("replay", written(tmp_path, f"bundles/{name}", content))
        assert done.returncode in (0, 1) and "brokersim:" not in done.stderr, f"a bundle as {name}"
    half = len(text) // 2
    place = r"repro.json:\d+:\d+: "
    for name, content, says in (
            ("cut off", text[:half], place + ".*ends too early"), ("empty", "", place + ".*empty"),
            ("with NUL bytes", text[:half] + "\0" * 99 + text[half:], place + ".*NUL"),
            ("of a code page", text.replace('"summary": "', '"summary": "\u00fc').encode("cp1252"),
             place + ".*not UTF-8.*iconv"),
            ("with typographic quotes", text.replace('"', "\u201c"), place + ".*not JSON at `“"),
            ("that is a list", "[]", place + ".*object")):
        for path in ("bundles/d/repro.json", "bundles/d/the-repro.json"):
            file = written(tmp_path, path, content)
            done = run("replay", file)
            assert re.search(says, done.stderr) and done.returncode == (125 if path.endswith(
                "/repro.json") else done.returncode), f"a bundle {name}, {path}"
            file.unlink()
    packed = tmp_path / "b.zip"
    with zipfile.ZipFile(packed, "w") as archive:
        archive.writestr("b/repro.json", text)
    done = run("replay", packed)
    assert done.returncode == 3 and "unpack it" in done.stderr, "a zip archive"
    written(tmp_path, "outer/inner/repro.json", text)
    written(tmp_path, "renamed/bug.json", compact)
    done = run("replay", tmp_path / "renamed")
    assert done.returncode in (0, 1), "a folder whose bundle was renamed"
    done = run("replay", tmp_path / "outer")
    assert done.returncode == 2 and "outer/inner" in done.stderr, "a bundle one folder deeper"


def test_damaged_scenarios(tmp_path):
    for name, content, says in (
            ("zeros in front", TEXT.replace('"messages": 50', '"messages": 050'),
             "15:17.*unexpected number"),
            ("NUL bytes", b"\0" * 4000, "NUL bytes"),
            ("a pointer", "version https://git-lfs.github.com/spec/v1\noid sha256:0\nsize 9\n",
             "not JSON at `version https://git-lfs")):
        done = run("scenario", "check", written(tmp_path, "damaged/plain.json", content))
        assert done.returncode == 3 and re.search(says, done.stderr), f"a scenario with {name}"


def test_every_history_is_accepted(tmp_path):
    """`check` and `export` take what `run` writes, also if the cluster did not settle."""
    for settle in ("1ms", "20ms", "200ms"):
        (tmp_path / "stuck.json").write_text(json.dumps(PLAIN | {
            "name": "stuck", "run": {"virtual_time": "2s", "settle": settle},
            "faults": {"script": [{"id": "power", "at": "1900ms", "do": "crash", "target": "all",
                                   "for": "100ms", "args": {"kind": "power"}}]}}))
        for seed in range(4):
            history = tmp_path / "stuck.jsonl"
            run("run", tmp_path / "stuck.json", "--seed", seed, "--history", history, "-q", "--out",
                tmp_path / "out")
            done = run("check", history)
            assert done.returncode in (0, 6), f"settle {settle}, seed {seed}"
            same = run("export", history, "--format", "history")
            assert same.stdout == history.read_text(), "export keeps the history"
            edn = run("export", history, "--format", "jepsen").stdout
            of_run = run("export", tmp_path / "stuck.json", "--seed", seed, "--format", "jepsen")
            assert edn == of_run.stdout != "", "a history and its run give the same"
    done = run("export", history, "--format", "perfetto")
    assert done.returncode == 2 and "needs the run" in done.stderr, "a history is no run"
    done = run("replay", history)
    assert done.returncode == 2 and "brokersim check" in done.stderr, "replay names a history"


def test_never_sent(tmp_path):
    busy = PLAIN | {"workload": {"producers": 1, "messages": 30000, "rate": "20000/s"}}
    done = run("run", written(tmp_path, "busy/plain.json", json.dumps(busy)), "--seed", 1, "--json",
               "--out", tmp_path / "out")
    line = json.loads(done.stdout.splitlines()[0])
    assert line["asked"] == 30000 and 9000 < line["never_sent"] < 30000 and \
        f"no time to send {line['never_sent']} of 30000 messages" in done.stderr, \
        "messages that were never sent are counted"


def test_lists_that_end_early(tmp_path):
    """A list whose reading fails must not pass for a shorter one."""
    ids = [f"msg-{number:011}" for number in range(9000)]
    sent = written(tmp_path, "early/sent.csv", "".join(f"{one},ok\n" for one in ids))
    packed = gzip.compress("".join(f"{one}\n" for one in ids).encode())
    done = run("check", "--csv", sent, written(tmp_path, "early/received.gz", packed[:-4000]),
               "--complete")
    assert done.returncode == 125 and "received.gz: " in done.stderr, \
        "a cut gzip list gets no verdict"
    with open(tmp_path / "early/write-only", "w", encoding="utf-8") as unreadable:
        done = run("check", "--csv", sent, "-", "--complete", stdin=unreadable)
    assert done.returncode == 125, "nor does unreadable standard input"


def test_folder_that_cannot_be_listed(tmp_path):
    """Its path is too long, since permissions would not stop root."""
    folder = written(tmp_path, "unlisted/plain.json", TEXT).parent
    (folder / "gone.json").symlink_to("nowhere.json")
    done = run("run", folder)
    assert done.returncode == 3, "a broken link is not skipped"
    subprocess.run(["mkdir", "-p", "/".join(["x" * 250] * 17)], cwd=folder, check=True)
    for words in ("run", folder), ("regress", "--pins", folder):
        done = run(*words)
        assert done.returncode == 75 and "cannot list" in done.stderr, f"{words[0]} skips no folder"
