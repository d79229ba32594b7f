// Narrows the mechanisms of a symptom with each further violation.
#include "sim/oracle/post_mortem/symptoms.h"

namespace brokersim {

void add_symptom(std::vector<Symptom>& symptoms, std::string_view rule,
                 const Mechanisms& mechanisms, std::uint64_t event) {
    for (Symptom& symptom : symptoms) {
        if (event != 0 && symptom.event == event && symptom.mechanisms.empty()) {
            symptom.mechanisms = mechanisms;
            symptom.at_first = mechanisms;
        }
        if (Mechanisms const both = symptom.mechanisms & mechanisms; !both.empty()) {
            symptom.mechanisms = both;
            return;
        }
        if (mechanisms.empty() && symptom.mechanisms.empty() && symptom.rule == rule) {
            return;
        }
    }
    symptoms.push_back(Symptom{std::string{rule}, mechanisms, mechanisms, event});
}

}  // namespace brokersim
