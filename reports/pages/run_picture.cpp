// Writes a timeline as columns of small numbers, with the script that draws them (picture/data.js).
#include "reports/pages/run_picture.h"

#include "broker_core/base/append_text.h"
#include "broker_core/base/check.h"
#include "files/escape.h"
#include "picture_files.inc"
#include "reports/diagnosis/group_explanation.h"
#include "reports/history/op_names.h"

#include <fmt/format.h>

#include <functional>
#include <glib.h>
#include <memory>
#include <span>
#include <zlib.h>

namespace brokersim::reports {
namespace {

/// How much a picture leaves out to stay below picture_bytes_max.
enum class Omitted : std::uint8_t { nothing, heartbeats, other_messages, far_away };

constexpr std::array omission_notes = {
    "", "This run is long: the picture has no heartbeats.",
    "This run is long: the picture has no heartbeats, and the stations of one message at most.",
    "This run is very long: the picture has the messages on the network around the failure only, "
    "or else those of its beginning, and the stations of one message at most."};

/// Builds a JSON object of equally long arrays, one for each property of the rows.
template <class Row>
class Columns {
public:
    explicit Columns(std::span<const Row> rows) : rows_{rows} {}

    template <class Value>
    Columns& add(std::string_view name, Value value) {
        broker::append_text(text_, "{}\"{}\":[", text_.empty() ? "" : ",", name);
        for (const Row& row : rows_) {
            text_ += &row == rows_.data() ? "" : ",";
            text_ += fmt::to_string(std::invoke(value, row));
        }
        text_ += ']';
        return *this;
    }
    /// Adds each value minus the one before, which keeps the numbers short.
    template <class Value>
    Columns& add_steps(std::string_view name, Value value) {
        std::int64_t before = 0;
        return add(name, [&](const Row& row) {
            auto const now = static_cast<std::int64_t>(std::invoke(value, row));
            return now - std::exchange(before, now);
        });
    }
    [[nodiscard]] std::string json() const { return "{" + text_ + "}"; }

private:
    std::span<const Row> rows_;
    std::string text_;
};

class PictureData {
public:
    PictureData(const Timeline& timeline, const PictureFocus& focus, Omitted omitted)
        : timeline_{timeline}, focus_{focus}, omitted_{omitted} {
        for (const Moment& moment : timeline.moments) {
            if (std::vector<Moment>* const table = table_of(moment)) {
                table->push_back(table == &stations_ && !has_all_messages()
                                     ? moment.of(focus.message.value_or(0))
                                     : moment);
                events_.emplace_back(moment.event, moment.time_ns);
                if (moment.took > 0) {
                    events_.emplace_back(moment.event + moment.took, moment.arrival_ns);
                }
            }
        }
        for (const CausalStep& cause : focus.causes) {
            events_.emplace_back(cause.event, cause.time_ns);
        }
        std::ranges::sort(events_);
        events_.erase(std::ranges::unique(events_, {}, &Event::first).begin(), events_.end());
    }

    [[nodiscard]] std::string json() const {
        std::vector<std::string> partitions;
        for (const Partition& partition : timeline_.partitions) {
            partitions.push_back(json_quoted(partition.label));
        }
        std::span messages{timeline_.messages};
        if (!has_all_messages()) {
            messages = messages.subspan(focus_.message.value_or(0), focus_.message ? 1 : 0);
        }
        return fmt::format(
            R"({{"brokers":{},"partitions":[{}],"program":{},"subject":{},)"
            R"("focus":{{"event":{},"opensAt":{},"message":{},"partition":{}}},"events":{},{},)"
            R"("messages":{},"hasAllMessages":{},"faults":[{}],"groups":{},"causes":{}}})",
            timeline_.brokers, fmt::join(partitions, ","), json_quoted(focus_.program),
            json_quoted(focus_.subject), focus_.event, focus_.opens_at,
            focus_.message ? place_of_message(*focus_.message) : -1, focus_.partition,
            Columns<Event>{events_}
                .add_steps("number", &Event::first)
                .add_steps("time",
                           [this](const Event& event) {
                               return (event.second - timeline_.origin_ns) / 1'000;
                           })
                .json(),
            moments_json(),
            Columns<TracedMessage>{messages}
                .add("producer", &TracedMessage::producer)
                .add_steps("sequence", &TracedMessage::sequence)
                .add("partition", &TracedMessage::partition)
                .json(),
            has_all_messages(), faults_json(), groups_json(),
            Columns<CausalStep>{focus_.causes}
                .add("at", [this](const CausalStep& one) { return place(one.event); })
                .add("text",
                     [](const CausalStep& one) {
                         return json_quoted(fmt::format("{}{}{}", one.what,
                                                        one.details.empty() ? "" : "\n",
                                                        fmt::join(one.details, "\n")));
                     })
                .json());
    }

private:
    using Event = std::pair<std::uint64_t, std::int64_t>;  // number, time
    using Of = const Moment&;

    [[nodiscard]] bool has_all_messages() const { return omitted_ < Omitted::other_messages; }

    /// nullptr: the picture leaves the moment out.
    std::vector<Moment>* table_of(const Moment& moment) {
        bool const is_far =
            omitted_ == Omitted::far_away && (moment.event + near_events < focus_.event ||
                                              moment.event > focus_.event + near_events);
        if (is_station(moment.change)) {
            return has_all_messages() || (focus_.message && moment.has(*focus_.message))
                       ? &stations_
                       : nullptr;
        }
        if (moment.change == Change::flight) {
            bool const is_noise = omitted_ >= Omitted::heartbeats && moment.is_heartbeat();
            return moment.cargo == Cargo::other || is_noise || is_far ? nullptr : &flights_;
        }
        if (moment.change == Change::group) {
            const GroupStep& step = timeline_.group_steps[moment.item];
            return step.is_routine || (step.kind == OpKind::commit && is_far) ? nullptr : &groups_;
        }
        return moment.change == Change::stored ? &disk_ : &changes_;
    }

    /// -1: none. A violation that is not about a log entry names its partition only in its text.
    [[nodiscard]] std::int64_t partition_of(const Moment& change) const {
        if (change.change != Change::violation || change.partition != 0) {
            return change.partition;
        }
        std::optional<std::int64_t> const named =
            timeline_.partition_in(timeline_.texts[change.item]);
        return named.value_or(-1);
    }

    /// The index of a message in the "messages" columns.
    [[nodiscard]] std::int64_t place_of_message(std::uint32_t message) const {
        return has_all_messages() ? message : 0;
    }
    /// The index of an event in events_.
    [[nodiscard]] std::int64_t place(std::uint64_t event) const {
        return std::ranges::lower_bound(events_, event, {}, &Event::first) - events_.begin();
    }

    /// The columns that all tables of moments have.
    [[nodiscard]] Columns<Moment> stamps(const std::vector<Moment>& table) const {
        return Columns<Moment>{table}.add_steps("at", [this](Of one) { return place(one.event); });
    }

    [[nodiscard]] std::string moments_json() const {
        auto const number = [](Of one) { return std::to_underlying(one.change) + 0U; };
        std::string texts;  // by index into changes_
        for (const Moment& one : changes_) {
            if (one.change == Change::phase || one.change == Change::violation) {
                broker::append_text(texts, "{}\"{}\":{}", texts.empty() ? "" : ",",
                                    &one - changes_.data(), json_quoted(timeline_.texts[one.item]));
            }
        }
        return fmt::format(
            R"("flights":{},"stations":{},"disk":{},"moments":{},"texts":{{{}}})",
            stamps(flights_)
                .add("took",
                     [this](Of one) {
                         return one.took == 0 ? -1 : place(one.event + one.took) - place(one.event);
                     })
                .add("cargo", [](Of one) { return static_cast<int>(one.cargo); })
                .add("from", &Moment::node)
                .add("to", &Moment::peer)
                .add("partition", &Moment::partition)
                .add("term", &Moment::term)
                .add("first", &Moment::index)
                .add("last", &Moment::last)
                .add("refused", [](Of one) { return one.refused ? 1 : 0; })
                .json(),
            stamps(stations_)
                .add("step", number)
                .add("node", &Moment::node)
                .add_steps("message", [this](Of one) { return place_of_message(one.item); })
                .add("count", &Moment::count)
                .add_steps("index", &Moment::index)
                .json(),
            stamps(disk_)
                .add("node", &Moment::node)
                .add("partition", &Moment::partition)
                .add("written", &Moment::last)
                .add("synced", &Moment::synced)
                .json(),
            stamps(changes_)
                .add("change", [&](Of one) { return number(one) - station_count; })
                .add("node", &Moment::node)
                .add("partition", [this](Of one) { return partition_of(one); })
                .add("term", &Moment::term)
                .add("committed", &Moment::index)
                .add("appended", &Moment::last)
                .add("fault", &Moment::item)
                .json(),
            texts);
    }

    [[nodiscard]] std::string groups_json() const {
        auto const step = [this](Of one) -> auto& { return timeline_.group_steps[one.item]; };
        auto const client = [&](Of one) -> auto& {
            return timeline_.group_clients[step(one).client];
        };
        return stamps(groups_)
            .add("lane", [&](Of one) { return json_quoted(client(one).lane()); })
            .add("client", [&](Of one) { return step(one).client; })
            .add("kind", [&](Of one) { return json_quoted(word_for(step(one).kind)); })
            .add("outcome", [&](Of one) { return json_quoted(word_for(step(one).type)); })
            .add("generation", [&](Of one) { return step(one).generation; })
            .add("partitions",
                 [&](Of one) {
                     auto const ids =
                         step(one).parts | std::views::transform(&GroupStep::Part::partition);
                     return fmt::format("[{}]", fmt::join(ids, ","));
                 })
            .add("text",
                 [&](Of one) {
                     return json_quoted(client(one).name + ": " + step_text(timeline_, step(one)));
                 })
            .json();
    }

    [[nodiscard]] std::string faults_json() const {
        std::string faults;
        for (const Fault& fault : timeline_.faults) {
            broker::append_text(
                faults, R"({}{{"id":{},"kind":{},"target":{},"at":{},"until":{},"effective":{}}})",
                faults.empty() ? "" : ",", json_quoted(fault.id), json_quoted(fault.kind),
                json_quoted(fault.target), place(fault.event),
                fault.end_ns < 0 ? -1 : place(fault.end_event), fault.effective);
        }
        return faults;
    }

    const Timeline& timeline_;
    const PictureFocus& focus_;
    Omitted omitted_;
    std::vector<Event> events_;  // only those that have something to show
    std::vector<Moment> flights_;
    std::vector<Moment> stations_;
    std::vector<Moment> disk_;
    std::vector<Moment> changes_;
    std::vector<Moment> groups_;
};

/// Escapes JSON for embedding in a script element, which would end at the first "</script".
std::string inside_script(std::string_view json) {
    std::string out;
    for (char const c : clean_utf8(json)) {
        out += c == '<' ? "\\u003c" : std::string_view{&c, 1};
    }
    return out;
}

}  // namespace

void StateHistory::add(std::uint64_t event, std::uint32_t field, std::string_view value) {
    changes += '\n';
    (changes += std::to_string(event - std::exchange(last_event, event))) += ' ';
    (changes += std::to_string(field)) += ' ';
    changes += value.substr(0, value.find('\n'));
}

std::string StateHistory::packed() const {
    auto const quoted = [](auto member) {
        return [=](const Field& one) { return json_quoted(one.*member); };
    };
    std::string const text = fmt::format(R"({{"from":{},"to":{},"fields":{}}}{})", from, to,
                                         Columns<Field>{fields}
                                             .add("node", quoted(&Field::node))
                                             .add("part", quoted(&Field::part))
                                             .add("group", quoted(&Field::group))
                                             .add("name", quoted(&Field::name))
                                             .json(),
                                         changes);
    std::vector<Bytef> deflated(compressBound(text.size()));
    uLongf size = deflated.size();
    CHECK(compress2(deflated.data(), &size, reinterpret_cast<const Bytef*>(text.data()),
                    text.size(), 3) == Z_OK);
    std::unique_ptr<char, decltype(&g_free)> const encoded{g_base64_encode(deflated.data(), size),
                                                           &g_free};
    return encoded.get();
}

std::string run_picture(const Timeline& timeline, const PictureFocus& focus, std::string_view still,
                        std::string_view states) {
    bool const is_sampled = timeline.excerpt && !timeline.excerpt->is_quiet;
    Omitted omitted = is_sampled         ? Omitted::far_away
                      : timeline.excerpt ? Omitted::heartbeats
                                         : Omitted::nothing;
    std::string data = PictureData{timeline, focus, omitted}.json();
    while (data.size() > picture_bytes_max && omitted != Omitted::far_away) {
        omitted = static_cast<Omitted>(std::to_underlying(omitted) + 1);
        data = PictureData{timeline, focus, omitted}.json();
    }
    return fmt::format(
        "<div id=\"picture\">{}</div>\n<p class=\"soft\">{}{}</p>\n"
        "<script type=\"application/json\" id=\"run\">{}</script>\n"
        "<script type=\"text/plain\" id=\"states\">{}</script>\n<script>\n{}</script>\n",
        still, omission_notes.at(std::to_underlying(omitted)),
        is_sampled ? " Farther away, it has a sample of the disk writes and commits." : "",
        inside_script(data), states, picture_script);
}

std::string_view picture_style() {
    return picture_css;
}

}  // namespace brokersim::reports
