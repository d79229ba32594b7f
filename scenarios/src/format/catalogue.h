// The catalogues that a scenario can name in `covers`: their rows, by id.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace brokersim {

/// One row of the legality table: a fault between an append and the verdict, and whether records
/// may then be lost or duplicated.
struct LegalityRow {
    std::string_view id;    // "T07"
    std::string_view text;  // the fault
    std::string_view lost;  // whether an acknowledged record may be lost
    std::string_view copies;
};
std::span<const LegalityRow> legality_table();

/// Situations too rare for random faults, which a scenario must create on purpose: `trap:NAME`.
struct TrapRow {
    std::string_view name;
    std::string_view text;
};
std::span<const TrapRow> trap_table();

/// A kind of fault: of disks (FD), networks (FN), clocks (FC), processes (FP), or during
/// administration (FM).
struct FaultRow {
    std::string_view id;  // "FD-07"
    std::string_view text;
    /// Why no scenario can cover this fault; if empty, some scenario must cover it.
    std::string_view absent = "";
};
std::span<const FaultRow> fault_rows();

/// Whether `id` exists: a legality row, a row of a fault catalogue (FD, FP, FN, FC, FM), a lesson
/// of the incident (I-02), an invariant (R16), a trap, or a planted bug by id or name.
bool covers_something(std::string_view id);

/// The existing id or name that is spelled most like `id`; nullopt if none is close.
std::optional<std::string> nearest_cover(std::string_view id);

}  // namespace brokersim
