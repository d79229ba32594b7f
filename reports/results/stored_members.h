// StoredMembers: reads or writes the members of a JSON object, so that one list of them serves both
// directions. A struct is stored by its overload of members(StoredMembers&, Struct&).
#pragma once

#include "files/json_text.h"
#include "reports/results/hex_text.h"

#include <nlohmann/json.hpp>

#include <expected>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace brokersim::reports {

class StoredMembers {
public:
    using Json = nlohmann::ordered_json;

    /// Appends the members of `value` to `object`.
    template <class Struct>
    static Json write(const Struct& value, Json object = Json::object()) {
        StoredMembers writer{nullptr, &object};
        members(writer, const_cast<Struct&>(value));  // a writer only reads it
        return object;
    }
    /// Errors name the first member that is missing or malformed, and are meant to follow "FILE:".
    template <class Struct>
    static std::expected<Struct, std::string> read(const Json& object) {
        Struct value;
        StoredMembers reader{&object, nullptr};
        members(reader, value);
        if (reader.wrong_ != nullptr) {
            return std::unexpected{fmt::format(" \"{}\" is missing or malformed", reader.wrong_)};
        }
        return value;
    }

    template <class T>
    void required(const char* key, T& value) {
        if (out_ != nullptr) {
            (*out_)[key] = value;
            return;
        }
        try {
            in_->at(key).get_to(value);
        } catch (const Json::exception&) {
            refuse(key);
        }
    }
    /// A file may lack it, as those of earlier releases do. It then keeps its default.
    template <class T>
    void optional(const char* key, T& value) {
        if (out_ != nullptr || in_->contains(key)) {
            required(key, value);
        }
    }
    /// The same, and it is written only if it has another value than the default.
    template <class T>
    void sparse(const char* key, T& value) {
        if (out_ == nullptr || value != T{}) {
            optional(key, value);
        }
    }
    template <class T>
    void sparse(const char* key, std::optional<T>& value) {
        if (out_ != nullptr ? value.has_value() : in_->contains(key)) {
            required(key, value ? *value : value.emplace());
        }
    }
    /// A required number as a string. Seeds have "0x", and hashes all 16 digits.
    void hex(const char* key, std::uint64_t& value, std::string (*text_of)(std::uint64_t)) {
        std::string text = text_of(value);
        required(key, text);
        from_hex(key, text, value);
    }
    void hex(const char* key, std::vector<std::uint64_t>& values,
             std::string (*text_of)(std::uint64_t)) {
        std::vector<std::string> texts(values.size());
        std::ranges::transform(values, texts.begin(), text_of);
        optional(key, texts);
        values.resize(texts.size());
        for (std::size_t i = 0; i < texts.size(); ++i) {
            from_hex(key, texts[i], values[i]);
        }
    }
    /// A required list of structs.
    template <class Struct>
    void list(const char* key, std::vector<Struct>& values) {
        std::vector<Json> objects;
        for (const Struct& value : values) {
            objects.push_back(write(value));
        }
        required(key, objects);
        for (std::size_t i = values.size(); i < objects.size(); ++i) {
            StoredMembers item{&objects[i], nullptr};
            members(item, values.emplace_back());
            refuse(item.wrong_);
        }
    }
    /// The same, and it is written only if it has an item.
    template <class Struct>
    void sparse_list(const char* key, std::vector<Struct>& values) {
        if (is_reading() ? in_->contains(key) : !values.empty()) {
            list(key, values);
        }
    }
    /// A struct that may be missing.
    template <class Struct>
    void nested(const char* key, std::optional<Struct>& value) {
        if (!is_reading() && value) {
            (*out_)[key] = write(*value);
        } else if (is_reading() && in_->contains(key)) {
            StoredMembers item{&in_->at(key), nullptr};
            members(item, value.emplace());
            refuse(item.wrong_);
        }
    }

    /// A required value that the struct keeps as JSON text.
    void embedded(const char* key, std::string& text, int indent) {
        Json value = Json::parse(text, nullptr, false);
        required(key, value);
        if (is_reading()) {
            text = value.dump(indent);
        }
    }

    [[nodiscard]] bool is_reading() const { return in_ != nullptr; }
    void refuse(const char* key) { wrong_ = wrong_ == nullptr ? key : wrong_; }

private:
    StoredMembers(const Json* in, Json* out) : in_{in}, out_{out} {}

    void from_hex(const char* key, const std::string& text, std::uint64_t& value) {
        if (std::optional<std::uint64_t> const number = parse_hex(text); !number) {
            refuse(key);
        } else if (is_reading()) {
            value = *number;
        }
    }

    const Json* in_;
    Json* out_;
    const char* wrong_ = nullptr;
};

// The lines of results.h, for Merge and for lines that extend the seed line.
struct SeedResult;
struct ChunkResult;
struct Recheck;
struct Trouble;
struct PinResult;
void members(StoredMembers& json, SeedResult& seed);
void members(StoredMembers& json, ChunkResult& chunk);
void members(StoredMembers& json, Recheck& recheck);
void members(StoredMembers& json, Trouble& trouble);
void members(StoredMembers& json, PinResult& pin);

struct CheckCount;
struct FaultSums;
/// Stores counts as an object, by their ids.
void counts_member(StoredMembers& json, const char* key, std::vector<CheckCount>& checks);

/// {"ID": times}
nlohmann::ordered_json counts_json(const std::vector<CheckCount>& counts);
/// {"KIND": [scheduled, fired, effective, seeds that planned it, seeds in which it took effect]}
nlohmann::ordered_json fault_sums_json(const std::map<std::string, FaultSums>& faults);

/// A JSON line of this type, without its newline. members: an object.
std::string typed_line(std::string_view type, const nlohmann::ordered_json& members);

/// The text of a JSON value; invalid UTF-8 is replaced. indent -1: on one line.
inline std::string json_text(const nlohmann::ordered_json& value, int indent = -1) {
    return value.dump(indent, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

/// Parses a file of version 1 of its format. An error is meant to follow "FILE:".
inline std::expected<nlohmann::ordered_json, std::string> parse_stored(std::string_view text) {
    auto read = parse_json(text);
    if (!read || !read->is_object()) {
        return std::unexpected{read ? "1:1: it is no JSON object" : in_words(read.error(), text)};
    }
    if ((*read)["v"] != 1) {
        return std::unexpected{" this build does not know version " + (*read)["v"].dump() +
                               " of the format"};
    }
    return std::move(*read);
}

}  // namespace brokersim::reports
