// ShownOffsets: the high watermark (B6) and the log start (B11) that readers are shown.
//
// Neither falls behind what clients had been told before the request. A deposed leader that has not
// noticed its successor may show older ones.
#pragma once

#include "sim/oracle/invariants/checker.h"

namespace brokersim {

class ShownOffsets : Checker {
public:
    using Checker::Checker;

    void on(const WatermarkShown& shown) {
        const auto& [e, watermark] = shown;
        std::int64_t const end = e.model.committed.last().end_offset;
        require("B6.commit", watermark <= end, e.node,
                "showed watermark {} of {}; committed is only {}", watermark, e.model.name, end);
        // A look-up must not be outdated, so the node has to prove that no other node leads.
        bool const is_proven = e.request.kind == RequestKind::list_offsets;
        if (check_floor("B6.fell", e, is_proven, "watermark", watermark, e.shown(), "shown")) {
            check_floor("B6.stale", e, is_proven, "watermark", watermark, e.acknowledged(),
                        "acknowledged");
        }
    }

    void on(const LogStartShown& shown) {
        const auto& [e, start] = shown;
        std::int64_t const end = e.model.committed.last().end_offset;
        require("B11", 0 <= start && start <= end, e.node,
                "showed {} as the start of {}; committed is only {}", start, e.model.name, end);
        check_floor("B11.fell", e, false, "log start", start,
                    e.model.kept({e.request.start_floor, e.request.start_epoch}), "shown");
    }

private:
    bool check_floor(RuleId id, const PartAnswered& e, bool is_proven, const char* what,
                     std::int64_t offset, Told before, const char* how) {
        return require(
            id, offset >= before.offset || (!is_proven && e.since() < before.epoch), e.node,
            "showed {} {} of {} in epoch {}; before the request {} had been {} in epoch {}", what,
            offset, e.model.name, e.since(), before.offset, how, before.epoch);
    }
};

}  // namespace brokersim
