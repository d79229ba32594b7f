// Which sent messages of a list count as acknowledged.
//
// An answer is a success, an error, or unknown: `check` never takes an unknown one for either.
#pragma once

#include "reports/csv_cells.h"
#include "reports/csv_columns.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace brokersim::reports {

/// What the answer to a message says.
enum class CsvOutcome : std::uint8_t {
    stored,
    failed,   // or not answered
    open,     // "None" beside "ok": an answer that did not come, or an error that did not happen
    unknown,  // only the user can tell
};

/// The answers in one column. A word such as "ok" means the same everywhere. What true, 1, 200, 17
/// or an empty cell mean depends on the heading and on the other answers.
class CsvAnswerColumn {
public:
    CsvAnswerColumn(const CsvSheet& sheet, std::size_t column);

    [[nodiscard]] CsvOutcome outcome(const std::string& cell) const;
    [[nodiscard]] std::size_t column() const { return column_; }
    [[nodiscard]] bool has_one_answer() const { return has_one_answer_; }

private:
    /// What a heading says about "yes" below it.
    enum class Yes : std::uint8_t { stored, failed, unknown };
    enum class Numbers : std::uint8_t {
        errors,       // 0 is success
        truths,       // 1 is success
        persistence,  // librdkafka: 2 is success
        http,         // 200 to 299 are success
        offsets,      // each is the place of a stored record
    };
    [[nodiscard]] static Yes yes_under(const std::string& heading);
    void read_numbers(const std::vector<std::string>& cells, const std::string& heading);
    [[nodiscard]] static bool is_success(std::int64_t number, Numbers meaning);
    [[nodiscard]] CsvOutcome outcome_of_number(std::int64_t number) const;
    [[nodiscard]] CsvOutcome outcome_of_word(CsvWord word) const;

    std::size_t column_;
    std::vector<std::string> success_words_;  // as the user says
    std::vector<Numbers> numbers_;            // all that the numbers may be
    Yes yes_ = Yes::stored;
    CsvOutcome nothing_ = CsvOutcome::failed;
    CsvOutcome none_ = CsvOutcome::open;
    bool names_success_ = false;  // the heading
    bool has_strong_words_ = false;
    bool has_one_answer_ = false;
};

/// All columns of answers of a list.
class CsvAnswers {
public:
    explicit CsvAnswers(const CsvSheet& sheet);

    /// Without a column of answers, every message counts as stored.
    [[nodiscard]] CsvOutcome outcome(const std::vector<std::string>& row) const;

    /// Asks what the unknown answer of a row means, and names the option that says it.
    [[nodiscard]] std::string question(const CsvSheet& sheet, std::size_t row) const;

private:
    std::vector<CsvAnswerColumn> columns_;
};

}  // namespace brokersim::reports
