// RetryBudget: limits the retries of a producer without idempotence.
//
// Each of its retries after an unknown outcome may store another copy, so slow brokers get ever
// more work. gRPC and Finagle end such a storm with a budget, too.
#pragma once

#include <algorithm>
#include <cstdint>

namespace brokersim {

class RetryBudget {
public:
    /// bytes: 0 for no limit.
    explicit RetryBudget(std::uint64_t bytes) : left_{bytes == 0 ? UINT64_MAX : bytes} {}

    /// Takes the bytes of one retry. Returns false if too few are left.
    [[nodiscard]] bool take(std::uint64_t batch_bytes) {
        constexpr std::uint64_t least = 1024;  // about the memory of a small batch in one broker
        std::uint64_t const bytes = std::max(batch_bytes, least);
        if (bytes > left_) {
            return false;
        }
        left_ -= bytes;
        return true;
    }

private:
    std::uint64_t left_;
};

}  // namespace brokersim
