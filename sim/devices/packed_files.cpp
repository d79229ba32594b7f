// Greedy matching as in LZ77, by a hash table of the words that were stored so far.
#include "sim/devices/packed_files.h"

#include "broker_core/base/check.h"
#include "broker_core/base/hash.h"

#include <algorithm>
#include <bit>
#include <iterator>

namespace brokersim {
namespace {

constexpr std::size_t word_bytes = sizeof(std::uint64_t);

/// The last word is filled up with zeros.
std::vector<std::uint64_t> words_of(broker::ByteSpan bytes) {
    std::vector<std::uint64_t> words((bytes.size() + word_bytes - 1) / word_bytes);
    std::ranges::copy(bytes, std::as_writable_bytes(std::span{words}).begin());
    return words;
}

}  // namespace

class PackedFiles::Packer {
public:
    /// total_words: of all files.
    Packer(std::vector<std::uint64_t>& stored, std::size_t total_words)
        : stored_{stored}, places_(std::bit_ceil(total_words / 4 + 1)) {}

    std::vector<Run> pack(std::span<const std::uint64_t> file) {
        runs_.clear();
        std::size_t done = 0;
        for (std::size_t at = 0; at < file.size();) {
            std::size_t const place = place_of(file[at]);
            auto const same =
                std::ranges::mismatch(file.subspan(at), std::span{stored_}.subspan(place));
            auto const length = static_cast<std::size_t>(same.in1 - file.begin()) - at;
            if (length < match_words_min) {
                ++at;
                continue;
            }
            // The table may have lost the first words of the match.
            std::size_t back = 0;
            while (back < std::min(at - done, place) &&
                   file[at - back - 1] == stored_[place - back - 1]) {
                ++back;
            }
            store(file, done, at - back);
            add_run(at - back, place - back);
            at += length;
            done = at;
        }
        store(file, done, file.size());
        return runs_;
    }

private:
    /// A match adds two runs, each as large as a word.
    static constexpr std::size_t match_words_min = 4;

    /// Where this word, or another one, was stored last.
    std::uint32_t& place_of(std::uint64_t word) {
        return places_[broker::mix64(word) & (places_.size() - 1)];
    }
    void add_run(std::size_t in_file, std::size_t in_words) {
        runs_.push_back(
            Run{static_cast<std::uint32_t>(in_file), static_cast<std::uint32_t>(in_words)});
    }
    void store(std::span<const std::uint64_t> file, std::size_t begin, std::size_t end) {
        if (begin < end) {
            add_run(begin, stored_.size());
        }
        for (std::uint64_t const word : file.subspan(begin, end - begin)) {
            place_of(word) = static_cast<std::uint32_t>(stored_.size());
            stored_.push_back(word);
        }
    }

    std::vector<std::uint64_t>& stored_;
    std::vector<std::uint32_t> places_;  // in stored_, by the hash of a word
    std::vector<Run> runs_;              // of the current file
};

PackedFiles::PackedFiles(std::span<const broker::ByteSpan> files) {
    std::size_t total_bytes = 0;
    for (broker::ByteSpan const file : files) {
        total_bytes += file.size();
    }
    CHECK(total_bytes < total_bytes_max);
    Packer packer{words_, total_bytes / word_bytes};
    for (broker::ByteSpan const file : files) {
        files_.push_back(File{file.size(), packer.pack(words_of(file))});
    }
    words_.shrink_to_fit();
}

void PackedFiles::copy(std::size_t file, std::size_t offset, std::size_t length,
                       broker::Bytes& target) const {
    CHECK(offset + length <= size_of(file));
    const std::vector<Run>& runs = files_[file].runs;
    broker::ByteSpan const stored = std::as_bytes(std::span{words_});
    std::size_t const end = offset + length;
    for (auto next = std::ranges::upper_bound(runs, offset / word_bytes, {}, &Run::in_file);
         offset < end; ++next) {
        const Run& run = *std::prev(next);
        std::size_t const skipped = offset - run.in_file * word_bytes;
        std::size_t const run_end =
            next == runs.end() ? end : std::min(end, next->in_file * word_bytes);
        broker::append(target,
                       stored.subspan(run.in_words * word_bytes + skipped, run_end - offset));
        if (run_end == end) {
            break;
        }
        offset = run_end;
    }
}

std::size_t PackedFiles::held_bytes() const {
    std::size_t bytes = words_.size() * word_bytes;
    for (const File& file : files_) {
        bytes += file.runs.size() * sizeof(Run);
    }
    return bytes;
}

}  // namespace brokersim
