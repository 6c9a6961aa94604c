// Decides which DNS record a host has in a zone. The zone export and `ipam dns sync` share these
// rules. Names are in lower case and have no final dot. This code does no I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/address.hpp"

namespace transfer {

struct ZoneRecord {
  std::string name;
  std::string value;
  std::string_view defect = {};  // The reason why the host must be left out of the zone, or empty.
};

// Appends `domain`, which may be empty, to a hostname that has no dot.
std::string qualified_name(std::string_view hostname, std::string_view domain);

// Returns whether `hostname` is the name that the CNI plugin gave to a pod. `pod` is the value of
// the allocation's metadata key "pod".
bool is_pod_name(std::string_view hostname, std::string_view owner, std::string_view pod);

// Returns POD.NAMESPACE.DOMAIN, or nullopt if a part is missing. The namespace and domain are
// appended even if the pod's name contains a dot. Otherwise anyone who can start a pod could claim
// any DNS name.
std::optional<std::string> qualified_pod_name(std::string_view pod, std::string_view pod_namespace,
                                              std::string_view domain);

// Returns the distinct, fully qualified names in `aliases`, which is the value of the metadata key
// dns.aliases. An alias without a dot gets the host's domain, so "www" for "web.example.com"
// becomes "www.example.com". If `host` equals `domain`, the whole of `host` is appended.
std::vector<std::string> qualified_aliases(std::string_view aliases, std::string_view host,
                                           std::string_view domain);

// Returns whether `name` is `zone` or lies below it.
bool is_in_zone(std::string_view name, std::string_view zone);

// Returns the address record or PTR record of a host, or nothing if the host belongs to another
// zone. REQUIRES: `reverse` is reverse_prefix(zone), and `host` comes from qualified_name().
std::optional<ZoneRecord> zone_record(std::string_view zone,
                                      const std::optional<ipam::Prefix>& reverse,
                                      const ipam::Address& address, std::string_view host);

// Returns the CNAME record of an alias in a forward zone, or nothing if it belongs to another zone.
std::optional<ZoneRecord> alias_record(std::string_view zone, std::string_view alias,
                                       std::string_view host);

// Returns the IP address that the name of a PTR record stands for, or nullopt for any other name.
std::optional<ipam::Address> pointer_address(std::string_view owner);

}  // namespace transfer
