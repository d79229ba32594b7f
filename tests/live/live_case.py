"""What the tests of `brokersim live` share: their arguments, a scenario, and the call."""

import json
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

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
