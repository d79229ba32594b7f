// OwedErrors: write errors that the disk defers until a later sync reports them.
#include "sim/devices/owed_errors.h"

#include <algorithm>
#include <utility>

namespace brokersim {
namespace {

void append(OwedErrors::Elements& all, const OwedErrors::Elements& more) {
    all.insert(all.end(), more.begin(), more.end());
}

bool holds(const OwedErrors::Elements& elements, std::uint32_t element) {
    return std::find(elements.begin(), elements.end(), element) != elements.end();
}

}  // namespace

void OwedErrors::owe(std::uint32_t inode, const Elements& elements) {
    if (!elements.empty()) {
        append(by_file_[inode], elements);
    }
}

OwedErrors::Elements OwedErrors::take(std::uint32_t inode) {
    Elements taken;
    if (auto const own = by_file_.find(inode); own != by_file_.end()) {
        taken = std::move(own->second);
        by_file_.erase(own);
    }
    append(taken, std::exchange(of_dead_processes_, {}));
    return taken;
}

void OwedErrors::forget_file(std::uint32_t inode) {
    if (auto const own = by_file_.find(inode); own != by_file_.end()) {
        append(forgiven_, own->second);
        by_file_.erase(own);
    }
}

void OwedErrors::on_process_death() {
    for (const auto& [inode, elements] : by_file_) {
        append(of_dead_processes_, elements);
    }
    by_file_.clear();
}

OwedErrors::Elements OwedErrors::take_all() {
    on_process_death();
    return std::exchange(of_dead_processes_, {});
}

void OwedErrors::forgive(const Elements& elements) {
    append(forgiven_, elements);
}

bool OwedErrors::owes(std::uint32_t element) const {
    return holds(of_dead_processes_, element) ||
           std::any_of(by_file_.begin(), by_file_.end(),
                       [=](const auto& file) { return holds(file.second, element); });
}

bool OwedErrors::forgave(std::uint32_t element) const {
    return holds(forgiven_, element);
}

}  // namespace brokersim
