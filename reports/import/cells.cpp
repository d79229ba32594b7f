// Parses numbers without rounding, and looks answers up in word lists. An unlisted word is
// Word::unknown, and `check` may ask the user about it.
#include "reports/import/cells.h"

#include "files/alike.h"
#include "reports/history.h"
#include "reports/import/table.h"

#include <algorithm>
#include <charconv>
#include <cmath>

namespace brokersim::reports::lists {
namespace {

const std::string stored_words =
    "(?:ok|okay|acks?|acked|acknowledged|success|succeeded|successful|successfully|delivered|done|"
    "stored|persisted|commit|committed|written|completed?|published|confirmed|appended|saved|"
    "accepted|produced|replicated|gespeichert|bestatigt|erfolg|erfolgreich|succes|reussi|exito)";
const std::string yes_words =
    "(?:true|t|yes|y|on|ja|oui|si|sim|tak|vrai|wahr|vero|waar|verdadero|да|истина|是|はい|✓|✔|✅|☑|"
    "√|👍)";
const std::string no_words =
    "(?:false|f|no|n|off|nein|non|nee|nao|nie|faux|falso|falsch|onwaar|нет|ложь|否|いいえ|✗|✘|✖|❌|"
    "❎|👎)";

/// Classifies an answer by its words, which single blanks separate.
Word word_of_phrase(const std::string& words) {
    // These may accompany a success, as in "ok after 12 ms".
    static const std::string filler =
        "(?:the|message|record|in|after|at|on|by|to|was|is|has|been|and|all|offset|partition|"
        "brokers?|leader|http|code|status|received|ms|us|s|seconds|retries|attempts?|retry|created|"
        "sent|accepted|[1-9]\\w*|" +
        yes_words + "|" + stored_words + ")";
    static const Pattern stored{"(?:" + filler + " )*" + stored_words + "(?: " + filler + ")*"};
    static const Pattern denied{"(?:not|no|never|nicht|pas) " + stored_words + "|" + stored_words +
                                " " + no_words};
    static const Pattern no_error{
        "(?:\\w+ )*(?:no ?err(?:ors?)?|(?:kein|ohne) fehler|sans erreur|without errors?|no "
        "exception|no failure|0 errors?|"
        "(?:errors?|err|errno|exception|(?:error|err|exit) ?codes?|code|kafkaerror) "
        "(?:none|null|nil|false|0))"};
    static const Pattern aborted{"abort|roll(?:ed)? ?back|uncommitted|not ?committed"};
    static const Pattern failed{
        "error|errno|exception|time ?out|timed ?out|fail|refus|reject|abort|expired|disconnect|"
        "unavailable|not ?available|denied|cancel|unreachable|invalid|nack|broken ?pipe|not "
        "?leader|"
        "connection ?(?:reset|closed)|unack|unconfirmed|econn|etimed|epipe|no ?route|fatal|dropped|"
        "unsent|undelivered|not ?enough|too ?large|corrupt|out ?of "
        "?(?:range|order)|fenced|violation|"
        "unsupported|exceeded|unknown ?(?:topic|producer|server|outcome)|illegal|transport|queue "
        "?full|"
        "purge|brokers ?down|unauthorized|load ?in ?progress|inconsistent|interrupted|lost|fehler|"
        "zeituberschreitung|abgelehnt|erreur|echec|echou|fallo|rechaz|ошибк|^[45]\\d\\d \\D"};
    // "ok after a timeout" and "no timeout" are ambiguous; "ack timeout" is a failure.
    static const Pattern ambiguous{"(?:^| )" + stored_words +
                                   "(?: |$)|^(?:no|not|never|without) \\S+$"};
    static const Pattern certain{"^\\w+(?:error|exception)|^ack \\S+$|^not (?:leader|available)"};
    if (stored.is(words) || no_error.is(words)) {
        return Word::stored;
    }
    if (aborted.is_in(words) && words.find("conn") == words.npos) {
        return Word::aborted;
    }
    return denied.is(words) ||
                   (failed.is_in(words) && (certain.is_in(words) || !ambiguous.is_in(words)))
               ? Word::failed
               : Word::unknown;
}

}  // namespace

std::optional<std::int64_t> plain_number(std::string_view cell) {
    std::int64_t number = 0;
    auto const [end, error] = std::from_chars(cell.begin(), cell.end(), number);
    std::string_view const rest{end, cell.end()};
    bool const is_whole = rest.empty() || rest == ".0" || rest == ".00";
    return error == std::errc{} && is_whole && number <= offset_max ? std::optional{number}
                                                                    : std::nullopt;
}

std::optional<std::int64_t> formatted_number(std::string_view cell) {
    static const Pattern grouped{"[1-9]\\d{0,2}(?:(?:[ .,'_]|\u00a0|\u202f|\u2019)\\d{3})+"};
    if (auto const number = plain_number(cell)) {
        return number;
    }
    std::string text = folded(unquoted(cell));
    if (grouped.is(cell)) {
        std::erase_if(text = cell, [](char c) { return c < '0' || c > '9'; });
        return plain_number(text);
    }
    constexpr double shown_exactly = 1e11;  // spreadsheets round larger numbers
    double number = 0;
    auto const [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    bool const is_whole = error == std::errc{} && end == text.data() + text.size() &&
                          std::abs(number) < shown_exactly && std::trunc(number) == number;
    return is_whole ? std::optional{static_cast<std::int64_t>(number)} : std::nullopt;
}

std::optional<PartitionCell> partition_cell(std::string_view cell) {
    static const Pattern with_topic{R"((.*?)(?: ?[/:\[(@]| |-)?(-1|\d+)[\])]?)"};
    re2::StringPiece topic;
    std::int64_t number = formatted_number(cell).value_or(INT64_MAX);
    if (number == INT64_MAX && is_placeholder(cell)) {
        return PartitionCell{};
    }
    if (number == INT64_MAX) {
        RE2::FullMatch(cell, with_topic, &topic, &number);
    }
    return number > INT32_MAX ? std::nullopt
           : number < 0       ? std::optional{PartitionCell{}}
                              : PartitionCell{topic, static_cast<std::int32_t>(number)};
}

Word word_of(std::string_view cell) {
    static const Pattern none{"none|null|nil|<nil>|undefined"};
    static const Pattern nothing{"|-|#?n/a|na|nan|<na>|inf|infinity"};
    static const Pattern open{"unknown|pending|indeterminate"};
    static const Pattern yes{yes_words};
    static const Pattern no{no_words};
    // Anything beyond this length is taken for a stack trace.
    constexpr std::size_t answer_bytes_max = 1000;
    std::string const text = folded(unquoted(cell).substr(0, answer_bytes_max));
    if (auto const number = plain_number(text)) {
        return *number < 0 ? Word::failed : Word::number;
    }
    for (auto const& [words, word] : {std::pair{&none, Word::none},
                                      {&nothing, Word::nothing},
                                      {&open, Word::failed},
                                      {&yes, Word::yes},
                                      {&no, Word::no}}) {
        if (words->is(text)) {
            return word;
        }
    }
    return word_of_phrase(words_in(text));
}

bool is_placeholder(std::string_view cell) {
    static const Pattern name_with_number{"\\S*\\d\\S*"};
    Word const word = name_with_number.is(cell) ? Word::unknown : word_of(cell);
    return word == Word::none || word == Word::nothing || word == Word::failed;
}

std::string words_in(std::string text) {
    static const Pattern gap{"[^[:alnum:]\\x80-\\xff]+"};
    RE2::GlobalReplace(&text, gap, " ");
    return std::string{trimmed(text)};
}

}  // namespace brokersim::reports::lists
