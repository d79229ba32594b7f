// A message is its type, its numbers, and then its entries or its snapshot.
#include "systems/libraft/wire.h"

#include <array>
#include <format>
#include <span>

namespace libraft {
namespace {

/// Calls field(name, number) for each number of the message, and returns the name of its type.
template <class Message, class Field>
std::string_view for_each_number(Message& message, Field field) {
    switch (message.type) {
        case RAFT_IO_APPEND_ENTRIES:
            field("term", message.append_entries.term);
            field("prev_log_index", message.append_entries.prev_log_index);
            field("prev_log_term", message.append_entries.prev_log_term);
            field("leader_commit", message.append_entries.leader_commit);
            field("n_entries", message.append_entries.n_entries);
            return "AppendEntries";
        case RAFT_IO_APPEND_ENTRIES_RESULT:
            field("term", message.append_entries_result.term);
            field("rejected", message.append_entries_result.rejected);
            field("last_log_index", message.append_entries_result.last_log_index);
            return "AppendEntriesResult";
        case RAFT_IO_REQUEST_VOTE:
            field("term", message.request_vote.term);
            field("candidate_id", message.request_vote.candidate_id);
            field("last_log_index", message.request_vote.last_log_index);
            field("last_log_term", message.request_vote.last_log_term);
            field("disrupt_leader", message.request_vote.disrupt_leader);
            field("pre_vote", message.request_vote.pre_vote);
            return "RequestVote";
        case RAFT_IO_REQUEST_VOTE_RESULT:
            field("term", message.request_vote_result.term);
            field("vote_granted", message.request_vote_result.vote_granted);
            field("pre_vote", message.request_vote_result.pre_vote);
            return "RequestVoteResult";
        case RAFT_IO_INSTALL_SNAPSHOT:
            field("term", message.install_snapshot.term);
            field("last_index", message.install_snapshot.last_index);
            field("last_term", message.install_snapshot.last_term);
            field("conf_index", message.install_snapshot.conf_index);
            return "InstallSnapshot";
        default:
            field("term", message.timeout_now.term);
            field("last_log_index", message.timeout_now.last_log_index);
            field("last_log_term", message.timeout_now.last_log_term);
            return "TimeoutNow";
    }
}

raft_message read_numbers(Reader& in) {
    raft_message message{.type = static_cast<unsigned short>(in.number())};
    for_each_number(message, [&]<class Number>(const char*, Number& number) {
        number = static_cast<Number>(in.number());
    });
    return message;
}

}  // namespace

const char* address_of(raft_id node) {
    constexpr std::array addresses = {"n0", "n1", "n2", "n3", "n4", "n5", "n6", "n7", "n8", "n9"};
    return addresses.at(node);
}

Writer& Writer::operator<<(const raft_configuration& configuration) {
    *this << configuration.n;
    for (const raft_server& server : std::span{configuration.servers, configuration.n}) {
        *this << server.id << static_cast<std::uint64_t>(server.role);
    }
    return *this;
}

raft_configuration Reader::configuration() {
    raft_configuration read{};
    for (std::uint64_t left = number(); left > 0; --left) {
        raft_id const id = number();
        raft_configuration_add(&read, id, address_of(id), static_cast<int>(number()));
    }
    return read;
}

raft_entry* Reader::entries(std::size_t count) {
    auto* const read = allocate<raft_entry>(count);
    // The entries point into one batch, which libraft frees with the last of them.
    raft_buffer const batch = count == 0 ? raft_buffer{} : buffer_of(take(rest.size()));
    Reader in{bytes_of(batch)};
    for (raft_entry& entry : std::span{read, count}) {
        entry.term = in.number();
        entry.type = static_cast<unsigned short>(in.number());
        std::string_view const data = in.text();
        entry.buf = {const_cast<char*>(data.data()), data.size()};
        entry.batch = batch.base;
    }
    return read;
}

std::string encode(const raft_message& message) {
    Writer out;
    out << message.type;
    for_each_number(message, [&](const char*, auto number) { out << std::uint64_t{number}; });
    if (message.type == RAFT_IO_APPEND_ENTRIES) {
        const raft_append_entries& append = message.append_entries;
        for (const raft_entry& entry : std::span{append.entries, append.n_entries}) {
            out << entry;
        }
    } else if (message.type == RAFT_IO_INSTALL_SNAPSHOT) {
        out << message.install_snapshot.conf << bytes_of(message.install_snapshot.data);
    }
    return std::move(out.bytes);
}

raft_message decode(std::string_view bytes, raft_id from) {
    Reader in{bytes};
    raft_message message = read_numbers(in);
    message.server_id = from;
    message.server_address = address_of(from);
    if (message.type == RAFT_IO_APPEND_ENTRIES) {
        message.append_entries.entries = in.entries(message.append_entries.n_entries);
    } else if (message.type == RAFT_IO_INSTALL_SNAPSHOT) {
        message.install_snapshot.conf = in.configuration();
        message.install_snapshot.data = buffer_of(in.text());
    }
    return message;
}

std::string describe(std::string_view bytes) {
    Reader in{bytes};
    raft_message const message = read_numbers(in);
    std::string numbers;
    std::string_view const type = for_each_number(message, [&](const char* name, auto number) {
        numbers += std::format(" {}={}", name, std::uint64_t{number});
    });
    return std::string{type} + numbers;
}

}  // namespace libraft
