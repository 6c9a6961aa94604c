#include "transfer/rows/row_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "ipam/model/plan_limits.hpp"
#include "transfer/rows/values.hpp"

namespace transfer {
namespace {

// Returns the longest beginning that has at most this size and does not end inside a character.
std::string_view beginning_within(std::string_view text, std::size_t bytes_max) {
  std::size_t size = std::min(text.size(), bytes_max);
  while (size > 0 && size < text.size() && (text[size] & 0xc0) == 0x80) --size;
  return text.substr(0, size);
}

}  // namespace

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

}  // namespace transfer
