// Describes disk operations in text, for the event log.
#pragma once

#include <cstdint>
#include <string>

namespace brokersim {

class VirtualDisk;
struct DiskOperation;

/// For example "write p0-..01.log, 512 bytes at 4096".
std::string operation_text(const VirtualDisk& disk, const DiskOperation& op);
std::string operation_text(const VirtualDisk& disk, std::uint32_t slot);

}  // namespace brokersim
