"""Copies sources with a switch for each small mistake that they could contain.

  instrument.py ROOT GCC_FOLDER OUT SOURCE...

The sources of a folder become OUT/FOLDER.cpp, and OUT/mutations.json lists the mutations:

  skip   an assignment or a call is left out
  true   the condition of an `if` or of `?:` always holds; or an operand of && is left out
  false  it never holds; or an operand of || is left out

Macros such as CHECK, probes, metrics and constant expressions stay as they are. GCC_FOLDER holds
the standard library.
"""

import itertools
import json
import pathlib
import re
import sys

from clang.cindex import CursorKind as Kind, Diagnostic, Index, TranslationUnit

FUNCTIONS = (Kind.FUNCTION_DECL, Kind.CXX_METHOD, Kind.CONSTRUCTOR, Kind.FUNCTION_TEMPLATE)
CONSTANT = re.compile(rb"(static |inline )*(constexpr|consteval|static_assert)\b")
WITHOUT_EFFECT = re.compile(rb"[\w.()>-]*(probes|metrics|\.reserve\()")
OPERAND_BECOMES = {b"&&": "true", b"||": "false"}


def span(cursor):
    return cursor.extent.start.offset, cursor.extent.end.offset


class Source:
    """The places in one file that get a switch."""

    def __init__(self, path):
        self.path = path
        self.text = path.read_bytes()
        self.macros = set()
        self.places = {}  # (start, end, is a statement) -> (function, changes)

    def add(self, cursor, function, *changes):
        key = (*span(cursor), "skip" in changes)
        self.places.setdefault(key, (function, set()))[1].update(changes)

    def logical_operator(self, cursor):
        children = list(cursor.get_children())
        if cursor.kind == Kind.UNEXPOSED_EXPR and len(children) == 1:
            return self.logical_operator(children[0])
        if cursor.kind != Kind.BINARY_OPERATOR:
            return None
        operator = self.text[span(children[0])[1]:].lstrip()[:2]
        return operator if operator in OPERAND_BECOMES else None

    def add_condition(self, cursor, function):
        # Leaving out all operands at once is a coarser form of leaving out one.
        covered = OPERAND_BECOMES.get(self.logical_operator(cursor))
        self.add(cursor, function, *({"true", "false"} - {covered}))

    def visit(self, cursor, function=None):
        start = span(cursor)[0]
        if start in self.macros or CONSTANT.match(self.text, start):
            return
        if cursor.kind in FUNCTIONS:
            function = cursor.spelling
        children = list(cursor.get_children())
        if cursor.kind == Kind.IF_STMT:
            children = self.visit_if(start, children, function)
        elif cursor.kind == Kind.CONDITIONAL_OPERATOR:
            self.add_condition(children[0], function)
        elif cursor.kind == Kind.BINARY_OPERATOR and (operator := self.logical_operator(cursor)):
            for child in children:
                if self.logical_operator(child) != operator:
                    self.add(child, function, OPERAND_BECOMES[operator])
        elif cursor.kind in (Kind.COMPOUND_STMT, Kind.CASE_STMT):
            for child in children[cursor.kind == Kind.CASE_STMT:]:
                if child.kind.is_expression() and self.has_effect(child):
                    self.add(child, function, "skip")
        for child in children:
            self.visit(child, function)

    def visit_if(self, start, children, function):
        """Returns the children that can hold further mutations."""
        if self.text.startswith(b"if constexpr", start):
            return children[1:]
        body = children[-1]
        only_counts = (len(children) == 2 and body.kind == Kind.COMPOUND_STMT and
                       not any(map(self.has_effect, body.get_children())))
        if only_counts:
            return []
        if all(child.kind != Kind.VAR_DECL for child in children):
            self.add_condition(next(c for c in children if c.kind.is_expression()), function)
        return children

    def has_effect(self, statement):
        start = span(statement)[0]
        return start not in self.macros and not WITHOUT_EFFECT.match(self.text, start)

    def with_switches(self, name, mutations):
        """Returns the new text, and appends to `mutations`."""
        insertions = []  # (offset, rank at that offset, text)
        for (start, end, is_statement), (function, changes) in sorted(self.places.items()):
            ids = {"true": 0, "false": 0}
            for change in sorted(changes):
                ids[change] = len(mutations) + 1
                mutations.append({
                    "id": ids[change], "file": name, "line": self.text.count(b"\n", 0, start) + 1,
                    "function": function, "change": change,
                    "code": " ".join(self.text[start:end].decode().split())})
            if is_statement:
                insertions.append((start, -end - 1, f"if (!::mutation::applies({ids['skip']})) "))
            else:
                call = f"::mutation::condition({ids['true']}, {ids['false']}, static_cast<bool>("
                insertions += [(start, -end, call), (end, 0, "))")]
        text = bytearray(self.text)
        for offset, _, insertion in sorted(insertions, reverse=True):
            text[offset:offset] = insertion.encode()
        return f'#line 1 "{name}"\n'.encode() + text


def parse(root, gcc_folder, paths):
    sources = {str(path): Source(path) for path in paths}
    includes = "".join(f'#include "{path}"\n' for path in paths)
    options = ["-std=c++23", f"-I{root}", f"--gcc-install-dir={gcc_folder}"]
    unit = Index.create().parse("unit.cpp", options, [("unit.cpp", includes)],
                                TranslationUnit.PARSE_DETAILED_PROCESSING_RECORD)
    for diagnostic in unit.diagnostics:
        if diagnostic.severity >= Diagnostic.Error:
            sys.exit(diagnostic.format())
    for cursor in unit.cursor.get_children():  # the macros come first
        if source := sources.get(str(cursor.location.file)):
            if cursor.kind == Kind.MACRO_INSTANTIATION:
                source.macros.add(span(cursor)[0])
            else:
                source.visit(cursor)
    return sources.values()


def main(root, gcc_folder, out, *paths):
    mutations = []
    for folder, group in itertools.groupby(sorted(paths), lambda path: path.parent):
        texts = [source.with_switches(str(source.path.relative_to(root)), mutations)
                 for source in parse(root, gcc_folder, list(group))]
        (out / f"{folder.name}.cpp").write_bytes(
            b'#include "tests/mutation/mutations.h"\n' + b"".join(texts))
    with (out / f"{paths[0].parent.name}.cpp").open("a") as copy:
        copy.write(f"const mutation::Id mutation::last_id{{{len(mutations)}}};\n")
    (out / "mutations.json").write_text(json.dumps(mutations))


if __name__ == "__main__":
    main(*map(pathlib.Path, sys.argv[1:]))
