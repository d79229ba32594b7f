// BrokerEvidence: what a walk over the ops noticed about brokers. It often proves that rules 17 to
// 21 need no walk of their own.
#pragma once

#include "reports/history/history.h"

#include <cstdint>
#include <vector>

namespace brokersim::reports {

class BrokerEvidence {
public:
    explicit BrokerEvidence(std::size_t keys) : largest_(keys, absent) {}

    /// An op of the kind hw, leo or replica.
    void on_broker_op(OpKind kind) {
        needs_walk_ = true;
        has_log_ends_ |= kind == OpKind::leo;
    }
    /// A poll or the drain of a client names this high watermark.
    void on_watermark(KeyId key, std::int64_t hw) {
        ++watermarks_;
        if (hw < largest_[key]) {
            needs_walk_ = true;
        } else {
            largest_[key] = hw;
        }
    }

    /// If false, no watermark falls, rule 17 looks at watermarks(), and the others look at nothing.
    [[nodiscard]] bool needs_walk() const { return needs_walk_; }
    [[nodiscard]] std::uint64_t watermarks() const { return watermarks_; }
    [[nodiscard]] bool has_log_ends() const { return has_log_ends_; }

private:
    std::vector<std::int64_t> largest_;  // by key
    std::uint64_t watermarks_ = 0;
    bool needs_walk_ = false;
    bool has_log_ends_ = false;
};

}  // namespace brokersim::reports
