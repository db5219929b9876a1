// Help texts of the programs, as CLI11 prints them, in lines that a terminal holds.
#pragma once

#include <CLI/CLI.hpp>
#include <memory>
#include <sstream>
#include <string>

#include "libha/base/text/table.hpp"

namespace wardom {

// For CLI::App::formatter(); its subcommands inherit it when they are added later.
class HelpFormatter : public CLI::Formatter {
 public:
  std::string make_option_desc(const CLI::Option* option) const override {
    return wrapped(option->get_description(), room());
  }
  std::string make_subcommand(const CLI::App* command) const override {
    std::ostringstream out;
    CLI::detail::format_help(out, command->get_display_name(true),
                             wrapped(command->get_description(), room()), get_column_width());
    return out.str();
  }

 private:
  std::size_t room() const { return kHelpColumns - get_column_width(); }
};

}  // namespace wardom
