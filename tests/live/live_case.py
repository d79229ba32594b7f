"""The base of the tests of `brokersim live`: a scenario, the call, and a hand-made cluster."""

import json
import subprocess

import pytest

from cluster import Cluster, free_port
from environment import BROKERD, BROKERSIM, BUILD, ROOT
from lying_proxy import LyingProxy

MOCK = str(BUILD / "tests/live/mock_cluster")
SLOW_CONNECT = str(BUILD / "tests/live/libslow_connect.so")


def scenario(**parts):
    """A scenario with three brokers and a short workload, and with these parts.

    A run adds one message per partition, to see whether the cluster has settled.
    """
    whole = {
        "format": 1, "name": "live", "why": "A test.",
        "cluster": {"brokers": 3, "topics": [{"name": "orders", "partitions": 2,
                                              "replication_factor": 3}]},
        "workload": {"messages": 200, "rate": "100/s"},
        "run": {"virtual_time": "20s"},
        "expect": {"holds": ["safety"]},
    }
    whole.update(parts)
    return whole


def fault(name, kind, **more):
    return {"id": name, "at": "300ms", "do": kind, **more}


class Live:
    @pytest.fixture(autouse=True)
    def set_up(self, tmp_path, cleanup):
        self.folder, self.cleanup = tmp_path, cleanup

    def words(self, what, *more):
        if isinstance(what, dict):
            path = self.folder / "live.json"
            path.write_text(json.dumps(what))
            what = str(path)
        return [BROKERSIM, "live", what, "--out", str(self.folder / "out"), *more]

    def live(self, what, *more, code=0, env=None):
        ended = subprocess.run(self.words(what, *more), cwd=ROOT, capture_output=True, text=True,
                               timeout=170, check=False, env=env)
        assert ended.returncode == code, ended.stdout + ended.stderr
        return ended.stdout + ended.stderr

    def kept(self, name):
        return next(self.folder.glob(f"out/*/round-1/{name}")).read_text()

    def time_of(self, words):
        return next(float(line.split()[0]) for line in self.kept("timeline.txt").splitlines()
                    if words in line)

    def behind(self, relay, *flags, topic="orders:2", **options):
        """Starts one broker behind a LyingProxy, and returns the options that name it."""
        self.cluster = cluster = self.cleanup.enter_context(
            Cluster(BROKERD, 1, ("--topic", topic, *flags)))
        front = free_port()
        cluster.flags += ["--advertise", f"127.0.0.1:{front}"]
        proxy = LyingProxy(front, int(cluster.addresses[0].split(":")[1]), relay=relay, **options)
        self.cleanup.callback(proxy.close)
        cluster.form()
        return ["--cluster", f"127.0.0.1:{front}", "--topic", "orders"]

    def hand_made(self, *flags, before_stop="true", **replaced):
        """Starts brokers as a user would, and returns the options that hand them to `live`.

        The start command leaves its broker in the background, with the output of its shell.
        """
        cluster = self.cleanup.enter_context(Cluster(BROKERD,
                                                     flags=("--topic", "orders:2:3", *flags)))
        cluster.form()
        lines = []
        for broker, process in cluster.processes.items():
            (self.folder / f"{broker}.pid").write_text(str(process.pid))
            lines.append(f"if [ $1 = {broker} ]; then {' '.join(cluster.command(broker))} & fi")
        start = self.folder / "start.sh"
        start.write_text("\n".join([*lines, f"echo $! > {self.folder}/$1.pid"]) + "\n")
        pid = f"$(cat {self.folder}/{{node}}.pid)"
        for node in cluster.processes:
            self.cleanup.callback(subprocess.run, ["sh", "-c", f"kill -9 {pid}".format(node=node)],
                                  check=False)
        ended = f"while grep -qs '^State:.[^Z]' /proc/{pid}/status; do sleep 0.05; done"
        commands = {"kill": f"kill -9 {pid}; {ended}", "start": f"sh {start} {{node}}",
                    "stop": f"{before_stop}; kill {pid}; {ended}",
                    "pause": f"kill -STOP {pid}", "resume": f"kill -CONT {pid}", **replaced}
        return ["--cluster", cluster.brokers, "--topic", "orders",
                *(word for pair in commands.items() for word in ("--on", "=".join(pair)))]
