#include "api/core/mac_vendors.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "api/core/text.hpp"
#include "base/text.hpp"
#include "transfer/syntax/csv_records.hpp"

namespace api {
namespace {

constexpr std::array<std::size_t, 3> vendor_prefix_digits = {9, 7, 6};
constexpr std::size_t vendor_name_bytes_max = 255;
// It owns the blocks that are divided further, so it says nothing about a device.
constexpr std::string_view registry_owner = "IEEE Registration Authority";

constexpr std::uint64_t vendor_key(std::uint64_t prefix, std::size_t digits) {
  return (std::uint64_t{1} << (4 * digits)) | prefix;
}

}  // namespace

std::expected<void, std::string> MacVendors::add(std::string_view csv) {
  transfer::CsvRecords records(',');
  std::uint64_t bad_line = 0;
  for (transfer::CsvRecord record; records.next(csv, record) || records.finish(record);) {
    if (record.is_empty() || record.cells.front().ends_with("Registry")) continue;
    record.cells.resize(3);
    const std::string& digits = record.cells[1];
    const std::string_view name = base::trim(record.cells[2]);
    const auto prefix = base::parse_integer<std::uint64_t>(digits, 16);
    if (!prefix || !std::ranges::contains(vendor_prefix_digits, digits.size()) ||
        !check_text("name", name, vendor_name_bytes_max)) {
      if (bad_line == 0) bad_line = record.line;
    } else if (!base::equal_ignoring_case(name, registry_owner)) {
      entries_.push_back({vendor_key(*prefix, digits.size()),
                          static_cast<std::uint32_t>(names_.size()),
                          static_cast<std::uint32_t>(name.size())});
      names_ += name;
    }
  }
  std::ranges::stable_sort(entries_, {}, &Entry::key);
  entries_.shrink_to_fit();
  names_.shrink_to_fit();
  if (bad_line == 0) return {};
  return std::unexpected(fmt::format("line {} has no prefix with a vendor", bad_line));
}

std::string_view MacVendors::find(ipam::MacNumber mac) const {
  constexpr std::size_t mac_digits = 12;
  for (const std::size_t digits : vendor_prefix_digits) {
    const std::uint64_t key = vendor_key(mac >> (4 * (mac_digits - digits)), digits);
    const auto found = std::ranges::lower_bound(entries_, key, {}, &Entry::key);
    if (found != entries_.end() && found->key == key)
      return std::string_view(names_).substr(found->name_begin, found->name_size);
  }
  return {};
}

}  // namespace api
