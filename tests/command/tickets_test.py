"""tickets.py against a stand-in for the issues of GitHub and GitLab, on loopback."""

import http.server
import json
import os
import subprocess
import threading
import urllib.parse

import pytest

from environment import ROOT

TOKEN = "secret"


class Issues(http.server.BaseHTTPRequestHandler):
    """Keeps the issues of its server in the terms of both services."""

    def answer(self):
        if TOKEN not in (self.headers["PRIVATE-TOKEN"], self.headers.get("Authorization", "")[7:]):
            self.send_error(401)
            return
        url = urllib.parse.urlparse(self.path)
        place = url.path.partition("/issues")[2].split("/")[1:]
        fields = json.loads(self.rfile.read(int(self.headers["Content-Length"] or 0)) or "{}")
        body = json.dumps(self.act(place, dict(urllib.parse.parse_qsl(url.query)), fields)).encode()
        self.send_response(200)
        self.end_headers()
        self.wfile.write(body)

    def act(self, place, query, fields):
        issues = self.server.issues
        if self.command == "GET":
            first = (int(query["page"]) - 1) * int(query["per_page"])
            return issues[::-1][first:first + int(query["per_page"])]
        if not place:
            issues.append(issue(len(issues) + 1) | fields)
            return issues[-1]
        one = issues[int(place[0]) - 1]
        if place[1:]:
            one["said"].append(fields["body"])
        else:
            one |= fields
            one["state"] = {"close": "closed", "reopen": "opened"}.get(
                fields.get("state_event"), one["state"])
        return one

    do_GET = do_POST = do_PUT = do_PATCH = answer

    def log_message(self, *_):
        pass


def issue(number):
    return {"number": number, "iid": number, "state": "open", "body": None, "description": None,
            "said": []}


@pytest.fixture
def server():
    with http.server.HTTPServer(("127.0.0.1", 0), Issues) as started:
        started.issues = []
        threading.Thread(target=started.serve_forever, args=(0.02,), daemon=True).start()
        yield started
        started.shutdown()


def file_tickets(server, service, folder, state, text, token=TOKEN):
    (folder / "tickets").mkdir(exist_ok=True)
    (folder / "summary.json").write_text("{}")
    (folder / "tickets/R7.md").write_text(
        f"<!-- brokersim bug R7: {state} -->\n# brokersim: A short\\_write\n\n{text}\n")
    url = f"http://127.0.0.1:{server.server_port}"
    return subprocess.run(
        [ROOT / "sim/campaign/ready/tickets.py", service, folder], capture_output=True, text=True,
        timeout=60, check=False,
        env={"PATH": os.environ["PATH"], "GITHUB_API_URL": url, "GITHUB_REPOSITORY": "o/r",
             "GITHUB_TOKEN": token, "CI_API_V4_URL": url, "CI_PROJECT_ID": "7",
             "TICKET_TOKEN": token})


@pytest.mark.parametrize("service, text", [("github", "body"), ("gitlab", "description")])
def test_a_bug_keeps_one_ticket(server, tmp_path, service, text):
    def told(state, words):
        return file_tickets(server, service, tmp_path, state, words).stdout

    assert told("gone", "never mind") == "R7: has no ticket\n"
    assert told("seen", "first") == "R7: opened 1\n"
    ticket = server.issues[0]
    assert ticket["title"] == "brokersim: A short_write" and "brokersim" in ticket["labels"]
    server.issues += [issue(number) for number in range(2, 150)]  # it is on the second page now
    assert told("seen", "second") == "R7: updated 1\n" and "second" in ticket[text]
    assert told("gone", "fixed") == "R7: closed 1\n" and ticket["state"] == "closed"
    assert told("gone", "fixed") == "R7: left 1 closed\n" and ticket["said"] == ["\nfixed\n"]
    assert told("seen", "back") == "R7: reopened 1\n" and ticket["state"] != "closed"


def test_mistakes_end_with_one_line(server, tmp_path):
    for token, says in (("wrong", "HTTP Error 401"), ("", "GITHUB_TOKEN is not set")):
        done = file_tickets(server, "github", tmp_path, "seen", "text", token)
        assert done.returncode == 1 and says in done.stderr and done.stderr.count("\n") == 1
