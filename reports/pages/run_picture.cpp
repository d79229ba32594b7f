// Writes a timeline as columns of small numbers, with the script that draws them.
#include "reports/pages/run_picture.h"

#include "broker_core/base/append_text.h"
#include "files/escape.h"
#include "picture_files.inc"
#include "reports/diagnosis/group_explanation.h"
#include "reports/finding.h"
#include "reports/history/op_names.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

namespace brokersim::reports {
namespace {

/// How much a picture leaves out to stay below picture_bytes_max, from nothing to nearly
/// everything.
enum class Omitted : std::uint8_t { nothing, heartbeats, other_messages, far_away };

std::string_view note_of(Omitted omitted) {
    switch (omitted) {
        case Omitted::nothing:
            return "";
        case Omitted::heartbeats:
            return "This run is long: the picture has no heartbeats.";
        case Omitted::other_messages:
            return "This run is long: the picture has no heartbeats, and the stations of one "
                   "message at most.";
        case Omitted::far_away:
            return "This run is very long: the picture has the messages on the network around the "
                   "failure only, or else those of its beginning, and the stations of one message "
                   "at most.";
    }
    return "";
}

/// Builds a JSON object of equally long arrays. Delta encoding keeps the numbers short.
class Columns {
public:
    template <class Rows, class Value>
    Columns& add(std::string_view name, const Rows& rows, Value value) {
        broker::append_text(text_, "{}\"{}\":[", text_.empty() ? "{" : ",", name);
        char const* comma = "";
        for (const auto& row : rows) {
            broker::append_text(text_, "{}{}", comma, value(row));
            comma = ",";
        }
        text_ += ']';
        return *this;
    }
    /// Adds a delta-encoded column: each value minus the one before.
    template <class Rows, class Value>
    Columns& add_steps(std::string_view name, const Rows& rows, Value value) {
        std::int64_t before = 0;
        return add(name, rows, [&](const auto& row) {
            auto const now = static_cast<std::int64_t>(value(row));
            return now - std::exchange(before, now);
        });
    }
    [[nodiscard]] std::string json() const { return text_.empty() ? "{}" : text_ + "}"; }

private:
    std::string text_;
};

/// One row for consecutive messages that passed the same station in the same event.
struct Stations {
    Rung first;
    std::uint32_t count = 1;
};

class PictureData {
public:
    PictureData(const Timeline& timeline, const PictureFocus& focus, Omitted omitted)
        : timeline_{timeline}, focus_{focus}, omitted_{omitted} {
        for (const Flight& flight : timeline.flights) {
            if (keeps(flight)) {
                flights_.push_back(&flight);
                add_event(flight.sent_event, flight.sent_ns);
                add_event(flight.event, flight.time_ns);
            }
        }
        for (const Rung& rung : timeline.rungs) {
            if (omitted < Omitted::other_messages || rung.message == focus.message) {
                keep(rung);
                add_event(rung.event, rung.time_ns);
            }
        }
        for (const DiskStep& step : timeline.disk_steps) {
            add_event(step.event, step.time_ns);
        }
        for (const Moment& moment : timeline.moments) {
            add_event(moment.event, moment.time_ns);
        }
        for (const GroupStep& step : timeline.group_steps) {
            bool const is_far = omitted == Omitted::far_away && !is_near(step.event);
            if (!step.is_routine && (step.kind != OpKind::commit || !is_far)) {
                group_steps_.push_back(&step);
                add_event(step.event, step.time_ns);
            }
        }
        std::sort(events_.begin(), events_.end());
        events_.erase(
            std::unique(events_.begin(), events_.end(),
                        [](const Event& a, const Event& b) { return a.first == b.first; }),
            events_.end());
    }

    [[nodiscard]] std::string json() const {
        std::string partitions;
        for (const Partition& partition : timeline_.partitions) {
            partitions += (partitions.empty() ? "" : ",") + json_quoted(partition.label);
        }
        return fmt::format(R"({{"brokers":{},"partitions":[{}],"program":{},"subject":{},)"
                           R"("focus":{{"event":{},"opensAt":{},"message":{},"partition":{}}},)"
                           R"("events":{},"flights":{},)"
                           R"("stations":{},"disk":{},"moments":{},"texts":{},"messages":{},)"
                           R"("hasAllMessages":{},"faults":[{}],"groups":{}}})",
                           timeline_.brokers, partitions, json_quoted(focus_.program),
                           json_quoted(focus_.subject), focus_.event, focus_.opens_at,
                           focus_.message ? place_of_message(*focus_.message) : -1,
                           partition_in_focus(), events_json(), flights_json(), stations_json(),
                           disk_json(), moments_json(), texts_json(), messages_json(),
                           omitted_ < Omitted::other_messages, faults_json(), groups_json());
    }

private:
    using Event = std::pair<std::uint64_t, std::int64_t>;  // number, time

    void add_event(std::uint64_t event, std::int64_t time_ns) {
        if (event > 0 && (events_.empty() || events_.back().first != event)) {
            events_.emplace_back(event, time_ns);
        }
    }
    [[nodiscard]] bool is_near(std::uint64_t event) const {
        return event + near_events >= focus_.event && event <= focus_.event + near_events;
    }
    [[nodiscard]] bool keeps(const Flight& flight) const {
        return flight.cargo != Cargo::other &&
               (omitted_ < Omitted::heartbeats || !flight.is_heartbeat()) &&
               (omitted_ < Omitted::far_away || is_near(flight.sent_event));
    }
    /// The partition of the focused message or request, else that of the first violated rule.
    [[nodiscard]] int partition_in_focus() const {
        if (focus_.message) {
            return static_cast<int>(timeline_.messages[*focus_.message].partition);
        }
        if (int const asked = partition_in(focus_.request); asked >= 0) {
            return asked;
        }
        auto const broken =
            std::find_if(timeline_.moments.begin(), timeline_.moments.end(),
                         [](const Moment& moment) { return moment.change == Change::violation; });
        return broken == timeline_.moments.end() ? 0 : std::max(partition_of(*broken), 0);
    }
    /// The partition that a violation names, or -1. A violation that is not about a log entry names
    /// its partition only in its text.
    [[nodiscard]] int partition_of(const Moment& violation) const {
        return violation.partition == 0 ? partition_in(violation.text)
                                        : static_cast<int>(violation.partition);
    }
    [[nodiscard]] int partition_in(std::string_view text) const {
        int found = -1;
        // The longest label that matches wins, since "orders/12" contains "orders/1".
        std::size_t longest = 0;
        for (std::uint32_t i = 0; i < timeline_.partitions.size(); ++i) {
            const std::string& label = timeline_.partitions[i].label;
            if (label.size() > longest && text.find(label) != std::string::npos) {
                found = static_cast<int>(i);
                longest = label.size();
            }
        }
        return found;
    }
    /// Whether `message` directly follows the last message of `row`, from the same producer.
    [[nodiscard]] bool continues(const Stations& row, std::uint32_t message) const {
        const TracedMessage& first = timeline_.messages[row.first.message];
        const TracedMessage& next = timeline_.messages[message];
        return row.first.message + row.count == message && first.producer == next.producer &&
               first.sequence + row.count == next.sequence;
    }
    void keep(const Rung& rung) {
        if (!stations_.empty()) {
            Stations& last = stations_.back();
            if (last.first.event == rung.event && last.first.step == rung.step &&
                last.first.node == rung.node && last.first.index == rung.index &&
                continues(last, rung.message)) {
                ++last.count;
                return;
            }
        }
        stations_.push_back(Stations{rung});
    }
    /// The index of a message in the "messages" columns of the JSON.
    [[nodiscard]] std::int64_t place_of_message(std::uint32_t message) const {
        return omitted_ < Omitted::other_messages ? message : 0;
    }
    /// The index of an event in events_.
    [[nodiscard]] std::int64_t place(std::uint64_t event) const {
        auto const found = std::lower_bound(
            events_.begin(), events_.end(), event,
            [](const Event& one, std::uint64_t number) { return one.first < number; });
        return found - events_.begin();
    }

    [[nodiscard]] std::string events_json() const {
        return Columns{}
            .add_steps("number", events_, [](const Event& event) { return event.first; })
            .add_steps("time", events_, [](const Event& event) { return event.second / 1'000; })
            .json();
    }
    [[nodiscard]] std::string flights_json() const {
        using Of = const Flight*;
        return Columns{}
            .add_steps("at", flights_, [&](Of one) { return place(one->sent_event); })
            .add("took", flights_,
                 [&](Of one) {
                     return one->event == 0 ? -1 : place(one->event) - place(one->sent_event);
                 })
            .add("cargo", flights_, [](Of one) { return static_cast<int>(one->cargo); })
            .add("from", flights_, [](Of one) { return one->from; })
            .add("to", flights_, [](Of one) { return one->to; })
            .add("partition", flights_, [](Of one) { return one->partition; })
            .add("term", flights_, [](Of one) { return one->term; })
            .add("first", flights_, [](Of one) { return one->first; })
            .add("last", flights_, [](Of one) { return one->last; })
            .add("refused", flights_, [](Of one) { return one->refused ? 1 : 0; })
            .json();
    }
    [[nodiscard]] std::string stations_json() const {
        using Of = const Stations&;
        return Columns{}
            .add_steps("at", stations_, [&](Of one) { return place(one.first.event); })
            .add("step", stations_, [](Of one) { return static_cast<int>(one.first.step); })
            .add("node", stations_, [](Of one) { return one.first.node; })
            .add_steps("message", stations_,
                       [&](Of one) { return place_of_message(one.first.message); })
            .add("count", stations_, [](Of one) { return one.count; })
            .add_steps("index", stations_, [](Of one) { return one.first.index; })
            .json();
    }
    [[nodiscard]] std::string disk_json() const {
        const std::vector<DiskStep>& steps = timeline_.disk_steps;
        using Of = const DiskStep&;
        return Columns{}
            .add_steps("at", steps, [&](Of one) { return place(one.event); })
            .add("node", steps, [](Of one) { return one.node; })
            .add("partition", steps, [](Of one) { return one.partition; })
            .add("written", steps, [](Of one) { return one.written; })
            .add("synced", steps, [](Of one) { return one.synced; })
            .json();
    }
    [[nodiscard]] std::string moments_json() const {
        const std::vector<Moment>& moments = timeline_.moments;
        using Of = const Moment&;
        return Columns{}
            .add_steps("at", moments, [&](Of one) { return place(one.event); })
            .add("change", moments, [](Of one) { return static_cast<int>(one.change); })
            .add("node", moments, [](Of one) { return one.node; })
            .add("partition", moments,
                 [&](Of one) {
                     return one.change == Change::violation ? partition_of(one)
                                                            : static_cast<int>(one.partition);
                 })
            .add("term", moments, [](Of one) { return one.term; })
            .add("committed", moments, [](Of one) { return one.committed; })
            .add("appended", moments, [](Of one) { return one.appended; })
            .add("fault", moments, [](Of one) { return one.fault; })
            .json();
    }
    /// A JSON object with the text of each state change, keyed by its index in Timeline::moments.
    [[nodiscard]] std::string texts_json() const {
        std::string texts;
        for (std::size_t i = 0; i < timeline_.moments.size(); ++i) {
            const std::string& text = timeline_.moments[i].text;
            if (!text.empty()) {
                broker::append_text(texts, "{}\"{}\":{}", texts.empty() ? "" : ",", i,
                                    json_quoted(text));
            }
        }
        return "{" + texts + "}";
    }
    [[nodiscard]] std::string messages_json() const {
        std::span messages{timeline_.messages};
        if (omitted_ >= Omitted::other_messages) {
            messages = messages.subspan(focus_.message.value_or(0), focus_.message ? 1 : 0);
        }
        using Of = const TracedMessage&;
        return Columns{}
            .add("producer", messages, [](Of one) { return one.producer; })
            .add_steps("sequence", messages, [](Of one) { return one.sequence; })
            .add("partition", messages, [](Of one) { return one.partition; })
            .json();
    }
    [[nodiscard]] std::string groups_json() const {
        using Of = const GroupStep*;
        auto const client = [&](Of one) -> const GroupClient& {
            return timeline_.group_clients[one->client];
        };
        return Columns{}
            .add_steps("at", group_steps_, [&](Of one) { return place(one->event); })
            .add("lane", group_steps_, [&](Of one) { return json_quoted(client(one).lane()); })
            .add("client", group_steps_, [](Of one) { return one->client; })
            .add("kind", group_steps_, [](Of one) { return json_quoted(kind_text(one->kind)); })
            .add("outcome", group_steps_, [](Of one) { return json_quoted(type_text(one->type)); })
            .add("generation", group_steps_, [](Of one) { return one->generation; })
            .add("partitions", group_steps_,
                 [](Of one) {
                     std::vector<std::uint32_t> partitions;
                     for (const GroupStep::Part& part : one->parts) {
                         partitions.push_back(part.partition);
                     }
                     return fmt::format("[{}]", fmt::join(partitions, ","));
                 })
            .add("text", group_steps_,
                 [&](Of one) {
                     return json_quoted(client(one).name + ": " + step_text(timeline_, *one));
                 })
            .json();
    }
    [[nodiscard]] std::string faults_json() const {
        std::string faults;
        for (const Fault& fault : timeline_.faults) {
            auto const end = std::upper_bound(
                events_.begin(), events_.end(), fault.end_ns,
                [](std::int64_t time, const Event& event) { return time < event.second; });
            broker::append_text(
                faults,
                R"({}{{"id":{},"kind":{},"target":{},"at":{},"until":{},)"
                R"("effective":{}}})",
                faults.empty() ? "" : ",", json_quoted(fault.id), json_quoted(fault.kind),
                json_quoted(fault.target), fault.event == 0 ? -1 : place(fault.event),
                fault.end_ns < 0 ? -1 : std::max(end - events_.begin() - 1, 0L), fault.effective);
        }
        return faults;
    }

    const Timeline& timeline_;
    const PictureFocus& focus_;
    Omitted omitted_;
    std::vector<const Flight*> flights_;
    std::vector<Stations> stations_;
    std::vector<const GroupStep*> group_steps_;
    std::vector<Event> events_;
};

/// Escapes JSON for embedding in a script element, which would end at the first "</script".
std::string inside_script(std::string_view json) {
    std::string const clean = clean_utf8(json);
    std::string out;
    out.reserve(clean.size());
    for (char const c : clean) {
        if (c == '<') {
            out += "\\u003c";
        } else {
            out += c;
        }
    }
    return out;
}

}  // namespace

std::string run_picture(const Timeline& timeline, const PictureFocus& focus,
                        std::string_view still) {
    bool const is_sampled = timeline.excerpt && !timeline.excerpt->is_quiet;
    Omitted const least = is_sampled         ? Omitted::far_away
                          : timeline.excerpt ? Omitted::heartbeats
                                             : Omitted::nothing;
    std::string data;
    Omitted omitted = least;
    for (Omitted const next :
         {Omitted::nothing, Omitted::heartbeats, Omitted::other_messages, Omitted::far_away}) {
        if (next < least) {
            continue;
        }
        omitted = next;
        data = PictureData{timeline, focus, omitted}.json();
        if (data.size() > picture_bytes_max && omitted != Omitted::far_away) {
            continue;  // already too large: skip the slow escaping, which only adds bytes
        }
        data = inside_script(data);
        if (data.size() <= picture_bytes_max || omitted == Omitted::far_away) {
            break;
        }
    }
    return fmt::format(
        "<div id=\"picture\">{}</div>\n<p class=\"soft\">{}{}</p>\n"
        "<script type=\"application/json\" id=\"run\">{}</script>\n<script>\n{}</script>\n",
        still, note_of(omitted),
        is_sampled ? " Farther away, it has a sample of the disk writes and commits." : "", data,
        picture_script);
}

std::string_view picture_style() {
    return picture_css;
}

}  // namespace brokersim::reports
