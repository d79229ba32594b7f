"""The frames with which the drill `frames` compares the broker's layouts."""

import subprocess

import pytest

from environment import ROOT
from programs import newest_kafka_python


def test_kafka_python_writes_the_stored_frames():
    if not (python := newest_kafka_python()):
        pytest.skip("`./dev test --all` installs the newest kafka-python if it has micromamba")
    written = subprocess.run([*python.words, ROOT / "tests/clients/foreign_frames.py"],
                             stdout=subprocess.PIPE, text=True, check=True).stdout
    assert written == (ROOT / "sim/drills/foreign_frames.inc").read_text()
