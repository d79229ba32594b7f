// A file has its old content or its new one, and stays what it was: linked, shared, owned.
#include "files/write_file.h"

#include "files/text_input.h"

#include <catch2/catch.hpp>

#include <csignal>
#include <filesystem>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

using namespace brokersim;
namespace fs = std::filesystem;

namespace {

struct WorkFolder {
    WorkFolder()
        : path{fs::temp_directory_path() / ("brokersim-write-" + std::to_string(getpid()))} {
        fs::remove_all(path);
        fs::create_directories(path);
    }
    WorkFolder(const WorkFolder&) = delete;
    WorkFolder& operator=(const WorkFolder&) = delete;
    ~WorkFolder() { fs::remove_all(path); }

    [[nodiscard]] std::string operator/(const char* name) const { return (path / name).string(); }
    [[nodiscard]] std::size_t files() const {
        return static_cast<std::size_t>(
            std::distance(fs::directory_iterator{path}, fs::directory_iterator{}));
    }
    fs::path path;
};

/// No file can grow beyond `bytes`, as on a disk that is full.
struct SmallFiles {
    explicit SmallFiles(rlim_t bytes) {
        std::signal(SIGXFSZ, SIG_IGN);
        getrlimit(RLIMIT_FSIZE, &before);
        rlimit const small{bytes, before.rlim_max};
        setrlimit(RLIMIT_FSIZE, &small);
    }
    SmallFiles(const SmallFiles&) = delete;
    SmallFiles& operator=(const SmallFiles&) = delete;
    ~SmallFiles() { setrlimit(RLIMIT_FSIZE, &before); }
    rlimit before{};
};

const std::string old_text(5'000, 'o');
const std::string new_text(50'000, 'n');

}  // namespace

TEST_CASE("write: on a full disk the old content stays whole, and nothing lies beside it",
          "[files]") {
    WorkFolder const folder;
    std::string const path = folder / "own.json";
    REQUIRE(write_file(path, old_text).has_value());
    bool const shared = GENERATE(false, true);  // a file with two names is not replaced
    if (shared) {
        fs::create_hard_link(path, folder / "other name");
    }
    {
        SmallFiles const full{20'000};
        CHECK(write_file(path, new_text).error() == "File too large");
        CHECK_FALSE(write_file(folder / "new.json", new_text));
    }
    CHECK(read_bytes(path) == old_text);
    CHECK(folder.files() == (shared ? 2 : 1));
    CHECK(write_file(path, new_text).has_value());
    CHECK(read_bytes(path) == new_text);
    CHECK(write_file(path, old_text).has_value());
    CHECK(read_bytes(path) == old_text);
    CHECK((!shared || read_bytes(folder / "other name") == old_text));
}

TEST_CASE("write: a failure in the middle of a shared file is undone", "[files]") {
    WorkFolder const folder;
    std::string const path = folder / "own.json";
    REQUIRE(write_file(path, new_text).has_value());
    fs::create_hard_link(path, folder / "other name");
    {
        SmallFiles const full{1'000};
        CHECK(write_file(path, old_text).error() == "File too large");
    }
    CHECK((read_bytes(path) == new_text));
}

TEST_CASE("write: the longest name is written, and a loop of links is not", "[files]") {
    WorkFolder const folder;
    std::string const longest = folder / std::string(255, 'n').c_str();
    for (const std::string& text : {new_text, old_text}) {
        CHECK(write_file(longest, text).has_value());
        CHECK((read_bytes(longest) == text));
    }
    fs::create_symlink("loop", folder / "loop");
    CHECK_FALSE(write_file(folder / "loop", "x"));
    CHECK(fs::is_symlink(folder / "loop"));
}

TEST_CASE("write: links stay links, and the mode stays", "[files]") {
    WorkFolder const folder;
    std::string const path = folder / "real";
    REQUIRE(write_file(path, old_text).has_value());
    REQUIRE(chmod(path.c_str(), 0640) == 0);
    fs::create_symlink("real", folder / "link");
    fs::create_symlink("later", folder / "dangling");

    REQUIRE(write_file(folder / "link", new_text).has_value());
    REQUIRE(write_file(folder / "dangling", new_text).has_value());

    CHECK(fs::is_symlink(folder / "link"));
    CHECK(fs::is_symlink(folder / "dangling"));
    CHECK(read_bytes(path) == new_text);
    CHECK(read_bytes(folder / "later") == new_text);
    CHECK(fs::status(path).permissions() == fs::perms{0640});
}

TEST_CASE("write: devices and pipes are written to", "[files]") {
    WorkFolder const folder;
    CHECK(write_file("/dev/null", new_text).has_value());
    CHECK(write_file("/dev/full", new_text).error() == "No space left on device");
    CHECK(fs::is_character_file("/dev/full"));
    CHECK(write_file(folder.path.string(), "x").error() == "Is a directory");
    CHECK_FALSE(write_file(folder / "no/such/folder", "x"));
}

TEST_CASE("write: what cannot be written is known before", "[files]") {
    WorkFolder const folder;
    CHECK(check_writable(folder / "new").has_value());
    CHECK_FALSE(check_writable(folder / "no/such"));
    CHECK_FALSE(check_writable(folder.path.string()));
    CHECK(check_folder(folder / "to/be/made").has_value());
    REQUIRE(write_file(folder / "file", "x").has_value());
    CHECK_FALSE(check_folder(folder / "file/below"));
    CHECK(folder.files() == 1);
}
