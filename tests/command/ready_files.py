"""The ready files of campaigns: plays their shell parts as each system would, only shorter.

usage: ready_files.py BROKERSIM SOURCE_DIR [TEST...]
"""

import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

from support import EXE, ROOT, SMALL, WORK, expect, main, summary

try:
    import yaml
except ImportError:
    print("skipped: Python has no yaml (python3-yaml)")
    sys.exit(1 if "CI" in os.environ else 77)

READY = Path(ROOT, "sim/campaign/ready")
TREE = WORK / "tree"  # stands for a checkout
# Budgets become a second. Nights, which have many parts, play small scenarios, since a worker ends
# its chunk of seeds whatever the budget.
SHORT = f"""#!/bin/sh
for word; do
    shift
    case $word in
        [1-9]h) set -- "$@" 1s "{SMALL[0]}" ;;
        [1-9]m) set -- "$@" 1s ;;
        *) set -- "$@" "$word" ;;
    esac
done
"""


def program(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


def make_tree():
    if not (TREE / "dev").exists():
        program(TREE / "dev", SHORT + f'shift\nexec "{EXE}" "$@"\n')
        program(TREE / "bin/brokersim", SHORT + f'exec "{EXE}" "$@"\n')
        (TREE / "scenarios").symlink_to(Path(ROOT, "scenarios"))


def shell(script, **variables):
    make_tree()
    environment = {name: value for name, value in os.environ.items()
                   if not name.startswith(("CI", "GITHUB_", "SLURM_", "BROKERSIM_"))}
    # Planted bugs need a build folder.
    environment |= {"HOME": str(WORK), "BROKERSIM_NO_CANARIES": "true", "BROKERSIM_JOBS": "1",
                    "PATH": f"{TREE}/bin:{os.environ['PATH']}", **variables}
    return subprocess.run(["sh", "-ec", script], cwd=TREE, env=environment, capture_output=True,
                          text=True, timeout=200, check=False)


def play_steps(steps, contexts):
    """The commands of a job on GitHub, without those that install packages."""
    def filled(text):
        return re.sub(r"\$\{\{ *([\w.]+) *\}\}", lambda found: contexts[found.group(1)], str(text))

    for step in steps:
        if not step.get("run", "apt-get").startswith("apt-get"):
            done = shell(filled(step["run"]), GITHUB_STEP_SUMMARY=str(WORK / "step.md"),
                         GITHUB_WORKSPACE=str(TREE), GITHUB_RUN_ID="17",
                         **{name: filled(value) for name, value in step.get("env", {}).items()})
            expect(f"the step {step['run']}", done.returncode == 0, done.stdout + done.stderr)


def test_github():
    jobs = yaml.safe_load((READY / "github-pull-request.yml").read_text())["jobs"]
    play_steps(jobs["campaign"]["steps"], {"github.event.pull_request.head.sha": "2a" * 20})
    expect("a pull request gets its summary", "seeds" in (WORK / "step.md").read_text())
    jobs = yaml.safe_load((READY / "github-nightly.yml").read_text())["jobs"]
    for part in jobs["part"]["strategy"]["matrix"]["part"]:
        play_steps(jobs["part"]["steps"], {"matrix.part": str(part)})
    play_steps(jobs["merge"]["steps"], {})
    expect("a night has one answer", summary(TREE / "runs/night")["seeds"] > 0)
    for ours, ready in (("pull-request", "github-pull-request"), ("nightly", "github-nightly")):
        expect(f"the project uses {ready}.yml itself",
               Path(ROOT, f".github/workflows/{ours}.yml").read_text() ==
               (READY / f"{ready}.yml").read_text())


def test_actions_run_on_node_24():
    """GitHub's runners no longer have Node 20."""
    first_major = {"checkout": 5, "upload-artifact": 6, "download-artifact": 7}
    for path in (*READY.glob("github-*.yml"), READY.parent / "README.md"):
        used = re.findall(r"uses: actions/([\w-]+)@v(\d+)", path.read_text())
        expect(f"the actions of {path.name}",
               used and all(int(major) >= first_major[name] for name, major in used), used)


def minutes(text):
    return int(text[:-1]) * {"m": 1, "h": 60}[text[-1]]


def test_gitlab():
    jobs = yaml.safe_load((READY / "gitlab-ci.yml").read_text())
    budget = minutes(re.search(r"--budget (\w+)", jobs["campaign"]["script"][0]).group(1))
    script = minutes(jobs["campaign"]["variables"]["RUNNER_SCRIPT_TIMEOUT"])
    expect("a hosted runner has time to build, run, shrink and upload",
           30 + budget * 1.1 <= script < minutes(jobs["campaign"]["timeout"]) <= 180)
    parts = jobs["campaign"]["parallel"]
    told = {"CI_PIPELINE_ID": "18", "CI_NODE_TOTAL": str(parts)}
    subprocess.run(["rm", "-rf", TREE / "runs"], check=True)
    for part in range(1, parts + 1):
        done = shell("\n".join(jobs["campaign"]["script"]), CI_NODE_INDEX=str(part), **told)
        expect(f"GitLab, part {part}", done.returncode == 0 and f"part {part} of {parts}" in
               done.stderr, done.stderr)
    done = shell("\n".join(jobs["merge"]["script"]), **told)
    expect("GitLab merges", done.returncode == 0 and (TREE / "runs/night/junit.xml").exists(),
           done.stderr)


def test_kubernetes():
    job = yaml.safe_load((READY / "kubernetes.yaml").read_text())["spec"]
    container = job["template"]["spec"]["containers"][0]
    first_rule = job["podFailurePolicy"]["rules"][0]
    expect("an eviction uses up no retry", first_rule["action"] == "Ignore" and
           first_rule["onPodConditions"][0]["type"] == "DisruptionTarget", first_rule)
    expect("a pod knows its share of the node",
           container["resources"]["limits"] == container["resources"]["requests"])
    words = [word.replace("/runs", str(WORK / "volume"))
             for word in container["command"] + container["args"]]
    for index in (4, 0):
        done = shell(shlex.join(words), JOB_COMPLETION_INDEX=str(index))
        expect(f"pod {index}", done.returncode == 0 and
               f"part {index + 1} of {job['completions']}" in done.stderr, done.stderr)


def test_slurm():
    """A stand-in for sbatch runs what it is given at once, as the tasks of an array, with the
    variables that Slurm 22.05 sets for them."""
    program(TREE / "bin/sbatch", """#!/bin/sh
echo "$*" >>submitted
for word; do case $word in --array=*) array=${word#--array=} ;; esac; last=$word; done
if [ -z "${array:-}" ]; then exec sh -c "$last"; fi
echo "$ANSWER"
first=${array%-*} final=${array#*-}
export SLURM_ARRAY_JOB_ID=${ANSWER%;*} SLURM_ARRAY_TASK_COUNT=$((final - first + 1))
export SLURM_ARRAY_TASK_MIN=$first SLURM_ARRAY_TASK_MAX=$final SLURM_ARRAY_TASK_STEP=1
for task in $(seq "$first" "$final"); do
    SLURM_ARRAY_TASK_ID=$task bash "$last" >&2
done
""")

    def submit(answer, **variables):
        done = shell(str(READY / "slurm.sh"), PARTS="3", BUDGET="8h", BROKERSIM="brokersim",
                     ANSWER=answer, **variables)
        expect(f"an array and its merge, as job {answer}", done.returncode == 0, done.stderr)
        return [line.split() for line in (TREE / "submitted").read_text().splitlines()[-2:]]

    array, merge = submit("31")
    expect("the night has one answer", summary(TREE / "runs/night-31")["seeds"] > 0)
    expect("both jobs ask for their time", "--time=558" in array and "--time=60" in merge, array)
    for path in TREE.glob("runs/night-31/*-02-of-03*"):
        path.unlink()
    array, merge = submit("32;east", NIGHT="31", ARRAY="2")
    expect("the merge waits for that job on its cluster",
           {"--dependency=afterany:32", "--clusters=east"} <= set(merge), merge)
    expect("a missing part joins its night", summary(TREE / "runs/night-31")["holes"] == [])


main([test_github, test_actions_run_on_node_24, test_gitlab, test_kubernetes, test_slurm], [])
