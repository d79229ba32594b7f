// Tells a new symptom from a known one.
#include "sim/oracle/post_mortem/symptoms.h"

namespace brokersim {

void add_symptom(std::vector<Symptom>& symptoms, std::string_view rule,
                 const Mechanisms& mechanisms, std::uint64_t event) {
    Symptom const added{std::string{rule},
                        mechanisms.empty() ? mechanisms : Mechanisms{mechanisms.first()},
                        mechanisms, event};
    for (Symptom& symptom : symptoms) {
        if (event != 0 && symptom.event == event && symptom.mechanisms.empty()) {
            symptom.mechanisms = added.mechanisms;
            symptom.at_first = added.at_first;
        }
        if (symptom.name() == added.name()) {
            return;
        }
    }
    symptoms.push_back(added);
}

}  // namespace brokersim
