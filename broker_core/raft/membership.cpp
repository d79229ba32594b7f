// Follows the configurations in the log, and gives each forced one a range of terms.
#include "broker_core/raft/membership.h"

#include "broker_core/base/check.h"

#include <algorithm>

namespace broker::raft {
namespace {

// A forced configuration begins the next era of terms, in the range of its first voter.
constexpr std::uint64_t terms_of_era = std::uint64_t{1} << 20U;
constexpr std::uint64_t terms_of_voter = std::uint64_t{1} << 12U;

std::uint64_t era_of(Term term) {
    return term.value() / terms_of_era;
}

}  // namespace

Term forced_term(Term known, BrokerId first_voter) {
    std::uint64_t const whose = (first_voter.value() - 1) % (terms_of_era / terms_of_voter - 1) + 1;
    return Term{(era_of(known) + 1) * terms_of_era + whose * terms_of_voter};
}

bool is_forced_after(Term term, Term logged) {
    // Ordinary elections enter an era by its first range, which belongs to no voter.
    return term.value() % terms_of_era >= terms_of_voter && era_of(term) > era_of(logged);
}

void Membership::note_configuration(LogIndex index, const Entry& entry, Term current) {
    if (control_kind(entry.payload) != ControlKind::configuration) {
        if (entry.term == current) {
            forced_.reset();  // the ordinary voters have elected a leader after all
        }
        return;
    }
    Result<Configuration> configuration = decode_configuration(entry.payload);
    CHECK(configuration.has_value());  // encoded by a leader and protected by checksums
    probes_.reached(Probe::config_appended);
    if (configuration->joint()) {
        probes_.reached(Probe::config_joint);
    }
    history_.push_back(ConfigurationAt{index, std::move(*configuration)});
    forced_.reset();
}

void Membership::forget_from(LogIndex first) {
    while (history_.size() > 1 && history_.back().from >= first) {
        history_.pop_back();
    }
}

void Membership::forget_before(LogIndex start) {
    auto const later = std::ranges::upper_bound(std::next(history_.begin()), history_.end(), start,
                                                {}, &ConfigurationAt::from);
    history_.erase(history_.begin(), std::prev(later));
}

void Membership::reset(const Snapshot& snapshot) {
    history_ = {ConfigurationAt{snapshot.index, snapshot.configuration}};
    forced_.reset();
}

const Configuration& Membership::configuration_at(LogIndex index) const {
    auto at = history_.rbegin();
    while (std::next(at) != history_.rend() && at->from > index) {
        ++at;
    }
    return at->configuration;
}

}  // namespace broker::raft
