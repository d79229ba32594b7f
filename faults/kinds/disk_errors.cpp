// Disks that are slow, report errors, or process only part of a request and report that.
//
// A broker that receives an error stops, because its view of the disk may be wrong. A full disk
// stops only a broker that counts entries as stored before their sync. The end of the fault stands
// for an operator: the cause is removed, and brokers that are down start again.
#include "sim/devices/disk_errors.h"

#include "faults/kinds/kinds.h"

#include <utility>

namespace brokersim {
namespace arg {

constexpr auto strikes =
    Argument<Strikes>{
        "strikes", "once: only the next operation fails; all: every operation until the fault ends"}
        .of("once all");
constexpr auto during =
    Argument<During>{"during", "whether the sync itself fails, or the writeback before it"}.of(
        "sync writeback");
constexpr auto nth =
    Argument<std::uint32_t>{"nth",
                            "which sync of a file fails, counted from the start of the fault"}
        .range(1, 1'000'000)
        .or_else(1);
constexpr auto error_at =
    Argument<ErrorAt>{"error_at", "operation that fails, and may take effect anyway; any: drawn"}
        .of("any create rename remove resize directory_sync")
        .broker_only();
constexpr auto full_at = Argument<FullAt>{"full_at", "operation that fails; any: all but syncs"}.of(
    "any write sync create rename");

}  // namespace arg

namespace {

class ReportedError final : public ActiveFault {
public:
    explicit ReportedError(DiskErrorKind kind) : kind_{kind} {}

    bool begin(FaultScene& scene) override {
        if (kind_ == DiskErrorKind::file_error) {
            scene.draw_if_any(arg::error_at);
        }
        for (std::uint32_t const host : scene.hosts) {
            scene.disks.disk(host).faults().errors.add(error_of(scene));
        }
        bool const survives = kind_ == DiskErrorKind::disk_full &&
                              (scene[arg::full_at] != FullAt::sync ||
                               scene.disks.durability() == broker::Durability::fsync);
        if (may_stop_brokers() && !survives) {
            scene.downtimes.doom(scene.index, scene.hosts);
        }
        return !scene.hosts.empty();
    }
    void on_host_down(const FaultScene& scene, std::uint32_t host) override {
        VirtualDisk& disk = scene.disks.disk(host);
        if (!disk.faults().errors.has(scene.index) &&
            !disk.files().owed_errors().owes(scene.index)) {
            scene.downtimes.spare(scene.index, host);  // this error cannot stop the host again
        }
    }
    bool end(FaultScene& scene) override {
        bool owed = false;
        latent_ = false;
        for (std::uint32_t const host : scene.hosts) {
            VirtualDisk& disk = scene.disks.disk(host);
            disk.faults().errors.remove(scene.index);
            owed = owed || disk.files().owed_errors().owes(scene.index);
            latent_ = latent_ || disk.files().owed_errors().forgave(scene.index);
        }
        latent_ = latent_ || owed;
        for (std::uint32_t const host : scene.hosts) {
            if (scene.running && may_stop_brokers()) {
                scene.restart(host);
            }
        }
        if (owed && scene.running) {
            // The fault injects no more errors, but a later sync may still report one and stop the
            // broker. So the fault ends later.
            constexpr Duration patience{50'000'000};
            scene.end_in(patience);
            return false;
        }
        for (std::uint32_t const host : scene.hosts) {
            scene.downtimes.spare(scene.index, host);
        }
        return true;
    }
    [[nodiscard]] std::uint64_t chances(const FaultScene& scene) const override {
        std::uint64_t sum = 0;
        for (std::uint32_t const host : scene.hosts) {
            const DiskErrors& errors = scene.disks.disk(host).faults().errors;
            sum += kind_ == DiskErrorKind::sync_error ? errors.sync_chances(error_of(scene))
                                                      : errors.chances(error_of(scene));
        }
        return sum;
    }
    [[nodiscard]] bool had_chance(const Element& /*element*/,
                                  std::uint64_t chances) const override {
        return chances > 0 && !latent_;
    }

private:
    [[nodiscard]] bool may_stop_brokers() const {
        return kind_ != DiskErrorKind::short_write && kind_ != DiskErrorKind::short_read;
    }
    [[nodiscard]] DiskError error_of(const FaultScene& scene) const {
        const Element& element = scene.element;
        return DiskError{scene.index,           kind_,
                         element[arg::full_at], element[arg::strikes],
                         element[arg::during],  element[arg::nth],
                         element[arg::error_at]};
    }

    DiskErrorKind kind_;
    bool latent_ = false;  // a writeback failed, and no sync has reported it yet
};

/// Completes the descriptor of a kind whose operations fail or are short.
FaultType reported(DiskErrorKind kind, FaultType type) {
    bool const is_short = kind == DiskErrorKind::short_write || kind == DiskErrorKind::short_read;
    type.traits = kind == DiskErrorKind::sync_error
                      ? Traits{Trait::lasts, Trait::disk_error, Trait::false_syncs}
                      : Traits{Trait::lasts, Trait::disk_error};
    type.downs = is_short ? Downs::none : Downs::all;
    type.unfit = is_short ? "the disk of a system completes each operation in full, or fails" : "";
    type.make = make<ReportedError>(kind);
    type.draw = [more = std::move(type.draw)](SwarmDraw& d) {
        d.uniform(arg::strikes, Strikes::once, Strikes::all);
        if (more) {
            more(d);
        }
    };
    return type;
}

void draw_sync_error(SwarmDraw& d) {
    d.set(arg::during, d.one_in(3) ? During::writeback : During::sync);
    if (d.one_in(10)) {
        d.uniform(arg::nth, 2, 5);
    }
}

void check_disk_full(WrittenFault& fault) {
    if (fault.written("", "for") && !fault.written("/args", "strikes")) {
        fault.warn("/for", "the disk is not full for this long: only one operation fails",
                   R"(add "args": {"strikes": "all"}, or "once" if that is meant)");
    }
}

}  // namespace

std::vector<FaultType> disk_error_kinds() {
    using enum DiskErrorKind;
    return {
        {.name = "disk_stall",
         .text = "disk operations do not complete for a while",
         .traits = {Trait::lasts},
         .waits = Waits::always,
         .make = each_host(
             [](FaultScene& s, std::uint32_t host) {
                 s.machines.stall_disk(host, s.until(), s.index);
             },
             [](FaultScene& s, std::uint32_t host) { s.machines.end_stall(host, s.index); },
             [](const FaultScene&, const Activity& host) { return host.disk_met; }),
         .impact = Impact::after_chances,
         .swarm = {30, 60, 1, 200}},
        {.name = "slow_disk",
         .text = "disk operations take several times as long",
         .traits = {Trait::lasts},
         .waits = Waits::always,
         .args = {arg::factor.or_else(10)},
         .make = each_host(
             [](FaultScene& s, std::uint32_t host) {
                 s.machines.slowness(host).disk.add(s.index, s[arg::factor]);
             },
             [](FaultScene& s, std::uint32_t host) {
                 s.machines.slowness(host).disk.remove(s.index);
             },
             [](const FaultScene& s, const Activity& host) {
                 return s[arg::factor] > 1 ? host.disk_timed : 0;
             }),
         .impact = Impact::after_chances,
         .swarm = {30, 60, 1, 200},
         .draw = [](SwarmDraw& d) { d.log_uniform(arg::factor, 2, 100); }},
        reported(sync_error,
                 {.name = "sync_error",
                  .text = "syncs fail: some of their data is lost, and no later sync reports it",
                  .waits = Waits::mostly,
                  .args = {arg::strikes, arg::during, arg::nth},
                  .swarm = {20, 100, 1, 50},
                  .draw = draw_sync_error}),
        reported(write_error, {.name = "write_error",
                               .text = "writes fail, and any part of their data may be stored",
                               .waits = Waits::mostly,
                               .args = {arg::strikes},
                               .swarm = {20, 100, 1, 50}}),
        reported(file_error,
                 {.name = "file_error",
                  .text = "creates, renames, removals, resizes or syncs of the directory fail",
                  .args = {arg::error_at, arg::strikes},
                  .swarm = {20, 100, 1, 50}}),
        reported(read_error, {.name = "read_error",
                              .text = "a file is unreadable when a broker starts",
                              .args = {arg::strikes},
                              .swarm = {20, 100, 50, 200}}),
        reported(short_write, {.name = "short_write",
                               .text = "writes are short and report it; the broker writes the rest",
                               .waits = Waits::mostly,
                               .args = {arg::strikes},
                               .swarm = {20, 100, 1, 50}}),
        reported(short_read, {.name = "short_read",
                              .text = "reads are short, although the file continues",
                              .args = {arg::strikes},
                              .swarm = {20, 100, 50, 200}}),
        reported(
            disk_full,
            {.name = "disk_full",
             .text = "no space left: operations that need more space fail",
             .waits = Waits::mostly,
             .args = {arg::full_at, arg::strikes},
             .swarm = {20, 100, 50, 200},
             .draw = [](SwarmDraw& d) { d.uniform(arg::full_at, FullAt::any, FullAt::rename); },
             .check = check_disk_full}),
    };
}

}  // namespace brokersim
