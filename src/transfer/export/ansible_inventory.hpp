// Writes hosts as an Ansible inventory, with a group for each site, tenant, role and tag. This code
// does no I/O.
//
// The output uses Ansible's INI format, because only that format lets a group appear several times,
// which streaming requires. The output has no free text such as descriptions, because Ansible
// evaluates variable values as templates.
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
  // Writes `object` if it is a single-address allocation with a hostname, and ignores all other
  // objects. The allocation's metadata must already include the values inherited from its network.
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
