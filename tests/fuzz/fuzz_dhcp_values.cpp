// DHCP options, DUIDs and lists of vendors: an option stays one JSON string, and a DUID is stable.
#include <boost/json/parse.hpp>
#include <cstdint>
#include <string_view>

#include "api/core/mac_vendors.hpp"
#include "base/assert.hpp"
#include "ipam/model/addresses/duid.hpp"
#include "transfer/export/dhcp_options.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace dhcp = transfer::dhcp;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const dhcp::OptionSubnet subnet{*ipam::parse_prefix("10.0.0.0/8"),
                                  ipam::parse_address("10.0.0.1")};
  // These codes have one notation each.
  for (const std::uint16_t code : std::to_array<std::uint16_t>({43, 66, 119, 121, 150})) {
    const auto value = dhcp::parse_option(ipam::Family::ipv4, code, text, &subnet);
    if (!value) continue;
    const boost::json::value entry = boost::json::parse(dhcp::option_entry(code, *value));
    ASSERT(entry.as_object().size() == 3 && entry.at("data").as_string() == value->data);
    if (value->is_csv) continue;
    ASSERT(!value->data.empty() && value->data.size() % 2 == 0);
    ASSERT(value->data.find_first_not_of("0123456789ABCDEF") == std::string::npos);
    static_cast<void>(dhcp::has_suboptions(value->data));
  }
  if (const auto code = dhcp::parse_option_code(ipam::Family::ipv6, text))
    ASSERT(std::to_string(*code) == text);
  if (const auto duid = ipam::parse_duid(text)) {
    ASSERT(ipam::parse_duid(*duid) == duid);
    ASSERT(duid->ends_with(ipam::mac_in_duid(*duid)));
  }
  api::MacVendors vendors;
  const bool is_intact = vendors.add(text).has_value();
  ASSERT(is_intact || !text.empty());
  ASSERT(vendors.find(0x0011'2233'4455).size() <= text.size());
  return 0;
}
