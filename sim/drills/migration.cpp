// R29.migration: a broker takes over the directory of an earlier release whole, even if the power
// fails on the way.
#include "sim/drills/directory_edits.h"
#include "sim/drills/log_end.h"
#include "sim/drills/operator.h"

#include <algorithm>
#include <array>
#include <map>

namespace brokersim {
namespace {

using broker::server::Manifest;
using broker::server::manifest_name;

/// Whether the earlier release finds either all its files, or a label that it refuses.
bool is_safe_for_earlier_release(const DiskImage& left, const DiskImage& old) {
    const FileImage* const label = find_file(left, manifest_name);
    if (label == nullptr) {
        return false;
    }
    return *label != *find_file(old, manifest_name) ||
           std::ranges::all_of(
               old, [&](const FileImage& file) { return std::ranges::count(left, file) > 0; });
}

}  // namespace

void migrate_directory(Operator& op) {
    // More than a migration has.
    std::uint64_t const operations = 24 + 12 * op.topics().partitions().size();
    if (!op.start(op.directory(), op.flags()) || !op.recover()) {
        return;
    }
    Manifest const before = op.host().server().manifest();
    std::map<broker::PartitionId, LogEnd> logs;
    for (broker::PartitionId const partition : before.held) {
        if (const broker::Replica* const replica = op.host().serving(partition)) {
            broker::LogIndex const stable = replica->raft().stable();
            logs[partition] = {stable, replica->raft().log().term_at(stable)};
        }
    }
    DiskImage old = op.stop();
    std::erase_if(old, [](const FileImage& file) {
        return file.name.starts_with("label.") || file.name.starts_with("token-");
    });
    std::uint64_t const release = op.random.below(3);
    bool const is_first = release == 0;
    op.tell("the directory is of the {} release", std::array{"first", "second", "third"}[release]);
    write_old_hard_states(old, release == 2);
    if (is_first) {
        write_first_release(old, before);
    } else if (release == 1) {
        write_second_release(old, before);
    } else {
        write_third_release(old, before);
    }
    DiskImage files = old;
    while (op.coin()) {
        std::uint64_t const operation = op.random.below(operations);
        op.tell("the power fails at disk operation {} of a start", operation + 1);
        op.host().load(files);
        op.host().cut_power_at(operation);
        (void)(op.cluster.start(op.plan.target, op.flags()) && op.recover());
        files = op.host().unload();
        op.expect(is_safe_for_earlier_release(files, old), "R29.migration",
                  "leaves a directory that the earlier release would misread");
    }
    bool const serves = op.start(files, op.flags()) && op.recover();
    op.tell_log();
    op.expect(serves, "R29.migration", "does not start");
    const Manifest& after = op.host().server().manifest();
    bool const has_label = after.identity == before.identity && after.topics == before.topics;
    bool const has_lists = std::ranges::includes(after.held, before.held) &&
                           std::ranges::includes(after.moved, before.moved) &&
                           after.inherited_topics == before.inherited_topics &&
                           after.tokens == before.tokens;
    op.expect(has_label && (is_first || has_lists), "R29.migration",
              "forgets a fact that its directory had recorded");
    for (const auto& [partition, end] : logs) {
        const broker::Replica* const replica = op.host().serving(partition);
        op.expect(replica != nullptr ? end.is_in(*replica)
                                     : op.host().server().node().replica(partition) == nullptr,
                  "R29.migration", "lacks entries that its log had");
    }
}

}  // namespace brokersim
