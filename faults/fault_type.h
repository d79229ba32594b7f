// FaultType: the descriptor of a kind of fault, which says all that the program knows about it.
//
// The parser, the checks of scenarios, the schema, the reference, swarms, the fault engine and
// `live` read it. The descriptors stand in faults/kinds/, beside the code that injects each fault.
#pragma once

#include "faults/fault.h"

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

class ActiveFault;    // faults/engine/active_fault.h
struct RunConfig;     // scenarios/src/format/run_config.h
struct SwarmDraw;     // scenarios/src/draw/draw_streams.h
struct WrittenFault;  // scenarios/src/check/meaning.h
namespace sys {
struct Description;
}

/// What a kind can target.
enum class TargetUse : std::uint8_t {
    none,     // nothing: it uses the groups of a topology, or another fault
    brokers,  // one or more brokers
    links,    // messages from or to these brokers; without a target all links
    clients,  // one client or all clients
    members,  // one member or all members of a consumer group
};

/// How `faults.random` places faults of a kind.
enum class Placement : std::uint8_t {
    never,        // only in scripts
    every,        // repeatedly, at random intervals
    per_message,  // one element for a whole phase, which affects each message with a probability
};

/// Whether random faults of a kind wait for work in flight; without any they would rarely have an
/// effect.
enum class Waits : std::uint8_t { no, mostly, always };

/// How many nodes a kind takes down at once; `keep_quorum` and `max_down` limit that.
enum class Downs : std::uint8_t { none, one_by_one, all };

/// When a fault that has fired must have had an effect. If it has had none, the run is void.
enum class Impact : std::uint8_t {
    certain,
    after_chances,  // once ActiveFault::chances() has risen
    uncertain,      // never: the cluster may legally ignore the fault
};

enum class Trait : std::uint8_t {
    lasts,            // accepts "for"
    topology,         // requires "topology", and accepts "direction"
    needs_peers,      // has no effect on a single node
    undoes,           // only ends other faults, so it threatens no property
    kills,            // sends SIGKILL, unless its argument `graceful` is set
    stops,            // sends SIGTERM
    starts,           // starts a process, and stops none
    pauses,           // sends SIGSTOP
    disk_error,       // disk operations fail, and report that
    damage,           // a disk stores or returns wrong data, within the damage budget
    spares_media,     // of damage: the stored bytes stay intact
    false_syncs,      // a sync may report success for data that is not durable
    beyond_budget,    // always loses more than a correct broker survives
    asks_leader,      // a leader accepts or rejects it; it resolves its own target when it fires
    uses_admin,       // sends requests through the administrator's client
    changes_voters,   // may change the voters of a partition, or their disks
    moves_replicas,   // may place a partition on a broker that did not hold it at first
    deletes_records,  // advances the start of a log
};

class Traits {
public:
    Traits(std::initializer_list<Trait> traits = {}) {
        for (Trait const trait : traits) {
            bits_ |= 1U << static_cast<unsigned>(trait);
        }
    }
    [[nodiscard]] bool overlap(Traits others) const { return (bits_ & others.bits_) != 0; }

private:
    std::uint32_t bits_ = 0;
};

/// How swarms draw a kind. Times are in tenths of the longest election timeout.
struct SwarmRate {
    std::uint32_t percent = 0;  // of the seeds that have this kind; 0: swarms do not draw it
    std::int64_t every = 0;     // the mean interval; 0: the fault lasts for whole chaos windows
    std::int64_t shortest = 0;  // the range of its duration
    std::int64_t longest = 0;
    bool long_outages = false;  // one fault in ten lasts 20 to 100 election timeouts
};

/// Where `brokersim live` can play a kind.
enum class Live : std::uint8_t { nowhere, own_brokers, any_cluster };

/// One fault that a live run is about to play. A kind may change the element, and says how real
/// machines differ.
struct LiveFit {
    struct Gap {
        std::string word;  // the value of --without that accepts the gap
        std::string text;
    };
    Element& element;
    const RunConfig& config;
    std::optional<Gap> impossible = {};  // --without leaves the fault out
    std::optional<Gap> weaker = {};      // --without plays the changed element
    std::string note = {};               // a harmless difference; it follows the fault's id
};

using MakeFault = std::function<std::unique_ptr<ActiveFault>()>;

struct FaultType {
    std::string_view name;
    std::string_view text;  // what it does, for the manual and for reports
    TargetUse target = TargetUse::brokers;
    Traits traits = {};
    Downs downs = Downs::none;
    Waits waits = Waits::no;
    Placement placement = Placement::every;
    std::uint32_t messages = 0;  // the types that "only" accepts, as bits of MessageWord
    std::vector<ArgumentRow> args = {};

    MakeFault make = {};  // creates the object that injects one fault
    Impact impact = Impact::certain;
    /// The longest time by which the fault can delay a request that takes `latency` otherwise.
    /// Clients may retry meanwhile, so the judge must know which copies are legal.
    Duration (*delays_requests)(const Element&, Duration latency, Duration run_phase) = nullptr;

    SwarmRate swarm = {};
    std::function<void(SwarmDraw&)> draw = {};  // draws the arguments of one fault of a swarm
    void (*prepare)(SwarmDraw&) = nullptr;      // adds the faults that must precede it
    void (*check)(WrittenFault&) = nullptr;     // reports mistakes in a scenario file
    Live live = Live::nowhere;
    void (*fit)(LiveFit&) = nullptr;
    /// Why another system cannot take it, unless its description sets `unless`; empty: it can.
    std::string_view unfit = {};
    bool sys::Description::* unless = nullptr;

    // add_fault_kind() and its callers set these.
    std::string_view group = {};  // "process", "network", ..., or the name of a system
    std::size_t rank = 0;

    [[nodiscard]] bool has(Trait trait) const { return traits.overlap({trait}); }
    /// nullptr if the kind has no such argument.
    [[nodiscard]] const ArgumentRow* argument(std::string_view key) const;
};

/// All kinds: the simulator's own, then those of the systems that were added so far.
std::vector<FaultKind> fault_kinds();
std::optional<FaultKind> fault_kind_named(std::string_view name);
/// Requires that the kind exists.
FaultKind fault_kind(std::string_view name);
/// Adds a kind for as long as the program runs. The texts of `type` must stay valid as long.
void add_fault_kind(FaultType type);

/// The name of a fault in signatures and reports: "crash.power", "partition".
std::string fault_text(const Element& element);

/// The faults that the simulator does not support, and the kinds for which `planned` is false.
std::string what_is_missing(const std::function<bool(FaultKind)>& planned);

/// The administrator's next step once a broker has accepted a reassignment.
enum class AfterMove : std::uint8_t {
    wait,  // lists the moves until it is over
    cancel,
    replace,  // asks for other replicas
};

/// The arguments that code outside their kinds reads, too. Each other argument stands beside its
/// kind.
namespace arg {

inline constexpr Duration ms{1'000'000};
inline constexpr Duration hour = ms * 3'600'000;
inline constexpr Probability always{1'000'000'000};
using Name = Argument<std::int64_t>;

inline constexpr auto crash_kind = Argument<CrashKind>{"kind", "what survives on the disk"}
                                       .of("process power serve_then_power mixed")
                                       .or_else(CrashKind::mixed);
inline constexpr auto graceful =
    Argument<bool>{"graceful", "whether brokers stop gracefully; else they crash"};
inline constexpr auto version =
    Argument<BrokerVersion>{
        "version",
        "the brokerd that the targets run from their next start on; only `live` plays it"}
        .of("current previous same")
        .or_else(BrokerVersion::same)
        .omitted_if_default()
        .broker_only();
inline constexpr auto by = Argument<Duration>{"by", ""}.range({}, hour * 24).drawn();
inline constexpr auto ppm =
    Argument<std::int32_t>{"ppm", "how much faster, in parts per million"}.range(-500'000,
                                                                                 1'000'000);
inline constexpr auto probability = Argument<Probability>{"probability", "probability per message"}
                                        .range({}, always)
                                        .or_else(always);
inline constexpr auto factor = Argument<std::uint32_t>{"factor", "how many times slower"}
                                   .range(1, 1'000'000)
                                   .or_else(1)
                                   .drawn();
/// A fault with an age begins that long before its time, and does its damage when it ends.
inline constexpr auto age =
    Argument<Duration>{"age", "age of the image that is restored; default: as `for`"}.range(ms,
                                                                                            hour);
inline constexpr auto partition = Name{"partition", "partition, as topic/number; default: drawn"}
                                      .as(ValueType::text)
                                      .or_else(-1)
                                      .with(&ArgumentRow::is_partition, true);
/// For create_topic, a run sets its number to the index among the run's topics.
inline constexpr auto topic = Name{"topic", ""}.as(ValueType::text);
inline constexpr auto reassigns =
    Argument<bool>{"reassigns",
                   "whether a client asks any broker for a reassignment; else an operator orders "
                   "the change from the leader"}
        .omitted_if_default()
        .broker_only();
inline constexpr auto then =
    Argument<AfterMove>{"then",
                        "what the client does once a broker has accepted its reassignment; cancel "
                        "and replace imply `reassigns`"}
        .of("wait cancel replace")
        .omitted_if_default()
        .broker_only();
inline constexpr auto fault =
    Name{"fault", "id of the fault to end; default: all"}.as(ValueType::text);
inline constexpr auto phase =
    Argument<MemberPhase>{"phase",
                          "the fault waits until its member joins, syncs, handles a record or "
                          "commits; any: until it runs"}
        .of("any joining syncing handling committing");
inline constexpr auto part =
    Argument<StallPart>{"part",
                        "the whole process stalls, or only the application while heartbeats go on "
                        "(handling), or the member heartbeats but sends no SyncGroup (sync), or "
                        "the network holds back its next EndTxn while the client sends it again on "
                        "another connection (end_txn)"}
        .of("process handling sync end_txn");
inline constexpr auto group =
    Name{"group", "name of the group; default: drawn"}.as(ValueType::text);

}  // namespace arg

/// The partition that the arguments name, if any.
inline std::optional<std::uint32_t> named_partition(const Element& element) {
    std::int64_t const id = element[arg::partition];
    return id < 0 ? std::nullopt : std::optional{static_cast<std::uint32_t>(id)};
}

/// Whether the fault needs the administrator's client.
inline bool sends_requests(const Element& element) {
    return element.kind->has(Trait::uses_admin) || element[arg::reassigns] ||
           element[arg::then] != AfterMove::wait;
}

/// Whether the fault ends processes without a graceful stop.
inline bool kills(const Element& element) {
    return element.kind->has(Trait::kills) && !element[arg::graceful];
}

}  // namespace brokersim
