"""The tutorial of docs/how-to/test-your-system.md, against the installed package."""

import re
import shutil

from environment import ROOT
from installing import call, cmake, install, must

PAGE = (ROOT / "docs/how-to/test-your-system.md").read_text()
PROGRAM = "build/tinylog-sim"


def blocks(language):
    return re.findall(rf"^```{language}\n(.*?)^```", PAGE, re.S | re.M)


def build(project, source):
    (project / "tinylog.cpp").write_text(source)
    cmake("--build", "build", cwd=project)


def follow_tutorial(project, home):
    """Returns the fixed source."""
    for name, text in re.findall(r"`([\w./-]+)`:\n\n```\w+\n(.*?)^```", PAGE, re.S | re.M):
        (project / name).parent.mkdir(exist_ok=True)
        (project / name).write_text(text)
    find, shrink, replay, confirm = blocks("sh")
    said = ""
    for commands in (find, shrink, replay):
        done = call("bash", "-c", commands, cwd=project, HOME=str(home))
        assert done.returncode in (0, 1), done.stderr
        said += done.stdout + done.stderr
    shown = re.findall(r"\n\n```\n *(.*)\n```", PAGE)
    assert len(shown) == 2
    for line in shown:
        assert re.search(re.sub(r"\d+", r"\\d+", re.escape(line)), said), line
    shrunk, = project.glob("runs/last/*/*/shrunk.json")
    assert len(shrunk.read_text().splitlines()) <= 25

    change = blocks("diff")[0].splitlines(keepends=True)
    old, new = ("".join(line[1:] for line in change if line[0] == sign) for sign in "-+")
    source = (project / "tinylog.cpp").read_text().replace(old, new)
    (project / "tinylog.cpp").write_text(source)
    must("bash", "-ec", confirm, cwd=project)
    return source


def play_ready_files(project, home):
    """Each call of ./dev in the installed templates, with the budget of a second."""
    (project / "dev").chmod(0o755)
    ready = home / ".local/share/brokersim/sim/campaign/ready"
    for name in ("github-nightly", "github-pull-request", "gitlab-ci"):
        text = re.sub(r"\n +(--|\$\{)", r" \1", (ready / f"{name}.yml").read_text())
        commands = re.findall(r"\./dev .*", re.sub(r"--budget \w+", "--budget 1s", text))
        assert commands
        for command in commands:
            for part in "1234" if "runs/part-$" in command else "1":
                corpus = "runs/previous" if part == "4" else ""
                of_gitlab = {"GITLAB_CI": "true", "CI_NODE_TOTAL": "4", "CI_NODE_INDEX": part}
                must("sh", "-ec", command, cwd=project, HOME=str(home), PART=part, SEED="7",
                     GITHUB_RUN_ID="7", CI_PIPELINE_ID="7", CORPUS=corpus, corpus=corpus,
                     **(of_gitlab if name == "gitlab-ci" else {}))
        for folder in project.glob("runs/part-*"):
            shutil.rmtree(folder)


def test_tutorial(tmp_path):
    install(tmp_path / ".local")
    install(tmp_path / ".local", "--component", "development")
    project = tmp_path / "tinylog"
    project.mkdir()
    source = follow_tutorial(project, tmp_path)
    must(PROGRAM, "scenario", "new", "mine", cwd=project)
    must(PROGRAM, "run", "mine", "--seeds", 5, cwd=project)

    assert "mutants" not in must(PROGRAM, "--help", cwd=project).stdout
    (project / "scenarios/mine.json").write_text(
        '{"format": 1, "name": "mine", "why": "A test.", "system": "broker"}')
    assert "this program has: tinylog" in must(PROGRAM, "run", "mine", cwd=project, code=3).stderr
    (project / "scenarios/mine.json").unlink()
    play_ready_files(project, tmp_path)

    # The same system, with further mistakes that a setting turns on.
    build(project, source.replace("    void heartbeat() {\n", """    void heartbeat() {
        static int beats = 0;
        if (machine_.setting("has_global") != 0) {
            machine_.send(2, std::format("0 {}", ++beats));
        }
        if (machine_.setting("throws") != 0) {
            log_.at(1000000).clear();
        }
        if (machine_.setting("dangles") != 0) {
            const volatile char* const first = std::string(100, 'x').data();
            machine_.log(*first == 'x' ? "kept" : "gone");
        }
""").replace(".describe =",
             '.settings = {{"has_global"}, {"throws"}, {"dangles"}}, .describe ='))

    def scenario(setting):
        path = project / f"with-{setting.replace('_', '-')}.json"
        path.write_text(f"""{{"format": 1, "name": "{path.stem}", "why": "A test.",
            "extends": "tinylog-swarm", "tuning": {{"tinylog.{setting}": 1}}}}""")
        return path

    said = must(PROGRAM, "run", scenario("has_global"), "--seeds", 3, cwd=project, code=4).stderr
    assert re.search(r"NONDETERMINISM at event \d+.*n1", said)
    assert "static variable" in said
    night = must(PROGRAM, "campaign", scenario("has_global"), "--seeds", 20, cwd=project, code=1)
    assert "bug NONDETERMINISM" in night.stdout + night.stderr

    said = must(PROGRAM, "run", scenario("throws"), "--seeds", 1, "--out", "thrown", cwd=project,
                code=1).stderr
    assert re.search(r"throws std::out_of_range.*\n +in .*heartbeat.* at .*tinylog.cpp:\d+", said)
    bundle, = project.glob("thrown/*/*/")
    for command in ("explain", "report"):
        assert call(PROGRAM, command, bundle, cwd=project).returncode in (0, 1)
    must(PROGRAM, "regress", "--pin", bundle, cwd=project)
    must(PROGRAM, "regress", cwd=project, code=1)
    shutil.rmtree(project / "scenarios/regressions")

    cmake("-B", "build", "-DCMAKE_CXX_FLAGS=-fsanitize=address", "-DCMAKE_BUILD_TYPE=", cwd=project)
    cmake("--build", "build", cwd=project)
    must(PROGRAM, "campaign", "tinylog-swarm", "--seeds", 20, cwd=project)
    said = must(PROGRAM, "run", scenario("dangles"), "--seeds", 3, cwd=project, code=1).stderr
    assert re.search(r"memory error: heap-use-after-free\n +in .*heartbeat", said)
    assert said.count("ERROR: AddressSanitizer") == 1 and "to shrink it" in said
