// Room on a disk for several files that belong together, so that all of them are written or none.
#pragma once

#include <cstddef>
#include <expected>
#include <string>
#include <vector>

namespace brokersim {

/// A hidden file that takes the room, and gives it back piece by piece.
class ReservedSpace {
public:
    /// Takes the room for files of these sizes in a folder. Errors: why there is none; then nothing
    /// is left there.
    static std::expected<ReservedSpace, std::string> take(const std::string& folder,
                                                          const std::vector<std::size_t>& sizes);

    ReservedSpace(ReservedSpace&& other) noexcept;
    ReservedSpace& operator=(ReservedSpace&&) = delete;
    ReservedSpace(const ReservedSpace&) = delete;
    ReservedSpace& operator=(const ReservedSpace&) = delete;
    ~ReservedSpace();

    /// To be called before each file is written.
    void give_back(std::size_t size);

private:
    ReservedSpace(std::string path, int file, std::size_t size)
        : path_{std::move(path)}, file_{file}, left_{size} {}

    std::string path_;
    int file_;
    std::size_t left_;
};

}  // namespace brokersim
