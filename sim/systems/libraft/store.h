// Store: the durable entries, snapshot, term and vote of one node, in two journals.
#pragma once

#include "sim/systems/libraft/library.h"

#include <deque>
#include <utility>

namespace libraft {

/// A file of records, each between its size and its checksum. Results are statuses of libraft.
class Journal {
public:
    using Done = std::function<void(int)>;

    Journal(sys::Disk& disk, std::string file) : disk_{disk}, file_{std::move(file)} {}

    /// Visits the records up to the first torn one. Blocks until they are durable.
    int recover(auto visit) {
        auto const read = disk_.size(file_) ? disk_.read(file_) : std::string{};
        if (!read) {
            return RAFT_IOERR;
        }
        for (Reader in{*read}; !in.rest.empty(); end_ = read->size() - in.rest.size()) {
            std::string_view const record = in.text();
            if (record.empty() || in.rest.size() < 8 || in.number() != checksum(record)) {
                break;
            }
            visit(record);
        }
        // What the last process could not sync may be readable, and yet never reach the media.
        std::string const copy = file_ + ".new";
        bool const is_copied = disk_.create(copy) && disk_.write(copy, 0, read->substr(0, end_)) &&
                               disk_.sync(copy) && disk_.rename(copy, file_);
        return is_copied && disk_.sync_directory() ? 0 : RAFT_IOERR;
    }

    /// Only one append may be under way. The next one overwrites a record that has failed.
    int append(std::string_view record) {
        auto const written = disk_.write(file_, end_, frame(record));
        return end_append(written ? disk_.sync(file_) : written);
    }
    void append(std::string_view record, const Done& done) {
        auto const end = [=, this](sys::DiskResult<> result) { done(end_append(result)); };
        disk_.write(file_, end_, frame(record), [=, this](sys::DiskResult<> written) {
            written ? disk_.sync(file_, end) : end(written);
        });
    }

private:
    static constexpr std::hash<std::string_view> checksum{};

    std::string_view frame(std::string_view record) {
        frame_.bytes.clear();
        return (frame_ << record << checksum(record)).bytes;
    }
    int end_append(sys::DiskResult<> result) {
        end_ += result ? frame_.bytes.size() : 0;
        return result ? 0 : result.error() == sys::DiskError::no_space ? RAFT_NOSPACE : RAFT_IOERR;
    }

    sys::Disk& disk_;
    std::string file_;
    std::uint64_t end_ = 0;  // of what is durable
    Writer frame_;           // the last one
};

/// An operation takes effect when its record is durable. As in libraft's own backend, an appended
/// entry has no index: it follows the last one that was stored.
class Store {
public:
    /// An operation is its kind, a number, and further arguments.
    enum Kind : std::uint8_t {
        appends,    // a count, and the entries
        truncates,  // an index
        snapshots,  // the entries to keep up to its end (0: it replaces all), and a snapshot
        votes,      // a term, and a node
    };

    /// on_done: follows the callbacks of the operations that end together.
    Store(sys::Disk& disk, std::function<void()> on_done)
        : log_{disk, "log"}, votes_{disk, "votes"}, on_done_{std::move(on_done)} {}

    /// Blocks, and returns a status.
    int recover() {
        auto const visit = [this](std::string_view record) { apply(std::string{record}); };
        int const status = votes_.recover(visit);
        return status != 0 ? status : log_.recover(visit);
    }

    /// Blocks, and returns a status. After a failure, the process must end.
    int write(Kind kind, const auto&... arguments) {
        apply(((Writer{} << kind) << ... << arguments).bytes);
        return (kind == votes ? votes_ : log_).append(records_.back());
    }

    /// Operations complete in order. If one fails, so do all that wait behind it.
    int submit(Journal::Done done, Kind kind, std::uint64_t number, const auto&... arguments) {
        ((waiting_.record << kind << number) << ... << arguments);
        waiting_.done.push_back(std::move(done));
        waiting_.removes |= kind == truncates || (kind == snapshots && number == 0);
        maybe_write();
        return 0;
    }

    /// Whether an operation that removes entries has yet to complete.
    [[nodiscard]] bool is_removing() const { return writing_.removes || waiting_.removes; }

    // What is durable.
    raft_term term = 1;
    raft_id vote = 0;
    raft_index snapshot_index = 0;
    std::string_view snapshot;
    raft_index first_index = 1;
    std::vector<raft_entry> entries{1};  // by index; those before the first one do not count

private:
    /// The operations that have waited for the same write share a record.
    struct Batch {
        Writer record;
        std::vector<Journal::Done> done;
        bool removes = false;
    };

    void maybe_write() {
        if (writing_.done.empty() && !waiting_.done.empty()) {
            std::swap(writing_, waiting_);
            log_.append(writing_.record.bytes, [this](int status) { on_written(status); });
        }
    }

    void on_written(int status) {
        Batch ended = std::exchange(writing_, {});
        if (status == 0) {
            apply(std::move(ended.record.bytes));
        } else {
            ended.done.append_range(std::exchange(waiting_, {}).done);
        }
        maybe_write();
        std::ranges::for_each(ended.done, [=](const Journal::Done& done) { done(status); });
        on_done_();
    }

    void apply(std::string record) {
        for (Reader in{records_.emplace_back(std::move(record))}; !in.rest.empty();) {
            std::uint64_t const kind = in.number();
            raft_index const number = in.number();
            if (kind == appends) {
                std::generate_n(std::back_inserter(entries), number, [&] { return in.entry(); });
            } else if (kind == truncates) {
                entries.resize(std::clamp<raft_index>(number, first_index, entries.size()));
            } else if (kind == votes) {
                term = number;
                vote = in.number();
            } else {
                snapshot = in.text();
                snapshot_index = Reader{snapshot}.number();
                raft_index const kept = snapshot_index + 1 - std::min(number, snapshot_index);
                entries.resize(number == 0 ? kept : entries.size());
                first_index = std::min<raft_index>(std::max(kept, first_index), entries.size());
            }
        }
    }

    Journal log_;
    Journal votes_;
    std::function<void()> on_done_;
    Batch writing_;
    Batch waiting_;
    std::deque<std::string> records_;  // the entries and the snapshot point into them
};

}  // namespace libraft
