#include "cli/common/arguments.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/program_options.hpp>
#include <numeric>

#include "base/assert.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "cli/common/date.hpp"
#include "cli/common/duration.hpp"

namespace cli {

namespace po = boost::program_options;

const std::vector<OptionSpec>& global_options() {
  static const std::vector<OptionSpec> options = {
      {"db", 0, "DIR", "directory in which ipam stores its database", {}, "ipam-data",
       "IPAM_DB_PATH"},
      {"cluster", 0, "",
       "send the command to the cluster node on this machine, instead of to a standalone "
       "server", {}, "", "IPAM_CLUSTER_MODE"},
      {"server", 0, "URL", "URL of the server, or the comma-separated URLs of several cluster "
                           "nodes to try in turn", {}, "", "IPAM_SERVER"},
      {"ca-cert", 0, "FILE", "verify the server's certificate with the CA certificate in this file "
                             "instead of the system's CAs", {}, "",
       "IPAM_CA_CERT"},
      {"client-cert", 0, "FILE",
       "client certificate to present to the server", {}, "", "IPAM_CLIENT_CERT"},
      {"client-key", 0, "FILE", "private key for --client-cert", {}, "", "IPAM_CLIENT_KEY"},
      {"token", 0, "TOKEN", "API token to authenticate with", {}, "", "IPAM_TOKEN"},
      {"output", 'o', "FORMAT",
       "output format: table, wide (a terminal's table, also in a pipe), json or csv",
       {"table", "wide", "json", "csv"}, "table"},
      {"help", 'h', "", "show this help"},
      {"version", 0, "", "show the version"},
  };
  return options;
}

bool Arguments::has(const std::string& option) const {
  if (!options_.contains(option)) return false;
  const std::lock_guard lock(reads_->mutex);
  reads_->options.insert(option);
  return true;
}

std::optional<std::string> Arguments::get(const std::string& option) const {
  if (!has(option)) return std::nullopt;
  return options_.at(option).front();
}

std::vector<std::string> Arguments::all(const std::string& option) const {
  return has(option) ? options_.at(option) : std::vector<std::string>();
}

std::vector<std::string> Arguments::unread_options() const {
  const std::lock_guard lock(reads_->mutex);
  std::vector<std::string> unread;
  for (const auto& [option, values] : options_)
    if (!reads_->options.contains(option)) unread.push_back(option);
  return unread;
}

void Arguments::forget_reads() const {
  const std::lock_guard lock(reads_->mutex);
  reads_->options.clear();
}

void Arguments::forget_read(const std::string& option) const {
  const std::lock_guard lock(reads_->mutex);
  reads_->options.erase(option);
}

const std::string& Arguments::positional(std::size_t position) const {
  ASSERT(position < positionals_.size());
  return positionals_[position];
}

std::vector<OptionSpec> all_options(const CommandSpec& spec) {
  std::vector<OptionSpec> all = spec.options;
  for (const OptionSpec& global : global_options()) {
    const bool overridden = std::any_of(
        spec.options.begin(), spec.options.end(),
        [&global](const OptionSpec& own) { return own.name == global.name; });
    if (!overridden) all.push_back(global);
  }
  return all;
}

std::string full_help(const OptionSpec& option) {
  std::string note = option.fallback.empty() ? "" : "default " + option.fallback;
  // Only a VRF has this default value, and "default default" would be confusing.
  if (option.fallback == "default") note = "default: the VRF named 'default'";
  if (!option.variable.empty())
    note += (note.empty() ? "environment variable " : "; environment variable ") + option.variable;
  return note.empty() ? option.help : fmt::format("{} ({})", option.help, note);
}

namespace {

std::string see_help(const CommandSpec& spec) {
  return fmt::format(" (see 'ipam {} --help')", spec.words);
}

po::options_description describe(const std::vector<OptionSpec>& options) {
  po::options_description description;
  for (const OptionSpec& option : options) {
    const std::string key =
        option.short_name == 0 ? option.name : option.name + "," + option.short_name;
    const bool flag = option.value_name.empty();
    description.add(boost::shared_ptr<po::option_description>(
        new po::option_description(key.c_str(), new po::untyped_value(flag))));
  }
  return description;
}

// Returns the known option that means the same as `name`, or else one with a similar spelling.
std::string suggested_option(const std::string& name, const std::vector<std::string>& known) {
  constexpr std::pair<std::string_view, std::string_view> synonyms[] = {
      {"--lease,--expires,--expiry,--duration", "--ttl"},
      {"--name,--description,-d,--desc,--comment,--note,--reason", "--reason,--description"},
      {"--host,--fqdn", "--hostname"},
      {"--address", "--ip"},
      {"--format", "--output"},
      {"--user,--username,--author,--by", "--actor"},
      {"--filter", "--where"}};
  if (name == "--force") return "";  // It is no misspelling of --fence or --format.
  if (name == "--json" || name == "--csv" || name == "--wide" || name == "--table")
    return "--output " + name.substr(2);
  std::string near = name.starts_with("--") ? nearest(name, known) : "";
  for (const auto& [typed, meant] : synonyms) {
    if (near.starts_with(name) || std::ranges::count(split_list(typed), name) == 0) continue;
    for (const std::string& option : split_list(meant))
      if (std::ranges::count(known, option) > 0) return option;
  }
  return near;
}

UsageError unknown_option(const CommandSpec& spec, const std::vector<OptionSpec>& options,
                          const std::string& name) {
  std::vector<std::string> known;
  for (const OptionSpec& option : options) known.push_back("--" + option.name);
  const std::string near = suggested_option(name.substr(0, name.find('=')), known);
  std::string hint = near.empty() ? "" : fmt::format("; did you mean '{}'?", near);
  if ((name == "--yes" || name == "-y") && std::ranges::count(known, "--yes") == 0)
    hint = fmt::format("; omit it, because this command does not ask for confirmation{}",
                       spec.words == "undo" ? " if you give the revision" : "");
  return {fmt::format("unknown option '{}' for 'ipam {}'{}{}", name, spec.words, hint,
                      see_help(spec))};
}

// People write a prefix length as /29, both as the value of --prefix-length and in its place.
void read_slash_as_prefix_length(const CommandSpec& spec, po::option& given) {
  const std::string name = "prefix-length";
  if (given.value.size() != 1 || (given.position_key < 0 && given.string_key != name)) return;
  std::string& value = given.value.front();
  if (!value.starts_with('/') || !base::parse_integer<unsigned>(value.substr(1)) ||
      std::ranges::count(spec.options, name, &OptionSpec::name) == 0)
    return;
  value.erase(0, 1);
  given.string_key = name;
  given.position_key = -1;
}

std::expected<void, UsageError> check_positionals(const CommandSpec& spec,
                                                  const std::vector<std::string>& given) {
  const bool repeats = !spec.positionals.empty() && spec.positionals.back().repeats;
  if (given.size() > spec.positionals.size() && !repeats) {
    if (given[spec.positionals.size()].starts_with("ipam_invitation_"))
      return std::unexpected(
          UsageError{"an invitation is secret, so pass it in a file with --invitation FILE, or "
                     "on standard input with --invitation -"});
    return std::unexpected(
        UsageError{fmt::format("unexpected argument '{}' for 'ipam {}'{}",
                               given[spec.positionals.size()], spec.words, see_help(spec))});
  }
  if (given.size() < spec.positionals.size() && !spec.positionals[given.size()].is_optional) {
    // The user may have left out an earlier argument.
    std::string needed(spec.positionals.front().name);
    for (std::size_t i = 1; i <= given.size(); ++i)
      if (spec.positionals[i].name != spec.positionals[i - 1].name)
        needed += fmt::format(" and {}", spec.positionals[i].name);
    return std::unexpected(
        UsageError{fmt::format("'ipam {}' needs {}{}", spec.words, needed, see_help(spec))});
  }
  for (std::size_t i = 0; i < given.size(); ++i) {
    const std::size_t known = std::min(i, spec.positionals.size() - 1);
    if (given[i].empty())
      return std::unexpected(
          UsageError{fmt::format("{} must not be empty", spec.positionals[known].name)});
  }
  return {};
}

// Checks that the options and the positionals fit together.
std::expected<void, UsageError> check_combination(const CommandSpec& spec,
                                                  const Arguments& arguments) {
  bool has_positionals = true;
  for (const OptionSpec& option : spec.options) {
    if (!arguments.has(option.name)) continue;
    if (!option.needs.empty() && !arguments.has(option.needs))
      return std::unexpected(
          UsageError{fmt::format("--{} requires --{}", option.name, option.needs)});
    if (option.replaces_positionals && !arguments.positionals().empty())
      return std::unexpected(UsageError{fmt::format(
          "--{} cannot be combined with the argument '{}'", option.name, arguments.positional(0))});
    if (option.replaces_positionals) has_positionals = false;
  }
  return has_positionals ? check_positionals(spec, arguments.positionals())
                         : std::expected<void, UsageError>();
}

}  // namespace

std::expected<Arguments, UsageError> parse_arguments(const CommandSpec& spec,
                                                     const std::vector<std::string>& args) {
  const std::vector<OptionSpec> options = all_options(spec);
  const po::options_description description = describe(options);
  Arguments arguments;
  try {
    const int style = po::command_line_style::unix_style & ~po::command_line_style::allow_guessing;
    po::parsed_options parsed =
        po::command_line_parser(args).options(description).style(style).run();
    for (po::option& option : parsed.options) {
      read_slash_as_prefix_length(spec, option);
      if (option.position_key >= 0) {
        arguments.positionals_.insert(arguments.positionals_.end(), option.value.begin(),
                                      option.value.end());
        continue;
      }
      const std::string value = option.value.empty() ? "" : option.value.front();
      std::vector<std::string>& values = arguments.options_[option.string_key];
      values.push_back(value);
      const auto known = std::ranges::find(options, option.string_key, &OptionSpec::name);
      if (values.size() > 1 && !known->repeats)
        return std::unexpected(UsageError{fmt::format("--{} is given twice", option.string_key)});
    }
  } catch (const po::unknown_option& error) {
    return std::unexpected(unknown_option(spec, options, error.get_option_name()));
  } catch (const po::invalid_command_line_syntax& error) {
    const bool missing = error.kind() == po::invalid_syntax::missing_parameter ||
                         error.kind() == po::invalid_syntax::empty_adjacent_parameter;
    return std::unexpected(
        UsageError{fmt::format("{} {}{}", error.get_option_name(),
                               missing ? "needs a value" : "takes no value", see_help(spec))});
  } catch (const po::error& error) {
    return std::unexpected(UsageError{error.what() + see_help(spec)});
  }
  if (arguments.has("help")) return arguments;  // whatever is missing
  TRY_VOID(check_combination(spec, arguments));
  for (std::size_t i = 0; i < std::min(spec.positionals.size(), arguments.positionals_.size());
       ++i) {
    const PositionalSpec& positional = spec.positionals[i];
    if (!positional.option.empty() &&
        !arguments.options_.emplace(positional.option, std::vector{arguments.positionals_[i]})
             .second)
      return std::unexpected(UsageError{
          fmt::format("{} and --{} cannot be combined", positional.name, positional.option)});
  }
  for (const OptionSpec& option : spec.options) {
    const auto given = arguments.options_.find(option.name);
    if (given == arguments.options_.end()) continue;
    auto converted = convert_duration("--" + option.name, option.value_name, given->second.front());
    if (!converted) return std::unexpected(converted.error());
    given->second.front() = convert_date(option, *converted);
  }
  return arguments;
}

std::string nearest(std::string_view word, const std::vector<std::string>& candidates) {
  std::size_t best_distance = std::max<std::size_t>(2, word.size() / 3);
  std::string best;
  for (const std::string& candidate : candidates) {
    // Levenshtein distance, one row at a time.
    std::vector<std::size_t> row(candidate.size() + 1);
    std::iota(row.begin(), row.end(), std::size_t{0});
    for (std::size_t i = 0; i < word.size(); ++i) {
      std::size_t diagonal = row[0];
      row[0] = i + 1;
      for (std::size_t j = 0; j < candidate.size(); ++j) {
        const std::size_t substituted = diagonal + (word[i] == candidate[j] ? 0 : 1);
        diagonal = row[j + 1];
        row[j + 1] = std::min({substituted, row[j] + 1, row[j + 1] + 1});
      }
    }
    // Two edits turn a short word into an unrelated one, unless they only swap letters.
    constexpr std::size_t short_word_max = 4;
    if (word.size() <= short_word_max && row.back() > 1 &&
        !std::ranges::is_permutation(word, candidate))
      continue;
    const bool better = best.empty() ? row.back() <= best_distance : row.back() < best_distance;
    if (better) {
      best_distance = row.back();
      best = candidate;
    }
  }
  return best;
}

std::expected<std::uint64_t, UsageError> parse_number(std::string_view name, std::string_view text,
                                                      std::uint64_t minimum,
                                                      std::uint64_t maximum) {
  const auto number = base::parse_integer<std::uint64_t>(text);
  if (number && *number >= minimum && *number <= maximum) return *number;
  // This maximum is only that of exact JSON numbers. The server then checks the real limit.
  const bool hides_maximum = maximum == std::uint64_t{1} << 53 && number < maximum;
  const std::string range = hides_maximum ? fmt::format("of at least {}", minimum)
                                          : fmt::format("from {} to {}", minimum, maximum);
  return std::unexpected(
      UsageError{fmt::format("{} must be a whole number {}, not '{}'", name, range, text)});
}

std::vector<std::string> split_list(std::string_view text) {
  const std::vector<std::string_view> items = base::split_list(text);
  return {items.begin(), items.end()};
}

std::optional<std::string> Environment::get(const std::string& name) const {
  std::optional<std::string> value = lookup ? lookup(name) : std::nullopt;
  if (value && value->empty()) return std::nullopt;
  return value;
}

std::expected<bool, UsageError> parse_boolean(std::string_view name, std::string_view text) {
  const std::string lower = base::lower_case(text);
  if (lower == "true" || lower == "1" || lower == "yes" || lower == "on") return true;
  if (lower == "false" || lower == "0" || lower == "no" || lower == "off") return false;
  return std::unexpected(UsageError{fmt::format("{} must be true or false, not '{}'", name, text)});
}

}  // namespace cli
