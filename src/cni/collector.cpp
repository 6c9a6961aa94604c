#include "cni/collector.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "base/try.hpp"
#include "cni/attachment.hpp"
#include "cni/machine.hpp"
#include "cni/namespaces.hpp"

namespace cni {
namespace {

// One version of a network's configuration, from a file or from cache entries.
struct Setup {
  PluginSection original;
  Config config;
  bool is_in_file = false;
};
// A list of setups that share the same network name, node, servers and credentials. The setups from
// configuration files come before those from cache entries.
using Group = std::vector<const Setup*>;

bool has_same_owners(const Config& a, const Config& b) {
  return a.name == b.name && a.node == b.node;
}

bool has_same_access(const Setup& a, const Setup& b) {
  return has_same_owners(a.config, b.config) &&
         std::ranges::all_of(
             std::array{"server", "token_file", "ca_cert", "client_cert", "client_key"},
             [&](const char* key) {
               return member(a.original.section, key) == member(b.original.section, key);
             });
}

// A cached attachment whose container is running or may still be running.
struct Container {
  std::filesystem::path file;
  CachedAttachment cached;
  const Setup* setup = nullptr;
  Liveness liveness = Liveness::unknown;
};

// What the runtimes' caches record about the container of one allocation owner.
struct Use {
  Liveness liveness = Liveness::gone;
  // The TTL in the configuration that the container's ADD used.
  std::optional<std::uint64_t> ttl_seconds;
};

struct Findings {
  // True if at least one cache entry certainly belongs to this CNI network.
  bool has_entry = false;
  std::map<std::string, Use> uses;
  std::vector<Container> containers;  // The containers whose addresses must be allocated in ipam.
  // The number of cache entries that have no allocation in ipam and whose container may be gone.
  std::size_t doubtful_count = 0;
};

CacheEntry read_entry(const std::filesystem::path& file) {
  const auto text = read_file(file);
  return {file.filename(), text ? parse_or_null(*text) : json::value()};
}

class Collector {
 public:
  explicit Collector(const CollectOptions& options) : options_(options) {}

  Result<CollectReport> run(const std::vector<PluginSection>& in_files) {
    TRY_VOID(find_setups(in_files));
    std::vector<std::pair<Group, Error>> failures;
    std::set<std::string> checked_prefixes;
    for (const Group& group : groups()) {
      if (const Done done = collect_group(group); done)
        checked_prefixes.insert(group.front()->config.owner_prefix());
      else
        failures.emplace_back(group, done.error());
    }
    // Report the groups that failed. A cached configuration may name servers or files that no
    // longer exist. Its failure is therefore ignored if another configuration found the addresses
    // of all its containers.
    for (const auto& [group, error] : failures) {
      const Setup& first = *group.front();
      if (first.is_in_file || !checked_prefixes.contains(first.config.owner_prefix()) ||
          !are_all_found(group))
        note_error(first.config.name, error);
    }
    return std::move(report_);
  }

 private:
  // ---- configurations ----

  // Collects the network configurations from the configuration files and from the caches. The
  // caches are needed for Multus, which keeps its configurations in Kubernetes and not in files on
  // the node.
  Done find_setups(const std::vector<PluginSection>& in_files) {
    std::vector<PluginSection> sections = in_files;
    const Done listed = for_each_entry([&](const std::filesystem::path&, const CacheEntry& entry) {
      if (const auto cached = attachment_of(entry)) namespaces_.learn_from(cached->netns);
      for (PluginSection& one : sections_of(entry))
        if (!std::ranges::contains(sections, one)) sections.push_back(std::move(one));
    });
    if (!listed) return std::unexpected(listed.error());
    for (std::size_t i = 0; i < sections.size(); ++i) {
      const bool is_in_file = i < in_files.size();
      const auto config = read_config(sections[i].network, with_options(sections[i]), hostname());
      const auto is_like = [&config](const Setup& one) {
        return has_same_owners(one.config, *config);
      };
      if (!is_in_file && options_.is_only_for_files &&
          (!config || std::ranges::none_of(setups_, is_like)))
        continue;
      if (config)
        setups_.push_back({sections[i], *config, is_in_file});
      else
        note_error(sections[i].network, config.error());
    }
    return {};
  }

  json::value with_options(const PluginSection& original) const {
    json::value section = original.section;
    for (const auto& field : options_.replaced_fields)
      section.as_object()[field.key()] = field.value();
    return section;
  }

  std::vector<Group> groups() const {
    std::vector<Group> all;
    for (const Setup& setup : setups_) {
      const auto same = std::ranges::find_if(
          all, [&setup](const Group& group) { return has_same_access(*group.front(), setup); });
      (same != all.end() ? *same : all.emplace_back()).push_back(&setup);
    }
    return all;
  }

  const Setup* setup_of(const CacheEntry& entry) const {
    for (const PluginSection& section : sections_of(entry))
      if (const auto found = std::ranges::find(setups_, section, &Setup::original);
          found != setups_.end())
        return &*found;
    return nullptr;
  }

  // ---- caches ----

  Done for_each_entry(
      const std::function<void(const std::filesystem::path&, const CacheEntry&)>& visit) const {
    for (const std::string& directory : options_.caches) {
      Done done =
          for_each_file(directory, options_.caches_may_be_missing,
                        [&](const std::filesystem::path& file) { visit(file, read_entry(file)); });
      if (!done) return done;
    }
    return {};
  }

  Result<Findings> read_caches(const Group& group, const std::vector<Allocation>& held) const {
    const Config& config = group.front()->config;
    Findings findings;
    for (const Allocation& allocation : held) findings.uses[allocation.owner] = {};
    // Records what a cache entry says about an owner. Returns whether the owner has an allocation.
    const auto note_use = [&findings](const std::string& owner, const Use& use) {
      const auto known = findings.uses.find(owner);
      if (known == findings.uses.end()) return false;
      known->second = {std::max(known->second.liveness, use.liveness),
                       std::max(known->second.ttl_seconds, use.ttl_seconds)};
      return true;
    };
    const Done listed = for_each_entry([&](const std::filesystem::path& file,
                                           const CacheEntry& entry) {
      const auto cached = attachment_of(entry);
      if (!cached) {
        for (const std::string& owner : possible_owners(config, entry.file_name))
          note_use(owner, {Liveness::unknown, config.ttl_seconds});
        return;
      }
      if (cached->network != config.name) return;
      findings.has_entry = true;
      const Liveness liveness = namespaces_.liveness_of(cached->netns);
      if (liveness == Liveness::gone) return;
      const Setup* const setup = setup_of(entry);
      const std::string owner = config.owner_of(cached->attachment);
      const bool is_holder =
          note_use(owner, {liveness, (setup != nullptr ? setup->config : config).ttl_seconds});
      const auto is_found = [&](const ipam::Address& one) { return was_found(owner, one); };
      if (!std::ranges::contains(group, setup) || std::ranges::all_of(cached->addresses, is_found))
        return;
      if (is_holder || liveness == Liveness::running ||
          ++findings.doubtful_count <= doubtful_entries_max)
        findings.containers.push_back({file, *cached, setup, liveness});
    });
    if (!listed) return std::unexpected(listed.error());
    return findings;
  }

  bool are_all_found(const Group& group) const {
    const auto findings = read_caches(group, {});
    return findings && findings->containers.empty();
  }

  // Reads the cache entry again, and returns whether the container still exists. This is needed
  // because a DEL releases the address before the runtime removes the entry and the namespace.
  bool is_still_there(const Container& container) const {
    const auto cached = attachment_of(read_entry(container.file));
    return cached && cached->addresses == container.cached.addresses &&
           namespaces_.liveness_of(cached->netns) != Liveness::gone;
  }

  // ---- one group ----

  // Collects the garbage of one group. Returns an error only if nothing could be checked. A failure
  // that concerns one address goes into the report.
  Done collect_group(const Group& group) {
    const Config& config = group.front()->config;
    TRY(auto token, options_.token ? Result<std::string>(*options_.token) : read_token(config));
    TRY(const auto connection, connect(config, gc_timeout));
    PlanClient client(*connection, std::move(token), options_.message);
    TRY(const auto held, client.allocations_with_prefix(config.owner_prefix()));
    // Read the caches after the allocations, so that the caches include every ADD that had finished
    // when the allocations were read.
    TRY(const auto findings, read_caches(group, held));
    if (!held.empty() && !findings.has_entry && !options_.is_forced)
      return std::unexpected(
          Error{Code::check_failed,
                fmt::format("no cache has an entry of this network, so no address of node {} was "
                            "released (it holds {})",
                            config.node, held.size()),
                "Check --cache-dir. If no container on this node uses the network, add --force."});
    // Leases are renewed before the networks are looked up, so that renewal works even if the
    // current configuration names a network that no longer exists.
    const std::vector<Allocation> unused = keep_used(*group.front(), held, findings, client);
    TRY(const auto networks, find_networks(group, !held.empty(), client));
    for (const Container& container : findings.containers)
      for (const ipam::Address& address : container.cached.addresses)
        check_address(container, address, networks, client);
    if (findings.doubtful_count > doubtful_entries_max)
      note_error(config.name, {Code::check_failed,
                               fmt::format("{} more cache entries have no address in ipam",
                                           findings.doubtful_count - doubtful_entries_max),
                               std::string(blind_advice)});
    for (const Allocation& allocation : unused)
      if (const Done done = release(config, allocation, networks, client); !done)
        note_error(config.name, done.error());
    return {};
  }

  // Renews the allocations that are in use, and returns those that no container uses.
  std::vector<Allocation> keep_used(const Setup& first, const std::vector<Allocation>& held,
                                    const Findings& findings, PlanClient& client) {
    std::vector<Allocation> unused;
    std::vector<ipam::Address> in_doubt;
    for (const Allocation& allocation : held) {
      const bool is_new = !was_found(allocation.owner, allocation.address);
      const Use& use = findings.uses.at(allocation.owner);
      const auto ttl_seconds =
          std::max(use.ttl_seconds, first.is_in_file ? first.config.ttl_seconds : std::nullopt);
      if (use.liveness == Liveness::gone) {
        if (is_new) unused.push_back(allocation);
      } else if (!options_.is_dry_run) {
        const Done done = keep(allocation, ttl_seconds, client);
        // Skip an allocation that has just been released or has just expired. Its address is
        // reclaimed later, like any other address that ipam has lost.
        if (!done && has_ended(done.error())) continue;
        if (!done) note_error(first.config.name, done.error());
      }
      if (is_new && use.liveness == Liveness::unknown) in_doubt.push_back(allocation.address);
      found_.emplace(allocation.owner, allocation.address);
    }
    if (!in_doubt.empty())
      note_warning(
          first.config.name,
          fmt::format("{}{} stayed allocated, because it is unknown whether the network "
                      "namespace in the cache entry still exists. {}",
                      ipam::to_string(in_doubt.front()),
                      in_doubt.size() > 1 ? fmt::format(" and {} more", in_doubt.size() - 1)
                                          : std::string(),
                      blind_advice));
    return unused;
  }

  Result<ConfiguredNetworks> find_networks(const Group& group, bool holds_any, PlanClient& client) {
    ConfiguredNetworks all;
    for (const Setup* const setup : group) {
      TRY(const auto own, look_up(setup->config.networks, client));
      all.found.append_range(own.found);
      all.missing.append_range(own.missing);
      if (!setup->is_in_file || own.missing.empty()) continue;
      const Error error{Code::invalid_configuration,
                        fmt::format("{} does not exist in ipam, or the token may not use its VRF",
                                    own.missing.front().name),
                        "New containers get no address until you correct ipam.networks."};
      // A missing network is only a warning if the node has allocations. Otherwise it is an error,
      // because the servers or the token may be wrong.
      if (holds_any)
        note_warning(setup->config.name, error.message + ". " + error.details);
      else
        note_error(setup->config.name, error);
    }
    return all;
  }

  Done release(const Config& config, const Allocation& allocation,
               const ConfiguredNetworks& networks, PlanClient& client) {
    TRY(const auto is_own, is_in_their_vrfs(networks, allocation, client));
    std::string_view action = options_.is_dry_run ? "would release" : "released";
    if (!is_own) {
      action = "other VRF";
      // Remove the allocation from `found_` so that a later group checks it again. That group's
      // configuration may name the allocation's VRF.
      found_.erase({allocation.owner, allocation.address});
    } else if (allocation.age_ms < options_.min_age_ms) {
      action = "too recent";
    } else if (!options_.is_dry_run) {
      // Release the allocation only if it has not changed since it was read. In the meantime, a
      // repeated ADD may have given the address to a container.
      TRY(const auto is_released, client.release_unchanged(allocation));
      if (!is_released) action = "too recent";
    }
    note_row(config, action, allocation.address, allocation.hostname, allocation.owner);
    return {};
  }

  // ---- lost addresses ----

  void check_address(const Container& container, const ipam::Address& address,
                     const ConfiguredNetworks& networks, PlanClient& client) {
    const Config& config = container.setup->config;
    const std::string owner = config.owner_of(container.cached.attachment);
    if (was_found(owner, address)) return;
    const auto is_own = is_from_plugin(config, container.cached.addresses.size(), address, client);
    if ((is_own && !*is_own) || !is_still_there(container)) return;
    const Done done = is_own ? reclaim(container, address, networks, client)
                             : Done(std::unexpected(is_own.error()));
    if (done || !is_still_there(container)) return;
    note_row(config, "lost", address, "", owner);
    if (Error error = done.error(); error.is_in_doubt) {
      error.message += fmt::format(". The change reclaims {} for the container {}",
                                   ipam::to_string(address), container.cached.attachment.container);
      note_error(config.name, std::move(error));
      return;
    }
    note_error(config.name,
               {done.error().code,
                fmt::format("the container {} has {}, but ipam has lost that allocation and it "
                            "was not reclaimed: {}",
                            container.cached.attachment.container, ipam::to_string(address),
                            done.error().message),
                container.liveness == Liveness::running
                    ? "Restart the container, so that it gets an address of its own."
                    : std::string(blind_advice)});
  }

  Done reclaim(const Container& container, const ipam::Address& address,
               const ConfiguredNetworks& networks, PlanClient& client) {
    TRY(const auto call, repeat_call(container));
    TRY(const auto network, network_for(call.config, address, networks, client));
    const std::string owner = call.config.owner_of(call.attachment);
    TRY(const auto other, client.holder_of(address, network.vrf));
    if (other) {
      // The container's ADD finished a moment ago, so the address is not lost.
      if (other->owner == owner) return {};
      return std::unexpected(
          Error{Code::address_unavailable,
                fmt::format("it now belongs to {} with the owner {:?}", other->id, other->owner)});
    }
    // Only running containers get their addresses back, because reclaiming the addresses of stale
    // cache entries could fill the network.
    if (container.liveness != Liveness::running)
      return std::unexpected(Error{Code::check_failed, "it is unknown whether the container runs"});
    TRY(auto request, allocation_request(call, network, address, client));
    if (options_.is_dry_run) {
      TRY_VOID(preview(std::move(request), client));
    } else {
      json::array requests;
      requests.emplace_back(std::move(request));
      TRY(const auto made, allocate(std::move(requests), client));
      if (!is_still_there(container)) {
        TRY_VOID(client.release_unchanged(made.front()));
        return {};
      }
    }
    found_.emplace(owner, address);
    note_row(call.config, options_.is_dry_run ? "would reclaim" : "reclaimed", address, call.pod,
             owner);
    return {};
  }

  // Reconstructs the container's ADD call from its cache entry, so that the new allocation gets the
  // same hostname and metadata as the lost allocation.
  Result<Call> repeat_call(const Container& container) const {
    const CachedAttachment& cached = container.cached;
    std::map<std::string, std::string> variables = {
        {"CNI_COMMAND", "ADD"},
        {"CNI_CONTAINERID", cached.attachment.container},
        {"CNI_IFNAME", cached.attachment.interface},
        {"CNI_NETNS", cached.netns.empty() ? "unknown" : cached.netns},
        {"CNI_ARGS", cached.arguments}};
    const cli::Environment environment{
        [&variables](const std::string& name) { return std::optional(variables[name]); }};
    json::object input;
    input["name"] = cached.network;
    input["ipam"] = with_options(container.setup->original);
    return read_call(environment, input, hostname());
  }

  // Finds the network in which to reclaim an address. It first searches the networks in the
  // container's own configuration, because the networks of other configurations may be in another
  // VRF. It falls back to those other networks only if exactly one of them fits, for example after
  // a network was resized.
  static Result<Network> network_for(const Config& config, const ipam::Address& address,
                                     const ConfiguredNetworks& all, PlanClient& client) {
    TRY(const auto own, look_up(config.networks, client));
    for (const Network& network : own.found)
      if (network.prefix.contains(address)) return network;
    std::map<std::string, Network> candidates;
    for (const Network& network : all.found)
      if (network.prefix.contains(address) && may_be_in_vrf_of(own.missing, network))
        candidates.emplace(network.id, network);
    if (candidates.size() == 1) return candidates.begin()->second;
    return std::unexpected(
        Error{Code::invalid_configuration, "no network of its configuration contains the address"});
  }

  // ---- the report ----

  bool was_found(const std::string& owner, const ipam::Address& address) const {
    return found_.contains({owner, address});
  }

  void note_row(const Config& config, std::string_view action, const ipam::Address& address,
                const std::string& name, const std::string& owner) {
    report_.rows.emplace_back(json::object{{"network", config.name},
                                           {"action", action},
                                           {"ip", ipam::to_string(address)},
                                           {"hostname", name},
                                           {"owner", owner}});
  }

  void note_warning(const std::string& network, const std::string& text) {
    report_.warnings.push_back(fmt::format("network {}: {}", network, text));
  }

  void note_error(const std::string& network, Error error) {
    error.message = error.is_in_doubt ? fmt::format("{} (network {})", error.message, network)
                                      : fmt::format("network {}: {}", network, error.message);
    // An error that repeats the previous error is dropped, because during an outage every address
    // fails in the same way.
    if (report_.errors.empty() || report_.errors.back().message != error.message)
      report_.errors.push_back(std::move(error));
  }

  static constexpr std::string_view blind_advice =
      "Run the command where it sees the host's /run/netns, or delete the cache entries of "
      "containers that no longer exist.";

  const CollectOptions& options_;
  Namespaces namespaces_;
  std::vector<Setup> setups_;
  // The pairs of owner and address that were found in ipam. The set is shared by all groups,
  // because several groups can use the same ipam cluster.
  std::set<std::pair<std::string, ipam::Address>> found_;
  CollectReport report_;
};

}  // namespace

Result<CollectReport> collect(const std::vector<PluginSection>& in_files,
                              const CollectOptions& options) {
  return Collector(options).run(in_files);
}

}  // namespace cni
