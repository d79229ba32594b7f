"""Reads the --help of a program and of its commands, for the man pages and the reference."""

import dataclasses
import pathlib
import re
import subprocess

DESCRIPTION_COLUMN = 30  # of CLI11; behind a longer name, the description has a line of its own
SIGNATURE = re.compile(
    r"(?P<names>[^ =]+)(?: (?P<value>.*?))??(?:=(?P<default>\S+))?"
    r"(?P<repeats> \.\.\.)?(?: x (?P<count>\d+))?(?P<required> REQUIRED)?"
    r"(?: \(Env:(?P<variable>\w+)\))?(?: Needs: (?P<needs>.*?))?(?: Excludes: (?P<excludes>.*))?")


@dataclasses.dataclass
class Option:
    """An option or a positional argument."""

    name: str  # "-j, --jobs N", or "SCENARIO..."
    text: str
    notes: list[str]  # sentences about its range, its default, and other options


@dataclasses.dataclass
class Help:
    name: str  # "brokersim scenario new"
    summary: str
    usage: str
    groups: dict[str, list[Option]]  # by heading
    commands: list["Help"]
    remarks: str  # the footer, laid out for a terminal, without the three parts below
    examples: list[tuple[str, str]]  # a sentence, and its command lines
    exit_codes: list[tuple[str, str]]
    exit_note: str  # the text below the exit codes, or a command's one line about them

    def walk(self) -> list["Help"]:
        """This command, then all commands below it."""
        return [self, *(below for command in self.commands for below in command.walk())]


def read_option(signature: str, text: str) -> Option:
    """Translates CLI11's notation, such as `--seeds INT:INT in [1 - 9] (Env:SEEDS)`."""
    bounds = re.search(r":\w+ in \[(\S+) - (\S+)\]", signature)
    parts = SIGNATURE.fullmatch(signature.replace(bounds[0], "") if bounds else signature)
    if parts is None:
        raise ValueError(f"not an option: {signature}")
    kind, _, words = (parts["value"] or "").partition(":")
    value = words.strip("{}").replace(",", "|") or {
        "TEXT": "VALUE", "INT": "N", "UINT": "N", "FLOAT": "X"}.get(kind, kind)
    positional = not parts["names"].startswith("-")
    name = (parts["names"].upper() + ("..." if parts["repeats"] else "") if positional
            else " ".join([parts["names"].replace(",", ", "), *[value] * int(parts["count"] or 1)]))
    notes = [
        parts["required"] and "Required.",
        bounds and f"From {int(bounds[1]):,} to {int(bounds[2]):,}.",
        parts["default"] and f"Default: {parts['default']}.",
        parts["repeats"] and not positional and "repeated" not in text and "May be repeated.",
        parts["needs"] and f"Needs {' and '.join(sorted(parts['needs'].split()))}.",
        parts["excludes"] and f"Not with {', '.join(sorted(parts['excludes'].split()))}.",
        parts["variable"] and f"Variable: {parts['variable']}."]
    return Option(name.strip(), text, [note for note in notes if isinstance(note, str) and note])


def read_entries(block: str) -> list[tuple[str, str]]:
    """The name and the description of each entry of a list with CLI11's two columns."""
    entries = []
    for first, second in re.findall(rf"^(  \S.*)(?:\n {{{DESCRIPTION_COLUMN}}}(.*))?", block,
                                    re.MULTILINE):
        name, text = (first, second) if second else (first[:DESCRIPTION_COLUMN],
                                                     first[DESCRIPTION_COLUMN:])
        entries.append((name.strip(), text))
    return entries


def read_help(program: pathlib.Path, *words: str) -> Help:
    """The help of `program WORDS...`, with that of every command below it. The path is absolute."""
    # Outside a checkout, since a default may depend on the working directory.
    printed = subprocess.run([program, *words, "--help"], check=True, text=True, cwd=program.anchor,
                             stdout=subprocess.PIPE).stdout
    head, *blocks = re.split(r"\n\n+", printed.strip())
    summary, usage = head.split("\n")
    found = Help(name=" ".join([program.name, *words]),
                 summary=summary.removeprefix(f"{program.name}: "),
                 usage=program.name + usage.removeprefix(f"Usage: {program}"),
                 groups={}, commands=[], remarks="", examples=[], exit_codes=[], exit_note="")
    remarks = []
    for block in blocks:
        heading, _, body = block.partition(":\n")
        if heading == "Subcommands":
            found.commands = [read_help(program, *words, name) for name, _ in read_entries(body)]
        elif heading == "Positionals" or body.startswith("  -"):
            options = [read_option(name, text) for name, text in read_entries(body)
                       if name != "-h,--help"]
            if options:
                found.groups["Arguments" if heading == "Positionals" else heading] = options
        elif heading == "Examples":
            found.examples = [
                (sentence, re.sub(r"^    ", "", lines, flags=re.MULTILINE).strip())
                for sentence, lines in re.findall(r"^  (\S.*)((?:\n    .*)+)", body, re.MULTILINE)]
        elif heading == "Exit codes":
            found.exit_codes = re.findall(r"^  (\d+) +(.*)", body, re.MULTILINE)
            found.exit_note = " ".join(re.findall(r"^\S.*", body, re.MULTILINE))
        elif block.startswith("Exit codes: "):
            found.exit_note = block.removeprefix("Exit codes: ")
        else:
            remarks.append(block)
    found.remarks = "\n\n".join(remarks)
    return found


def sentence(text: str) -> str:
    """The text with a full stop; the programs print most descriptions without one."""
    return text if text.endswith(".") else text + "."
