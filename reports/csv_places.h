// Where the messages of two lists are: in which topic, and whether the lists say so at all.
#pragma once

#include "reports/csv_lists.h"

#include <cstddef>
#include <optional>

namespace brokersim::reports {

[[nodiscard]] bool has_heading_for(const CsvSheet& sheet, CsvField role);
/// Whether headings name both partitions and offsets.
[[nodiscard]] bool names_places(const CsvSheet& sheet);
[[nodiscard]] std::optional<std::size_t> topic_column(const CsvSheet& sheet);
/// Whether a row has an offset and no message: a tombstone, or a record with an empty payload.
[[nodiscard]] bool has_empty_records(const CsvSheet& sheet);

/// If a list has several topics, puts the topic before each partition: "orders/0". A list that does
/// not name them takes them from the other one.
void separate_topics(CsvLists& lists);
/// A message without a partition takes it from the other list; equal payloads take theirs in turn.
void share_partitions(CsvLists& lists);

}  // namespace brokersim::reports
