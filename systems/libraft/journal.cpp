// A record follows its size, and precedes the checksum of the journal so far.
#include "systems/libraft/journal.h"

#include "systems/libraft/wire.h"

namespace libraft {
namespace {

std::uint64_t next_checksum(std::uint64_t checksum, std::string_view record) {
    return 31 * checksum + std::hash<std::string_view>{}(record);
}

}  // namespace

sys::DiskResult<std::vector<std::string>> Journal::recover() {
    sys::DiskResult<std::string> const read = disk_.size(file_) ? disk_.read(file_) : std::string{};
    if (!read) {
        return std::unexpected{read.error()};
    }
    std::vector<std::string> records;
    for (Reader in{*read}; !in.rest.empty(); end_ = read->size() - in.rest.size()) {
        std::string_view const record = in.text();
        if (record.empty() || in.rest.size() < 8 ||
            in.number() != next_checksum(checksum_, record)) {
            break;
        }
        checksum_ = next_checksum(checksum_, record);
        records.emplace_back(record);
    }
    // What the last process could not sync may be readable, and yet never reach the media.
    std::string const copy = file_ + ".new";
    return disk_.create(copy)
        .and_then([&] { return disk_.write(copy, 0, std::string_view{*read}.substr(0, end_)); })
        .and_then([&] { return disk_.sync(copy); })
        .and_then([&] { return disk_.rename(copy, file_); })
        .and_then([&] { return disk_.sync_directory(); })
        .transform([&] { return std::move(records); });
}

std::string Journal::frame(std::string_view record) const {
    return (Writer{} << record << next_checksum(checksum_, record)).bytes;
}

void Journal::advance(std::string_view frame) {
    end_ += frame.size();
    checksum_ = Reader{frame.substr(frame.size() - sizeof checksum_)}.number();
}

sys::DiskResult<> Journal::append(std::string_view record) {
    std::string const bytes = frame(record);
    return disk_.write(file_, end_, bytes)
        .and_then([&] { return disk_.sync(file_); })
        .transform([&] { advance(bytes); });
}

void Journal::append(std::string_view record, const sys::Disk::Done& done) {
    std::string const bytes = frame(record);
    disk_.write(file_, end_, bytes, [=, this](sys::DiskResult<> written) {
        if (!written) {
            return done(written);
        }
        disk_.sync(file_, [=, this](sys::DiskResult<> synced) {
            done(synced.transform([&] { advance(bytes); }));
        });
    });
}

}  // namespace libraft
