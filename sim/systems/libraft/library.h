// The data of libraft: the memory that holds it, and its bytes in messages and on the disk.
#pragma once

#include "sim/systems/system.h"

extern "C" {
#include <raft.h>
}

#include <algorithm>
#include <array>
#include <cstring>
#include <format>
#include <memory_resource>
#include <span>

namespace libraft {

namespace sys = brokersim::sys;

/// Each run has one, which frees what a crash leaves behind.
using Arena = std::pmr::monotonic_buffer_resource;

// Blocks hold these patterns, so that a misuse has the same effect in every replay.
constexpr int unset = 0xA5;
constexpr int freed = 0xDD;

/// Each block follows its size.
inline std::size_t& size_of(void* block) {
    return static_cast<std::size_t*>(block)[-1];
}

inline void* new_block(void* arena, std::size_t size, int pattern) {
    auto* const header = static_cast<Arena*>(arena)->allocate(size + 8, 8);
    void* const block = static_cast<std::size_t*>(header) + 1;
    size_of(block) = size;
    return std::memset(block, pattern, size);
}

inline void free_block(void* /*arena*/, void* block) {
    if (block != nullptr) {
        std::memset(block, freed, size_of(block));
    }
}

inline void* resize_block(void* arena, void* old, std::size_t size) {
    void* const block = new_block(arena, size, unset);
    if (old != nullptr) {
        std::memcpy(block, old, std::min(size, size_of(old)));
        free_block(arena, old);
    }
    return block;
}

inline void use_heap_of_run(sys::Machine& machine) {
    static raft_heap heap{
        .malloc = [](void* arena, std::size_t size) { return new_block(arena, size, unset); },
        .free = &free_block,
        .calloc = [](void* arena, auto n, auto size) { return new_block(arena, n * size, 0); },
        .realloc = &resize_block};
    if (!machine.shared().has_value()) {
        machine.shared() = std::make_shared<Arena>();
    }
    heap.data = std::any_cast<std::shared_ptr<Arena>&>(machine.shared()).get();
    raft_heap_set(&heap);
}

/// A copy that libraft may keep or free.
template <class Item>
Item* on_heap(const Item& item) {
    return new (raft_malloc(sizeof item)) Item{item};
}

inline raft_buffer buffer_of(std::string_view bytes) {
    return {std::memcpy(raft_malloc(bytes.size()), bytes.data(), bytes.size()), bytes.size()};
}

inline std::string_view bytes_of(const raft_buffer& buffer) {
    return {static_cast<const char*>(buffer.base), buffer.len};
}

/// libraft wants an address for each node, although the machine needs none.
constexpr std::array addresses = {"n0", "n1", "n2", "n3", "n4", "n5", "n6", "n7", "n8", "n9"};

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
    Writer& operator<<(const raft_configuration& configuration) {
        *this << configuration.n;
        for (const raft_server& server : std::span{configuration.servers, configuration.n}) {
            *this << server.id << static_cast<std::uint64_t>(server.role);
        }
        return *this;
    }
    Writer& operator<<(const raft_snapshot& taken) {
        return *this << taken.index << taken.term << taken.configuration
                     << taken.configuration_index << bytes_of(taken.bufs[0]);
    }
    Writer& operator<<(std::span<const raft_entry> entries) {
        for (const raft_entry& entry : entries) {
            *this << entry.term << entry.type << bytes_of(entry.buf);
        }
        return *this;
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
    template <class Number = std::uint64_t>
    Number number() {
        std::uint64_t value = 0;
        take(sizeof value).copy(reinterpret_cast<char*>(&value), sizeof value);
        return static_cast<Number>(value);
    }
    std::string_view text() { return take(number()); }
    /// It points into the bytes.
    raft_entry entry() {
        raft_entry read{.term = number(), .type = number<unsigned short>()};
        std::string_view const data = text();
        read.buf = {const_cast<char*>(data.data()), data.size()};
        return read;
    }
    /// libraft must free it.
    raft_configuration configuration() {
        raft_configuration read{};
        for (std::uint64_t left = number(); left > 0; --left) {
            raft_id const id = number();
            raft_configuration_add(&read, id, addresses.at(id), number<int>());
        }
        return read;
    }
};

/// The entries point into one batch, which libraft frees with the last of them.
inline raft_entry* decode_entries(std::string_view bytes, std::size_t count) {
    if (count == 0) {
        return nullptr;
    }
    auto* const entries = static_cast<raft_entry*>(raft_calloc(count, sizeof(raft_entry)));
    raft_buffer const batch = buffer_of(bytes);
    for (Reader in{bytes_of(batch)}; raft_entry& entry : std::span{entries, count}) {
        entry = in.entry();
        entry.batch = batch.base;
    }
    return entries;
}

/// libraft must free it. No bytes give no snapshot.
inline raft_snapshot* decode_snapshot(Reader in) {
    return in.rest.empty() ? nullptr
                           : on_heap(raft_snapshot{in.number(), in.number(), in.configuration(),
                                                   in.number(), on_heap(buffer_of(in.text())), 1});
}

/// Returns visit(format, numbers...), with the numbers of the message.
auto visit_numbers(auto& message, auto visit) {
    switch (message.type) {
        case RAFT_IO_APPEND_ENTRIES: {
            auto& [term, after, its_term, commit, entries, count] = message.append_entries;
            return visit("AppendEntries term={} after={} of term {} commit={} entries={}", term,
                         after, its_term, commit, count);
        }
        case RAFT_IO_APPEND_ENTRIES_RESULT: {
            auto& [term, rejected, last] = message.append_entries_result;
            return visit("AppendEntriesResult term={} rejected={} last={}", term, rejected, last);
        }
        case RAFT_IO_REQUEST_VOTE: {
            auto& [term, node, last, its_term, disrupts, pre_vote] = message.request_vote;
            return visit("RequestVote term={} for n{} last={} of term {} disrupts={} pre_vote={}",
                         term, node, last, its_term, disrupts, pre_vote);
        }
        case RAFT_IO_REQUEST_VOTE_RESULT: {
            auto& [term, grants, pre_vote] = message.request_vote_result;
            return visit("RequestVoteResult term={} grants={} pre_vote={}", term, grants, pre_vote);
        }
        case RAFT_IO_INSTALL_SNAPSHOT: {
            auto& [term, last, its_term, members, members_index, data] = message.install_snapshot;
            return visit("InstallSnapshot term={} last={} of term {} members_index={}", term, last,
                         its_term, members_index);
        }
        default: {
            auto& [term, last, its_term] = message.timeout_now;
            return visit("TimeoutNow term={} last={} of term {}", term, last, its_term);
        }
    }
}

/// A message is its type, its numbers, and then its entries or its snapshot.
inline void encode(Writer& out, const raft_message& message) {
    visit_numbers(message,
                  [&](auto, auto... numbers) { ((out << message.type) << ... << numbers); });
    if (message.type == RAFT_IO_APPEND_ENTRIES) {
        out << std::span{message.append_entries.entries, message.append_entries.n_entries};
    } else if (message.type == RAFT_IO_INSTALL_SNAPSHOT) {
        out << message.install_snapshot.conf << bytes_of(message.install_snapshot.data);
    }
}

/// libraft must free the parts of the message.
inline raft_message decode(Reader in, raft_id from) {
    raft_message message{in.number<unsigned short>(), from, addresses.at(from)};
    visit_numbers(message, [&]<class... N>(auto, N&... n) { ((n = in.number<N>()), ...); });
    if (message.type == RAFT_IO_APPEND_ENTRIES) {
        message.append_entries.entries = decode_entries(in.rest, message.append_entries.n_entries);
    } else if (message.type == RAFT_IO_INSTALL_SNAPSHOT) {
        message.install_snapshot.conf = in.configuration();
        message.install_snapshot.data = buffer_of(in.text());
    }
    return message;
}

/// A datagram is a rising number, and a message.
inline std::string describe(std::string_view datagram) {
    Reader in{datagram.substr(sizeof(std::uint64_t))};
    raft_message const message{in.number<unsigned short>()};
    return visit_numbers(message, [&](std::string_view format, const auto&...) {
        std::array const n{in.number(), in.number(), in.number(),
                           in.number(), in.number(), in.number()};
        return std::vformat(format, std::make_format_args(n[0], n[1], n[2], n[3], n[4], n[5]));
    });
}

}  // namespace libraft
