// The tree reports exactly what differs from its last pass.
#include "sim/engine/state_tree.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

std::vector<std::string> changes_of(StateTree& tree) {
    std::vector<std::string> texts;
    for (const StateTree::Change& change : tree.take_changes()) {
        constexpr std::array signs = {"+", "~", "-"};
        texts.push_back(signs.at(std::to_underlying(change.kind)) + change.field->path + " " +
                        change.before + ">" + change.after + (change.is_implied ? " implied" : ""));
    }
    return texts;
}

void write_peers(StateTree& tree,
                 std::initializer_list<std::pair<const char*, std::uint64_t>> peers) {
    tree.open("peers_");
    for (const auto& [name, match] : peers) {
        tree.open(StateTree::Name{name, true});
        tree.set_number("match_", match);
        tree.close();
    }
    tree.close();
}

using Texts = std::vector<std::string>;

}  // namespace

TEST_CASE("state tree: values come, change and go", "[sim]") {
    StateTree tree;
    write_peers(tree, {{"n2", 4}, {"n3", 5}});
    CHECK(changes_of(tree).size() == 5);

    write_peers(tree, {{"n3", 5}, {"n2", 4}});
    CHECK(changes_of(tree).empty());

    write_peers(tree, {{"n3", 6}});
    CHECK(changes_of(tree) ==
          Texts{"~peers.n3.match 5>6", "-peers.n2 >", "-peers.n2.match 4> implied"});

    write_peers(tree, {{"n3", 6}, {"n2", 4}});
    CHECK(changes_of(tree) == Texts{"+peers.n2 >", "+peers.n2.match >4 implied"});
}

TEST_CASE("state tree: two elements with one key stay apart", "[sim]") {
    StateTree tree;
    write_peers(tree, {{"n2", 4}, {"n2", 9}});
    CHECK(changes_of(tree).back() == "+peers.n2'.match >9 implied");

    write_peers(tree, {{"n2", 4}, {"n2", 9}});
    CHECK(changes_of(tree).empty());
}

TEST_CASE("state tree: a line leaves out its zeros, and changes as one value", "[sim]") {
    StateTree tree;
    auto const write = [&](std::uint64_t term) {
        tree.set_line("entries", [&] {
            tree.open("");
            tree.set_number("index", 3);
            tree.set_number("term", term);
            tree.close();
        });
        return changes_of(tree);
    };

    CHECK(write(0) == Texts{"+entries >[{index=3}]"});
    CHECK(write(0).empty());
    CHECK(write(2) == Texts{"~entries [{index=3}]>[{index=3 term=2}]"});
}

}  // namespace brokersim
