"""Times `shrink` on the first standard seed that fails with each of some planted bugs.

  shrinking.py BROKERSIM BUG ..

Prints a JSON line with the wall time for 1,000 tries: of all bugs together, and of the slowest.
"""

import json
import pathlib
import subprocess
import sys
import tempfile

TOP = pathlib.Path(__file__).resolve().parents[2]
SEEDS = 12
TARGET_SECONDS = 5


def lines_of(*command):
    ended = subprocess.run([*map(str, command), "--json"], cwd=TOP, capture_output=True, text=True)
    if ended.returncode not in (0, 1):
        sys.exit(ended.stderr)
    return [json.loads(line) for line in ended.stdout.splitlines()]


def shrunk(brokersim, bug):
    with tempfile.TemporaryDirectory() as folder:
        path = pathlib.Path(folder, "planted.json")
        path.write_text(json.dumps({
            "format": 1, "name": "planted", "why": "Measures how fast a failure shrinks.",
            "extends": "standard", "plant": [bug],
            "expect": {"holds": None, "violates": "safety"}}))
        for line in lines_of(brokersim, "run", path, "--seeds", SEEDS, "--out", folder):
            if line["type"] == "seed" and line["verdict"] == "fail":
                return lines_of(brokersim, "shrink", path, "--seed", line["seed"],
                                "--out", path.with_name("shrunk.json"))[-1]
    sys.exit(f"none of {SEEDS} standard seeds fails with {bug}")


def main(brokersim, *bugs):
    results = [shrunk(brokersim, bug) for bug in bugs]
    tries, wall_ms = (sum(result[key] for result in results) for key in ("tries", "wall_ms"))
    print(json.dumps({
        "name": "shrink", "tries": tries, "seconds_per_1000": round(wall_ms / tries, 1),
        "of_the_slowest": round(max(each["wall_ms"] / each["tries"] for each in results), 1),
        "target": TARGET_SECONDS}))


if __name__ == "__main__":
    main(*sys.argv[1:])
