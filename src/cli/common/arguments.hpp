// The command line as data: what a command takes (CommandSpec) and what was given (Arguments).
// Boost.Program_options does the splitting; values stay texts here, so that every
// message about a bad value is ours and names the option. Pure; also used by server/ for the
// options of `ipam server` and `ipam cluster init`.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace cli {

// Wrong usage: one line for stderr, without "Error: ". The exit code is 2.
struct UsageError {
  std::string message;
};

struct OptionSpec {
  std::string name;             // without dashes
  char short_name = 0;          // 0: none
  std::string value_name = {};  // empty: a flag
  std::string help = {};        // without the two below: full_help() adds them
  std::vector<std::string> choices = {};  // what the value may be; empty: anything
  std::string fallback = {};              // what holds without it
  std::string variable = {};              // of the environment, which says the same
  bool repeats = false;                   // It may be given several times.
  bool replaces_positionals = false;      // The command takes either this option or them.
  std::string needs = {};                 // another option that must be given with it
  // The help shows this heading above the option. Options without a group come first.
  std::string group = {};
};

struct PositionalSpec {
  std::string name;
  std::string help;
  bool is_optional = false;  // only behind those that are not
  bool repeats = false;  // the last one alone: once or more
  std::vector<std::string> choices = {};
  std::string option = {};  // If this is set, the argument is another way to give that option.
};

struct CommandSpec {
  std::string words;  // "network add"
  std::string summary;  // Lists show only the first sentence, which has at most 53 characters.
  std::vector<PositionalSpec> positionals = {};
  std::vector<OptionSpec> options = {};          // without the global ones
  std::vector<std::string> examples = {};        // complete command lines; at least one
};

// What every command takes: --db, --cluster, --server, --ca-cert,
// --client-cert, --client-key, --token, --output, --help, --version.
const std::vector<OptionSpec>& global_options();
// Those of the command and these; its own wins over the global one of the same name.
std::vector<OptionSpec> all_options(const CommandSpec& spec);

// "port to listen on (default 8080; environment variable IPAM_PORT)"
std::string full_help(const OptionSpec& option);

class Arguments {
 public:
  bool has(const std::string& option) const;
  std::optional<std::string> get(const std::string& option) const;
  std::vector<std::string> all(const std::string& option) const;  // in the order given
  // REQUIRES: `position` is one of the command's positionals, and below positionals().size().
  const std::string& positional(std::size_t position) const;
  const std::vector<std::string>& positionals() const { return positionals_; }

  // Returns the given options for which has(), get() and all() have not been called.
  std::vector<std::string> unread_options() const;
  void forget_reads() const;
  void forget_read(const std::string& option) const;

 private:
  friend std::expected<Arguments, UsageError> parse_arguments(const CommandSpec&,
                                                              const std::vector<std::string>&);
  std::map<std::string, std::vector<std::string>> options_;
  std::vector<std::string> positionals_;

  // Copies share this record. The commands that run as services read options on several threads.
  struct Reads {
    std::mutex mutex;
    std::set<std::string> options;
  };
  std::shared_ptr<Reads> reads_ = std::make_shared<Reads>();
};

// `args` is the command line without the command's own words. Options may stand before, between or
// after positionals; "--" ends them. An unknown option is an error that names the nearest known.
std::expected<Arguments, UsageError> parse_arguments(const CommandSpec& spec,
                                                     const std::vector<std::string>& args);

// The candidate that `word` was probably meant to be; empty where none is near.
std::string nearest(std::string_view word, const std::vector<std::string>& candidates);

// A decimal number between the two, both included. `name` is how the message calls it: "--limit".
std::expected<std::uint64_t, UsageError> parse_number(std::string_view name, std::string_view text,
                                                      std::uint64_t minimum, std::uint64_t maximum);

// "a, b" gives {"a", "b"}: blanks around an item and empty items are left out.
std::vector<std::string> split_list(std::string_view text);

// The environment, handed in so that tests have one of their own. A variable that is set to nothing
// counts as not set.
struct Environment {
  std::function<std::optional<std::string>(const std::string& name)> lookup;

  std::optional<std::string> get(const std::string& name) const;
};

// true/1/yes/on and false/0/no/off, whatever the case.
std::expected<bool, UsageError> parse_boolean(std::string_view name, std::string_view text);

}  // namespace cli
