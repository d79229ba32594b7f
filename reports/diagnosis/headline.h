// Headline: what the clients of a run lost or got wrong, in one phrase.
#pragma once

#include "reports/judge/finding.h"

#include <cstdint>
#include <string>

namespace brokersim::reports {

/// "30 acknowledged messages lost, 2 messages doubled": the most serious kinds of damage, with how
/// often each occurred. Empty if the judge found none.
std::string client_damage(const Judgement& judgement);
/// Only the most serious kind.
std::string worst_client_damage(const Judgement& judgement);

/// broken: an invariant is, of which clients may have seen nothing. stuck: the cluster did not
/// recover once the faults had ended.
enum class RunIs : std::uint8_t { sound, broken, stuck };

/// The same, and a sentence if the judge found no anomaly: "61 messages lost legally", "no
/// acknowledged message lost or doubled", or, if the run is broken or a message was never read, "no
/// client saw a message lost or doubled". A stuck run says so, too, and a broken one says that
/// its legal damage is not the failure.
std::string client_headline(const Judgement& judgement, RunIs run);

}  // namespace brokersim::reports
