// The file has no checksum: only the exact text of some list is accepted.
#include "broker_core/posix/list_file.h"

#include "broker_core/posix/whole_file.h"

#include <sstream>

namespace broker::posix {

Result<void> ListFile::read(PosixDisk& disk, const std::function<void(std::istream&)>& parse,
                            const Format& format) const {
    Result<Bytes> const content = disk.read_all(name_);
    if (!content) {
        return content.error().code == ErrorCode::not_found ? Result<void>{}
                                                            : tl::unexpected{content.error()};
    }
    std::string const text{reinterpret_cast<const char*>(content->data()), content->size()};
    std::istringstream lines{text};
    parse(lines);
    if (text.empty() || text != format()) {
        return fail(ErrorCode::damaged, damage_text_);
    }
    return {};
}

Result<void> ListFile::store(PosixDisk& disk, const Format& format) {
    if (!is_stale_) {
        return {};
    }
    Result<void> const stored = replace_file(disk, name_, as_bytes(format()));
    is_stale_ = !stored;
    return stored;
}

}  // namespace broker::posix
