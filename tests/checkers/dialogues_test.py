"""Each planted bug of the tier `dialogue` fails the dialogue test that its patch names."""

import os
import re
import subprocess

import pytest

from environment import BUILD, ROOT

PATCHES = [path for path in sorted((ROOT / "faults/mutants").glob("*.patch"))
           if "\n# tier: dialogue\n" in path.read_text()]


def dialogues_with(bug):
    return subprocess.run([BUILD / "tests/checkers/planted-dialogues", "[raft]"], cwd=ROOT,
                          env={**os.environ, "BROKERSIM_DEFECT": bug},
                          capture_output=True, text=True, timeout=300, check=False)


def test_all_pass_without_a_bug():
    assert dialogues_with("").returncode == 0


@pytest.mark.parametrize("patch", PATCHES, ids=lambda path: path.stem)
def test_named_dialogue_fails(patch):
    dialogue = re.search(r"^# detectors: (\S+\.txt)$", patch.read_text(), re.MULTILINE).group(1)
    result = dialogues_with(patch.stem)
    assert result.returncode != 0 and f"{dialogue}:" in result.stdout, result.stdout[-2000:]
