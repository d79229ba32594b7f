#!/usr/bin/env python3
"""Keeps one ticket for each bug of a campaign, from the texts in its folder tickets/.

  tickets.py github FOLDER    needs GITHUB_API_URL, GITHUB_REPOSITORY and GITHUB_TOKEN
  tickets.py gitlab FOLDER    needs CI_API_V4_URL, CI_PROJECT_ID and TICKET_TOKEN

It opens a ticket for a new bug, updates or reopens that of an ongoing one, and closes that of a bug
which is probably fixed. It finds its tickets by the label `brokersim` and the first line of their
text, so people may change their titles.
"""

import argparse
import dataclasses
import itertools
import json
import os
import pathlib
import re
import sys
import urllib.request
from typing import Any, Iterator

LABEL = "brokersim"
MARK = re.compile(r"<!-- brokersim bug (\S+): (seen|gone) -->")
PAGE_SIZE = 100


@dataclasses.dataclass(frozen=True)
class Tracker:
    """The terms in which one service speaks of its issues."""
    issues_url: str
    token_header: tuple[str, str]
    number: str
    text: str
    comments: str
    update: str  # the HTTP method
    label: dict[str, Any]
    close: dict[str, str]
    reopen: dict[str, str]

    def call(self, method: str, path: str, fields: dict[str, Any] | None = None) -> Any:
        request = urllib.request.Request(
            self.issues_url + path, method=method, headers={"Content-Type": "application/json"},
            data=None if fields is None else json.dumps(fields).encode())
        request.add_unredirected_header(*self.token_header)
        with urllib.request.urlopen(request, timeout=60) as answer:
            return json.load(answer)

    def issues(self) -> Iterator[dict[str, Any]]:
        """Open and closed ones, the newest first."""
        for page in itertools.count(1):
            some = self.call("GET", f"?labels={LABEL}&state=all&per_page={PAGE_SIZE}&page={page}")
            yield from some
            if len(some) < PAGE_SIZE:
                return


def variable(name: str) -> str:
    return os.environ.get(name) or sys.exit(f"tickets: the variable {name} is not set")


def github() -> Tracker:
    return Tracker(f"{variable('GITHUB_API_URL')}/repos/{variable('GITHUB_REPOSITORY')}/issues",
                   ("Authorization", f"Bearer {variable('GITHUB_TOKEN')}"),
                   number="number", text="body", comments="comments", update="PATCH",
                   label={"labels": [LABEL]}, close={"state": "closed"}, reopen={"state": "open"})


def gitlab() -> Tracker:
    return Tracker(f"{variable('CI_API_V4_URL')}/projects/{variable('CI_PROJECT_ID')}/issues",
                   ("PRIVATE-TOKEN", variable("TICKET_TOKEN")),
                   number="iid", text="description", comments="notes", update="PUT",
                   label={"labels": LABEL}, close={"state_event": "close"},
                   reopen={"state_event": "reopen"})


def settle(tracker: Tracker, text: str, is_seen: bool, issue: dict[str, Any] | None) -> str:
    """Brings one bug's ticket in line with its text, and says what it did."""
    mark, title, rest = text.split("\n", 2)
    fields = {tracker.text: f"{mark}\n{rest}"}
    if issue is None:
        if not is_seen:
            return "has no ticket"
        plain = re.sub(r"\\(.)", r"\1", title.removeprefix("# "))[:250]
        opened = tracker.call("POST", "", fields | tracker.label | {"title": plain})
        return f"opened {opened[tracker.number]}"
    number = issue[tracker.number]
    is_closed = issue["state"] == "closed"
    if is_seen:
        tracker.call(tracker.update, f"/{number}", fields | (tracker.reopen if is_closed else {}))
        return f"{'reopened' if is_closed else 'updated'} {number}"
    if is_closed:
        return f"left {number} closed"
    tracker.call("POST", f"/{number}/{tracker.comments}", {"body": rest})
    tracker.call(tracker.update, f"/{number}", tracker.close)
    return f"closed {number}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("service", choices=["github", "gitlab"])
    parser.add_argument("folder", type=pathlib.Path)
    options = parser.parse_args()
    if not (options.folder / "summary.json").is_file():
        sys.exit(f"tickets: {options.folder} holds no report of a campaign")
    tracker = github() if options.service == "github" else gitlab()
    try:
        by_bug: dict[str, dict[str, Any]] = {}
        for issue in tracker.issues():
            if mark := MARK.match(issue[tracker.text] or ""):
                by_bug.setdefault(mark[1], issue)
        for path in sorted(options.folder.glob("tickets/*.md")):
            text = path.read_text(encoding="utf-8")
            if mark := MARK.match(text):
                print(f"{mark[1]}: {settle(tracker, text, mark[2] == 'seen', by_bug.get(mark[1]))}")
    except (OSError, ValueError) as error:
        sys.exit(f"tickets: {tracker.issues_url}: {error}")


if __name__ == "__main__":
    main()
