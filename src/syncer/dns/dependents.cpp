#include "syncer/dns/dependents.hpp"

#include <fmt/format.h>

#include <utility>

namespace syncer::dns {
namespace {

bool has_host_at(const Plan& plan, std::string_view text) {
  bool is_found = false;
  if (const auto address = ipam::parse_address(text))
    plan.for_each_host_in({*address, ipam::bits_of(address->family)},
                          [&is_found](const Host&) { is_found = true; });
  return is_found;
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
}

const std::string* DeletedTargets::name_of(std::string_view target) const {
  for (const auto& names : generations_)
    if (const auto found = names.find(target); found != names.end()) return &found->second;
  return nullptr;
}

std::vector<Row> Dependents::check(const Zone& zone, const ZoneOf& zone_of, const Plan& plan,
                                   const DeletedTargets& deleted) {
  const std::map<std::string, Row> earlier = std::exchange(rows_, {});
  std::vector<Row> fresh;
  zone.for_each_foreign([&](std::string_view name, Type type, std::string_view value) {
    const std::string line = fmt::format("{} {} {}", name, type_name(type), value);
    const auto known = earlier.find(line);
    const bool was_conflict = known != earlier.end() && known->second.action == "conflict";
    const std::string* const former = deleted.name_of(value);
    const bool is_conflict = was_conflict || (former != nullptr && *former != name);
    if (type <= Type::aaaa) {
      if (!is_conflict || has_host_at(plan, value)) return;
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
