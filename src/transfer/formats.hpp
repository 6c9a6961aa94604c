// The formats that can be imported, and their detection. Each format is one row of the table in
// formats.cpp. This code does no I/O.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "transfer/rows/format_reader.hpp"

namespace transfer {

enum class Format : std::uint8_t {
  prefixes,
  csv,
  json,
  netbox,
  phpipam,
  markdown,
  xlsx,
  ods,
  xls,
  hosts,
  dnsmasq,
  dhcpd,
  kea,
  windows_dhcp,
  zone,
  aws,
  azure,
  gcp,
  pfsense,
  mikrotik,
  openwrt,
  neighbors,
  nmap,
  automatic,  // The format is detected from the beginning of the file.
};

struct FormatEntry {
  Format format;
  std::string_view name;  // the value of --format
  // Both functions take the first FormatReader::head_bytes of the file.
  Match (*match)(std::string_view head);
  std::unique_ptr<FormatReader> (*make)(std::string_view head);
  // If true, `match`, `make` and the reader get the file's raw bytes instead of decoded text.
  bool is_binary = false;
};

std::span<const FormatEntry> formats();

}  // namespace transfer
