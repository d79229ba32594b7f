// Finds the arguments of a fault, and names faults.
#include "faults/fault_type.h"

#include <algorithm>
#include <array>
#include <utility>

namespace brokersim {

const FaultType unknown_fault;

bool FaultKind::operator<(FaultKind other) const {
    return type_->rank < other->rank;
}

std::string_view name_of(FaultKind kind) {
    return kind->name;
}

const ArgumentRow* FaultType::argument(std::string_view key) const {
    auto const found = std::ranges::find(args, key, &ArgumentRow::key);
    return found == args.end() ? nullptr : &*found;
}

std::int64_t Element::number(const ArgumentRow& argument) const {
    if (auto const given = std::ranges::find(args, argument.key, &Given::key);
        given != args.end()) {
        return given->number;
    }
    const ArgumentRow* const own = kind->argument(argument.key);
    return own != nullptr ? own->initial : argument.initial;
}

std::string_view Element::text(const ArgumentRow& argument) const {
    auto const given = std::ranges::find(args, argument.key, &Given::key);
    return given == args.end() ? std::string_view{} : given->text;
}

void Element::set(std::string_view key, std::int64_t number, std::string text) {
    if (const ArgumentRow* const own = kind->argument(key)) {
        std::erase_if(args, [=](const Given& given) { return given.key == key; });
        args.push_back({own->key, number, std::move(text)});
    }
}

std::string fault_text(const Element& element) {
    constexpr std::array crashes = {".process", ".power", ".serve_then_power", ".mixed"};
    std::string const name{element.kind->name};
    return name == "crash" ? name + crashes.at(static_cast<std::size_t>(element[arg::crash_kind]))
                           : name;
}

}  // namespace brokersim
