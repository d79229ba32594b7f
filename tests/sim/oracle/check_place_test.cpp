// The place of a failed CHECK in signatures.
#include "sim/oracle/check_place.h"

#include <catch2/catch.hpp>

namespace brokersim {

TEST_CASE("check place: a signature names the file and the function", "[sim]") {
    const char* const file = "checkout/broker_core/broker/proposals.cpp";

    CHECK(place_of(broker::CheckFailure{file, 1, "join", "leads()"}) == "proposals.join");
    CHECK(file_of(broker::CheckFailure{file, 1, "join", "leads()"}) ==
          "broker_core/broker/proposals.cpp");
}

}  // namespace brokersim
