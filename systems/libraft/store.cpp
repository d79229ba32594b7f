// Each operation is one record of a journal, and takes effect when that record is durable.
#include "systems/libraft/store.h"

#include "systems/libraft/wire.h"

#include <algorithm>

namespace libraft {
namespace {

int status_of(const sys::DiskResult<>& result) {
    return result ? 0 : result.error() == sys::DiskError::no_space ? RAFT_NOSPACE : RAFT_IOERR;
}

}  // namespace

int Store::recover() {
    auto const votes = votes_.recover();
    auto const records = log_.recover();
    if (!votes || !records) {
        return RAFT_IOERR;
    }
    if (!votes->empty()) {
        Reader in{votes->back()};
        term = in.number();
        vote = in.number();
    }
    std::ranges::for_each(*records, [this](const std::string& record) { apply(record); });
    return 0;
}

int Store::bootstrap(const raft_configuration& configuration) {
    raft_entry first{.term = 1, .type = RAFT_CHANGE};
    raft_configuration_encode(&configuration, &first.buf);
    std::string const record = (Writer{} << appends << first).bytes;
    return status_of(log_.append(record).transform([&] { apply(record); }));
}

int Store::set_vote(raft_term new_term, raft_id new_vote) {
    return status_of(votes_.append((Writer{} << new_term << new_vote).bytes).transform([&] {
        term = new_term;
        vote = new_vote;
    }));
}

void Store::append(std::span<const raft_entry> added, Done done) {
    Writer out;
    std::ranges::for_each(added, [&](const raft_entry& entry) { out << entry; });
    submit(appends, out.bytes, std::move(done));
}

void Store::truncate(raft_index index, Done done) {
    submit(truncates, (Writer{} << index).bytes, std::move(done));
}

void Store::put(const raft_snapshot& taken, unsigned trailing, Done done) {
    Writer out;
    out << trailing << taken.index << taken.term << taken.configuration_index << taken.configuration
        << bytes_of(taken.bufs[0]);
    submit(trailing == 0 ? replaces : compacts, out.bytes, std::move(done));
}

void Store::submit(Kind kind, std::string_view arguments, Done done) {
    queue_.push_back({kind, (Writer{} << kind).bytes.append(arguments), std::move(done)});
    if (queue_.size() == 1) {
        write_next();
    }
}

void Store::write_next() {
    log_.append(queue_.front().record, [this](sys::DiskResult<> result) {
        Operation first = std::move(queue_.front());
        queue_.pop_front();
        std::vector<Done> ended = {std::move(first.done)};
        if (result) {
            apply(first.record);
        } else if (first.kind != compacts) {
            for (Operation& later : queue_) {
                if (later.kind == appends) {
                    ended.push_back(std::move(later.done));
                }
            }
            std::erase_if(queue_, [](const Operation& later) { return later.kind == appends; });
        }
        if (!queue_.empty()) {
            write_next();
        }
        std::ranges::for_each(ended, [&](const Done& done) { done(status_of(result)); });
    });
}

void Store::apply(std::string_view record) {
    Reader in{record};
    std::uint64_t const kind = in.number();
    if (kind == appends) {
        while (!in.rest.empty()) {
            entries.push_back(
                {in.number(), static_cast<unsigned short>(in.number()), std::string{in.text()}});
        }
    } else if (kind == truncates) {
        raft_index const index = std::max<raft_index>(in.number(), first_index);
        entries.resize(std::min<std::size_t>(entries.size(), index - first_index));
    } else {
        std::uint64_t const trailing = in.number();
        snapshot_ = in.rest;
        snapshot_index = in.number();
        if (kind == replaces) {
            entries.clear();
            first_index = snapshot_index + 1;
        }
        for (; !entries.empty() && first_index + trailing <= snapshot_index; ++first_index) {
            entries.pop_front();
        }
    }
}

bool Store::is_removing() const {
    return std::ranges::any_of(
        queue_, [](const Operation& one) { return one.kind == truncates || one.kind == replaces; });
}

raft_snapshot* Store::copy_snapshot() const {
    if (snapshot_index == 0) {
        return nullptr;
    }
    Reader in{snapshot_};
    auto* const copy = allocate<raft_snapshot>();
    copy->index = in.number();
    copy->term = in.number();
    copy->configuration_index = in.number();
    copy->configuration = in.configuration();
    copy->n_bufs = 1;
    copy->bufs = allocate<raft_buffer>();
    copy->bufs[0] = buffer_of(in.text());
    return copy;
}

raft_entry* Store::copy_entries() const {
    Writer out;
    for (const Entry& entry : entries) {
        out << entry.term << entry.type << entry.data;
    }
    return Reader{out.bytes}.entries(entries.size());
}

}  // namespace libraft
