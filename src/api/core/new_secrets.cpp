#include "api/core/new_secrets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <vector>

#include "api/core/problems.hpp"
#include "api/core/token_secret.hpp"
#include "ipam/index/catalog/catalog.hpp"

namespace api {
namespace {

// A string that has a secret, and the place where it is stored.
struct SecretText {
  std::string_view field;
  std::string key;  // of a metadata entry
  std::string text;

  friend auto operator<=>(const SecretText&, const SecretText&) = default;
};

constexpr std::string_view vrf_field = "vrf";

// Reads commands and stored objects alike, because their members have the same names.
struct SecretFinder {
  std::set<SecretText> found;

  void add(std::string_view field, const std::string& text, std::string_view key = {}) {
    if (has_secret(text)) found.insert({field, std::string(key), text});
  }
  void add(std::string_view field, const std::vector<std::string>& texts) {
    for (const std::string& text : texts) add(field, text);
  }
  void add(std::string_view field, const ipam::Metadata& metadata) {
    for (const auto& [key, value] : metadata) add_entry(field, key, value);
  }
  void add(std::string_view field, const ipam::MetadataPatch& patch) {
    for (const auto& [key, value] : patch.entries)
      if (value) add_entry(field, key, *value);
  }
  template <class Value>
  void add(std::string_view field, const std::optional<Value>& value) {
    if (value) add(field, *value);
  }
  // The error for a VRF that does not exist repeats its name, and is stored for retries.
  void add_vrf(const std::optional<ipam::VrfReference>& vrf) {
    if (const auto* const name = vrf ? std::get_if<std::string>(&*vrf) : nullptr)
      add(vrf_field, *name);
  }
  void add_entry(std::string_view field, const std::string& key, const std::string& value) {
    add("a key of metadata", key);
    add(field, value, key);
  }

  template <class One>
  void operator()([[maybe_unused]] const One& one) {
    if constexpr (requires { one.name; }) add("name", one.name);
    if constexpr (requires { one.hostname; }) add("hostname", one.hostname);
    if constexpr (requires { one.description; }) add("description", one.description);
    if constexpr (requires { one.comments; }) add("comments", one.comments);
    if constexpr (requires { one.reason; }) add("reason", one.reason);
    if constexpr (requires { one.tags; }) add("tags", one.tags);
    if constexpr (requires { one.metadata; }) add("metadata", one.metadata);
    if constexpr (requires { one.slug; }) add("slug", one.slug);
    if constexpr (requires { one.group; }) add("group", one.group);
    if constexpr (requires { one.hash, one.groups; }) add("groups", one.groups);
    if constexpr (requires { one.key; }) add("key", one.key);
    if constexpr (requires { one.label; }) add("label", one.label);
    if constexpr (requires { one.choices; }) add("choices", one.choices);
    if constexpr (requires { one.default_value; }) add("default", one.default_value);
    if constexpr (requires { one.vrf; }) add_vrf(one.vrf);
    if constexpr (requires { one.vrfs; })
      for (const auto& vrf : one.vrfs) add_vrf(vrf);
    if constexpr (requires { one.where->vrf; })
      if (one.where) add_vrf(one.where->vrf);
    if constexpr (std::is_base_of_v<ipam::AllocationExtras, One>)
      for (const ipam::Attribute& each : ipam::attributes) add(each.name, one.*each.member);
    if constexpr (requires { one.attributes; })
      for (const ipam::Attribute& each : ipam::attributes)
        add(each.name, one.attributes[each.member]);
    if constexpr (requires { one.extras; })
      if (one.extras) (*this)(*one.extras);
    if constexpr (requires { one.options; })
      if (one.options) (*this)(*one.options);
  }
  // The names in these commands refer to people, whom an identity provider has named.
  void operator()(const ipam::SignIn&) {}
  void operator()(const ipam::RevokePerson&) {}
};

std::set<SecretText> secrets_of(const auto& variant) {
  SecretFinder finder;
  std::visit(finder, variant);
  return std::move(finder.found);
}

const std::vector<ipam::Operation>* operations_in(const ipam::CommandBody& body) {
  if (const auto* const all = std::get_if<ipam::Transaction>(&body)) return &all->operations;
  const auto* const file = std::get_if<ipam::Import>(&body);
  return file != nullptr ? &file->rows : nullptr;
}

// Finds the object that an operation changes, or that an imported row would update.
struct StoredTarget {
  using Found = std::optional<ipam::PlanObject>;
  const ipam::StateMachine& state;

  static Found copy_of(const auto& object) { return object ? Found(*object) : std::nullopt; }

  template <class Body>
  Found operator()([[maybe_unused]] const Body& body) const {
    if constexpr (requires { ipam::object_id_of(body.id); })
      return state.find(ipam::object_id_of(body.id));
    else
      return std::nullopt;
  }
  Found operator()(const ipam::UpdateVrf& body) const { return copy_of(state.vrf(body.vrf)); }
  Found operator()(const ipam::CreateVrf& body) const { return copy_of(state.vrf(body.name)); }
  Found operator()(const ipam::CreateNetwork& body) const {
    const ipam::Vrf* const vrf = state.vrf(body.vrf);
    return vrf != nullptr ? copy_of(state.network(body.prefix, vrf->id)) : std::nullopt;
  }
  Found operator()(const ipam::Allocate& body) const {
    const ipam::Vrf* const vrf = state.vrf(body.vrf);
    if (vrf == nullptr || !body.options || body.network != ipam::Allocate().network) return {};
    const std::optional<ipam::Address>& ip = body.options->ip;
    return ip ? copy_of(state.allocation_of(*ip, vrf->id)) : std::nullopt;
  }
  Found operator()(const ipam::CreateReservation& body) const {
    const ipam::Vrf* const vrf = state.vrf(body.vrf);
    if (vrf == nullptr || body.network_id) return {};
    return copy_of(state.reservation_of(body.first, vrf->id));
  }
  Found operator()(const ipam::CreateVlan& body) const {
    return copy_of(state.catalog().vlan(ipam::VlanPlace{body.group, body.vid}));
  }
  Found operator()(const ipam::CreateLabel& body) const {
    return copy_of(state.catalog().labels().find_name(body.kind, body.name));
  }
  Found operator()(const ipam::CreateCustomField& body) const {
    for (const auto& [id, field] : state.catalog().custom_fields())
      if (field.key == body.key) return field;
    return std::nullopt;
  }
};

std::set<SecretText> secrets_of_target(const ipam::CommandBody& body,
                                       const ipam::StateMachine& state) {
  const std::optional<ipam::PlanObject> target = std::visit(StoredTarget{state}, body);
  return target ? secrets_of(*target) : std::set<SecretText>();
}

// Returns true if the text only names a VRF, a label, a VLAN, a custom field or one of its choices.
bool refers_to_record(const SecretText& secret, const ipam::StateMachine& state) {
  if (secret.field == vrf_field) return state.vrf(secret.text) != nullptr;
  const ipam::Catalog& catalog = state.catalog();
  const auto is_label = [&](ipam::LabelKind kind) {
    return catalog.labels().find_name(kind, secret.text).has_value();
  };
  if (secret.field == "tags") return is_label(ipam::LabelKind::tag);
  if (secret.field == "group" || secret.key == ipam::vlan_group_key)
    return is_label(ipam::LabelKind::vlan_group) || is_label(ipam::LabelKind::site);
  if (const auto kind = ipam::parse_label_kind(secret.key)) return is_label(*kind);
  if (secret.key == ipam::vlan_name_key)
    return std::ranges::any_of(catalog.vlans(),
                               [&](const auto& vlan) { return vlan.second.name == secret.text; });
  return std::ranges::any_of(catalog.custom_fields(), [&](const auto& entry) {
    const ipam::CustomField& field = entry.second;
    if (secret.field == "a key of metadata") return field.key == secret.text;
    return field.key == secret.key && (field.default_value == secret.text ||
                                       std::ranges::contains(field.choices, secret.text));
  });
}

// `moved` has the secrets of the hosts that the same transaction releases. A move creates a new
// allocation with their values.
std::optional<std::string> find_in_operation(const ipam::CommandBody& body,
                                             const std::set<SecretText>& moved,
                                             const ipam::StateMachine& state) {
  const std::set<SecretText> written = secrets_of(body);
  if (written.empty()) return std::nullopt;
  const std::set<SecretText> stored = secrets_of_target(body, state);
  for (const SecretText& secret : written) {
    const bool is_moved = std::holds_alternative<ipam::Allocate>(body) && moved.contains(secret);
    if (!is_moved && !stored.contains(secret) && !refers_to_record(secret, state))
      return secret_complaint(secret.field);
  }
  return std::nullopt;
}

bool has_secret_value(const ipam::CommandBody& body) {
  const std::vector<ipam::Operation>* const operations = operations_in(body);
  if (operations == nullptr) return !secrets_of(body).empty();
  return std::ranges::any_of(*operations, has_secret_value, &ipam::Operation::body);
}

}  // namespace

bool may_store_secret(const ipam::Command& command) {
  return has_secret(command.message) || has_secret(command.idempotency.key) ||
         has_secret_value(command.body);
}

std::optional<std::string> find_new_secret(const ipam::CommandBody& body,
                                           const ipam::StateMachine& state) {
  if (!has_secret_value(body)) return std::nullopt;
  const std::vector<ipam::Operation>* const operations = operations_in(body);
  if (operations == nullptr) return find_in_operation(body, {}, state);
  std::set<SecretText> moved;
  for (const ipam::Operation& operation : *operations)
    if (std::holds_alternative<ipam::Release>(operation.body))
      moved.merge(secrets_of_target(operation.body, state));
  for (const ipam::Operation& operation : *operations)
    if (auto complaint = find_in_operation(operation.body, moved, state)) return complaint;
  return std::nullopt;
}

Refusable<> check_new_secrets(const ipam::Command& command, const ipam::StateMachine& state) {
  const auto refusal = [](Problem kind, const std::string& complaint) {
    return problem(kind, complaint + ". Nothing was changed");
  };
  if (has_secret(command.message))
    return std::unexpected(refusal(Problem::invalid_header, secret_complaint("the message")));
  if (has_secret(command.idempotency.key))
    return std::unexpected(refusal(Problem::invalid_header, secret_complaint("Idempotency-Key")));
  if (const auto complaint = find_new_secret(command.body, state))
    return std::unexpected(refusal(Problem::invalid_field, *complaint));
  return {};
}

std::string secret_complaint(std::string_view field) {
  return fmt::format("{} must not contain a token's secret, because others could read it there",
                     field);
}

}  // namespace api
