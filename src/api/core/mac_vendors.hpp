// Finds the vendor of a MAC address in the IEEE's registries. The server reads their files at its
// start, and nothing that is stored or decided depends on them. This code does no I/O.
#pragma once

#include <array>
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/addresses/mac.hpp"

namespace api {

inline constexpr auto mac_vendor_files =
    std::to_array<std::string_view>({"oui.csv", "mam.csv", "oui36.csv", "iab.csv"});
// The largest of these files had 3 MB in 2022.
inline constexpr std::size_t mac_vendor_file_bytes_max = 32 << 20;

class MacVendors {
 public:
  // Adds the assignments of one file. If the file is damaged, the error names the first bad line,
  // and the other lines still count.
  std::expected<void, std::string> add(std::string_view csv);

  bool empty() const { return entries_.empty(); }
  // Returns the owner of the longest matching prefix, or an empty string.
  std::string_view find(ipam::MacNumber mac) const;

 private:
  struct Entry {
    std::uint64_t key = 0;  // The digits of the prefix follow a digit 1, which marks their number.
    std::uint32_t name_begin = 0;
    std::uint32_t name_size = 0;
  };

  std::vector<Entry> entries_;  // They are sorted by key.
  std::string names_;
};

// Returns whether the address was chosen locally, as by phones and hypervisors.
constexpr bool is_local_mac(ipam::MacNumber mac) { return ((mac >> 41U) & 1U) != 0; }

}  // namespace api
