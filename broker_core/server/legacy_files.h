// Reads the seven files in which earlier releases kept the content of the manifest.
//
//   label             identity and topics; the first release has only this file
//   cluster-size      Manifest::brokers
//   held-partitions   Manifest::held
//   keeps-list        a marker: the directory has had a file held-partitions
//   moved-partitions  Manifest::moved
//   inherited-topics  Manifest::inherited_topics
//   directory-tokens  Manifest::tokens
//
// They have no checksums, so only a text that such a release can have written is accepted.
#pragma once

#include "broker_core/env/disk.h"
#include "broker_core/server/manifest.h"

#include <string_view>

namespace broker::server {

[[nodiscard]] bool is_legacy_label(std::string_view text);

/// Returns a manifest with identity and topics. Errors: damaged.
Result<Manifest> decode_legacy_label(std::string_view text);

/// Adds the content of the other six files, as far as they exist. Returns whether the directory has
/// lost its file held-partitions. Errors: damaged, io_error.
Result<bool> read_legacy_lists(Disk& disk, Manifest& manifest);

/// Whether this is one of those six files, or an unfinished copy of one of the seven.
[[nodiscard]] bool is_legacy_list(std::string_view name);

}  // namespace broker::server
