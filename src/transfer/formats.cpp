#include "transfer/formats.hpp"

#include <array>

#include "transfer/table_reader.hpp"

namespace transfer {
namespace {

template <class Reader>
std::unique_ptr<FormatReader> make_default(std::string_view /*head*/) {
  return std::make_unique<Reader>();
}

Match match_table(std::string_view head) {
  return TableReader::is_table(head) ? Match::likely : Match::none;
}

const auto format_table = std::to_array<FormatEntry>({
    // Address plans of ipam and of other IPAM products.

    // Tables.
    {Format::csv, "csv", match_table, make_default<TableReader>},

    // Workbooks.

    // Hosts files and DHCP servers on Unix.

    // Other servers, clouds and routers.
});

}  // namespace

std::span<const FormatEntry> formats() { return format_table; }

}  // namespace transfer
