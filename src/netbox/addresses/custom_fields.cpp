#include "netbox/addresses/custom_fields.hpp"

#include <set>
#include <tuple>

#include "ipam/model/vlan.hpp"
#include "netbox/core/handlers.hpp"
#include "netbox/core/page.hpp"

namespace netbox {
namespace {

// netbox-operator does not start unless the first page has this field.
constexpr const char* restoration_field = "netboxOperatorRestorationHash";
// This bounds the memory of one request.
constexpr std::size_t custom_fields_max = 1000;

class CustomFieldList : public Walk {
 public:
  CustomFieldList(const api::Call& call, Page page)
      : caller_(call.caller), display_(call), page_(std::move(page)) {
    if (!call.id.empty()) wanted_id_ = id_of(call);
    for (const std::string& name : call.query.all("name")) {
      table_ = Table::none;
      if (!name.empty() && name.size() <= ipam::metadata_key_bytes_max) names_.insert(name);
    }
    if (table_ != Table::none) names_.insert(restoration_field);
  }

 private:
  enum class Table : std::uint8_t { networks, allocations, reservations, none };

  std::optional<http::Response> go_on(const ipam::PinnedView& plan) override {
    const auto visit = [&](const auto& object) {
      position_ = object.id.value();
      if (!may_visit()) return false;
      if (const ipam::Metadata& metadata = ipam::metadata_of(object);
          !metadata.empty() && is_visible(plan, object))
        add_names(metadata);
      return true;
    };
    while (table_ != Table::none) {
      if (table_ == Table::networks) plan.visit_networks(ipam::NetworkId(position_), visit);
      else if (table_ == Table::reservations)
        plan.visit_reservations(ipam::ReservationId(position_), visit);
      else plan.visit_allocations(ipam::AllocationId(position_), visit);
      if (is_spent()) return std::nullopt;
      table_ = static_cast<Table>(static_cast<int>(table_) + 1);
      position_ = 0;
    }
    return response();
  }

  bool is_visible(const ipam::PinnedView&, const ipam::Network& network) const {
    return caller_.may_see(network.vrf);
  }
  bool is_visible(const ipam::PinnedView& plan, const auto& held) const {
    return caller_.network(plan, held.network_id) != nullptr;
  }

  void add_names(const ipam::Metadata& metadata) {
    for (const auto& entry : metadata) {
      if (display_.is_strict() && !field_stored_under(entry.first).empty()) continue;
      if (names_.size() < custom_fields_max) names_.insert(entry.first);
    }
  }

  http::Response response() {
    // Paging with `start` needs the order of the ids.
    std::set<std::tuple<bool, std::uint64_t, std::string>> ordered;
    for (const std::string& name : names_)
      ordered.emplace(page_.start() || name != restoration_field, id_of_name(name), name);
    for (const auto& [is_later, id, name] : ordered) {
      if (id == wanted_id_) return answer(200, display_.custom_field(id, name));
      if (!wanted_id_ && page_.counts(id)) page_.add(display_.custom_field(id, name));
    }
    return wanted_id_ ? not_found("custom field", *wanted_id_) : page_.response();
  }

  const api::Caller caller_;
  const Display display_;
  Page page_;
  std::optional<std::uint64_t> wanted_id_;
  Table table_ = Table::networks;  // the table that is being scanned
  std::uint64_t position_ = 0;
  std::set<std::string> names_;
};

}  // namespace

json::object Display::custom_field(std::uint64_t id, const std::string& name) const {
  json::object object = head("extras/custom-fields", id, name);
  object["name"] = name;
  object["object_types"] = json::array{"ipam.ipaddress", "ipam.iprange", "ipam.prefix"};
  object["type"] = json::object{{"value", "text"}, {"label", "Text"}};
  object["data_type"] = "string";
  object["filter_logic"] = json::object{{"value", "exact"}, {"label", "Exact"}};
  object["required"] = false;
  for (const char* field : {"label", "description"}) object[field] = "";
  object["default"] = nullptr;
  add_times(object, 0, 0);  // A custom field has no definition that could be created or changed.
  return selected(std::move(object), "id,url,display,name,description");
}

api::Body list_custom_fields(const api::Call& call) {
  auto page = Page::read(call);
  if (!page) return api::Answer{page.error()};
  return api::ReadList{call.consistency, std::make_shared<CustomFieldList>(call, *std::move(page))};
}

api::Body get_custom_field(const api::Call& call) { return list_custom_fields(call); }

}  // namespace netbox
