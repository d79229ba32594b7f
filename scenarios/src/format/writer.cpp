// Writes scenarios and single faults from the tables of keys.
#include "scenarios/writer.h"

#include "broker_core/base/hash.h"
#include "scenarios/src/format/key_tables.h"

namespace brokersim {
namespace {

/// Each top-level key begins a line, except that "tags" follows "covers" on its line.
std::string write_file(const Scenario& scenario, key_tables::Form form) {
    std::string text;
    for (const std::string& member :
         write_members({.form = form, .scenario = &scenario}, key_tables::file_keys, scenario)) {
        bool const same_line = member.starts_with("\"tags\"") && !scenario.covers.empty();
        text += (text.empty() ? "{\n  " : same_line ? ", " : ",\n  ") + member;
    }
    return text + "\n}\n";
}

}  // namespace

std::string write_scenario(const Scenario& scenario) {
    return write_file(scenario, key_tables::Form::resolved);
}

std::uint64_t hash_scenario(const Scenario& scenario) {
    return broker::hash_text(write_file(scenario, key_tables::Form::hashed));
}

std::string write_element(const Element& element, const std::vector<DrawnField>& drawn) {
    return key_tables::as_object(write_members({.drawn = drawn}, key_tables::script_keys, element));
}

}  // namespace brokersim
