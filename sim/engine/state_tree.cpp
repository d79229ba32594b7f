// Finds each field where it was the last time, and records those that differ.
#include "sim/engine/state_tree.h"

#include "broker_core/base/hash.h"

#include <algorithm>

namespace brokersim {
namespace {

/// Without the underscore that ends the name of a private member.
std::string_view shown(const StateTree::Name& name) {
    if (!name.is_literal) {
        return {name.text, name.size};
    }
    std::string_view const text{name.text};
    return text.substr(0, text.size() - (text.ends_with('_') ? 1 : 0));
}

}  // namespace

StateTree::Field& StateTree::child(const Name& name) {
    Open& open = open_.back();
    const std::vector<Field*>& known = open.group->children;
    bool const is_next =
        open.next < known.size() && (name.is_literal ? known[open.next]->literal == name.text
                                                     : known[open.next]->name == shown(name));
    Field& field = is_next ? *known[open.next++] : find_or_add(name);
    field.pass = pass_;
    ++open.written;
    return field;
}

StateTree::Field& StateTree::find_or_add(const Name& name) {
    Open& open = open_.back();
    Field& group = *open.group;
    auto known = by_name_.find({&group, shown(name)});
    if (known == by_name_.end()) {
        Field& added = fields_.emplace_back(static_cast<std::uint32_t>(fields_.size()), &group,
                                            std::string{shown(name)});
        added.path = group.parent == nullptr ? added.name : group.path + "." + added.name;
        std::string letters = name.is_element ? "" : added.name;
        std::erase_if(letters, [](char c) { return c >= '0' && c <= '9'; });
        added.kind = broker::fold64(group.kind, broker::hash_text(letters));
        added.top = group.top == nullptr ? &added : group.top;
        added.part = group.top == &group ? &added : group.part;
        known = by_name_.emplace(std::pair{&group, std::string_view{added.name}}, &added).first;
    }
    Field& field = *known->second;
    if (field.pass == pass_) {  // such as a second member on the same broker
        return find_or_add(Name{field.name + "'", name.is_element});
    }
    field.literal = name.is_literal ? name.text : nullptr;
    auto at = std::ranges::find(group.children, &field);
    if (at == group.children.end()) {
        at = group.children.insert(group.children.begin() + static_cast<std::ptrdiff_t>(open.next),
                                   &field);
    }
    open.next = static_cast<std::size_t>(at - group.children.begin()) + 1;
    return field;
}

void StateTree::change(Field& field, std::string_view value) {
    changes_.push_back(
        {&field, std::exchange(field.exists, true) ? Change::Kind::changed : Change::Kind::added,
         open_.back().is_new, std::exchange(field.value, std::string{value}), std::string{value}});
}

void StateTree::remove(Field& field, bool is_implied) {
    field.exists = false;
    changes_.push_back(
        {&field, Change::Kind::removed, is_implied, std::exchange(field.value, {}), {}});
    for (Field* const below : std::exchange(field.children, {})) {
        remove(*below, true);
    }
}

void StateTree::add_to_line(const Name& name, std::string_view text) {
    if (mode_ == Mode::line_hash) {
        hash_ = broker::fold64(hash_, text.size() == 1 ? static_cast<unsigned char>(text[0])
                                                       : broker::hash_text(text));
        return;
    }
    std::string_view const label = shown(name);
    if (!label.empty() && is_zero(text)) {
        return;
    }
    line_ += line_.empty() || line_.ends_with('{') || line_.ends_with('[') ? "" : " ";
    if (!label.empty()) {
        (line_ += label) += '=';
    }
    line_ += text;
}

void StateTree::set(const Name& name, std::uint64_t raw, Format format) {
    if (mode_ == Mode::line_hash) {
        hash_ = broker::fold64(hash_, raw);
        return;
    }
    if (mode_ == Mode::line_text) {
        return add_to_line(name, format(raw));
    }
    Field& field = child(name);
    if (std::exchange(field.raw, raw) != raw || !field.exists) {
        if (std::string const text = format(raw); text != field.value) {
            change(field, text);
        }
    }
}

void StateTree::set(const Name& name, std::string_view text) {
    if (text.empty()) {
        return;
    }
    if (mode_ != Mode::fields) {
        return add_to_line(name, text);
    }
    if (Field& field = child(name); field.value != text) {
        change(field, text);
    }
}

void StateTree::set_number(const Name& name, std::uint64_t number) {
    set(name, number, [](std::uint64_t raw) { return std::to_string(raw); });
}

void StateTree::set_flag(const Name& name, bool flag) {
    set(name, flag ? 1 : 0,
        [](std::uint64_t raw) -> std::string { return raw == 0 ? "false" : "true"; });
}

void StateTree::open(const Name& name, std::string_view type) {
    if (mode_ != Mode::fields) {
        return add_to_line(name, "{");
    }
    Field& group = child(name);
    group.type = type;
    bool const is_new = !group.exists;
    if (is_new) {
        change(group, "");
    }
    open_.push_back({.group = &group, .is_new = is_new});
}

void StateTree::close(bool keeps_rest) {
    if (mode_ != Mode::fields) {
        line_ += mode_ == Mode::line_text ? "}" : "";
        if (line_.ends_with("={}") && line_[line_.find_last_of(" {[/", line_.size() - 3)] != '/') {
            line_.resize(line_.find_last_of(" {[", line_.size() - 3) + 1);  // it has only zeros
            line_.resize(line_.size() - (line_.ends_with(' ') ? 1 : 0));
        }
        return;
    }
    std::vector<Field*>& children = open_.back().group->children;
    if (!keeps_rest && open_.back().written != children.size()) {
        std::erase_if(children, [this](Field* field) {
            if (field->pass != pass_) {
                remove(*field, false);
            }
            return !field->exists;
        });
    }
    open_.pop_back();
}

void StateTree::remove(const Name& name) {
    Open& open = open_.back();
    std::vector<Field*>& children = open.group->children;
    if (auto const at = std::ranges::find(children, shown(name), &Field::name);
        at != children.end()) {
        remove(**at, false);
        children.erase(at);
        open.next = std::min(open.next, children.size());
    }
}

void StateTree::set_line(const Name& name, const std::function<void()>& write) {
    auto const write_in = [&](Mode mode, const Name& label) {
        Mode const before = std::exchange(mode_, mode);
        add_to_line(label, "[");
        write();
        line_ += mode == Mode::line_text ? "]" : "";
        mode_ = before;
    };
    if (mode_ != Mode::fields) {
        return write_in(mode_, name);
    }
    hash_ = 0;
    write_in(Mode::line_hash, "");
    if (Field& field = child(name); std::exchange(field.raw, hash_) != hash_ || !field.exists) {
        write_in(Mode::line_text, "");
        if (line_ != field.value) {
            change(field, line_);
        }
        line_.clear();
    }
}

std::vector<StateTree::Change> StateTree::take_changes() {
    ++pass_;
    open_.back() = {&fields_.front(), fields_.front().children.size()};
    return std::exchange(changes_, {});
}

}  // namespace brokersim
