"""The house rules for pages notice what they are meant to notice."""

import pathlib
import sys

import pytest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "house"))

import words  # noqa: E402


def breaches(check, text, **more):
    places = []
    check("page.md", text, lambda where, what: places.append(where), **more)
    return places


def row(characters):
    return "| " + "x" * (characters - 4) + " |"


def test_the_manual_is_among_the_checked_pages():
    assert {"README.md", "docs/tutorial.md", "docs/reference/knobs.md"} <= set(words.pages())


def test_a_table_row_has_at_most_300_characters():
    assert breaches(words.check_table_rows, f"{row(300)}\n{row(301)}\n   {row(301)}\n") == [
        "page.md:2", "page.md:3"]
    assert breaches(words.check_table_rows, f"```\n{row(301)}\n```\n{'x' * 301}\n") == []


@pytest.mark.parametrize("link, is_dead", [
    ("folder/README.md#a-heading", False), ("folder/#a-heading", False), ("folder", False),
    ("folder/#in-code", True), ("folder/README.md#none", True), ("none.svg", True)])
def test_links_are_resolved_below_the_given_root(tmp_path, link, is_dead):
    (tmp_path / "folder").mkdir()
    (tmp_path / "folder/README.md").write_text("# A heading\n\n```\n# in code\n```\n")
    text = f"1. A step:\n\n   ```\n   [x](in-code)\n   ```\n[x]({link})\n"
    assert breaches(words.check_page, text, root=tmp_path) == ["page.md:6"] * is_dead
