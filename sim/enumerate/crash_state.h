// CrashState: one state of an enumeration, its text form, and StatePlayer, which replays it.
//
// "e41.power.u0110.s1.n01" is the disk after event 41 of the recorded trace and a power loss. After
// "u" comes a letter for each unit (crash_images.h):
//   0 lost, 1 kept, c new bytes up to a cut, b a cut at a multiple of 8, z zeros, g garbage
// "s1" keeps the new file sizes, "s0" the old ones. After "n", a digit says for each unsynced
// directory operation whether it survived.
//
// "e41.process.f0-2-1" is a process crash, with a number for each operation in flight: 0 it did not
// happen, 1 it happened, k a write happened up to its (k-1)th page boundary. A crash inside the
// recovery follows as "+e9.power.u..s..n..", counted in the recovery's own events.
#pragma once

#include "sim/enumerate/recovery_run.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::enumeration {

enum class Loss : std::uint8_t { power, process };

struct NestedCrash {
    std::size_t event = 0;  // number of events of the recovery's trace before the crash
    Choice choice;

    friend bool operator==(const NestedCrash&, const NestedCrash&) = default;
};

struct CrashState {
    std::size_t event = 0;  // number of events of the recorded trace before the crash
    Loss kind = Loss::power;
    Choice choice;  // only for Loss::power
    /// For Loss::process: how far each operation in flight got; see DiskState::process_dies.
    std::vector<std::uint32_t> fates;
    std::optional<NestedCrash> nested;

    friend bool operator==(const CrashState&, const CrashState&) = default;
};

std::string text_of(const CrashState& state);
/// Returns nullopt if the text is not a state.
std::optional<CrashState> parse_crash_state(std::string_view text);

/// Replays single states of one recording, without the caches of Enumeration.
class StatePlayer {
public:
    explicit StatePlayer(LogRecording& recording);

    /// Whether the recording has the state's crash point, with as many unsynced write parts and
    /// directory operations as the state lists.
    [[nodiscard]] bool fits(const CrashState& state);
    /// Runs the recovery on the state. Returns the finding, or nullopt if the result is correct.
    std::optional<Judgement> play(const CrashState& state);
    /// Finds a simpler state with the same finding: simplifies one choice at a time, and drops the
    /// crash inside the recovery if the finding does not need it.
    CrashState shrink(const CrashState& state, Finding finding);

    /// Describes step by step how the state comes about and how the log recovers from it.
    std::vector<std::string> story(const CrashState& state);

private:
    void go_to(std::size_t event);
    /// Builds the image; returns false if the state does not match the recording.
    bool make_image(const CrashState& state);
    std::optional<Judgement> play_nested(const NestedCrash& nested, const Claims& claims);
    [[nodiscard]] const Claims& claims_of(const CrashState& state) const;
    bool try_smaller(CrashState& state, const CrashState& smaller, Finding finding);
    bool shrink_choice(CrashState& state, Finding finding, bool of_nested);
    bool shrink_fates(CrashState& state, Finding finding);
    void tell_recording(std::size_t until, std::vector<std::string>& lines) const;
    void tell_choice(const CrashImages& images, const DiskState& disk, const IoTrace& trace,
                     std::vector<std::string>& lines) const;
    void tell_found(const Found& found, std::vector<std::string>& lines) const;

    LogRecording& recording_;
    DiskState disk_;
    DiskState dead_;  // the disk after the death of the process
    CrashImages images_;
    RecoveryRun run_;
    RecoveryRun inner_;
    Image image_;
    bool process_ = false;
};

/// Judges the recovery that follows a crash inside an earlier recovery. If the earlier one had not
/// opened the log yet, `claims` of the original crash apply. Otherwise the log must hold everything
/// that the earlier recovery found, and the entry appended since if that was acknowledged.
std::optional<Judgement> judge_nested(const LogModel& model, const Found& found,
                                      const RecoveryRun& run, std::size_t event,
                                      const Claims& claims);

}  // namespace brokersim::enumeration
