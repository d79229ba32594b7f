"""The ready files of campaigns: plays their shell parts as each system would, only shorter."""

import os
import re
import shlex
import shutil
import subprocess
from pathlib import Path

import pytest

from environment import BROKERSIM, ROOT, missing
from support import SMALL, summary

pytestmark = [pytest.mark.second_tier, pytest.mark.packages("python3-yaml")]

READY = Path(ROOT, "sim/campaign/ready")
# Budgets become a second. Nights, which have many parts, play small scenarios, since a worker ends
# its chunk of seeds whatever the budget.
SHORT = f"""#!/bin/sh
for word; do
    shift
    case $word in
        [1-9]h) set -- "$@" 1s "{SMALL}" ;;
        [1-9]m) set -- "$@" 1s ;;
        *) set -- "$@" "$word" ;;
    esac
done
"""


@pytest.mark.parametrize("words, is_long", [
    ("campaign --budget 8h", True), ("campaign -q --budget=90m", True),
    ("campaign --budget 3600", True), ("campaign --budget 1.5h", True),
    ("campaign --budget 5m", False), ("campaign --budget 9000ms", False),
    ("campaign --seeds 9000", False), ("campaign --budget 8h --dry-run", False),
    ("campaign --resume", False), ("shrink --budget 8h", False)])
def test_dev_takes_the_fast_build_for_long_campaigns(words, is_long):
    function = re.search(r"^is_long_campaign\(\).*?^}", (ROOT / "dev").read_text(), re.M | re.S)[0]
    done = subprocess.run(["bash", "-uc", f"brokersim=none; {function}; is_long_campaign {words}"],
                          capture_output=True, text=True)
    assert (done.returncode, done.stderr) == (0 if is_long else 1, "")


def yaml_module():
    try:
        import yaml
    except ImportError:
        missing("python3-yaml")
    return yaml


def program(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


def make_tree(tmp_path):
    """The folder `tree` stands for a checkout."""
    if not (tmp_path / "tree/dev").exists():
        program(tmp_path / "tree/dev", SHORT + f'shift\nexec "{BROKERSIM}" "$@"\n')
        program(tmp_path / "tree/bin/brokersim", SHORT + f'exec "{BROKERSIM}" "$@"\n')
        (tmp_path / "tree/scenarios").symlink_to(Path(ROOT, "scenarios"))


def shell(tmp_path, script, **variables):
    make_tree(tmp_path)
    environment = {name: value for name, value in os.environ.items()
                   if not name.startswith(("CI", "GITHUB_", "SLURM_", "BROKERSIM_"))}
    # Planted bugs need a build folder.
    environment |= {"HOME": str(tmp_path), "BROKERSIM_NO_CANARIES": "true", "BROKERSIM_JOBS": "1",
                    "PATH": f"{tmp_path}/tree/bin:{os.environ['PATH']}", **variables}
    return subprocess.run(["sh", "-ec", script], cwd=tmp_path / "tree", env=environment,
                          capture_output=True, text=True, timeout=200, check=False)


def play_steps(tmp_path, steps, contexts):
    """The commands of a job on GitHub, without those that install packages or are optional."""
    def filled(text):
        return re.sub(r"\$\{\{ *([\w.]+) *\}\}", lambda found: contexts[found.group(1)], str(text))

    for step in steps:
        is_optional = "vars." in step.get("if", "")
        if not step.get("run", "apt-get").startswith("apt-get") and not is_optional:
            done = shell(tmp_path, filled(step["run"]), GITHUB_STEP_SUMMARY=str(
                tmp_path / "step.md"), GITHUB_WORKSPACE=str(tmp_path / "tree"),
                         GITHUB_RUN_ID=contexts.get("github.run_id", ""),
                         **{name: filled(value) for name, value in step.get("env", {}).items()})
            assert done.returncode == 0, f"the step {step['run']}: {done.stdout + done.stderr}"


def next_night(tmp_path):
    """A new machine has only what the cache holds."""
    for folder in (tmp_path / "tree/runs").iterdir():
        if folder.name != "previous":
            shutil.rmtree(folder)


def assert_follows_a_night(tmp_path):
    assert "previous" in summary(tmp_path / "tree/runs/night"), "the night is compared"
    assert (tmp_path / "tree/runs/previous/corpus.jsonl").exists(), "the corpus is carried on"


def test_github(tmp_path):
    jobs = yaml_module().safe_load((READY / "github-nightly.yml").read_text())["jobs"]
    matrix = jobs["part"]["strategy"]["matrix"]
    corpora = {more["part"]: more["corpus"] for more in matrix["include"]}
    for night in ("17", "18"):
        for part in matrix["part"]:
            play_steps(tmp_path, jobs["part"]["steps"], {
                "matrix.part": str(part), "matrix.corpus": corpora.get(part, ""),
                "github.run_id": night})
        play_steps(tmp_path, jobs["merge"]["steps"], {})
        assert summary(tmp_path / "tree/runs/night")["seeds"] > 0, "a night has one answer"
        (next_night if night == "17" else assert_follows_a_night)(tmp_path)
    jobs = yaml_module().safe_load((READY / "github-pull-request.yml").read_text())["jobs"]
    (tmp_path / "step.md").unlink()
    play_steps(tmp_path, jobs["campaign"]["steps"],
               {"github.event.pull_request.head.sha": "2a" * 20})
    assert "Since the previous campaign" in (tmp_path / "step.md").read_text(), \
        "a pull request gets its summary"
    for ours, ready in (("pull-request", "github-pull-request"), ("nightly", "github-nightly")):
        assert Path(ROOT, f".github/workflows/{ours}.yml").read_text() == \
            (READY / f"{ready}.yml").read_text(), f"the project uses {ready}.yml itself"


def test_actions_run_on_node_24():
    """GitHub's runners no longer have Node 20."""
    first_major = {"checkout": 5, "upload-artifact": 6, "download-artifact": 7, "cache": 5}
    for path in (*READY.glob("github-*.yml"), ROOT / "docs/how-to/run-a-night.md"):
        used = re.findall(r"uses: actions/([\w-]+)(?:/\w+)?@v(\d+)", path.read_text())
        assert used and all(int(major) >= first_major[name] for name, major in used), \
            f"the actions of {path.name}"


def minutes(text):
    return int(text[:-1]) * {"m": 1, "h": 60}[text[-1]]


def test_gitlab(tmp_path):
    jobs = yaml_module().safe_load((READY / "gitlab-ci.yml").read_text())
    budget = minutes(re.search(r"--budget (\w+)", jobs["campaign"]["script"][-1]).group(1))
    script = minutes(jobs["campaign"]["variables"]["RUNNER_SCRIPT_TIMEOUT"])
    assert 30 + budget * 1.1 <= script < minutes(jobs["campaign"]["timeout"]) <= 180, \
        "a hosted runner has time to build, run, shrink and upload"
    parts = jobs["campaign"]["parallel"]
    for night in ("18", "19"):
        told = {"CI_PIPELINE_ID": night, "CI_NODE_TOTAL": str(parts)}
        for part in range(1, parts + 1):
            done = shell(tmp_path, "\n".join(jobs["campaign"]["script"]), CI_NODE_INDEX=str(part),
                         **told)
            assert done.returncode == 0 and f"part {part} of {parts}" in done.stderr, \
                f"GitLab, part {part}: {done.stderr}"
        done = shell(tmp_path, "\n".join(jobs["merge"]["script"] + jobs["merge"]["after_script"]),
                     TICKET_TOKEN="", **told)
        assert done.returncode == 0 and (tmp_path / "tree/runs/night/junit.xml").exists(), \
            f"GitLab merges: {done.stderr}"
        (next_night if night == "18" else assert_follows_a_night)(tmp_path)


def test_kubernetes(tmp_path):
    job = yaml_module().safe_load((READY / "kubernetes.yaml").read_text())["spec"]
    container = job["template"]["spec"]["containers"][0]
    first_rule = job["podFailurePolicy"]["rules"][0]
    assert first_rule["action"] == "Ignore" and first_rule["onPodConditions"][0]["type"] == \
        "DisruptionTarget", "an eviction uses up no retry"
    assert container["resources"]["limits"] == container["resources"]["requests"], \
        "a pod knows its share of the node"
    words = [word.replace("/runs", str(tmp_path / "volume"))
             for word in container["command"] + container["args"]]
    for index in (4, 0, 3):
        done = shell(tmp_path, shlex.join(words), JOB_COMPLETION_INDEX=str(index))
        assert done.returncode == 0 and f"part {index + 1} of {job['completions']}" in \
            done.stderr, f"pod {index}: {done.stderr}"
        assert ("skipping the corpus" in done.stderr) == (index == 3), "it looks for the corpus"


def test_slurm(tmp_path):
    """A stand-in for sbatch runs what it is given at once, as the tasks of an array, with the
    variables that Slurm 22.05 sets for them."""
    program(tmp_path / "tree/bin/sbatch", """#!/bin/sh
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
        done = shell(tmp_path, str(READY / "slurm.sh"), PARTS="4", BUDGET="8h",
                     BROKERSIM="brokersim", ANSWER=answer, **variables)
        assert done.returncode == 0, f"an array and its merge, as job {answer}: {done.stderr}"
        return [line.split()
                for line in (tmp_path / "tree/submitted").read_text().splitlines()[-2:]]

    array, merge = submit("31")
    assert summary(tmp_path / "tree/runs/night-31")["seeds"] > 0, "the night has one answer"
    assert "--time=558" in array and "--time=60" in merge, "both jobs ask for their time"
    for path in tmp_path.glob("tree/runs/night-31/*-02-of-04*"):
        path.unlink()
    array, merge = submit("32;east", NIGHT="31", ARRAY="2")
    assert {"--dependency=afterany:32", "--clusters=east"} <= set(merge), \
        "the merge waits for that job on its cluster"
    assert summary(tmp_path / "tree/runs/night-31")["holes"] == [], "a missing part joins its night"
    submit("33")
    assert "previous" in summary(tmp_path / "tree/runs/night-33"), "the next night is compared"
    assert (tmp_path / "tree/runs/night-33/corpus.jsonl").exists(), "it keeps a corpus"
