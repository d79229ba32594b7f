// The bytes of libraft's messages, and of the records on its disk.
#pragma once

#include "systems/libraft/library.h"

#include <cstdint>
#include <string>
#include <string_view>

namespace libraft {

struct Writer {
    std::string bytes;

    Writer& operator<<(std::uint64_t number) {
        bytes.append(reinterpret_cast<const char*>(&number), sizeof number);
        return *this;
    }
    Writer& operator<<(std::string_view text) {
        (*this << text.size()).bytes += text;
        return *this;
    }
    Writer& operator<<(const raft_configuration& configuration);
    Writer& operator<<(const raft_entry& entry) {
        return *this << entry.term << entry.type << bytes_of(entry.buf);
    }
};

/// Past the end, it reads zeros and empty texts.
struct Reader {
    std::string_view rest;

    std::string_view take(std::size_t size) {
        std::string_view const taken = rest.substr(0, size);
        rest.remove_prefix(taken.size());
        return taken;
    }
    std::uint64_t number() {
        std::uint64_t value = 0;
        take(sizeof value).copy(reinterpret_cast<char*>(&value), sizeof value);
        return value;
    }
    std::string_view text() { return take(number()); }
    /// libraft must free these.
    raft_configuration configuration();
    raft_entry* entries(std::size_t count);
};

/// libraft wants an address for each node, although the machine needs none.
const char* address_of(raft_id node);

std::string encode(const raft_message& message);
/// libraft must free the parts of the message.
raft_message decode(std::string_view bytes, raft_id from);
std::string describe(std::string_view bytes);

}  // namespace libraft
