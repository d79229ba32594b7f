"""What the packaging tests share: paths, and commands in a clean environment."""

import contextlib
import fcntl
import os
import re
import subprocess

from environment import BUILD

INCIDENT, BUG = "incident-a-inline-wal-skipped", "write-skipped-promise-kept"


def cached(name):
    """A variable of the tested build's CMake cache."""
    return re.search(rf"^{name}:\w+=(.*)", (BUILD / "CMakeCache.txt").read_text(), re.MULTILINE)[1]


def call(*words, cwd, **variables):
    environment = {name: value for name, value in os.environ.items()
                   if not name.startswith("BROKERSIM_")}
    return subprocess.run([str(word) for word in words], cwd=cwd, capture_output=True, text=True,
                          timeout=900, stdin=subprocess.DEVNULL, check=False,
                          env=environment | {"NO_COLOR": "1"} | variables)


def must(*words, cwd, code=0, **variables):
    """Like call(), and the command must exit with `code`."""
    done = call(*words, cwd=cwd, **variables)
    assert done.returncode == code, f"{words}: exit {done.returncode}\n{done.stdout}{done.stderr}"
    return done


def cmake(*words, cwd, **more):
    return must(cached("CMAKE_COMMAND"), *words, cwd=cwd, **more)


@contextlib.contextmanager
def build_folder_lock():
    """Cases run side by side, and one of them removes files that the others install."""
    with open(BUILD / "tests/packaging/installing.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def install(prefix, *more):
    with build_folder_lock():
        cmake("--install", BUILD, "--prefix", prefix, *more, cwd=prefix.parent)
    return prefix


def pack(generator, folder):
    """Runs cpack, and returns the package."""
    with build_folder_lock():
        must(cached("CMAKE_CPACK_COMMAND"), "--config", BUILD / "CPackConfig.cmake",
             "-G", generator, "-B", folder / "packages", cwd=folder)
    package, = (folder / "packages").glob("brokersim*")
    return package
