"""No class of the broker or the simulator has too many fields or functions to have one job."""

import re

from sources import ROOT, files, without_comments

FIELDS_MAX = 20
FUNCTIONS_MAX = 30

# A record that programs outside use as it is, and that answers questions about its own fields.
RELEASED = {"RunResult"}

HEAD = re.compile(r"\b(?:class|struct)\s+(?:\[\[\w+\]\]\s*)?(\w+(?:::\w+)*)\s*(?:final\s*)?"
                  r"(?::(?!:)[^;{}()]*)?\{")
# Behind this text "<" opens the arguments of a template; elsewhere it compares or shifts.
TEMPLATE = re.compile(r"(?<!operator)(?<=\w)$|\btemplate $")
# What stands in a class and is neither field nor function.
NO_MEMBER = re.compile(r"(?:using|typedef|friend|static_assert)\b|"
                       r"(?:template <>\s*)?(?:enum|class|struct|union)\b[^()]*$")
CLOSING = {"{": "}", "(": ")", "[": "]", "<": ">"}


def end_of(code, begin):
    """Behind the bracket that closes the one at `begin`."""
    opening, depth = code[begin], 0
    for place in range(begin, len(code)):
        depth += {opening: 1, CLOSING[opening]: -1}.get(code[place], 0)
        if depth == 0:
            return place + 1
    return len(code)


def members(body):
    """The declarations of a class without what stands in their brackets: `void f() {}`."""
    text, place = "", 0
    while place < len(body):
        character = body[place]
        if character == ";":
            yield text.strip()
            text = ""
        elif character in "{([" or (character == "<" and TEMPLATE.search(text)):
            is_end = character == "{" and is_function_head(text)
            text += character + CLOSING[character]
            place = end_of(body, place)
            if is_end:
                yield text.strip()
                text = ""
            continue
        else:
            text += character
        place += 1


def is_function_head(text):
    """Whether a brace behind this text opens the body of a function, not a value or a type."""
    head, parameters, rest = text.partition("()")
    if not parameters or "=" in head:
        return False
    initialises_fields = re.search(r"(?<!:):(?!:)", rest)
    return not initialises_fields or text.rstrip()[-1] in "})"


def count(name, body):
    """The fields of a class, its functions, and whether some of them are more than constructors
    and operators."""
    fields = functions = 0
    behaves = False
    for member in members(body):
        member = re.sub(r"^(?:(?:public|protected|private)\s*:\s*)+", "", member)
        member = re.sub(r"^\[\]\s*", "", member)  # an attribute
        if not member or NO_MEMBER.match(member):
            continue
        if "()" in member.split("=")[0] or "operator" in member:
            if not re.search(r"=\s*(?:default|delete)$", member):
                functions += 1
                behaves |= not re.match(rf"(?:explicit |constexpr )*{name}\(|.*\boperator", member)
        elif not member.startswith("static "):
            fields += 1 + member.count(",")
    return fields, functions, behaves


def classes(text):
    """(line, name, fields, functions, behaves) of each class that is defined in the text."""
    code = re.sub(r'"(?:\\.|[^"\\\n])*"|\'(?:\\.|[^\'\\\n])\'', "0", without_comments(text))
    code = re.sub(r"^[ \t]*#.*$", "", code, flags=re.M)
    for head in HEAD.finditer(code):
        if not re.search(r"\benum\s*$", code[:head.start()]):
            name = head.group(1).split("::")[-1]
            body = code[head.end():end_of(code, head.end() - 1) - 1]
            yield code.count("\n", 0, head.start()) + 1, name, *count(name, body)


def check_class_sizes(path, text, report):
    """A record, which only holds data, may have any number of fields."""
    for line, name, fields, functions, behaves in classes(text):
        if (behaves and name not in RELEASED
                and (fields > FIELDS_MAX or functions > FUNCTIONS_MAX)):
            report(f"{path}:{line}", f"{name} has {fields} fields and {functions} functions, at "
                   f"most {FIELDS_MAX} and {FUNCTIONS_MAX}: find its second job")


def check_classes(report):
    for path in files(".h", ".cpp"):
        if path.startswith(("broker_core/", "sim/")):
            check_class_sizes(path, (ROOT / path).read_text(), report)
