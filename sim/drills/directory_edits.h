// Edits of a stopped broker's files, by an operator or by a failed copy.
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/base/random.h"
#include "broker_core/server/manifest.h"
#include "sim/devices/disk_file.h"

#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// nullptr: there is no such file.
[[nodiscard]] const FileImage* find_file(const DiskImage& directory, std::string_view name);
/// Adds the file, or replaces the one of its name.
void put_file(DiskImage& directory, FileImage file);
void put_text(DiskImage& directory, const std::string& name, std::string_view text);
void remove_file(DiskImage& directory, std::string_view name);
void remove_partition(DiskImage& directory, broker::PartitionId partition);

/// The names of the partition's segments and snapshots.
[[nodiscard]] std::vector<std::string> log_files(const DiskImage& directory,
                                                 broker::PartitionId partition);

/// Removes the file, empties it, cuts it or flips one of its bits. Returns which, as a sentence.
std::string damage_file(DiskImage& directory, const std::string& name, broker::Random& random);

/// Replaces the manifest by the files in which an earlier release kept the same facts. The first
/// release had only the label; the second one added lists.
void write_first_release(DiskImage& directory, const broker::server::Manifest& manifest);
/// Returns the names of the lists that have content.
std::vector<std::string> write_second_release(DiskImage& directory,
                                              const broker::server::Manifest& manifest);
/// The third one had version 2 of the manifest.
void write_third_release(DiskImage& directory, broker::server::Manifest manifest);
/// Replaces each hard state by format 1, which all three wrote. names_segment: as the third did.
void write_old_hard_states(DiskImage& directory, bool names_segment);

}  // namespace brokersim
