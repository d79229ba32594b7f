// Finds the comments of a file in one pass over its text, and attaches them to values in one pass
// over its tree.
#include "scenarios/src/syntax/comments.h"

#include <algorithm>
#include <utility>

namespace brokersim {
namespace {

using Place = std::pair<std::uint32_t, std::uint32_t>;  // line and column, as in Span

struct Comment {
    std::string text;
    Place place;
    bool closes = false;  // a closing bracket follows
    bool ends = false;    // nothing follows
};

/// Scans the characters outside strings.
class CommentScanner {
public:
    explicit CommentScanner(std::string_view text) : text_{text} {}

    std::vector<Comment> take() {
        while (at_ < text_.size()) {
            char const c = text_[at_];
            if (c == '"') {
                skip_string();
            } else if (c == '/' && at_ + 1 < text_.size()) {
                comment();
            } else {
                if (c > ' ') {
                    before_next(c == '}' || c == ']');
                }
                step();
            }
        }
        return std::move(comments_);
    }

private:
    void step() {
        bool const begins = (static_cast<unsigned char>(text_[at_]) & 0xc0U) != 0x80U;
        if (text_[at_] == '\n') {
            place_ = {place_.first + 1, 1};
        } else if (begins) {
            ++place_.second;
        }
        ++at_;
    }
    void skip_string() {
        before_next(false);
        step();
        while (at_ < text_.size() && text_[at_] != '"') {
            if (text_[at_] == '\\') {
                step();
            }
            step();
        }
        step();
    }
    void comment() {
        // As in the JSON reader, a carriage return also ends a line.
        constexpr std::string_view line_ends{"\n\r\0", 3};
        bool const line = text_[at_ + 1] == '/';
        std::size_t const end =
            line ? text_.find_first_of(line_ends, at_) : text_.find("*/", at_ + 2) + 2;
        std::string_view const found = text_.substr(at_, std::min(end, text_.size()) - at_);
        std::size_t const last = found.find_last_not_of(" \t\r");
        comments_.push_back(Comment{std::string{found.substr(0, last + 1)}, place_, false, true});
        for (std::size_t const after = at_ + found.size(); at_ < after;) {
            step();
        }
    }
    /// Records that something other than a comment follows the latest comments.
    void before_next(bool closes) {
        for (; decided_ < comments_.size(); ++decided_) {
            comments_[decided_].closes = closes;
            comments_[decided_].ends = false;
        }
    }

    std::string_view text_;
    std::size_t at_ = 0;
    Place place_{1, 1};
    std::vector<Comment> comments_;
    std::size_t decided_ = 0;
};

/// Lists members and items in the order of the text, each with its position.
void list_places(JsonValue& value, std::vector<std::pair<Place, JsonValue*>>& places) {
    for (JsonMember& member : value.members) {
        places.emplace_back(Place{member.key_span.line, member.key_span.column}, &member.value);
        list_places(member.value, places);
    }
    for (JsonValue& item : value.items) {
        places.emplace_back(Place{item.span.line, item.span.column}, &item);
        list_places(item, places);
    }
}

}  // namespace

std::vector<std::string> attach_comments(std::string_view text, JsonValue& root) {
    std::vector<std::pair<Place, JsonValue*>> places = {{Place{0, 0}, &root}};
    list_places(root, places);
    std::vector<std::string> behind;
    for (Comment& comment : CommentScanner{text}.take()) {
        if (comment.ends) {
            behind.push_back(std::move(comment.text));
            continue;
        }
        auto const next = std::find_if(places.begin(), places.end(),
                                       [&](const auto& one) { return one.first > comment.place; });
        auto const beside = std::find_if(places.begin(), next, [&](const auto& one) {
            return one.first.first == comment.place.first;
        });
        bool const above = beside == next && !comment.closes && next != places.end();
        bool const in_front = comment.place < Place{root.span.line, root.span.column};
        JsonValue& owner = in_front         ? root
                           : beside != next ? *beside->second
                           : above          ? *next->second
                                            : *std::prev(next)->second;
        owner.comments.push_back(std::move(comment.text));
    }
    return behind;
}

std::optional<Span> first_comment(std::string_view text, std::uint32_t file) {
    std::vector<Comment> const comments = CommentScanner{text}.take();
    if (comments.empty()) {
        return std::nullopt;
    }
    const Place& place = comments.front().place;
    return Span{.file = file, .line = place.first, .column = place.second};
}

bool has_comments_inside(const JsonValue& value) {
    auto const has = [](const JsonValue& one) {
        return !one.comments.empty() || has_comments_inside(one);
    };
    return std::any_of(value.items.begin(), value.items.end(), has) ||
           std::any_of(value.members.begin(), value.members.end(),
                       [&](const JsonMember& member) { return has(member.value); });
}

}  // namespace brokersim
