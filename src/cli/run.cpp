#include "cli/run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/text.hpp"
#include "cli/client/client.hpp"
#include "cli/command_names.hpp"
#include "cli/commands.hpp"
#include "cli/commands/observation_commands.hpp"
#include "cli/commands/utilization.hpp"
#include "cli/common/help_text.hpp"
#include "cli/filter_help.hpp"
#include "cli/login_commands.hpp"
#include "cli/overview.hpp"
#include "cli/reference_commands.hpp"
#include "cli/shared_options.hpp"
#include "cli/support/service_options.hpp"
#include "cli/target.hpp"
#include "cli/unused_options.hpp"
#include "cli/write_message.hpp"

namespace cli {

// What anybody would look at.
constexpr std::uint64_t list_limit_max = 1'000'000'000;

void print_message(Context& context, const std::string& message) {
  context.io.print_note(printable(context.hints.in_message(message)));
}

void print_json(Io& io, const std::string& body) {
  io.out << body;
  if (!body.ends_with('\n')) io.out << '\n';
}

PositionalSpec network_argument() {
  return {.name = "NETWORK",
          .help = "the network, given as a CIDR or as an id such as net-1; an alternative to "
                  "--network-id",
          .is_optional = true,
          .option = "network-id"};
}

OptionSpec at_option() {
  return {"at", 0, "WHEN",
          "show the data as it was at an earlier time. Give a time (2026-01-15T10:30:00Z), a date "
          "(meaning the end of that day in UTC), or a change's revision number from 'ipam "
          "history'"};
}

void add_at(const Arguments& arguments, Query& query) {
  if (const auto at = arguments.get("at")) query.emplace_back("at", *at);
}

CommandResult check_limit(const Arguments& arguments) {
  const auto text = arguments.get("limit");
  if (!text) return {};
  const auto limit = parse_number("--limit", *text, 1, list_limit_max);
  if (!limit) return std::unexpected(usage(limit.error()));
  return {};
}

namespace {

struct CommandTable {
  std::vector<Command> own;
  // The commands that another layer parses and performs, by their words.
  std::map<std::string, std::function<int(const std::vector<std::string>&)>> foreign;
  // The help, completions and man pages are generated from these.
  std::vector<CommandSpec> specs;

  CommandNames names() const {
    std::vector<std::string> all;
    for (const auto& [words, perform] : foreign) all.push_back(words);
    for (const CommandSpec& spec : specs)
      if (!foreign.contains(spec.words)) all.push_back(spec.words);
    return CommandNames(all);
  }
};

CommandSpec version_spec() {
  return {"version",
          "Show the version.",
          {},
          {{"verbose", 0, "", "also list the libraries in the binary, with their versions"}},
          {"ipam version", "ipam version --verbose"}};
}

CommandSpec help_spec() {
  return {"help",
          "Show help for a command or a group of commands.",
          {{"COMMAND", "command name, such as 'network add', or the topic 'filters' or 'options'",
            true, true}},
          {{.name = "all", .short_name = 'a', .help = "list all commands and aliases",
            .replaces_positionals = true}},
          {"ipam help network add", "ipam help --all"}};
}

CommandTable make_table(const Hooks& hooks) {
  CommandTable table;
  for (auto commands :
       {vrf_commands(),       network_commands(),     utilization_commands(), plan_commands(),
        vlan_commands(),      label_commands(),       site_commands(),        allocation_commands(),
        host_list_commands(), lease_commands(),       reservation_commands(), search_commands(),
        report_commands(),    history_commands(),     observation_commands(), adopt_commands(),
        field_commands(),     transaction_commands(), import_commands(),      export_commands(),
        backup_commands(),    cluster_commands(),     watch_commands(),       token_commands(),
        grant_commands(),     service_commands(),     nat_commands()})
    table.own.insert(table.own.end(), commands.begin(), commands.end());
  for (const auto commands : hooks.further_commands)
    for (Command& command : commands()) table.own.push_back(std::move(command));
  for (Command& command : table.own) add_shared_options(command.spec);
  table.foreign = {{"server", hooks.run_server},
                   {"cluster init", hooks.cluster_init},
                   {"cluster join", hooks.cluster_join},
                   {"cluster recover", hooks.cluster_recover},
                   {"restore", hooks.restore}};
  table.specs = hooks.foreign_specs;
  for (const Command& command : table.own) table.specs.push_back(command.spec);
  table.specs.insert(table.specs.end(), {login_spec(), logout_spec(), completion_spec(), man_spec(),
                                         version_spec(), help_spec()});
  // The recommended way to set up a cluster comes before the other commands of its group.
  auto front = std::ranges::find_if(
      table.specs, [](const CommandSpec& spec) { return spec.words.starts_with("cluster "); });
  for (auto spec = front; spec != table.specs.end(); ++spec)
    if (spec->words == "cluster create" || spec->words == "cluster invite")
      std::rotate(front++, spec, spec + 1);
  return table;
}

// The line split into the command's words ("network add") and all the rest. Global options may
// stand before and between the words.
struct Split {
  std::vector<std::string> words;
  std::vector<std::string> rest;
};

bool takes_value(const std::string& token) {
  return std::ranges::any_of(global_options(), [&token](const OptionSpec& option) {
    return !option.value_name.empty() &&
           (token == "--" + option.name || token == std::string{'-', option.short_name});
  });
}

Split split(const std::vector<std::string>& args, const CommandNames& names) {
  Split split;
  bool complete = false;
  for (std::size_t i = 0; i < args.size(); ++i) {
    const bool option = args[i].size() > 1 && args[i].starts_with('-');
    if (complete || option) {
      split.rest.push_back(args[i]);
      if (!complete && takes_value(args[i]) && i + 1 < args.size())
        split.rest.push_back(args[++i]);
      continue;
    }
    split.words.push_back(args[i]);
    // The first word of a command may be a command too, as in `audit verify`.
    complete = split.words.size() == 2 ||
               (names.find(args[i]) &&
                (i + 1 == args.size() || !names.find(args[i] + " " + args[i + 1])));
  }
  return split;
}

std::string join(const std::vector<std::string>& words) {
  std::string joined;
  for (const std::string& word : words) joined += (joined.empty() ? "" : " ") + word;
  return joined;
}

int fail_with(Io& io, const CommandError& error, const Hints& hints) {
  io.print_note("Error: " + hints.in_message(error.message));
  return static_cast<int>(error.code);
}

int fail_with(Io& io, const CommandError& error) { return fail_with(io, error, io.err_hints()); }

std::expected<OutputFormat, CommandError> choose_format(const Arguments& arguments) {
  const std::string name = arguments.get("output").value_or("table");
  if (name == "table" || name == "wide") return OutputFormat::table;
  if (name == "json") return OutputFormat::json;
  if (name == "csv") return OutputFormat::csv;
  return std::unexpected(
      usage(fmt::format("--output must be table, wide, json or csv, not '{}'", name)));
}

bool has_tls(const Target& target) {
  return base::lower_case(target.name).find("https://") != std::string::npos;
}

// Variables become options, because they may have been set for only this command.
void aim_hints(Hints& hints, const Target& target, const Arguments& arguments,
               const Environment& environment) {
  hints.selector = target.selector;
  // The shell that gets the hint may have a login that this command did not see.
  if (target.selector.empty() && environment.get("XDG_CONFIG_HOME") == "/dev/null")
    hints.variables = "XDG_CONFIG_HOME=/dev/null ";
  // Access to a data directory depends on the user, whereas anybody can reach a URL.
  hints.sudo = target.selector.starts_with(" --server") ? "" : sudo_prefix(environment);
  const auto tls = choose_tls(arguments, environment);
  if (!tls || !has_tls(target)) return;
  if (!tls->ca_file.empty()) hints.selector += shell_option("ca-cert", tls->ca_file);
  if (!tls->key_file.empty())
    hints.selector += shell_option("client-cert", tls->certificate_file) +
                      shell_option("client-key", tls->key_file);
}

DataUse use_of_data(const CommandSpec& spec, const Arguments& arguments) {
  if (spec.words == "backup")
    return arguments.has("stale") ? DataUse::stale_backup : DataUse::backup;
  return only_reads(spec, arguments) ? DataUse::read : DataUse::write;
}

// The note precedes the write, so that the user sees it before any question.
void print_target_note(Io& io, const Target& target, const SavedLogin* login, DataUse use) {
  if (!target.note.empty())
    io.print_note("Note: " + printable(target.note));
  else if (io.takes_notes && use == DataUse::write && login != nullptr &&
           target.login_use == LoginUse::urls_and_credentials)
    io.print_note("Note: using your login at " + printable(cluster_name(*login)));
}

void print_undo_hint(Context& context) {
  const std::vector<std::string>& revisions = context.client.written_revisions();
  if (revisions.size() == 1)  // print_message() would wrap the command.
    context.io.err << "To reverse this change, run: "
                   << printable(context.hints.command("undo " + revisions[0])) << '\n';
  else if (!revisions.empty())
    print_message(context, fmt::format("This took {} writes, from revision {} to {}. To reverse "
                                       "them, run `ipam undo REVISION` for each one, newest first.",
                                       revisions.size(), revisions.front(), revisions.back()));
}

// Without this check, the parser would suggest a similar option, such as --status.
CommandResult check_stale(const CommandSpec& spec, const std::vector<std::string>& rest,
                          bool is_parsed) {
  if (is_parsed || is_read_command(spec) || std::ranges::count(rest, "--stale") == 0) return {};
  return std::unexpected(usage(fmt::format(
      "'ipam {}' does not accept --stale, which is only for commands that show or save a node's "
      "data. Changes need a cluster that has a leader",
      spec.words)));
}

bool offers_option(const CommandSpec& spec, const std::string& name) {
  return std::ranges::count(spec.options, name, &OptionSpec::name) > 0;
}

CommandError with_stale_advice(CommandError error, const Command& command, const Context& context) {
  if (!context.client.lacks_leader()) return error;
  if (is_read_command(command.spec) && !context.arguments.has("stale"))
    error.message += ". To read a node's local data, which may lack recent writes, add --stale";
  // The writes of a command that has a dry run report their revisions.
  if (offers_option(command.spec, "dry-run") && context.client.written_revisions().empty())
    error.message += ". Nothing was changed";
  return error;
}

// The default VRF always exists, so only a token that is limited to other VRFs does not find it.
CommandError with_vrf_advice(CommandError error, const CommandSpec& spec,
                             const Arguments& arguments) {
  const bool lacks_vrf =
      offers_option(spec, "vrf") && !arguments.has("vrf") && !arguments.has("from-vrf");
  if (error.reason == "VRF_NOT_FOUND" && lacks_vrf &&
      (error.message.ends_with(": vrf-1") || error.message.ends_with(": default")))
    error.message = "VRF not found: this token cannot use the default VRF; choose one with --vrf";
  return error;
}

CommandError with_login_advice(CommandError error, const Target& target, bool has_own_token) {
  if (error.code == ExitCode::not_reachable && target.login_use == LoginUse::urls_and_credentials)
    error.message += ". To change the login, run `ipam login URL` or `ipam logout URL`";
  else if (error.status == 401 && target.login_use == LoginUse::credentials && !has_own_token)
    error.message += fmt::format(". To replace the saved token, run `ipam login --renew{}`",
                                 shell_option("server", target.name));
  else if (error.status == 401 && target.login_use != LoginUse::none)
    error.message += has_own_token ? ". --token or IPAM_TOKEN has overridden your login"
                                   : ". To replace the saved token, run `ipam login` again";
  return error;
}

int finish_command(const CommandSpec& spec, const Arguments& arguments, const CommandResult& done,
                   Io& io) {
  if (!done) return fail_with(io, done.error());
  warn_of_unread_options(spec, arguments, io.err_hints(), io);
  return 0;
}

// choose_target() reads the TLS options before it knows whether the server uses TLS.
void forget_unused_tls_options(const Arguments& arguments, const Target& target) {
  if (has_tls(target)) return;
  for (const char* const option : {"ca-cert", "client-cert", "client-key"})
    arguments.forget_read(option);
}

int run_command(const Command& command, const std::vector<std::string>& rest,
                const Environment& environment, const Hooks& hooks, Io io) {
  const auto arguments = parse_arguments(command.spec, rest);
  if (const auto checked = check_stale(command.spec, rest, arguments.has_value()); !checked)
    return fail_with(io, checked.error());
  if (!arguments) return fail_with(io, usage(arguments.error()));
  const auto format = choose_format(*arguments);
  if (!format) return fail_with(io, format.error());
  if (const auto checked = check_shared_options(command.spec, *arguments); !checked)
    return fail_with(io, checked.error());
  if (const auto checked = check_service_options(command.spec, *arguments); !checked)
    return fail_with(io, checked.error());
  if (command.check != nullptr) {
    if (const auto checked = command.check(*arguments); !checked)
      return fail_with(io, checked.error());
  }
  warn_of_missing_format(command.spec, *arguments, io);
  warn_of_empty_vrf(*arguments, io);
  if (arguments->get("output") == "wide") io.is_terminal = true;
  io.takes_notes = io.is_err_terminal && *format == OutputFormat::table;
  Hints hints = io.err_hints();
  hints.vrf = arguments->get("vrf").value_or("");
  hints.typed = rest;
  arguments->forget_reads();  // An option that was only checked has had no effect yet.
  const auto token = choose_token(*arguments, environment);
  if (!token) return fail_with(io, token.error());
  if (command.perform_alone != nullptr) {
    arguments->forget_read("token");
    const auto done = command.perform_alone(*arguments, *format, hooks, io);
    return finish_command(command.spec, *arguments, done, io);
  }
  if (command.perform_without_server != nullptr) {
    if (const auto done = command.perform_without_server(*arguments, environment, io))
      return finish_command(command.spec, *arguments, *done, io);
  }
  const bool needs_server = command.needs_server != nullptr && command.needs_server(*arguments);
  const DataUse use = use_of_data(command.spec, *arguments);
  const auto saved = command.ignores_login ? std::nullopt : read_login(environment);
  const SavedLogin* const login = saved ? &*saved : nullptr;
  const auto target = choose_target(*arguments, environment, hooks, login, command.cluster_command,
                                    needs_server, use);
  if (!target) return fail_with(io, target.error());
  print_target_note(io, *target, login, use);
  aim_hints(hints, *target, *arguments, environment);
  Client client(*target->connection, target->name, token->empty() ? target->token : *token);
  if (!target->data_dir.empty())
    client.find_local_token_with(
        [&] { return hooks.local_token_of(target->data_dir).value_or(""); });
  if (target->login_use == LoginUse::urls_and_credentials) client.set_url_source("your login");
  client.name_options_of(*arguments);
  if (arguments->has("stale")) client.read_stale();
  client.set_message(arguments->get("message").value_or(""));
  Context context{*arguments, client, *format, io, hooks, environment, login};
  context.target = fmt::format("{} (from {})", target->name, target->reason);
  context.hints = std::move(hints);
  const auto done = command.perform(context);
  // A command that fails may have made some of its writes, such as the batches of an import.
  for (const std::string& warning : client.take_warnings(done.has_value()))
    print_message(context, "Warning: " + warning);
  if (!done) {
    CommandError error = with_stale_advice(done.error(), command, context);
    error = with_vrf_advice(std::move(error), command.spec, *arguments);
    error = with_login_advice(std::move(error), *target, !token->empty());
    return fail_with(io, error, context.hints);
  }
  io.out.flush();
  forget_unused_tls_options(*arguments, *target);
  if (*format == OutputFormat::json) arguments->forget_read("in-64s");  // It changes only columns.
  warn_of_unread_options(command.spec, *arguments, context.hints, io);
  if (io.has_user && *format == OutputFormat::table) print_undo_hint(context);
  // A full disk behind a redirection must not look like success.
  return io.out.good() ? 0 : fail_with(io, failed("cannot write the output"));
}

int show_help(const CommandTable& table, const CommandNames& names, const std::string& words,
              Io& io) {
  if (words.empty() || names.is_group(words)) {
    io.out << overview(table.specs, words, io.width);
    return 0;
  }
  if (words == "filters" || words == "filter") {
    io.out << filter_help(io.width);
    return 0;
  }
  if (words == "options") {
    io.out << common_options_help(io.width);
    return 0;
  }
  const auto name = names.find(words);
  if (!name) return fail_with(io, usage(names.unknown(words)));
  if (name->command != words) {
    const auto note = fmt::format("'ipam {}' is the same as 'ipam {}'.", words, name->expansion());
    io.out << help_paragraph(note, io.width) << '\n';
  }
  if (table.foreign.contains(name->command)) return table.foreign.at(name->command)({"--help"});
  for (const CommandSpec& spec : table.specs)
    if (spec.words == name->command) io.out << help_text(spec, io.width);
  io.out << command_list(table.specs, words, io.width);
  return 0;
}

int run_help(const CommandTable& table, const CommandNames& names,
             const std::vector<std::string>& args, Io& io) {
  const auto arguments = parse_arguments(help_spec(), args);
  if (!arguments) return fail_with(io, usage(arguments.error()));
  warn_of_missing_format(help_spec(), *arguments, io);
  const std::string words = join(arguments->positionals());
  if (!words.empty()) return show_help(table, names, words, io);
  if (!arguments->has("all"))
    return show_help(table, names, arguments->has("help") ? "help" : "", io);
  io.out << "Usage: ipam COMMAND [options]\n" << command_list(table.specs, "", io.width);
  return 0;
}

int run_version(const std::vector<std::string>& args, const Hooks& hooks, Io& io) {
  return run_foreign(version_spec(), args, io, [&](const Arguments& arguments) -> CommandResult {
    io.out << "ipam " << IPAM_VERSION;
    if (!hooks.commit.empty()) io.out << " (commit " << hooks.commit << ')';
    io.out << '\n';
    if (arguments.has("verbose")) io.out << "\nLibraries:\n" << hooks.libraries;
    return {};
  });
}

}  // namespace

int run(const std::vector<std::string>& args, const Environment& environment, const Hooks& hooks,
        Io& io) {
  const CommandTable table = make_table(hooks);
  const CommandNames names = table.names();
  Split line = split(args, names);
  const auto given = [&line](std::string_view option) {
    // What follows "--" is no option.
    const auto end = std::find(line.rest.begin(), line.rest.end(), "--");
    return std::find(line.rest.begin(), end, option) != end;
  };
  const std::string words = join(line.words);
  const bool wants_help = given("--help") || given("-h");
  if (words == "help" || (words.empty() && wants_help && given("--all")))
    return run_help(table, names, line.rest, io);
  if (wants_help) return show_help(table, names, words, io);
  if (words == "version") return run_version(line.rest, hooks, io);
  if (given("--version")) {
    // Scripts parse the output of --version, so it has only the version.
    io.out << "ipam " << IPAM_VERSION << '\n';
    return 0;
  }
  if (words.empty() && !line.rest.empty()) {
    const CommandSpec none{"COMMAND", ""};
    const auto parsed = parse_arguments(none, line.rest);
    if (!parsed) return fail_with(io, usage(parsed.error()));
  }
  if (words.empty() || names.is_group(words)) {
    io.err << overview(table.specs, words, io.width);
    return static_cast<int>(ExitCode::usage);
  }
  if (words == "login") return run_login(line.rest, environment, hooks, io);
  if (words == "logout") return run_logout(line.rest, environment, io);
  if (words == "completion") return run_completion(table.specs, line.rest, io);
  if (words == "man") return run_man(table.specs, names, line.rest, io);
  const auto name = names.find(words);
  if (!name) return fail_with(io, usage(names.unknown(words)));
  if (!name->argument.empty()) line.rest.insert(line.rest.begin(), name->argument);
  for (const Command& command : table.own) {
    if (command.spec.words == name->command)
      return run_command(command, line.rest, environment, hooks, io);
  }
  return table.foreign.at(name->command)(line.rest);
}

int run_foreign(const CommandSpec& spec, const std::vector<std::string>& args, Io& io,
                const std::function<CommandResult(const Arguments&)>& perform) {
  const auto arguments = parse_arguments(spec, args);
  if (!arguments) return fail_with(io, usage(arguments.error()));
  if (arguments->has("help")) {
    io.out << help_text(spec, io.width);
    return 0;
  }
  if (const auto format = choose_format(*arguments); !format) return fail_with(io, format.error());
  warn_of_missing_format(spec, *arguments, io);
  arguments->forget_reads();
  return finish_command(spec, *arguments, perform(*arguments), io);
}

}  // namespace cli
