#include "app/settings/service_environment.hpp"

#include <fmt/format.h>

#include <boost/algorithm/string/replace.hpp>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "app/node_directory.hpp"
#include "app/start_advice.hpp"
#include "base/file.hpp"
#include "base/text.hpp"
#include "server/config/invitation.hpp"
#include "server/config/options.hpp"

namespace server {
namespace {

using UnitValues = std::map<std::string, std::string>;

// Joins continued lines. A missing file counts as empty.
std::string read_systemd_file(const std::filesystem::path& path) {
  const auto text = base::read_file(path, invitation_bytes_max);
  return text ? boost::replace_all_copy(*text, "\\\n", " ") + "\n" : "";
}

// Returns the unit followed by its drop-ins, with the precedence of systemd.unit(5).
std::string read_unit(const std::string& id) {
  std::map<std::string, std::filesystem::path> files;
  std::error_code ec;
  for (const std::string& instance : {id, std::string()}) {
    for (const char* const root : {"/etc", "/run", "/usr/local/lib", "/usr/lib", "/lib"}) {
      const auto unit = fmt::format("{}/systemd/system/{}.service", root,
                                    id == "0" ? "ipam" : "ipam-cluster@" + instance);
      if (std::filesystem::exists(unit, ec)) files.emplace("", unit);
      for (const auto& entry : std::filesystem::directory_iterator(unit + ".d", ec))
        if (entry.path().extension() == ".conf") files.emplace(entry.path().filename(), entry);
    }
  }
  std::string text;
  for (const auto& file : files) text += read_systemd_file(file.second);
  return boost::replace_all_copy(text, "%i", id);
}

// Returns the words of all lines that set `key`, without their quotes.
std::vector<std::string> unit_words(std::string_view unit, std::string_view key) {
  std::vector<std::string> words;
  for (std::string_view line : base::split_list(unit, "\r\n")) {
    if (base::trim(base::take_until(line, '=')) != key) continue;
    if (line.empty()) words.clear();
    words.emplace_back();
    char quote = 0;
    for (const char c : line) {
      if (quote == 0 && (c == '"' || c == '\''))
        quote = c;
      else if (c == quote)
        quote = 0;
      else if (quote == 0 && (c == ' ' || c == '\t'))
        words.emplace_back();
      else
        words.back() += c;
    }
  }
  std::erase(words, "");
  return words;
}

void add_unit_value(std::string_view pair, char separator, UnitValues& values) {
  const std::string name(base::trim(base::take_until(pair, separator)));
  values[name] = base::trim(pair, " \t\"'");
}

}  // namespace

cli::Environment service_environment(std::uint64_t node_id) {
  const std::string unit = read_unit(std::to_string(node_id));
  UnitValues variables;
  for (const std::string& word : unit_words(unit, "Environment"))
    add_unit_value(word, '=', variables);
  for (const std::string& path : unit_words(unit, "EnvironmentFile")) {
    const std::string text = read_systemd_file(path.substr(path.starts_with('-') ? 1 : 0));
    for (const std::string_view line : base::split_list(text, "\r\n"))
      add_unit_value(line, '=', variables);
  }
  UnitValues credentials;
  for (const std::string& word : unit_words(unit, "LoadCredential"))
    add_unit_value("%d/" + word, ':', credentials);
  for (auto& [name, value] : variables)
    if (value.starts_with("%d/")) value = credentials[value];
  // The unit's ExecStart= does the same.
  std::string& secret_file = variables["IPAM_CLUSTER_SECRET_FILE"];
  std::error_code ec;
  if (std::filesystem::exists(fmt::format("/var/lib/ipam-node{}/ca.key", node_id), ec) ||
      !std::filesystem::exists(secret_file, ec))
    secret_file.clear();
  return {[variables](const std::string& name) -> std::optional<std::string> {
    const auto found = variables.find(name);
    if (found == variables.end()) return std::nullopt;
    return found->second;
  }};
}

cli::Environment server_environment(const std::vector<std::string>& args,
                                    const cli::Environment& own, std::ostream& notes) {
  // The settings cannot be read first, because they may be incomplete without the unit's.
  const auto arguments = cli::parse_arguments(server_spec(), args);
  if (!arguments || !(arguments->has("explain-config") || arguments->has("check-directory")))
    return own;
  const auto file = named_config_file(*arguments, own);
  if (!file) return own;
  const auto config = read_cluster_config(*file);
  const std::uint64_t node_id = config ? config->node_id : 0;
  const auto unit = unit_of_directory(node_id, std::filesystem::path(*file).replace_filename("."));
  if (!unit) return own;
  notes << fmt::format("Note: the settings include the environment of {}.service\n", unit->name);
  return {[own, service = service_environment(node_id)](const std::string& name) {
    const auto value = own.get(name);
    return value ? value : service.get(name);
  }};
}

}  // namespace server
