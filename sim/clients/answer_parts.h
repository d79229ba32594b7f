// Reduces the response to an AdminCall to a list of parts, whatever its API.
#pragma once

#include "sim/clients/admin_call.h"

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// body: as in protocol::ResponseFrame. Empty if it is no response of this API and version.
[[nodiscard]] std::optional<std::vector<AnswerPart>> parts_of(broker::protocol::ApiKey api,
                                                              std::int16_t version,
                                                              broker::ByteSpan body);

// The content of parts, for those who expect it.
[[nodiscard]] std::string range_text(std::int16_t key, std::int16_t first, std::int16_t last);
[[nodiscard]] std::string setting_text(std::string_view name, std::string_view value,
                                       bool is_default);
[[nodiscard]] std::string partitions_text(std::size_t count);
[[nodiscard]] std::string brokers_text(std::span<const broker::BrokerId> brokers);
[[nodiscard]] std::string move_text(std::span<const broker::BrokerId> from,
                                    std::span<const broker::BrokerId> to);

}  // namespace brokersim
