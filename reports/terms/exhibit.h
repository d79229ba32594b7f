// Exhibit: a small table that shows the state in which a rule broke.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim::reports {

struct Exhibit {
    enum class Kind : std::uint8_t {
        none,
        replicas,  // the Raft state of each replica
        answer,    // a client's request, the broker's answer, and the truth
    };

    Kind kind = Kind::none;
    std::string title;
    std::vector<std::string> head;               // empty: the first cell labels each row
    std::vector<std::vector<std::string>> rows;  // all have the same number of cells
};

}  // namespace brokersim::reports
