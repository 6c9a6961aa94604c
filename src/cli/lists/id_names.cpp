#include "cli/lists/id_names.hpp"

#include "base/try.hpp"
#include "cli/lists/list.hpp"

namespace cli {
namespace {

// After this many requests for single objects, one request reads all of them.
constexpr std::size_t single_lookups_max = 50;

}  // namespace

std::string IdNames::names_of(const std::string& ids) {
  std::string text;
  for (const std::string& id : split_list(ids)) {
    if (names_.try_emplace(id, id).second && !has_stopped_) look_up(id);
    text += (text.empty() ? "" : ",") + names_.at(id);
  }
  return text;
}

void IdNames::add_inherited(boost::json::object& host, const std::string& mark) {
  if (inherited_keys_.empty()) return;
  const std::string id = text_of(host, "network_id");
  names_of(id);  // This reads the network once.
  for (const auto& [key, value] : inherited_[id]) {
    boost::json::value& metadata = host["metadata"];
    if (!metadata.is_object()) metadata.emplace_object();
    if (text_of(metadata.get_object(), key).empty()) metadata.get_object()[key] = value + mark;
  }
}

void IdNames::look_up(const std::string& id) {
  if (!id.starts_with("net-") && !id.starts_with("vrf-")) return;
  const std::string collection = id.starts_with("net-") ? "/networks" : "/vrfs";
  Query query;
  add_at(context_.arguments, query);
  if (++lookups_ > single_lookups_max) {
    has_stopped_ = true;
    const auto take = [this](const boost::json::object& object) { remember(object); };
    if (!read_rows(context_.client, {collection, query}, take, [] {}))
      context_.client.warn("some IDs are shown, because their names could not be read");
    return;
  }
  const auto body = context_.client.get(collection + "/" + id, query);
  if (!body)
    has_stopped_ = body.error().status != 403 && body.error().status != 404;
  else if (const auto object = context_.client.object(*body))
    remember(*object);
}

void IdNames::remember(const boost::json::object& object) {
  std::string name = text_of(object, object.contains("cidr") ? "cidr" : "name");
  if (const std::string vrf = text_of(object, "vrf"); !vrf.empty() && vrf != "default")
    name += " (" + vrf + ")";
  names_[text_of(object, "id")] = std::move(name);
  const boost::json::value& metadata = client::member(object, "metadata");
  for (const std::string& key : inherited_keys_)
    if (const std::string value = client::string_of(client::member(metadata, key)); !value.empty())
      inherited_[text_of(object, "id")][key] = value;
}

base::Result<VrfNames, CommandError> read_vrf_names(Context& context) {
  VrfNames names;
  if (context.format == OutputFormat::json) return names;
  TRY(const auto body, context.client.get("/vrfs"));
  TRY(const auto vrfs, context.client.list(body));
  for (const boost::json::value& vrf : vrfs)
    names.emplace(text_of(vrf.as_object(), "id"), text_of(vrf.as_object(), "name"));
  return names;
}

}  // namespace cli
