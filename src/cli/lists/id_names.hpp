// Replaces the IDs of networks and VRFs with CIDRs and names in output for a terminal, and finds
// the values that hosts inherit from those networks.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "cli/commands.hpp"
#include "cli/common/object_text.hpp"

namespace cli {

// It sends requests, so it must not be used while a response is still arriving. An ID stays as it
// is if its object cannot be read, for example because it was deleted.
class IdNames {
 public:
  explicit IdNames(Context& context, std::vector<std::string> inherited_keys = {})
      : context_(context), inherited_keys_(std::move(inherited_keys)) {}

  // Takes IDs that are separated by commas.
  std::string names_of(const std::string& ids);
  // Adds the network's values that the host's metadata lacks, each followed by `mark`.
  void add_inherited(boost::json::object& host, const std::string& mark = "");

 private:
  void look_up(const std::string& id);
  void remember(const boost::json::object& object);

  Context& context_;
  std::map<std::string, std::string> names_;
  std::vector<std::string> inherited_keys_;
  std::map<std::string, std::map<std::string, std::string>> inherited_;  // by network ID and key
  std::size_t lookups_ = 0;
  bool has_stopped_ = false;
};

// Returns no names for JSON output, which keeps the IDs.
base::Result<VrfNames, CommandError> read_vrf_names(Context& context);

}  // namespace cli
