// Decodes the run that is embedded in the page: turns columns of numbers into objects.

// Indexed by the values of the enumerations Step, Cargo and Change in reports/diagnosis/timeline.h;
// a test compares them.
const steps = ["sent", "received", "admitted", "appended", "written", "synced", "committed",
    "ack sent", "acked", "truncated", "lost"];
const cargos = ["produce request", "produce response", "append", "append reply", "heartbeat",
    "heartbeat reply", "vote request", "vote", "snapshot", "message",
    "pre-vote request", "pre-vote", "order to campaign", "snapshot reply"];
const changes = ["phase", "started", "start_failed", "crashed", "lost_power", "stopped", "broke",
    "became_leader", "stepped_down", "serving", "committed", "fault_began", "fault_ended",
    "violation", "opened", "deleted"];

/// Decodes a delta-encoded column: [5, 1, 0] becomes [5, 6, 6].
function summed(column) {
    let sum = 0;
    return column.map((by) => (sum += by));
}

/// Decodes the embedded JSON. The result refers to an event by its index (`at`) in `numbers` and
/// `times` (in microseconds), which list only the events that have something to show.
function readRun(raw) {
    const {flights, stations, disk, moments, messages, groups} = raw;
    const run = {
        brokers: raw.brokers,
        partitions: raw.partitions,
        program: raw.program,
        subject: raw.subject,
        hasAllMessages: raw.hasAllMessages,
        numbers: summed(raw.events.number),
        times: summed(raw.events.time),
        faults: raw.faults,
        focus: raw.focus,
    };
    run.flights = summed(flights.at).map((at, i) => ({
        type: "flight", at, until: flights.took[i] < 0 ? -1 : at + flights.took[i],
        cargo: flights.cargo[i], from: flights.from[i], to: flights.to[i],
        partition: flights.partition[i], term: flights.term[i], first: flights.first[i],
        last: flights.last[i], refused: flights.refused[i],
    }));
    const [message, index] = [summed(stations.message), summed(stations.index)];
    run.stations = summed(stations.at).map((at, i) => ({
        type: "station", at, step: stations.step[i], node: stations.node[i], message: message[i],
        count: stations.count[i], index: index[i],
    }));
    const before = new Map();  // the last synced index, by broker and partition
    run.disk = summed(disk.at).map((at, i) => {
        const [node, partition] = [disk.node[i], disk.partition[i]];
        const [written, synced] = [disk.written[i], disk.synced[i]];
        const key = `${node} ${partition}`;
        // Less may be synced than before, after a truncation or a power loss.
        const syncs = synced > (before.get(key) || 0) || synced === written;
        before.set(key, synced);
        return {type: "disk", at, node, partition, written, synced, syncs};
    });
    run.moments = summed(moments.at).map((at, i) => ({
        type: "moment", at, change: changes[moments.change[i]], node: moments.node[i],
        partition: moments.partition[i], term: moments.term[i], committed: moments.committed[i],
        appended: moments.appended[i], fault: moments.fault[i], text: raw.texts[i] || "",
    }));
    run.groupSteps = summed(groups.at).map((at, i) => ({
        type: "group", at, lane: groups.lane[i], client: groups.client[i], kind: groups.kind[i],
        outcome: groups.outcome[i], generation: groups.generation[i],
        partitions: groups.partitions[i], text: groups.text[i],
    }));
    run.causes = raw.causes.at.map((at, i) => ({type: "cause", at, text: raw.causes.text[i]}));
    run.memberLanes = [...new Set(groups.lane)].sort();
    run.firstBroken = run.moments.find((one) => one.change === "violation");
    run.messages = summed(messages.sequence).map((sequence, i) => ({
        producer: messages.producer[i], sequence, partition: messages.partition[i],
    }));
    return run;
}

/// All moments, disk steps, stations, steps of groups and flights of an event. A flight belongs
/// both to the event that sent it and to the event in which it arrived.
function thingsIn(run, at) {
    const found = [];
    for (const kind of [run.moments, run.disk, run.stations, run.groupSteps]) {
        for (let i = firstAt(kind, at); i < kind.length && kind[i].at === at; ++i) {
            found.push(kind[i]);
        }
    }
    return found.concat(run.flights.filter((one) => one.at === at || one.until === at));
}

/// The index of the first row at or after event `at`; rows must be sorted by event.
function firstAt(rows, at) {
    let low = 0;
    let high = rows.length;
    while (low < high) {
        const middle = (low + high) >> 1;
        if (rows[middle].at < at) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/// The index of the last listed event whose number is at most `number`.
function placeOf(run, number) {
    let low = 0;
    let high = run.numbers.length;
    while (low < high) {
        const middle = (low + high) >> 1;
        if (run.numbers[middle] <= number) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return Math.max(low - 1, 0);
}

/// The index of a message named PRODUCER/NUMBER; -1: there is none.
function messageNamed(run, name) {
    const [producer, sequence] = name.trim().split("/").slice(-2).map(Number);
    return run.messages.findIndex((m) => m.producer === producer && m.sequence === sequence);
}

function nameOfMessage(run, index) {
    return `${run.messages[index].producer}/${run.messages[index].sequence}`;
}

/// The stations of one message, the requests and appends that carried it, and their confirmations.
function lifeOf(run, message) {
    const life = new Set();
    const partition = run.messages[message].partition;
    // {node, index, from, until}: when a broker's log had the message at that index.
    const copies = [];
    const events = new Set();
    const sent = new Set();
    for (const one of run.stations) {
        if (message >= one.message && message < one.message + one.count) {
            life.add(one);
            events.add(one.at);
            const step = steps[one.step];
            if (step === "appended") {
                copies.push({node: one.node, index: one.index, from: one.at, until: Infinity});
            } else if (step === "truncated" || step === "lost") {
                copies.filter((copy) => copy.node === one.node && copy.index === one.index &&
                    copy.until === Infinity).forEach((copy) => (copy.until = one.at));
            } else if (step === "sent" || step === "ack sent") {
                sent.add(one.at);
            }
        }
    }
    const candidates = [];  // requests and responses that leave together with those of the message
    for (const flight of run.flights) {
        const cargo = cargos[flight.cargo];
        const of = flight.partition === partition;
        if (of && cargo.startsWith("produce") && sent.has(flight.at)) {
            candidates.push(flight);
        } else if (of && cargo === "append") {
            // Another entry may have had the same index before, or may have it later.
            if (copies.some((copy) => copy.node === flight.from && copy.index >= flight.first &&
                copy.index <= flight.last && copy.from <= flight.at && flight.at < copy.until)) {
                life.add(flight);
            }
        } else if (of && cargo === "append reply" && !flight.refused && events.has(flight.at)) {
            life.add(flight);  // sent as soon as the follower has stored the message
        }
    }
    // The candidate that arrives at one of the message's stations carried it. If none does, keep
    // all candidates of that event.
    const arrives = (flight) => events.has(flight.until);
    const known = new Set(candidates.filter(arrives).map((flight) => flight.at));
    candidates.filter((flight) => arrives(flight) || !known.has(flight.at))
        .forEach((flight) => life.add(flight));
    for (const one of run.disk) {
        if (one.partition === partition && events.has(one.at)) {
            life.add(one);
        }
    }
    return life;
}

const downs = ["start_failed", "crashed", "lost_power", "stopped", "broke"];

/// Periods in which each broker was down, recovered, followed, led, or had no replica, for one
/// partition.
function rolesOf(run, broker, partition) {
    const last = run.numbers.length - 1;
    const spans = [{from: 0, to: last, role: "down", term: 0}];
    const begin = (at, role, term) => {
        spans[spans.length - 1].to = at;
        spans.push({from: at, to: last, role, term});
    };
    run.moments.forEach((moment) => {
        if (moment.node !== broker) {
            return;
        }
        const mine = moment.partition === partition;
        if (moment.change === "started" || (mine && moment.change === "deleted")) {
            begin(moment.at, "no replica", 0);
        } else if (mine && moment.change === "opened") {
            spans[spans.length - 1].role = "recovers";
        } else if (downs.includes(moment.change)) {
            begin(moment.at, "down", 0);
        } else if (mine && moment.change === "became_leader") {
            begin(moment.at, "leads", moment.term);
        } else if (mine && (moment.change === "stepped_down" || moment.change === "serving")) {
            if (moment.change === "stepped_down" || spans[spans.length - 1].role !== "leads") {
                begin(moment.at, "follows", 0);
            }
        }
    });
    return spans;
}

/// Periods in which the instances of one member held an assignment, and whether it included the
/// partition. A zombie's period overlaps that of its successor.
function assignmentsOf(run, lane, partition) {
    const last = run.numbers.length - 1;
    const open = new Map();  // by instance
    const spans = [];
    for (const step of run.groupSteps) {
        if (step.lane !== lane || !["assign", "leave"].includes(step.kind)) {
            continue;
        }
        const before = open.get(step.client);
        if (before) {
            before.to = step.at;
            open.delete(step.client);
        }
        const generation = step.generation < 0 && before ? before.generation : step.generation;
        const isRevoked = before && generation === before.generation && !step.partitions.length;
        if (step.kind === "assign" && generation >= 0 && !isRevoked) {
            const owns = step.partitions.includes(partition);
            spans.push({from: step.at, to: last, generation, owns});
            open.set(step.client, spans[spans.length - 1]);
        }
    }
    return spans;
}
