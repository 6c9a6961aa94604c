// Writes hosts as an Ansible inventory, with a group for each site, tenant, role, tag and choice.
// This code does no I/O.
//
// The output uses Ansible's INI format, because only that format lets a group appear several times,
// which streaming requires. Ansible evaluates every string in it as a template, and an escaped one
// can be evaluated twice. A variable that could be a template therefore goes into a comment at the
// end of its host's line, from which examples/ansible/inventory.py reads it.
#pragma once

#include <array>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "transfer/rows/row.hpp"

namespace transfer {

// Returns a name such as "site_new_york", which Ansible accepts for a group.
std::string ansible_group(std::string_view kind, std::string_view name);

class AnsibleWriter {
 public:
  // REQUIRES: no host has been written.
  void add_field(const ipam::CustomField& field);
  void begin(std::string& out) const;
  // Ignores the allocation unless it is a single address with a hostname.
  void write(std::string& out, const ipam::Network& network, const ipam::Allocation& allocation);
  // Ends with a warning in a comment if a hostname has several sites or tenants.
  void end(std::string& out);

 private:
  struct HostField {
    ipam::CustomField definition;
    std::string name;  // It is unique and valid in a variable's name, such as "field_cost_center".
  };

  struct KnownHost {
    std::array<std::size_t, 2> group_hashes = {};  // of its first site and tenant, or 0
    bool has_ipv4 = false;                         // Its ansible_host is an IPv4 address.
    bool is_ambiguous = false;
  };

  void add(std::string_view kind, std::string_view name, std::string_view host);
  void compare_label(std::string_view key, std::string_view value, std::string_view host,
                     KnownHost& known);
  void write_sections(std::string& out);

  std::vector<HostField> fields_;
  // The lines of the sections that are not written yet. The section "all" sorts first.
  std::map<std::string, std::string> sections_;
  std::size_t pending_bytes_ = 0;
  std::unordered_map<std::size_t, KnownHost> hosts_;  // The key is the hash of the hostname.
  std::size_t ambiguous_count_ = 0;
  std::string ambiguous_examples_;
};

}  // namespace transfer
