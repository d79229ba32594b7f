// R32 outside consumer groups: a broker records or tells only what is committed and durable.
//
// Other rules see a premature record only if a crash comes before it is true. These look at each
// file when it is written. They read the manifest without the broker's decoder.
#include "broker_core/protocol/frame.h"
#include "broker_core/server/text_fields.h"
#include "sim/clients/admin_call.h"
#include "sim/clients/answer_parts.h"
#include "sim/oracle/oracle.h"

#include <ranges>
#include <spanstream>

namespace brokersim {
namespace {

std::string_view durable_manifest(const Host& host) {
    return broker::server::as_text(host.disk->files().durable_bytes(broker::server::manifest_name));
}

/// The number of the newest reassignment of the partition that the broker knows; 0: none.
std::uint64_t known_wish(const broker::Node& node, PartitionId partition) {
    const broker::NewestWishes& wishes = node.wishes().first;
    auto const found = wishes.find(partition);
    return found == wishes.end() ? 0 : found->second.wish.number;
}

/// The same in a manifest.
std::uint64_t stored_wish(std::string_view manifest, PartitionId partition) {
    std::string const start = fmt::format("\nwish {} ", partition);
    std::uint64_t number = 0;
    if (std::size_t const at = manifest.find(start); at != std::string_view::npos) {
        std::from_chars(manifest.data() + at + start.size(), manifest.end(), number);
    }
    return number;
}

/// Other lines of a manifest state nothing settled.
bool is_claim(std::string_view line) {
    return line.starts_with("held ") || line.starts_with("committed ") || line.starts_with("sole ");
}

/// Whether this claim is true by now.
bool is_settled(const Oracle& oracle, const Host& host, std::string_view claim) {
    std::ispanstream words{claim};
    std::string word;
    std::uint32_t partition = 0;
    words >> word >> partition;
    const PartitionModel& model = oracle.model().partitions.at(partition);
    if (model.has_ended || model.committed.ends() || model.has_lost_entries()) {
        return true;
    }
    if (word == "held") {
        return !host.disk->files().durable_bytes(fmt::format("p{}.state", partition)).empty() ||
               host.disk->faults().damage.any();
    }
    if (word == "committed") {
        std::uint64_t index = 0;
        std::uint64_t term = 0;
        words >> index >> term;
        return model.committed.holds(LogIndex{index}, Term{term});
    }
    return !model.forced.empty() ||
           model.committed.any_members_since(LogIndex{}, [&](const Configuration& members) {
               return !members.joint() && members.voters.size() == 1 &&
                      members.voters.front().id.value() == host.number;
           });
}

}  // namespace

void Oracle::check_manifest(const Host& host, ByteSpan written) {
    std::string_view const text = broker::server::as_text(written);
    if (!text.starts_with("brokerd-manifest ")) {
        return;
    }
    std::string_view const before = durable_manifest(host);
    for (auto const part : std::views::split(text, '\n')) {
        std::string_view const line{part};
        require(violations_, "R32.manifest",
                !is_claim(line) || before.contains(fmt::format("\n{}\n", line)) ||
                    is_settled(*this, host, line),
                host.number, "writes \"{}\" into its manifest before that is settled", line);
    }
}

void Oracle::check_mark(const Host& host, PartitionId partition, std::string_view name) {
    const PartitionModel& model = model_[partition];
    if (name.contains(".deleted")) {
        require(violations_, "R32.mark", model.has_ended || model.committed.ends(), host.number,
                "marks {} as deleted, and no committed entry ends it", model.name);
    } else if (name.contains(".clean") && !model.has_ended) {
        const InfoLog& log = model.log_of(host.number);
        require(violations_, "R32.mark",
                log.last_index() == LogIndex{} || truth()
                                                      .durable_log(host.number, partition)
                                                      .holds(log.last_index(), log.last().chain),
                host.number, "marks its log of {} as clean before entry {} is durable", model.name,
                log.last_index());
    }
}

std::uint64_t Oracle::note_move(const Host& host, std::uint32_t call) {
    PartitionId const partition = recorder.calls()[call].move.value().partition;
    return wishes_read_.try_emplace({host.number, call}, known_wish(*host.node(), partition))
        .first->second;
}

void Oracle::check_move_stored(const Host& host, const RequestTag& tag, ByteSpan payload) {
    const AdminCall& call = recorder.calls()[tag.call];
    auto const frame = broker::protocol::decode_response_frame(payload);
    auto const parts =
        frame && call.move ? parts_of(call.api, call.version, frame->body) : std::nullopt;
    if (parts && parts->size() == 1 && parts->front().error == broker::protocol::KafkaError::none) {
        PartitionId const partition = call.move.value().partition;
        require(violations_, "R32.move",
                stored_wish(durable_manifest(host), partition) >= note_move(host, tag.call),
                host.number, "accepts {} before its manifest has that durably", call.text);
    }
}

}  // namespace brokersim
