// Builds the addresses of the scanner's tests.
#pragma once

#include <string_view>

#include "ipam/model/address.hpp"

inline ipam::Address ip_of(std::string_view text) { return ipam::parse_address(text).value(); }
inline ipam::Address lan(unsigned offset) { return {ipam::Family::ipv4, 0x0a00'0000U + offset}; }
