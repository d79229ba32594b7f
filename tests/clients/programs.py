"""The client programs, each with the same few commands."""

import os
import pathlib
import re
import subprocess
import sys
import threading

from environment import BUILD, ROOT

HERE = pathlib.Path(__file__).parent
PATIENCE = 60


def run(command, text=None, patience=PATIENCE):
    """Runs a client to its end, and returns what it printed."""
    done = subprocess.run(command, input=text, capture_output=True, text=True, timeout=patience,
                          check=False)
    if done.returncode != 0:
        raise AssertionError(f"{command[0]} exits with {done.returncode}: {done.stderr[-500:]}")
    return done.stdout


class Member:
    """A consumer of a group that reads until it is told to end."""

    def __init__(self, words, path):
        self.path = path
        with open(path, "wb") as sink:
            self.process = subprocess.Popen(words, stdout=sink, stderr=subprocess.DEVNULL)

    def values(self):
        return self.path.read_text().split()

    def end(self):
        self.process.terminate()
        self.process.wait(PATIENCE)


class Kcat:
    """librdkafka as a command."""

    name = "kcat"
    words = ["kcat"]

    def produce(self, brokers, topic, first, count, *flags):
        numbers = "".join(f"{i}\n" for i in range(first, first + count))
        run(["kcat", "-b", brokers, "-P", "-t", topic, "-X", "enable.idempotence=true", *flags],
            numbers)

    def produce_batch(self, brokers, topic, first, count):
        """Exactly one batch, for a topic with one partition."""
        self.produce(brokers, topic, first, count,
                     "-X", "linger.ms=30000", "-X", f"batch.num.messages={count}")

    def consume(self, brokers, topic):
        return run(["kcat", "-b", brokers, "-C", "-t", topic, "-o", "beginning", "-e",
                    "-q"]).split()

    def read_group(self, brokers, topic, group, count):
        """The next `count` values of a consumer group, which it commits."""
        return run(["kcat", "-b", brokers, "-G", group, "-c", str(count), "-q",
                    "-X", "auto.offset.reset=earliest", topic]).split()

    def join(self, cluster, topic, group):
        """Another member of the group, which reads in the background."""
        path = cluster.folder / f"member-{len(list(cluster.folder.glob('member-*')))}"
        return Member(["kcat", "-b", cluster.brokers, "-G", group, "-u", "-q",
                       "-E",  # or it exits once it has lost each broker, one after the other
                       "-X", "auto.offset.reset=earliest", "-X", "session.timeout.ms=6000",
                       topic], path)

    def offset(self, brokers, topic, partition, since):
        """Of the first record since a time in milliseconds; -2: of the earliest, -1: the end."""
        asked = run(["kcat", "-b", brokers, "-Q", "-t", f"{topic}:{partition}:{since}"])
        return int(asked.split()[-1])

    def offsets(self, brokers, topic):
        """{partition: (earliest, end)}"""
        listing = run(["kcat", "-b", brokers, "-L", "-t", topic])
        return {i: (self.offset(brokers, topic, i, -2), self.offset(brokers, topic, i, -1))
                for i in range(listing.count("partition "))}

    def partitions(self, broker, topic):
        """{partition: (leader, replicas, in-sync replicas)}, as one broker tells them."""
        listing = run(["kcat", "-b", broker, "-L", "-t", topic])
        rows = re.findall(r"partition (\d+), leader (-?\d+), replicas: ([\d,]*), isrs: ([\d,]*)",
                          listing)
        return {int(i): (int(leader), *([int(id) for id in ids.split(",") if id]
                                        for ids in (replicas, in_sync)))
                for i, leader, replicas, in_sync in rows}


class Program:
    """A client in another language: `program COMMAND BROKERS TOPIC ..`."""

    def __init__(self, name, words):
        self.name = name
        self.words = words

    def ask(self, *words):
        return run([*self.words, *words]).strip()

    def produce(self, brokers, topic, first, count):
        run([*self.words, "produce", brokers, topic, str(first), str(count)])

    def consume(self, brokers, topic):
        return run([*self.words, "consume", brokers, topic]).split()

    def read_group(self, brokers, topic, group, count):
        return run([*self.words, "group", brokers, topic, group, str(count)]).split()

    def offsets(self, brokers, topic):
        rows = run([*self.words, "offsets", brokers, topic]).splitlines()
        return {int(i): (int(low), int(high)) for i, low, high in (row.split() for row in rows)}


def succeeds(command, **more):
    try:
        return subprocess.run(command, capture_output=True, check=False, **more).returncode == 0
    except FileNotFoundError:
        return False


def kcat():
    return Kcat() if succeeds(["kcat", "-V"]) else None


def kafka_python():
    """With the interpreter that has the package, which need not be the one of this test."""
    on_path = (os.path.join(folder, "python3") for folder in os.get_exec_path())
    for python in (sys.executable, *on_path):
        if succeeds([python, "-c", "import kafka"]):
            return Program("kafka-python", [python, str(HERE / "kafka_python_client.py")])
    return None


def newest_kafka_python():
    python = ROOT / "build/clients/kafka-python/bin/python"
    return Program("kafka-python", [str(python)]) if python.exists() else None


def kafkajs():
    os.environ["NODE_PATH"] = str(ROOT / "build/clients/node_modules")
    found = succeeds(["node", "-e", "require('kafkajs')"])
    return Program("kafkajs", ["node", str(HERE / "kafkajs_client.js")]) if found else None


def librdkafka():
    """The path of rdkafka_producer."""
    program = BUILD / "tests/clients/rdkafka_producer"
    return str(program) if program.exists() else None


class SteadyProducer:
    """The idempotent librdkafka producer, in the background."""

    def __init__(self, program, brokers, topic, partitions, messages, per_second, size=0):
        self.acked = 0
        self.summary = ""
        self.process = subprocess.Popen(
            [program, brokers, topic, str(partitions), str(messages), str(per_second), str(size)],
            stdout=subprocess.PIPE, text=True)
        self.reader = threading.Thread(target=self.read)
        self.reader.start()

    def read(self):
        for line in self.process.stdout:
            if line.startswith("acked "):
                self.acked = int(line.split()[1])
            else:
                self.summary = line

    def end(self):
        """Waits for the last acknowledgement, and returns the exit code."""
        code = self.process.wait(2 * PATIENCE)
        self.reader.join()
        self.process.stdout.close()
        return code
