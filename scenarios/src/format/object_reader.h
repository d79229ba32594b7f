// ObjectReader: reads one object of a scenario file according to the table of keys.
//
// The constructor reports unknown and missing keys; each accessor reports a wrong value. A wrong
// value is reported once, and the caller uses its default. `Findings::broken` makes semantic checks
// skip it, so that one mistake gives one error.
#pragma once

#include "scenarios/src/format/findings.h"
#include "scenarios/src/format/keys.h"
#include "scenarios/src/format/scalar.h"
#include "scenarios/src/format/value.h"
#include "scenarios/src/syntax/json_reader.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

class ObjectReader {
public:
    /// value: nullptr is read as an empty object; so is any other non-object, after error SCN012.
    /// place: the path of the object in the key table, such as "cluster.disk". not_required:
    /// required keys whose absence the caller reports. `findings` must outlive the reader.
    ObjectReader(Findings& findings, const JsonValue* value, std::string pointer,
                 std::string_view place, std::vector<std::string_view> not_required = {});

    [[nodiscard]] bool has(std::string_view key) const { return value_of(key) != nullptr; }
    [[nodiscard]] const JsonValue* value_of(std::string_view key) const;
    [[nodiscard]] std::string pointer(std::string_view key) const {
        return pointer_to(pointer_, key);
    }
    [[nodiscard]] const std::string& pointer() const { return pointer_; }
    [[nodiscard]] Span span() const { return span_; }
    /// The position of the value of `key`, or of the object if the key is absent.
    [[nodiscard]] Span span(std::string_view key) const;

    /// The value of a key as a number; nullopt if the key is absent or its value is wrong
    /// (reported).
    std::optional<std::int64_t> number(const KeyRow& row);
    /// The value of a key that allows a distribution; nullopt as for number().
    std::optional<Distribution> distribution(const KeyRow& row);
    std::optional<std::string> text(std::string_view key);
    std::vector<std::string> texts(std::string_view key);
    /// The object at `key`, read according to `place`; empty if absent.
    ObjectReader object(std::string_view key, std::string_view place);
    /// The items of a list; an empty list is an error (SCN016).
    std::vector<JsonValue const*> list(std::string_view key);

    /// Reports SCN015 unless exactly one of `keys` is present, or at most one if `none` is true.
    /// Returns whether exactly one is present.
    bool one_of(const std::vector<std::string_view>& keys, bool none);

    void error(std::string_view key, std::string code, std::string message, std::string help = "",
               std::string replacement = "");
    void refuse(std::string_view key, ValueError made) {
        findings_->add(span(key), pointer(key), std::move(made));
    }
    Findings& findings() { return *findings_; }

private:
    void check_keys(const std::vector<std::string_view>& not_required);
    void report_unknown(const JsonMember& member);
    std::optional<Distribution> read_distribution(const KeyRow& row, const JsonValue& value,
                                                  const std::string& at);
    std::optional<Distribution> read_range(const KeyRow& row, const JsonValue& bounds,
                                           const std::string& at, bool logarithmic);
    std::optional<Distribution> read_exponential(const KeyRow& row, const JsonValue& value,
                                                 const std::string& at);
    std::optional<Distribution> read_choice(const KeyRow& row, const JsonValue& values,
                                            const JsonValue* weights, const std::string& at);
    std::optional<std::int64_t> scalar(const KeyRow& row, const JsonValue& value,
                                       const std::string& at);

    Findings* findings_;
    const JsonValue* value_ = nullptr;
    std::string pointer_;
    std::string_view place_;
    Span span_;
};

}  // namespace brokersim
