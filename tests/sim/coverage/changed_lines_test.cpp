// Which lines a diff changes, and which lines of code stand for them.
#include "sim/coverage/changed_lines.h"

#include "tests/contract/rigs.h"

#include <catch2/catch.hpp>

#include <filesystem>
#include <fstream>

namespace brokersim {
namespace {

constexpr std::string_view diff = R"(diff --git a/broker_core/wal/a.cpp b/broker_core/wal/a.cpp
--- a/broker_core/wal/a.cpp
+++ b/broker_core/wal/a.cpp
@@ -10,3 +10,5 @@ void f() {
     keep();
-    old_call();
+    if (new_call()) {
+        // only a comment
+    }
     keep();
@@ -30,3 +32,2 @@
     keep();
-    removed();
     keep();
--- a/docs/a.md
+++ b/docs/a.md
@@ -1 +1 @@
-one
+two
)";

CodeMap sample_map() {
    std::string const text =
        "broker_core/wal/a.cpp 9 1 1 100 f\n"
        "broker_core/wal/a.cpp 14 1 2 110 900 f\n"
        "broker_core/wal/a.cpp 32 0 1 200 operator bool\n";
    CodeMap map = parse_code_map(text).value();
    CHECK(write_code_map(map) == text);
    CHECK_FALSE(parse_code_map(text.substr(0, text.size() - 20) + "\n").has_value());
    return map;
}

}  // namespace

TEST_CASE("changed lines: each side has its own, and the line before a gap", "[sim]") {
    CHECK(changed_in(diff, DiffSide::after) ==
          ChangedLines{{"broker_core/wal/a.cpp", {11, 13, 32}}});
    CHECK(changed_in(diff, DiffSide::before) == ChangedLines{{"broker_core/wal/a.cpp", {11, 31}}});
    CHECK(changed_in("", DiffSide::after).empty());
}

TEST_CASE("changed lines: one without code counts only within a function", "[sim]") {
    CodeMap const map = sample_map();
    auto const code_of = [&](std::uint32_t line) {
        return code_of_changes({{"broker_core/wal/a.cpp", {line}}}, map, "").code;
    };
    CHECK(code_of(11) == std::set{&map.front()});
    CHECK(code_of(32) == std::set{&map.back()});
    CHECK(code_of(2).empty());
    CHECK(code_of(20).empty());
    CHECK(code_of_changes({{"broker_core/wal/b.cpp", {32}}}, map, "").code.empty());
    CHECK(text_of(code_of_changes({{"broker_core/a.h", {3, 7, 8}}}, map, "").unmeasured) ==
          "broker_core/a.h:3,7-8");
}

TEST_CASE("changed lines: those behind the last code of a function count for it", "[sim]") {
    test::TemporaryFolder const root;
    std::filesystem::create_directories(root.path() + "/broker_core");
    std::ofstream{root.path() + "/broker_core/a.cpp"}
        << "void f() {\n    g();\n    return;\n}\n\nint table = 1;\n";
    CodeMap const map = parse_code_map("broker_core/a.cpp 2 1 1 100 f\n").value();

    CodeOfChanges const changes =
        code_of_changes({{"broker_core/a.cpp", {3, 4, 6}}}, map, root.path());

    CHECK(changes.code == std::set{&map.front()});
    CHECK(text_of(changes.unmeasured) == "broker_core/a.cpp:6");
}

}  // namespace brokersim
