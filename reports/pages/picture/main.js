// The interactive picture: controls, keys, links, and the selected event.

class Picture {
    constructor(host, run) {
        this.host = host;
        this.run = run;
        this.home = run.firstBroken ? run.firstBroken.at : placeOf(run, run.focus.event);
        this.opening = run.focus.opensAt ? placeOf(run, run.focus.opensAt) : this.home;
        this.panel = new StatePanel(run, document.getElementById("states").textContent);
        this.build();
        this.readLink();
        this.select();
        this.open();
        window.addEventListener("resize", () => this.draw());
        for (const name of ["beforeprint", "afterprint"]) {
            window.addEventListener(name, () => {
                this.printing = name === "beforeprint";
                this.draw();
            });
        }
        window.addEventListener("hashchange", () => {
            if (location.hash !== this.written) {
                this.readLink();
                this.select();
                this.open();
                this.host.scrollIntoView({block: "nearest"});
            }
        });
    }

    // -- Controls ---------------------------------------------------------------------------------

    build() {
        const button = (text, title, act) => make("button", {type: "button", title, onclick: act},
            text);
        const chosen = (label, key, options) => {
            const select = make("select", {onchange: () => {
                this.choice[key] = Number(select.value);
                const message = this.run.messages[this.choice.message];
                if (message && message.partition !== this.choice.partition) {
                    this.choice.message = -1;  // the message belongs to another partition
                }
                this.changed();
            }}, ...options.map(([value, text]) => make("option", {value}, text)));
            this.fields[key] = select;
            return make("label", {}, label, " ", select);
        };
        const ticked = (label, key) => {
            const box = make("input", {type: "checkbox", onchange: () => {
                this.choice[key] = box.checked;
                this.changed();
            }});
            this.fields[key] = box;
            return make("label", {}, box, " ", label);
        };
        this.fields = {};
        const message = make("input", {type: "text", size: 9, placeholder: "all",
            onchange: () => this.takeMessage(message.value)});
        this.fields.message = message;
        const brokers = Array.from({length: this.run.brokers}, (_, i) => [i + 1, `n${i + 1}`]);
        const ofCauses = this.run.causes.length === 0 ? [] : [
            button("◀ Cause", "the cause before (shift-C)", () => this.toCause(-1)),
            button("Cause ▶", "the next step in the chain of causes (C)", () => this.toCause(1))];
        const steps = make("div", {className: "controls"},
            button("◀ Earlier", "the event before (left arrow)", () => this.step(-1)),
            button("Later ▶", "the event after (right arrow)", () => this.step(1)), ...ofCauses,
            button("Failure", "the first broken rule (F)", () => this.go(this.home)));
        const members = chosen("Member", "member",
            [[-1, "all"], ...this.run.memberLanes.map((name, i) => [i, name])]);
        members.hidden = this.run.memberLanes.length === 0;
        const controls = make("div", {className: "controls"},
            button("+", "zoom in (+)", () => this.zoom(0.5)),
            button("−", "zoom out (-)", () => this.zoom(2)),
            button("Whole run", "everything that passes the filters (0)", () => this.frame()),
            make("label", {}, "Message ", message), members,
            chosen("Broker", "broker", [[0, "all"], ...brokers]),
            chosen("Partition", "partition", this.run.partitions.map((name, i) => [i, name])),
            ticked("heartbeats", "beats"), ticked("time to scale", "scale"));
        this.canvas = make("div", {className: "canvas", tabIndex: 0});
        this.canvas.setAttribute("role", "application");
        this.canvas.setAttribute("aria-label", "Messages between clients and brokers over time. " +
            "Left and right arrow: step through the events. F: the failure. Plus and minus: zoom.");
        this.now = make("div", {className: "now"});
        this.now.setAttribute("role", "status");
        this.near = make("ol", {className: "near"});
        this.near.setAttribute("aria-label", "events around this one");
        this.host.replaceChildren(make("div", {className: "stepper"}, steps, this.now), this.canvas,
            controls, this.near, this.panel.host);
        document.addEventListener("keydown", (event) => {
            // Before anything has the focus, Home and End still scroll the page.
            const free = event.target === document.body && !["Home", "End"].includes(event.key);
            const onControl = this.host.contains(event.target) &&
                !event.target.matches("select, input[type=text]");
            if (free || onControl) {
                this.onKey(event);
            }
        });
        this.listenToPointers();
    }

    takeMessage(name) {
        const found = name.trim() === "" ? -1 : messageNamed(this.run, name);
        if (found < 0 && name.trim() !== "") {
            this.now.textContent = this.run.hasAllMessages
                ? `This run has no message ${name.trim()}: write ` +
                    "PRODUCER/NUMBER, or nothing for all messages."
                : "The picture of a long run has one message at most. For another one: " +
                    `${this.run.program} explain ${this.run.subject} --message ${name.trim()}`;
            return;
        }
        this.choice.message = found;
        if (found >= 0) {
            this.choice.partition = this.run.messages[found].partition;
        }
        this.changed();
    }

    /// A filter keeps the zoom, unless nothing that passes it is in the view. A view of all of a
    /// few events, as of one message, is no zoom: it may span thousands of others.
    changed() {
        const [from, to] = this.shown();
        const isShown = (at) => this.run.numbers[at] >= from && this.run.numbers[at] <= to;
        const hasAllOfFew = this.marks.length < 150 && this.marks.every(({at}) => isShown(at));
        this.select();
        if (hasAllOfFew) {
            this.frame(this.closeUp());
        } else if (this.marks.length === 0 || this.marks.some(({at}) => isShown(at))) {
            this.show(from, to);
        } else {
            this.frame();
        }
    }

    /// Shows the range of the link, or else the events around the selected one.
    open() {
        if (this.range) {
            this.show(...this.range);
        } else {
            this.frame(this.closeUp());
        }
    }

    // -- What is visible --------------------------------------------------------------------------

    select() {
        const {message, broker, partition, beats, scale} = this.choice;
        const member = this.run.memberLanes[this.choice.member];
        const life = message < 0 ? null : lifeOf(this.run, message);
        const follows = (one) => (life ? life.has(one) : member === undefined);
        const here = (one) => broker === 0 || one.node === 0 || one.node === broker;
        const flights = this.run.flights.filter((one) => one.partition === partition &&
            (broker === 0 || one.from === broker || one.to === broker) && follows(one) &&
            (life || beats || !cargos[one.cargo].startsWith("heartbeat")));
        const disk = this.run.disk.filter((one) => one.partition === partition && here(one) &&
            follows(one));
        const stations = life ? this.run.stations.filter((one) => life.has(one) && here(one)) : [];
        const ofLanes = this.run.moments.filter((one) => one.change !== "committed" &&
            (one.partition === partition || !["became_leader", "stepped_down", "serving"].includes(
                one.change)));
        const moments = ofLanes.filter(here);
        const groupSteps = this.run.groupSteps.filter((one) => (member === undefined
            ? one.kind === "assign" || one.partitions.length === 0 ||
                one.partitions.includes(partition) : one.lane === member));
        // What a click can hit: each with its event, and its node or the lane of its member.
        this.marks = [...flights.flatMap((one) => [{at: one.at, node: one.from},
            ...(one.until < 0 ? [] : [{at: one.until, node: one.to}])]), ...disk, ...stations,
        ...moments, ...groupSteps];
        this.visible = new Uint8Array(this.run.numbers.length);
        for (const {at} of [...this.marks, ...this.run.causes, {at: this.choice.event}]) {
            this.visible[at] = 1;
        }
        // The roles, faults and assignments of all lanes are drawn, so their ends need a place.
        const placed = this.visible.slice();
        for (const {at} of [...ofLanes, ...this.run.groupSteps.filter((one) =>
            ["assign", "leave"].includes(one.kind))]) {
            placed[at] = 1;
        }
        const positions = positionsOf(this.run, placed, scale);
        this.axis = {numbers: this.run.numbers.filter((_, at) => placed[at]),
            positions: positions.filter((_, at) => placed[at])};
        this.view = {flights, disk, stations, moments, groupSteps, partition, member, positions,
            from: 0, to: 1};
    }

    /// The range of events around the selected one; undefined if the whole run should be shown.
    closeUp() {
        const around = 30;
        const events = [...this.visible.keys()].filter((at) => this.visible[at]);
        const chosen = this.run.firstBroken || this.choice.event !== this.home;
        if (!chosen || events.length <= 5 * around) {
            return undefined;
        }
        const at = firstFrom(events, this.choice.event);
        return [events[Math.max(at - around, 0)], events[Math.min(at + around, events.length - 1)]];
    }

    /// The ends of the view, as numbers of events with fractions.
    shown() {
        return [this.view.from, this.view.to].map((end) =>
            Number(mapped(end, this.axis.positions, this.axis.numbers).toFixed(3)));
    }

    show(from, to) {
        [this.view.from, this.view.to] = [from, to].map((end) =>
            mapped(end, this.axis.numbers, this.axis.positions));
        this.view.to = Math.max(this.view.to, this.view.from + 1e-3);
        this.keep();
    }

    /// Zooms to `range`, a pair of events; without a range, to all visible events.
    frame(range) {
        const {positions} = this.view;
        const [first, last] = range || [this.visible.indexOf(1), this.visible.lastIndexOf(1)];
        const margin = Math.max((positions[last] - positions[first]) * 0.03, 0.5);
        this.view.from = positions[first] - margin;
        this.view.to = positions[last] + margin;
        this.keep();
    }

    keep() {
        this.draw();
        this.tell();
        this.writeLink();
    }

    draw() {
        this.view.event = this.choice.event;
        // Draw wider for print: paper has a finer resolution, and a flatter drawing fits on the
        // page with the headline.
        const width = this.printing ? 1100 : Math.max(this.canvas.clientWidth, 280);
        this.drawing = draw(this.run, width, this.view);
        this.canvas.replaceChildren(this.drawing.svg);
    }

    // -- Moving -----------------------------------------------------------------------------------

    go(event) {
        this.choice.event = event;
        const {positions, from, to} = this.view;
        const at = positions[event];
        if (at >= from && at <= to) {
            this.drawing.cursor(event);
            this.tell();
            this.writeLink();
            return;
        }
        this.view.from = at - (to - from) / 2;
        this.view.to = at + (to - from) / 2;
        this.keep();
    }

    step(by) {
        let event = this.choice.event + by;
        while (event >= 0 && event < this.visible.length && !this.visible[event]) {
            event += by;
        }
        if (event >= 0 && event < this.visible.length) {
            this.go(event);
        }
    }

    toCause(by) {
        const causes = by > 0 ? this.run.causes : this.run.causes.toReversed();
        const next = causes.find(({at}) => (at - this.choice.event) * by > 0) ?? causes[0];
        if (next) {
            this.go(next.at);
        }
    }

    zoom(by, around) {
        const {positions, from, to} = this.view;
        const selected = positions[this.choice.event];
        const at = around === undefined
            ? (selected > from && selected < to ? selected : (from + to) / 2) : around;
        const length = Math.max(to - from, 1e-3);
        const most = (positions[positions.length - 1] || 1) * 1.2 + 2;
        if (length * by < most || by < 1) {
            this.view.from = at - (at - from) * by;
            this.view.to = at + (to - at) * by;
            this.keep();
        }
    }

    pan(share) {
        const by = (this.view.to - this.view.from) * share;
        this.view.from += by;
        this.view.to += by;
        this.keep();
    }

    onKey(event) {
        const acts = {ArrowLeft: () => (event.shiftKey ? this.pan(-0.25) : this.step(-1)),
            ArrowRight: () => (event.shiftKey ? this.pan(0.25) : this.step(1)),
            Home: () => this.go(this.visible.indexOf(1)),
            End: () => this.go(this.visible.lastIndexOf(1)),
            c: () => this.toCause(event.shiftKey ? -1 : 1),
            f: () => this.go(this.home), "+": () => this.zoom(0.5), "=": () => this.zoom(0.5),
            "-": () => this.zoom(2), 0: () => this.frame()};
        const act = acts[event.key] || acts[event.key.toLowerCase()];
        if (act && !event.ctrlKey && !event.metaKey && !event.altKey) {
            event.preventDefault();
            act();
        }
    }

    /// Dragging pans, two fingers or ctrl and the wheel zoom, a click selects an event.
    listenToPointers() {
        const fingers = new Map();
        let moved = 0;
        const unit = () => (this.view.to - this.view.from) / this.canvas.clientWidth;
        this.canvas.addEventListener("pointerdown", (event) => {
            fingers.set(event.pointerId, event.clientX);
            moved = 0;
        });
        this.canvas.addEventListener("pointermove", (event) => {
            if (!fingers.has(event.pointerId)) {
                return;
            }
            const before = [...fingers.values()];
            const by = event.clientX - fingers.get(event.pointerId);
            fingers.set(event.pointerId, event.clientX);
            moved += Math.abs(by);
            const [a, b] = [...fingers.values()];
            if (b !== undefined) {
                this.zoom(Math.max(Math.abs(before[0] - before[1]), 20) /
                    Math.max(Math.abs(a - b), 20));
            } else if (moved > 4) {
                this.pan(-by * unit() / (this.view.to - this.view.from));
            }
        });
        for (const end of ["pointerup", "pointercancel", "pointerleave"]) {
            this.canvas.addEventListener(end, (event) => fingers.delete(event.pointerId));
        }
        this.canvas.addEventListener("click", (event) => {
            if (moved <= 4) {
                const {left, top} = this.drawing.svg.getBoundingClientRect();
                this.pick(event.clientX - left, event.clientY - top);
            }
        });
        this.canvas.addEventListener("wheel", (event) => {
            if (event.ctrlKey) {
                event.preventDefault();
                this.zoom(event.deltaY > 0 ? 1.25 : 0.8);
            }
        }, {passive: false});
    }

    /// Selects the event of the mark that is nearest to this pixel.
    pick(x, y) {
        const {layout} = this.drawing;
        let best = this.choice.event;
        let distance = Infinity;
        for (const {at, node, lane} of this.marks) {
            const row = lane === undefined ? layout.y(node)
                : layout.memberY(this.run.memberLanes.indexOf(lane));
            // A lane that is nearer wins, unless its next mark is far away.
            const away = Math.abs(this.drawing.x(at) - x) + 4 * Math.abs(row - y);
            if (away < distance && this.drawing.shows(at, at)) {
                [best, distance] = [at, away];
            }
        }
        this.go(best);
    }

    // -- Words ------------------------------------------------------------------------------------

    tell() {
        const at = this.choice.event;
        const list = document.createElement("ul");
        const texts = eventTexts(this.run, at);
        for (const text of texts.slice(0, 12)) {
            const item = document.createElement("li");
            item.textContent = text;
            item.className = text.startsWith("broken rule") ? "bad" : "";
            list.append(item);
        }
        const title = document.createElement("strong");
        title.textContent = `event ${this.run.numbers[at]}, ${timeText(this.run.times[at])}`;
        const command = make("code", {},
            `${this.run.program} replay ${this.run.subject} --debug ${this.run.numbers[at]}`);
        const place = this.run.causes.findIndex((one) => one.at === at);
        const cause = place < 0 ? [] : [make("div", {className: "cause"},
            `Step ${place + 1} of ${this.run.causes.length} in the chain of causes: ` +
            this.run.causes[place].text)];
        const told = list.querySelector(".bad") ? [list, ...cause] : [...cause, list];
        this.now.replaceChildren(title, ...told, command);
        this.panel.show(this.run.numbers[at], this.run.partitions[this.choice.partition]);
        const around = [];
        for (let i = at, left = 3; i >= 0 && left > 0; --i) {
            if (this.visible[i]) {
                around.unshift(i);
                --left;
            }
        }
        for (let i = at + 1; i < this.visible.length && around.length < 8; ++i) {
            if (this.visible[i]) {
                around.push(i);
            }
        }
        this.near.replaceChildren(...around.map((i) => this.nearItem(i, i === at)));
    }

    nearItem(at, current) {
        const link = document.createElement("a");
        link.href = `#event=${this.run.numbers[at]}`;
        const texts = eventTexts(this.run, at);
        const rest = texts.length > 1 ? ` (and ${texts.length - 1} more)` : "";
        link.textContent = `${this.run.numbers[at]}  ${timeText(this.run.times[at])}`;
        link.onclick = (event) => {
            event.preventDefault();
            this.go(at);
        };
        const item = document.createElement("li");
        item.append(link, ` ${texts[0]}${rest}`);
        if (current) {
            item.setAttribute("aria-current", "true");
        }
        return item;
    }

    // -- Links ------------------------------------------------------------------------------------

    /// Reads the view from the URL fragment. Missing parameters get their defaults, so that a link
    /// shows every reader the same view.
    readLink() {
        const link = new URLSearchParams(location.hash.slice(1));
        const {run} = this;
        const choice = {event: this.opening, message: run.focus.message, broker: 0,
            member: run.memberLanes.indexOf(link.get("member")),
            partition: run.focus.partition, beats: false, scale: false};
        this.choice = choice;
        const number = (key, least, most) => {
            const value = Number((link.get(key) || "").replace(/^n/, ""));
            return link.get(key) && value >= least && value <= most ? value : null;
        };
        if (link.has("partition") && run.partitions.includes(link.get("partition"))) {
            choice.partition = run.partitions.indexOf(link.get("partition"));
        }
        if (link.has("message")) {
            choice.message = messageNamed(run, link.get("message"));
            choice.partition = choice.message < 0 ? choice.partition
                : run.messages[choice.message].partition;
        }
        const last = run.numbers[run.numbers.length - 1];
        const event = number("event", 0, last);
        choice.event = event === null ? choice.event : placeOf(run, event);
        choice.broker = number("broker", 1, run.brokers) || 0;
        choice.beats = link.get("heartbeats") === "1";
        choice.scale = link.get("scale") === "1";
        const [from, to] = ["from", "to"].map((key) => number(key, -Infinity, Infinity));
        this.range = from !== null && to !== null && from < to ? [from, to] : undefined;
    }

    writeLink() {
        const {run, choice} = this;
        const [from, to] = this.shown();
        const link = new URLSearchParams({event: run.numbers[choice.event],
            message: choice.message < 0 ? "" : nameOfMessage(run, choice.message),
            partition: run.partitions[choice.partition] || "",
            from, to});
        if (choice.member >= 0) {
            link.set("member", run.memberLanes[choice.member]);
        }
        for (const [key, value] of [["broker", choice.broker], ["heartbeats", choice.beats],
            ["scale", choice.scale]]) {
            if (value) {
                link.set(key, Number(value));
            }
        }
        this.fields.message.value = link.get("message");
        this.fields.member.value = choice.member;
        this.fields.broker.value = choice.broker;
        this.fields.partition.value = choice.partition;
        this.fields.beats.checked = choice.beats;
        this.fields.scale.checked = choice.scale;
        this.written = `#${link}`;
        try {
            history.replaceState(null, "", this.written);
        } catch (refused) {
            this.written = location.hash;  // a sandboxed page: links into the picture still work
        }
    }
}

const raw = JSON.parse(document.getElementById("run").textContent);
if (raw.events.number.length > 0) {
    new Picture(document.getElementById("picture"), readRun(raw));
}
