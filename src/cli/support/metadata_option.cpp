#include "cli/support/metadata_option.hpp"

#include <fmt/format.h>

#include "cli/common/quoted_list.hpp"
#include "ipam/model/address.hpp"

namespace cli {
namespace {

constexpr std::string_view metadata_comma_advice =
    R"(If a value contains a comma, put the pair in double quotes: --metadata '"dns=a,b",rack=7')";

// Returns true if `item` is a further element of the list in `pair`. In an edit, a name after
// dns.aliases is a key to remove.
bool continues_list(std::string_view pair, std::string_view item, bool removes) {
  if (pair.starts_with("dhcp.option.") && pair.contains('=')) {
    const std::string_view value = pair.substr(pair.find('=') + 1);
    const bool is_open_text = value.starts_with('\'') && !value.substr(1).ends_with('\'');
    return is_open_text || (!item.contains('=') && !item.starts_with("dhcp."));
  }
  if (item.contains('=')) return false;
  if (pair.starts_with("dns.aliases=")) return !removes;
  return (pair.starts_with("dhcp.dns=") || pair.starts_with("dhcp.ntp=")) &&
         (!removes || ipam::parse_address(item));
}

// Splits the value of --metadata. Returns nullopt if a quoted pair is malformed.
std::optional<std::vector<std::string>> split_metadata(std::string_view text, bool removes) {
  auto items = split_quoted_list(text);
  if (!items) return std::nullopt;
  std::vector<std::string> pairs;
  for (std::string& pair : *items) {
    if (!pairs.empty() && continues_list(pairs.back(), pair, removes))
      pairs.back() += "," + pair;
    else
      pairs.push_back(std::move(pair));
  }
  return pairs;
}

std::vector<std::string> edited_metadata(const Arguments& arguments) {
  return split_metadata(arguments.get("metadata").value_or(""), true)
      .value_or(std::vector<std::string>());
}

}  // namespace

OptionSpec metadata_option(std::string_view purpose) {
  return {"metadata", 0, "KEY=VALUE,...", fmt::format("{}. {}", purpose, metadata_comma_advice)};
}

std::expected<boost::json::value, CommandError> read_metadata(const std::string& pairs,
                                                              bool removes) {
  if (removes && pairs.empty()) return boost::json::value(nullptr);
  const auto malformed = [](const std::string& text) {
    return usage(
        fmt::format("--metadata must be KEY=VALUE,..., not '{}'. {}", text, metadata_comma_advice));
  };
  const auto items = split_metadata(pairs, removes);
  if (!items) return std::unexpected(malformed(pairs));
  boost::json::object metadata;
  const auto is_address = [](const std::string& text) {
    return static_cast<bool>(ipam::parse_address(text.substr(0, text.find('/'))));
  };
  bool follows_address = false;
  for (const std::string& pair : *items) {
    const std::size_t equals = pair.find('=');
    const std::string key = pair.substr(0, equals);
    // In dns=10.0.0.53,10.0.0.54, the second address is not a key to remove.
    const bool may_remove = removes && !(follows_address && is_address(key));
    if (key.empty() || (equals == std::string::npos && !may_remove))
      return std::unexpected(malformed(pair));
    follows_address = equals != std::string::npos && is_address(pair.substr(equals + 1));
    if (equals == std::string::npos)
      metadata[key] = nullptr;
    else
      metadata[key] = pair.substr(equals + 1);
  }
  return boost::json::value(std::move(metadata));
}

void warn_of_cut_values(Context& context) {
  bool follows_value = false;
  for (const std::string& item : edited_metadata(context.arguments)) {
    if (item.contains('='))
      follows_value = true;
    else if (follows_value)
      context.client.warn(fmt::format("'{}' was read as a metadata key to remove. {}",
                                      printable(item), metadata_comma_advice));
  }
}

void warn_of_missing_keys(Context& context, const std::string& path) {
  std::vector<std::string> keys = edited_metadata(context.arguments);
  std::erase_if(keys, [](const std::string& item) { return item.contains('='); });
  if (keys.empty()) return;
  const auto body = context.client.get(path);
  if (!body) return;  // The edit reports the error.
  const boost::json::value object = client::parse_or_null(*body);
  for (const std::string& key : keys)
    if (client::member(client::member(object, "metadata"), key).is_null())
      context.client.warn(fmt::format("there was no metadata key '{}' to remove. {}",
                                      printable(key), metadata_comma_advice));
}

}  // namespace cli
