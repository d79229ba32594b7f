"""Compares the CPU time of builds, also on a machine whose speed changes.

  paired.py BROKERSIM BROKERSIM .. -- ARGUMENT ..

The programs run at once on one core and take turns on it, so other work slows them alike. Prints a
JSON line for each; the ratio is to the first one.
"""

import json
import os
import subprocess
import sys


def main(words):
    split = words.index("--") if "--" in words else 0
    programs, arguments = words[:split], words[split + 1:]
    if len(programs) < 2 or not all(os.access(program, os.X_OK) for program in programs):
        sys.exit(__doc__)
    os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})
    children = [subprocess.Popen([program, *arguments], stdout=subprocess.DEVNULL)
                for program in programs]
    ends = [os.wait4(child.pid, 0) for child in children]
    if any(status != 0 for _, status, _ in ends):
        sys.exit("paired: a program failed")
    seconds = [usage.ru_utime + usage.ru_stime for _, _, usage in ends]
    for program, took in zip(programs, seconds):
        print(json.dumps({"program": program, "cpu_seconds": round(took, 2),
                          "ratio": round(took / seconds[0], 3)}))


if __name__ == "__main__":
    main(sys.argv[1:])
