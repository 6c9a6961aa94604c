#include "transfer/export/dns_names.hpp"

#include <algorithm>
#include <cstring>

#include "base/ascii.hpp"
#include "base/sha256.hpp"
#include "base/switch_word.hpp"
#include "base/text.hpp"

namespace transfer::dns {

void Settings::inherit(const Settings& outer) {
  for (const auto setting : {&Settings::domain, &Settings::sync, &Settings::shared})
    if ((this->*setting).empty()) this->*setting = outer.*setting;
}

Publication publication_of(std::string_view sync) {
  if (sync.empty() || base::means_on(sync)) return Publication::on;
  if (base::means_off(sync)) return Publication::off;
  return base::equal_ignoring_case(base::trim(sync), "keep") ? Publication::keep
                                                             : Publication::unknown_word;
}

Host host_of(const Allocation& allocation, const ipam::Prefix& network, const Settings& settings,
             std::string_view default_domain) {
  const std::string_view domain = settings.domain.empty() ? default_domain : settings.domain;
  Host host{.address = allocation.address,
            .name = qualified_name(allocation.hostname, domain),
            .own_domain = qualified_name(settings.domain, ""),
            .allocation = allocation.id,
            .network = allocation.network,
            .prefix = network,
            .publication = publication_of(settings.sync),
            .is_lease = allocation.is_lease,
            .is_shared = !settings.shared.empty() && base::means_on(settings.shared)};
  if (allocation.pod_namespace) {
    auto name = qualified_pod_name(allocation.hostname, *allocation.pod_namespace, domain);
    if (name)
      host.name = *std::move(name);
    else if (host.is_published())
      host.publication = Publication::incomplete_pod;
  }
  host.aliases = qualified_aliases(allocation.aliases, host.name, domain);
  return host;
}

std::uint64_t hash_of_name(std::string_view name) {
  std::uint64_t hash = 0;
  std::memcpy(&hash, base::sha256(name).data(), sizeof hash);
  return std::max<std::uint64_t>(hash, 1);
}

NameClaim claim_of(const Host& host, std::string_view name) {
  const bool is_outside = !host.own_domain.empty() && !is_in_zone(name, host.own_domain);
  return {host.allocation, host.network, is_outside ? hash_of_name(host.own_domain) : 0,
          host.address.family, host.is_shared};
}

bool excludes(const NameClaim& holder, const NameClaim& other) {
  if (holder.network == other.network || (holder.is_shared && other.is_shared)) return false;
  // A dual-stack host is always in two networks, so only their domains tell it from two hosts.
  return holder.family == other.family ||
         (other.is_outside_domain() && other.left_domain != holder.left_domain);
}

bool alias_wins(const NameClaim& alias, const NameClaim& hostname) {
  return alias.network != hostname.network && alias.rank() < hostname.rank();
}

}  // namespace transfer::dns
