#include "warnings.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>

namespace hosts {

Warnings::Warnings(const http::Response& response, const boost::json::value& body) {
  // A warning with a reason follows the header that gives it. No such warning excuses a loss.
  bool has_reason = false;
  for (const http::Header& header : response.headers) {
    if (header.name == "Warning") read(header.value, !has_reason);
    has_reason = header.name == "X-Ipam-Warning-Reason";
  }
  if (!body.is_object() || !body.get_object().contains("warnings")) return;
  for (const boost::json::value& warning : body.at("warnings").as_array()) {
    // The warning about a shared pool names all of its addresses, but excuses no loss.
    const std::string text = boost::json::serialize(warning);
    read(text, !text.contains("hosts without a MAC address"));
  }
}

bool Warnings::has(const Ranges& ranges, const ipam::Address& address) {
  return std::ranges::any_of(
      ranges, [&](const auto& range) { return range.first <= address && address <= range.second; });
}

void Warnings::read(std::string_view text, bool is_excuse) {
  const std::size_t command = text.find("forget --vacated ");
  if (command != text.npos) text.remove_prefix(command);
  if (command == text.npos && !is_excuse) return;
  Ranges& ranges = command != text.npos ? vacated_ : ranges_;
  while (!text.empty()) {
    std::string_view word = text.substr(0, text.find_first_of(" ,;\"\\()`"));
    text.remove_prefix(std::min(word.size() + 1, text.size()));
    if (word.ends_with('.')) word.remove_suffix(1);
    const std::size_t dash = word.find('-');
    const auto first = ipam::parse_address(word.substr(0, dash));
    const auto last = dash == word.npos ? first : ipam::parse_address(word.substr(dash + 1));
    if (first && last) ranges.emplace(*first, *last);
  }
}

}  // namespace hosts
