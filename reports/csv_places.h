// Whether the numbers in a list show by themselves that they are places in a log.
#pragma once

#include "reports/csv_columns.h"

namespace brokersim::reports {

/// Lines that are equal in both lists may be whole messages, whose numbers mean something else.
/// They are places if headings name partitions and offsets, or if the offsets are consecutive and
/// have a heading or partitions beside them.
[[nodiscard]] bool shows_places(const CsvSheet& sheet);

}  // namespace brokersim::reports
