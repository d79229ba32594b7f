// The panel with every process's state after the selected event: a column for each node.

/// Unpacks the changes that run_picture.cpp has written.
async function readStates(base64) {
    const packed = new Response(Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0)));
    const text = await new Response(packed.body.pipeThrough(new DecompressionStream("deflate")))
        .text();
    const [head, ...lines] = text.split("\n");
    const states = JSON.parse(head);
    let event = states.from;
    states.changes = lines.map((line) => {
        const [by, field] = line.split(" ", 2);
        event += Number(by);
        return {at: event, field: Number(field), value: line.slice(by.length + field.length + 2)};
    });
    return states;
}

/// By field: its value after the event, and the one before if that event has changed it.
function valuesAt(states, event) {
    const values = [];
    const before = new Map();
    for (const {at, field, value} of states.changes) {
        if (at > event) {
            break;
        }
        if (at === event && at > states.from) {
            before.set(field, values[field] || "");
        }
        values[field] = value;
    }
    return {values, before};
}

class StatePanel {
    constructor(run, base64) {
        this.run = run;
        this.host = make("div", {className: "state"});
        this.opened = new Map();  // by the name of a section: the reader's choice
        if (base64 !== "") {
            readStates(base64).then((states) => {
                this.states = states;
                this.show(...this.wanted);
            });
        }
    }

    show(event, partition) {
        this.wanted = [event, partition];
        const {states, run} = this;
        if (!states) {
            return;
        }
        const command = make("code", {},
            `${run.program} replay ${run.subject} --state-at ${event}`);
        this.host.dataset.event = event;
        if (event < states.from || event > states.to) {
            this.host.replaceChildren(make("p", {}, `This page has the state from event ` +
                `${states.from} to ${states.to}. For this one: `, command));
            return;
        }
        const {values, before} = valuesAt(states, event);
        this.host.replaceChildren(make("h3", {}, `The state after event ${event}`),
            ...[...this.sections(values, before, partition)].map(([name, rows]) =>
                this.section(name, rows, values, before)),
            make("p", {className: "soft"},
                "Marked: changed by this event. With what is in flight: ", command));
    }

    /// By name: its rows, each with the field of every node. A section is a part of a replica, of
    /// the broker or of the disk; other partitions are left out.
    sections(values, before, partition) {
        const {node, part, group, name} = this.states.fields;
        const sections = new Map([["process", new Map()], [`${partition} raft`, new Map()]]);
        name.forEach((leaf, field) => {
            const isOther = [part[field], group[field]].some((one) =>
                one !== partition && this.run.partitions.includes(one));
            if (isOther || !(values[field] || before.has(field))) {
                return;
            }
            const [first, ...rest] =
                group[field] === partition ? [partition] : group[field].split(".");
            const title = `${part[field]} ${first}`.trim();
            const row = [...rest, leaf].join(".");
            const rows = sections.get(title) || sections.set(title, new Map()).get(title);
            (rows.get(row) || rows.set(row, new Map()).get(row)).set(node[field], field);
        });
        return [...sections].filter(([, rows]) => rows.size > 0);
    }

    section(title, rows, values, before) {
        const {node, part, group, name} = this.states.fields;
        const nodes = Array.from({length: this.run.brokers}, (_, i) => `n${i + 1}`);
        const cell = (field) => {
            const made = make("td", {}, values[field] || "");
            if (field !== undefined) {
                made.dataset.path = [node, part, group, name].map((of) => of[field])
                    .filter((word) => word).join(".");
            }
            if (before.has(field)) {
                Object.assign(made, {className: "changed",
                    title: `before: ${before.get(field) || "none"}`});
            }
            return made;
        };
        const breakable = (path) =>
            path.split(/(?<=\.)/).flatMap((word) => [word, make("wbr", {})]);
        const table = make("table", {}, make("tr", {}, ...["", ...nodes].map((text) =>
            make("th", {}, text))), ...[...rows].map(([row, fields]) =>
            make("tr", {}, make("th", {}, ...breakable(row)),
                ...nodes.map((one) => cell(fields.get(one))))));
        const changes = table.querySelectorAll(".changed").length;
        const isMain = ["process", "state", ...this.run.partitions].includes(title) ||
            title.endsWith(" raft");
        const summary = make("summary", {onclick: () => this.opened.set(title, !fold.open)},
            title + (changes > 0 ? ` (${changes} changed)` : ""));
        const fold = make("details", {open: this.opened.get(title) ?? isMain}, summary,
            make("div", {className: "wide"}, table));
        return fold;
    }
}
