// Compares the words of a heading with those that name a column.
#include "reports/csv_headings.h"

#include "files/alike.h"
#include "reports/csv_cells.h"

#include <algorithm>
#include <array>
#include <string_view>

namespace brokersim::reports {

namespace {

struct Heading {
    std::string_view word;
    CsvField role;
};
/// Words in headings. `key` is the key of the record, which does not name the message.
constexpr std::array headings{Heading{"value", CsvField::value},
                              Heading{"payload", CsvField::value},
                              Heading{"message", CsvField::value},
                              Heading{"msg", CsvField::value},
                              Heading{"id", CsvField::value},
                              Heading{"data", CsvField::value},
                              Heading{"body", CsvField::value},
                              Heading{"content", CsvField::value},
                              Heading{"partition", CsvField::partition},
                              Heading{"part", CsvField::partition},
                              Heading{"offset", CsvField::offset},
                              Heading{"answer", CsvField::answer},
                              Heading{"status", CsvField::answer},
                              Heading{"result", CsvField::answer},
                              Heading{"outcome", CsvField::answer},
                              Heading{"error", CsvField::answer},
                              Heading{"err", CsvField::answer},
                              Heading{"ack", CsvField::answer},
                              Heading{"acked", CsvField::answer},
                              Heading{"acknowledged", CsvField::answer},
                              Heading{"delivered", CsvField::answer},
                              Heading{"success", CsvField::answer},
                              Heading{"ok", CsvField::answer},
                              Heading{"code", CsvField::answer},
                              Heading{"errors", CsvField::answer},
                              Heading{"failed", CsvField::answer},
                              Heading{"failure", CsvField::answer},
                              Heading{"exception", CsvField::answer},
                              Heading{"timeout", CsvField::answer},
                              Heading{"nack", CsvField::answer},
                              Heading{"response", CsvField::answer},
                              Heading{"reply", CsvField::answer},
                              Heading{"state", CsvField::answer},
                              Heading{"stored", CsvField::answer},
                              Heading{"committed", CsvField::answer},
                              Heading{"confirmed", CsvField::answer},
                              Heading{"nachricht", CsvField::value},
                              Heading{"wert", CsvField::value},
                              Heading{"inhalt", CsvField::value},
                              Heading{"valeur", CsvField::value},
                              Heading{"contenu", CsvField::value},
                              Heading{"mensaje", CsvField::value},
                              Heading{"valor", CsvField::value},
                              Heading{"messaggio", CsvField::value},
                              Heading{"mensagem", CsvField::value},
                              Heading{"bericht", CsvField::value},
                              Heading{"particion", CsvField::partition},
                              Heading{"antwort", CsvField::answer},
                              Heading{"ergebnis", CsvField::answer},
                              Heading{"fehler", CsvField::answer},
                              Heading{"reponse", CsvField::answer},
                              Heading{"resultat", CsvField::answer},
                              Heading{"erreur", CsvField::answer},
                              Heading{"respuesta", CsvField::answer},
                              Heading{"resultado", CsvField::answer},
                              Heading{"estado", CsvField::answer},
                              Heading{"risposta", CsvField::answer},
                              Heading{"resposta", CsvField::answer},
                              Heading{"antwoord", CsvField::answer},
                              Heading{"key", CsvField::other},
                              Heading{"heure", CsvField::other},
                              Heading{"zeit", CsvField::other},
                              Heading{"hora", CsvField::other},
                              Heading{"time", CsvField::other},
                              Heading{"timestamp", CsvField::other},
                              Heading{"topic", CsvField::other},
                              Heading{"date", CsvField::other}};

std::string lower(std::string_view text) {
    std::string out{text};
    std::transform(out.begin(), out.end(), out.begin(),
                   [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
    return out;
}

/// The words of a heading such as "Kafka offset", "message_id" or "messageId"; none if it has
/// digits.
std::vector<std::string> heading_words(std::string_view heading) {
    bool const has_accents = std::any_of(heading.begin(), heading.end(), [](char c) {
        return static_cast<unsigned char>(c) >= 0x80;
    });
    std::string const plain = has_accents ? folded(heading) : std::string{heading};
    std::vector<std::string> words(1);
    char previous = ' ';
    for (char const c : plain) {
        bool const is_upper = c >= 'A' && c <= 'Z';
        bool const is_lower = c >= 'a' && c <= 'z';
        if (c >= '0' && c <= '9') {
            return {};
        }
        if (!words.back().empty() &&
            ((!is_upper && !is_lower) || (is_upper && previous >= 'a' && previous <= 'z'))) {
            words.emplace_back();
        }
        if (is_upper || is_lower) {
            words.back() += lower(std::string_view{&c, 1});
        }
        previous = c;
    }
    if (words.back().empty()) {
        words.pop_back();
    }
    return words;
}

}  // namespace

std::optional<CsvField> role_of_heading(const std::string& cell) {
    constexpr std::array<std::string_view, 17> fillers{
        "at",   "kafka",   "record",   "the",      "number",  "no",
        "name", "sent",    "received", "gesendet", "envoye",  "empfangen",
        "recu", "enviado", "recibido", "inviato",  "ricevuto"};
    std::optional<CsvField> role;
    for (const std::string& word : heading_words(cell)) {
        auto const heading = std::find_if(headings.begin(), headings.end(),
                                          [&](const Heading& known) { return known.word == word; });
        if (heading != headings.end()) {
            role = heading->role;
        } else if (std::find(fillers.begin(), fillers.end(), word) == fillers.end()) {
            return std::nullopt;
        }
    }
    return role;
}

bool names_topic(const std::string& cell) {
    std::vector<std::string> const words = heading_words(cell);
    return role_of_heading(cell) == CsvField::other &&
           std::find(words.begin(), words.end(), "topic") != words.end();
}

std::vector<std::optional<CsvField>> headings_in(const std::vector<std::string>& row) {
    std::vector<std::optional<CsvField>> named(row.size());
    bool const has_number = std::any_of(
        row.begin(), row.end(), [](const auto& cell) { return csv_number(cell).has_value(); });
    for (std::size_t c = 0; c < row.size() && !has_number; ++c) {
        named[c] = role_of_heading(row[c]);
    }
    return named;
}

std::size_t count_known(const std::vector<std::optional<CsvField>>& named) {
    return static_cast<std::size_t>(std::count_if(
        named.begin(), named.end(), [](const auto& role) { return role.has_value(); }));
}

}  // namespace brokersim::reports
