"""Rewrites the installed pages so that none of them links to a file that is not installed.

  unlink_sources.py FOLDER PAGE...      FOLDER: PREFIX/share/brokersim; PAGE: relative to it

Such a link becomes its text, followed by the path that the file has in a checkout.
"""

import pathlib
import posixpath
import re
import sys
import urllib.parse

# Code matches first, so that it stays as it is. The text of a link may contain code.
CODE_OR_LINK = re.compile(
    r"^ *```.*?^ *```|`[^`\n]+`|!?\[(?P<text>(?:`[^`\n]+`|[^][`])*)\]\((?P<target>[^)\s]+)\)",
    re.DOTALL | re.MULTILINE)


def without_dead_links(folder: pathlib.Path, page: str) -> str:
    def rewrite(found: re.Match[str]) -> str:
        target = urllib.parse.urlsplit(found["target"] or "")
        if target.scheme or not target.path:
            return found[0]
        path = posixpath.normpath(
            posixpath.join(posixpath.dirname(page), urllib.parse.unquote(target.path)))
        if (folder / path).exists():
            return found[0]
        names_the_file = f"/{path}".endswith("/" + found["text"].strip("`/"))
        return f"`{path}`" if names_the_file else f"{found['text']} (`{path}`)"

    return CODE_OR_LINK.sub(rewrite, (folder / page).read_text(encoding="utf-8"))


def main(folder: pathlib.Path, pages: list[str]) -> None:
    for page in pages:
        (folder / page).write_text(without_dead_links(folder, page), encoding="utf-8")


if __name__ == "__main__":
    main(pathlib.Path(sys.argv[1]), sys.argv[2:])
