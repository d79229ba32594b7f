// The singular and plural phrase for each anomaly.
#include "reports/diagnosis/headline.h"

#include <fmt/core.h>

#include <array>
#include <utility>

namespace brokersim::reports {
namespace {

struct Words {
    std::string_view one;
    std::string_view many;
};

// In the order of anomaly_codes.
constexpr std::array<Words, anomaly_count> words = {{
    {"acknowledged message lost", "acknowledged messages lost"},
    {"message doubled", "messages doubled"},
    {"rejected message read", "rejected messages read"},
    {"value read that no client sent", "values read that no client sent"},
    {"message read in the wrong partition", "messages read in the wrong partition"},
    {"message read before it was sent", "messages read before they were sent"},
    {"damaged record read", "damaged records read"},
    {"offset with two values", "offsets with two values"},
    {"message not at its acknowledged offset", "messages not at their acknowledged offsets"},
    {"message before one that is older", "messages before older ones"},
    {"message of a producer out of order", "messages of producers out of order"},
    {"offset received again", "offsets received again"},
    {"read that skipped records", "reads that skipped records"},
    {"hole in the log", "holes in the log"},
    {"record lost after it was read", "records lost after they were read"},
    {"record read above the high watermark", "records read above the high watermark"},
    {"high watermark that fell", "high watermarks that fell"},
    {"high watermark ahead of what is stored", "high watermarks ahead of what is stored"},
    {"message acknowledged before it was stored", "messages acknowledged before they were stored"},
    {"difference between replicas", "differences between replicas"},
    {"committed record truncated", "committed records truncated"},
    {"batch read in part", "batches read in part"},
    {"message acknowledged by a deleted topic", "messages acknowledged by a deleted topic"},
    {"range of records skipped by a group", "ranges of records skipped by groups"},
    {"acknowledged commit lost", "acknowledged commits lost"},
    {"offset of a deleted group returned", "offsets of deleted groups returned"},
    {"offset returned that no client committed", "offsets returned that no client committed"},
    {"partition with two owners", "partitions with two owners"},
    {"commit of a former generation accepted", "commits of former generations accepted"},
    {"message read before its commit", "messages read before their commits"},
    {"transaction partly visible", "transactions partly visible"},
    {"commit of a fenced producer accepted", "commits of fenced producers accepted"},
    {"input never handled", "inputs never handled"},
    {"input handled twice", "inputs handled twice"},
}};

/// Describes damage that the run's settings and faults allow, such as duplicates without
/// idempotence.
std::string legal_damage(const Judgement& judgement) {
    std::string text;
    for (auto const& [code, verb] :
         {std::pair{Code::lost_excused, "lost"}, std::pair{Code::duplicate_allowed, "doubled"}}) {
        if (std::size_t const count = judgement.count(code); count > 0) {
            text += fmt::format("{}{} {} {} legally", text.empty() ? "" : ", ", count,
                                count == 1 ? "message" : "messages", verb);
        }
    }
    for (auto const& [fate, verb] : {std::pair{&GroupAccount::never, "never handled"},
                                     std::pair{&GroupAccount::again, "handled again"}}) {
        std::int64_t count = 0;
        for (const GroupAccount& group : judgement.groups) {
            count += (group.*fate).application;
        }
        if (count > 0) {
            text += fmt::format("{}{} {} {} by the application", text.empty() ? "" : ", ", count,
                                count == 1 ? "message" : "messages", verb);
        }
    }
    return text;
}

std::string damage_text(const Judgement& judgement, std::size_t kinds_max) {
    std::string text;
    std::size_t kinds = 0;
    for (std::size_t i = 0; i < anomaly_count && kinds < kinds_max; ++i) {
        std::size_t const count = judgement.count(anomaly_codes[i]);
        if (count > 0) {
            text += fmt::format("{}{} {}", text.empty() ? "" : ", ", count,
                                count == 1 ? words[i].one : words[i].many);
            ++kinds;
        }
    }
    return text;
}

}  // namespace

std::string client_damage(const Judgement& judgement) {
    return damage_text(judgement, 2);
}

std::string worst_client_damage(const Judgement& judgement) {
    return damage_text(judgement, 1);
}

std::string client_headline(const Judgement& judgement, RunIs run) {
    constexpr std::string_view stuck = "the cluster did not recover";
    if (std::string const damage = client_damage(judgement); !damage.empty()) {
        return run == RunIs::stuck ? fmt::format("{}; {}", damage, stuck) : damage;
    }
    std::string harmless = legal_damage(judgement);
    if (harmless.empty()) {
        bool const is_proven = run == RunIs::sound && judgement.count(Code::unseen) == 0;
        harmless = is_proven ? "no acknowledged message lost or doubled"
                             : "no client saw a message lost or doubled";
    } else if (run == RunIs::broken) {
        harmless.insert(0, "no client saw an anomaly; ");
    }
    return run == RunIs::stuck ? fmt::format("{}; {}", stuck, harmless) : harmless;
}

}  // namespace brokersim::reports
