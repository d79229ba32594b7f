// Describes an event in sentences, for the panel below the picture and for screen readers.

function timeText(microseconds) {
    return `${(microseconds / 1e6).toFixed(6)} s`;
}

function placeText(node) {
    return node === 0 ? "a client" : `n${node}`;
}

function flightText(run, flight, at) {
    const cargo = cargos[flight.cargo];
    const of = run.partitions[flight.partition] || "";
    const entries = flight.last === flight.first ? `entry ${flight.first}`
        : `entries ${flight.first} to ${flight.last}`;
    const what = cargo === "append"
        ? (flight.last < flight.first ? "an append without entries" : `an append of ${entries}`)
        : cargo === "append reply" && !flight.refused ? `an append reply up to entry ${flight.last}`
            : `${/^[aeiou]/.test(cargo) ? "an" : "a"} ${cargo}`;
    const term = flight.term > 0 ? `, term ${flight.term}` : "";
    const refused = flight.refused ? ", refused" : "";
    if (flight.until === at && flight.until !== flight.at) {
        return `${placeText(flight.to)} receives ${what} from ${placeText(flight.from)} ` +
            `(${of}${term}${refused})`;
    }
    const lost = flight.until < 0 ? "; it does not arrive during the run" : "";
    return `${placeText(flight.from)} sends ${what} to ${placeText(flight.to)} ` +
        `(${of}${term}${refused})${lost}`;
}

function stationText(run, one) {
    const first = nameOfMessage(run, one.message);
    const many = one.count > 1 ? `messages ${first} to ${nameOfMessage(run,
        one.message + one.count - 1)}` : `message ${first}`;
    const entry = one.index > 0 ? ` as entry ${one.index}` : "";
    const on = one.node === 0 ? "" : ` on n${one.node}`;
    const step = steps[one.step];
    return step === "lost" ? `${many} lost on n${one.node}: not on its disk after the crash`
        : `${many} ${step}${on}${step === "appended" ? entry : ""}`;
}

function momentText(run, one) {
    const node = one.node === 0 ? "" : `n${one.node} `;
    const of = run.partitions[one.partition] || "";
    const fault = run.faults[one.fault];
    switch (one.change) {
    case "phase": return `the ${one.text} phase begins`;
    case "started": return `${node}starts`;
    case "start_failed": return `${node}could not start`;
    case "crashed": return `${node}crashes; written data stays`;
    case "lost_power": return `${node}loses power; unsynced data may be gone`;
    case "stopped": return `${node}stops on request`;
    case "broke": return `${node}stops after an error`;
    case "became_leader": return `${node}leads ${of} in term ${one.term}`;
    case "stepped_down": return `${node}no longer leads ${of}`;
    case "serving": return `${node}has recovered its log of ${of}, up to entry ${one.appended}`;
    case "opened": return `${node}opens its log of ${of}`;
    case "deleted": return `${node}has deleted its replica of ${of}`;
    case "committed": return `${node}knows that ${of} is committed up to entry ${one.committed}`;
    case "fault_began": return `fault ${fault.id} (${fault.kind}) begins`;
    case "fault_ended": return `fault ${fault.id} (${fault.kind}) ends`;
    default: return `broken rule ${one.text}`;
    }
}

function thingText(run, thing, at) {
    switch (thing.type) {
    case "flight": return flightText(run, thing, at);
    case "station": return stationText(run, thing);
    case "group": return thing.text;
    case "disk": return `the disk of n${thing.node} has ${run.partitions[thing.partition]} ` +
        `written up to entry ${thing.written}, synced up to ${thing.synced}`;
    default: return momentText(run, thing);
    }
}

/// Sentences about an event, broken rules first.
function eventTexts(run, at) {
    const order = (thing) => (thing.change === "violation" ? 0 : 1);
    const sorted = thingsIn(run, at).sort((a, b) => order(a) - order(b));
    const texts = sorted.map((thing) => thingText(run, thing, at));
    const cause = run.causes.find((one) => one.at === at);
    return texts.length === 0 && cause ? [cause.text.split("\n")[0]] : texts;
}
