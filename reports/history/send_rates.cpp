// Pairs each completion with its invocation by the first message, and sums up each slice.
#include "reports/history/send_rates.h"

#include "reports/history/ack_gap.h"

#include <algorithm>
#include <map>
#include <utility>

namespace brokersim::reports {
namespace {

/// The smallest of 1 ms, 2 ms, 5 ms, 10 ms and so on that needs few enough slices.
std::int64_t slice_length_ns(std::int64_t end_ns) {
    constexpr std::int64_t slices_max = 120;
    for (std::int64_t decade = 1'000'000;; decade *= 10) {
        for (std::int64_t const factor : {1, 2, 5}) {
            if (end_ns / (decade * factor) < slices_max) {
                return decade * factor;
            }
        }
    }
}

}  // namespace

SendRates send_rates(const History& history, std::string_view partition, std::int64_t origin_ns) {
    std::int64_t end_ns = 0;
    for (const History::Op& op : history.ops()) {
        end_ns = op.kind == OpKind::send ? std::max(end_ns, op.time) : end_ns;
    }
    SendRates rates{slice_length_ns(end_ns - origin_ns), {}, origin_ns};
    std::vector<std::vector<std::int64_t>> latencies;         // by slice
    std::map<std::pair<KeyId, ValueId>, std::int64_t> began;  // the open sends
    for (const History::Op& op : history.ops()) {
        if (op.kind != OpKind::send || op.count == 0 || op.time < origin_ns) {
            continue;
        }
        std::pair const id{history.sends(op).front().key, history.sends(op).front().value};
        if (op.type == OpType::invoke) {
            if (awaits_ack(history, op) && history.names.key_text(id.first) == partition) {
                began[id] = op.time;
            }
        } else if (auto const open = began.extract(id)) {
            auto const slice = static_cast<std::size_t>((op.time - origin_ns) / rates.slice_ns);
            rates.slices.resize(std::max(rates.slices.size(), slice + 1));
            latencies.resize(rates.slices.size());
            if (op.type == OpType::ok) {
                rates.slices[slice].acked += op.count;
                latencies[slice].push_back(op.time - open.mapped());
            } else {
                rates.slices[slice].failed += op.count;
            }
        }
    }
    for (std::size_t slice = 0; slice < latencies.size(); ++slice) {
        if (std::vector<std::int64_t>& times = latencies[slice]; !times.empty()) {
            std::ranges::sort(times);
            rates.slices[slice].median_latency_ns = times[times.size() / 2];
            rates.slices[slice].max_latency_ns = times.back();
        }
    }
    return rates;
}

}  // namespace brokersim::reports
