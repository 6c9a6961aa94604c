// Cuts a list of subnets that ipam wrote into the text of each subnet. A step that changes one
// subnet edits that text, so that all others keep their bytes. This code does no I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/address.hpp"

namespace syncer::dhcp {

struct SubnetTexts {
  std::string head;  // Everything before the first subnet.
  std::vector<std::string> subnets;

  // REQUIRES: the text is an export or a result of merge_with_base().
  static SubnetTexts of(std::string_view text);
  std::string joined() const;
};

// These take one of the `subnets`. A value is JSON on one line.
std::optional<std::string_view> member_text(std::string_view subnet, std::string_view key);
std::optional<ipam::Prefix> prefix_of_text(std::string_view subnet);
void prepend_member(std::string& subnet, std::string_view key, std::string_view value);

// Both require a subnet of an export, whose options have a line each.
std::vector<std::string> option_entries_of(std::string_view subnet);
// REQUIRES: the subnet has options.
void replace_option_entries(std::string& subnet, const std::vector<std::string>& entries);

}  // namespace syncer::dhcp
