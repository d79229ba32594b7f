"""Where the tests find the sources and the built programs, and how they treat a missing tool.

ctest sets the variables BROKERSIM_BUILD, BROKERSIM and BROKERD. The default is the release preset.
"""

import os
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]


def path_in(variable, default):
    """Also exports the default, for tests that read the variable themselves."""
    return os.path.abspath(os.environ.setdefault(variable, str(default)))


BUILD = Path(path_in("BROKERSIM_BUILD", ROOT / "build/release"))
BROKERSIM = path_in("BROKERSIM", BUILD / "sim/brokersim")
BROKERD = path_in("BROKERD", BUILD / "broker_core/posix/brokerd")
MUTANTS = Path(BROKERSIM).with_name("mutants")


def missing(tool):
    """Skips the running test. Fails it in CI, where every tool must be installed."""
    import pytest  # the benchmarks use this module without it

    reason = f"{tool} is not installed; ./dev test --all installs it"
    if os.environ.get("CI"):
        pytest.fail(reason)
    pytest.skip(reason)
