#include "cli/support/allocation_options.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "api/core/text.hpp"
#include "ipam/model/attributes.hpp"

namespace cli {

namespace {

std::string option_name_of(const ipam::Attribute& attribute) {
  std::string name(attribute.name);
  std::replace(name.begin(), name.end(), '_', '-');
  return name;
}

}  // namespace

void put_host(Client& client, const std::string& text, boost::json::object& body) {
  const bool is_hostname = api::check_hostname("hostname", text).has_value();
  body["hostname"] = is_hostname ? text : "";
  if (is_hostname) return;
  body["name"] = text;
  client.warn(fmt::format("'{}' is not a valid hostname, so it is stored as the display name and "
                          "gets no DNS record. A hostname has no spaces, as in reception-phone",
                          text));
}

std::vector<OptionSpec> with_attribute_options(std::vector<OptionSpec> options,
                                               std::string_view prefix) {
  for (const ipam::Attribute& one : ipam::attributes)
    options.push_back({option_name_of(one), 0, "TEXT", fmt::format("{}{}", prefix, one.help)});
  options.push_back({"mac", 0, "MAC",
                     fmt::format("{}MAC address, in any common notation", prefix)});
  return options;
}

bool put_attributes(const Arguments& arguments, boost::json::object& body) {
  const std::size_t size_before = body.size();
  for (const ipam::Attribute& one : ipam::attributes)
    if (const auto text = arguments.get(option_name_of(one))) body[std::string(one.name)] = *text;
  if (const auto mac = arguments.get("mac")) body["mac"] = *mac;
  return body.size() > size_before;
}

CommandResult check_network_option(const Arguments& arguments) {
  if (arguments.get("network-id") == "")
    return std::unexpected(usage("--network-id must not be empty"));
  return {};
}

CommandResult check_numbers(const Arguments& arguments,
                            std::initializer_list<const char*> options) {
  for (const char* option : options) {
    const auto text = arguments.get(option);
    if (!text) continue;
    const auto number = std::string_view(option) == "ttl"
                            ? parse_number("--ttl (seconds)", *text, 1, number_max)
                            : parse_number(fmt::format("--{}", option), *text, 1, number_max);
    if (!number) return std::unexpected(usage(number.error()));
  }
  return {};
}

boost::json::array json_list(const std::string& items) {
  boost::json::array list;
  for (const std::string& item : split_list(items)) list.emplace_back(item);
  return list;
}

}  // namespace cli
