// Joining the pieces of a segment file, and finding the frames in them.
#include "sim/oracle/disk/unparsed_bytes.h"

#include <algorithm>
#include <utility>

namespace brokersim {

void UnparsedBytes::Run::overlay(std::uint64_t at, broker::ByteSpan data) {
    bytes.resize(std::max(bytes.size(), at - offset + data.size()));
    std::copy(data.begin(), data.end(), bytes.begin() + static_cast<std::ptrdiff_t>(at - offset));
}

bool UnparsedBytes::touches(std::uint64_t begin, std::uint64_t end) const {
    return std::any_of(runs_.begin(), runs_.end(),
                       [=](const Run& run) { return run.touches(begin, end); });
}

UnparsedBytes::Run UnparsedBytes::take_covering(std::uint64_t begin, std::uint64_t end) {
    Run joined{begin, {}, {}};
    for (auto run = runs_.begin(); run != runs_.end();) {
        if (!run->touches(begin, end)) {
            ++run;
            continue;
        }
        if (run->offset <= begin) {
            joined = std::move(*run);
        } else {
            joined.overlay(run->offset, run->bytes);
            joined.starts.merge(run->starts);
        }
        run = runs_.erase(run);
    }
    return joined;
}

void UnparsedBytes::add(std::uint64_t offset, broker::ByteSpan data, const Parser& parse) {
    std::uint64_t const end = offset + data.size();
    Run run = take_covering(offset, end);
    run.overlay(offset, data);
    run.starts.insert(offset);
    for (auto start = run.starts.begin(); start != run.starts.end() && *start < end;) {
        std::uint64_t const reached =
            parse(*start, broker::ByteSpan{run.bytes}.subspan(*start - run.offset));
        if (reached == *start) {
            ++start;
            continue;
        }
        run.starts.erase(start, run.starts.lower_bound(reached));
        if (reached < run.end()) {
            run.starts.insert(reached);
        }
        start = run.starts.upper_bound(reached);
    }
    if (!run.starts.empty()) {
        auto const behind = std::find_if(runs_.begin(), runs_.end(), [&](const Run& other) {
            return other.offset > run.offset;
        });
        runs_.insert(behind, std::move(run));
    }
}

}  // namespace brokersim
