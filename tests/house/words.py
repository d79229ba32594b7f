"""Rules for prose: banned phrases, links that lead nowhere, and table rows that are too long."""

import io
import json
import re
import tokenize
import urllib.parse

from sources import ROOT, files

# What must not come back, and what to write instead. Names such as `bit-rot-mended` are no prose.
PHRASES = tuple((re.compile(rf"(?<![\w./@-])(?:{pattern})(?![\w(-])", re.IGNORECASE), instead)
                for pattern, instead in (
    (r"nobody|somebody|whoever", "the broker, client or caller that is meant"),
    (r"for\s+ever", "forever, permanently or indefinitely"),
    (r"(?:gone|lost|healed|committed|stopped|once,\s+or)\s+for\s+good", "permanently"),
    (r"(?:gets?|got|getting)\s+on(?=\s*(?:[.,;:)]|$|while\b|without\b|alone\b))",
     "make progress, keep committing"),
    (r"mend(?:s|ed|ing)?", "heal (a fault), repair (data) or fix (code)"),
    (r"(?:requests?|bytes|work)\s+in\s+hand", "in flight or pending"),
    (r"(?:gives?|gave|giving)\s+way", "be replaced by, step down"),
    (r"(?:keeps?|loses?|lost|leaves?|left)\s+(?:its|their|the)\s+office", "leadership"),
    (r"(?:stands?|stood|standing)\s+for\s+election", "start an election, campaign"),
))
TABLE_ROW_CHARACTERS_MAX = 300
CODE_BLOCK = r"^ *```.*?^ *```"
LINK = re.compile(r"\]\(([^)\s]+)\)")
EXTERNAL = re.compile(r"[a-z][a-z0-9+.-]*:", re.IGNORECASE)
CPP_PROSE = re.compile(
    r"""(//[^\n]*(?:\n[ \t]*//[^\n]*)*|/\*.*?\*/)|"""
    r"""R"(\w*)\((.*?)\)\2"|"((?:\\.|[^"\\\n])*)"|'(?:\\.|[^'\\\n])'""", re.DOTALL)


def prose_of_cpp(text):
    """Comments and strings, each as (position, text)."""
    for found in CPP_PROSE.finditer(text):
        for group in (1, 3, 4):
            if found.group(group):
                yield found.start(group), found.group(group)


def prose_of_python(text):
    """The same of a Python file."""
    starts = [0]
    for line in text.split("\n"):
        starts.append(starts[-1] + len(line) + 1)
    kinds = {tokenize.COMMENT, tokenize.STRING, getattr(tokenize, "FSTRING_MIDDLE", None)}
    for token in tokenize.generate_tokens(io.StringIO(text).readline):
        if token.type in kinds:
            yield starts[token.start[0] - 1] + token.start[1], token.string


def prose_of_scenario(text):
    """Every "why" and "comment" of a scenario, at any depth."""
    found = []

    def keep(pairs):
        found.extend(value for key, value in pairs
                     if key in ("why", "comment") and isinstance(value, str))
        return dict(pairs)

    json.loads(text, object_pairs_hook=keep)
    for value in found:
        yield max(text.find(json.dumps(value, ensure_ascii=False)), 0), value


def blanked(pattern, text):
    """The text with blanks in place of the matches, so that lines and columns stay."""
    return re.sub(pattern, lambda found: re.sub(r"[^\n]", " ", found.group(0)), text,
                  flags=re.DOTALL | re.MULTILINE)


def prose_of_markdown(text):
    """All of it but code."""
    yield 0, blanked(rf"{CODE_BLOCK}|`[^`\n]+`", text)


PROSE = {".h": prose_of_cpp, ".cpp": prose_of_cpp, ".py": prose_of_python,
         ".md": prose_of_markdown, ".json": prose_of_scenario}


def check_phrases(path, text, report):
    """Reports each phrase of the table in the prose of one file."""
    prose = PROSE["." + path.rsplit(".", 1)[1]]
    for start, part in prose(text):
        # A phrase may go on in the next line of a comment.
        joined = re.sub(r"\n[ \t]*(?://[/!]?|#)", lambda gap: "\n" + " " * (len(gap.group(0)) - 1),
                        part)
        for pattern, instead in PHRASES:
            for found in pattern.finditer(joined):
                line = text.count("\n", 0, start + found.start()) + 1
                words = " ".join(found.group(0).split())
                report(f"{path}:{line}", f'"{words}": write {instead}')


def pages():
    """The Markdown files of the project."""
    return sorted(path.name for path in ROOT.glob("*.md")) + files(".md")


def check_words(report):
    """No file of the project has a phrase of the table."""
    for path in pages() + files(".h", ".cpp", ".py"):
        if path != "tests/house/words.py":
            check_phrases(path, (ROOT / path).read_text(), report)
    for path in files(".json"):
        if path.startswith("scenarios/") and not path.endswith(".schema.json"):
            check_phrases(path, (ROOT / path).read_text(), report)


def anchors(text):
    """The anchors that GitHub gives to the headings of a page."""
    found = set()
    for heading in re.findall(r"^#{1,6} +(.+?) *#*$", blanked(CODE_BLOCK, text), re.MULTILINE):
        plain = re.sub(r"\[([^\]]*)\]\([^)]*\)", r"\1", heading).lower()
        name = re.sub(r"[^\w\- ]", "", plain).replace(" ", "-")
        number = 0
        while (name if number == 0 else f"{name}-{number}") in found:
            number += 1
        found.add(name if number == 0 else f"{name}-{number}")
    return found


def check_page(path, text, report, root=ROOT):
    """Every relative link of a page leads to a file, and its anchor to a heading there."""
    (_, prose), = prose_of_markdown(text)
    for found in LINK.finditer(prose):
        link = found.group(1)
        if EXTERNAL.match(link):
            continue
        name, _, anchor = urllib.parse.unquote(link).partition("#")
        target = (root / path).parent / name if name else root / path
        where = f"{path}:{prose.count(chr(10), 0, found.start()) + 1}"
        if anchor and target.is_dir():
            target /= "README.md"  # GitHub shows it below the files of the folder
        if not target.exists():
            report(where, f"{link} leads to no file")
        elif anchor and target.suffix == ".md" and anchor not in anchors(
                target.read_text() if name else text):
            report(where, f"{link} leads to no heading")


def check_table_rows(path, text, report):
    """A table is for looking things up; a longer row belongs in a paragraph or a list."""
    for number, line in enumerate(blanked(CODE_BLOCK, text).split("\n"), 1):
        row = line.strip()
        if row.startswith("|") and len(row) > TABLE_ROW_CHARACTERS_MAX:
            report(f"{path}:{number}",
                   f"a table row of {len(row)} characters, at most {TABLE_ROW_CHARACTERS_MAX}")


def check_pages(report):
    for path in pages():
        text = (ROOT / path).read_text()
        check_page(path, text, report)
        check_table_rows(path, text, report)
