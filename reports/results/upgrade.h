// Brings the bundles of earlier releases into today's form. Their campaign folders and known
// findings need no such step: they only lack members that are optional today.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace brokersim::reports {

/// Takes any JSON object.
void upgrade_bundle(nlohmann::ordered_json& repro);

/// For an id that a user has copied from a bundle. Those of d0b4304 begin with an id of the run.
std::string upgrade_message_id(const std::string& id);

}  // namespace brokersim::reports
