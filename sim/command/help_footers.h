// Examples and exit codes at the end of `--help`. The man page and the reference repeat them.
#pragma once

namespace CLI {
class App;
}

namespace brokersim {

/// Call after all commands are added: a command inherits the footer that its parent has by then.
void add_help_footers(CLI::App& app);

}  // namespace brokersim
