// StateTree: the state of a run as a tree of named values, which notices what changes.
//
// Its writers describe the same objects again after each event. A value that has not changed costs
// two comparisons, and is not formatted.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim {

class StateTree {
public:
    struct Name {
        Name(const char* literal) : text{literal} {}  // NOLINT(google-explicit-constructor)
        /// is_key: it tells the elements of a collection apart.
        explicit Name(std::string_view copied, bool is_key = true)
            : text{copied.data()}, size{copied.size()}, is_literal{false}, is_element{is_key} {}

        const char* text;
        std::size_t size = 0;  // unless it is a literal
        bool is_literal = true;
        bool is_element = false;
    };
    using Format = std::string (*)(std::uint64_t raw);

    /// A value, or a group of them. Its address stays the same.
    struct Field {
        std::uint32_t id = 0;
        Field* parent = nullptr;
        std::string name = {};
        std::string path = {};   // "n2.orders/0.raft.log.commit"
        std::uint64_t kind = 0;  // the same for fields whose paths differ only in keys and digits
        const Field* top = nullptr;   // its ancestor below the root: a node
        const Field* part = nullptr;  // the one below that
        std::string_view type = {};   // of a group
        bool exists = false;
        std::string value = {};             // empty for a group
        std::vector<Field*> children = {};  // those that exist

        const char* literal = nullptr;
        std::uint64_t raw = 0;
        std::uint64_t pass = 0;  // in which it was written last
    };
    struct Change {
        enum class Kind : std::uint8_t { added, changed, removed };

        const Field* field;
        Kind kind;
        bool is_implied;  // its parent was added or removed with it
        std::string before;
        std::string after;

        /// Whether a value has only come or gone as a zero, like the members of a new role.
        [[nodiscard]] bool is_void() const {
            return kind != Kind::changed && is_zero(kind == Kind::added ? after : before);
        }
    };

    StateTree() { open_.push_back({&fields_.emplace_back()}); }
    StateTree(const StateTree&) = delete;
    StateTree& operator=(const StateTree&) = delete;

    void set(const Name& name, std::uint64_t raw, Format format);
    /// Leaves out an empty text.
    void set(const Name& name, std::string_view text);
    void set_number(const Name& name, std::uint64_t number);
    void set_flag(const Name& name, bool flag);
    /// Whether a value is what a member has before anything happens: "0", "false", "never".
    static bool is_zero(std::string_view value) {
        return value == "0" || value == "false" || value == "never" || value == "none" ||
               value == "[0 items]" || value == "[]";
    }
    /// type: the class whose members it has; a literal.
    void open(const Name& name, std::string_view type = {});
    /// Removes the fields of the group that were not written since open(), unless `keeps_rest`.
    void close(bool keeps_rest = false);
    /// Removes a field of the open group, if it exists.
    void remove(const Name& name);
    /// All that `write` writes becomes one value, without its zeros: "[{index=3 term=2} {term=4}]".
    /// It is called once to compare, and again if the value has changed.
    void set_line(const Name& name, const std::function<void()>& write);

    [[nodiscard]] const Field& root() const { return fields_.front(); }
    /// The changes since the last call. Requires that no group is open.
    std::vector<Change> take_changes();

private:
    struct Open {
        Field* group;
        std::size_t next = 0;  // among its children: the one that is probably written next
        std::size_t written = 0;
        bool is_new = false;
    };

    Field& child(const Name& name);
    [[gnu::noinline]] Field& find_or_add(const Name& name);
    void change(Field& field, std::string_view value);
    void remove(Field& field, bool is_implied);
    void add_to_line(const Name& name, std::string_view text);

    std::deque<Field> fields_;
    std::map<std::pair<const Field*, std::string_view>, Field*> by_name_;
    std::vector<Open> open_;
    std::vector<Change> changes_;
    std::uint64_t pass_ = 1;
    enum class Mode : std::uint8_t { fields, line_hash, line_text } mode_ = Mode::fields;
    std::uint64_t hash_ = 0;
    std::string line_;
};

}  // namespace brokersim
