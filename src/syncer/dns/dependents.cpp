#include "syncer/dns/dependents.hpp"

#include <fmt/format.h>

#include <utility>

namespace syncer::dns {
namespace {

std::string record_line(std::string_view name, Type type, std::string_view value) {
  return fmt::format("{} {} {}", name, type_name(type), value);
}

const Host* named_host_at(const Plan& plan, const ipam::Address& address) {
  const Host* found = nullptr;
  plan.for_each_host_in({address, ipam::bits_of(address.family)},
                        [&found](const Host& host) { found = &host; });
  return found;
}

// `host` is null if the host has no hostname.
std::string unmanaged_name_reason(const Host* host) {
  if (host == nullptr) return "the name will not follow its host. Give the host this hostname";
  return fmt::format("the name will not follow its host {}. Change the record after a move",
                     host->name);
}

}  // namespace

void DeletedTargets::add(const Deletion& deletion) {
  const Record& record = deletion.record;
  generations_.front()[record.name] = record.name;
  // Another name for a leased address is usually a generic one, which outlives each holder.
  if (record.type <= Type::aaaa && !deletion.is_lease)
    generations_.front()[record.value] = record.name;
}

void DeletedTargets::begin_comparison() {
  generations_.back() = std::exchange(generations_.front(), {});
  pooled_.clear();
  has_source_failed_ = false;
}

bool DeletedTargets::is_in_pool(const Plan& plan, std::string_view address) {
  const auto [entry, is_new] = pooled_.try_emplace(std::string(address), false);
  if (is_new && !has_source_failed_) {
    const auto answer = source_.is_in_pool(plan.vrf(), address);
    has_source_failed_ = !answer;
    entry->second = answer && *answer;
  }
  return entry->second;
}

const std::string* DeletedTargets::name_of(std::string_view target) const {
  for (const auto& names : generations_)
    if (const auto found = names.find(target); found != names.end()) return &found->second;
  return nullptr;
}

std::vector<Row> Dependents::check(const Zone& zone, const ZoneOf& zone_of, const Plan& plan,
                                   DeletedTargets& deleted) {
  const std::map<std::string, Row> earlier = std::exchange(rows_, {});
  const std::set<std::string> earlier_names = std::exchange(unmanaged_names_, {});
  std::vector<Row> fresh;
  zone.for_each_foreign([&](std::string_view name, Type type, std::string_view value) {
    const std::string line = record_line(name, type, value);
    const auto known = earlier.find(line);
    const bool was_conflict = known != earlier.end() && known->second.action == "conflict";
    const std::string* const former = deleted.name_of(value);
    const bool is_conflict = was_conflict || (former != nullptr && *former != name);
    if (type <= Type::aaaa) {
      const auto address = ipam::parse_address(value);
      if (!address) return;
      const Host* const host = named_host_at(plan, *address);
      // A name in a pool is usually a generic one, which the address's next client gets.
      if (!is_conflict || host != nullptr || deleted.is_in_pool(plan, value)) {
        const bool has_managed_host = host != nullptr ? host->is_published() && !host->is_lease
                                                      : plan.has_unnamed_host_at(*address);
        if (has_managed_host && unmanaged_names_.insert(line).second &&
            !earlier_names.contains(line))
          fresh.push_back({"unknown",
                           {std::string(name), type, std::string(value)},
                           unmanaged_name_reason(host)});
        return;
      }
    } else {
      const std::optional<const Zone*> home = zone_of(value);
      if (!home) return;
      if (*home == nullptr) {
        if (known != earlier.end()) rows_.insert(*known);
        return;
      }
      if ((*home)->resolves(value) || (!is_conflict && (*home)->has_other_answer(value))) return;
    }
    const Row row{is_conflict ? "conflict" : "unknown",
                  {std::string(name), type, std::string(value)},
                  type <= Type::aaaa ? "its host has left this address. Change or delete the record"
                                     : "its target has no address. Change or delete the record"};
    if (rows_.emplace(line, row).second && (known == earlier.end() || is_conflict != was_conflict))
      fresh.push_back(row);
  });
  return fresh;
}

bool Dependents::is_unmanaged_name(const Record& record) const {
  return unmanaged_names_.contains(record_line(record.name, record.type, record.value));
}

void Dependents::add_to(ZoneStatus& status, std::size_t texts_max) const {
  for (const std::string_view action : {"conflict", "unknown"}) {
    for (const auto& [line, row] : rows_) {
      if (row.action != action) continue;
      if (action == "conflict") ++status.conflicts;
      if (status.held_back.size() < texts_max)
        status.held_back.push_back(fmt::format("{}: {}", line, row.reason));
    }
  }
}

}  // namespace syncer::dns
