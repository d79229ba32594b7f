"""commands.md and exit-codes.md, from the --help of the programs. A page is its paragraphs."""

from collections.abc import Iterator

from help_text import Help, sentence
from markup import block, bullets, link_to, prose, table

COMMANDS = """# Commands

Every command and option of `brokersim` and `brokerd`, as `--help` and the man pages give them.
In a checkout, write `./dev run` for `brokersim`: it builds the program first.
An option with a variable takes its value from that environment variable if the command line does
not give one. In the root of a checkout, `scenario new` writes to `scenarios/library/own`.
The [exit codes](exit-codes.md) have a page of their own."""

EXIT_CODES = """# Exit codes

Scripts and CI jobs can rely on these numbers. `./dev run` passes on the exit code of `brokersim`,
and exits with 125 if the build fails, so that `git bisect run` skips that commit."""


def command_section(command: Help) -> Iterator[str]:
    yield f"{'#' * (1 + len(command.name.split()))} {command.name}"
    yield prose(sentence(command.summary[0].upper() + command.summary[1:]))
    yield block(command.usage)
    if command.commands:
        yield table(["command", "does"],
                    ([link_to(below.name, f"`{below.name.split()[-1]}`"), prose(below.summary)]
                     for below in command.commands))
    for heading, options in command.groups.items():
        yield f"{prose(heading)}:"
        yield bullets(f"`{option.name}`: {prose(' '.join([sentence(option.text), *option.notes]))}"
                      for option in options)
    if command.remarks:
        yield block(command.remarks)
    if command.examples:
        yield "Examples:"
        yield block("\n\n".join(f"# {text}\n{lines}" for text, lines in command.examples))


def commands_page(programs: list[Help]) -> Iterator[str]:
    yield COMMANDS
    yield bullets(f"{link_to(program.name)}: {program.summary}" for program in programs)
    for program in programs:
        for command in program.walk():
            yield from command_section(command)


def exit_codes_page(programs: list[Help]) -> Iterator[str]:
    yield EXIT_CODES
    for program in programs:
        yield f"## {program.name}"
        yield table(["code", "meaning"], ([code, prose(text)] for code, text in program.exit_codes))
        yield program.exit_note
        special = [command for command in program.walk()[1:] if command.exit_note]
        if special:
            yield "Some commands give the codes a narrower meaning:"
            yield bullets(f"`{command.name}`: {prose(command.exit_note)}" for command in special)
