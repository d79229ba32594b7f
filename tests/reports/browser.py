"""Chromium without a window and without a network: opens local pages for the tests."""

import html
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile

from environment import missing

PATIENCE = 120
# Written at the end of a page: runs the script of a test, and leaves its answer in the page.
PROBE = """<script>
window.addEventListener("load", async () => {
    const press = (key, more) => document.querySelector(".canvas").dispatchEvent(
        new KeyboardEvent("keydown", {key, bubbles: true, cancelable: true, ...more}));
    const text = (place) => (document.querySelector(place) || {textContent: ""}).textContent;
    const until = async (holds) => {
        while (!holds()) {
            await new Promise((wake) => setTimeout(wake, 10));
        }
    };
    let seen = null;
    try {
        seen = await (async () => { %s })();
    } catch (error) {
        seen = {error: String(error)};
    }
    const answer = document.createElement("pre");
    answer.id = "seen";
    answer.textContent = JSON.stringify(seen);
    document.body.append(answer);
});
</script>
"""


def chromium():
    """The program; skips the test without it, and fails it where CI is set."""
    names = ("chromium-headless-shell", "chromium", "chromium-browser")  # the fastest first
    return next(filter(None, map(shutil.which, names)), None) or missing("chromium")


def open_page(page, fragment="", script="return null;", width=1200, height=900, shot=None):
    """Opens a page (a path), runs `script` in it, and returns its answer.

    press(key) sends a key to the picture, text(selector) reads an element, and
    `await until(function)` waits. shot: a file for a screenshot of the page instead; the answer is
    then None.
    """
    with tempfile.TemporaryDirectory(prefix="brokersim-browser-") as folder:
        copy = pathlib.Path(folder) / "page.html"
        copy.write_text(pathlib.Path(page).read_text() + PROBE % script)
        command = [chromium(), "--headless", "--disable-gpu", "--no-first-run",
                   "--disable-background-networking", "--disable-component-update",
                   "--disable-sync", "--host-resolver-rules=MAP * ~NOTFOUND",
                   f"--user-data-dir={folder}/profile", f"--window-size={width},{height}"]
        if os.geteuid() == 0:
            command.append("--no-sandbox")  # as root it has none
        if "await " in script:
            command.append("--virtual-time-budget=600000")
        command.append(f"--screenshot={shot}" if shot else "--dump-dom")
        done = subprocess.run([*command, copy.as_uri() + fragment], capture_output=True, text=True,
                              timeout=PATIENCE, check=False)
    if done.returncode != 0:
        raise AssertionError(f"chromium exits with {done.returncode}: {done.stderr[-800:]}")
    if shot:
        return None
    answer = re.search(r'<pre id="seen">(.*?)</pre>', done.stdout, flags=re.DOTALL)
    if answer is None:
        raise AssertionError(f"the page did not answer: {done.stdout[-800:]}")
    return json.loads(html.unescape(answer.group(1)))
