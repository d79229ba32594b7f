// Where two lists have their messages: in the columns that share most cells.
#pragma once

#include "reports/csv_readings.h"

#include <compare>
#include <cstddef>
#include <span>
#include <string_view>
#include <unordered_set>
#include <vector>

namespace brokersim::reports {

/// The column of the messages in one reading of a list.
struct ValueColumn {
    const Reading* reading = nullptr;
    std::size_t column = 0;
};

/// How well a column of each list fits the messages of the other. Texts that name the rows of the
/// sent list win even if offsets agree more often: a cluster that loses, doubles or changes
/// messages still numbers all of them.
struct Fit {
    bool is_text_for_rows = false;
    std::size_t common = 0;
    bool is_text = false;
    std::size_t headings = 0;  // that name a column

    auto operator<=>(const Fit&) const = default;
};

/// Finds the columns that fit best. Of equal ones, the last column of what was received wins, where
/// kcat prints the message, and the first one of what was sent.
class Matcher {
public:
    /// The readings must outlive this object.
    Matcher(std::span<const Reading> sent, std::span<const Reading> received);

    ValueColumn sent;
    ValueColumn received;

    [[nodiscard]] bool has_found() const { return fit_.common > 0; }
    [[nodiscard]] bool has_found_whole_lines() const {
        return has_found() && sent.reading->table.columns == 1 &&
               received.reading->table.columns == 1;
    }
    /// Whether the numbers that were found may be offsets: a later column of what was received fits
    /// the sent messages as well, and tools print the message last.
    [[nodiscard]] bool may_be_offsets() const;

private:
    /// Some cells of a column of what was received, and the column that has most of them.
    struct Sample {
        ValueColumn place;
        std::unordered_set<std::string_view> cells;
        bool is_text = false;
        bool names_rows = false;  // of what was sent
        ValueColumn best = {};
        Fit fit = {};
    };
    [[nodiscard]] static Sample sample(ValueColumn place);
    void compare(ValueColumn place);

    std::vector<Sample> samples_;
    Fit fit_;
};

}  // namespace brokersim::reports
