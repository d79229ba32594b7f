"""failing-run.svg: the tutorial's failing run, cut out of the page that `brokersim report` writes.

A script in that page draws the picture, so chromium opens it. The drawing, the headline and the
styles are the page's own; this module only chooses the range of events and adds a background.
"""

import html
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile

WIDTH = 860  # of the drawing, in pixels; about that of a README on GitHub
MARGIN = 12
HEAD = 56  # height of the headline and the line below it


def find(pattern: str, text: str) -> re.Match[str]:
    found = re.search(pattern, text, re.DOTALL)
    if found is None:
        raise ValueError(f"nothing matches {pattern} in:\n{text[:2000]}")
    return found


def chromium() -> str | None:
    names = ("chromium-headless-shell", "chromium", "chromium-browser")
    return next(filter(None, map(shutil.which, names)), None)


def write_report(brokersim: pathlib.Path, tutorial: str, folder: pathlib.Path) -> str:
    """Plays the tutorial's scenario with its bug and its seed, and returns the report."""
    scenario = json.loads(find(r"<<'END'\n(.*?)\nEND\n", tutorial)[1])
    scenario["plant"] = [find(r"git apply faults/mutants/([\w-]+)\.patch", tutorial)[1]]
    scenario["expect"] = {"holds": None, "violates": "no_lost_acks"}
    file = folder / f"{scenario['name']}.json"
    file.write_text(json.dumps(scenario))
    seed = find(r"FAIL +\S+ +seed (0x\w+)", tutorial)[1]
    done = subprocess.run([brokersim, "report", file, "--seed", seed, "--out", "report.html"],
                          cwd=folder, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise RuntimeError(f"brokersim report exits with {done.returncode}:\n{done.stderr}")
    return (folder / "report.html").read_text()


def drawn_page(report: str, folder: pathlib.Path) -> str:
    """The report after its script has run, zoomed to the life of the lost message."""
    browser = chromium()
    if browser is None:
        raise RuntimeError("the picture needs chromium; `./dev packages` installs it")
    life = find(r"sent success at event (\d+);[^<]*? it at event (\d+)", report)
    page = folder / "fixed-width.html"
    page.write_text(report.replace("</style>", f".canvas{{width:{WIDTH}px}}</style>", 1))
    link = f"{page.as_uri()}#from={int(life[1]) - 100}&to={int(life[2]) + 10}"
    as_root = ["--no-sandbox"] if os.geteuid() == 0 else []  # it has none for root
    return subprocess.run(
        [browser, "--headless", "--disable-gpu", "--disable-background-networking",
         "--host-resolver-rules=MAP * ~NOTFOUND", f"--user-data-dir={folder}/profile", *as_root,
         "--dump-dom", link], capture_output=True, text=True, timeout=120, check=True).stdout


def styles_for(shapes: str, sheet: str) -> str:
    """The colours of both themes, and the rules of the page that apply to these shapes."""
    used = {name for names in re.findall(r'class="([^"]*)"', shapes) for name in names.split()}

    def applies(selector: str) -> bool:
        classes = set(re.findall(r"\.([\w-]+)", selector))
        return (selector in (":root", "svg text") or "prefers-color-scheme" in selector
                or (bool(classes) and classes <= used and selector != ".canvas"
                    and not re.search(r":|\.canvas svg", selector)))

    flat = re.sub(r"/\*.*?\*/|\n", "", sheet, flags=re.DOTALL)
    rules = re.findall(r"([^{}]+)(\{(?:[^{}]|\{[^{}]*\})*\})", flat)
    return "\n".join(selector + body for selector, body in rules if applies(selector))


def text_of(markup: str) -> str:
    return html.escape(html.unescape(re.sub(r"<[^>]*>", "", markup)), quote=False)


def failing_run(brokersim: pathlib.Path, tutorial: str) -> str:
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        page = drawn_page(write_report(brokersim, tutorial, folder), folder)
    verdict, headline = find(r"<h1>(.*?</span>)(.*?)</h1>", page).groups()
    rule = text_of(find(r"First broken rule.*?</a>: (.*?)</p>", page)[1])
    height, drawing = find(rf'<svg viewBox="0 0 {WIDTH} (\d+)"[^>]*>(.*?)</svg>', page).groups()
    drawing = re.sub(r'<path class="cursor".*?</path>| data-\w+="[^"]*"', "", drawing)
    # Browsers may differ in the last digits.
    drawing = re.sub(r"\d+\.\d{7,}", lambda number: f"{float(number[0]):.1f}", drawing)
    drawing = re.sub(r"></(?:path|rect)>", "/>", drawing).replace("><", ">\n<")
    size = f'width="{WIDTH + 2 * MARGIN}" height="{int(height) + HEAD + MARGIN}"'
    shapes = (
        f'<rect {size} rx="6" style="fill:var(--paper)"/>\n'
        f'<text x="{MARGIN}" y="26" style="font-size:17px;font-weight:700">'
        f'<tspan class="bad-text">{text_of(verdict).upper()}</tspan>{text_of(headline)}</text>\n'
        f'<text x="{MARGIN}" y="45" style="font-size:13px">{rule}</text>\n'
        f'<svg class="canvas" x="{MARGIN}" y="{HEAD}" width="{WIDTH}" height="{height}">\n'
        f"{drawing}\n</svg>")
    styles = styles_for(shapes, find(r"<style>(.*?)</style>", page)[1])
    return (f'<svg xmlns="http://www.w3.org/2000/svg" {size} role="img" '
            f'viewBox="0 0 {WIDTH + 2 * MARGIN} {int(height) + HEAD + MARGIN}">\n'
            f"<title>A failing run, drawn by brokersim report</title>\n"
            f"<style>\n{styles}\n</style>\n{shapes}\n</svg>\n")
