// Finds the earlier rows of a large file on which a row depends. A dry run creates nothing, so the
// dry run of a later batch must repeat them.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "ipam/model/address.hpp"

namespace cli {

class EarlierRows {
 public:
  // `vrf` is the VRF of the rows that name none.
  explicit EarlierRows(std::string vrf) : vrf_(std::move(vrf)) {}

  // Remembers a line of the spool. Adds its index to `batch`, with those of the earlier rows for
  // its VRF, for the networks around it, and for its first address.
  void add(std::size_t index, std::string_view json, std::set<std::size_t>& batch);
  // Returns the report of a batch's dry run without what earlier batches have reported. These are
  // its first `repeated_count` rows, and the objects that the server adds to each batch.
  std::string without_reported(const std::string& report, std::size_t repeated_count);

 private:
  struct OfVrf {
    std::optional<std::size_t> own;
    std::set<int> lengths;
    std::map<ipam::Prefix, std::size_t> networks;
    std::map<std::pair<std::string, ipam::Address>, std::size_t> addresses;  // by type of row
  };

  std::string vrf_;
  std::map<std::string, OfVrf> vrfs_;
  std::set<std::string> created_;  // the titles of the objects in earlier reports
};

}  // namespace cli
