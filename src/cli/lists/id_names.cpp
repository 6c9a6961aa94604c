#include "cli/lists/id_names.hpp"

#include "base/try.hpp"
#include "cli/lists/list.hpp"

namespace cli {
namespace {

// After this many requests for single objects, one request reads all of them.
constexpr std::size_t single_lookups_max = 50;

bool is_inheritable(std::string_view name) {
  return name != "vrf" && name != "last_seen" && !name.starts_with("network_");
}

// Keeps the names of columns apart from the keys of custom fields, which have no space.
std::string row_key(const std::string& name) { return "column " + name; }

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
  if (wanted_.is_empty()) return;
  const std::string id = text_of(host, "network_id");
  names_of(id);  // This reads the network once.
  const std::map<std::string, std::string>& values = inherited_[id];
  for (const std::string& key : wanted_.inherited_keys) {
    if (!values.contains(key)) continue;
    boost::json::value& metadata = host["metadata"];
    if (!metadata.is_object()) metadata.emplace_object();
    if (text_of(metadata.get_object(), key).empty())
      metadata.get_object()[key] = values.at(key) + mark;
  }
  for (const std::string& name : wanted_.names) {
    const auto outer = values.find(row_key(name));
    std::string value = outer != values.end() ? outer->second : "";
    // As in a filter, even an empty value of the host replaces that of the network.
    const boost::json::value& own = client::member(client::member(host, "metadata"), name);
    if (is_inheritable(name) && own.is_string()) value = client::string_of(own);
    if (name == "last_seen") value = last_seen_of(host);
    host[name] = value.empty() ? boost::json::value() : boost::json::value(value);
  }
}

CommandResult IdNames::result() const {
  if (error_ && wanted_.is_required) return std::unexpected(*error_);
  return {};
}

// Only GET /addresses has observations, so the hosts of other lists are looked up there.
std::string IdNames::last_seen_of(const boost::json::object& host) {
  const auto day_of = [](const boost::json::object& one) {
    return client::string_of(client::member(client::member(one, "observation"), "last_seen"));
  };
  if (host.contains("observation")) return day_of(host);
  const std::string id = text_of(host, "network_id");
  const std::map<std::string, std::string>& network = inherited_[id];
  if (!error_ && !network.empty() && observed_networks_.size() <= single_lookups_max &&
      observed_networks_.insert(id).second) {
    Query query{{"filter", "last_seen!=\"\""}};
    if (observed_networks_.size() <= single_lookups_max) {
      query.emplace_back("within", network.at(row_key("network_cidr")));
      query.emplace_back("vrf", network.at(row_key("vrf")));
    }
    const auto take = [&](const boost::json::object& one) {
      last_seen_[text_of(one, "id")] = day_of(one);
    };
    if (auto read = read_rows(context_.client, {"/addresses", query}, take, [] {}); !read)
      error_ = read.error();
  }
  const auto found = last_seen_.find(text_of(host, "id"));
  return found != last_seen_.end() ? found->second : "";
}

void IdNames::look_up(const std::string& id) {
  if (!id.starts_with("net-") && !id.starts_with("vrf-")) return;
  if (const auto* const known = context_.client.known_networks().if_contains(id))
    return remember(known->as_object());
  const std::string collection = id.starts_with("net-") ? "/networks" : "/vrfs";
  Query query;
  add_at(context_.arguments, query);
  if (++lookups_ > single_lookups_max) {
    has_stopped_ = true;
    const auto take = [this](const boost::json::object& object) { remember(object); };
    const auto read = read_rows(context_.client, {collection, query}, take, [] {});
    if (!read) error_ = read.error();
    if (!read && !wanted_.is_required)
      context_.client.warn("some IDs are shown, because their names could not be read");
    return;
  }
  const auto body = context_.client.get(collection + "/" + id, query);
  if (body) {
    if (const auto object = context_.client.object(*body)) remember(*object);
  } else if (body.error().status != 403 && body.error().status != 404) {
    has_stopped_ = true;
    error_ = body.error();
  }
}

void IdNames::remember(const boost::json::object& object) {
  std::string name = text_of(object, object.contains("cidr") ? "cidr" : "name");
  if (const std::string vrf = text_of(object, "vrf"); !vrf.empty() && vrf != "default")
    name += " (" + vrf + ")";
  names_[text_of(object, "id")] = std::move(name);
  const boost::json::value& metadata = client::member(object, "metadata");
  for (const std::string& key : wanted_.inherited_keys)
    if (const std::string value = client::string_of(client::member(metadata, key)); !value.empty())
      inherited_[text_of(object, "id")][key] = value;
  if (wanted_.names.empty()) return;
  std::map<std::string, std::string>& values = inherited_[text_of(object, "id")];
  values[row_key("vrf")] = text_of(object, "vrf");
  values[row_key("network_cidr")] = text_of(object, "cidr");
  values[row_key("network_gateway")] = text_of(object, "gateway");
  for (const std::string& key : wanted_.names)
    if (is_inheritable(key))
      values[row_key(key)] = client::string_of(client::member(metadata, key));
}

std::expected<VrfNames, CommandError> read_vrf_names(Context& context) {
  VrfNames names;
  if (context.format == OutputFormat::json) return names;
  TRY(const auto body, context.client.get("/vrfs"));
  TRY(const auto vrfs, context.client.list(body));
  for (const boost::json::value& vrf : vrfs)
    names.emplace(text_of(vrf.as_object(), "id"), text_of(vrf.as_object(), "name"));
  return names;
}

}  // namespace cli
