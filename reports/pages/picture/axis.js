// The time axis of the picture. Runs have bursts of microseconds and pauses of seconds, so the gap
// between two visible events is logarithmic in its duration, unless the reader chooses time to
// scale.

/// The axis position of each listed event; only those in `visible` take up space.
function positionsOf(run, visible, toScale) {
    if (toScale) {
        return Float64Array.from(run.times, (time) => (time - run.times[0]) / 1000);
    }
    const positions = new Float64Array(run.times.length);
    let position = 0;
    let last = -1;
    for (let i = 0; i < positions.length; ++i) {
        if (visible[i]) {
            position += last < 0 ? 0 : 0.6 + Math.log10(1 + run.times[i] - run.times[last]) / 2;
            last = i;
        }
        positions[i] = position;
    }
    return positions;
}

/// Maps a value of one ascending array to the other one, linearly between their items and beyond
/// their ends. So a view has fractions of event numbers as its ends, which any axis can show.
function mapped(value, from, to) {
    const next = firstFrom(from, value);
    if (next === 0 || next === from.length) {
        const end = Math.max(next - 1, 0);
        return to[end] + value - from[end];
    }
    const share = (value - from[next - 1]) / (from[next] - from[next - 1]);
    return to[next - 1] + share * (to[next] - to[next - 1]);
}

/// Binary search: the first index of an ascending array whose value is at least `least`.
function firstFrom(values, least) {
    let low = 0;
    let high = values.length;
    while (low < high) {
        const middle = (low + high) >> 1;
        if (values[middle] < least) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}
