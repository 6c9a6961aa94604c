#include "syncer/dhcp/option_screen.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>

#include "base/text.hpp"
#include "client/json.hpp"
#include "syncer/dhcp/subnet_text.hpp"
#include "transfer/export/dhcp_options.hpp"

namespace syncer::dhcp {
namespace {

using transfer::dhcp::OptionValue;

// The export names its other options, so only the entry of a key dhcp.option.CODE begins like this.
constexpr std::string_view coded_entry_start = R"({"code": )";

struct CodedOption {
  std::uint16_t code = 0;
  OptionValue value = {};
};

CodedOption coded_option_of(const boost::json::value& entry) {
  const auto code = client::whole_number_of(client::member(entry, "code")).value_or(0);
  return {static_cast<std::uint16_t>(code),
          {.is_csv = client::member(entry, "csv-format") != boost::json::value(false),
           .data = std::string(string_at(entry, "data"))}};
}

// Maps a subnet and a code to the entry in the notation of the export.
using InstalledOptions = std::map<std::pair<ipam::Prefix, std::uint16_t>, std::string>;

InstalledOptions installed_options(std::string_view present) {
  InstalledOptions installed;
  const boost::json::array subnets = parse_kea_subnets(present).value_or(boost::json::array());
  for (const auto& [prefix, subnet] : subnets_by_prefix(subnets))
    for (const auto& entry : list_at(*subnet, "option-data"))
      if (is_coded_option(entry)) {
        const CodedOption option = coded_option_of(entry);
        installed[{prefix, option.code}] = option_entry(option.code, option.value);
      }
  return installed;
}

// The subnet lies in a range for documentation, and its ID is the highest that Kea allows.
std::string probe_with(std::span<const std::string> entries, const KeaFamily& family) {
  return fmt::format(R"([{{"id": 4294967294, "subnet": "{}", "option-data": [{}]}}])",
                     family.is_ipv6() ? "3fff:fff::/64" : "198.51.100.252/30",
                     fmt::join(entries, ",\n"));
}

// Returns the checker's last line without the positions in the temporary files.
std::string reason_of_refusal(std::string_view error) {
  std::string line(base::trim(error.substr(error.rfind('\n') + 1)));
  for (std::size_t at = 0; (at = line.find(" (/")) != std::string::npos;)
    line.erase(at, std::min(line.find(')', at), line.size()) + 1 - at);
  constexpr std::string_view start = "Error encountered: ";
  return line.starts_with(start) ? line.substr(start.size()) : line;
}

bool is_sent_empty(const CodedOption& option, const KeaSettings& settings) {
  const auto defines_it = [&option](const boost::json::value& definition) {
    return client::whole_number_of(client::member(definition, "code")) == option.code;
  };
  return !settings.family.is_ipv6() && option.code == transfer::dhcp::vendor_option_code &&
         !option.value.is_csv && !transfer::dhcp::has_suboptions(option.value.data) &&
         std::ranges::none_of(list_at(settings.configured, "option-def"), defines_it);
}

std::string name_of_option(std::uint16_t code, const std::vector<ipam::Prefix>& subnets) {
  return fmt::format("{}{} of {}{}", transfer::dhcp::option_key_prefix, code,
                     ipam::to_string(subnets.front()),
                     subnets.size() > 1 ? fmt::format(" and {} more", subnets.size() - 1) : "");
}

}  // namespace

ScreenedOptions OptionScreen::screen(const std::string& exported, std::string_view present,
                                     const KeaSettings& settings, const Check& check) {
  if (!exported.contains(coded_entry_start)) return {exported};
  SubnetTexts texts = SubnetTexts::of(exported);
  std::map<std::string, std::vector<ipam::Prefix>> users;
  for (const std::string& subnet : texts.subnets)
    for (const std::string& entry : option_entries_of(subnet))
      if (entry.starts_with(coded_entry_start))
        users[entry].push_back(prefix_of_text(subnet).value_or(ipam::Prefix()));
  if (std::exchange(configured_, settings.configured) != settings.configured) verdicts_.clear();
  std::erase_if(verdicts_, [&users](const auto& one) { return !users.contains(one.first); });

  std::vector<std::string> unknown;
  for (const auto& [entry, subnets] : users)
    if (!verdicts_.contains(entry)) unknown.push_back(entry);
  if (check && !unknown.empty()) judge(unknown, settings.family, check);

  ScreenedOptions screened{exported};
  std::map<std::string, std::uint16_t> refused;
  for (const auto& [entry, subnets] : users) {
    const CodedOption option = coded_option_of(client::parse_or_null(entry));
    const std::string name = name_of_option(option.code, subnets);
    if (const auto verdict = verdicts_.find(entry);
        verdict != verdicts_.end() && !verdict->second.empty()) {
      refused[entry] = option.code;
      const std::string advice =
          transfer::dhcp::notation_advice(settings.family.family, option.code);
      screened.warnings.push_back(
          fmt::format("Kea refuses {}, so any earlier value stays. Correct the key{}{}. Kea's "
                      "message: {}",
                      name, advice.empty() ? "" : ": ", advice, verdict->second));
    } else if (is_sent_empty(option, settings)) {
      screened.warnings.push_back(fmt::format("{}: {}", name, transfer::dhcp::suboption_advice));
    }
  }
  if (refused.empty()) return screened;

  InstalledOptions installed = installed_options(present);
  for (std::string& subnet : texts.subnets) {
    const ipam::Prefix prefix = prefix_of_text(subnet).value_or(ipam::Prefix());
    std::vector<std::string> entries = option_entries_of(subnet);
    if (entries.empty()) continue;
    for (std::string& entry : entries)
      if (refused.contains(entry)) entry = installed[{prefix, refused.at(entry)}];
    std::erase_if(entries,
                  [&refused](const auto& one) { return one.empty() || refused.contains(one); });
    replace_option_entries(subnet, entries);
  }
  screened.text = texts.joined();
  return screened;
}

// If even a probe without options fails, the installer reports what is wrong with the
// configuration.
void OptionScreen::judge(Entries entries, const KeaFamily& family, const Check& check) {
  const auto checked = check(probe_with(entries, family));
  if (checked || check(probe_with({}, family)))
    bisect(entries, checked.error_or(""), family, check);
}

// `error` is the result of the check of all these entries together.
void OptionScreen::bisect(Entries entries, const std::string& error, const KeaFamily& family,
                          const Check& check) {
  if (error.empty() || entries.size() == 1) {
    for (const std::string& entry : entries) verdicts_[entry] = reason_of_refusal(error);
    return;
  }
  const std::size_t half = entries.size() / 2;
  for (const Entries part : {entries.first(half), entries.subspan(half)})
    bisect(part, check(probe_with(part, family)).error_or(""), family, check);
}

}  // namespace syncer::dhcp
