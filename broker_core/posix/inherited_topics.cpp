// The file has the number of topics on one line.
#include "broker_core/posix/inherited_topics.h"

#include <fmt/core.h>

#include <algorithm>

namespace broker::posix {

Result<InheritedTopics> InheritedTopics::read(PosixDisk& disk, const Topics& topics,
                                              const wal::DiskIdentity& identity) {
    InheritedTopics found;
    if (identity.disk == topics.formed_with(identity.node).disk) {
        return found;
    }
    auto const parse = [&](std::istream& line) { line >> found.count_; };
    if (Result<void> const read = found.file_.read(disk, parse, [&] { return found.text(); });
        !read) {
        return tl::unexpected{read.error()};
    }
    if (found.count_ > 0) {
        auto const fresh =
            std::ranges::find(topics.partitions(), found.count_, &PartitionInfo::topic);
        found.first_fresh_ = fresh == topics.partitions().end() ? none_fresh : fresh->id;
        return found;
    }
    found.count_ = topics.topics().size();
    for (std::uint32_t id = 1; id <= topics.brokers(); ++id) {
        found.unheard_.emplace(id);
    }
    found.hear(identity.node, found.count_);
    return found;
}

bool InheritedTopics::hear(BrokerId peer, std::size_t topics) {
    if (unheard_.empty()) {
        return false;
    }
    unheard_.erase(peer);
    count_ = std::max(count_, topics);
    if (unheard_.empty()) {
        file_.mark_stale();
    }
    return unheard_.empty();
}

Result<void> InheritedTopics::store(PosixDisk& disk) {
    return file_.store(disk, [this] { return text(); });
}

std::string InheritedTopics::text() const {
    return fmt::format("{}\n", count_);
}

}  // namespace broker::posix
