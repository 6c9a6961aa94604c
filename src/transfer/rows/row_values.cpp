#include "transfer/rows/row_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/catalog/vlan.hpp"
#include "ipam/model/plan_limits.hpp"
#include "transfer/rows/values.hpp"

namespace transfer {

std::string_view beginning_within(std::string_view text, std::size_t bytes_max) {
  std::size_t size = std::min(text.size(), bytes_max);
  while (size > 0 && size < text.size() && (text[size] & 0xc0) == 0x80) --size;
  return text.substr(0, size);
}

void keep(ipam::Metadata& metadata, std::string_view key, std::string_view value,
          std::vector<std::string>& ignored) {
  if (key.empty() || value.empty()) return;
  if (metadata.size() >= ipam::metadata_entries_max || key.size() > ipam::metadata_key_bytes_max) {
    ignored.push_back(fmt::format("{}, for which metadata has no room", key));
    return;
  }
  if (value.size() > ipam::metadata_value_bytes_max)
    ignored.push_back(fmt::format("{} beyond {} bytes", key, ipam::metadata_value_bytes_max));
  metadata.emplace(key, beginning_within(value, ipam::metadata_value_bytes_max));
}

void keep_macs(ipam::Metadata& metadata, std::string_view text, std::vector<std::string>& ignored) {
  if (const auto only = ipam::parse_mac(read_mac(text).value_or(std::string(text))))
    return keep(metadata, ipam::mac_key, *only, ignored);
  std::string first, others;
  for (const std::string_view word : base::split_list(text, ",;/ \t\r\n")) {
    const std::optional<std::string> mac = read_mac(word);
    if (!mac) return keep(metadata, ipam::mac_key, text, ignored);
    if (first.empty()) first = *mac;
    if (*mac != first) extend_list(others, " ", *mac);
  }
  keep(metadata, ipam::mac_key, first.empty() ? text : first, ignored);
  keep(metadata, more_macs_key, others, ignored);
}

void set_names(AllocationRow& row, const std::string& hostname, std::string name,
               std::vector<std::string>& ignored) {
  row.name = std::move(name);
  if (auto valid = read_hostname(hostname))
    row.hostname = *std::move(valid);
  else if (row.name.empty() || row.name == hostname)
    row.name = hostname;
  else
    keep(row.metadata, "hostname", hostname, ignored);
  if (!row.hostname.empty() || row.name.empty()) return;
  if (auto valid = read_hostname(row.name)) {
    row.hostname = *std::move(valid);
    row.name.clear();
  }
}

std::string description_from(std::string_view text) {
  std::string line(beginning_within(text, ipam::description_bytes_max));
  std::ranges::replace_if(
      line, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
  return std::string(base::trim(line));
}

void extend_list(std::string& list, std::string_view separator, std::string_view item) {
  if (item.empty() || list.size() > ipam::description_bytes_max) return;
  if (!list.empty()) {
    const auto enclosed = [separator](std::string_view text) {
      return fmt::format("{0}{1}{0}", separator, text);
    };
    if (enclosed(list).contains(enclosed(item))) return;
    list += separator;
  }
  list += item;
}

}  // namespace transfer
