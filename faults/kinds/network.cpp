// Faults of the network: cuts, faults of single messages, and broken connections.
#include "faults/engine/cut.h"
#include "faults/kinds/kinds.h"

#include <algorithm>
#include <array>
#include <ranges>

namespace brokersim {

enum class Intercepted : std::uint8_t { datagram, request, response, disk_operation };

namespace arg {

constexpr auto next =
    Argument<Intercepted>{"next", "what is due next at the target, or from it for a response"}.of(
        "datagram request response disk_operation");
constexpr auto skips =
    Argument<std::uint32_t>{"skips", "how many of those in flight pass before it"}
        .range(0, 1'000'000)
        .omitted_if_default();

constexpr auto destroys =
    Argument<bool>{
        "destroys",
        "whether the datagrams between brokers that are in flight on a cut link are lost, too"}
        .omitted_if_default();
constexpr auto bytes_per_second =
    Argument<std::uint32_t>{"bytes_per_second", "limit for each direction of a link"}
        .range(1, 1'000'000'000)
        .or_else(100'000);
constexpr auto queue =
    Argument<std::uint32_t>{"queue", "maximum messages that wait; further ones are lost"}
        .range(1, 1'000'000)
        .or_else(8);
constexpr auto point =
    Argument<ResetPoint>{"point",
                         "requests in transit are lost (before), arrive (after), or arrive in "
                         "part; pending responses are always lost"}
        .of("before after any mid_frame")
        .or_else(ResetPoint::any);

}  // namespace arg

namespace {

/// Base of the network partition faults. They take effect when a cut link stops a message.
class OnLinks : public ActiveFault {
public:
    bool end(FaultScene& scene) override {
        cut_.heal(scene);
        return true;
    }
    [[nodiscard]] std::uint64_t chances(const FaultScene& scene) const override {
        return cut_.chances(scene);
    }
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        // The network does not count messages by type, so no effect is expected of a cut that stops
        // `only` some types.
        return chances > 0 && element.only == 0;
    }
    /// Retries for two election timeouts, because a targeted role may be vacant only briefly.
    [[nodiscard]] std::optional<Duration> look_again(const FaultScene& scene) override {
        bool const waits = scene.refusal.empty() && scene.cluster.brokers() > 1 &&
                           scene.waited < scene.cluster.largest_election_timeout() * 2;
        return waits ? std::optional{ms * 10} : std::nullopt;
    }

protected:
    bool make_cut(FaultScene& scene) {
        return cut_.make(scene,
                         scene[arg::destroys] ? Cut::InFlight::lost : Cut::InFlight::arrives);
    }

    Cut cut_;
};

class Partition final : public OnLinks {
public:
    bool begin(FaultScene& scene) override { return cut_.plan(scene) && make_cut(scene); }
    [[nodiscard]] std::vector<std::uint32_t> cut_off(const FaultScene& scene) const override {
        return cut_.cut_off(scene.cluster.brokers());
    }
};

/// Applies and heals the same cut repeatedly. Each state lasts between 0.5 and 1.5 times `by`.
class Flap final : public OnLinks {
public:
    bool begin(FaultScene& scene) override {
        if (!cut_.plan(scene) || !make_cut(scene)) {
            return false;
        }
        turn_in(scene);
        return true;
    }
    void on_stage(FaultScene& scene) override {
        if (cut_.made()) {
            cut_.heal(scene);
        } else {
            make_cut(scene);
        }
        turn_in(scene);
    }

private:
    static void turn_in(FaultScene& scene) {
        std::int64_t const mean = scene[arg::by].nanoseconds();
        Duration const wait{scene.random.between(mean / 2, mean + mean / 2)};
        scene.stage_in(wait);
    }
};

class ClientPartition final : public OnLinks {
public:
    bool begin(FaultScene& scene) override {
        std::vector<std::uint32_t> clients;
        for (std::uint32_t client = 0; client < scene.clients.count(); ++client) {
            clients.push_back(scene.cluster.brokers() + client);
        }
        cut_.between(scene, clients, scene.hosts);
        return make_cut(scene);
    }
};

/// A bit mask of the members of the network; an empty list means all.
std::uint64_t mask_of(const std::vector<std::uint32_t>& members) {
    std::uint64_t mask = 0;
    for (std::uint32_t const member : members) {
        mask |= member_bit(member);
    }
    return members.empty() ? UINT64_MAX : mask;
}

class OnMessages final : public ActiveFault {
public:
    /// hits: for a fault with a probability, how many hits must be expected before it must have
    /// had an effect. A copy may be lost, and few late messages are overtaken.
    explicit OnMessages(LinkEffect kind, std::uint64_t hits = 0) : kind_{kind}, hits_{hits} {}

    bool begin(FaultScene& scene) override {
        const Element& element = scene.element;
        MessageFault fault{scene.index, kind_, element[arg::probability], element[arg::by],
                           mask_of(scene.hosts)};
        if (element.shape == Shape::groups) {
            std::vector<std::vector<std::uint32_t>> const sides = listed_groups(scene);
            if (sides.empty() || sides[0].empty() || sides[1].empty()) {
                return false;
            }
            fault.brokers = mask_of(sides[0]);
            fault.others = mask_of(sides[1]);
        }
        fault.factor = element[arg::factor];
        fault.only = element.only;
        fault.bytes_per_second = element[arg::bytes_per_second];
        fault.queue_max = element[arg::queue];
        fault.stream = scene.name;
        scene.network.links().begin(fault);
        return true;
    }
    bool end(FaultScene& scene) override {
        scene.network.end(scene.index);
        return true;
    }
    /// The number of matching messages, excluding those that a cut stopped.
    [[nodiscard]] std::uint64_t chances(const FaultScene& scene) const override {
        return scene.network.links().chances(scene.index);
    }
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        return chances > 0 && chances * element[arg::probability].parts_per_billion >=
                                  hits_ * arg::always.parts_per_billion;
    }
    [[nodiscard]] std::optional<Duration> look_again(const FaultScene& scene) override {
        return scene.ask_again(ms * 10);  // a role among its groups was vacant
    }

private:
    LinkEffect kind_;
    std::uint64_t hits_;
};

/// Breaks the connections of clients that have requests in flight; no client would notice the loss
/// of an idle one. Without a point, neither side is notified before its own timeout.
bool break_connections(FaultScene& scene, std::optional<ResetPoint> point) {
    std::uint32_t const brokers = scene.cluster.brokers();
    for (std::uint32_t const member : scene.targets.members(scene.element.target)) {
        if (member >= brokers) {
            scene.effective |=
                scene.clients.break_connections(member - brokers, point, scene.random) > 0;
        }
    }
    return scene.effective;
}

void draw_cut(SwarmDraw& d) {
    constexpr std::array shapes = {Shape::one,      Shape::leader,   Shape::leader_with_clients,
                                   Shape::minority, Shape::majority, Shape::halves};
    bool const even = d.phase.brokers % 2 == 0;
    d.element.shape = shapes[d.random.below(even ? shapes.size() : shapes.size() - 1)];
    // Half of the network partitions block both directions, a quarter each only one.
    std::uint64_t const way = d.random.below(4);
    d.element.direction = way < 2 ? Direction::both : static_cast<Direction>(way - 1);
    d.set(arg::destroys, d.one_in(2));
}

void check_flap(WrittenFault& fault) {
    // A range gets no warning even if it begins at 0: it hardly ever draws 0.
    auto const by = std::ranges::find(fault.element.drawn, "args/by", &DrawnField::path);
    bool const is_range = by != fault.element.drawn.end() &&
                          by->value.kind() != Distribution::Kind::choice && by->value.largest() > 0;
    if (fault[arg::by] == Duration{} && !is_range) {
        fault.warn("/args/by", "the links would flap without any time passing",
                   R"(write a time such as "100ms")");
    }
}

/// Takes one thing that is in flight already out of the schedule, or moves it back.
class Intercept final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        constexpr std::array kinds = {WorkKind::datagram, WorkKind::request, WorkKind::response,
                                      WorkKind::disk_done};
        WorkKind const kind = kinds.at(std::to_underlying(scene[arg::next]));
        bool const is_frame = kind == WorkKind::request || kind == WorkKind::response;
        Connections& connections = scene.network.connections();
        std::vector<std::pair<Time, Work>> due = scene.scheduler.pending();
        std::erase_if(due, [&](const auto& one) {
            const auto& [at, work] = one;
            return work.kind != kind || at <= scene.now() ||
                   !std::ranges::contains(
                       scene.hosts, is_frame ? connections.at(work.target).broker : work.target);
        });
        if (due.size() <= scene[arg::skips]) {
            return false;
        }
        Work const chosen = due[scene[arg::skips]].second;
        delays_ = scene.element.lasts.has_value();
        scene.effective = true;
        if (delays_) {
            is_frame ? delay_frames(scene, std::span{due}.subspan(scene[arg::skips]))
                     : delay(scene, chosen);
        } else if (is_frame) {
            return connections.reset(chosen.target, kind == WorkKind::request) ||
                   kind == WorkKind::response;
        } else {
            scene.network.datagrams().lose(chosen.payload);
        }
        return true;
    }
    bool end(FaultScene& scene) override {
        if (slowed_) {
            scene.machines.slowness(*slowed_).disk.remove(scene.index);
        }
        return true;
    }
    [[nodiscard]] bool lasting() const override { return delays_; }
    [[nodiscard]] std::optional<Duration> look_again(const FaultScene& scene) override {
        return scene.ask_again(ms / 10);
    }

private:
    void delay(FaultScene& scene, const Work& chosen) {
        scene.scheduler.postpone(*scene.element.lasts,
                                 [&](const Work& work) { return work == chosen; });
        if (chosen.kind == WorkKind::disk_done) {
            slowed_ = chosen.target;  // by a factor of 1, so that no rule expects it to be quick
            scene.machines.slowness(*slowed_).disk.add(scene.index, 1);
        }
    }
    /// A connection keeps its order, so all that follows the first of these frames waits too.
    static void delay_frames(FaultScene& scene, std::span<const std::pair<Time, Work>> frames) {
        const Work& first = frames.front().second;
        bool const is_request = first.kind == WorkKind::request;
        WorkKind const close = is_request ? WorkKind::closed_node : WorkKind::closed_client;
        scene.scheduler.postpone(*scene.element.lasts, [&](const Work& work) {
            return work.target == first.target &&
                   (work.kind == close || std::ranges::contains(frames | std::views::values, work));
        });
        Connection& connection = scene.network.connections().at(first.target);
        Time& last = is_request ? connection.last_to_broker : connection.last_to_client;
        last = last + *scene.element.lasts;
    }

    bool delays_ = false;
    std::optional<std::uint32_t> slowed_;
};

void check_intercept(WrittenFault& fault) {
    if (fault[arg::next] == Intercepted::disk_operation && !fault.written("", "for")) {
        fault.m.error(fault.at + "/args/next", "SCN230", "a disk operation cannot be lost",
                      R"(add "for" to hold it, or let it fail with write_error or sync_error)");
    }
}

}  // namespace

std::vector<FaultType> network_kinds() {
    using enum Trait;
    constexpr std::uint32_t all_messages = (1U << message_words.size()) - 1;
    constexpr std::uint32_t datagrams = bit_of(MessageWord::produce) - 1;
    return {
        {.name = "partition",
         .text = "groups of brokers (and clients) cannot reach each other",
         .target = TargetUse::none,
         .traits = {lasts, topology, needs_peers},
         .messages = all_messages,
         .args = {arg::destroys},
         .make = make<Partition>(),
         .swarm = {70, 60, 2, 100, true},
         .draw = draw_cut,
         .live = Live::own_brokers},
        {.name = "drop",
         .text = "datagrams between brokers are lost at random",
         .target = TargetUse::links,
         .traits = {lasts, needs_peers},
         .placement = Placement::per_message,
         .messages = datagrams,
         .args = {arg::probability},
         .make = make<OnMessages>(LinkEffect::drop, 10U),
         .swarm = {60}},
        {.name = "duplicate",
         .text = "datagrams between brokers are duplicated at random",
         .target = TargetUse::links,
         .traits = {lasts, needs_peers},
         .placement = Placement::per_message,
         .messages = datagrams,
         .args = {arg::probability},
         .make = make<OnMessages>(LinkEffect::duplicate, 20U),
         .swarm = {60}},
        {.name = "reorder",
         .text = "datagrams between brokers get random extra delays",
         .target = TargetUse::links,
         .traits = {lasts, needs_peers},
         .placement = Placement::per_message,
         .messages = datagrams,
         .args = {arg::probability, arg::by.means("mean delay").or_else(ms * 5)},
         .make = make<OnMessages>(LinkEffect::reorder, 100U),
         .swarm = {60}},
        {.name = "delay",
         .text = "every message on a link takes a fixed time longer",
         .target = TargetUse::links,
         .traits = {lasts},
         .messages = all_messages,
         .args = {arg::by.means("how much delay to add").needed(R"("50ms")")},
         .make = make<OnMessages>(LinkEffect::delay),
         .delays_requests = by_its_argument,
         .swarm = {60},
         .live = Live::own_brokers},
        {.name = "reset",
         .text = "client connections break: a request or its response is lost",
         .target = TargetUse::clients,
         .args = {arg::point},
         .make = at_once([](FaultScene& s) { return break_connections(s, s[arg::point]); }, ms * 3),
         .swarm = {30, 50},
         .draw =
             [](SwarmDraw& d) {
                 d.set(arg::point, d.one_in(4) ? ResetPoint::mid_frame : ResetPoint::any);
             },
         .live = Live::own_brokers,
         .fit =
             [](LiveFit& fit) {
                 if (fit.element[arg::point] != ResetPoint::any) {
                     fit.note = ": what is in flight decides which side loses something";
                 }
             }},
        {.name = "clog",
         .text = "datagrams on a link are held back and delivered at once at the end",
         .target = TargetUse::links,
         .traits = {lasts, needs_peers},
         .messages = datagrams,
         .make = make<OnMessages>(LinkEffect::clog),
         .delays_requests = until_it_ends,
         .swarm = {30, 50, 2, 50},
         .live = Live::own_brokers},
        {.name = "slow_link",
         .text = "every message on a link takes several times as long",
         .target = TargetUse::links,
         .traits = {lasts},
         .messages = all_messages,
         .args = {arg::factor.or_else(10)},
         .make = make<OnMessages>(LinkEffect::slow_link),
         .delays_requests = [](const Element& element, Duration latency,
                               Duration) { return latency * element[arg::factor]; },
         .swarm = {30, 50, 2, 50},
         .draw = [](SwarmDraw& d) { d.log_uniform(arg::factor, 10, 1'000); },
         .live = Live::own_brokers},
        {.name = "bandwidth",
         .text = "datagrams queue for a slow link; if the queue is full, one is lost",
         .target = TargetUse::links,
         .traits = {lasts, needs_peers},
         .messages = datagrams,
         .args = {arg::bytes_per_second, arg::queue},
         .make = make<OnMessages>(LinkEffect::bandwidth),
         .delays_requests = until_it_ends,
         .swarm = {30, 50, 2, 50},
         .draw =
             [](SwarmDraw& d) {
                 d.log_uniform(arg::bytes_per_second, 5'000, 1'000'000);
                 d.uniform(arg::queue, 2, 20);
             },
         .live = Live::own_brokers},
        {.name = "flap",
         .text = "a network partition that starts and heals repeatedly",
         .target = TargetUse::none,
         .traits = {lasts, topology, needs_peers},
         .messages = all_messages,
         .args = {arg::by.means("mean time of each state").or_else(ms * 500), arg::destroys},
         .make = make<Flap>(),
         .swarm = {30, 60, 10, 100},
         .draw =
             [](SwarmDraw& d) {
                 draw_cut(d);
                 d.log_uniform(arg::by, ms * 20, d.phase.timeout * 2);
             },
         .check = check_flap,
         .live = Live::own_brokers},
        {.name = "client_partition",
         .text = "clients cannot reach these brokers",
         .traits = {lasts},
         .make = make<ClientPartition>(),
         .swarm = {30, 60, 2, 100},
         .live = Live::own_brokers},
        {.name = "half_open",
         .text = "a client connection breaks, and neither side notices",
         .target = TargetUse::clients,
         .make = at_once([](FaultScene& s) { return break_connections(s, std::nullopt); }, ms * 3),
         .swarm = {30, 50},
         .live = Live::own_brokers},
        {.name = "refuse",
         .text = "a broker refuses new client connections",
         .traits = {lasts},
         .make = make<OnMessages>(LinkEffect::refuse),
         .swarm = {30, 50, 10, 100},
         .live = Live::own_brokers},
        {.name = "intercept",
         .text = "one message or disk operation in flight comes late, or without `for` is lost",
         .traits = {lasts},
         .placement = Placement::never,
         .args = {arg::next, arg::skips},
         .make = make<Intercept>(),
         .delays_requests = [](const Element& element, Duration,
                               Duration) { return element.lasts.value_or(Duration{}); },
         .check = check_intercept},
    };
}

}  // namespace brokersim
