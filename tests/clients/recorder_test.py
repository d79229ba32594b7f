"""The recorder of reports/ with a real client and real brokers, judged by `brokersim check`."""

import json
import os
import shutil
import signal
import subprocess
import tarfile
import textwrap
import threading

import pytest

from cluster import Cluster, wait_for
from environment import BROKERD, BROKERSIM, ROOT
from programs import newest_kafka_python
from setting import client

pytestmark = pytest.mark.targets("brokersim")
OFFSETS_TOPIC = ("--topic", "__consumer_offsets")


class TestRecorder:
    @pytest.fixture(autouse=True, params=["oldest", "newest"])
    def set_up(self, cleanup, request):
        found = client("kafka-python") if request.param == "oldest" else newest_kafka_python()
        if not found:
            pytest.skip("`./dev test --all` installs the newest kafka-python if it has micromamba")
        self.python = found.words[0]
        self.cluster = cleanup.enter_context(Cluster(BROKERD))
        self.history = self.cluster.folder / "history.jsonl"

    def record(self, count, *group):
        buffered = {**os.environ, "PYTHONUNBUFFERED": ""}  # as in an ordinary shell
        with open(self.history, "wb") as history:
            return subprocess.run(
                [self.python, str(ROOT / "reports/import/recorder.py"),
                 self.cluster.brokers, "orders", str(count), *group],
                stdout=history, stderr=subprocess.PIPE, timeout=120, check=False, env=buffered)

    def check(self, lines):
        done = subprocess.run([BROKERSIM, "check", "-"], input="\n".join(lines), text=True,
                              capture_output=True, timeout=60, check=False)
        return done.returncode, done.stdout + done.stderr

    def test_quiet(self):
        """What it records passes, and without one record of the log it does not."""
        self.cluster.form()
        done = self.record(1000)
        assert done.returncode == 0, done.stderr.decode()[-1000:]
        lines = self.history.read_text().splitlines()
        code, said = self.check(lines)
        assert code == 0, said
        assert "acked 1000 " in said
        self.record(10)  # into the same topic
        code, said = self.check(self.history.read_text().splitlines())
        assert code == 0, said
        assert "read        10 of 10 " in said
        drain = json.loads(lines[-1])
        lost = drain["records"].pop(100)
        code, said = self.check([*lines[:-1], json.dumps(drain)])
        assert code == 1, said
        assert f"LOST_ACKED 1\n  message {drain['key']} {lost[1]} " in said

    def test_control_records(self, cleanup):
        """In a log of the first release, control records take offsets."""
        self.cluster = cleanup.enter_context(Cluster(BROKERD, 1, ("--topic", "orders:2")))
        released = ROOT / "tests/released/d0b4304/brokerd-clean.tar.xz"
        with tarfile.open(released) as archive:
            archive.extractall(self.cluster.folder)
        (self.cluster.folder / "clean").rename(self.cluster.folder / "1")
        self.cluster.form()
        done = self.record(10)
        assert done.returncode == 0, done.stderr.decode()[-1000:]
        lines = self.history.read_text().splitlines()
        drains = [json.loads(line) for line in lines[-2:]]
        assert all(each["hw"] > len(each["records"]) for each in drains), drains
        code, said = self.check(lines)
        assert code == 0, said

    def start_script(self, cleanup, flags, script):
        """A program that uses the recorder with one broker, and waits wherever it calls pause()."""
        self.cluster = cleanup.enter_context(Cluster(BROKERD, 1, ("--topic", "orders", *flags)))
        self.cluster.form()
        prelude = f"""
            import sys, time
            from recorder import *
            brokers = "{self.cluster.brokers}"
            def pause():
                print(file=sys.stderr, flush=True)
                input()
            def send_many(run, count):
                client = KafkaProducer(bootstrap_servers=brokers, acks="all")
                for i in range(count):
                    send(client, "orders", 0, f"{{run}}/1/{{i}}")
                client.close()
            def fork_sender(run, count):
                child = multiprocessing.get_context("fork").Process(target=send_many,
                                                                    args=(run, count))
                child.start()
                return child
            begin()
            """
        with open(self.history, "wb") as history:
            return cleanup.enter_context(subprocess.Popen(
                [self.python, "-Bc", textwrap.dedent(prelude) + textwrap.dedent(script)],
                cwd=ROOT / "reports/import", text=True, stdin=subprocess.PIPE,
                stdout=history, stderr=subprocess.PIPE, env={**os.environ, "PYTHONUNBUFFERED": ""}))

    def test_log_begins_again(self, cleanup):
        """The messages of a lost log lie below the end that the topic had before."""
        program = self.start_script(cleanup, (), """
            KafkaProducer(bootstrap_servers=brokers).send("orders", b"old").get()
            before = ends(brokers, "orders")
            pause()
            fork_sender("new", 1).join()
            pause()
            KafkaProducer(bootstrap_servers=brokers).send("orders", b"other").get()
            drain(brokers, "orders", before)
            """)
        for _ in range(2):
            program.stderr.readline()
            self.cluster.end(1, signal.SIGKILL)
            shutil.rmtree(self.cluster.folder / "1")
            (self.cluster.folder / "1.log").unlink()
            self.cluster.form()
            print(file=program.stdin, flush=True)
        assert program.wait(60) == 0
        code, said = self.check(self.history.read_text().splitlines())
        assert (code, "LOST_ACKED 1\n" in said) == (1, True), said

    def test_concurrent_senders(self, cleanup):
        """Three processes, a producer with acks=0, refused calls, and an answer in the drain."""
        program = self.start_script(cleanup, (), """
            import unittest
            before = ends(brokers, "orders")
            blind = connect(KafkaProducer, brokers, acks=0)
            send(blind, "orders", 0, "blind")
            blind.close()
            def write_slowly():
                with OUTPUT:
                    time.sleep(0.2)
            threading.Thread(target=write_slowly).start()
            for child in [fork_sender(f"run{i}", 300) for i in range(3)]:
                child.join()
            client = connect(KafkaProducer, brokers, acks="all", linger_ms=60_000)
            framing = connect(KafkaProducer, brokers, value_serializer=lambda value: b"0" + value)
            for producer, partition, value in (client, None, "a"), (client, 0, None), (
                    framing, 0, "b"):
                unittest.TestCase().assertRaises((TypeError, ValueError), send, producer,
                                                 "orders", partition, value)
            send(client, "orders", 0, "late")
            poll, closing = KafkaConsumer.poll, threading.Thread(target=client.flush)
            def late(reader, **options):
                KafkaConsumer.poll = poll
                closing.start()
                closing.join(1)
                return poll(reader, **options)
            KafkaConsumer.poll = late
            drain(brokers, "orders", before)
            """)
        assert program.wait(60) == 0, program.stderr.read()
        code, said = self.check(self.history.read_text().splitlines())
        assert (code, "acked 90" in said) == (0, True), said

    def test_retention_overtakes_drain(self, cleanup):
        program = self.start_script(cleanup, ("--retention-time", "1s"), """
            before = ends(brokers, "orders")
            send_many("run", 10)
            poll = KafkaConsumer.poll
            def late(reader, **options):
                KafkaConsumer.poll = poll
                (place,) = before
                while reader.beginning_offsets([place])[place] < 10:
                    time.sleep(0.1)
                return poll(reader, **options)
            KafkaConsumer.poll = late
            drain(brokers, "orders", before)
            """)
        assert program.wait(60) == 0, program.stderr.read()
        code, said = self.check(self.history.read_text().splitlines())
        assert code == 6, said  # nothing is left to verify
        assert "below start 10 acknowledged" in said

    def test_killed_broker(self):
        """A broker dies and returns meanwhile: retries may double messages, but none is lost."""
        done = []
        thread = threading.Thread(target=lambda: done.append(self.record(20_000)))
        thread.start()  # before the brokers serve
        self.cluster.form()
        wait_for("the first acknowledgements",
                 lambda: self.history.exists() and self.history.stat().st_size > 100_000)
        self.cluster.end(1, signal.SIGKILL)
        self.cluster.start(1)
        thread.join()
        assert done[0].returncode == 0, done[0].stderr.decode()[-1000:]
        code, said = self.check(self.history.read_text().splitlines())
        assert code == 0, said

    def judged(self):
        """The verdict of the history as JSON, the codes of its notes, and its only group."""
        done = subprocess.run([BROKERSIM, "check", "--json", self.history], capture_output=True,
                              timeout=60, check=False)
        verdict = json.loads(done.stdout)
        (group,) = verdict["groups"]
        return verdict, {note["code"] for note in verdict["notes"]}, group

    def test_cluster_without_groups(self):
        self.cluster.form()
        done = self.record(10, "billing")
        assert (done.returncode, b"billing cannot go on" in done.stderr) == (1, True), done.stderr

    def test_group(self, cleanup):
        """Two runs share a group, which handles every message once."""
        flags = ("--topic", "orders:3", *OFFSETS_TOPIC)
        self.cluster = cleanup.enter_context(Cluster(BROKERD, flags=flags)).form()
        for count in 300, 20:
            done = self.record(count, "billing")
            assert done.returncode == 0, done.stderr.decode()[-1000:]
            verdict, _, group = self.judged()
            assert verdict["verdict"] == "PASS", verdict
            assert (group["members"], group["once"]) == (2, count), group

    def test_application_is_blamed(self, cleanup):
        """One member commits before it handles, one dies before its commit, and one iterates."""
        program = self.start_script(cleanup, OFFSETS_TOPIC, """
            from kafka import KafkaAdminClient
            before = ends(brokers, "orders")
            (place,) = before
            send_many("run", 10)
            def member(name, **options):
                return Member("orders", name=name, bootstrap_servers=brokers, group_id="billing",
                              auto_offset_reset="earliest", session_timeout_ms=6000, **options)
            def commits_early():
                reader = member("early", enable_auto_commit=False)
                records = [next(reader) for _ in range(4)]
                reader.commit()
                reader.handled(*records[:2])
                reader.close()
            def dies():
                reader = member("dies", enable_auto_commit=False)
                with reader.handling(next(reader)):
                    pass
                os._exit(0)
            commits_early()
            child = multiprocessing.get_context("fork").Process(target=dies)
            child.start()
            child.join()
            crashed("dies")
            reader = member("last")
            for record in reader:
                reader.handled(record)
                if record.offset == 9:
                    break
            reader.seek(place, 8)
            reader.handled(next(reader))
            reader.close()
            administrator = KafkaAdminClient(bootstrap_servers=brokers)
            watch(administrator)
            assert administrator.list_consumer_group_offsets("billing")[place].offset == 9
            administrator.delete_consumer_groups(["billing"])
            reader = member("anew")
            reader.handled(next(reader))
            reader.close()
            drain(brokers, "orders", before)
            """)
        assert program.wait(90) == 0, program.stderr.read()
        verdict, notes, group = self.judged()
        assert verdict["verdict"] == "PASS", verdict
        assert notes >= {"COMMITTED_UNHANDLED", "REPEATED_UNCOMMITTED", "REPEATED_BY_REWIND",
                         "REPEATED_BY_RESET"}, verdict
        assert (group["never"]["application"], group["again"]["application"]) == (2, 3), group

    def test_broker_loses_a_commit(self, cleanup):
        """The broker returns on a copy of its data from before the last commit."""
        program = self.start_script(cleanup, OFFSETS_TOPIC, """
            before = ends(brokers, "orders")
            send_many("run", 4)
            for _ in range(3):
                reader = connect(Member, brokers, group_id="billing", auto_offset_reset="earliest")
                reader.subscribe(["orders"])
                next(reader)
                reader.close()
                pause()
            drain(brokers, "orders", before)
            """)
        data, copy = self.cluster.folder / "1", self.cluster.folder / "copy"
        for source, target in (data, copy), (copy, data), (None, None):
            while program.stderr.readline().strip():
                pass
            if source:
                self.cluster.end(1, signal.SIGTERM)
                shutil.rmtree(target, ignore_errors=True)
                shutil.copytree(source, target)
                (self.cluster.folder / "1.log").unlink()
                self.cluster.form()
            print(file=program.stdin, flush=True)
        assert program.wait(60) == 0
        verdict, _, group = self.judged()
        assert "COMMIT_LOST" in {each["code"] for each in verdict["anomalies"]}, verdict
        assert group["again"]["broker"] == 1, group
