// Translates NetBox write requests into commands. Each object in a request body becomes an
// operation, and several objects form one transaction. The translation reads the address plan,
// because NetBox clients give an address without its network. The state machine then chooses any
// free addresses, and checks that the objects have not changed since the translation.
#include <fmt/format.h>

#include "api/core/field_parsers.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/steps/write.hpp"
#include "api/query/first_outcome.hpp"
#include "base/ascii.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/model/addresses/nat.hpp"
#include "ipam/model/released_text.hpp"
#include "ipam/model/versions.hpp"
#include "netbox/core/handlers.hpp"
#include "netbox/core/item.hpp"
#include "netbox/core/page.hpp"
#include "netbox/core/past_catalog.hpp"
#include "netbox/core/range_fields.hpp"
#include "netbox/core/typed_values.hpp"

namespace netbox {
namespace {

// The maximum size of a request body. It is enough for the largest allowed array, which has
// results_max objects.
constexpr std::size_t objects_bytes_max = 1 << 20;

// Returns the networks that are needed to render the response to a write.
api::WantedNetworks networks_shown_in(const ipam::Outcome& outcome) {
  const auto* const several = std::get_if<ipam::Outcomes>(&outcome);
  api::WantedNetworks wanted;
  for (const ipam::Outcome& one :
       several != nullptr ? std::span(several->of_operations) : std::span(&outcome, 1)) {
    if (const auto* network = std::get_if<ipam::NetworkView>(&one)) {
      wanted.ids.insert(network->id);
      wanted.has_relatives = true;
    } else if (const auto* allocation = std::get_if<ipam::Allocation>(&one)) {
      wanted.ids.insert(allocation->network_id);
    } else if (const auto* range = std::get_if<ipam::Reservation>(&one)) {
      wanted.ids.insert(range->network_id);
    } else if (const auto* vrf = std::get_if<ipam::VrfView>(&one)) {
      wanted.whole_vrfs.insert(vrf->id);
    }
  }
  return wanted;
}

// ---- prefixes ----

std::optional<ipam::Prefix> read_prefix(Item& item) {
  const auto text = item.required("prefix");
  if (!text) return std::nullopt;
  const auto prefix = api::parse_cidr(*text);
  if (prefix) return *prefix;
  item.form.reject("prefix", prefix.error());
  return std::nullopt;
}

ipam::UpdateNetwork read_prefix_fields(Item& item, const ipam::Network& before) {
  Form& form = item.form;
  ipam::UpdateNetwork fields{.id = ipam::NetworkId(item.id)};
  fields.description = form.text("description");
  fields.comments = form.text("comments", ipam::comments_bytes_max);
  fields.tags = item.tags(before.tags, before.revision);
  fields.status = ipam::parse_network_status(form.choice("status", prefix_statuses).value_or(""));
  fields.is_pool = form.boolean("is_pool");
  fields.metadata = form.custom_fields(item.state, ipam::ObjectKind::network);
  if (const auto is_marked = form.boolean("mark_utilized"))
    item.keep(*fields.metadata, "mark_utilized", *is_marked ? "true" : "");
  for (const ipam::LabelKind kind : {ipam::LabelKind::tenant, ipam::LabelKind::role})
    item.read_label(kind, ipam::metadata_of(before), *fields.metadata);
  item.read_site_and_vlan(before, fields);
  return fields;
}

// NetBox lets any prefixes nest, and gives a prefix only the values that the client has sent.
ipam::Nesting nesting_of_prefixes(const Item& item) {
  return ipam::rules_of(item.version).nesting_is_decided ? ipam::Nesting::recorded
                                                         : ipam::Nesting::checked;
}

void create_prefix(Item& item) {
  ipam::CreateNetwork command;
  command.nesting = nesting_of_prefixes(item);
  command.prefix = read_prefix(item).value_or(ipam::Prefix());
  command.vrf = item.form.vrf(item.state, item.caller).value_or(ipam::vrf_default);
  const ipam::UpdateNetwork fields = read_prefix_fields(item, {});
  command.description = fields.description.value_or("");
  if (fields.tags) command.tags = *fields.tags;
  ipam::NetworkExtras extras;
  extras.status = fields.status.value_or(ipam::NetworkStatus::active);
  extras.is_pool = fields.is_pool.value_or(false);
  extras.comments = fields.comments.value_or("");
  extras.metadata = new_metadata(*fields.metadata, item.state, ipam::ObjectKind::network);
  command.extras = std::move(extras);
  command.vlan = fields.vlan;
  item.add(std::move(command));
}

void update_prefix(Item& item) {
  const ipam::Network* const network = item.network();
  if (network == nullptr) return;
  ipam::UpdateNetwork command = read_prefix_fields(item, *network);
  command.nesting = nesting_of_prefixes(item);
  if (const auto prefix = read_prefix(item); prefix != network->prefix) command.prefix = prefix;
  if (const auto vrf = item.form.vrf(item.state, item.caller); vrf && *vrf != network->vrf)
    command.vrf = *vrf;
  item.add(std::move(command));
}

// Deletes the network but keeps its addresses, as NetBox does.
void delete_prefix(Item& item) { item.add(ipam::DeleteNetwork{ipam::NetworkId(item.id), true}); }

// Reads a prefix length between `least` and the number of bits of the network's addresses.
std::optional<int> read_length(Item& item, const ipam::Prefix& network, int least) {
  const auto length = item.form.number("prefix_length");
  if (!length) return std::nullopt;
  const int most = ipam::bits_of(network.base.family);
  if (*length >= static_cast<unsigned>(least) && *length <= static_cast<unsigned>(most))
    return static_cast<int>(*length);
  item.form.reject("prefix_length", fmt::format("must be from {} to {} for the prefix {}", least,
                                                most, ipam::to_string(network)));
  return std::nullopt;
}

void take_prefix(Item& item) {
  const ipam::Network* const parent = item.network();
  if (parent == nullptr) return;
  item.form.pass_over({"prefix", "vrf", "parent"});
  const auto length = read_length(item, parent->prefix, 0);
  if (!length) return item.form.reject("prefix_length", "is required");
  if (*length <= parent->prefix.length) {
    item.refusal = api::problem(api::Problem::network_full,
                                fmt::format("no free /{} in {}: request a longer prefix_length",
                                            *length, ipam::to_string(parent->prefix)));
    return;
  }
  ipam::UpdateNetwork fields = read_prefix_fields(item, {});
  // Prevent the subnet from inheriting its parent's site and tenant, because NetBox clients expect
  // a new prefix to have only the values that they sent.
  for (const std::string_view key : {ipam::site_key, ipam::tenant_key})
    if (ipam::find_value(ipam::metadata_of(*parent), key) != nullptr)
      fields.metadata->entries.try_emplace(std::string(key));
  ipam::CarveNetworks carve;
  carve.parent = parent->id;
  carve.nesting = nesting_of_prefixes(item);
  carve.prefix_length = static_cast<std::uint8_t>(*length);
  carve.description = fields.description.value_or("");
  if (fields.tags) carve.tags = *fields.tags;
  // The subnet needs its required values before the update.
  for (const auto& [key, value] : fields.metadata->entries)
    if (value && item.state.catalog().custom_field(ipam::ObjectKind::network, key) != nullptr)
      carve.metadata[key] = *value;
  const ipam::Reference carved{.operation = static_cast<std::uint32_t>(item.operations.size())};
  item.add(std::move(carve));
  item.operations.push_back({std::move(fields), {carved}});
}

// ---- addresses ----

std::optional<Interface> read_address(Item& item) {
  const auto text = item.required("address");
  const auto address = text ? parse_interface(*text) : std::nullopt;
  if (text && !address)
    item.form.reject("address", "must be an address with a prefix length, such as 10.0.0.5/24, "
                                "not " + api::quoted(*text));
  return address;
}

// Stores `dns_name` in `fields`. Returns true if the name is a hostname with a trailing dot.
bool put_dns_name(Form& form, const std::string& name, const ipam::Allocation& before,
                  ipam::UpdateAllocation& fields) {
  const std::string old_name = before.extras ? before.extras->name : "";
  const bool had_wildcard = before.hostname.empty() && is_wildcard_name(old_name);
  if (is_wildcard_name(name)) {
    if (!old_name.empty() && !is_wildcard_name(old_name))
      form.reject("dns_name", "a wildcard would replace the name of this allocation: remove the "
                              "name with PATCH /api/v1/allocations/ID first");
    fields.hostname = "";
    fields.attributes[&ipam::AllocationExtras::name] = name;
    return false;
  }
  form.reject("dns_name", api::check_hostname("dns_name", name));
  fields.hostname = std::string(api::without_root(name));
  if (had_wildcard) fields.attributes[&ipam::AllocationExtras::name] = "";
  return fields.hostname != name;
}

// Reads the fields of an IP address into an update command. `length` is the address's prefix
// length, if the request gives one.
ipam::UpdateAllocation read_address_fields(Item& item, const ipam::Allocation& before,
                                           const ipam::Network& network,
                                           std::optional<int> length) {
  Form& form = item.form;
  ipam::UpdateAllocation fields{.id = before.id};
  fields.description = form.text("description");
  fields.attributes[&ipam::AllocationExtras::comments] =
      form.text("comments", ipam::comments_bytes_max);
  fields.tags = item.tags(before.tags, before.revision);
  fields.metadata = form.custom_fields(item.state, ipam::ObjectKind::allocation);
  form.pass_over({"nat_outside", "assigned_object"});  // They are read-only in NetBox.
  fields.metadata->entries.erase(std::string(ipam::nat_netbox_key));
  // A client sends null for each custom field that it knows, but it has not seen this value.
  if (const auto vrf = fields.metadata->entries.find(std::string(ipam::nat_vrf_key));
      vrf != fields.metadata->entries.end() &&
      serves_nat_fields(vrf->first, ipam::metadata_of(before)) && !vrf->second)
    fields.metadata->entries.erase(vrf);
  const AddressFields had(before);
  // Stores a NetBox field in the metadata, but never removes or overwrites a user's custom field
  // with the same key.
  const auto keep = [&](const std::string& key, const std::string& value, bool was_ours) {
    const bool is_theirs = !was_ours && before.extras && before.extras->metadata.contains(key) &&
                           !fields.metadata->entries.contains(key);
    if (!is_theirs) item.keep(*fields.metadata, key, value);
    else if (!value.empty()) form.reject(key, "cannot be set while the object has a custom field "
                                              "of the same name: set the custom field to null "
                                              "first");
  };
  if (const auto name = form.text("dns_name")) {
    const bool has_dot = put_dns_name(form, base::lower_case(*name), before, fields);
    if (has_dot || had.has_final_dot) keep(final_dot_key, has_dot ? "true" : "", had.has_final_dot);
  }
  item.read_label(ipam::LabelKind::tenant, ipam::metadata_of(before), *fields.metadata);
  if (const auto status = form.choice("status", statuses_of_addresses(item.state)))
    keep("status", status_to_store(*status, item.state, ipam::ObjectKind::allocation),
         had.status != nullptr || defined_status(item.state, before) != nullptr);
  if (const auto role = form.choice("role", address_roles))
    keep("role", *role, had.role != nullptr);
  if (length)
    keep("prefix_length",
         mask_to_store(*length, network, ipam::metadata_of(before), *fields.metadata,
                       had.prefix_length.has_value()),
         had.prefix_length.has_value());
  return fields;
}

void read_nat_inside(Item& item, ipam::VrfId vrf, const ipam::Address& outside) {
  if (const auto inside = item.form.address("nat_inside", item.state, item.caller))
    if (auto checked = item.nat->set_inside(item.state, item.caller, vrf, outside, *inside);
        !checked)
      item.form.reject("nat_inside", checked.error());
}

void create_address(Item& item) {
  const auto given = read_address(item);
  const ipam::VrfId vrf = item.form.vrf(item.state, item.caller).value_or(ipam::vrf_default);
  if (!given) return;
  const ipam::Address& ip = given->address;
  const ipam::Network* const network = item.state.network_of(ip, vrf);
  if (network == nullptr || !item.caller.may_see(vrf))
    return item.form.reject(
        "address", fmt::format("no prefix in this VRF contains {}: create the prefix first",
                               ipam::to_string(ip)));
  if (const ipam::Reservation* const range = item.state.reservation_of(ip, vrf);
      range != nullptr && RangeFields(*range).is_populated)
    return item.form.reject(
        "address", fmt::format("{} is in an IP range that is marked as populated: choose another "
                               "address, or clear mark_populated", ipam::to_string(ip)));
  // Allow a specifically requested address even in a container network or another IP range. A
  // quarantined address is still refused.
  ipam::AllocateOptions options;
  options.ip = ip;
  options.overrides = ipam::overrides_of_records;
  // An entry that names the free address belongs to its host, so a null leaves it alone.
  if (item.form.has_value("nat_inside")) read_nat_inside(item, vrf, ip);
  allocate(item, *network, given->length, std::move(options));
}

void take_address(Item& item) {
  const ipam::Network* const network = item.network();
  if (network == nullptr) return;
  item.form.pass_over({"address", "vrf", "prefix"});
  if (item.form.has_value("nat_inside"))
    item.form.reject("nat_inside", "can be set only once the address is known: create it first");
  const int length = network->prefix.length;
  allocate(item, *network, read_length(item, network->prefix, length).value_or(length), {});
}

void update_address(Item& item) {
  const auto held = find_address(item.state, item.caller, item.id);
  if (!held) {
    item.refusal = not_found("IP address", item.id);
    return;
  }
  const ipam::Network& network = *item.state.network(held->network_id);
  const auto given = read_address(item);
  if (given && given->address != held->first)
    item.form.reject("address", fmt::format("only the mask of {} can change. To use a different "
                                            "IP address, delete this address and create a new "
                                            "one",
                                            ipam::to_string(held->first)));
  if (item.form.vrf(item.state, item.caller).value_or(network.vrf) != network.vrf)
    item.form.reject("vrf", fmt::format("must be the VRF of the parent prefix {}, or be left out",
                                        ipam::to_string(network.prefix)));
  read_nat_inside(item, network.vrf, held->first);
  item.add(read_address_fields(item, *held, network, given ? given->length : std::nullopt));
}

// Releases the allocation. If it does not exist, the state machine reports the error, because only
// the state machine knows whether this request is a retry.
void delete_address(Item& item) {
  const auto held = item.state.allocation(ipam::AllocationId(item.id));
  if (held && held->first != held->last && item.caller.network(item.state, held->network_id))
    item.refusal = not_found("IP address", item.id);
  if (held) item.nat->forget_outside(item.state, item.caller, *held);
  item.add(ipam::Release{ipam::AllocationId(item.id)});
}

// ---- the request ----

// Returns the field under which NetBox reports this error with status 400, or an empty string for
// other errors.
std::string_view field_of(ipam::ErrorCode code) {
  switch (code) {
    case ipam::ErrorCode::network_exists: return "prefix";
    case ipam::ErrorCode::address_in_use:
    case ipam::ErrorCode::address_not_usable:
    case ipam::ErrorCode::address_in_quarantine: return "address";
    case ipam::ErrorCode::reservation_overlaps: return "start_address";
    case ipam::ErrorCode::vrf_not_found: return "vrf";
    case ipam::ErrorCode::vrf_exists: return "name";
    case ipam::ErrorCode::invalid_field: return "__all__";
    default: return {};
  }
}

class Submission {
 public:
  Submission(const api::Call& call, Translate* translate)
      : translate_(translate), method_(call.request.method), caller_(call.caller), display_(call) {
    if (!call.id.empty()) id_ = id_of(call);
  }

  // Parses the body. Returns a response if the body is invalid or there is nothing to do.
  api::Refusable<> read(const http::Request& request) {
    json::value body = json::object();
    if (!request.body.empty() && !(id_ && method_ == http::Method::delete_)) {
      auto parsed = api::read_json_body(request, objects_bytes_max);
      if (!parsed) return std::unexpected(parsed.error());
      body = *std::move(parsed);
    }
    is_array_ = body.is_array();
    if (is_array_) objects_ = std::move(body.get_array());
    else objects_.push_back(std::move(body));
    const auto must_be = [](std::string_view what) {
      return api::problem(api::Problem::invalid_json, fmt::format("the body must be {}", what));
    };
    if (method_ != http::Method::post && is_array_ == id_.has_value())
      return std::unexpected(must_be(id_ ? "one object" : "an array of objects, each with its id"));
    if (objects_.size() > results_max)
      return std::unexpected(must_be(fmt::format("an array of at most {} objects", results_max)));
    if (objects_.empty())
      return method_ == http::Method::delete_ ? std::unexpected(api::no_content())
                                              : std::unexpected(answer(status(), objects_));
    for (const json::value& object : objects_)
      if (!object.is_object()) return std::unexpected(must_be("an object, or an array of objects"));
    return {};
  }

  api::Task<http::Response> run(api::Steps& steps, api::Write& write) {
    if (!write.early_response)
      write.early_response = api::refusal_in(complete(steps, write.command));
    const api::Decided* const decided = co_await api::propose(steps, write);
    http::Response response = render(steps.state(), decided->outcome);
    if (!decided->replayed || method_ == http::Method::delete_) co_return response;

    // A replay shows the labels, VLANs and networks of the first response, if the history has them.
    const ipam::Revision first = decided->first_revision;
    const auto catalog = co_await catalog_for_replay(steps, first, decided->outcome);
    const std::optional<api::WantedNetworks> wanted = networks_shown_in(decided->outcome);
    const auto plan = co_await api::plan_for_replay(steps, first, wanted);
    if (!plan) co_return plan.error();
    if (*plan == nullptr) co_return response;
    display_.use_catalog_of(catalog ? *catalog : steps.state());
    co_return render(**plan, decided->outcome);
  }

 private:
  // Fills in the command, or returns the response that takes its place.
  api::Refusable<> complete(api::Steps& steps, ipam::Command& command) {
    std::vector<ipam::Operation> operations;
    NatEdits nat;
    for (std::size_t i = 0; i < objects_.size(); ++i) {
      Form form(std::move(objects_[i].get_object()));
      if (method_ == http::Method::post) form.pass_over({"id"});
      const auto id = id_ ? id_ : form.number("id");
      if (!id && method_ != http::Method::post)
        return std::unexpected(refused(i, {"id", "is required"}));
      Item item{steps.state(), caller_, operations, std::move(form), id.value_or(0),
                method_ == http::Method::patch};
      item.is_strict = display_.is_strict();
      item.is_in_array = is_array_;
      item.version = steps.view().version;
      item.nat = &nat;
      translate_(item);
      if (item.refusal) return std::unexpected(*item.refusal);
      owners_.resize(operations.size(), i);
      if (method_ == http::Method::delete_) continue;
      if (const auto error = item.form.error()) return std::unexpected(refused(i, *error));
      operations.back().if_revision = item.if_revision;
    }
    add_nat_edits(nat.operations_beside(operations), operations, command);
    if (operations.size() != 1) {
      command.body = ipam::Transaction{std::move(operations)};
      return {};
    }
    ipam::Operation& only = operations.front();
    command.body = std::move(only.body);
    has_if_match_ = command.precondition.has_value();
    if (only.if_revision && !has_if_match_)
      command.precondition = ipam::Precondition{{*only.if_revision}};
    return {};
  }

  // An entry comes after its outside address and goes before it, so that neither causes a warning.
  void add_nat_edits(const std::vector<ipam::Operation>& edits,
                     std::vector<ipam::Operation>& operations, ipam::Command& command) {
    if (edits.empty()) return;
    if (const auto wanted = std::exchange(command.precondition, std::nullopt)) {
      has_if_match_ = true;
      const std::vector<ipam::Revision>& revisions = wanted->revisions;
      operations.front().if_revision =
          revisions.empty() ? ipam::Revision(ipam::number_max) : std::ranges::max(revisions);
    }
    const bool go_first = method_ == http::Method::delete_;
    operations.insert_range(go_first ? operations.begin() : operations.end(), edits);
    owners_.insert(go_first ? owners_.begin() : owners_.end(), edits.size(), 0);
  }

  http::Response render(const ipam::StateMachine& plan, const ipam::Outcome& outcome) const {
    if (const auto* error = std::get_if<ipam::Error>(&outcome)) return refused(*error);
    if (method_ == http::Method::delete_) return api::no_content();
    const auto* const several = std::get_if<ipam::Outcomes>(&outcome);
    json::array all;
    ipam::Revision revision;
    // A new subnet has two outcomes, from its creation and from the update that follows. Only the
    // update's outcome is rendered.
    for (const ipam::Outcome& one :
         several ? std::span(several->of_operations) : std::span(&outcome, 1)) {
      if (all.size() == objects_.size()) break;  // The rest are the edits of inside hosts.
      if (const auto* network = std::get_if<ipam::NetworkView>(&one)) {
        all.push_back(display_.prefix(plan, *network));
        revision = network->revision;
      } else if (const auto* allocation = std::get_if<ipam::Allocation>(&one)) {
        all.push_back(display_.address(plan, *allocation));
        revision = allocation->revision;
      } else if (const auto* range = std::get_if<ipam::Reservation>(&one)) {
        all.push_back(display_.range(plan, *range));
        revision = range->revision;
      } else if (const auto* vrf = std::get_if<ipam::VrfView>(&one)) {
        all.push_back(display_.vrf(plan, *vrf));
        revision = vrf->revision;
      }
    }
    if (is_array_ || all.empty()) return answer(status(), std::move(all));
    return api::with_entity_tag(answer(status(), all.front()), revision);
  }

  int status() const { return method_ == http::Method::post ? 201 : 200; }

  http::Response refused(const ipam::Error& error) const {
    if (error.code == ipam::ErrorCode::precondition_failed && !has_if_match_)
      return answer(409, json::object{{"detail", "another request changed the object at the same "
                                                 "time, so nothing was changed: try again"}});
    if (error.code == ipam::ErrorCode::address_in_use && method_ == http::Method::post && id_)
      return answer(409, json::object{{"detail", "other requests took the available addresses at "
                                                 "the same time, so none was allocated: try again, "
                                                 "with a new Idempotency-Key if you sent one"}});
    std::string detail = ipam::detail_for_users(error);
    if (ipam::facts_of(error).can_force) detail += " (at /api/v1/allocations)";
    const std::size_t operation = error.operation.value_or(0);
    const std::size_t index = operation < owners_.size() ? owners_[operation] : operation;
    if (const std::string_view field = field_of(error.code); !field.empty())
      return refused(index, {std::string(field), detail});
    const bool is_gone = error.code == ipam::ErrorCode::already_released;
    return api::problem(is_gone ? api::Problem::not_found : api::problem_of(error.code), detail);
  }

  http::Response refused(std::size_t index, const FieldError& error) const {
    return field_refusal(error, is_array_, index, objects_.size());
  }

  Translate* const translate_;
  const http::Method method_;
  const api::Caller caller_;
  Display display_;
  std::optional<std::uint64_t> id_;  // the id in the path
  json::array objects_;
  bool is_array_ = false;
  bool has_if_match_ = false;
  std::vector<std::size_t> owners_;  // for each operation, the index of its object
};

}  // namespace

std::string mask_to_store(int length, const ipam::Network& network, const ipam::Metadata& current,
                          const ipam::MetadataPatch& patch, bool was_stored) {
  ipam::Metadata others = current;
  if (was_stored) others.erase("prefix_length");
  others = ipam::patched(others, patch);
  const bool fits = !others.contains("prefix_length") && others.size() < ipam::metadata_entries_max;
  return fits || length != network.prefix.length ? std::to_string(length) : "";
}

void allocate(Item& item, const ipam::Network& network, std::optional<int> length,
              ipam::AllocateOptions options) {
  const ipam::UpdateAllocation fields = read_address_fields(item, {}, network, length);
  ipam::Allocate command;
  command.network = network.id;
  command.hostname = fields.hostname.value_or("");
  command.description = fields.description.value_or("");
  if (fields.tags) command.tags = *fields.tags;
  options.comments = fields.attributes[&ipam::AllocationExtras::comments].value_or("");
  options.name = fields.attributes[&ipam::AllocationExtras::name].value_or("");
  options.metadata = new_metadata(*fields.metadata, item.state, ipam::ObjectKind::allocation);
  command.options = std::move(options);
  item.add(std::move(command));
}

api::Body submit(const api::Call& call, Translate* translate, ipam::CommandBody target) {
  const auto submission = std::make_shared<Submission>(call, translate);
  if (auto checked = submission->read(call.request); !checked) return api::Answer{checked.error()};
  api::Write write;
  if (!call.id.empty()) write.command.body = std::move(target);
  write.run = std::bind_front(&Submission::run, submission);
  return write;
}

api::Body create_prefixes(const api::Call& call) { return submit(call, create_prefix); }
api::Body take_available_prefixes(const api::Call& call) { return submit(call, take_prefix); }
api::Body create_addresses(const api::Call& call) { return submit(call, create_address); }
api::Body take_available_ips(const api::Call& call) { return submit(call, take_address); }

api::Body update_prefixes(const api::Call& call) {
  return submit(call, update_prefix, ipam::UpdateNetwork());
}

api::Body delete_prefixes(const api::Call& call) {
  return submit(call, delete_prefix, ipam::DeleteNetwork());
}

api::Body update_addresses(const api::Call& call) {
  return submit(call, update_address, ipam::UpdateAllocation());
}

api::Body delete_addresses(const api::Call& call) {
  return submit(call, delete_address, ipam::Release());
}

}  // namespace netbox
