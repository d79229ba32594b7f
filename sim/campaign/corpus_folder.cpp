// Finds corpus files by their names.
#include "sim/campaign/corpus_folder.h"

#include "sim/campaign/campaign_folder.h"
#include "sim/process/print.h"

#include <fmt/format.h>

#include <filesystem>
#include <set>
#include <string_view>
#include <utility>

namespace brokersim {
namespace {

constexpr std::string_view shard_corpus_prefix = "corpus-";

/// A folder without the joined corpus is that of a campaign which was killed, or still runs.
std::vector<std::string> corpus_files_at(const std::string& path) {
    std::error_code error;
    if (!std::filesystem::is_directory(path, error)) {
        return {path};
    }
    std::vector<std::string> found = shard_corpora_in({path});
    std::string const joined = path + "/" + joined_corpus_file;
    if (found.empty() || std::filesystem::exists(joined, error)) {
        found.insert(found.begin(), joined);
    }
    return found;
}

}  // namespace

std::string shard_corpus_path(const std::string& folder, const reports::Manifest& manifest) {
    return fmt::format("{}/{}{}.jsonl", folder, shard_corpus_prefix, shard_name(manifest));
}

std::vector<std::string> shard_corpora_in(const std::vector<std::string>& folders) {
    std::set<std::pair<std::string, std::string>> found;  // name and path
    for (const std::string& folder : folders) {
        std::error_code error;
        for (const auto& entry : std::filesystem::directory_iterator{folder, error}) {
            std::string const name = entry.path().filename().string();
            if (name.starts_with(shard_corpus_prefix) &&
                is_result_file(name.substr(shard_corpus_prefix.size()))) {
                found.emplace(name, entry.path().string());
            }
        }
    }
    std::vector<std::string> paths;
    for (const auto& [name, path] : found) {
        paths.push_back(path);
    }
    return paths;
}

Corpus gather_corpus(const std::vector<std::string>& paths) {
    std::vector<Corpus> corpora;
    for (const std::string& given : paths) {
        for (const std::string& path : corpus_files_at(given)) {
            auto read = read_corpus(path);
            if (!read) {
                warn("skipping the corpus {}: {}", path, read.error());
                continue;
            }
            if (read->damaged > 0) {
                warn("skipping {} damaged lines of the corpus {}", read->damaged, path);
            }
            corpora.push_back(std::move(read->entries));
        }
    }
    return join_corpora(corpora);
}

}  // namespace brokersim
