"""Brokers on loopback for the tests with real clients."""

import contextlib
import math
import os
import pathlib
import random
import shutil
import signal
import socket
import subprocess
import tempfile
import threading
import time

from wire import crc32c

PATIENCE = 60  # seconds; only a failing test waits that long
RESERVATIONS = []


def free_port():
    """A port that only a server of this test gets: it stays bound until the process ends."""
    reservation = socket.socket()
    reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    reservation.bind(("127.0.0.1", 0))
    RESERVATIONS.append(reservation)
    return reservation.getsockname()[1]


def wait_for(what, condition, patience=PATIENCE):
    """Waits until condition() is true, and returns its value."""
    until = time.monotonic() + patience
    while time.monotonic() < until:
        found = condition()
        if found:
            return found
        time.sleep(0.02)
    raise AssertionError(f"{what}: not within {patience} s")


def of_entries(folder, read):
    """read(path) for each entry of a folder, except those that a broker removes meanwhile."""
    found = []
    for name in os.listdir(folder):
        with contextlib.suppress(FileNotFoundError):
            found.append(read(pathlib.Path(folder, name)))
    return found


class Cluster:
    """Some brokers in a folder that is removed with them."""

    # A start reads the last file of each partition, and there are many starts.
    SMALL_FILES = ("--segment-bytes", "4MiB")

    def __init__(self, brokerd, brokers=3, flags=("--topic", "orders:3"), files=SMALL_FILES):
        self.brokerd = brokerd
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="brokerd-clients-"))
        self.addresses = [f"127.0.0.1:{free_port()}" for _ in range(brokers)]
        self.flags = [*flags, *(() if "--segment-bytes" in flags else files)]
        self.processes = {}
        self.launcher = []  # the words in front of each broker's command

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for process in self.processes.values():
            process.kill()
            process.wait()
        shutil.rmtree(self.folder)

    @property
    def brokers(self):
        return ",".join(self.addresses)

    def command(self, broker, *more):
        words = [*self.launcher, self.brokerd, "--id", str(broker),
                 "--data", str(self.folder / str(broker))]
        for address in self.addresses:
            words += ["--broker", address]
        return [*words, *self.flags, *more]

    def start(self, broker, *more):
        with open(self.folder / f"{broker}.log", "ab") as log:
            self.processes[broker] = subprocess.Popen(self.command(broker, *more), stderr=log,
                                                      stdout=subprocess.DEVNULL)

    def form(self):
        """Starts a new cluster, and returns once it accepts clients."""
        for broker in range(1, len(self.addresses) + 1):
            self.start(broker, "--new-cluster")
        for broker in range(1, len(self.addresses) + 1):
            self.hear(broker, "accepts clients")
        return self

    def end(self, broker, number=signal.SIGTERM):
        process = self.processes.pop(broker)
        process.send_signal(number)
        return process.wait(PATIENCE)

    def reboot(self, broker):
        """Makes the files of a broker that is down look as if its machine had restarted."""
        marks = list((self.folder / str(broker)).glob("p*.read"))
        assert marks, "the log has no index yet"
        for mark in marks:  # its last fields: the start of the machine, and a checksum
            content = mark.read_bytes()[:-12] + random.randbytes(8)
            mark.write_bytes(content + crc32c(content).to_bytes(4, "little"))

    def said(self, broker):
        return (self.folder / f"{broker}.log").read_text()

    def hear(self, broker, words, times=1):
        """Waits until a broker has written these words that many times."""
        def has_said():
            process = self.processes.get(broker)
            has_ended = process and process.poll() is not None  # first: the words may be its last
            found = self.said(broker).count(words) >= times
            if has_ended and not found:
                raise AssertionError(f"n{broker} ended:\n{self.said(broker)}")
            return found

        wait_for(f"n{broker} says '{words}'", has_said)

    def data_bytes(self, broker):
        """What its data directory takes, without the reserve, which depends on the free space."""
        return sum(of_entries(self.folder / str(broker), lambda path:
                              0 if path.name == "reserve" else path.stat().st_blocks * 512))

    def open_files(self, broker):
        """Names of the files that its process holds open, with a mark if they were removed."""
        return of_entries(f"/proc/{self.processes[broker].pid}/fd", os.readlink)


class Forwarder:
    """A proxy: a client that connects to one port reaches another.

    Once clients have sent `mute_after` bytes, those that are connected get no more answers.
    """

    def __init__(self, port, target, mute_after=math.inf):
        self.until_mute = mute_after
        self.connections = 0
        self.sockets = []
        self.mute = []  # clients that get no more answers
        self.lost = 0   # bytes of their answers
        self.target = target
        self.listener = socket.create_server(("127.0.0.1", port))

    def __enter__(self):
        threading.Thread(target=self.accept, daemon=True).start()
        return self

    def __exit__(self, *_):
        self.listener.shutdown(socket.SHUT_RDWR)
        for each in [self.listener, *self.sockets]:
            each.close()

    def cut(self):
        """Ends the connections that lose answers, so that their clients connect again."""
        for near in self.mute:
            with contextlib.suppress(OSError):  # the client has closed it
                near.shutdown(socket.SHUT_RDWR)

    def accept(self):
        while True:
            try:
                near, _ = self.listener.accept()
            except OSError:
                return
            self.connections += 1
            far = socket.create_connection(("127.0.0.1", self.target))
            self.sockets += [near, far]
            for source, sink in ((near, far), (far, near)):
                threading.Thread(target=self.copy, args=(source, sink), daemon=True).start()

    def copy(self, source, sink):
        try:
            while chunk := source.recv(65536):
                clients = self.sockets[::2]
                if source in clients and not self.mute:
                    self.until_mute -= len(chunk)
                    if self.until_mute <= 0:
                        self.mute = clients
                if sink in self.mute:
                    self.lost += len(chunk)
                else:
                    sink.sendall(chunk)
            sink.shutdown(socket.SHUT_WR)
        except OSError:
            pass  # the other direction ended first
