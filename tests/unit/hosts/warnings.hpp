// Finds the addresses that the warnings of a response name, as a person would read them.
#pragma once

#include <boost/json/value.hpp>
#include <set>
#include <utility>

#include "http/message.hpp"
#include "ipam/model/address.hpp"

namespace hosts {

class Warnings {
 public:
  Warnings() = default;
  Warnings(const http::Response& response, const boost::json::value& body);

  // Returns true if a warning has the address, or a range such as 10.0.0.1-10.0.0.9 that contains
  // it. The CIDR of a network does not name its addresses.
  bool names(const ipam::Address& address) const { return has(ranges_, address); }
  // Returns true if a warning has a command that ends the address's time as a vacated one.
  bool says_how_to_forget(const ipam::Address& address) const { return has(vacated_, address); }

  friend bool operator==(const Warnings&, const Warnings&) = default;

 private:
  using Ranges = std::set<std::pair<ipam::Address, ipam::Address>>;

  static bool has(const Ranges& ranges, const ipam::Address& address);
  void read(std::string_view text, bool is_excuse);

  Ranges ranges_;
  Ranges vacated_;
};

}  // namespace hosts
