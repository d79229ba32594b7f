// A small text file, replaced atomically and synced together with its name.
#include "broker_core/posix/disk_label.h"

#include "broker_core/posix/whole_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <fstream>
#include <random>
#include <sstream>

namespace broker::posix {
namespace {

constexpr const char* file_name = "label";
constexpr const char* first_word = "brokerd-disk-1";

std::string text_of(const DiskLabel& label) {
    return fmt::format("{}\ncluster {:x}\nbroker {}\ndisk {:x}\ntopics {}\nend\n", first_word,
                       label.identity.cluster.value(), label.identity.node.value(),
                       label.identity.disk.value(), fmt::join(label.topics, " "));
}

Result<DiskLabel> parse(const Bytes& content) {
    std::string const text{reinterpret_cast<const char*>(content.data()), content.size()};
    std::istringstream words{text};
    std::string version, word;
    std::uint64_t cluster = 0, disk = 0;
    std::uint32_t broker = 0;
    words >> version >> word >> std::hex >> cluster >> word >> std::dec >> broker >> word >>
        std::hex >> disk >> word;
    DiskLabel label{{ClusterId{cluster}, BrokerId{broker}, DiskUuid{disk}}, {}, 0};
    while (words >> word && word != "end") {
        label.topics.push_back(word);
    }
    // The whole text must match: a truncated or edited label is rejected.
    if (version != first_word || text != text_of(label)) {
        return fail(ErrorCode::damaged, "disk: its label is unreadable");
    }
    return label;
}

/// The number of brokers has a file of its own: earlier releases accept only their own label.
constexpr const char* size_file_name = "cluster-size";

/// The recorded number of brokers; 0: none is recorded yet.
Result<std::uint32_t> recorded_size(PosixDisk& disk) {
    Result<Bytes> const content = disk.read_all(size_file_name);
    if (content) {
        const auto* const text = reinterpret_cast<const char*>(content->data());
        std::uint32_t recorded = 0;
        auto const [end, error] = std::from_chars(text, text + content->size(), recorded);
        bool const whole = error == std::errc{} && end + 1 == text + content->size();
        return whole && recorded > 0
                   ? Result<std::uint32_t>{recorded}
                   : fail(ErrorCode::damaged, "disk: its file cluster-size is unreadable");
    }
    return content.error().code == ErrorCode::not_found ? Result<std::uint32_t>{0}
                                                        : tl::unexpected{content.error()};
}

bool has_hard_state(PosixDisk& disk) {
    return std::ranges::any_of(disk.list(),
                               [](const std::string& name) { return name.ends_with(".state"); });
}

DiskUuid drawn_identity() {
    std::random_device device;
    std::uint64_t const high = device();
    std::uint64_t const low = device();
    return DiskUuid{(high << 32U) | low | 1U};
}

}  // namespace

std::vector<std::string> labelled_topics(const std::string& directory) {
    std::ifstream file{directory + "/" + file_name};
    std::vector<std::string> topics;
    std::string word;
    while (file >> word && word != "topics") {
    }
    while (file >> word && word != "end") {
        topics.push_back(word);
    }
    return topics;
}

Result<DiskLabel> label_disk(PosixDisk& disk, ClusterId cluster, BrokerId broker,
                             std::uint32_t brokers, const std::vector<std::string>& topics,
                             NewDisk new_disk) {
    Result<Bytes> const content = disk.read_all(file_name);
    if (!content && content.error().code != ErrorCode::not_found) {
        return tl::unexpected{content.error()};
    }
    DiskLabel label{{cluster, broker, DiskUuid{broker.value()}}, topics, brokers};
    Result<std::uint32_t> const size = recorded_size(disk);
    if (!size) {
        return tl::unexpected{size.error()};
    }
    if (content) {
        Result<DiskLabel> found = parse(*content);
        if (!found) {
            return found;
        }
        if (found->identity.cluster != cluster || found->identity.node != broker) {
            return fail(ErrorCode::foreign, "disk: belongs to another cluster or broker");
        }
        label.identity = found->identity;
        if (*size != 0 && *size != brokers) {
            label.brokers = *size;
            return label;  // the default number of replicas, and so the topics, may differ, too
        }
        if (found->topics.size() > topics.size() ||
            !std::equal(found->topics.begin(), found->topics.end(), topics.begin())) {
            return fail(ErrorCode::invalid, "disk: topics can only be appended to the list");
        }
        if (found->topics == topics && *size != 0) {
            return label;
        }
    } else if (new_disk == NewDisk::refuse) {
        if (has_hard_state(disk)) {
            return fail(ErrorCode::damaged,
                        "disk: has no label, but logs; restore that file. If it never had "
                        "--new-disk, you may instead start once with "
                        "--new-cluster and exactly the former --topic flags, in their order");
        }
        return fail(ErrorCode::not_found, "disk: has no label");
    } else if (new_disk == NewDisk::replaces) {
        if (has_hard_state(disk)) {
            return fail(ErrorCode::damaged,
                        "disk: has logs but no label; restore that file, or empty the directory");
        }
        label.identity.disk = drawn_identity();
    }
    // The label comes last: with it, the directory counts as formed.
    Result<void> written;
    if (*size != brokers) {
        written = replace_file(disk, size_file_name, as_bytes(fmt::format("{}\n", brokers)));
    }
    if (written) {
        written = replace_file(disk, file_name, as_bytes(text_of(label)));
    }
    return written ? Result<DiskLabel>{label} : tl::unexpected{written.error()};
}

}  // namespace broker::posix
