"""Turns the plain texts of the programs into Markdown."""

import re
from collections.abc import Iterable

# Text that is code already, then words that must be typed as they stand, or that Markdown would
# take for markup: options, and words with an underscore, a bracket or a dot between letters.
CODE = re.compile(
    r"`[^`]+`|source <\(.*?\)|(?<![\w-])--[a-z][a-z-]*|[A-Z:/]+\[\S*\]|\[[^]]*\]|"
    r"(?<![\w\"])[\w/-]*(?:_|[a-z]\.[a-z])(?:[\w/=*-]|[.:]\w)*")


def prose(text: str) -> str:
    return CODE.sub(lambda found: found[0] if found[0][0] == "`" else f"`{found[0]}`", text)


def code_list(words: Iterable[str], last: str = ", ") -> str:
    """`a`, `b` or `c`, with " or " as `last`."""
    *others, final = (f"`{word}`" for word in words)
    return ", ".join(others) + last + final if others else final


def bullets(items: Iterable[str]) -> str:
    return "\n".join(f"- {item}" for item in items)


def table(head: list[str], rows: Iterable[list[str]]) -> str:
    lines = [f"| {' | '.join(row)} |" for row in [head, *rows]]
    return "\n".join([lines[0], "|---" * len(head) + "|", *lines[1:]])


def link_to(heading: str, text: str = "") -> str:
    """A link to a heading of the same page."""
    anchor = re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")
    return f"[{text or heading}](#{anchor})"


def block(text: str) -> str:
    return f"```\n{text}\n```"
