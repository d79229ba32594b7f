"""brokersim-run, which `./dev run` builds first, is the command `run` of brokersim."""

import json
import pathlib
import subprocess

from environment import BROKERSIM, ROOT

RUN_ONLY = pathlib.Path(BROKERSIM).with_name("brokersim-run")


def played(program, scenario, out):
    done = subprocess.run([program, "run", scenario, "--seed", "1", "--json", "--out", out],
                          cwd=ROOT, capture_output=True, text=True, timeout=600, check=False)
    seed = json.loads(done.stdout.splitlines()[0])
    return done.returncode, seed["verdict"], seed["trace_hash"]


def test_it_plays_the_same_runs(tmp_path):
    for scenario, verdict in (("quick-swarm", "pass"), ("incident-a-inline-wal-skipped", "fail"),
                              ("sqlite-swarm", "pass")):
        first = played(RUN_ONLY, scenario, tmp_path / "first")
        assert first == played(BROKERSIM, scenario, tmp_path / "whole") and first[1] == verdict
