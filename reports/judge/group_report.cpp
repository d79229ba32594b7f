// Prints how often each group handled the acknowledged messages, and who is to blame.
#include "reports/judge/group_report.h"

#include "broker_core/base/append_text.h"
#include "files/escape.h"

#include <fmt/format.h>

namespace brokersim::reports {

namespace {

std::string blamed_text(std::string_view word, const Blamed& blamed) {
    return blamed.total() == 0
               ? ""
               : fmt::format("            {} {} = broker {} + application {} + excused {}\n", word,
                             blamed.total(), blamed.broker, blamed.application, blamed.excused);
}

std::string assumption_text(const GroupAccount& group) {
    if (group.name.empty()) {
        return "            assumed: the history names no group, so all subscribers form one\n";
    }
    if (group.assumed.empty()) {
        return "";
    }
    constexpr std::size_t listed_max = 5;
    std::vector<std::string> names;
    for (const Datum& process : group.assumed) {
        if (names.size() == listed_max) {
            names.emplace_back("others");
            break;
        }
        names.push_back(process.kind == Datum::Kind::text ? visible(process.text)
                                                          : std::to_string(process.number));
    }
    return fmt::format("            assumed: {} {} no \"group\", and this is the only one\n",
                       fmt::join(names, ", "), names.size() == 1 ? "names" : "name");
}

std::string blamed_json(const Blamed& blamed) {
    return fmt::format(R"({{"broker":{},"application":{},"excused":{}}})", blamed.broker,
                       blamed.application, blamed.excused);
}

}  // namespace

std::string account_text(const GroupAccount& group) {
    return fmt::format("{}: acked {} = handled once {} + again {} + never {} + not reached {}",
                       group.name.empty() ? "(unnamed)" : visible(group.name), group.acked,
                       group.once, group.again.total(), group.never.total(), group.not_reached);
}

std::string groups_text(std::span<const GroupAccount> groups) {
    std::string out;
    for (const GroupAccount& group : groups) {
        broker::append_text(out, "group       {}\n", account_text(group));
        out += blamed_text("never", group.never) + blamed_text("again", group.again);
        broker::append_text(out, "            members {}, commits {}{}{}\n", group.members,
                            group.commits,
                            group.states_commits ? "" : "; members may have committed unrecorded",
                            group.states_handling ? "" : "; a poll counts as handling");
        out += assumption_text(group);
    }
    return out;
}

std::string groups_json(std::span<const GroupAccount> groups) {
    std::vector<std::string> objects;
    for (const GroupAccount& group : groups) {
        std::vector<std::string> assumed;
        for (const Datum& process : group.assumed) {
            assumed.push_back(process.kind == Datum::Kind::text ? json_quoted(process.text)
                                                                : std::to_string(process.number));
        }
        objects.push_back(fmt::format(
            R"({{"group":{},"members":{},"commits":{},"acked":{},"once":{},"again":{},"never":{},)"
            R"("not_reached":{},"states_commits":{},"states_handling":{},"assumed":[{}]}})",
            group.name.empty() ? "null" : json_quoted(group.name), group.members, group.commits,
            group.acked, group.once, blamed_json(group.again), blamed_json(group.never),
            group.not_reached, group.states_commits, group.states_handling,
            fmt::join(assumed, ",")));
    }
    return fmt::format("[{}]", fmt::join(objects, ","));
}

}  // namespace brokersim::reports
