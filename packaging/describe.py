"""Writes the man page of a program from its --help, or its completions for a shell.

  describe.py man|bash|zsh|fish PROGRAM FILE
"""

import pathlib
import subprocess
import sys
from collections.abc import Iterator

from help_text import Help, read_help, sentence


def roff(text: str) -> str:
    """Lines of plain text, escaped so that none of them is a request."""
    escaped = text.replace("\\", "\\e").replace("-", "\\-")
    return "\n".join("\\&" + line if line.startswith((".", "'")) else line
                     for line in escaped.split("\n"))


def item(name: str, text: str) -> str:
    return f".TP\n\\fB{roff(name)}\\fR\n{roff(text)}"


def command_body(command: Help) -> Iterator[str]:
    """The options, the commands below and the remarks."""
    for heading, options in command.groups.items():
        yield f".SS {roff(heading)}"
        for option in options:
            yield item(option.name, " ".join([sentence(option.text), *option.notes]))
    if command.commands:
        yield ".SS Commands"
    for below in command.commands:
        yield item(below.name.split()[-1], sentence(below.summary))
    if command.remarks:
        yield f".PP\n.nf\n{roff(command.remarks)}\n.fi"


def man_page(program: Help) -> Iterator[str]:
    yield f".TH {program.name.upper()} 1\n.nr HY 0\n.nh\n.ad l"  # no hyphens inside options
    yield f".SH NAME\n{program.name} \\- {roff(program.summary)}"
    yield f".SH SYNOPSIS\n.B {roff(program.usage)}\n.SH DESCRIPTION"
    yield from command_body(program)
    yield ".SH EXAMPLES"
    for text, lines in program.examples:
        yield f".PP\n{roff(text)}\n.RS 4\n.EX\n{roff(lines)}\n.EE\n.RE"
    yield ".SH EXIT STATUS"
    for code, meaning in program.exit_codes:
        yield item(code, sentence(meaning))
    yield f".PP\n{roff(program.exit_note)}"
    for command in program.walk()[1:]:
        yield f".SH {roff(command.name.upper())}\n{roff(sentence(command.summary))}"
        yield f".PP\n.B {roff(command.usage)}"
        yield from command_body(command)
        if command.exit_note:
            yield f".PP\nExit codes: {roff(command.exit_note)}"
    yield (".SH FILES\nThe manual, the scenarios and the other files that this page names are in "
           "share/brokersim below the prefix of the installation. Begin with docs/README.md there.")
    yield f".SH SEE ALSO\n.BR {'brokerd' if program.name == 'brokersim' else 'brokersim'} (1)"


def completion(program: pathlib.Path, shell: str) -> str:
    if shell == "zsh":
        # The file is the body of a function that zsh loads at the first completion.
        return (f"#compdef {program.name}\nautoload -U +X bashcompinit && bashcompinit\n"
                f"{completion(program, 'bash')}_bash_complete -o default -F _{program.name}\n")
    return subprocess.run([program, "--completion", shell], check=True, text=True,
                          stdout=subprocess.PIPE).stdout


def main(form: str, program: pathlib.Path, file: pathlib.Path) -> None:
    file.write_text("\n".join(man_page(read_help(program))) + "\n" if form == "man"
                    else completion(program, form))


if __name__ == "__main__":
    main(sys.argv[1], pathlib.Path(sys.argv[2]).absolute(), pathlib.Path(sys.argv[3]))
