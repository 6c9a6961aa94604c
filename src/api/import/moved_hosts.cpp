#include "api/import/moved_hosts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "api/import/doubled_hosts.hpp"
#include "api/import/import_rows.hpp"
#include "api/import/known_subnets.hpp"
#include "base/ascii.hpp"
#include "base/unicode.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/catalog/vlan.hpp"
#include "ipam/model/imports/row_hints.hpp"

namespace api {
namespace {

// The search blocks other requests. If it would have to read more hosts, it finds no correction.
constexpr std::size_t correction_hosts_read_max = 262'144;

// A hostname and a name count alike, because a reader chooses between them.
std::set<std::string> folded_names(const std::string& hostname, const std::string& name) {
  std::set<std::string> names;
  for (const std::string* const one : {&hostname, &name})
    if (!one->empty()) names.insert(base::fold_case(*one));
  return names;
}

// Compares a value that both may have. The site and the tenant may come from the network.
bool contradicts_host(const transfer::AllocationRow& row, const ipam::Network& target,
                      const ipam::Allocation& host, const ipam::Network& source) {
  const auto differ = [](std::string_view one, std::string_view other) {
    return !one.empty() && !other.empty() && !base::equal_ignoring_case(one, other);
  };
  const auto value = [](const ipam::Metadata& own, const ipam::Metadata& around,
                        std::string_view key) {
    const std::string* found = ipam::find_value(own, key);
    if (found == nullptr || found->empty()) found = ipam::find_value(around, key);
    return found != nullptr ? *found : std::string();
  };
  const ipam::AllocationExtras held = host.extras.value_or_default();
  const auto mac = [&value](const ipam::Metadata& own) {
    const std::string text = value(own, {}, ipam::mac_key);
    return ipam::parse_mac(text).value_or(text);
  };
  return differ(row.owner, held.owner) || differ(mac(row.metadata), mac(held.metadata)) ||
         differ(row.hostname, host.hostname) ||
         row.last.value - row.first.value != host.last.value - host.first.value ||
         std::ranges::any_of(std::array{ipam::site_key, ipam::tenant_key}, [&](auto key) {
           return differ(value(row.metadata, ipam::metadata_of(target), key),
                         value(held.metadata, ipam::metadata_of(source), key));
         });
}

// The hosts by the index of the row that corrects their address.
using Corrections = std::map<std::size_t, ipam::Allocation>;

// Give it all hosts of networks(), and then ask for the result.
class CorrectionSearch {
 public:
  CorrectionSearch(const ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller)
      : plan_(plan) {
    if (std::ranges::any_of(plan.rows, [](const auto& row) { return row.hints.is_in_batch; }))
      return;
    for (const transfer::Row& row : plan.rows)
      if (const auto* const network = std::get_if<transfer::NetworkRow>(&row.object))
        if (const ipam::Vrf* const vrf = state.vrf(import_vrf_of(network->vrf));
            vrf != nullptr && state.network(network->prefix, vrf->id) == nullptr)
          new_subnets_[{vrf->id, network->prefix.length}].insert(network->prefix.base);
    for (std::size_t index = 0; index < plan.rows.size(); ++index) {
      const auto* const row = std::get_if<transfer::AllocationRow>(&plan.rows[index].object);
      const ipam::Vrf* const vrf = row != nullptr ? state.vrf(import_vrf_of(row->vrf)) : nullptr;
      if (vrf == nullptr || !caller.may_see(vrf->id)) continue;
      for (const std::string& name : folded_names(row->hostname, row->name))
        ++names_[{vrf->id, row->first.family, name}].rows;
      const ipam::Network* const network = state.network_of(row->first, vrf->id);
      if (network == nullptr || is_in_new_subnet(row->first, *network)) continue;
      networks_.try_emplace(network->id, *network);
      free_rows_.emplace(std::pair(network->id, row->first), index);
    }
    if (!names_.empty()) return;
    networks_.clear();
    free_rows_.clear();
  }

  // The file lists a host in each of these.
  const std::map<ipam::NetworkId, ipam::Network>& networks() const { return networks_; }

  // Returns false if it need not see any host.
  bool has_free_row(const ipam::StateMachine& state) const {
    return std::ranges::any_of(free_rows_, [&](const auto& entry) {
      return !state.allocation_of(entry.first.second, state.network(entry.first.first)->vrf);
    });
  }

  void add(const ipam::Allocation& host) {
    const auto first = free_rows_.lower_bound({host.network_id, host.first});
    const auto end = free_rows_.upper_bound({host.network_id, host.last});
    const bool is_listed = first != end;
    free_rows_.erase(first, end);
    const ipam::VrfId vrf = networks_.at(host.network_id).vrf;
    for (const std::string& name :
         folded_names(host.hostname, host.extras ? host.extras->name : std::string()))
      if (const auto one = names_.find({vrf, host.first.family, name});
          one != names_.end() && ++one->second.hosts == 1 && !is_listed)
        one->second.unlisted = std::make_unique<ipam::Allocation>(host);
  }

  Corrections result() const {
    Corrections found;
    std::set<ipam::AllocationId> taken;
    for (const auto& [place, index] : free_rows_)
      if (const auto* const host = host_of(plan_.rows[index], networks_.at(place.first));
          host != nullptr && taken.insert(host->id).second)
        found.emplace(index, *host);
    return found;
  }

 private:
  struct Namesakes {
    std::size_t rows = 0;
    std::size_t hosts = 0;
    std::unique_ptr<ipam::Allocation> unlisted = {};  // the first host, unless it has its row
  };
  using Name = std::tuple<ipam::VrfId, ipam::Family, std::string>;

  // Such a row lists no host of the network that now contains its address.
  bool is_in_new_subnet(const ipam::Address& address, const ipam::Network& around) const {
    for (auto one = new_subnets_.upper_bound({around.vrf, around.prefix.length});
         one != new_subnets_.end() &&
         one->first <= std::pair(around.vrf, ipam::bits_of(address.family));
         ++one)
      if (one->second.contains(
              {address.family, address.value & ipam::Prefix{address, one->first.second}.mask()}))
        return true;
    return false;
  }

  // The hostname identifies a row that has one, because many hosts may share a display name.
  const ipam::Allocation* host_of(const transfer::Row& whole, const ipam::Network& target) const {
    const auto& row = std::get<transfer::AllocationRow>(whole.object);
    const std::string& name = row.hostname.empty() ? row.name : row.hostname;
    if (name.empty() || whole.hints.is_lease()) return nullptr;
    const Namesakes& found = names_.at({target.vrf, row.first.family, base::fold_case(name)});
    const ipam::Allocation* const host = found.unlisted.get();
    if (found.rows != 1 || found.hosts != 1 || host == nullptr) return nullptr;
    return contradicts_host(row, target, *host, networks_.at(host->network_id)) ? nullptr : host;
  }

  const ImportPlan& plan_;
  // The first addresses of the networks that the file adds, by VRF and prefix length.
  std::map<std::pair<ipam::VrfId, int>, std::set<ipam::Address>> new_subnets_;
  std::map<Name, Namesakes> names_;
  std::map<ipam::NetworkId, ipam::Network> networks_;
  std::multimap<std::pair<ipam::NetworkId, ipam::Address>, std::size_t> free_rows_;
};

Corrections find_corrections(const ImportPlan& plan, const ipam::StateMachine& state,
                             const Caller& caller) {
  if (state.allocation_count() == 0) return {};
  CorrectionSearch search(plan, state, caller);
  std::size_t count = 0;
  for (const auto& [id, network] : search.networks()) count += state.allocation_count_in(id);
  if (count == 0 || count > correction_hosts_read_max || !search.has_free_row(state)) return {};
  for (const auto& [id, network] : search.networks())
    state.visit_allocations_in(id, ipam::U128{0}, [&search](const ipam::Allocation& host) {
      search.add(host);
      return true;
    });
  return search.result();
}

// This replaces the general warning about a row that gives a host a second address.
void report_corrections(ImportedFile& file, const Corrections& corrections) {
  for (const auto& [index, host] : corrections) {
    file.doubled_hosts.erase(index);
    if (file.moves_hosts) continue;
    const transfer::Row& whole = file.plan.rows[index];
    const auto& row = std::get<transfer::AllocationRow>(whole.object);
    const std::string from = ipam::to_string(host.first);
    file.doubled_hosts[index] = {
        .position = whole.position,
        .text = fmt::format(
            "the {} of {} is already used by {}: if both are the same host, release "
            "the address that it has left, or import with --move-hosts instead",
            row.hostname.empty() ? fmt::format("name {:?}", row.name) : "hostname " + row.hostname,
            ipam::to_string(row.first), from),
        .source = whole.source,
        .earlier_host = transfer::EarlierHost{from, vrf_name_or_default(row.vrf), true}};
  }
}

void place_row_at(transfer::Row& row, const ipam::Allocation& host,
                  const ipam::StateMachine& state) {
  auto& object = std::get<transfer::AllocationRow>(row.object);
  object.last = {host.first.family, host.first.value + (object.last.value - object.first.value)};
  object.first = host.first;
  object.has_network = false;
  object.vrf = state.vrf(state.network(host.network_id)->vrf)->name;
}

ImportChange change_of_row(const transfer::Row& row, const ipam::RowTerms& terms,
                           ipam::OnConflict on_conflict, const ipam::StateMachine& state,
                           const Caller& caller) {
  ImportPlan alone;
  alone.rows.push_back(row);
  return changes_of(alone, state, caller, on_conflict, {terms}).front();
}

}  // namespace

void move_corrected_hosts(ImportedFile& file, const ipam::StateMachine& state, const Caller& caller,
                          ipam::Import& command) {
  const std::vector<transfer::Row>& rows = file.plan.rows;
  const Corrections corrected = find_corrections(file.plan, state, caller);
  report_corrections(file, corrected);
  if (!file.moves_hosts) return;
  for (const auto& [index, host] : corrected) {
    command.terms.resize(command.rows.size());
    command.terms[index].moved_host = host.id;
    if (!file.is_dry_run) continue;
    transfer::Row before = rows[index];
    place_row_at(before, host, state);
    ImportChange& change = file.changes[index];
    change.action = "update";
    change.fields.clear();
    if (file.on_conflict != ipam::OnConflict::skip)
      change.fields =
          change_of_row(before, command.terms[index], ipam::OnConflict::update, state, caller)
              .fields;
    change.fields.insert(
        change.fields.begin(),
        {"ip", ipam::to_string(host.first),
         ipam::to_string(std::get<transfer::AllocationRow>(rows[index].object).first)});
  }
}

Task<> recall_corrected_hosts(Steps& steps, ipam::Revision at, ImportedFile& file,
                              const ipam::StateMachine& networks, const Caller& caller) {
  CorrectionSearch search(file.plan, networks, caller);
  std::size_t count = 0;
  for (const auto& [id, network] : search.networks()) {
    const auto hosts = co_await read_hosts_at(steps, at, id, correction_hosts_read_max + 1 - count);
    count += hosts.size();
    if (count > correction_hosts_read_max) co_return;
    for (const auto& [first, host] : hosts) search.add(host);
  }
  report_corrections(file, search.result());
}

void follow_moved_hosts(ImportedFile& file, const ipam::StateMachine& state, const Caller& caller,
                        const std::map<std::size_t, ipam::AllocationId>& hosts,
                        ipam::Import& command) {
  for (const auto& [index, first] : hosts) {
    ipam::RowTerms& terms = command.terms[index];
    const std::optional<ipam::Allocation> host = state.allocation_of_host(first);
    const ipam::Network* const network = host ? caller.network(state, host->network_id) : nullptr;
    if (network == nullptr || !terms.stamp || terms.stamp->id == ipam::object_id_of(host->id))
      continue;
    auto& body = std::get<ipam::Allocate>(command.rows[index].body);
    ipam::AllocateOptions options = *body.options;
    const std::optional<ipam::Address> exported = std::exchange(options.ip, host->first);
    body.options.set(std::move(options));
    body.vrf = network->vrf;
    terms.network.reset();
    terms.moved_host = {};
    // The row now shows an earlier version of this allocation, so only its edited cells apply.
    terms.stamp->id = ipam::object_id_of(host->id);
    terms.stamp->created_at = host->allocated_at;

    transfer::Row& row = file.plan.rows[index];
    place_row_at(row, *host, state);
    file.doubled_hosts.erase(index);
    if (file.is_dry_run)
      file.changes[index] = change_of_row(row, terms, file.on_conflict, state, caller);
    if (exported && exported != host->first && !(terms.seen && terms.seen->empty()))
      file.warnings.push_back(
          {.position = row.position,
           .text =
               fmt::format("the host of {} has moved since the export, so the row stands for {}",
                           ipam::to_string(*exported), ipam::to_string(host->first)),
           .source = row.source});
  }
}

}  // namespace api
