#include "api/watch/watch_event.hpp"

#include <fmt/format.h>

#include <type_traits>
#include <variant>

#include "api/core/records/record_json.hpp"
#include "api/core/render.hpp"
#include "ipam/model/catalog/named_vlan.hpp"

namespace api {
namespace {

void begin(JsonWriter& json, std::string_view type) {
  json.begin_object();
  json.text("type", type);
}

// ---- one function a change that is shown ----

void write(JsonWriter& json, const ipam::NetworkPut& put) {
  begin(json, "network_put");
  json.key("network");
  write_network_record(json, put.network);
}

void write(JsonWriter& json, const ipam::NetworkDeleted& deleted) {
  begin(json, "network_deleted");
  json.id("id", deleted.id);
}

void write(JsonWriter& json, const ipam::VrfPut& put) {
  begin(json, "vrf_put");
  json.key("vrf");
  json.begin_object();
  json.id("id", put.vrf.id);
  json.text("name", put.vrf.name);
  json.text("description", put.vrf.description);
  json.count("revision", put.vrf.revision.value());
  json.end_object();
}

void write(JsonWriter& json, const ipam::VrfDeleted& deleted) {
  begin(json, "vrf_deleted");
  json.id("id", deleted.id);
}

void write(JsonWriter& json, const ipam::AllocationPut& put) {
  begin(json, "allocation_put");
  json.key("allocation");
  write_allocation(json, put.allocation);
}

void write(JsonWriter& json, const ipam::ReservationPut& put) {
  begin(json, "reservation_put");
  json.key("reservation");
  write_reservation(json, put.reservation);
}

void write(JsonWriter& json, const ipam::ReservationDeleted& deleted) {
  begin(json, "reservation_deleted");
  json.id("id", deleted.id);
  json.id("network_id", deleted.network_id);
}

template <class Record>
void write(JsonWriter& json, const ipam::RecordPut<Record>& put) {
  constexpr std::string_view name = ipam::RecordKind<Record>::name;
  begin(json, std::string(name) + "_put");
  json.key(name);
  write_record(json, put.record);
}

template <class Record>
void write(JsonWriter& json, const ipam::RecordDeleted<Record>& deleted) {
  begin(json, std::string(ipam::RecordKind<Record>::name) + "_deleted");
  json.id("id", deleted.id);
}

void write(JsonWriter& json, const ipam::ThresholdCrossed& crossed) {
  begin(json, "threshold");
  json.id("network_id", crossed.network_id);
  json.count("threshold_percent", crossed.threshold_percent);
  json.boolean("reached", crossed.is_reached);
}

void write(JsonWriter& json, const ipam::AuditAppended& appended) {
  begin(json, "audit");
  json.key("entry");
  write_audit_entry(json, appended.entry);
}

template <class T>
concept Shown = requires(JsonWriter& json, const T& change) { write(json, change); };

// ---- what is beside the size of an object itself ----

constexpr std::size_t map_node_bytes = 64;  // beside the two strings

// Of all fields() together, and what these have.
struct BytesBehind {
  std::size_t sum = 0;

  template <class T>
  void add(const T& value) {
    if constexpr (base::HasFields<T>)
      T::fields(value, [this](const auto&... field) { (this->add(field), ...); });
  }
  void add(const std::string& text) { sum += text.size(); }
  template <class T>
  void add(const std::vector<T>& values) {
    sum += values.size() * sizeof(T);
    for (const T& value : values) add(value);
  }
  void add(const ipam::Metadata& metadata) {
    for (const auto& [key, value] : metadata)
      sum += map_node_bytes + 2 * sizeof(std::string) + key.size() + value.size();
  }
  template <class T>
  void add(const base::Boxed<T>& value) {
    if (!value) return;
    sum += sizeof(T);
    add(*value);
  }
  template <class T>
  void add(const base::Since<T>& field) {
    add(field.value);
  }
};

}  // namespace

bool is_of_implicit_record(const ipam::Change& change) {
  const auto* const put = std::get_if<ipam::VlanPut>(&change);
  return put != nullptr ? !ipam::is_permanent(put->record) : ipam::is_implicit(change);
}

bool is_shown(const ipam::Change& change) {
  return std::visit([]<class T>(const T&) { return Shown<T>; }, change) &&
         !is_of_implicit_record(change);
}

std::string event_text(ipam::Revision revision, const std::vector<ipam::Change>& changes,
                       const std::vector<ipam::VrfId>& places, const Caller& caller) {
  std::string text = fmt::format("id: {}\ndata: ", revision.value());
  JsonWriter json(text);
  json.begin_object();
  json.count("revision", revision.value());
  json.key("changes");
  json.begin_array();
  const auto write_one = [&json]<class T>(const T& change) {
    if constexpr (Shown<T>) {
      write(json, change);
      json.end_object();
    }
  };
  for (std::size_t i = 0; i < changes.size(); ++i) {
    if (is_of_implicit_record(changes[i])) continue;
    if (sees_place(caller, places[i])) std::visit(write_one, changes[i]);
    else if (caller.may_see(vrf_left_by(changes[i])))
      write_one(ipam::NetworkDeleted{network_of(changes[i])});
  }
  json.end_array();
  json.end_object();
  text += "\n\n";
  return text;
}

std::size_t bytes_of(const ipam::Change& change) {
  BytesBehind behind;
  std::visit([&behind](const auto& one) { behind.add(one); }, change);
  return sizeof change + behind.sum;
}

}  // namespace api
