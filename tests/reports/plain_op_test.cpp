// The fast path of the reader against the general one: the same history, the same ids, or the same
// error, however a line is spelled.
#include "reports/history/plain_op.h"

#include "broker_core/base/random.h"
#include "files/text_lines.h"
#include "reports/history/history_reader.h"
#include "tests/reports/history_generator.h"

#include <catch2/catch.hpp>

#include <array>
#include <sstream>

namespace brokersim::reports {
namespace {

const std::string plain_header =
    R"({"format":"brokersim-history/1","config":{"acks":"all","idempotent":false}})"
    "\n";

/// Together they have every member that the scanner knows.
const std::vector<std::string> plain_lines{
    (R"({"process": "p", "type": "invoke", "f": "send", "mops": [{"f": "send", "key": "t/0", )"
     R"("value": "r/1/0", "offset": null}], "time": 1700000000000000000, "pos": 0})"),
    (R"({"process":1,"type":"ok","f":"send","mops":[{"f":"send","key":"t/0","value":-5,"offset":0,)"
     R"("record_key":"a"},{"f":"send","key":"t/0","value":"6","offset":1}],"attempts":2,"pid":7,)"
     R"("epoch":0,"seq":10,"acks":"1","idempotent":true,"max_copies":3,"batch":true})"),
    (R"({"batch":false,"acks":"0","mops":[{"value":"","key":"","f":"send"}],"f":"send",)"
     R"("type":"fail","process":-1})"),
    R"({"process":2,"type":"invoke","f":"poll","mops":[{"f":"poll"}]})",
    (R"({"process":2,"type":"info","f":"poll","mops":[{"f":"poll","records":null},)"
     R"({"f":"poll","records":{}}]})"),
    (R"({"process":2,"type":"ok","f":"poll","mops":[{"f":"poll","records":{"t/0":[[0,-5],[1,6]],)"
     R"("t/1":[]},"hw":{"t/1":0,"t/0":2},"from":{"t/0":0},"epoch":{"t/1":1}}]})"),
    (R"({"f": "poll", "mops": [{"hw": {"t/1": 1, "t/0": 1}, "records": {"t/1": [[0, "x"]], )"
     R"("t/0": [[0, "y"]]}, "f": "poll"}], "process": 3, "type": "ok"})"),
    // In the usual order, of which the scanner takes several tokens at once.
    (R"({"process": 3, "type": "ok", "f": "poll", "mops": [{"f": "poll", "records": {"t/2": )"
     R"([[12, "z"]]}, "hw": {"t/2": 13}, "from": {"t/2": 12}, "epoch": {"t/2": 1}}], "time": 5})"),
    (R"({"process":"drain","type":"ok","f":"drain","key":"t/0","start":0,"hw":4,)"
     R"("records":[[0,"-5"],[1,"r/1/0"]],"control":[2,3],"epoch":1})"),
    (R"({"process":"sim","type":"info","f":"leo","key":"t/0","node":1,"leo":5,"flushed":3,)"
     R"("time":7})"),
    (R"({"process": "sim", "type": "info", "f": "hw", "key": "t/1", "node": 2, "hw": 4, )"
     R"("epoch": 1, "time": 8})"),
    R"({"flushed":0,"leo":-1,"node":0,"key":"","f":"leo","type":"info","process":"sim"})",
    R"({"hw":6,"node":1000000000,"f":"hw","key":"t/0","process":"sim","type":"info"})",
    // An empty key is not a missing one.
    (R"({"process":4,"type":"invoke","f":"send","mops":[{"f":"send","key":"","value":7},)"
     R"({"f":"send","key":"","value":8,"record_key":""}]})"),
    (R"({"process":5,"type":"ok","f":"poll","mops":[{"f":"poll","records":{"":[[0,7]]},)"
     R"("hw":{"":1}},{"f":"poll"},{"hw":{"":2},"records":{"":[]},"f":"poll"}]})")};

bool is_plain(const std::string& line) {
    std::string const padded = line + std::string(TextLines::padding_bytes, '\n');
    return PlainOp{}.scan(padded.c_str());
}

/// All that a reader found, also what the text of a history does not show.
std::string outcome_of(const std::string& text, HistoryReader::FastPath fast_path) {
    std::istringstream file{text};
    TextInput in{file};
    HistoryReader reader{"file"};
    auto const history = reader.read(in, fast_path);
    if (!history) {
        return history.error().text;
    }
    std::string outcome = reader.cut() + history_text(*history);
    const Names& names = history->names;
    for (KeyId key = 0; key < names.key_count(); ++key) {
        outcome += fmt::format("key {}\n", names.key_text(key));
    }
    for (ValueId value = 0; value < names.value_count(); ++value) {
        outcome += fmt::format("value {}\n", names.value_text(value));
    }
    for (const History::Op& op : history->ops()) {
        outcome += fmt::format("op {} {} {} {}\n", op.process, op.first, op.count, op.details);
        if (op.kind == OpKind::poll) {
            for (const History::StoredPart& part : history->parts(op)) {
                outcome += fmt::format("part {} {} {}\n", part.key, part.mop, part.has_records);
            }
        }
    }
    return outcome + std::to_string(names.process_count());
}

void require_same_outcome(const std::string& text) {
    INFO(text);
    REQUIRE(outcome_of(text, HistoryReader::FastPath::on) ==
            outcome_of(text, HistoryReader::FastPath::off));
}

/// Strings and numbers, and each other character alone.
std::vector<std::string> tokens_of(const std::string& line) {
    std::vector<std::string> tokens;
    for (std::size_t at = 0; at < line.size(); at += tokens.back().size()) {
        std::size_t const end =
            line[at] == '"' ? line.find('"', at + 1) + 1 : line.find_first_of("{}[],: ", at);
        tokens.push_back(line.substr(at, std::max(end, at + 1) - at));
    }
    return tokens;
}

std::string line_of(const std::vector<std::string>& tokens) {
    return fmt::format("{}", fmt::join(tokens, ""));
}

std::vector<std::string> odd_tokens() {
    std::vector<std::string> tokens = tokens_of(
        R"(-0 00 01 - 1.0 1.5 1e2 1E2 +1 1000000000 1000000001 4611686018427387904 )"
        R"(4611686018427387905 -4611686018427387904 -4611686018427387905 9223372036854775808 )"
        R"(9223372036586340352 9223372036586340353 -9223372036586340352 9223372036854775807 )"
        R"(-9223372036854775808 18446744073709551617 nul nulll truee "sim" "assign" "source" )"
        R"("corrupt" "format" "other" "\u0066" "t\/0" "größe" "-0" "007" "all" /**/ // )");
    tokens.insert(tokens.end(), {"", "\t", "\"", "[]", "{}", "\"\xff\"", "\"\x01\"", R"("\"")",
                                 std::string(1, '\0')});
    for (const std::string& line : plain_lines) {
        auto const own = tokens_of(line);
        tokens.insert(tokens.end(), own.begin(), own.end());
    }
    std::sort(tokens.begin(), tokens.end());
    tokens.erase(std::unique(tokens.begin(), tokens.end()), tokens.end());
    return tokens;
}

}  // namespace

TEST_CASE("plain ops: the scanner takes what recorders usually write", "[reports]") {
    std::string text = plain_header;
    for (const std::string& line : plain_lines) {
        INFO(line);
        CHECK(is_plain(line));
        text += line + "\n";
    }
    require_same_outcome(text);
    CHECK(outcome_of(text, HistoryReader::FastPath::on).starts_with(R"({"format")"));
}

TEST_CASE("plain ops: both paths agree if any token replaces any other", "[reports]") {
    std::vector<std::string> const others = odd_tokens();
    for (const std::string& line : plain_lines) {
        std::vector<std::string> tokens = tokens_of(line);
        for (std::string& token : tokens) {
            std::string const original = token;
            for (const std::string& other : others) {
                token = other;
                // The general reader alone gets a line that the scanner declines.
                if (std::string const edited = line_of(tokens); is_plain(edited)) {
                    require_same_outcome(plain_header + edited + "\n");
                }
            }
            token = original;
        }
    }
}

TEST_CASE("plain ops: both paths agree on repeated, moved and missing members", "[reports]") {
    broker::Random random{1, "members", 0};
    int plain = 0;
    for (int round = 0; round < 100'000; ++round) {
        // A piece from one comma to a later one is often a member or an element.
        auto const comma_in = [&](const std::string& line) {
            return std::min(line.find(',', random.below(line.size())), line.size() - 1);
        };
        std::string line = plain_lines[random.below(plain_lines.size())];
        std::string const source =
            random.below(2) == 0 ? line : plain_lines[random.below(plain_lines.size())];
        std::size_t const from = comma_in(source);
        std::string const piece = source.substr(from, comma_in(source.substr(from)));
        if (std::size_t const at = line.find(piece); at != line.npos && random.below(2) == 0) {
            line.erase(at, piece.size());
        }
        if (!line.empty() && random.below(4) != 0) {
            line.insert(comma_in(line), piece);
        }
        if (is_plain(line) && ++plain % 4 == 0) {
            require_same_outcome(plain_header + line + "\n");
        }
    }
    CHECK(plain > 10'000);
}

TEST_CASE("plain ops: both paths agree on what earlier lines forbid, and on cut lines",
          "[reports]") {
    for (const std::string& first : plain_lines) {
        for (const std::string& second : plain_lines) {
            require_same_outcome(plain_header + first + "\n\n// comment\n" + second);
        }
        for (std::size_t size = 0; size < first.size(); ++size) {
            require_same_outcome(plain_header + first.substr(0, size));
        }
        require_same_outcome(first + "\n" + plain_header);
    }
}

TEST_CASE("plain ops: both paths agree on a history of many blocks", "[reports]") {
    std::string text = plain_header;
    std::string records;
    for (int i = 0; i < 5'000; ++i) {
        text += fmt::format(R"({{"process":1,"type":"invoke","f":"send",{}"mops":[{{"f":"send",)"
                            R"("key":"t/0","value":"m{}"}}]}}{})",
                            i % 7 == 0 ? R"("other":0,)" : "", i, i % 1'000 == 0 ? "\r\n" : "\n");
        records += fmt::format(R"({}[{},"m{}"])", i == 0 ? "" : ",", i, i);
    }
    text += R"({"process":"drain","type":"ok","f":"drain","key":"t/0","start":0,"hw":5000,)"
            R"("records":[)" +
            records + "]}";

    std::string const outcome = outcome_of(text, HistoryReader::FastPath::on);
    CHECK((outcome == outcome_of(text, HistoryReader::FastPath::off)));
    CHECK(outcome.starts_with(R"({"format")"));
}

TEST_CASE("plain ops: both paths agree on numbers and keys of every length", "[reports]") {
    auto const poll = [](const std::string& key, const std::string& other, const std::string& n) {
        return fmt::format(R"({{"process":1,"type":"ok","f":"poll","mops":[{{"f":"poll",)"
                           R"("records":{{"{0}":[[{2},"{0}{2}"]]}},"hw":{{"{1}":{2}}}}}]}})",
                           key, other, n);
    };
    std::string const digits = "3908172645390817264539";
    for (std::size_t size = 1; size <= digits.size(); ++size) {
        for (const std::string sign : {"", "-", "0"}) {
            std::string const line = poll("r/1/", "r/1/", sign + digits.substr(0, size));
            CHECK(is_plain(line) == (size <= 19 && sign != "0"));
            require_same_outcome(plain_header + line);
        }
    }
    for (std::string key; key.size() < 40; key += 'k') {
        CHECK(is_plain(poll(key, key, "1")));
        require_same_outcome(plain_header + poll(key, key, "1") + "\n" + poll(key, key + "k", "1"));
        for (std::size_t place = 0; place < key.size(); ++place) {
            for (char const odd : {'x', '"', '\\', '\x1f', '\x80'}) {
                std::string other = key;
                other[place] = odd;
                require_same_outcome(plain_header + poll(key, other, "1") + "\n" +
                                     poll(other, other, "2"));
            }
        }
    }
}

TEST_CASE("plain ops: the scanner takes offsets up to offset_max, and other numbers up to 2^62",
          "[reports]") {
    std::array<std::string_view, 10> const offsets{
        R"("offset":)", R"("start":)", R"("leo":)",       R"("flushed":)",  R"("hw":)",
        R"("hw":{)",    R"("from":{)", R"("records":[[)", R"("records":{)", R"("control":[)"};
    std::array<std::string_view, 7> const others{R"("process":)", R"("time":)",  R"("pid":)",
                                                 R"("seq":)",     R"("epoch":)", R"("epoch":{)",
                                                 R"("value":)"};
    // Replaces the first number behind the member, in each line that has one there.
    auto const check_limit = [](std::string_view member, std::int64_t most) {
        int found = 0;
        for (std::string line : plain_lines) {
            std::erase(line, ' ');
            std::size_t at = line.find(member);
            if (at == line.npos) {
                continue;
            }
            at += member.size();
            if (member.ends_with('{')) {
                at = line.find_first_not_of('[', line.find(':', at) + 1);
            }
            std::size_t const size = line.find_first_not_of("-0123456789", at) - at;
            if (size == 0) {
                continue;
            }
            ++found;
            for (std::int64_t const number : {most, most + 1, -number_max, -number_max - 1}) {
                std::string const edited =
                    std::string{line}.replace(at, size, std::to_string(number));
                INFO(edited);
                CHECK(is_plain(edited) == (number == most || number == -number_max));
                require_same_outcome(plain_header + edited);
            }
        }
        INFO(member);
        CHECK(found > 0);
    };
    for (std::string_view const member : offsets) {
        check_limit(member, offset_max);
    }
    for (std::string_view const member : others) {
        check_limit(member, number_max);
    }
}

TEST_CASE("plain ops: both paths agree on every process, type and f", "[reports]") {
    // Has the members of every kind of op; each kind ignores those of the others.
    std::string const members =
        R"("key":"t/0","node":1,"leo":3,"flushed":2,"start":0,"hw":1,"records":[[0,"a"]]})";
    for (std::string_view const process : {R"("sim")", R"("drain")", R"("p")", "1"}) {
        for (std::string_view const type : {"invoke", "ok", "fail", "info"}) {
            for (std::string_view const f : {"send", "poll", "drain", "hw", "leo"}) {
                for (std::string_view const mops :
                     {"", R"("mops":[{"f":"send","key":"k","value":"b"}],)",
                      R"("mops":[{"f":"poll","records":{"k":[[0,"b"]]}}],)"}) {
                    require_same_outcome(
                        fmt::format(R"({}{{"process":{},"type":"{}","f":"{}",{}{})", plain_header,
                                    process, type, f, mops, members));
                }
            }
        }
    }
}

TEST_CASE("plain ops: both paths agree on every byte in a string", "[reports]") {
    for (int byte = 0; byte < 256; ++byte) {
        auto const c = static_cast<char>(byte);
        std::string const line = fmt::format(
            R"({{"process":"sim","type":"info","f":"hw","key":"a{}b","node":1,"hw":0}})", c);
        INFO(byte);
        CHECK(is_plain(line) == (byte >= ' ' && byte < 0x80 && c != '"' && c != '\\'));
        require_same_outcome(plain_header + line);
    }
}

TEST_CASE("plain ops: a header that names too many ops reserves nothing", "[reports]") {
    std::string text = R"({"format":"brokersim-history/1","config":{"acks":"all",)"
                       R"("idempotent":false},"ops":4000000000000})";
    for (int i = 0; i < 100; ++i) {
        text += "\n" + plain_lines[3];
    }
    CHECK(outcome_of(text, HistoryReader::FastPath::on) ==
          "file:101: the header names 4000000000000 ops, but the file has 100");
}

TEST_CASE("plain ops: both paths agree on random histories", "[reports]") {
    for (std::uint64_t seed = 0; seed < 300; ++seed) {
        require_same_outcome(tests::wild_history(seed));
        require_same_outcome(tests::mutated(tests::legal_history(seed), seed, 2));
    }
}

}  // namespace brokersim::reports
