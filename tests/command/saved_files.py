"""Files as people save them, and disks that are full: each command reads the one and survives the
other."""

import gzip
import json
import os
import re
import resource
import subprocess
import zipfile
from pathlib import Path

from support import EXE, ROOT, SMALL, WORK, campaign, expect, main, run

PLAIN = {"format": 1, "name": "plain", "why": "Müller's topic, with a drop or two.",
         "cluster": {"brokers": 3, "topics": [{"name": "orders", "partitions": 2}]},
         "workload": {"messages": 50, "rate": "200/s"},
         "faults": {"random": {"drop": {"probability": 0.00001}}},
         "run": {"virtual_time": "1s", "seeds": {"count": 1}},
         "expect": {"holds": ["safety", "liveness"]}}
TEXT = json.dumps(PLAIN, indent=1, ensure_ascii=False)
KNOWN = '[{"signature": "R16/x/none", "issue": "#1", "until": "2999-01-01", "note": "Müller"}]\n'


def forms(text):
    """The same text in every form that must be read alike."""
    return {"utf-8": text.encode(), "marked": text.encode("utf-8-sig"),
            "utf-16 of PowerShell": text.replace("\n", "\r\n").encode("utf-16"),
            "utf-16 without mark": text.encode("utf-16-le"),
            "big-endian utf-16": b"\xfe\xff" + text.encode("utf-16-be"),
            "crlf": text.replace("\n", "\r\n").encode(), "cr": text.replace("\n", "\r").encode(),
            "without last line end": text.rstrip().encode(), "gzip": gzip.compress(text.encode())}


def written(name, content):
    path = WORK / name
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content if isinstance(content, bytes) else content.encode())
    return path


def on_full_disk(*words, bytes_max=8192, stdout=subprocess.PIPE):
    """Runs a command that cannot make a file longer than this."""
    def limit():
        resource.setrlimit(resource.RLIMIT_FSIZE, (bytes_max, bytes_max))
    return subprocess.run([EXE, *map(str, words)], cwd=ROOT, stdout=stdout, stderr=subprocess.PIPE,
                          text=True, timeout=300, check=False, preexec_fn=limit)


def test_scenarios_in_all_forms():
    reference = run("scenario", "show", written("forms/plain.json", TEXT), "--resolved").stdout
    for name, content in forms(TEXT).items():
        shown = run("scenario", "show", written("forms/plain.json", content), "--resolved")
        expect(f"scenario in {name}", shown.stdout == reference, shown.stderr)
    printed = TEXT.replace('"brokers": 3', '"brokers": 3.0')
    printed = printed.replace("1e-05", "0.00001000000000000001")
    shown = run("scenario", "show", written("forms/plain.json", printed), "--resolved")
    expect("numbers as programs print them", shown.stdout == reference, shown.stderr)
    other = written("forms/plain.json", TEXT.encode("cp1252"))
    done = run("scenario", "check", other)
    expect("a code page is named", done.returncode == 3 and "not UTF-8" in done.stderr
           and "iconv" in done.stderr, done.stderr)
    quotes = written("forms/plain.json", TEXT.replace('"1s"', "“1s”"))
    done = run("scenario", "check", quotes)
    expect("typographic quotes are named", done.stderr.count("quotation mark") == 2, done.stderr)
    done = run("scenario", "check", "--fix", quotes)
    expect("and replaced", done.returncode == 0 and quotes.read_text() == TEXT, done.stderr)


def test_fix_keeps_the_form():
    wrong = TEXT.replace('"virtual_time": "1s"', '"virtual_time": 1')
    for name in ("marked", "utf-16 of PowerShell", "big-endian utf-16", "crlf", "cr"):
        path = written("fix/plain.json", forms(wrong)[name])
        done = run("scenario", "check", "--fix", path)
        expect(f"--fix of {name}", path.read_bytes() == forms(TEXT)[name], done.stderr)
    plain = written("fix/plain.json", TEXT)
    run("scenario", "fmt", plain)
    laid = plain.read_text()
    for name in ("marked", "utf-16 of PowerShell", "big-endian utf-16", "crlf", "cr"):
        path = written("fix/plain.json", forms(TEXT)[name])
        done = run("scenario", "fmt", path)
        expect(f"fmt of {name}", path.read_bytes() == forms(laid)[name] and
               run("scenario", "fmt", "--check", path).returncode == 0, done.stderr)


def test_folders_and_names():
    folder = written("folder/plain.json", TEXT).parent
    written("folder/._plain.json", b"\0\5\26\7")
    written("folder/.history/plain.json", "{")
    written("folder/known (1).json", KNOWN)
    done = run("scenario", "check", folder)
    expect("hidden files and other kinds are no scenarios",
           (done.returncode, done.stderr) == (0, "1 scenario checked\n"), done.stderr)
    copy = written("copies/plain (1).json", TEXT)
    done = run("run", copy, "--seed", 1, "--out", WORK / "out")
    expect("a copy keeps its name", done.returncode == 0 and " plain " in done.stderr,
           done.stderr)
    history = written("folder/history.jsonl", "")
    run("run", folder / "plain.json", "--seed", 1, "--history", history, "--out", WORK / "out")
    done = run("run", history)
    expect("a history says what it is", "brokersim check" in done.stderr, done.stderr)


def test_histories():
    history = WORK / "whole.jsonl"
    run("run", SMALL[0] / "small-drop.json", "--seed", 1, "--history", history, "--out",
        WORK / "out")
    text = history.read_text()
    reference = run("check", history, "--json").stdout
    for name, content in forms(text).items():
        done = run("check", written("form.jsonl", content), "--json")
        expect(f"history in {name}", done.stdout == reference and done.returncode == 0, done.stderr)
        piped = subprocess.run([EXE, "check", "-", "--json"], input=content, capture_output=True,
                               timeout=60, check=False)
        expect(f"history in {name}, piped", piped.stdout.decode() == reference)
    header, _, rest = text.partition("\n")
    own = json.dumps({key: value for key, value in json.loads(header).items() if key != "ops"})
    done = run("check", written("cut.jsonl", f"{own}\n{rest[:-60]}"))
    expect("a cut last line is named, and the rest is judged", "the last line is cut off; the rest"
           in done.stderr and done.returncode in (0, 6), done.stderr)
    done = run("check", written("cut.jsonl", text[:-60]))
    expect("a header that names more ops refuses the rest", done.returncode == 125 and
           "the last line is cut off" in done.stderr, done.stderr)


def test_known_findings_are_read_first():
    wrong = written("known.json", KNOWN.replace("}]", "},\n]"))
    for words in ((), ("--dry-run",)):
        out = WORK / "never"
        done = campaign(out, "--seeds", 64, "--known", wrong, *words)
        expect(f"a mistake in --known ends a campaign before it begins {words}",
               done.returncode == 2 and f"{wrong}:1:" in done.stderr and "comma" in done.stderr
               and not out.exists(), done.stderr)
    for name, content in forms(KNOWN).items():
        done = campaign(WORK / name, "--seeds", 64, "--known", written("known.json", content),
                        "--dry-run")
        expect(f"known findings in {name}", done.returncode == 0, done.stderr)


def test_scenarios_are_kept():
    """Who edits a scenario while its campaign runs changes nothing in it."""
    folder = written("edited/plain.json", json.dumps(PLAIN | {"faults": {}})).parent
    first = campaign(WORK / "kept", "--seeds", 64, "-j", 1, scenarios=[folder])
    expect("the campaign passes", first.returncode == 0, first.stderr)
    written("edited/plain.json", "{")
    again = run("campaign", "--resume", "--out", WORK / "kept", "-q")
    expect("it can go on without the original", again.returncode == 0, again.stderr)


def test_new_scenario():
    """`scenario new` takes a name, or the path of the new file."""
    path = WORK / "mine/own-drop.json"
    made = run("scenario", "new", path)
    expect("scenario new PATH", made.returncode == 0 and path.exists(), made.stderr)
    expect("it is sound", run("scenario", "check", path).returncode == 0)
    for base in ("lying-majority-refused", "restart-as-leader"):
        made = run("scenario", "new", WORK / f"mine/like-{base}.json", "--from", base)
        expect(f"it replaces the expectation of {base}", made.returncode == 0, made.stderr)
    expect("- is no folder", run("scenario", "new", "abc", "--in", "-").returncode == 2)


def test_full_disk():
    """Every command that writes: 75, and what was there stays whole."""
    long = TEXT.replace("Müller's topic", "M" * 100)
    wrong = json.dumps(json.loads(long), indent=12).replace('"1s"', "1")
    own = written("disk/plain.json", wrong)
    bundle = WORK / "finding"
    for words in (("scenario", "fmt", own), ("scenario", "check", "--fix", own)):
        done = on_full_disk(*words, bytes_max=100)
        expect(f"{words[1]} on a full disk", done.returncode == 75 and own.read_text() == wrong
               and len(list(own.parent.iterdir())) == 1, f"{done.returncode} {done.stderr}")
    (WORK / "stuck.json").write_text(json.dumps(PLAIN | {
        "name": "stuck", "run": {"virtual_time": "2s", "settle": "20ms"},
        "faults": {"script": [{"id": "power", "at": "500ms", "do": "crash", "target": "all",
                               "args": {"kind": "power"}}]}}))
    run("run", WORK / "stuck.json", "--seed", 1, "--out", bundle)
    finding = next(bundle.glob("*/*"))
    old = written("disk/old", "old")
    for words in (("run", SMALL[0] / "small-drop.json", "--seed", 1, "--history", old, "-q"),
                  ("report", finding, "--out", old)):
        done = on_full_disk(*words, bytes_max=1000)
        expect(f"{words[0]} on a full disk", (done.returncode, old.read_text()) == (75, "old"),
               done.stderr)
    done = on_full_disk("merge", ROOT + "/tests/released/d0b4304/shard-1", "--out", own.parent,
                        bytes_max=1000)
    expect("merge on a full disk", done.returncode == 75 and sorted(own.parent.iterdir()) ==
           sorted([own, old]), done.stderr)
    with open("/dev/full", "w", encoding="utf-8") as full:
        for words in (("export", finding, "--format", "history"), ("explain", finding),
                      ("scenario", "doc", "--schema"),
                      ("scenario", "show", "quick-swarm"), ("scenario", "list"), ("--help",),
                      ("replay", finding, "--log", "short"), ("--completion", "bash"),
                      ("mutants", "list"), ("run", "--dry-run")):
            done = on_full_disk(*words, stdout=full)
            finds = words[0] == "replay"  # which is more urgent
            expect(f"{words[0]} to a full disk", done.returncode == (1 if finds else 75) and
                   "No space left on device" in done.stderr, f"{done.returncode} {done.stderr}")


def test_standard_output_as_a_file():
    """A result that goes to standard output's own file follows what is there."""
    path = WORK / "all.txt"
    with path.open("w", encoding="utf-8") as out:
        out.write("before\n")
        out.flush()
        subprocess.run([EXE, "run", SMALL[0] / "small-drop.json", "--seed", "1", "-q", "--history",
                        "/dev/stdout"], cwd=ROOT, stdout=out, stderr=subprocess.DEVNULL, check=True)
    lines = path.read_text().splitlines()
    expect("/dev/stdout", lines[0] == "before" and "brokersim-history/1" in lines[1])


def test_dash():
    """- is standard output wherever a file is to be written, and refused for a folder."""
    here = WORK / "dash"
    here.mkdir()

    def run_here(*words):
        return subprocess.run([EXE, *map(str, words)], cwd=here, capture_output=True, text=True,
                              timeout=300, check=False)

    scenario = SMALL[0] / "small-drop.json"
    history = run_here("run", scenario, "--seed", 1, "-q", "--history", "-").stdout
    expect("run --history -", history.startswith('{"format":"brokersim-history/1"'), history[:200])
    page = run_here("report", scenario, "--seed", 1, "--out", "-").stdout
    expect("report --out -", page.startswith("<!") and page.rstrip().endswith(">"), page[-200:])
    stuck = written("dash/stuck.json", json.dumps(PLAIN | {
        "name": "stuck", "run": {"virtual_time": "2s", "settle": "20ms"},
        "faults": {"script": [{"id": "power", "at": "500ms", "do": "crash", "target": "all",
                               "args": {"kind": "power"}}]}}))
    small = run_here("shrink", stuck, "--seed", 1, "--out", "-", "--budget", 2)
    expect("shrink --out -", small.returncode == 0 and json.loads(small.stdout)["name"] == "shrunk",
           small.stderr)
    for words in (("run", scenario), ("campaign", scenario, "--seeds", 1), ("merge", here),
                  ("mutants", "run")):
        for name in ("-", stuck):
            done = run_here(*words, "--out", name)
            expect(f"{words[0]} --out {name}", done.returncode == 2 and "folder" in done.stderr,
                   done.stderr)
    expect("and no file has that name", sorted(here.iterdir()) == [stuck], list(here.iterdir()))


def test_damaged_bundles():
    """A bundle is one under any name, and a damaged one says where and why."""
    text = (Path(ROOT) / "tests/released/d0b4304/bundle/repro.json").read_text()
    compact = json.dumps(json.loads(text), separators=(",", ":"), ensure_ascii=False)
    for name, content in (("bug.json", compact), ("a.txt", "// from Bob\n" + text),
                          ("b.jsonl", "/* x */" + compact)):
        done = run("replay", written(f"bundles/{name}", content))
        expect(f"a bundle as {name}", done.returncode in (0, 1) and "brokersim:" not in done.stderr,
               done.stderr)
    half = len(text) // 2
    place = r"repro.json:\d+:\d+: "
    for name, content, says in (
            ("cut off", text[:half], place + ".*ends too early"), ("empty", "", place + ".*empty"),
            ("with NUL bytes", text[:half] + "\0" * 99 + text[half:], place + ".*NUL"),
            ("of a code page", text.replace('"summary": "', '"summary": "\u00fc').encode("cp1252"),
             place + ".*not UTF-8.*iconv"),
            ("with typographic quotes", text.replace('"', "\u201c"), place + ".*quotation mark"),
            ("that is a list", "[]", place + ".*object")):
        for path in ("bundles/d/repro.json", "bundles/d/the-repro.json"):
            file = written(path, content)
            done = run("replay", file)
            expect(f"a bundle {name}, {path}", re.search(says, done.stderr) and
                   done.returncode == (125 if path.endswith("/repro.json") else done.returncode),
                   f"{done.returncode} {done.stderr}")
            file.unlink()
    packed = WORK / "b.zip"
    with zipfile.ZipFile(packed, "w") as archive:
        archive.writestr("b/repro.json", text)
    done = run("replay", packed)
    expect("a zip archive", done.returncode == 125 and "unzip" in done.stderr, done.stderr)
    written("outer/inner/repro.json", text)
    written("renamed/bug.json", compact)
    done = run("replay", WORK / "renamed")
    expect("a folder whose bundle was renamed", done.returncode in (0, 1), done.stderr)
    done = run("replay", WORK / "outer")
    expect("a bundle one folder deeper", done.returncode == 2 and "outer/inner" in done.stderr,
           done.stderr)


def test_damaged_scenarios():
    for name, content, says in (
            ("zeros in front", TEXT.replace('"messages": 50', '"messages": 050'),
             r"050 is no number[^$]*: 50"),
            ("NUL bytes", b"\0" * 4000, "only NUL bytes"),
            ("a pointer", "version https://git-lfs.github.com/spec/v1\noid sha256:0\nsize 9\n",
             "git lfs pull")):
        done = run("scenario", "check", written("damaged/plain.json", content))
        expect(f"a scenario with {name}", done.returncode == 3 and re.search(says, done.stderr),
               done.stderr)


def test_every_history_is_accepted():
    """`check` and `export` take what `run` writes, also if the cluster did not settle."""
    for settle in ("1ms", "20ms", "200ms"):
        (WORK / "stuck.json").write_text(json.dumps(PLAIN | {
            "name": "stuck", "run": {"virtual_time": "2s", "settle": settle},
            "faults": {"script": [{"id": "power", "at": "1900ms", "do": "crash", "target": "all",
                                   "for": "100ms", "args": {"kind": "power"}}]}}))
        for seed in range(4):
            history = WORK / "stuck.jsonl"
            run("run", WORK / "stuck.json", "--seed", seed, "--history", history, "-q", "--out",
                WORK / "out")
            done = run("check", history)
            expect(f"settle {settle}, seed {seed}", done.returncode in (0, 6), done.stderr)
            same = run("export", history, "--format", "history")
            expect("export keeps the history", same.stdout == history.read_text(), same.stderr)
            edn = run("export", history, "--format", "jepsen").stdout
            of_run = run("export", WORK / "stuck.json", "--seed", seed, "--format", "jepsen")
            expect("a history and its run give the same", edn == of_run.stdout != "", edn)
    done = run("export", history, "--format", "perfetto")
    expect("a history is no run", done.returncode == 2 and "needs the run" in done.stderr,
           done.stderr)
    done = run("replay", history)
    expect("replay names a history", done.returncode == 2 and "brokersim check" in done.stderr,
           done.stderr)


def test_never_sent():
    busy = PLAIN | {"workload": {"producers": 1, "messages": 30000, "rate": "20000/s"}}
    done = run("run", written("busy/plain.json", json.dumps(busy)), "--seed", 1, "--json", "--out",
               WORK / "out")
    line = json.loads(done.stdout.splitlines()[0])
    expect("messages that were never sent are counted",
           line["asked"] == 30000 and 9000 < line["never_sent"] < 30000 and
           f"{line['never_sent']} of 30000 messages never sent" in done.stderr, done.stderr)


def test_lists_that_end_early():
    """A list whose reading fails must not pass for a shorter one."""
    ids = [f"msg-{number:011}" for number in range(9000)]
    sent = written("early/sent.csv", "".join(f"{one},ok\n" for one in ids))
    packed = gzip.compress("".join(f"{one}\n" for one in ids).encode())
    done = run("check", "--csv", sent, written("early/received.gz", packed[:-4000]), "--complete")
    expect("a cut gzip list gets no verdict",
           done.returncode == 125 and "received.gz: " in done.stderr, done.stdout + done.stderr)
    with open(WORK / "early/write-only", "w", encoding="utf-8") as unreadable:
        done = run("check", "--csv", sent, "-", "--complete", stdin=unreadable)
    expect("nor does unreadable standard input", done.returncode == 125, done.stdout + done.stderr)


def test_folder_that_cannot_be_listed():
    """Its path is too long, since permissions would not stop root."""
    folder = written("unlisted/plain.json", TEXT).parent
    (folder / "gone.json").symlink_to("nowhere.json")
    done = run("run", folder)
    expect("a broken link is not skipped", done.returncode == 3, done.stderr)
    subprocess.run(["mkdir", "-p", "/".join(["x" * 250] * 17)], cwd=folder, check=True)
    for words in ("run", folder), ("regress", "--pins", folder):
        done = run(*words)
        expect(f"{words[0]} skips no folder",
               done.returncode == 75 and "cannot list" in done.stderr, done.stderr)


os.environ["NO_COLOR"] = "1"
main([test for name, test in sorted(globals().items()) if name.startswith("test_")], [])
