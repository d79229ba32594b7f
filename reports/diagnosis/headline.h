// Headline: what the clients of a run lost or got wrong, in one phrase.
#pragma once

#include "reports/finding.h"

#include <cstdint>
#include <string>

namespace brokersim::reports {

/// "30 acknowledged messages lost, 2 messages doubled": the most serious kinds of damage, with how
/// often each occurred. Empty if the judge found none.
std::string client_damage(const Judgement& judgement);
/// Like client_damage(), but only the most serious kind.
std::string worst_client_damage(const Judgement& judgement);

/// The state of a run. broken: an invariant was violated, perhaps unnoticed by clients. stuck: the
/// cluster did not recover once the faults had ended.
enum class RunIs : std::uint8_t { sound, broken, stuck };

/// Returns client_damage() or, if the judge found no anomaly, a phrase such as "61 messages lost
/// legally" or "no acknowledged message lost or doubled". If the run is broken or a message was
/// never read, the claim is weaker: "no client saw a message lost or doubled". Adds a note for a
/// stuck run, and for a broken run whose legal damage is not the failure.
std::string client_headline(const Judgement& judgement, RunIs run);

}  // namespace brokersim::reports
