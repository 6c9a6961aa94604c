#include "api/history/object_changes.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <vector>

#include "ipam/model/catalog/named_vlan.hpp"
#include "ipam/model/records/kinds.hpp"

namespace api {
namespace {

// The fields of an object as JSON, under their names in the API. Empty fields are left out.
class FieldValues {
 public:
  explicit FieldValues(const std::optional<ipam::PlanObject>& object) {
    if (object) std::visit([this](const auto& one) { add_fields(one); }, *object);
  }

  const std::map<std::string, std::string>& all() const { return values_; }
  std::string_view json_of(const std::string& name) const {
    const auto it = values_.find(name);
    return it == values_.end() ? std::string_view("null") : std::string_view(it->second);
  }

 private:
  static std::string json_array(const std::vector<std::string>& texts) {
    std::string text;
    JsonWriter json(text);
    json.begin_array();
    for (const std::string& one : texts) json.text(one);
    json.end_array();
    return text;
  }
  void add(std::string_view name, std::string_view text) {
    if (text.empty()) return;
    const std::string array = json_array({std::string(text)});
    values_.emplace(name, array.substr(1, array.size() - 2));
  }
  void add_number(std::string_view name, std::uint32_t number) {
    if (number != 0) values_.emplace(name, std::to_string(number));
  }
  void add_flag(std::string_view name, bool is_set) {
    if (is_set) values_.emplace(name, "true");
  }
  void add_metadata(const ipam::Metadata& metadata) {
    for (const auto& [key, value] : metadata) {
      add("metadata." + key, value);
      values_.emplace("metadata." + key, "\"\"");
    }
  }
  void add_tags_and_metadata(const auto& object) {
    add_value("tags", object.tags);
    add_metadata(ipam::metadata_of(object));
  }

  template <class Value>
  void add_value(std::string_view name, const Value& value) {
    if constexpr (std::is_same_v<Value, std::string>) {
      add(name, value);
    } else if constexpr (std::is_same_v<Value, ipam::Tags>) {
      if (!value.empty()) values_.emplace(name, json_array(value));
    } else if constexpr (std::is_same_v<Value, ipam::Metadata>) {
      add_metadata(value);
    } else if constexpr (std::is_same_v<Value, bool>) {
      add_flag(name, value);
    } else if constexpr (std::is_integral_v<Value>) {
      add_number(name, value);
    } else {
      add(name, to_string(value));
    }
  }

  template <ipam::HasFieldTable Record>
  void add_fields(const Record& record) {
    ipam::RecordKind<Record>::for_each_field(
        [&](const auto& field) { this->add_value(field.name, record.*field.member); });
    if constexpr (requires { record.network_id; })
      add("network_id", ipam::to_string(record.network_id));
    if constexpr (ipam::CatalogRecord<Record>) add_flag("implicit", !ipam::is_permanent(record));
  }
  void add_fields(const ipam::Network& network) {
    const ipam::NetworkExtras extras = network.extras.value_or_default();
    add("cidr", to_string(network.prefix));
    add("vrf_id", ipam::to_string(network.vrf));
    add("description", network.description);
    add("status", to_string(extras.status));
    add("strategy", to_string(extras.strategy));
    if (extras.gateway) add("gateway", to_string(*extras.gateway));
    add_number("quarantine_seconds", network.quarantine_seconds);
    add_number("threshold_percent", extras.threshold_percent);
    add_flag("pool", extras.is_pool);
    add("comments", extras.comments);
    add_tags_and_metadata(network);
  }
  void add_fields(const ipam::Allocation& allocation) {
    constexpr std::array<std::string_view, 3> statuses = {"allocated", "released", "expired"};
    add("network_id", ipam::to_string(allocation.network_id));
    add("ip", to_string(allocation.first));
    if (allocation.last != allocation.first) add("end_ip", to_string(allocation.last));
    add("status", statuses.at(static_cast<std::size_t>(allocation.status) - 1));
    add("hostname", allocation.hostname);
    add("description", allocation.description);
    if (allocation.expires_at) add("expires_at", ipam::to_rfc3339(*allocation.expires_at));
    if (allocation.extras)
      for (const ipam::Attribute& one : ipam::attributes)
        add(one.name, (*allocation.extras).*one.member);
    add_tags_and_metadata(allocation);
  }

  std::map<std::string, std::string> values_;
};

}  // namespace

bool may_see_change(const Caller& caller, const ipam::ObjectChange& change) {
  if (!caller.is_limited()) return true;
  // An allocation that has ended counts as absent, because its network may have been deleted in the
  // same write.
  const bool exists_after = change.after && !ipam::has_ended(*change.after);
  if (!change.before && !exists_after) return false;
  return (!change.before || caller.may_see(change.vrf_before)) &&
         (!exists_after || caller.may_see(change.vrf_after));
}

bool has_both_versions(const ipam::AuditEntry& entry, const ipam::ObjectChange& change,
                       const ipam::ObjectChanges& answer) {
  if (entry.revision <= answer.oldest) return false;
  if (!entry.action.starts_with("reservation_")) return true;
  return entry.revision > answer.oldest_of_reservations ||
         (entry.action == "reservation_created" && change.after);
}

void add_default_vrf(ipam::ObjectChange& change) {
  const auto* const vrf = change.after ? std::get_if<ipam::Vrf>(&*change.after) : nullptr;
  if (change.before || vrf == nullptr || vrf->id != ipam::vrf_default) return;
  ipam::Vrf initial = *vrf;
  initial.description.clear();
  change.before = std::move(initial);
}

void write_changed_fields(JsonWriter& json, const ipam::ObjectChange& change) {
  const FieldValues before(change.before), after(change.after);
  std::map<std::string, std::string> names = before.all();
  names.insert(after.all().begin(), after.all().end());
  json.begin_array();
  for (const auto& entry : names) {
    const std::string& name = entry.first;
    if (before.json_of(name) == after.json_of(name)) continue;
    json.begin_object();
    json.text("field", name);
    json.key("old");
    json.raw(before.json_of(name));
    json.key("new");
    json.raw(after.json_of(name));
    json.end_object();
  }
  json.end_array();
}

}  // namespace api
