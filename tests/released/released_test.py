"""What a release wrote opens with every later one, and what its scripts call still answers.

Each folder beside this file holds what the users of one release have on their disks. It is never
changed. A format with a new version adds samples in a folder of its own; test_formats fails until
it does. A promise that is given up on purpose loses its test or its sample in the commit that says
why.
"""

import contextlib
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import struct
import subprocess
import tarfile
import time

import pytest

from environment import BROKERD, BROKERSIM, BUILD, ROOT, missing
from shapes import changed_values, documents, missing_fields, missing_words

HERE = pathlib.Path(__file__).resolve().parent
FIRST = HERE / "d0b4304"
REPLAYED = r"(?m)^(identical|same failure|gone)"
PROGRAM = BUILD / "tests/released/released_program"


def call(*words, cwd, program=BROKERSIM):
    environment = {name: value for name, value in os.environ.items()
                   if not name.startswith("BROKERSIM_")}
    return subprocess.run([program, *map(str, words)], cwd=cwd, capture_output=True, text=True,
                          timeout=600, stdin=subprocess.DEVNULL, check=False,
                          env=environment | {"NO_COLOR": "1"})


class Released:
    """A copy of the samples, which commands may write to."""

    @pytest.fixture(autouse=True)
    def set_up(self, tmp_path):
        self.there = tmp_path / "samples"
        self.out = tmp_path / "out"
        shutil.copytree(FIRST, self.there)
        self.out.mkdir()

    def call(self, *words, codes=(0,), says="^"):
        done = call(*words, cwd=self.there)
        told = f"{words}: exit {done.returncode}\n{done.stdout[-600:]}{done.stderr[-1500:]}"
        assert done.returncode in codes, told
        assert re.search(says, done.stdout + done.stderr), told
        return done


class TestBundles(Released):
    def check_bundle(self, name, message):
        # Another release may fail in another way, or no more, but it judges the run.
        self.call("replay", name, codes=(0, 1), says=REPLAYED)
        self.call("replay", f"{name}/repro.json", codes=(0, 1), says=REPLAYED)
        self.call("explain", name, "--message", message, says=message)
        self.call("report", name, "--out", self.out / "page.html")
        for form in ("history", "jepsen", "perfetto", "shiviz"):
            self.call("export", name, "--format", form, says=".")
        self.call("run", f"{name}/scenario.json", "--seeds", 1, "-q", "--out", self.out,
                  codes=(0, 1), says="1 runs")

    def test_of_the_sound_broker(self):
        self.check_bundle("bundle", "1/0")

    @pytest.mark.targets("mutants")
    def test_of_a_planted_bug(self):
        self.check_bundle("bundle-planted", "1/70")

    def test_message_as_the_history_names_it(self):
        message = "e1f38bca64150137/1/0"
        assert message in (self.there / "bundle/history.jsonl").read_text()
        self.call("explain", "bundle", "--message", message, says="1/0")

    def test_recorded_page_stays(self):
        page = (self.there / "bundle/report.html").read_bytes()
        for _ in range(2):
            self.call("report", "bundle", says="plays another run")
            assert (self.there / "bundle/report.recorded.html").read_bytes() == page

    def test_under_another_name(self):
        copy = self.out / "repro (1).json"
        shutil.copy(self.there / "bundle/repro.json", copy)
        self.call("replay", copy, codes=(0, 1), says=REPLAYED)

    def test_pins(self):
        self.call("regress", "--pins", "pins", says="as planted|skipped")


class TestCampaigns(Released):
    def test_stopped_and_killed(self):
        for name in ("campaign-stopped", "campaign-killed"):
            self.call("status", name, says="chunks of 12")
            self.call("report", name, "--out", self.out / "page.html")
            self.call("merge", name, "--out", self.out / name, codes=(7,), says="missing: chunks")
            # It goes on only with the sources that began it.
            self.call("campaign", "--resume", "--out", name, codes=(2,), says="begun by source")

    def test_shards(self):
        merged = self.call("merge", "shard-1", "shard-2", "--out", self.out / "merged", "--known",
                           "known-findings.json", says="384 seeds in 8 chunks: 384 pass")
        assert "looks fixed, please close" in merged.stderr

    def test_probes(self):
        """Results store them by number. Newer probes come last, and count as missed."""
        self.call("merge", "shard-1", "--out", self.out / "merged", codes=(7,))
        before, now = (json.loads((folder / "summary.json").read_text())["probes_missed"]
                       for folder in (self.there / "shard-1", self.out / "merged"))
        assert now[:len(before) + 1] == [*before, "producer_clock_marked"]


class TestHistories(Released):
    def test_verdicts(self):
        for path in sorted((self.there / "histories").glob("*.jsonl")):
            before = json.loads(path.with_suffix(".verdict.json").read_text())
            now = json.loads(call("check", path, "--json", cwd=self.there).stdout)
            print("case:", path.name)
            assert now["verdict"] == before["verdict"]
            assert {one["code"] for one in now["anomalies"]} == \
                {one["code"] for one in before["anomalies"]}

    def test_of_bundles(self):
        self.call("check", "bundle-planted/history.jsonl", codes=(1,), says="LOST_ACKED")
        self.call("check", "bundle/history.jsonl", codes=(0, 6))


class TestScenarios(Released):
    def test_values(self):
        for path in sorted((self.there / "scenarios/s").iterdir()):
            recorded = (self.there / f"scenarios/{path.stem}.resolved.txt").read_text()
            print("case:", path.name)
            self.call("scenario", "check", path, says="checked")
            resolved = self.call("scenario", "show", path, "--resolved").stdout
            changes = list(changed_values(json.loads(recorded), json.loads(resolved)))
            assert changes == []

    def test_all_run(self):
        self.call("run", "scenarios/s", "--seeds", 1, "-q", "--out", self.out,
                  says=" 0 not as expected")


class TestScripts(Released):
    """The JSON that scripts read, and the options that they pass."""

    def check_fields(self, name, printed):
        print("case:", name)
        recorded = (self.there / f"lines/{name}.fields").read_text()
        assert list(missing_fields(recorded, printed)) == []

    def test_json_lines(self):
        commented = "scenarios/s/with-comments.jsonc"
        for name, words in {
                "run": ("run", commented, "--seeds", 3),
                "run-fault": ("run", "scenarios/s/every-fault.json", "--seeds", 1),
                "run-error": ("run", "scenarios/wrong/wrong.json"),
                "check": ("check", "histories/lost.jsonl"),
                "replay": ("replay", "bundle"),
                "enumerate": ("enumerate", "scenarios/enumerate/small-log.json", "--nested",
                              "none"),
                "scenario-list": ("scenario", "list", "scenarios/s"),
                "scenario-check": ("scenario", "check", "scenarios/wrong"),
                "scenario-origin": ("scenario", "show", "scenarios/s/quick-swarm.json",
                                    "--origin"),
                "status": ("status", "campaign-stopped")}.items():
            self.check_fields(name, call(*words, "--json", cwd=self.there).stdout)
        many = call("run", commented, "--seeds", 50, "--json", cwd=self.there).stdout
        self.check_fields("run-many", "\n".join(many.splitlines()[-3:]))
        self.check_fields("mutants-list", call("mutants", "list", "--json", cwd=ROOT).stdout)

    @pytest.mark.targets("mutants")
    def test_json_lines_of_planted_bugs(self):
        self.check_fields("mutants", call("mutants", "run", "M43", "--campaigns", 1, "--json",
                                          "--out", self.out / "mutants", cwd=ROOT).stdout)
        planted = self.out / "planted"
        call("campaign", "scenarios/library/canaries/ack-on-write.json", "--seeds", 64, "--seed", 1,
             "-j", 1, "--out", planted, "--progress", "none", cwd=ROOT)
        self.check_fields("summary-planted", (planted / "summary.json").read_text())

    def test_campaign_files(self):
        folder = self.out / "campaign"
        self.call("campaign", "scenarios/fails", "scenarios/s/with-comments.jsonc", "--seeds", 64,
                  "--seed", 1, "-j", 1, "--no-canaries", "--out", folder, "--progress", "none",
                  codes=(1,))
        for name, pattern in {"summary": "summary.json", "manifest": "manifest.json",
                              "results": "shard-*.jsonl",
                              "repro": "findings/*/*/repro.json"}.items():
            self.check_fields(name, sorted(folder.glob(pattern))[0].read_text())

    def test_options(self):
        for path in sorted((self.there / "help").iterdir()):
            program = BROKERD if path.stem == "brokerd" else BROKERSIM
            command = [] if path.stem in ("brokerd", "brokersim") else path.stem.split("+")
            printed = call(*command, "--help", cwd=self.there, program=program)
            print("case:", path.stem)
            assert missing_words(path.read_text(), printed.stdout + printed.stderr) == []

    @pytest.mark.targets("released_program")
    def test_program(self):
        """A program that was written against the headers compiles with this build, and runs."""
        done = call("scenarios/library/bench/standard.json", FIRST / "histories/clean.jsonl",
                    program=PROGRAM, cwd=ROOT)
        assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.packages("kcat")
class TestDataFolders(Released):
    """Folders of brokerd that was stopped, killed, and restarted with elections in between."""

    @contextlib.contextmanager
    def serving(self, samples, name, *topics):
        """Runs brokerd on a folder whose topics have two partitions in all. Yields its port."""
        with tarfile.open(samples / f"brokerd-{name}.tar.xz") as archive:
            archive.extractall(self.there)
        with socket.socket() as free:
            free.bind(("127.0.0.1", 0))
            port = free.getsockname()[1]
        log = self.out / f"{name}.log"
        with log.open("w") as told, subprocess.Popen(
                [BROKERD, "--id", "1", "--broker", f"127.0.0.1:{port}", "--data", name,
                 *(word for topic in topics for word in ("--topic", topic))],
                cwd=self.there, stdout=told, stderr=told) as broker:
            try:
                deadline = time.monotonic() + 30
                while (log.read_text().count(": leads ") < 2 and broker.poll() is None
                       and time.monotonic() < deadline):
                    time.sleep(0.1)
                yield port
            finally:
                broker.send_signal(signal.SIGTERM)
            assert broker.wait(timeout=30) == 0, log.read_text()

    def read_back(self, samples, name):
        if not shutil.which("kcat"):
            missing("kcat")
        with self.serving(samples, name, "orders:2") as port:
            read = subprocess.run(
                ["kcat", "-b", f"127.0.0.1:{port}", "-C", "-t", "orders", "-o", "beginning", "-e",
                 "-q", "-f", "%p %o %s\n"], capture_output=True, text=True, timeout=60, check=False)
        return sorted(read.stdout.splitlines(), key=lambda line: int(line.split()[0]))

    @pytest.mark.parametrize("version, name", [("d0b4304", "clean"), ("d0b4304", "killed"),
                                               ("d0b4304", "restarted"), ("manifest-2", "clean"),
                                               ("manifest-3", "clean"), ("manifest-3", "killed")])
    def test_messages_and_offsets(self, version, name):
        recorded = (HERE / version / f"brokerd-{name}.read").read_text().splitlines()
        assert self.read_back(HERE / version, name) == recorded

    @pytest.mark.parametrize("version", ["generation-1", "generation-3"])
    def test_group(self, version):
        """The group "readers" is resumed. The sample lists the strings that describe it."""
        def string(text):
            return struct.pack(">h", len(text)) + text.encode()

        def describe(port):
            request = struct.pack(">hhihi", 15, 4, 0, -1, 1) + string("readers") + b"\0"
            with socket.create_connection(("127.0.0.1", port), timeout=30) as connection:
                connection.sendall(struct.pack(">i", len(request)) + request)
                with connection.makefile("rb") as reader:
                    return reader.read(int.from_bytes(reader.read(4), "big"))

        with self.serving(HERE / version, "group", "orders", "__consumer_offsets") as port:
            deadline = time.monotonic() + 30
            while (described := describe(port))[12:14] != b"\0\0" and time.monotonic() < deadline:
                time.sleep(0.1)  # the coordinator is loading
        recorded = (HERE / version / "brokerd-group.read").read_text().split()
        assert [text for text in recorded if string(text) not in described] == []


class TestFormats(Released):
    def versions_of(self, folder):
        """The format versions of all JSON files below a folder, as KIND VERSION."""
        found = set()
        paths = [path for path in folder.rglob("*.json*")
                 if path.suffix != ".jsonc" and "wrong" not in path.parts]
        for path in paths:
            for value in documents(path.read_text()):
                if not isinstance(value, dict):
                    continue
                kind = "results" if "type" in value else re.sub(r"^[0-9a-f]+\.", "", path.name)
                if isinstance(value.get("format"), int):
                    found.add(f"scenario {value['format']}")
                elif "format" in value:
                    found.add(value["format"])
                elif "v" in value and path.name != "shrunk.json":
                    found.add(f"{kind} {value['v']}")
        return found

    def test_formats(self):
        """Each version that this build writes has a sample."""
        self.call("campaign", "scenarios/fails", "--seeds", 1, "-j", 1, "--no-canaries", "--out",
                  self.out / "now", "--progress", "none", codes=(1,))
        guided = self.call("campaign", ROOT / "scenarios/library/swarm/quick-swarm.json",
                           "--budget", "1s", "-j", 1, "--no-canaries", "--seed", 1, "--corpus",
                           HERE / "corpus-1/corpus.jsonl", "--out", self.out / "now/guided",
                           codes=(0, 6))
        assert "skipping" not in guided.stderr
        samples = set()
        for release in HERE.iterdir():
            if release.is_dir() and release.name != "__pycache__":
                samples |= self.versions_of(release)
        new = self.versions_of(self.out / "now") - samples
        assert new == set(), "add a sample of this version to a folder in tests/released"
