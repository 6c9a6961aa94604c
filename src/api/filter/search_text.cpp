#include "api/filter/search_text.hpp"

#include <algorithm>
#include <optional>

#include "base/text.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/text/invisible.hpp"

namespace api {
namespace {

// Extracts the host from a URL or from host:port. For example,
// "https://user@[2001:db8::1]:443/path" becomes "2001:db8::1".
std::string_view host_of_pasted(std::string_view text) {
  if (const std::size_t scheme = text.find("://"); scheme != std::string_view::npos) {
    text.remove_prefix(scheme + std::string_view("://").size());
    text = text.substr(0, text.find_first_of("/?#"));
    text.remove_prefix(text.find('@') + 1);
  }
  const std::size_t colon = text.rfind(':');
  const bool has_port = colon != std::string_view::npos && colon > 0 &&
                        (colon == text.find(':') || text[colon - 1] == ']') &&
                        text.find_first_not_of("0123456789", colon + 1) == std::string_view::npos;
  if (has_port) text = text.substr(0, colon);
  if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
  return !text.contains(':') ? text : text.substr(0, text.find('%'));
}

std::optional<std::string> pasted_address(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of("\"'`(<"), text.size()));
  text = host_of_pasted(text.substr(0, text.find_last_not_of("\"'`)>.,;") + 1));
  if (const auto network = transfer::read_network(text)) return ipam::to_string(*network);
  if (const auto host = transfer::read_interface(text)) return ipam::to_string(host->address);
  return std::nullopt;
}

}  // namespace

std::string normalized_search(std::string_view text) {
  const std::string visible = transfer::without_invisible(text);
  if (auto address = pasted_address(visible)) return *std::move(address);
  return std::string(visible.empty() ? text : base::trim(text));
}

}  // namespace api
