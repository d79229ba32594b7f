// Each form in which people save a text is read alike, or refused with its cause.
#include "files/text_input.h"

#include "files/write_file.h"

#include <catch2/catch.hpp>

#include <filesystem>
#include <unistd.h>
#include <zlib.h>

using namespace brokersim;
using namespace std::string_literals;

namespace {

const std::string letters = "{\"why\": \"Müller, 快, 👩‍💻\"}\n[1]\n";

/// Several blocks, whose ends cut characters and line ends.
std::string long_text() {
    std::string lines;
    for (int i = 0; i < 20'000; ++i) {
        lines += std::to_string(i) + letters;
    }
    return lines;
}

struct SavedFile {
    explicit SavedFile(std::string_view bytes) { REQUIRE(write_file(path, bytes)); }
    SavedFile(const SavedFile&) = delete;
    SavedFile& operator=(const SavedFile&) = delete;
    ~SavedFile() { ::unlink(path.c_str()); }

    std::string path =
        std::filesystem::temp_directory_path() / ("brokersim-text-" + std::to_string(getpid()));
};

std::expected<Text, std::string> read_saved(const std::string& bytes) {
    SavedFile const file{bytes};
    return read_text(file.path);
}

std::string gzip_of(const std::string& text) {
    SavedFile const file{""};
    gzFile packed = gzopen(file.path.c_str(), "w");
    gzfwrite(text.data(), 1, text.size(), packed);
    REQUIRE(gzclose(packed) == Z_OK);
    return read_bytes(file.path).value();
}

}  // namespace

TEST_CASE("text: every marked character set and line end gives the same lines", "[files]") {
    TextForm const form{.charset = GENERATE(as<const char*>{}, nullptr, "UTF-8", "UTF-16LE",
                                            "UTF-16BE", "UTF-32LE", "UTF-32BE"),
                        .line_end = GENERATE(as<std::string_view>{}, "\n", "\r\n", "\r")};
    std::string const text = long_text();
    std::string const saved = encode(text, form);

    Text const read = read_saved(saved).value();

    CHECK((read.text == text));
    CHECK((encode(read.text, read.form) == saved));
    CHECK((read_saved(gzip_of(saved)).value().text == text));
}

TEST_CASE("text: gzip is read, also if files were joined, and a cut one up to its cut", "[files]") {
    std::string const packed = gzip_of(letters);

    CHECK(read_saved(packed).value().form.compressed);
    CHECK(read_saved(packed + packed).value().text == letters + letters);
    for (std::size_t const padding : {1U, 2U, 512U}) {
        CHECK(read_saved(packed + std::string(padding, '\0')).value().text == letters);
    }

    SavedFile const file{packed.substr(0, packed.size() - 4)};
    TextInput cut{file.path};
    CHECK(cut.next_line() == letters.substr(0, letters.find('\n')));
    CHECK(cut.next_line() == "[1]");
    CHECK_FALSE(cut.next_line());
    CHECK(cut.is_cut());
    CHECK(read_text(file.path).error() == "its compressed data is cut off");
}

TEST_CASE("text: half of a surrogate pair is damage", "[files]") {
    CHECK(read_saved("\xff\xfe{\0\x3d\xd8{\0"s).error().contains("damaged"));
}

TEST_CASE("text: a file that is not there, or a folder, is named so", "[files]") {
    CHECK(read_text("no/such/file").error() == "there is no such file");
    CHECK(read_text(".").error() == "Is a directory");
}
