"""What the tests of `brokersim live` share: their arguments, a scenario, and the call."""

import json
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / "clients"))
from cluster import Cluster  # noqa: E402

BROKERSIM, BROKERD, MOCK, SLOW_CONNECT = sys.argv[1:5]
TOP = pathlib.Path(__file__).parent.parent.parent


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


class Live(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="brokersim-live-"))
        self.addCleanup(shutil.rmtree, self.folder)

    def words(self, what, *more):
        if isinstance(what, dict):
            path = self.folder / "live.json"
            path.write_text(json.dumps(what))
            what = str(path)
        return [BROKERSIM, "live", what, "--out", str(self.folder / "out"), *more]

    def live(self, what, *more, code=0, env=None):
        ended = subprocess.run(self.words(what, *more), cwd=TOP, capture_output=True, text=True,
                               timeout=170, check=False, env=env)
        self.assertEqual(ended.returncode, code, ended.stdout + ended.stderr)
        return ended.stdout + ended.stderr

    def kept(self, name):
        return next(self.folder.glob(f"out/*/round-1/{name}")).read_text()

    def time_of(self, words):
        return next(float(line.split()[0]) for line in self.kept("timeline.txt").splitlines()
                    if words in line)

    def hand_made(self, *flags, before_stop="true", **replaced):
        """Starts brokers as a user would, and returns the options that hand them to `live`.

        The start command leaves its broker in the background, with the output of its shell.
        """
        cluster = Cluster(BROKERD, flags=("--topic", "orders:2:3", *flags))
        self.addCleanup(cluster.__exit__)
        cluster.form()
        lines = []
        for broker, process in cluster.processes.items():
            (self.folder / f"{broker}.pid").write_text(str(process.pid))
            lines.append(f"if [ $1 = {broker} ]; then {' '.join(cluster.command(broker))} & fi")
        start = self.folder / "start.sh"
        start.write_text("\n".join([*lines, f"echo $! > {self.folder}/$1.pid"]) + "\n")
        pid = f"$(cat {self.folder}/{{node}}.pid)"
        for node in cluster.processes:
            self.addCleanup(subprocess.run, ["sh", "-c", f"kill -9 {pid}".format(node=node)],
                            check=False)
        ended = f"while grep -qs '^State:.[^Z]' /proc/{pid}/status; do sleep 0.05; done"
        commands = {"kill": f"kill -9 {pid}; {ended}", "start": f"sh {start} {{node}}",
                    "stop": f"{before_stop}; kill {pid}; {ended}",
                    "pause": f"kill -STOP {pid}", "resume": f"kill -CONT {pid}", **replaced}
        return ["--cluster", cluster.brokers, "--topic", "orders",
                *(word for pair in commands.items() for word in ("--on", "=".join(pair)))]
