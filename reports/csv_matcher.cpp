// Compares each column of one list with samples of the other one.
#include "reports/csv_matcher.h"

#include "reports/csv_cells.h"
#include "reports/csv_headings.h"

#include <algorithm>
#include <limits>

namespace brokersim::reports {

namespace {

/// Whether this is a number, also with a mark beside it as in "(0,".
bool is_bare_number(std::string_view cell) {
    constexpr std::string_view marks = "()[]{},;:'\"";
    std::size_t const first = std::min(cell.find_first_not_of(marks), cell.size());
    return csv_number(cell.substr(first, cell.find_last_not_of(marks) + 1 - first)).has_value();
}

/// Whole lines that are equal need no headings.
std::size_t headings_of(const Reading& sent, const Reading& received) {
    if (sent.table.columns == 1 && received.table.columns == 1) {
        return std::numeric_limits<std::size_t>::max();
    }
    return (sent.has_heading ? count_known(sent.named) : 0) +
           (received.has_heading ? count_known(received.named) : 0);
}

}  // namespace

Matcher::Matcher(std::span<const Reading> sent, std::span<const Reading> received) {
    for (const Reading& reading : received) {
        for (std::size_t c = reading.table.columns; c-- > 0;) {
            if (reading.may_be_value(c)) {
                samples_.push_back(sample({&reading, c}));
            }
        }
    }
    for (const Reading& reading : sent) {
        for (std::size_t c = 0; c < reading.table.columns; ++c) {
            if (reading.may_be_value(c)) {
                compare({&reading, c});
            }
        }
    }
    for (const Sample& sample : samples_) {
        if (sample.fit > fit_) {
            fit_ = sample.fit;
            this->sent = sample.best;
            this->received = sample.place;
        }
    }
}

bool Matcher::may_be_offsets() const {
    return !fit_.is_text && std::any_of(samples_.begin(), samples_.end(), [&](const Sample& one) {
        return one.names_rows && one.place.reading == received.reading &&
               one.place.column > received.column;
    });
}

Matcher::Sample Matcher::sample(ValueColumn place) {
    constexpr std::size_t enough = 2000;
    const auto& rows = place.reading->table.rows;
    Sample sample{.place = place, .cells = {}};
    std::size_t const step = std::max<std::size_t>(rows.size() / enough, 1);
    for (std::size_t i = place.reading->first_row(); i < rows.size(); i += step) {
        sample.cells.insert(rows[i][place.column]);
    }
    sample.cells.erase("");
    sample.is_text = std::any_of(sample.cells.begin(), sample.cells.end(),
                                 [](std::string_view cell) { return !is_bare_number(cell); });
    return sample;
}

void Matcher::compare(ValueColumn place) {
    std::unordered_set<std::string_view> all;
    const auto& rows = place.reading->table.rows;
    std::size_t const count = rows.size() - place.reading->first_row();
    all.reserve(count);
    for (std::size_t i = place.reading->first_row(); i < rows.size(); ++i) {
        all.insert(rows[i][place.column]);
    }
    for (Sample& sample : samples_) {
        auto const shared = static_cast<std::size_t>(
            std::count_if(sample.cells.begin(), sample.cells.end(),
                          [&](std::string_view cell) { return all.contains(cell); }));
        bool const names_rows =
            shared > 0 && all.size() * 10 >= count * 9 && shared * 4 >= sample.cells.size();
        sample.names_rows = sample.names_rows || names_rows;
        Fit const fit{names_rows && sample.is_text, shared, shared > 0 && sample.is_text,
                      headings_of(*place.reading, *sample.place.reading)};
        if (fit > sample.fit) {
            sample.fit = fit;
            sample.best = place;
        }
    }
}

}  // namespace brokersim::reports
