"""The picture of a run in a browser: it shows the failure, and keys, filters and links work.

Without the planted bugs, or without chromium, cases are skipped; where the environment variable CI
is set, a missing chromium fails them.
"""

import json
import os
import re
import subprocess
import sys

import pytest

import browser
from environment import BROKERSIM, ROOT

PLANTED = "incident-a-inline-wal-skipped"


def report(tmp_path, name, *arguments, cwd=ROOT):
    """Writes the report of a run, and returns its path."""
    out = tmp_path / f"{name}.html"
    done = subprocess.run([BROKERSIM, "report", *arguments, "--out", str(out)], cwd=cwd,
                          check=False, capture_output=True, text=True, timeout=600)
    if done.returncode == 77:
        pytest.skip(done.stderr)
    if done.returncode != 0:
        raise AssertionError(f"report exits with {done.returncode}: {done.stderr}")
    return out


def replay(*arguments):
    """What `replay` says about a run."""
    done = subprocess.run([BROKERSIM, "replay", *arguments], cwd=ROOT, check=False,
                          capture_output=True, text=True, timeout=600)
    return done.stdout + done.stderr


def data_of(page):
    """The data of the picture in a page, and where it stands."""
    found = re.search(r'id="run">(.*?)</script>', page.read_text(), flags=re.DOTALL)
    return json.loads(found.group(1)), found.span(1)


def see(page, script, fragment="", **more):
    seen = browser.open_page(page, fragment, script, **more)
    if isinstance(seen, dict) and "error" in seen:
        raise AssertionError(seen)
    return seen


class TestFailure:
    """A planted bug that loses acknowledged messages."""

    @pytest.fixture(autouse=True)
    def set_up(self, tmp_path):
        self.page = report(tmp_path, "planted", PLANTED, "--seed", "1")

    def see(self, script, fragment="", **more):
        return see(self.page, script, fragment, **more)

    def test_the_headline_says_what_clients_lost_then_the_rule_then_why(self):
        seen = self.see("return [text('h1'), ...[...document.querySelectorAll('h1 ~ p')].slice("
                        "0, 3).map((p) => p.textContent)];")
        assert re.search(r"fail: \d+ acknowledged messages? lost", seen[0])
        assert re.search(r"First broken rule, event \d+, .* R\d+: ", seen[1])
        assert re.search(r"R\d+ means: ", seen[2])
        assert re.search(r"^because n\d sent success.*\(message \d+/\d+\)", seen[3])

    def test_the_broken_rule_is_marked_and_selected(self):
        seen = self.see("""
            const mark = document.querySelector(".broken.first");
            return {rule: mark.dataset.rule, event: mark.dataset.event, now: text(".now"),
                stations: [...document.querySelectorAll(".word")].map((one) => one.textContent)};
        """)
        assert f"event {seen['event']}," in seen["now"]
        assert f"broken rule {seen['rule']}:" in seen["now"]
        assert "sent" in seen["stations"]
        assert "acked" in seen["stations"]

    def test_a_reader_steps_from_the_first_event_to_the_failure(self):
        seen = self.see("""
            const mark = document.querySelector(".broken.first").dataset.event;
            const now = () => text(".now strong").match(/event (\\d+)/)[1];
            press("Home");
            const passed = [now()];
            while (now() !== mark && passed.length < 2000) {
                press("ArrowRight");
                passed.push(now());
            }
            press("End");
            const last = now();
            press("f");
            return {mark, passed, last, found: now(), texts: text(".now")};
        """)
        assert seen["passed"][-1] == seen["mark"]
        numbers = [int(one) for one in seen["passed"]]
        assert numbers == sorted(set(numbers)), "each step leads to a later event"
        assert seen["last"] != seen["mark"]
        assert seen["found"] == seen["mark"]
        assert "broken rule" in seen["texts"]

    def test_the_life_of_a_message_leaves_the_names_of_the_lanes_free(self):
        seen = self.see("""
            const boxes = (place) => [...document.querySelectorAll(place)].map((one) =>
                one.getBBox());
            const gaps = [];
            for (let step = 0; step < 12; ++step) {
                press("+");
                press("ArrowRight", {shiftKey: true});
                const names = Math.max(...boxes(".lane").map((box) => box.x + box.width));
                gaps.push(...boxes(".life").map((box) => box.x - names));
            }
            return gaps;
        """)
        assert min(seen) >= 0

    def test_a_print_is_drawn_wide_whatever_the_window(self):
        seen = self.see("""
            const width = () => document.querySelector(".canvas svg").viewBox.baseVal.width;
            return ["resize", "beforeprint", "resize", "afterprint"].map((name) => {
                window.dispatchEvent(new Event(name));
                return width();
            });
        """, width=600)
        assert seen[0] < 600
        assert seen[1:] == [1100, 1100, seen[0]]

    def test_a_link_opens_the_same_event_and_filters(self):
        first = self.see("""
            press("ArrowRight"); press("ArrowRight"); press("+");
            return {link: location.hash, now: text(".now")};
        """)
        again = self.see("return {link: location.hash, now: text('.now')};", first["link"])
        assert again["now"] == first["now"]
        assert re.findall("event=[0-9]+", again["link"]) == \
            re.findall("event=[0-9]+", first["link"])

    def test_a_link_that_names_no_filters_removes_them(self):
        seen = self.see("""
            const state = () => [...document.querySelectorAll(".controls select, .controls input")]
                .map((one) => (one.type === "checkbox" ? one.checked : one.value));
            const go = (hash) => {
                location.hash = hash;
                window.dispatchEvent(new HashChangeEvent("hashchange"));
                return state();
            };
            return [state(), go("#event=90&broker=1&heartbeats=1&scale=1&message="),
                go("#event=90")];
        """)
        assert seen[1] == ["", "-1", "1", "0", True, True]
        assert seen[2] == seen[0]

    def test_links_with_nonsense_show_the_failure(self):
        for link in ("#event=99999999999", "#event=x&broker=77&partition=none&message=8/8/8",
                     "#from=9&to=3&event=-4", "#%%%"):
            print("case:", link)
            seen = self.see("return [text('.now'), document.querySelectorAll("
                            "'.canvas svg').length];", link)
            assert "broken rule" in seen[0]
            assert seen[1] == 1

    def test_the_message_filter_takes_names_and_says_which_do_not_exist(self):
        seen = self.see("""
            const field = document.querySelector(".controls input[type=text]");
            const shown = () => document.querySelectorAll(".canvas .station").length;
            const enter = (name) => {
                field.value = name;
                field.dispatchEvent(new Event("change"));
            };
            const one = shown();
            enter("77/12345");
            const refused = text(".now");
            enter("");
            return {one, refused, all: shown()};
        """)
        assert seen["one"] > 2
        assert "no message 77/12345" in seen["refused"]
        assert seen["all"] == 0

    def test_keys_work_before_anything_has_the_focus(self):
        seen = self.see("""
            const before = text(".now strong");
            document.body.dispatchEvent(
                new KeyboardEvent("keydown", {key: "ArrowRight", bubbles: true}));
            return [before, text(".now strong")];
        """)
        assert seen[0] != seen[1]

    def test_keys_work_on_buttons_but_not_in_fields(self):
        seen = self.see("""
            return ["button", "input[type=text]", "select"].map((control) => {
                const before = text(".now strong");
                document.querySelector(`.controls ${control}`).dispatchEvent(
                    new KeyboardEvent("keydown", {key: "ArrowRight", bubbles: true}));
                return before !== text(".now strong");
            });
        """)
        assert seen == [True, False, False]

    def test_it_fits_a_phone(self):
        seen = self.see("return [document.documentElement.scrollWidth, innerWidth,"
                        "document.querySelector('.canvas svg').getBoundingClientRect().width];",
                        width=500)
        assert seen[0] <= seen[1]
        assert seen[2] <= seen[1]

    def test_nothing_is_fetched_and_a_drawing_stands_in_without_scripts(self):
        text = self.page.read_text()
        assert not re.search(r"(?:src|href)=\"(?!#)", text)
        assert not re.search(r"@import|url\(", text)
        still = text[text.index('<div id="picture">'):text.index('<script type="application/json"')]
        assert "<svg" in still


class TestStandstill:
    """A planted bug after which a broker answers no more requests; connections were reset."""

    @pytest.fixture(autouse=True)
    def set_up(self, tmp_path):
        self.page = report(tmp_path, "standstill", "admission-leaks", "--seed",
                           "0x910a2dec89025cc1")

    def test_it_opens_at_a_needed_fault_and_the_deadline_is_marked(self):
        seen = see(self.page, """const first = text(".now");
            press("f");
            return [first, document.querySelector(".broken.first").dataset.rule, text(".now")];""")
        assert re.search(r"fault \S+ \((reset|half_open)\) begins", seen[0])
        assert seen[1] == "L2"
        assert "broken rule L2" in seen[2]

    def test_the_headline_says_so(self):
        assert "the cluster did not recover" in see(self.page, "return text('h1');")

    def test_no_label_is_cut_at_the_right_edge(self):
        seen = see(self.page, """
            const beyond = [];
            for (const key of ["f", "0", "End"]) {
                press(key);
                const svg = document.querySelector(".canvas svg");
                beyond.push(...[...svg.querySelectorAll("text")].filter((one) =>
                    one.getBBox().x + one.getBBox().width > svg.viewBox.baseVal.width
                ).map((one) => one.textContent));
            }
            return beyond;
        """, width=500)
        assert seen == []

    def test_a_fault_that_is_over_has_an_end(self):
        data, _ = data_of(self.page)
        resets = [one for one in data["faults"] if one["kind"] == "reset" and one["effective"]]
        assert len(resets) > 5
        assert all(one["until"] >= one["at"] for one in resets), resets


SHAPES = """
    const shapes = (style) => [...document.querySelectorAll(`.canvas path.${style}`)].reduce(
        (sum, one) => sum + one.getAttribute("d").match(/M/g).length, 0);
"""


class TestCluster:
    """Runs of several brokers, without a planted bug."""

    def test_each_copy_of_a_message_is_written_and_then_synced(self, tmp_path):
        scenario = tmp_path / "two-steps.json"
        scenario.write_text(json.dumps({
            "format": 1, "name": "two-steps", "why": "A test.", "extends": "base-three-brokers",
            "cluster": {"disk": {"joins_syncs": False}}}))
        page = report(tmp_path, "sound", scenario, "--seed", "1")
        seen = see(page, SHAPES + "return [shapes('written'), shapes('synced')];", "#message=1/100")
        assert seen == [3, 3]

    def test_an_event_of_a_busy_run_opens_with_its_surroundings(self, tmp_path):
        page = report(tmp_path, "busy", "base-three-brokers", "--seed", "1")
        seen = see(page, SHAPES + """
            const [, , partition] = document.querySelectorAll(".controls select");
            const [beats] = document.querySelectorAll(".controls input[type=checkbox]");
            const counts = [shapes("flight")];
            partition.value = 1;
            partition.dispatchEvent(new Event("change"));
            counts.push(shapes("flight"));
            beats.click();
            counts.push(shapes("flight"));
            press("0");
            return [...counts, shapes("flight")];
        """, "#event=5000&message=1/100")
        one_message, other_partition, with_heartbeats, whole = seen
        assert one_message > 3
        for near in (other_partition, with_heartbeats):
            assert near > 20
            assert near < 100
        assert whole > 500

    def test_only_replicas_recover_and_each_lost_message_has_a_cross(self, tmp_path):
        page = report(tmp_path, "members", "joint-change-under-partition", "--seed", "1")
        data, _ = data_of(page)
        flights = data["flights"]
        lost = [took for took, partition, cargo in zip(
            flights["took"], flights["partition"], flights["cargo"])
            if took < 0 and partition == 0 and cargo not in (4, 5)]  # no heartbeats
        seen = see(page, SHAPES + """
            press("0");
            return {roles: [...document.querySelectorAll(".role")].map((one) => one.textContent),
                crosses: shapes("gone")};
        """, "#partition=orders/0&message=", width=500)
        assert seen["roles"].count("no replica") == 2
        assert "recovers" not in seen["roles"]
        assert len(lost) > 100
        assert seen["crosses"] == len(lost)

    def test_a_deleted_replica_does_not_recover(self, tmp_path):
        page = report(tmp_path, "deleted", "topic-is-deleted-while-its-leader-dies", "--seed", "1")
        last_roles = see(page, SHAPES + """
            press("0");
            const lanes = new Map();  // by height: the role that is drawn last
            for (const one of document.querySelectorAll(
                    ".canvas path:is(.no-replica, .recovers, .follows)")) {
                lanes.set(one.getBBox().y, one.getAttribute("class"));
            }
            return [...lanes.values()];
        """, "#partition=orders/0&message=")
        assert last_roles[1:] == ["no-replica"] * 3  # after the lane of the clients

    def test_the_head_says_what_the_budget_excused_or_forbade(self, tmp_path):
        def head(scenario):
            text = report(tmp_path, scenario, scenario, "--seed", "1").read_text()
            return text[text.index("<h1>"):text.index('id="picture"')]
        assert re.search("(?s)BUDGET_EXCEEDED.*unavailable, excused", head("lying-majority-loses"))
        assert "forbade the loss: damage budget" in head("lying-majority-refused")

    def test_refusals_and_snapshot_replies_are_named(self, tmp_path):
        def cargos(scenario):
            flights = data_of(report(tmp_path, scenario, scenario, "--seed", "1"))[0]["flights"]
            return set(zip(flights["cargo"], flights["refused"]))
        produce_response, snapshot_reply = 1, 13
        assert {(produce_response, 0), (produce_response, 1)} < cargos("disk-full")
        assert (snapshot_reply, 0) in cargos("snapshot-behind-retention")

    def test_the_bar_of_a_fault_has_its_target_and_all_its_stages(self, tmp_path):
        data, _ = data_of(report(tmp_path, "stages", "floor-start-order", "--seed", "1"))
        assert sum(data["events"]["time"][:data["faults"][0]["until"] + 1]) > 1e6
        data, _ = data_of(report(tmp_path, "target", "leader-leaves-the-group", "--seed", "1"))
        assert data["faults"][0]["target"] == "n1"

    def test_a_refused_start_is_told(self, tmp_path):
        run = ("bit-rot-hard-state", "--seed", "3")
        assert "n2: could not start" in replay(*run, "--log", "short")
        assert "n2 could not start at" in report(tmp_path, "refused", *run).read_text()

    def test_only_failures_can_be_shrunk(self, tmp_path):
        run = ("start-conflict-undeclared", "--seed", "1")
        text = replay(*run)
        assert "VOID" in text
        assert " report " in text
        assert "shrink" not in text
        assert " shrink " not in report(tmp_path, "void", *run).read_text()

    def test_commands_name_the_program_as_it_was_called(self, tmp_path):
        scenario = ROOT / "scenarios/library/base/base-three-brokers.json"
        page = report(tmp_path, "elsewhere", str(scenario), "--seed", "1", cwd=tmp_path)
        assert see(page, "return text('.now code');").startswith(f"{BROKERSIM} replay ")


def steps(values):
    return [now - before for before, now in zip([0, *values], values)]


class TestOverwritten:
    """n1 appends a message as entry 5 and sends it; n2 truncates it, and sends another entry 5."""

    @pytest.fixture(autouse=True)
    def set_up(self, tmp_path):
        sound = report(tmp_path, "data", "base-three-brokers", "--seed", "1")
        data, (begin, end) = data_of(sound)
        steps_of = ["appended", "appended", "truncated"]
        names = ["sent", "received", "admitted", "appended", "written", "synced", "committed",
                 "ack sent", "acked", "truncated", "lost"]
        data.update({
            "brokers": 3, "partitions": ["orders/0"], "faults": [],
            "focus": {"event": 10, "message": 0, "partition": 0},
            "events": {"number": steps(list(range(10, 20))), "time": steps(list(range(10, 20)))},
            "flights": {
                "at": steps([0, 6]), "took": [1, 1], "cargo": [2, 2], "from": [1, 2], "to": [2, 3],
                "partition": [0, 0], "term": [1, 2], "first": [5, 5], "last": [5, 5],
                "refused": [0, 0]},
            "stations": {
                "at": steps([0, 1, 4]), "step": [names.index(one) for one in steps_of],
                "node": [1, 2, 2], "message": [0, 0, 0], "count": [1, 1, 1],
                "index": steps([5, 5, 5])},
            "disk": {"at": [], "node": [], "partition": [], "written": [], "synced": []},
            "moments": {
                "at": steps([7, 8]), "change": [13, 13], "node": [1, 2], "partition": [-1, -1],
                "term": [0, 0], "committed": [0, 0], "appended": [0, 0], "fault": [0, 0]},
            "texts": {"0": "R1: one", "1": "R2: two"},
            "messages": {"producer": [1], "sequence": [7], "partition": [0]}})
        text = sound.read_text()
        self.page = tmp_path / "overwritten.html"
        self.page.write_text(text[:begin] + json.dumps(data) + text[end:])

    def test_the_life_of_a_message_has_no_appends_of_another_entry(self):
        seen = see(self.page, SHAPES + "return [shapes('append.term1'), shapes('append.term2')];")
        assert seen == [1, 0]

    def test_the_first_broken_rule_stays_the_first_behind_a_filter(self):
        script = """return [...document.querySelectorAll(".broken text")].map(
            (one) => one.textContent);"""
        assert see(self.page, script) == ["R1 broken", "R2"]
        assert see(self.page, script, "#broker=2") == ["R2"]


class TestLongRun:
    """A hundred thousand events."""

    def test_it_stays_below_5_megabytes_and_opens_at_once(self, tmp_path):
        scenario = tmp_path / "long-run.json"
        base = ROOT / "scenarios/library/base/base-three-brokers.json"
        scenario.write_text(json.dumps({
            "format": 1, "name": "long-run", "why": "A test.",
            "extends": os.path.relpath(base, scenario.parent.resolve()),
            "workload": {"messages": 10_000, "rate": "1000/s"}}))
        page = report(tmp_path, "long", scenario, "--seed", "1")
        assert page.stat().st_size < 5_000_000
        events = re.search(r"\d+ events", page.read_text()).group()
        assert int(events.split()[0]) >= 100_000
        seen = browser.open_page(page, "", """
            const begin = performance.getEntriesByType("navigation")[0];
            return {shown: document.querySelectorAll(".canvas svg path").length,
                ms: begin.loadEventStart - begin.startTime};
        """)
        assert seen["shown"] > 5
        print(f"{events}, {page.stat().st_size} bytes, {seen['ms']} ms to load", file=sys.stderr)


def test_members_have_lanes_with_generations_joins_and_commits(tmp_path):
    page = report(tmp_path, "group", "zombie-cannot-commit", "--seed", "1")
    seen = see(page, SHAPES + """
        const all = (style) => [...document.querySelectorAll(style)].map((one) => one.textContent);
        return {texts: all(".canvas text"), owns: all(".owns").length, joins: shapes("join"),
            commits: shapes("commit.ok"), refused: shapes("commit.fail")};
    """)
    assert {"billing/1", "billing/2", "generation 1", "generation 2"} <= set(seen["texts"])
    assert min(seen["owns"], seen["joins"], seen["commits"], seen["refused"]) > 0, seen


def test_a_member_is_followed_and_does_not_crash_when_the_run_ends(tmp_path):
    page = report(tmp_path, "group", "zombie-cannot-commit", "--seed", "1")
    seen = see(page, """
        const told = [];
        press("Home");
        for (let before; before !== text(".now strong"); press("ArrowRight")) {
            before = text(".now strong");
            told.push(text(".now ul"));
        }
        return told.join(" ");
    """, "#member=billing/2")
    assert "billing/2.1: joins" in seen and "the drain phase begins" in seen
    assert "billing/1.1: joins" not in seen and "crashes" not in seen
    assert seen.count("sends an append") < seen.count("billing/2.1: "), "replication is left out"


@pytest.mark.parametrize("width, height", [(1200, 900), (390, 700)], ids=["desktop", "phone"])
class TestAgainstReplay:
    """The page says what `replay` says, at both widths."""

    RUN = ("vote-ignores-the-log", "--seed", "1")

    @pytest.fixture(autouse=True)
    def set_up(self, tmp_path, width, height):
        page = report(tmp_path, "votes", *self.RUN)
        self.see = lambda script, link="": see(page, script, link, width=width, height=height)

    def test_the_panel_is_the_state_at_each_cause(self):
        seen = self.see("""
            await until(() => document.querySelector(".state table"));
            return ["f", "c", "c", "c"].map((key) => {
                press(key);
                const cells = [...document.querySelectorAll(".state td[data-path]")];
                return {event: document.querySelector(".state").dataset.event, now: text(".now"),
                    values: Object.fromEntries(cells.filter((one) => one.textContent).map((one) =>
                        [one.dataset.path, one.textContent])),
                    changed: cells.filter((one) => one.className).map((one) => one.dataset.path)};
            });
        """)
        for place, shown in enumerate(seen):
            event = int(shown["event"])
            assert f"event {event}," in shown["now"]
            assert place == 0 or f"Step {place} of" in shown["now"]
            values = json.loads(replay(*self.RUN, "--state-at", str(event), "--json"))["values"]
            assert shown["values"] == {
                path: value if isinstance(value, str) else json.dumps(value)
                for path, value in values.items()
                if not path.startswith("in_flight") and "orders/1" not in path}
            changes = json.loads(replay(*self.RUN, "--state-at", f"{event - 1}..{event}", "--json"))
            assert set(shown["changed"]) == {
                one["path"] for one in changes["changes"] if "orders/1" not in one["path"]}

    def test_bars_begin_and_end_at_their_events_whatever_the_filter(self):
        log = replay(*self.RUN, "--log", "full", "--window", "1..8000")
        # The longest fault, since a short bar is widened to stay visible.
        spans = re.findall(r"(?s)([\d.]+) s +fault (\S+) [^\n]* begins(?=.*?([\d.]+) s +fault \2 "
                           r"[^\n]* ends)", log)
        fault, ends = max(spans, key=lambda one: float(one[2]) - float(one[0]))[1], []
        for words in (f"fault {fault} .* begins", f"fault {fault} .* ends",
                      "n1/1 orders/0 leader term 2", "n1/1 orders/0 deposed"):
            ends.append(int(re.search(rf"^ *(\d+) .* s +{words}", log, re.M)[1]))
        for broker in (0, 2):
            seen = self.see(f"""
                const cursor = (event) => {{
                    location.hash = `#event=${{event}}&broker={broker}&from=1&to=8000`;
                    window.dispatchEvent(new HashChangeEvent("hashchange"));
                    const box = document.querySelector(".cursor").getBBox();
                    return [text(".now strong"), box.x + box.width / 2];
                }};
                const span = (place) => {{
                    const box = document.querySelector(place).getBBox();
                    return [box.x, box.x + box.width];
                }};
                return [{ends}.map(cursor), [...span("[data-fault='{fault}']"),
                    ...span(".leads.term2[data-node='1']")]];
            """)
            for event, (now, cursor), edge in zip(ends, *seen):
                assert now.startswith(f"event {event},") and abs(cursor - edge) < 1

    def test_buttons_and_text_stay_on_one_screen(self):
        seen = self.see("""
            await until(() => document.querySelector(".state table"));
            document.querySelector(".state").scrollIntoView();
            const boxes = [...document.querySelectorAll(".stepper button, .now")].map((one) =>
                one.getBoundingClientRect());
            return [boxes.every((box) => box.top >= 0 && box.bottom <= innerHeight / 2),
                document.documentElement.scrollWidth <= innerWidth];
        """)
        assert seen == [True, True]

    def test_reloads_and_filters_keep_the_zoom_and_a_click_takes_its_lane(self):
        zoom = 'location.hash.match(/from=.*?&to=[^&]*/)[0]'
        link, first = self.see(f'press("+"); return [location.hash, {zoom}];')
        seen = self.see(f"""
            const zooms = [{zoom}];
            const clicks = [1, 2, 3].map((node) => {{
                const lane = document.querySelector(`[data-node='${{node}}']`);
                const box = lane.getBoundingClientRect();
                document.querySelector(".canvas").dispatchEvent(new MouseEvent("click",
                    {{clientX: innerWidth / 2, clientY: box.top + box.height / 2}}));
                return text(".now ul");
            }});
            const broker = document.querySelectorAll(".controls select")[1];
            broker.value = 2;
            broker.dispatchEvent(new Event("change"));
            return [[...zooms, {zoom}], clicks];
        """, link)
        assert seen[0] == [first, first]
        assert len(set(seen[1])) == 3
        assert all(f"n{node}" in told for node, told in enumerate(seen[1], 1))
