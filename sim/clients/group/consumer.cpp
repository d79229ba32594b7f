// Wires the parts of a consumer together, and runs them after each event.
#include "sim/clients/group/consumer.h"

#include "broker_core/base/hash.h"
#include "sim/clients/group/assignors.h"

#include <fmt/core.h>

#include <utility>

namespace brokersim {
namespace {

/// Each network client of each process has random streams of its own.
ClientConfig client_of(const MemberSetup& setup, std::uint64_t number) {
    ClientConfig client = setup.client;
    client.seed = broker::fold64(client.seed, number);
    return client;
}

/// With mixed versions an eager member may also offer the other eager assignor, as during a rolling
/// change of assignors, so that the coordinator has to choose.
std::vector<Assignor> assignors_of(const MemberSetup& setup, broker::Random random) {
    Assignor const common = setup.run.groups[setup.config.group].assignor;
    if (!setup.run.mixed_versions || common == Assignor::cooperative) {
        return {common};
    }
    Assignor const other = other_than(common);
    std::uint64_t const choice = random.below(3);
    return choice == 0   ? std::vector{common}
           : choice == 1 ? std::vector{common, other}
                         : std::vector{other, common};
}

Duration draw_metadata_lag(const MemberSetup& setup, std::uint32_t number) {
    broker::Random random{client_of(setup, number).seed, "member.metadata", setup.client.id};
    return Duration{setup.config.metadata_lag.draw(random)};
}

}  // namespace

Consumer::Consumer(const MemberSetup& setup, std::uint32_t number, std::set<std::string> topics)
    : name_{fmt::format("{}.{}", setup.name, number)},
      history_{setup.recorder, setup.port, name_, setup.run.groups[setup.config.group].name},
      link_{client_of(setup, std::uint64_t{number} * 2), setup.topics, setup.port, name_,
            setup.run.groups[setup.config.group].name},
      fetcher_{client_of(setup, std::uint64_t{number} * 2 + 1),
               setup.topics,
               setup.port,
               setup.recorder,
               history_,
               setup.config.offset_reset,
               setup.run.fetch_bytes},
      context_{setup.config,
               setup.run.groups[setup.config.group],
               setup.topics,
               setup.port,
               link_,
               history_,
               setup.config.is_static ? std::optional<std::string_view>{setup.name} : std::nullopt},
      membership_{
          context_,
          assignors_of(setup, {client_of(setup, number).seed, "member.assignors", setup.client.id}),
          draw_metadata_lag(setup, number)},
      offsets_{context_, membership_, name_},
      application_{context_,
                   membership_,
                   offsets_,
                   fetcher_,
                   {client_of(setup, number).seed, "member.handling", setup.client.id}} {
    subscribe(std::move(topics));
}

void Consumer::subscribe(std::set<std::string> topics) {
    if (is_running() && topics != membership_.topics()) {
        history_.subscribe(partitions_of(topics, context_.topics));
        membership_.subscribe(std::move(topics));
    }
}

void Consumer::deliver(const std::function<void(Endpoint&)>& event) {
    if (is_frozen()) {
        backlog_.push_back(event);
    } else if (!is_over_) {
        event(link_);
        event(fetcher_);
    }
}

void Consumer::run() {
    if (is_over_ || is_frozen()) {
        return;
    }
    Time const now = context_.now();
    if (now >= closes_at_) {
        application_.close();
    }
    // The application runs first, so that one that returns from a stall commits before its client
    // notices that the session is over. It runs again to see what the client has noticed.
    for (int turn = 0; turn < 2; ++turn) {
        application_.work();
        offsets_.work();
        membership_.work();
    }
    link_.pump();
    fetcher_.pump();
    if (application_.has_left()) {
        exits_at_ = earlier(exits_at_, now + context_.config.session_timeout);
        if (membership_.step() != Membership::Step::leaving || now >= exits_at_) {
            exit(reports::OpType::ok);
        }
    }
}

Time Consumer::deadline() const {
    if (is_over_ || is_frozen()) {
        return Time::never();
    }
    return std::min({application_.deadline(), offsets_.deadline(), membership_.deadline(),
                     application_.is_closing() ? Time::never() : closes_at_, exits_at_});
}

void Consumer::stall(StallPart part) {
    resume();
    application_.work();
    stall_ = part;
    application_.set_stalled(part == StallPart::handling);
    membership_.withhold_sync(part == StallPart::sync);
}

void Consumer::resume() {
    stall_.reset();
    application_.set_stalled(false);
    membership_.withhold_sync(false);
    for (const auto& event : std::exchange(backlog_, {})) {
        deliver(event);
    }
}

void Consumer::exit(reports::OpType type) {
    if (!std::exchange(is_over_, true)) {
        link_.disconnect();
        fetcher_.disconnect();
        history_.leave(type);
    }
}

bool Consumer::is_in(MemberPhase phase) const {
    using Step = Membership::Step;
    switch (phase) {
        case MemberPhase::any:
            return true;
        case MemberPhase::joining:
            return membership_.step() == Step::joining;
        case MemberPhase::syncing:
            return membership_.step() == Step::sync_due || membership_.step() == Step::syncing;
        case MemberPhase::handling:
            return application_.is_handling();
        case MemberPhase::committing:
            return offsets_.is_committing();
    }
    return false;
}

}  // namespace brokersim
