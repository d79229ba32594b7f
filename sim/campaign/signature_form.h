// Validates a signature that a user has copied into the file of known findings.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace brokersim {

/// The reason why a text cannot be the signature of any finding.
struct SignatureMistake {
    std::string message;
    std::string right;  // the signature that was probably meant; empty: not certain
};

/// Checks RULE/CAUSE/FAULT, with or without the name of a planted bug in front. Accepts the
/// signatures of every release. Returns nothing if the signature is possible.
std::optional<SignatureMistake> mistake_in_signature(const std::string& signature);

}  // namespace brokersim
