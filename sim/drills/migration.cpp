// R29.migration: a broker takes over the directory of an earlier release whole, even if the power
// fails on the way.
#include "sim/drills/directory_edits.h"
#include "sim/drills/operator.h"

#include <algorithm>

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
    Bytes const content = label->content();
    ByteSpan const heading = broker::as_bytes("brokerd-disk-1\n");
    bool const is_old = std::ranges::mismatch(heading, content).in1 == heading.end();
    return !is_old || std::ranges::all_of(old, [&](const FileImage& file) {
        return std::ranges::count(left, file) > 0;
    });
}

}  // namespace

void migrate_directory(Operator& op) {
    constexpr std::uint64_t operations = 24;  // more than a migration has
    if (!op.start(op.directory(), op.flags()) || !op.recover()) {
        return;
    }
    Manifest const before = op.host().server().manifest();
    DiskImage old = op.stop();
    std::erase_if(old, [](const FileImage& file) { return file.name.starts_with("label."); });
    bool const is_first = op.random.below(4) == 0;
    op.tell("the directory is of the {} release", is_first ? "first" : "second");
    if (is_first) {
        write_first_release(old, before);
    } else {
        write_second_release(old, before);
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
}

}  // namespace brokersim
