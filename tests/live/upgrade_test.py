"""brokersim live with two versions of brokerd: that of this build, and that of the last release."""

import fcntl
import subprocess

import pytest

from environment import BROKERSIM, BUILD, ROOT
from live_case import Live, fault, scenario

RELEASE = "e0b8235e"
UPGRADE = str(ROOT / "tests/live/upgrade.json")
ROLLING = str(ROOT / "tests/live/rolling-upgrade.json")


@pytest.fixture(name="previous")
def build_previous_brokerd():
    """Builds the release from git, once for each build folder."""
    if subprocess.run(["git", "cat-file", "-e", f"{RELEASE}^{{commit}}"], cwd=ROOT,
                      capture_output=True, check=False).returncode != 0:
        pytest.skip(f"this clone lacks the commit {RELEASE}; `git fetch --unshallow` gets it")
    folder = BUILD / "tests/live" / RELEASE
    folder.mkdir(exist_ok=True)
    with (folder / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # the tests run side by side
        if not (folder / "CMakeLists.txt").exists():
            sources = subprocess.check_output(["git", "archive", RELEASE], cwd=ROOT)
            subprocess.run(["tar", "-x"], input=sources, cwd=folder, check=True)
        for words in (["-B", "build", "-G", "Ninja", "-DBROKERSIM_TESTS=OFF"],
                      ["--build", "build", "--target", "brokerd", "-j", "2"]):
            subprocess.run(["cmake", *words], cwd=folder, check=True)
    return str(next(path for path in (folder / "build").rglob("brokerd") if path.is_file()))


class TestVersions(Live):
    def test_upgrade(self, previous):
        self.live(UPGRADE, "--previous-brokerd", previous, "--keep")
        for broker in (1, 2, 3):
            assert self.kept(f"n{broker}.log").count("has migrated") == 1

    def test_rolling_upgrade_with_kills(self, previous):
        self.live(ROLLING, "--previous-brokerd", previous, "--keep")
        assert "stop all brokers, and then start all" in self.kept("n1.log")

    def test_the_release_refuses_a_migrated_directory(self, previous):
        back = fault("back", "shutdown", target="n1", args={"version": "previous"},
                     **{"for": "200ms"})
        told = self.live(scenario(faults={"script": [back]}), "--previous-brokerd", previous,
                         code=1)
        assert "n1 ended by itself" in told and "did not start" in told

    def test_the_previous_version_must_be_named(self):
        assert "name it with --previous-brokerd" in self.live(UPGRADE, code=2)

    def test_a_simulation_of_it_is_void(self):
        done = subprocess.run([BROKERSIM, "run", UPGRADE, "--seeds", "1", "--out", self.folder],
                              capture_output=True, text=True, check=False)
        assert done.returncode == 6 and "only the current broker" in done.stderr
