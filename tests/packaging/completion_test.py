"""The installed completions, in the shells that they are for."""

import os
import shlex
import shutil

import pytest

from environment import missing
from installing import install, must

# What a shell offers for the last word of a line; the file base-three-notes.json is in the folder.
CASES = {
    "scenario pre": {"preview"},
    "wor": set(),  # a hidden command
    "run --net h": {"history"},
    "run base-three-": {"base-three-brokers", "base-three-notes.json"},
    "run --seeds 5 quick-sw": {"quick-swarm"},
    "replay my-f": {"my-first"},
    "scenario show quick-sw": {"quick-swarm"},
    "scenario new other --from base-three-b": {"base-three-brokers"},
    "run --seeds quick-sw": set(),
    "check quick-sw": set()}

# zsh completes only in its line editor, so it runs on a terminal of its own, and lists the matches.
ZSH = r"""
zmodload zsh/zpty
zpty shell zsh -f
zpty -w shell "fpath=(${(q)1} \$fpath); autoload -U compinit; compinit -u -D; bindkey -e"
zpty -w shell 'compadd() { local -a all; builtin compadd -O all "$@"; print -l $all >> offers }'
zpty -w shell "$2"$'\t\x01exit; '
while zpty -r shell; do :; done >/dev/null
cat offers 2>/dev/null
rm -f offers
"""


def command_for(shell, share, line):
    if shell == "bash":
        script = shlex.quote(f"{share}/bash-completion/completions/brokersim")
        return ["bash", "-c", f"source {script}; COMP_WORDS=({line}) "
                f"COMP_CWORD={line.count(' ')}; _brokersim; printf '%s\\n' ${{COMPREPLY[@]}}"]
    if shell == "zsh":
        return ["zsh", "-fc", ZSH, "zsh", share / "zsh/vendor-completions", line]
    script = shlex.quote(f"{share}/fish/vendor_completions.d/brokersim.fish")
    return ["fish", "--no-config", "-c", f"source {script}; complete -C '{line}'"]


@pytest.mark.parametrize("shell", ["bash", "zsh", "fish"])
def test_completion(tmp_path, shell):
    if shutil.which(shell) is None:
        missing(shell)
    prefix = install(tmp_path / "prefix")
    there = tmp_path / "there"
    there.mkdir()
    must(prefix / "bin/brokersim", "scenario", "new", "my-first", cwd=there)
    (there / "base-three-notes.json").touch()
    offered = {}
    for line in CASES:
        done = must(*command_for(shell, prefix / "share", f"brokersim {line}"), cwd=there,
                    PATH=f"{prefix}/bin:{os.environ['PATH']}", HOME=str(tmp_path), TERM="dumb")
        # If no word begins so, fish adds those whose description has the letters.
        begins = line.split()[-1] if shell == "fish" else ""
        offered[line] = {offer.split("\t")[0] for offer in done.stdout.splitlines()
                         if offer and offer.startswith(begins)}
    assert offered == CASES
