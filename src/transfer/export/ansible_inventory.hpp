// Writes hosts as an Ansible inventory, with a group for each site, tenant, role and tag. This code
// does no I/O.
//
// The format is INI, because only there may a group appear several times. The file can therefore be
// streamed. It contains no free text, because Ansible would evaluate a variable as a template.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>

#include "transfer/rows/row.hpp"

namespace transfer {

// Returns a name such as "site_new_york", which Ansible accepts for a group.
std::string ansible_group(std::string_view kind, std::string_view name);

class AnsibleWriter {
 public:
  void begin(std::string& out) const;
  // Writes an allocation of one address that has a hostname, and ignores all other objects. The
  // row's metadata must include what the allocation inherits from its network.
  void write(std::string& out, const Object& object);
  void end(std::string& out);

 private:
  void add(std::string_view kind, std::string_view name, std::string_view host);

  // The lines of the sections that are not written yet. The section "all" sorts first.
  std::map<std::string, std::string> sections_;
  std::size_t pending_bytes_ = 0;
  // Maps the hash of each hostname to whether its ansible_host is an IPv4 address.
  std::unordered_map<std::size_t, bool> has_ipv4_;
};

}  // namespace transfer
