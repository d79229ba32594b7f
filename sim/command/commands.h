// The commands, of which each program has some. The values of their options are static, because a
// process has one command line.
#pragma once

#include "sim/process/exit_code.h"

namespace brokersim {

class CommandLine;
struct LiveCommand;

/// All of main(). add_commands: adds what the program has beyond `run`.
int run_main(int argc, char** argv, void (*add_commands)(CommandLine&));

void add_run_command(CommandLine& line);

/// The commands for any system: all that follow, up to those that need our broker.
void add_general_commands(CommandLine& line);
/// --completion prints a script for bash, zsh or fish.
void add_completion(CommandLine& line);
void add_replay_command(CommandLine& line);
void add_explain_command(CommandLine& line);
void add_report_command(CommandLine& line);
void add_locate_command(CommandLine& line);
void add_shrink_command(CommandLine& line);
void add_export_command(CommandLine& line);
/// campaign, merge, status and regress.
void add_campaign_commands(CommandLine& line);
void add_check_command(CommandLine& line);
void add_scenario_commands(CommandLine& line);
// Two subcommands of `scenario`.
void add_preview_command(CommandLine& line);
void add_doc_command(CommandLine& line);

// These need our broker.
void add_enumerate_command(CommandLine& line);
void add_mutants_commands(CommandLine& line);
void add_live_command(CommandLine& line, ExitCode (*run)(const CommandLine&, const LiveCommand&));

}  // namespace brokersim
