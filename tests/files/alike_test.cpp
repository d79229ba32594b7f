// Texts that people take for one are folded to one, and others are not.
#include "files/alike.h"

#include "files/escape.h"

#include <catch2/catch.hpp>

using namespace brokersim;

TEST_CASE("spellings of one text are alike") {
    for (const char* const text :
         {"Müller 7", "müller 7.", " MÜLLER  7 ", "Mu\u0308ller\u00a07", "Muller 007", "Ｍüller ７",
          "Mü\u200bller 7.0", "müller\t7.00"}) {
        CHECK(folded(text) == "muller 7");
    }
    CHECK(folded("orders/0") == "orders/0");
    CHECK(folded("1.10") == "1.10");
    CHECK(folded("10.0.0.1") == "10.0.0.1");
    CHECK(folded("0") == "0");
    CHECK(folded("Ωmega 快") != folded("omega"));
    CHECK(folded("a1") != folded("a10"));
    CHECK(folded("").empty());
    CHECK(folded("\xff") == "\xff");
}

TEST_CASE("hidden characters are named") {
    CHECK(visible("a\u00a0b\tc d\xff") == "a<U+00A0>b<U+0009>c d<FF>");
    CHECK(visible("Müller") == "Müller");
}
