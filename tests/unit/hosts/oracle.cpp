#include "oracle.hpp"

#include <fmt/format.h>

#include "nat_oracle.hpp"

namespace hosts {
namespace {

std::string text_in(const json::object& object, const char* name) {
  const json::value* const value = object.if_contains(name);
  return value != nullptr && value->is_string() ? std::string(value->get_string()) : "";
}

// Checks that the address plan agrees with the response, because a host configures the address that
// the response gave it.
void check_told_allocation(const Step& step, ipam::AllocationId id, const std::string& address,
                           const std::optional<std::string>& expires_at) {
  const ipam::Allocation* const stored = lookup(step.after.allocations, id);
  const bool may_have_changed = step.intent.is_transaction;
  if (stored == nullptr && may_have_changed) return;
  if (stored == nullptr || ipam::to_string(stored->first) != address ||
      (expires_at && !may_have_changed && ipam::parse_rfc3339(*expires_at) != stored->expires_at))
    throw Violation("response differs from the address plan", ipam::to_string(id));
}

void check_told(const Step& step, const json::value& value) {
  if (const json::array* const array = value.if_array())
    for (const json::value& element : *array) check_told(step, element);
  const json::object* const object = value.if_object();
  if (object == nullptr) return;
  if (object->contains("fence") && text_in(*object, "status") == "allocated") {
    check_told_allocation(step, ipam::parse_allocation_id(text_in(*object, "id")).value(),
                          text_in(*object, "ip"), text_in(*object, "expires_at"));
  } else if (object->contains("dns_name")) {
    const std::string address = text_in(*object, "address");
    check_told_allocation(step, ipam::AllocationId(object->at("id").to_number<std::uint64_t>()),
                          address.substr(0, address.find('/')), std::nullopt);
  } else if (const json::value* const results = object->if_contains("results")) {
    check_told(step, *results);
  }
}

// The first log entry of a day deletes old observations of unallocated addresses, even if its
// command is refused.
bool have_only_aged(const Step& step) {
  auto expected = step.before.observations;
  std::erase_if(expected, [&step](const auto& entry) {
    if (step.after.observations.contains(entry.first)) return false;
    const Protection before = step.before.protection_of(entry.first);
    return before.holder == nullptr && !before.is_observed(step.now);
  });
  return expected == step.after.observations;
}

}  // namespace

void Oracle::check(const Step& step, bool has_succeeded) {
  scopes_.check(step, has_succeeded);
  if (!has_succeeded || step.intent.is_dry_run) {
    const auto running_vacated = [&step](const Plan& plan) {
      std::vector<ipam::VacatedRange> ranges = plan.vacated;
      std::erase_if(ranges, [&](const auto& one) { return one.last_day < ipam::day_of(step.now); });
      return ranges;
    };
    if (step.before != step.after || step.before.quarantines != step.after.quarantines ||
        !have_only_aged(step) || running_vacated(step.before) != running_vacated(step.after))
      throw Violation("change without a write", "the request was refused or was a dry run");
    return;
  }
  check_grants(step, addresses_);
  if (const auto& undone = step.intent.undoes) {
    if (*undone->before == *undone->after && step.before != step.after)
      throw Violation("undo of another write",
                      fmt::format("the write that returned revision {} had changed nothing",
                                  undone->revision.value()));
    for (const json::value& object : step.response.at("objects").as_array())
      if (const std::string former = text_in(object.as_object(), "former_id"); !former.empty())
        lineage_.add(text_in(object.as_object(), "id"), former);
  }
  check_told(step, step.response);
  addresses_.check(step, lineage_);
  check_vlans(step, lineage_);
  check_identities(step);
  if (checks_nat_) check_nat(step);
  if (compares_protections_) check_protections(step);
  if (checks_vacating_) check_vacating(step);
}

}  // namespace hosts
