#include "netbox/addresses/aggregates.hpp"

#include "ipam/model/imports/netbox_id.hpp"
#include "netbox/core/handlers.hpp"
#include "netbox/core/objects.hpp"

namespace netbox {

json::object Display::aggregate(const ipam::StateMachine& state,
                                const ipam::Network& network) const {
  const std::string text = ipam::to_string(network.prefix);
  const ipam::Metadata& metadata = ipam::metadata_of(network);
  json::object object = head("ipam/aggregates", network.id.value(), text);
  object["family"] = shown(network.prefix.base.family);
  object["prefix"] = text;
  // Always return an RIR, because NetBox requires one and typed clients cannot decode null here.
  // The name comes from the metadata, where an import stores it.
  const std::string* const stored_rir = ipam::find_value(metadata, "rir");
  const std::string rir = stored_rir != nullptr && !stored_rir->empty() ? *stored_rir : "Unknown";
  json::object nested_rir = head("ipam/rirs", id_of_name(rir), rir);
  nested_rir["name"] = rir;
  nested_rir["slug"] = ipam::slug_of(rir);
  nested_rir["description"] = "";
  object["rir"] = std::move(nested_rir);
  object["date_added"] = nullptr;
  object["tenant"] = label_in_metadata(state, base_url_, ipam::LabelKind::tenant, metadata);
  object["description"] = network.description;
  object["comments"] = network.extras ? network.extras->comments : "";
  add_labels(state, object, network.tags, metadata, ipam::ObjectKind::network);
  add_times(object, network);
  return selected(std::move(object), "id,url,display,family,prefix,description");
}

api::Body get_aggregate(const api::Call& call) {
  auto render = [id = id_of(call), caller = call.caller,
                 display = Display(call)](const ipam::StateMachine& state) {
    const ipam::Network* const network = caller.network(state, ipam::NetworkId(id));
    if (network == nullptr || !ipam::is_netbox_aggregate(*network, state.context(*network)))
      return not_found("aggregate", id);
    return answer(200, display.aggregate(state, *network));
  };
  return api::Read{call.consistency, std::move(render)};
}

}  // namespace netbox
