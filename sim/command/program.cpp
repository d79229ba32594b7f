// Sets up the process, and explains a wrong command line.
#include "sim/command/program.h"

#include "files/gzip.h"
#include "files/output.h"
#include "scenarios/src/format/systems.h"
#include "scenarios/src/syntax/suggest.h"
#include "sim/command/own_system.h"
#include "sim/command/system_module.h"
#include "sim/process/exit_code.h"
#include "sim/process/temporary_file.h"
#include "sim/run/run.h"

#include <csignal>
#include <iostream>
#include <optional>
#include <sstream>
#include <string>
#include <vector>

namespace brokersim {

int run_program(const std::function<int()>& work) {
    std::signal(SIGCHLD, SIG_DFL);  // if the caller left it ignored, wait() would get no exit codes
    return static_cast<int>(finish_process([&] {
        begin_output();
        read_gzip();
        spill_runs_with(&TemporaryFile::make);
        trust_plants();
        load_systems_with(&load_system_module);
        if (&prepare_own_program != nullptr) {
            prepare_own_program();
        }
        return static_cast<ExitCode>(work());
    }));
}

namespace {

/// The command or option that is spelled most like a word that was not understood.
std::optional<std::string> meant(const CLI::App& app, const std::string& word) {
    const CLI::App* command = &app;
    while (!command->get_subcommands().empty()) {
        command = command->get_subcommands().front();
    }
    std::vector<std::string> known;
    if (word.starts_with("--")) {
        for (const CLI::App* one : {command, &app}) {
            for (const CLI::Option* const option : one->get_options()) {
                for (const std::string& name : option->get_lnames()) {
                    known.push_back("--" + name);
                }
            }
        }
    } else {
        for (const CLI::App* const one :
             command->get_subcommands([](const CLI::App*) { return true; })) {
            if (!one->get_group().empty()) {  // a command without a group is hidden
                known.push_back(one->get_name());
            }
        }
    }
    std::vector<Candidate> candidates;
    for (const std::string& name : known) {
        candidates.push_back({name});
    }
    return nearest(word.substr(0, word.find('=')), candidates);
}

}  // namespace

int end_parsing(const CLI::App& app, const CLI::ParseError& error) {
    // Help and version are not errors; everything else is a wrong command line.
    std::ostringstream text;
    int const shown = app.exit(error, text, std::cerr);
    print_text(text.str());
    for (const std::string& word : app.remaining(true)) {
        if (auto const near = shown == 0 ? std::nullopt : meant(app, word)) {
            std::cerr << word << ": did you mean " << *near << "?\n";
        }
    }
    return shown == 0 ? 0 : static_cast<int>(ExitCode::usage);
}

}  // namespace brokersim
