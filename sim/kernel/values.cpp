// A value names its producer and sequence number, and random letters fill the rest.
#include "sim/kernel/values.h"

#include "broker_core/base/hash.h"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>

namespace brokersim {

reports::TracedMessage Values::make(std::uint32_t producer, std::size_t size) {
    values_.resize(std::max<std::size_t>(values_.size(), producer));
    std::vector<std::string>& own = values_[producer - 1];
    auto const sequence = static_cast<std::uint32_t>(own.size());
    std::string& value = own.emplace_back(fmt::format("p{}-{}-", producer, sequence));
    for (std::uint64_t state = broker::fold64(producer, sequence); value.size() < size;) {
        state = broker::mix64(state + 1);
        value += static_cast<char>('a' + state % 26);
    }
    return {producer, sequence, 0};
}

std::optional<reports::TracedMessage> Values::find(std::string_view value) const {
    if (!value.starts_with('p')) {
        return std::nullopt;
    }
    reports::TracedMessage message;
    const char* const end = value.data() + value.size();
    const char* const hyphen = std::from_chars(value.data() + 1, end, message.producer).ptr;
    std::from_chars(hyphen == end ? end : hyphen + 1, end, message.sequence);
    bool const exists = message.producer >= 1 && message.producer <= values_.size() &&
                        message.sequence < values_[message.producer - 1].size();
    return exists && of(message) == value ? std::optional{message} : std::nullopt;
}

}  // namespace brokersim
