// The readers for the files of Windows DHCP servers, name servers, clouds and routers. Each format
// has one source file with a `match` function and a reader, which formats.cpp registers. This code
// does no I/O.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "transfer/rows/format_reader.hpp"

namespace transfer {
class Inventory;
}

namespace transfer::devices {

// The maximum size of a file. Real configurations have a few MiB, or a few dozen MiB if a pfSense
// backup includes its graphs.
inline constexpr std::size_t file_bytes_max = 64 << 20;
// The maximum number of entries in a reader's internal tables. It also limits the records that
// $GENERATE creates in a zone file.
inline constexpr std::size_t entries_max = 300'000;

// Returns the VID in an interface name such as "eth0.10", or an empty string.
std::string vid_in_name(std::string_view device);

// A reader that buffers the whole file before parsing it. It is for formats whose sections can
// refer to each other in any order.
class WholeFileReader final : public FormatReader {
 public:
  using Read = void (*)(std::string_view text, Inventory& inventory);
  explicit WholeFileReader(Read read) : read_(read) {}

  void feed(std::string_view text, Findings& findings) override;
  void finish(Findings& findings) override;

 private:
  Read read_;
  std::string text_;
};

template <WholeFileReader::Read read>
std::unique_ptr<FormatReader> make_whole_file(std::string_view /*head*/) {
  return std::make_unique<WholeFileReader>(read);
}

Match match_windows_dhcp(std::string_view head);
void read_windows_dhcp(std::string_view text, Inventory& inventory);

Match match_zone(std::string_view head);
void read_zone(std::string_view text, Inventory& inventory);

Match match_neighbors(std::string_view head);
void read_neighbors(std::string_view text, Inventory& inventory);
Match match_nmap(std::string_view head);
void read_nmap(std::string_view text, Inventory& inventory);

// The files of pfSense, MikroTik and OpenWrt contain passwords and keys. Their readers therefore
// copy only known fields, and never quote the file in a message or in the list of ignored data.
Match match_pfsense(std::string_view head);
void read_pfsense(std::string_view text, Inventory& inventory);
Match match_mikrotik(std::string_view head);
void read_mikrotik(std::string_view text, Inventory& inventory);
Match match_openwrt(std::string_view head);
void read_openwrt(std::string_view text, Inventory& inventory);

Match match_aws(std::string_view head);
std::unique_ptr<FormatReader> make_aws(std::string_view head);
Match match_azure(std::string_view head);
std::unique_ptr<FormatReader> make_azure(std::string_view head);
Match match_gcp(std::string_view head);
std::unique_ptr<FormatReader> make_gcp(std::string_view head);

}  // namespace transfer::devices
