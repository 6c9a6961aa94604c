#include "cli/unused_options.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace cli {
namespace {

constexpr std::string_view commands_with_only_text[] = {
    "cluster invite", "cluster keygen", "completion", "config set", "config unset",
    "demo",           "help",           "notify",     "version",    "login",
    "logout"};

constexpr std::string_view commands_without_csv[] = {
    "audit verify",    "backup",           "backup verify", "cluster init", "cluster join",
    "cluster recover", "cluster snapshot", "dhcp sync",     "man",          "network release",
    "restore",         "cluster create"};

// --force and --yes only permit something, so it is no mistake if they were not needed. Handlers
// get --output as an OutputFormat instead of reading it.
constexpr std::string_view options_that_may_stay_unread[] = {"force", "output", "yes"};

}  // namespace

void warn_of_missing_format(const CommandSpec& spec, const Arguments& arguments, const Io& io) {
  const std::string format = arguments.get("output").value_or("table");
  const bool has_only_text = std::ranges::contains(commands_with_only_text, spec.words);
  const bool lacks_csv = std::ranges::contains(commands_without_csv, spec.words);
  if ((has_only_text && format != "table" && format != "wide") || (lacks_csv && format == "csv"))
    io.print_note(
        fmt::format("Warning: --output {} is not available, because 'ipam {}' prints only {}",
                    format, spec.words, has_only_text ? "text" : "text or JSON"));
}

void warn_of_empty_vrf(const Arguments& arguments, const Io& io) {
  if (arguments.get("vrf") == "")
    io.print_note("Warning: --vrf is empty; name a VRF or leave the option out");
}

void warn_of_unread_options(const CommandSpec& spec, const Arguments& arguments, const Hints& hints,
                            const Io& io) {
  for (const std::string& option : arguments.unread_options())
    if (!std::ranges::contains(options_that_may_stay_unread, option))
      io.err << fmt::format("Warning: --{} had no effect here (see '{}')\n", option,
                            hints.command(spec.words + " --help"));
}

}  // namespace cli
