// Foreign text cannot control a terminal, or give a command to a CI runner.
#include "files/escape.h"
#include "files/json_text.h"

#include <catch2/catch.hpp>

namespace brokersim {

TEST_CASE("console: ordinary text stays as it is", "[files]") {
    std::string const text = "FAIL  a::b\tMüller ##x [1]\n  std::vector\n";

    CHECK(console_safe(text) == text);
}

TEST_CASE("console: control characters and broken bytes get names", "[files]") {
    CHECK(console_safe("a\x1b[31m\r\x07\u009b\u202e\x9b") ==
          "a<U+001B>[31m<U+000D><U+0007><U+009B><U+202E><9B>");
    CHECK(console_safe(std::string_view{"a\0b", 3}) == "a<U+0000>b");
}

TEST_CASE("console: no line is a command to a CI runner", "[files]") {
    CHECK(console_safe("::error::a\n \t\u00a0::stop-commands::b") ==
          "<U+003A>:error::a\n \t\u00a0<U+003A>:stop-commands::b");
    CHECK(console_safe("a ##[error]b ##vso[c]") == "a <U+0023>#[error]b <U+0023>#vso[c]");
}

TEST_CASE("console: JSON keeps its values", "[files]") {
    std::string const json = "\"a\u009b\x7f ##[b]\"";
    std::string const safe = console_safe(json, Notation::json);

    CHECK(safe == R"("a\u009b\u007f \u0023#[b]")");
    CHECK(compact_json(safe).value() == compact_json(json).value());
}

}  // namespace brokersim
