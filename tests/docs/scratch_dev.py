"""`./dev run` for a scratch copy of the sources, without the minutes of a build from nothing.

  scratch_dev.py BUILD_FOLDER run ARGS...       from the root of the copy, a git repository

It compiles the units whose sources differ from the copy's commit, with the commands of
BUILD_FOLDER, and links them with the objects there. BUILD_FOLDER and its sources are only read.
"""

import hashlib
import json
import os
import pathlib
import shlex
import shutil
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
SOURCE_ID = "sim/planted/source_id"  # the hash of the sources, by which `replay` knows a change


def output_of(*words, cwd=None):
    return subprocess.run(words, cwd=cwd, check=True, stdout=subprocess.PIPE, text=True).stdout


def with_output(words, path):
    at = words.index("-o") + 1
    return [*words[:at], str(path), *words[at + 1:]]


def compile_unit(build, copy, source, work):
    """Compiles the unit of `source` from the copy's files, and returns the object file."""
    for entry in json.loads((build / "compile_commands.json").read_text()):
        file = pathlib.Path(entry["file"])
        text = (file.read_text() if file.parent.name == "Unity" else f'#include "{file}"\n')
        if f'"{ROOT / source}"' in text:
            unit = work / pathlib.Path(source).name
            unit.write_text(text.replace(f'"{ROOT}/', f'"{copy}/'))
            compiler, *flags = [str(unit) if word == str(file) else word
                                for word in shlex.split(entry["command"])]
            words = [compiler, f"-I{work}", f"-ffile-prefix-map={copy}/=", *flags]
            output_of(*with_output(words, unit.with_suffix(".o")), cwd=entry["directory"])
            return unit.with_suffix(".o")
    raise LookupError(f"no unit of {build} has {source}")


def link(build, objects, program):
    """Objects before the libraries take the place of the libraries' own."""
    command = output_of("ninja", "-t", "commands", "-s", "sim/brokersim", cwd=build)
    compiler, *flags = shlex.split(command.strip().removeprefix(": && ").removesuffix(" && :"))
    output_of(*with_output([compiler, *objects, *flags], program), cwd=build)


def program_for(build, copy):
    difference = output_of("git", "diff", "HEAD", "--", "*.cpp")
    work = copy / "build" / hashlib.sha256(difference.encode()).hexdigest()[:8] / "sim"
    program = work / "brokersim"
    if not program.exists():
        work.mkdir(parents=True, exist_ok=True)
        changed = output_of("git", "diff", "--name-only", "HEAD", "--", "*.cpp").split()
        if changed:
            output_of("cmake", f"-DSOURCE_DIR={copy}", f"-DOUTPUT={work}/source_id.inc",
                      "-P", f"{copy / SOURCE_ID}.cmake")
            link(build, [compile_unit(build, copy, source, work)
                         for source in [*changed, f"{SOURCE_ID}.cpp"]], program)
        else:
            shutil.copy(build / "sim/brokersim", program)
    return program


def main(build, command, *arguments):
    assert command == "run" and arguments, "the tutorial uses only ./dev run ARGS"
    program = program_for(pathlib.Path(build), pathlib.Path.cwd())
    os.execv(program, [str(program), *arguments])


if __name__ == "__main__":
    main(*sys.argv[1:])
