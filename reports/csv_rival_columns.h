// Lists in which two columns could be the messages, such as a key and a payload.
#pragma once

#include "reports/csv_columns.h"

#include <optional>
#include <string>

namespace brokersim::reports {

/// Finds another column of unique texts that agrees between the lists for a quarter of the messages
/// or more, but not for all. The column that fits best would hide these changed payloads. Returns
/// what to do.
[[nodiscard]] std::optional<std::string> doubt_message_column(const CsvSheets& sheets);

}  // namespace brokersim::reports
