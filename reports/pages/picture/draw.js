// Draws the visible part of the run as one SVG: a lane for the clients and one per broker, messages
// as arrows between them, faults below. Shapes of one kind share a path, so that a hundred thousand
// messages still render quickly.

const svgNames = "http://www.w3.org/2000/svg";
const termColours = 6;

function element(name, attributes, text) {
    const made = document.createElementNS(svgNames, name);
    for (const key of Object.keys(attributes)) {
        made.setAttribute(key, attributes[key]);
    }
    if (text !== undefined) {
        made.textContent = text;
    }
    return made;
}

/// An HTML element with these properties and children.
function make(name, values, ...inside) {
    const made = Object.assign(document.createElement(name), values);
    made.append(...inside);
    return made;
}

/// Computes the geometry. Sizes follow the width of the window, so text keeps its size on a phone.
function layoutOf(run, width) {
    const narrow = width < 600;
    const longest = Math.max(0, ...run.memberLanes.map((name) => name.length));
    const gutter = Math.min(Math.max(narrow ? 54 : 64, longest * 6.5 + 12), width / 3);
    const top = 46;  // for the names of broken rules
    const lane = 74;  // room for three rows of labels below a broker
    const member = 28;
    const lanes = top + run.brokers * lane + run.memberLanes.length * member + 100;
    return {width, gutter, top, lane, lanes, right: width - 12,
        y: (node) => top + 14 + node * lane,
        memberY: (row) => top + 86 + run.brokers * lane + row * member};
}

/// Reserves left..right in the first row of labels where it fits; returns that row, or -1.
function freeRow(ends, left, right) {
    const row = ends.findIndex((end) => left > end);
    if (row >= 0) {
        ends[row] = right + 6;
    }
    return row;
}

class Drawing {
    constructor(run, layout, view) {
        this.run = run;
        this.layout = layout;
        this.view = view;
        this.paths = new Map();  // by class
        this.svg = element("svg", {viewBox: `0 0 ${layout.width} 10`, role: "presentation"});
    }

    x(at) {
        const {from, to, positions} = this.view;
        const {gutter, right} = this.layout;
        const share = (positions[at] - from) / (to - from);
        return gutter + Math.max(-0.5, Math.min(1.5, share)) * (right - gutter);
    }
    /// Whether a part of first..last is in the view.
    shows(first, last) {
        const {from, to, positions} = this.view;
        return positions[last] >= from && positions[first] <= to;
    }
    path(style, shape) {
        if (!this.paths.has(style)) {
            this.paths.set(style, []);
        }
        this.paths.get(style).push(shape);
    }
    add(name, attributes, text) {
        const made = element(name, attributes, text);
        this.svg.append(made);
        return made;
    }
    /// Positions a label about `length` wide. It starts at x or, if it might overflow, is
    /// right-aligned at the edge, since its true width depends on the font. Returns its SVG
    /// attributes (`at`) and its estimated start (`left`).
    place(x, length) {
        const edge = this.layout.width - 2;
        return x + length * 1.2 <= edge ? {left: x, at: {x}}
            : {left: edge - length, at: {x: edge, "text-anchor": "end"}};
    }
    flush() {
        for (const [style, shapes] of this.paths) {
            this.add("path", {class: style, d: shapes.join("")});
        }
        this.paths.clear();
    }

    lanes() {
        const {y, gutter, right, lanes} = this.layout;
        // Covers the arrows that began before the view.
        this.add("rect", {class: "gutter", width: gutter - 6, height: lanes});
        this.add("text", {x: 2, y: y(0) + 4, class: "lane"}, "clients");
        this.add("path", {class: "follows", d: `M${gutter},${y(0)}H${right}`});
        for (let node = 1; node <= this.run.brokers; ++node) {
            this.add("text", {x: 2, y: y(node) + 4, class: "lane"}, `n${node}`);
            this.roles(node);
        }
    }
    roles(node) {
        const {y, gutter, right} = this.layout;
        for (const span of rolesOf(this.run, node, this.view.partition)) {
            if (span.to <= span.from || !this.shows(span.from, span.to)) {
                continue;
            }
            const left = Math.max(this.x(span.from), gutter);
            const end = Math.min(this.x(span.to), right);
            if (end - left < 0.5) {
                continue;
            }
            const leads = span.role === "leads";
            const style = leads ? `leads term${span.term % termColours}`
                : span.role.replace(" ", "-");
            this.add("path", {class: style, d: `M${left},${y(node)}H${end}`, "data-node": node});
            const label = leads ? `leads, term ${span.term}` : span.role;
            if (span.role !== "follows" && end - left > label.length * 6.5 + 6) {
                this.add("text", {class: "role", x: left + 3, y: y(node) - 8}, label);
            }
        }
    }

    /// Draws a lane for each member of a group, with its generations, joins and commits.
    members(groupSteps) {
        const {memberY, gutter, right} = this.layout;
        this.run.memberLanes.forEach((lane, row) => {
            const y = memberY(row);
            this.add("text", {x: 2, y: y + 4, class: lane === this.view.member ? "word" : ""},
                lane);
            this.add("path", {class: "no-replica", d: `M${gutter},${y}H${right}`});
            for (const span of assignmentsOf(this.run, lane, this.view.partition)) {
                const left = Math.max(this.x(span.from), gutter);
                const end = Math.min(this.x(span.to), right);
                if (end <= left) {
                    continue;
                }
                const colour = `term${span.generation % termColours}`;
                this.add("path", {class: `${span.owns ? "owns" : "member"} ${colour}`,
                    d: `M${left},${y}H${end}`});
                const label = [`generation ${span.generation}`, `${span.generation}`]
                    .find((one) => end - left > one.length * 6.5 + 6);
                if (label) {
                    this.add("text", {class: "role generation", x: left + 3, y: y - 8}, label);
                }
            }
        });
        for (const one of groupSteps.filter((step) => this.shows(step.at, step.at))) {
            const [x, y] = [this.x(one.at), memberY(this.run.memberLanes.indexOf(one.lane))];
            if (one.kind === "join") {
                this.path("join", `M${x - 4},${y}a4,4 0 1 0 8,0a4,4 0 1 0 -8,0z`);
            } else if (one.kind === "commit" || one.kind === "delete_group") {
                this.path(`commit ${one.outcome}`, `M${x},${y + 4}l4,4l-4,4l-4,-4z`);
            } else if (one.kind === "leave" && one.outcome === "info") {
                this.path("gone", `M${x - 4},${y - 4}l8,8m0,-8l-8,8`);
            }
        }
        this.flush();
    }

    flights(things) {
        const {y, width} = this.layout;
        const drawn = new Set();
        const endOf = (flight) => (flight.until < 0 ? flight.at : flight.until);
        const shown = things.filter((flight) => this.shows(flight.at, endOf(flight)));
        const heads = shown.length < 3000;
        for (const flight of shown) {
            const end = endOf(flight);
            const [x1, y1] = [this.x(flight.at), y(flight.from)];
            let [x2, y2] = [this.x(end), y(flight.to)];
            const lost = flight.until < 0;
            const key = ((flight.from * 100 + flight.to) * 2 * width + Math.round(x1)) * 2 * width +
                Math.round(x2);
            if (!lost && drawn.has(key)) {
                continue;  // covered by an arrow in the same place
            }
            drawn.add(lost ? flight : key);
            const cargo = cargos[flight.cargo];
            const elects = cargo.includes("vote") || cargo === "order to campaign";
            const kind = elects ? "vote" : cargo.startsWith("heartbeat") ? "beat"
                : cargo.includes("repl") || cargo === "produce response" ? "reply" : "append";
            const term = flight.term > 0 ? `term${flight.term % termColours}` : "client";
            if (lost) {  // ends with a cross shortly before the lane that it never reached
                [x2, y2] = [x1 + 14, y2 - Math.sign(y2 - y1) * (y(1) - y(0)) * 0.25];
                this.path("gone", `M${x2 - 4},${y2 - 4}l8,8m0,-8l-8,8`);
            }
            this.path(`flight ${kind} ${term}`,
                `M${x1.toFixed(1)},${y1}L${x2.toFixed(1)},${y2.toFixed(1)}`);
            if (heads && !lost) {
                const long = Math.hypot(x2 - x1, y2 - y1) || 1;
                const [ux, uy] = [(x2 - x1) / long * 7, (y2 - y1) / long * 7];
                this.path(`head ${term}`, `M${x2.toFixed(1)},${y2.toFixed(1)}` +
                    `l${(-ux - uy / 2).toFixed(1)},${(-uy + ux / 2).toFixed(1)}` +
                    `l${uy.toFixed(1)},${(-ux).toFixed(1)}z`);
            }
        }
        this.flush();
        if (drawn.size > 400) {
            this.svg.classList.add("dense");
        }
    }

    /// Draws disk steps as squares: hollow for written, filled for synced.
    disk(things) {
        for (const one of things) {
            if (this.shows(one.at, one.at)) {
                this.path(one.syncs ? "synced" : "written",
                    `M${(this.x(one.at) - 3).toFixed(1)},${this.layout.y(one.node) + 7}h6v6h-6z`);
            }
        }
        this.flush();
    }

    /// Draws the path of one message: thick lines along the lanes, a dot and a label at each
    /// station.
    life(stations) {
        const {y, gutter} = this.layout;
        const extent = new Map();
        const seen = new Set();
        const isOver = (one) => ["lost", "truncated"].includes(steps[one.step]);
        const endsOn = new Set(stations.filter((one) => isOver(one) && this.shows(one.at, one.at))
            .map((one) => one.node));
        // By lane: the right ends of three rows of labels. The last row is reserved for "lost" and
        // "truncated".
        const rows = new Map();
        const entries = new Set(stations.filter((one) => steps[one.step] === "appended")
            .map((one) => one.index));
        for (const one of stations) {
            const span = extent.get(one.node) || [one.at, one.at];
            extent.set(one.node, [span[0], one.at]);
        }
        for (const [node, [first, last]] of extent) {
            if (this.shows(first, last)) {
                const [from, to] = [first, last].map((at) => Math.max(this.x(at), gutter));
                const line = `M${from},${y(node)}H${to}`;
                this.add("path", {class: "life-edge", d: line});
                this.add("path", {class: "life", d: line});
            }
        }
        for (const one of stations) {
            if (!this.shows(one.at, one.at)) {
                continue;
            }
            const step = steps[one.step];
            const over = isOver(one);
            // The index tells the copies of a duplicate apart.
            const word = entries.size > 1 && entries.has(one.index) ? `${step} ${one.index}` : step;
            const x = this.x(one.at);
            const key = `${one.node} ${Math.round(x)} ${word}`;
            if (seen.has(key)) {
                continue;
            }
            seen.add(key);
            this.add("path", {class: over ? "end" : "station", d: over
                ? `M${x - 7},${y(one.node) - 7}l14,14m0,-14l-14,14`
                : `M${x - 4},${y(one.node)}a4,4 0 1 0 8,0a4,4 0 1 0 -8,0z`});
            if (!rows.has(one.node)) {
                rows.set(one.node, [0, 0, endsOn.has(one.node) ? Infinity : 0]);
            }
            const ends = rows.get(one.node);
            if (over && ends[2] === Infinity) {
                ends[2] = 0;
            }
            const {left, at} = this.place(x - 3, word.length * 7);
            const row = freeRow(ends, left - 1, left + 3 + word.length * 7);
            if (row >= 0) {
                this.add("text", {class: over ? "word bad-text" : "word", ...at,
                    y: y(one.node) + 24 + row * 12}, word);
            }
        }
    }

    violations(moments) {
        const {top, lanes, y} = this.layout;
        const ends = [0, 0, 0];
        for (const one of moments) {
            if (!this.shows(one.at, one.at)) {
                continue;
            }
            const first = one === this.run.firstBroken;
            const x = this.x(one.at);
            const name = one.text.split(/[ :]/)[0];
            const group = this.add("g", {class: first ? "broken first" : "broken",
                "data-event": this.run.numbers[one.at], "data-rule": name});
            group.append(element("path", {d: `M${x},${top - 6}V${lanes - 30}`}));
            const on = y(one.node);
            group.append(element("path", {class: "cross",
                d: `M${x - 6},${on - 6}l12,12m0,-12l-12,12`}));
            const other = one.partition >= 0 && one.partition !== this.view.partition;
            const label = name + (first ? " broken" : "") +
                (other ? ` in ${this.run.partitions[one.partition]}` : "");
            const length = label.length * (first ? 8.6 : 7.5);
            const {left, at} = this.place(x + 3, length);
            const row = freeRow(ends, left, left + length);
            if (row >= 0) {
                group.append(element("text", {...at, y: 12 + row * 13}, label));
            }
        }
    }

    phases(moments) {
        const {lanes} = this.layout;
        const ends = [0];
        for (const one of moments) {
            if (!this.shows(one.at, one.at)) {
                continue;
            }
            const x = this.x(one.at);
            this.add("path", {class: "grid", d: `M${x},${this.layout.top}V${lanes - 30}`});
            const {left, at} = this.place(x + 3, one.text.length * 7);
            if (freeRow(ends, left, left + one.text.length * 7) >= 0) {
                this.add("text", {class: "soft", ...at, y: lanes - 24}, one.text);
            }
        }
    }

    times() {
        const {gutter, right, lanes} = this.layout;
        const {from, to, positions} = this.view;
        const count = Math.max(Math.floor((right - gutter) / 96), 1);
        const ends = [gutter - 2];
        for (let i = 0; i < count; ++i) {
            const at = firstFrom(positions, from + (to - from) * (i / count));
            const x = at < positions.length ? this.x(at) : Infinity;
            if (x < right - 60 && freeRow(ends, x, x + 70) >= 0) {
                this.add("text", {class: "soft", x, y: lanes - 10}, timeText(this.run.times[at]));
                this.add("path", {class: "grid", d: `M${x},${lanes - 24}v5`});
            }
        }
    }

    /// Draws faults as bars below the lanes, effective ones first; returns the height of the
    /// drawing.
    faults(rows) {
        const {gutter, right, lanes} = this.layout;
        const last = this.run.numbers.length - 1;
        const endOf = (fault) => (fault.until < 0 && fault.effective ? last
            : Math.max(fault.until, fault.at));
        const shown = this.run.faults.filter((one) => one.at >= 0 && this.shows(one.at, endOf(one)))
            .sort((a, b) => b.effective - a.effective);
        const taken = [];  // by row: the ranges of its bars and their names
        let rest = 0;
        for (const fault of shown) {
            const left = Math.max(this.x(fault.at), gutter);
            const end = Math.max(Math.min(this.x(endOf(fault)), right), left + 4);
            const text = `${fault.kind} ${fault.target}`.trim() +
                (fault.effective ? "" : ", without effect");
            const {left: x, at} = this.place(left + 8, text.length * 6.6);
            const range = [Math.min(left, x), Math.max(end, x + text.length * 6.6) + 4];
            let row = taken.findIndex((ranges) =>
                ranges.every(([from, to]) => to < range[0] || from > range[1]));
            if (row < 0 && taken.length === rows) {
                ++rest;
                continue;
            }
            row = row < 0 ? taken.push([]) - 1 : row;
            taken[row].push(range);
            const y = lanes + 4 + row * 18;
            this.add("rect", {class: fault.effective ? "fault" : "fault idle", x: left, y,
                width: end - left, height: 12, "data-fault": fault.id});
            this.add("text", {class: "fault-name", ...at, y: y + 10}, text);
        }
        if (rest > 0) {
            this.add("text", {class: "soft", x: gutter, y: lanes + 14 + rows * 18},
                `and ${rest} more faults: zoom in`);
        }
        return lanes + 8 + (taken.length + Math.min(rest, 1)) * 18;
    }

    /// Moves the cursor to the selected event.
    cursor(at) {
        const {top, lanes} = this.layout;
        const x = this.x(at);
        const shape = this.shows(at, at)
            ? `M${x},${top - 2}V${lanes - 24}M${x - 5},${top - 8}h10l-5,6z` : "";
        this.mark = this.mark || this.add("path", {class: "cursor"});
        this.mark.setAttribute("d", shape);
    }
}

/// view: {from, to, positions, partition, member, flights, disk, stations, moments, groupSteps,
/// event}.
function draw(run, width, view) {
    const drawing = new Drawing(run, layoutOf(run, width), view);
    drawing.phases(view.moments.filter((one) => one.change === "phase"));
    drawing.flights(view.flights);
    drawing.lanes();
    drawing.members(view.groupSteps);
    drawing.life(view.stations);
    drawing.disk(view.disk);
    drawing.violations(view.moments.filter((one) => one.change === "violation"));
    drawing.times();
    const height = drawing.faults(12);
    drawing.cursor(view.event);
    drawing.svg.setAttribute("viewBox", `0 0 ${width} ${height}`);
    return drawing;
}
