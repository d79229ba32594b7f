"""What brokerd costs on this machine, with real processes on loopback.

  brokerd_figures.py gaps BROKERD PRODUCER               longest wait of a client while brokers end
  brokerd_figures.py start BROKERD PRODUCER [GB [BATCH]] time and memory until one broker serves a
                                                         long log; BATCH: messages in each batch
  brokerd_figures.py throughput BROKERD PRODUCER         messages per second and processor time
  brokerd_figures.py compare BROKERD PRODUCER OTHER      the same, relative to another brokerd
  brokerd_figures.py latency BROKERD PRODUCER            time of one message without others, beside
                                                         that of a write and a sync

PRODUCER is the program rdkafka_producer of tests/clients. It needs kcat, and for each figure some
minutes. Wall times depend on the other work of the machine, processor times hardly do.
"""

import contextlib
import os
import pathlib
import re
import signal
import statistics
import subprocess
import sys
import time

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / name) for name in ("clients", "")]

import programs  # noqa: E402
from cluster import Cluster, wait_for  # noqa: E402

KCAT = programs.Kcat()
MIB = 1 << 20
# Brokers, messages, and the bytes of each.
FLOODS = ((1, 3_000_000, 100), (1, 500_000, 1000), (3, 2_000_000, 100), (3, 300_000, 1000))


def all_in_sync(cluster):
    """Whether every broker says so of every partition."""
    ids = list(range(1, len(cluster.addresses) + 1))
    return all(sorted(in_sync) == ids for address in cluster.addresses
               for _, _, in_sync in KCAT.partitions(address, "orders").values())


def restart(cluster, broker, number):
    said = cluster.said(broker).count("accepts clients")
    cluster.end(broker, number)
    cluster.start(broker)
    cluster.hear(broker, "accepts clients", said + 1)
    wait_for("all replicas in sync", lambda: all_in_sync(cluster))


def gap(brokerd, producer, events):
    """The longest time without an acknowledgement of any partition, in milliseconds."""
    with Cluster(brokerd, 3, ("--topic", "orders:3"), files=()) as cluster:
        cluster.form()
        wait_for("all replicas in sync", lambda: all_in_sync(cluster))
        steady = programs.SteadyProducer(producer, cluster.brokers, "orders", 3, 30_000, 1000)
        wait_for("3000 messages", lambda: steady.acked >= 3000)
        events(cluster)
        if steady.end() != 0:
            raise AssertionError(steady.summary)
        return int(re.search(r"gap_ms (\d+)", steady.summary)[1])


def leader(cluster):
    """The broker whose end is felt: it leads the first partition."""
    return KCAT.partitions(cluster.brokers, "orders")[0][0]


def gaps(brokerd, producer, rounds="5"):
    def rolling(cluster):
        for broker in (1, 2, 3):
            restart(cluster, broker, signal.SIGTERM)

    for name, events in (("kill -9 of a leader",
                          lambda cluster: cluster.end(leader(cluster), signal.SIGKILL)),
                         ("SIGTERM to a leader", lambda cluster: cluster.end(leader(cluster))),
                         ("rolling restart", rolling)):
        found = [gap(brokerd, producer, events) for _ in range(int(rounds))]
        print(f"{name}: longest gap {statistics.median(found)} ms in the median, "
              f"{max(found)} ms at worst", flush=True)


def processor_seconds(cluster):
    total = 0
    for process in cluster.processes.values():
        fields = pathlib.Path(f"/proc/{process.pid}/stat").read_text().rsplit(")", 1)[1].split()
        total += int(fields[11]) + int(fields[12])
    return total / os.sysconf("SC_CLK_TCK")


def memory_mib(cluster):
    status = pathlib.Path(f"/proc/{cluster.processes[1].pid}/status").read_text()
    return int(re.search(r"VmHWM:\s+(\d+) kB", status)[1]) // 1024


def forget_cached(folder):
    for entry in os.scandir(folder):
        file = os.open(entry.path, os.O_RDONLY)
        os.fsync(file)
        os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)
        os.close(file)


def start(brokerd, producer, gigabytes="10", batch="10000"):
    size = 1000
    with Cluster(brokerd, 1, ("--topic", "orders:1"), files=()) as cluster:
        cluster.form()
        subprocess.run([producer, cluster.brokers, "orders", "1",
                        str(int(float(gigabytes) * 1e9 / size)), "0", str(size),
                        f"batch.num.messages={batch}", "enable.idempotence=true",
                        "message.timeout.ms=0"], stdout=subprocess.DEVNULL, check=True)
        for number, state in ((signal.SIGTERM, "warm"), (signal.SIGTERM, "not in the page cache"),
                              (signal.SIGTERM, "and a reboot"), (signal.SIGKILL, "warm"),
                              (signal.SIGKILL, "not in the page cache")):
            KCAT.produce(cluster.brokers, "orders", 0, 1000)
            cluster.end(1, number)
            if state == "and a reboot":
                cluster.reboot(1)
            if state != "warm":
                forget_cached(cluster.folder / "1")
            said = cluster.said(1).count("accepts clients")
            begun = time.monotonic()
            cluster.start(1)
            cluster.hear(1, "accepts clients", said + 1)
            print(f"after {number.name}, {state}: serves after {time.monotonic() - begun:.1f} s, "
                  f"{memory_mib(cluster)} MiB, {processor_seconds(cluster):.1f} s of processor "
                  "time", flush=True)


def has_leaders(cluster):
    """Whether one of the brokers names them all. A younger one may not answer yet."""
    try:
        found = KCAT.partitions(cluster.brokers, "orders").values()
    except AssertionError:
        return False
    return len(found) == 3 and all(leader > 0 for leader, _, _ in found)


@contextlib.contextmanager
def led_cluster(brokerd, brokers):
    with Cluster(brokerd, brokers, ("--topic", "orders:3"), files=()) as cluster:
        for broker in range(1, brokers + 1):
            cluster.start(broker, "--new-cluster")
        wait_for("all leaders", lambda: has_leaders(cluster))
        yield cluster


def flood(cluster, producer, messages, size):
    """Messages per second, and microseconds of processor time that the brokers need for each."""
    before = processor_seconds(cluster)
    begun = time.monotonic()
    subprocess.run([producer, cluster.brokers, "orders", "3", str(messages), "0", str(size)],
                   stdout=subprocess.DEVNULL, check=True)
    return (messages / (time.monotonic() - begun),
            (processor_seconds(cluster) - before) / messages * 1e6)


def throughput(brokerd, producer):
    for brokers, messages, size in FLOODS:
        rows = []
        for _ in range(5):
            with led_cluster(brokerd, brokers) as cluster:
                rows.append(flood(cluster, producer, messages, size))
        rate, cost = map(statistics.median, zip(*rows))
        print(f"{brokers} brokers, {size} bytes: {rate:,.0f} messages/s, {cost:.2f} us each",
              flush=True)


def compare(brokerd, producer, other):
    """A shared machine's speed changes within seconds. So both clusters stay up, and take turns
    with short floods."""
    for brokers, messages, size in FLOODS:
        ratios = []
        for _ in range(4):
            with led_cluster(brokerd, brokers) as own, led_cluster(other, brokers) as theirs:
                for order in [(own, theirs), (theirs, own)] * 6:
                    found = {each: flood(each, producer, messages // 3, size) for each in order}
                    ratios.append([a / b for a, b in zip(found[own], found[theirs])])
        rate, cost = map(statistics.median, zip(*ratios))
        print(f"{brokers} brokers, {size} bytes: {rate:.2f} of the other one's rate, {cost:.2f} of "
              "its processor time", flush=True)


def sync_times(folder, hundreds=2):
    """Of a write into allocated space and its sync, as a log makes them: means of a hundred."""
    path = folder / "plain"
    file = os.open(path, os.O_RDWR | os.O_CREAT)
    os.posix_fallocate(file, 0, MIB)
    os.fsync(file)
    times = []
    for hundred in range(hundreds):
        begun = time.monotonic()
        for i in range(100 * hundred, 100 * hundred + 100):
            os.pwrite(file, bytes(250), 4096 + i * 250)
            os.fdatasync(file)
        times.append((time.monotonic() - begun) / 100)
    os.close(file)
    path.unlink()
    return times


def answer_times(producer, brokers, hundreds=5):
    """The same of single messages, each sent when the one before was acknowledged (acks=all)."""
    command = [producer, brokers, "orders", "1", str(hundreds * 100 + 100), "0", "100",
               "max.in.flight.requests.per.connection=1", "batch.num.messages=1", "linger.ms=0"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as client:
        acked = [time.monotonic() for line in client.stdout if line.startswith("acked")]
    return [(after - before) / 100 for before, after in zip(acked[:hundreds], acked[1:])]


def latency(brokerd, producer, rounds="10"):
    for brokers in (1, 3):
        with Cluster(brokerd, brokers, ("--topic", "orders:1"), files=()) as cluster:
            cluster.form()
            wait_for("all replicas in sync", lambda: all_in_sync(cluster))
            plain, answered = [], []
            for _ in range(int(rounds)):
                plain += sync_times(cluster.folder)
                answered += answer_times(producer, cluster.brokers)
            one, sync = (1e3 * statistics.median(times) for times in (answered, plain))
            print(f"{brokers} brokers: one message takes {one:.2f} ms in the median, "
                  f"a write and its sync {sync:.2f} ms", flush=True)


if __name__ == "__main__":
    FIGURES = {"gaps": gaps, "start": start, "throughput": throughput, "compare": compare,
               "latency": latency}
    if len(sys.argv) < 4 or sys.argv[1] not in FIGURES:
        sys.exit(__doc__)
    FIGURES[sys.argv[1]](*sys.argv[2:])
