// Enumeration: runs the real recovery on the disk images of every crash point of one log.
//
// A state is a crash point and an image. An image that was seen before is not recovered again; its
// cached outcome is compared with what was acknowledged at this crash point. If the surviving
// sectors form a simple pattern (none, all, prefix, suffix, all but one, only one), the recovery
// itself is also crashed, once at each of its own crash points.
#pragma once

#include "sim/enumerate/crash_state.h"
#include "sim/enumerate/state_table.h"

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace brokersim::enumeration {

/// Which disk images get a second crash, during their recovery. shaped: those whose surviving
/// sectors form a simple pattern, such as a prefix.
enum class Nested : std::uint8_t { none, shaped, all };

struct EnumerationOptions {
    Nested nested = Nested::shaped;
    bool syncs_lie = false;  // for tests: the recorded disk's syncs persist nothing
};

struct EnumerationReport {
    std::uint64_t crash_points = 0;         // crash points of the recorded trace
    std::set<std::size_t> sampled;          // crash points at which not every subset was visited
    std::uint64_t nested_crash_points = 0;  // crash points inside recoveries
    std::uint64_t visited = 0;              // states visited, including nested ones
    std::uint64_t nested = 0;               // nested states visited
    std::uint64_t distinct = 0;             // different images recovered, including nested ones
    std::uint64_t recoveries = 0;           // boots of the broker's log
    std::uint64_t most_units = 0;           // most unsynced sectors at one crash point
    std::uint64_t hash = 0;                 // over all images visited, in order
    struct Row {
        std::uint64_t states = 0;  // visited states with this finding
        std::optional<CrashState> first;
    };
    std::array<Row, finding_count> findings;

    [[nodiscard]] bool clean() const;
};

class Enumeration final : private ImageVisitor {
public:
    Enumeration(LogRecording& recording, const EnumerationOptions& options);

    EnumerationReport run();

private:
    static constexpr std::int8_t unjudged = -2;
    static constexpr std::int8_t sound = -1;

    /// The outcome of a disk image: of its recovery, and of the recoveries after crashes during
    /// that one. Images with equal outcomes share a Class.
    struct Class {
        std::uint32_t outcome = 0;
        std::vector<std::uint32_t> nested;  // outcomes of crashes before the log was open
        /// Findings after crashes during the recovery that hold whatever the original crash point
        /// was.
        std::vector<Finding> nested_findings;
        friend auto operator<=>(const Class&, const Class&) = default;
    };

    /// Visits the images that crashes inside a recovery leave.
    class NestedVisitor final : public ImageVisitor {
    public:
        explicit NestedVisitor(Enumeration& owner) : owner_{owner} {}
        bool visit(CrashImages& images, std::uint64_t hash, bool shaped) override;

        Class* into = nullptr;
        std::size_t event = 0;

    private:
        Enumeration& owner_;
    };

    bool visit(CrashImages& images, std::uint64_t hash, bool shaped) override;
    void visit_process_deaths();
    /// Judges the outcomes in classes_[number], and records any finding. claims: what a recovery
    /// may find at the current crash point.
    void judge(std::uint32_t number, const Claims& claims);
    std::uint32_t class_of(const Image& image, std::uint64_t hash, const DiskState* start,
                           bool nested);
    std::uint32_t outcome_of(const Image& image, std::uint64_t hash);
    std::uint32_t intern(const Outcome& outcome);
    void crash_inside(const Image& image, const DiskState* start, Class& into);
    [[nodiscard]] bool may_change_images(const DiskState& state, const IoEvent& event) const;
    void found(Finding finding, const Class& culprit);
    std::optional<NestedCrash> nested_culprit(Finding finding);

    LogRecording& recording_;
    EnumerationOptions options_;
    EnumerationReport report_;
    DiskState disk_;
    DiskState dead_;
    CrashImages images_;
    CrashImages dead_images_;
    RecoveryRun run_;
    RecoveryRun inner_;
    NestedVisitor nested_visitor_{*this};

    StateTable classes_by_image_;
    StateTable outcomes_by_image_;  // for images that a crash during recovery leaves
    std::vector<Class> classes_;
    std::map<Class, std::uint32_t> known_classes_;
    std::vector<Outcome> outcomes_;
    /// Maps the hash of an outcome to its index in outcomes_.
    std::map<std::uint64_t, std::uint32_t> known_outcomes_;
    std::vector<std::int8_t> verdicts_;  // verdict of each class under claims_
    std::optional<Claims> claims_;
    Claims nested_claims_;  // what the log may hold after a power loss during the recovery

    /// The crash that is being visited; its `choice` is not filled in.
    CrashState now_;
};

}  // namespace brokersim::enumeration
