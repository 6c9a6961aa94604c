#include "transfer/dhcp/kea_settings.hpp"

#include <cstdint>

#include "base/text.hpp"
#include "ipam/model/plan_limits.hpp"
#include "transfer/dhcp/syntax.hpp"
#include "transfer/export/kea_family.hpp"
#include "transfer/rows/values.hpp"

namespace transfer::dhcp {
namespace {

// Returns the addresses in option data such as "C0000201", "0xc0000201" or "c0:0:2:1".
std::vector<std::string> addresses_in_hex(std::string_view data, ipam::Family family) {
  const auto address_digits = static_cast<std::size_t>(ipam::bits_of(family) / 4);
  if (starts_with_any(data, {"0x", "0X"})) data.remove_prefix(2);
  std::string digits;
  for (const std::string_view group : base::split_list(data, ": "))
    digits += (group.size() % 2 == 0 ? "" : "0") + std::string(group);
  if (digits.size() % address_digits != 0 || !consists_of(digits, "0123456789abcdefABCDEF"))
    return {};
  std::vector<std::string> addresses;
  for (std::size_t at = 0; at < digits.size(); at += address_digits) {
    ipam::Address address{family};
    for (std::size_t digit = at; digit < at + address_digits; ++digit)
      address.value =
          address.value << 4U | *base::parse_integer<unsigned>(digits.substr(digit, 1), 16);
    addresses.push_back(ipam::to_string(address));
  }
  return addresses;
}

std::optional<std::string> kea_option_setting(const KeaNode& option, Setting setting,
                                              ipam::Family family) {
  const bool has_addresses = setting != Setting::domain;
  for (const KeaNode* const member : option.children)
    if (member->key == "client-classes" && !member->children.empty()) return std::nullopt;
  if (option.text_of("never-send") == "true") return std::nullopt;
  if (!has_addresses && option.text_of("csv-format") == "false") return std::nullopt;
  if (option.text_of("data").size() > 2 * ipam::metadata_value_bytes_max) return std::nullopt;
  std::string text;
  for (const std::string& value : kea_option_values(option, has_addresses, family))
    text += (text.empty() ? "" : " ") + value;
  if (text.empty() || text.size() > ipam::metadata_value_bytes_max) return std::nullopt;
  return parse_setting(setting, text, family);
}

}  // namespace

bool is_kea_option(const KeaNode& option, std::string_view name, std::string_view code,
                   ipam::Family family) {
  return is_one_of(option.text_of("space"), {"", kea_family(family).option_space}) &&
         (option.text_of("name") == name || option.text_of("code") == code);
}

std::vector<std::string> kea_option_values(const KeaNode& option, bool has_addresses,
                                           ipam::Family family) {
  const std::string data = option.text_of("data");
  std::vector<std::string> values;
  if (has_addresses && option.text_of("csv-format") == "false")
    values = addresses_in_hex(data, family);
  if (values.empty())
    for (const std::string_view value : base::split_list(data, ", ")) values.emplace_back(value);
  return values;
}

std::vector<KeaSetting> kea_settings_of(const KeaNode& owner, ipam::Family family) {
  std::vector<KeaSetting> found;
  for (const KeaNode* const member : owner.children) {
    for (const SettingKind& kind : setting_kinds) {
      const KeaName& kea = kind.in_kea(family);
      if (kea.option_code.empty()) {
        if (kea.name.empty() || member->key != kea.name) continue;
        found.push_back({&kind, member, parse_setting(kind.setting, member->text)});
      } else if (member->key == "option-data") {
        for (const KeaNode* const option : member->children)
          if (is_kea_option(*option, kea.name, kea.option_code, family))
            found.push_back({&kind, option, kea_option_setting(*option, kind.setting, family)});
      }
    }
  }
  return found;
}

}  // namespace transfer::dhcp
