// Decides which names a host has in DNS, and which host gets a name that several want. The zone
// export and `ipam dns sync` share these rules. This code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ipam/model/address.hpp"
#include "transfer/export/zone_record.hpp"

namespace transfer::dns {

// Holds the metadata dns.domain, dns.sync and dns.shared of one object. If a value is empty, the
// value of the enclosing network applies.
struct Settings {
  std::string domain = {};
  std::string sync = {};
  std::string shared = {};

  // `metadata` maps a key to its value, or to an empty string.
  static Settings read(const auto& metadata) {
    return {std::string(metadata("dns.domain")), std::string(metadata("dns.sync")),
            std::string(metadata("dns.shared"))};
  }
  void inherit(const Settings& outer);
  friend bool operator==(const Settings&, const Settings&) = default;
};

struct Allocation {
  std::uint64_t id = 0;
  std::uint64_t network = 0;
  ipam::Address address = {};
  std::string hostname = {};  // Empty if the allocation was released or has expired.
  bool is_lease = false;
  Settings settings = {};
  std::string aliases = {};  // The value of the metadata key dns.aliases.
  // The Kubernetes namespace if the allocation belongs to a pod, and otherwise nullopt. The string
  // can be empty.
  std::optional<std::string> pod_namespace = {};
  bool is_unnamed = false;  // True if the allocation is active and has no hostname.

  // REQUIRES: `hostname` is set. `metadata` is as for Settings::read().
  void read_metadata(std::string_view owner, const auto& metadata) {
    settings = Settings::read(metadata);
    aliases = metadata("dns.aliases");
    if (is_pod_name(hostname, owner, metadata("pod"))) pod_namespace = metadata("namespace");
  }
};

// Says whether a host is published in DNS. With `keep` and `unknown_word`, the host's records are
// neither added nor deleted. `unknown_word` means that the metadata dns.sync has an invalid value.
enum class Publication : std::uint8_t { on, off, keep, unknown_word, incomplete_pod };

// Interprets the value of the metadata key dns.sync. An unrecognized value returns
// Publication::unknown_word, so that a typo neither publishes a host nor deletes its records.
Publication publication_of(std::string_view sync);

// A host is an active allocation that has a hostname.
struct Host {
  ipam::Address address = {};
  // The hostname, with the domain if one is known. It has not been validated.
  std::string name = {};
  std::vector<std::string> aliases = {};
  std::string own_domain = {};  // The dns.domain that applies to the host, if there is one.
  std::uint64_t allocation = 0;
  std::uint64_t network = 0;
  ipam::Prefix prefix = {};  // The prefix of the host's network.
  Publication publication = Publication::on;
  bool is_lease = false;
  bool is_shared = false;

  bool is_published() const { return publication == Publication::on; }
  friend bool operator==(const Host&, const Host&) = default;
};

// `settings` are those of the allocation together with the inherited ones.
Host host_of(const Allocation& allocation, const ipam::Prefix& network, const Settings& settings,
             std::string_view default_domain);

// Returns a nonzero hash that stands for a name. It is cryptographic, so that nobody can choose a
// hostname that collides with another team's.
std::uint64_t hash_of_name(std::string_view name);

// A host's request for one name, which is its hostname or an alias.
struct NameClaim {
  std::uint64_t allocation = 0;
  std::uint64_t network = 0;
  // The hash of the host's dns.domain if the name lies outside that domain, and otherwise 0.
  std::uint64_t left_domain = 0;
  ipam::Family family = ipam::Family::ipv4;
  bool is_shared = false;

  bool is_outside_domain() const { return left_domain != 0; }
  // The claim with the lowest rank gets an unused name. Age is not enough, because a team can
  // rename an old allocation.
  std::pair<bool, std::uint64_t> rank() const { return {is_outside_domain(), allocation}; }
};

NameClaim claim_of(const Host& host, std::string_view name);
// Returns whether the address record of `holder` prevents that of `other` at the same name.
bool excludes(const NameClaim& holder, const NameClaim& other);
// Returns whether an unused name becomes an alias. Each argument has the lowest rank of its kind.
bool alias_wins(const NameClaim& alias, const NameClaim& hostname);

}  // namespace transfer::dns
