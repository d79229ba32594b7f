// Compares interpretations of the lists by message hashes, to keep only one table in memory.
#include "reports/import/detection.h"

#include "files/escape.h"
#include "reports/import/input_warnings.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <set>

namespace brokersim::reports::lists {
namespace {

struct Fingerprint {
    std::size_t hash;
    std::size_t size;  // length of the message without its quotes

    friend bool operator==(const Fingerprint&, const Fingerprint&) = default;
};

struct Candidate {
    Reading reading;
    std::size_t messages = 0;
    std::size_t distinct = 0;
    std::vector<Fingerprint> fingerprints = {};  // one per distinct message, sorted by hash
    bool lacks_offsets = false;                  // some rows have no offset, as after a failed send
    /// The payload column is numeric and not last, so it may really hold offsets.
    bool may_be_offsets = false;

    // The list's last messages, without quotes and escapes.
    std::vector<std::string> last_messages = {};

    /// Whether the messages of `other` are substrings of this candidate's messages, rather than a
    /// different column of the list.
    [[nodiscard]] bool contains(const Candidate& other) const {
        constexpr std::size_t compared_bytes = 100;
        for (std::size_t i = 0; i < std::min(last_messages.size(), other.last_messages.size());
             ++i) {
            if (last_messages[i].find(other.last_messages[i].substr(0, compared_bytes)) ==
                std::string::npos) {
                return false;
            }
        }
        return true;
    }
    /// Whether this interpretation takes a word that most lines share as the payload, and ignores
    /// the rest of each line.
    [[nodiscard]] bool is_fragment() const {
        return reading.skips_text && (distinct < 2 || 4 * distinct <= messages);
    }
};

/// A hash that is equal for readings that give the same messages, positions and answers.
std::size_t digest_of(const Table& table, const Reading& reading) {
    std::size_t digest = static_cast<std::size_t>(reading.origin);
    for (std::size_t i = 0; i < reading.columns.size(); ++i) {
        auto const role = static_cast<std::size_t>(reading.columns[i].role);
        for (std::size_t row = 0; role > 0 && row < table.lines.size(); ++row) {
            digest =
                digest * 31 + std::hash<std::string_view>{}(table.columns[i].cells[row]) + role;
        }
    }
    return digest;
}

Candidate candidate_of(const Table& table, Reading reading) {
    Candidate candidate{std::move(reading)};
    if (auto const column = candidate.reading.column_of(Role::value)) {
        const auto& cells = table.columns[*column].cells;
        candidate.fingerprints.reserve(cells.size());
        for (std::string_view const cell : cells) {
            if (!cell.empty()) {
                auto const quotes = static_cast<std::size_t>(std::ranges::count(cell, '"'));
                candidate.fingerprints.push_back(
                    {std::hash<std::string_view>{}(cell), cell.size() - quotes});
            }
        }
        for (std::size_t i = 1; i <= std::min<std::size_t>(cells.size(), 3); ++i) {
            std::erase_if(candidate.last_messages.emplace_back(cells[cells.size() - i]),
                          [](char c) { return c == '"' || c == '\'' || c == '\\'; });
        }
        candidate.may_be_offsets = candidate.reading.origin == Reading::Origin::cells &&
                                   *column + 1 < table.columns.size() &&
                                   std::ranges::all_of(cells, is_digits);
    }
    if (auto const column = candidate.reading.column_of(Role::offset)) {
        candidate.lacks_offsets = !std::ranges::all_of(table.columns[*column].cells, is_digits);
    }
    candidate.messages = candidate.fingerprints.size();
    std::ranges::sort(candidate.fingerprints, {}, &Fingerprint::hash);
    candidate.fingerprints.erase(std::ranges::unique(candidate.fingerprints).begin(),
                                 candidate.fingerprints.end());
    candidate.distinct = candidate.fingerprints.size();
    return candidate;
}

/// Visits each distinct reading of a list. Returns the error of the format that parsed furthest
/// into the list, if that is worth reporting.
std::string for_each_candidate(const Source& source, Side side,
                               const std::function<void(Candidate)>& visit) {
    std::set<std::size_t> digests;
    std::optional<Misfit> latest;
    for_each_table(source.text, source.format, [&](const Format& format, OrMisfit<Table>& table) {
        auto readings = table.and_then(
            [&](const Table& read) { return readings_of(read, format, source.columns, side); });
        if (!readings && (!latest || readings.error().line > latest->line)) {
            latest = {readings.error().line, in_words(readings.error(), format, side)};
        }
        for (Reading& reading : std::move(readings).value_or(std::vector<Reading>{})) {
            // If a list is a single line with more cells than this, each cell is probably a
            // message.
            constexpr std::size_t cells_max = 5;
            bool const is_one_line = table->lines.size() == 1 && reading.skips_text &&
                                     reading.origin == Reading::Origin::cells &&
                                     table->columns.size() > cells_max;
            if (!is_one_line && digests.insert(digest_of(*table, reading)).second) {
                visit(candidate_of(*table, std::move(reading)));
            }
        }
    });
    // Most formats fail in line 1, so an error there is not worth reporting.
    if (latest && (latest->line > 1 || (digests.empty() && (!source.format.name.empty() ||
                                                            source.format.is_counted)))) {
        return latest->text;
    }
    return digests.empty() ? fmt::format(
                                 "no usual format gives the {} list these columns: name its format "
                                 "too, such as split:SEP",
                                 side == Side::sent ? "first" : "second")
                           : "";
}

/// How well an interpretation of the sent list matches an interpretation of the received list.
struct Fit {
    const Candidate* sent;
    const Candidate* received;
    std::size_t common = 0;
    std::size_t bytes = 0;
    std::size_t foreign = 0;
    int named_lists = 0;
    bool has_offsets = false;  // whether the received list has offsets
    bool has_named_positions = false;

    [[nodiscard]] bool beats(const Fit& other) const {
        if ((has_named_positions && !other.has_offsets) ||
            (other.has_named_positions && !has_offsets)) {
            return has_named_positions;
        }
        // The line of a failed send may have another form, and never reaches a consumer. So
        // matching whole lines is no evidence against an interpretation that finds failed sends.
        bool const hides_failures =
            other.sent->lacks_offsets && !sent->reading.has(Role::offset) && bytes > other.bytes;
        return !hides_failures && (bytes == other.bytes || received->contains(*other.received)) &&
               common >= other.common && foreign <= other.foreign &&
               std::pair{bytes, named_lists} > std::pair{other.bytes, other.named_lists};
    }
};

Fit fit_of(const Candidate& sent, const Candidate& received) {
    Fit fit{&sent, &received};
    auto other = received.fingerprints.begin();
    for (const auto& print : sent.fingerprints) {
        other = std::find_if(other, received.fingerprints.end(),
                             [&](auto one) { return one.hash >= print.hash; });
        if (other != received.fingerprints.end() && *other == print) {
            ++fit.common;
            fit.bytes += print.size;
        }
    }
    fit.foreign = received.distinct - fit.common;
    for (const Reading* const reading : {&sent.reading, &received.reading}) {
        fit.named_lists += reading->origin == Reading::Origin::cells ? 0 : 1;
    }
    fit.has_offsets = received.reading.has(Role::offset);
    fit.has_named_positions = fit.named_lists > 0 && fit.has_offsets &&
                              received.reading.has(Role::partition) &&
                              sent.reading.has(Role::offset);
    return fit;
}

/// Picks an interpretation of a list when comparing the sent and received lists does not decide.
/// Prefers those that distinguish many messages, then those with named columns, then those with
/// answers.
const Reading& likeliest(const std::deque<Candidate>& candidates) {
    std::size_t const most =
        std::ranges::max_element(candidates, {}, &Candidate::distinct)->distinct;
    return std::ranges::max_element(candidates, {},
                                    [&](const Candidate& one) {
                                        return std::tuple{2 * one.distinct + 1 >= most,
                                                          one.reading.origin,
                                                          one.reading.has(Role::answer)};
                                    })
        ->reading;
}

/// Adds `pair` to `pairs`. A column that looks like the broker's answer but is in both lists may be
/// part of the payload, since a consumer never sees answers: the pair is then added both with and
/// without that answer column, or only without it if the lists have identical columns.
void add_pairs_of(ReadingPair pair, std::vector<ReadingPair>& pairs) {
    ReadingPair without = pair;
    for (ColumnRole& column : without.sent.columns) {
        if (column.role == Role::answer && pair.sent.origin == Reading::Origin::names &&
            std::ranges::count(pair.received.columns, column) > 0) {
            column.role = Role::other;
            without.received.ignore(Role::answer);
        }
    }
    if (without.sent.columns != pair.sent.columns && pair.sent.columns != pair.received.columns) {
        pairs.push_back(std::move(pair));
    }
    pairs.push_back(std::move(without));
}

}  // namespace

tl::expected<std::vector<ReadingPair>, std::string> detect(const Source& sent,
                                                           const Source& received) {
    std::deque<Candidate> first;
    std::deque<Candidate> second;
    std::vector<Fit> fits;
    std::string const first_misfit = for_each_candidate(
        sent, Side::sent, [&](Candidate one) { first.push_back(std::move(one)); });
    std::size_t most = 0;
    std::string const second_misfit =
        for_each_candidate(received, Side::received, [&](Candidate next) {
            Candidate& one = second.emplace_back(std::move(next));
            for (const Candidate& other : first) {
                Fit const fit = fit_of(other, one);
                if (fit.common > 0 &&
                    !(one.is_fragment() && other.is_fragment() && fit.named_lists == 0)) {
                    fits.push_back(fit);
                    // Ignore the matches of a column that may hold offsets: offsets equal the
                    // payloads of numbered messages even if the log has lost most of those
                    // messages.
                    most = std::max(most, one.may_be_offsets ? 0 : fit.common);
                }
            }
            one.fingerprints = decltype(one.fingerprints){};
        });
    if (first.empty() || second.empty()) {
        return tl::unexpected{first.empty() ? first_misfit : second_misfit};
    }
    auto const is_empty = [](const Candidate& one) {
        return one.messages == 0 &&
               (one.reading.origin != Reading::Origin::cells || one.reading.columns.size() < 2);
    };
    auto const is_specified = [](const Source& source) {
        return !source.format.name.empty() || !source.columns.columns.empty();
    };
    if (auto const empty = std::ranges::find_if(first, is_empty);
        empty != first.end() && fits.empty()) {
        return tl::unexpected{std::string{"the first list has no messages"}};
    }
    if (auto const empty = std::ranges::find_if(second, is_empty);
        empty != second.end() && most <= 1) {
        return std::vector<ReadingPair>{{likeliest(first), empty->reading}};
    }
    if (fits.empty() && is_specified(sent) && is_specified(received)) {
        return std::vector<ReadingPair>{{likeliest(first), likeliest(second)}};
    }
    if (fits.empty()) {
        return tl::unexpected{why_nothing_is_common(sent.text, received.text) +
                              (first_misfit.empty() ? "" : "\n  " + first_misfit) +
                              (second_misfit.empty() ? "" : "\n  " + second_misfit)};
    }
    std::erase_if(fits, [&](const Fit& fit) { return 2 * fit.common < most; });
    std::vector<ReadingPair> pairs;
    for (const Fit& fit : fits) {
        if (std::ranges::none_of(fits, [&](const Fit& other) { return other.beats(fit); })) {
            add_pairs_of({fit.sent->reading, fit.received->reading}, pairs);
        }
    }
    return pairs;
}

}  // namespace brokersim::reports::lists
