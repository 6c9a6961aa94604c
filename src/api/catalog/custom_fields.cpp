// Turns the requests below /custom-fields into commands and queries.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "api/catalog/record_handlers.hpp"
#include "api/core/route_table.hpp"
#include "api/core/steps/write.hpp"
#include "api/core/warnings.hpp"
#include "api/filter/field_terms.hpp"
#include "api/filter/filter_syntax.hpp"
#include "api/query/point_in_time.hpp"
#include "base/unicode.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/index/texts/text_index.hpp"
#include "ipam/model/catalog/field_values.hpp"

namespace api {
namespace {

// ---- the objects that do not fit ----

// Counts the objects of one kind. It reads the current state, because a pinned view can fail, and
// that would hide the success of the write that came before.
struct MisfitCount {
  const ipam::CustomField& field;
  const Caller& caller;
  ipam::ObjectKind kind;
  std::uint64_t next = 1;  // It is 0 after the last object.
  std::uint64_t count = 0;

  void step(const ipam::StateMachine& state) {
    using enum ipam::ObjectKind;
    const std::uint64_t from = std::exchange(next, 0);
    const bool is_used = kind == vlan || state.catalog().metadata_keys().contains(field.key);
    if (!field.is_required && (field.type == ipam::FieldType::text || !is_used)) return;
    std::size_t visits = 0;
    const auto take = [&](const auto& object) {
      if (visits++ == list_visits_max) next = object.id.value();
      else if (this->is_counted(state, object)) ++count;
      return next == 0;
    };
    if (kind == network) state.visit_networks(ipam::NetworkId(from), take);
    if (kind == allocation) count_hosts(state, from);
    if (kind == reservation) state.visit_reservations(ipam::ReservationId(from), take);
    if (kind == vlan) state.catalog().visit(ipam::VlanId(from), take);
  }

  void count_hosts(const ipam::StateMachine& state, std::uint64_t from) {
    const ipam::HostTest test = test_of_misfit_hosts(field);
    const ipam::HostTest is_invalid = test_of_invalid_hosts(field);
    const bool is_inherited = field.is_inherited && field.is_required;
    const bool may_inherit = is_inherited || ipam::is_built_in_key(field.key);
    const ipam::Allocation without_value;
    ipam::TextReader reader = state.text_index().reader();
    while (from < ipam::number_max && reader.work++ < list_visits_max) {
      ipam::TextBlock& block = state.text_index().block_at(from, reader);
      const ipam::Rows rows = block.find(test, reader);
      const std::size_t first_row = block.row_from(std::exchange(from, block.end()));
      if (first_row == 0 && !may_inherit && !caller.is_limited()) {
        count += rows.count();
        continue;
      }
      const ipam::Rows invalid = is_inherited ? block.find(is_invalid, reader) : ipam::Rows();
      block.visit(rows, first_row, [&](std::size_t row) {
        ++reader.work;
        const ipam::Network* const network = caller.network(state, block.host(row).network_id());
        if (network != nullptr &&
            (!may_inherit || invalid.has(row) || lacks_value(field, without_value, network)))
          ++count;
        return true;
      });
    }
    if (from < ipam::number_max) next = from;
  }

  bool is_counted(const ipam::StateMachine&, const ipam::Network& network) const {
    return caller.may_see(network.vrf) && !ipam::fits_field(field, network, nullptr);
  }
  bool is_counted(const ipam::StateMachine& state, const ipam::Vlan& vlan) const {
    return !ipam::fits_field(field, vlan, nullptr) &&
           (!caller.is_limited() ||
            state.catalog().network_count(ipam::Term::link(vlan.place()), caller.vrfs) > 0);
  }
  bool is_counted(const ipam::StateMachine& state, const ipam::Reservation& range) const {
    const ipam::Network* const network = caller.network(state, range.network_id);
    return network != nullptr && !ipam::fits_field(field, range, network);
  }
};

struct Misfits {
  std::map<ipam::ObjectKind, std::uint64_t> counts;
  std::uint64_t total = 0;
  std::string filter;
};

Task<Misfits> count_misfits(Steps& steps, const ipam::CustomField& field, const Caller& caller) {
  Misfits misfits;
  misfits.filter = filter_text_of({{"invalid", "=", field.key}});
  for (const ipam::ObjectKind kind : ipam::kinds_with_fields) {
    if (!applies_to(field, kind)) continue;
    MisfitCount of_kind{field, caller, kind};
    while (of_kind.next != 0) {
      co_await steps.yield();
      of_kind.step(steps.state());
    }
    misfits.counts[kind] = of_kind.count;
    misfits.total += of_kind.count;
  }
  co_return misfits;
}

std::string misfit_warning(const ipam::CustomField& field, const Misfits& misfits) {
  std::string objects;
  std::uint64_t left = misfits.total;
  for (const auto& [kind, count] : misfits.counts) {
    if (count == 0) continue;
    left -= count;
    if (!objects.empty()) objects += left == 0 ? " and " : ", ";
    const std::string_view noun = kind == ipam::ObjectKind::vlan ? "VLAN" : to_string(kind);
    objects += fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
  }
  const bool is_one = misfits.total == 1;
  return fmt::format("{} {} not fit the field {}. The filter {} lists {}.", objects,
                     is_one ? "does" : "do", field.key, misfits.filter, is_one ? "it" : "them");
}

Task<http::Response> read_misfits(Steps& steps, const std::string& id, const Caller& caller) {
  const std::optional<ipam::CustomField> field = steps.state().catalog().find(
      ipam::parse_id<ipam::CustomFieldId>(id).value_or(ipam::CustomFieldId()));
  if (!field) co_return no_such_record<ipam::CustomField>(id);
  const Misfits misfits = co_await count_misfits(steps, *field, caller);
  http::Response response = list_head(steps.view().applied);
  JsonWriter json(response.body);
  json.begin_object();
  json.text("filter", misfits.filter);
  json.count("total", misfits.total);
  json.key("counts");
  json.begin_object();
  for (const auto& [kind, count] : misfits.counts) json.count(to_string(kind), count);
  json.end_object();
  json.end_object();
  co_return response;
}

Body get_misfits(const Call& call) {
  return Run{call.consistency, [id = std::string(call.id), caller = call.caller](Steps& steps) {
               return read_misfits(steps, id, caller);
             }};
}

// ---- definitions ----

std::string plain_spelling_of(std::string_view key) {
  std::string plain = base::fold_case(key);
  std::erase_if(plain, [](char c) { return c == ' ' || c == '_' || c == '-'; });
  return plain;
}

// Returns another spelling of the field's key that is in use, or an empty string.
Task<std::string> similar_key_in_use(Steps& steps, const ipam::CustomField& field) {
  const std::string wanted = plain_spelling_of(field.key);
  std::string similar;
  std::size_t visits = 0;
  const auto consider = [&](const std::string& key) {
    ++visits;
    if (key != field.key && plain_spelling_of(key) == wanted) similar = key;
  };
  for (const auto& entry : steps.state().catalog().custom_fields()) consider(entry.second.key);
  std::string last_key;
  ipam::VlanId next_vlan(1);
  const auto consider_vlan = [&](const ipam::Vlan& vlan) {
    for (const auto& entry : vlan.metadata) consider(entry.first);
    next_vlan = vlan.id + 1;
    return ++visits < list_visits_max;
  };
  while (similar.empty()) {
    const ipam::Catalog& catalog = steps.state().catalog();
    for (auto it = catalog.metadata_keys().upper_bound(last_key);
         it != catalog.metadata_keys().end() && visits < list_visits_max; ++it) {
      last_key = it->first;
      consider(last_key);
    }
    if (applies_to(field, ipam::ObjectKind::vlan)) catalog.visit(next_vlan, consider_vlan);
    if (std::exchange(visits, 0) < list_visits_max) break;
    co_await steps.yield();
  }
  co_return similar;
}

std::string required_field_warning(const ipam::CustomField& field) {
  std::string text = fmt::format("The field {} is required and has no default, so scripts that "
                                 "create these objects must now supply a value.", field.key);
  std::string resources;
  const auto add = [&](ipam::ObjectKind kind, std::string_view resource) {
    if (applies_to(field, kind)) resources.append(resources.empty() ? "" : " or ").append(resource);
  };
  // The provider creates these objects first, and sends most values in a second request.
  if (ipam::is_built_in_key(field.key)) add(ipam::ObjectKind::network, "netbox_available_prefix");
  add(ipam::ObjectKind::allocation, "netbox_available_ip_address");
  if (field.key != "description") add(ipam::ObjectKind::reservation, "netbox_ip_range");
  if (resources.empty()) return text;
  return fmt::format("{} Terraform cannot supply one when it creates a {}, so keep the field "
                     "optional if you use that resource.", text, resources);
}

Task<http::Response> write_definition(Steps& steps, Write& write, bool may_demand_value) {
  http::Response response = co_await propose_and_render(steps, write);
  const auto* const field = std::get_if<ipam::CustomField>(&steps.decided()->outcome);
  if (field == nullptr) co_return response;
  const Caller of_all_vrfs;
  const Misfits misfits = co_await count_misfits(steps, *field, of_all_vrfs);
  if (misfits.total > 0) add_warning(response, "INVALID_OBJECTS", misfit_warning(*field, misfits));
  if (may_demand_value && field->is_required && field->default_value.empty())
    add_warning(response, "REQUIRED_WITHOUT_DEFAULT", required_field_warning(*field));
  if (response.status != 201) co_return response;
  for (const char* const name : {"name", "comments", "tags", "gateway", "reason", "status"})
    if (field->key == name)
      add_warning(response, "BUILT_IN_NAME",
                  fmt::format("This field is metadata.{0}, which is separate from the "
                              "built-in {0}.", name));
  const std::string similar = co_await similar_key_in_use(steps, *field);
  if (!similar.empty())
    add_warning(response, "SIMILAR_KEY",
                fmt::format("The similar key '{}' is in use, and the field {} does not cover its "
                            "values. If they mean the same, use that key.", similar, field->key));
  co_return response;
}

template <Body (*read_command)(const Call&)>
Body define_field(const Call& call) {
  Fields& fields = call.fields();
  const boost::json::array* const choices = fields.array("choices");
  if (choices != nullptr && !choices->empty() && !fields.has("type"))
    fields.members()["type"] = "choice";
  const bool may_demand = fields.has("required") || fields.has("kinds") || fields.given("default");
  Body body = read_command(call);
  if (auto* const write = std::get_if<Write>(&body))
    write->run = [may_demand](Steps& steps, Write& running) {
      return write_definition(steps, running, may_demand);
    };
  return body;
}

Task<http::Response> read_definitions(Steps& steps, const Query& query,
                                      std::optional<Moment> moment) {
  std::string body;
  JsonWriter json(body);
  const auto add = [&](const ipam::CustomField& field) {
    const std::string* const kind = query.find("for");
    if (query.text("key").value_or(field.key) == field.key &&
        (kind == nullptr || std::ranges::contains(field.kinds, *kind)))
      write_record(json, field);
  };
  json.begin_array();
  const PointInTime when = co_await revision_at(steps, moment);
  if (when.revision == steps.view().applied) {
    for (const auto& entry : steps.state().catalog().custom_fields()) add(entry.second);
  } else {
    ipam::AtQuery<ipam::CustomField> past{.at = when.revision, .visits_max = list_visits_max};
    while (past.from < past.to) {
      const auto piece = co_await steps.ask<ipam::PieceAt<ipam::CustomField>>(past);
      co_await require_history(steps, when.revision, piece.oldest);
      std::ranges::for_each(piece.objects, add);
      past.from = piece.next;
    }
  }
  json.end_array();
  http::Response response = list_head(when.revision);
  response.body = std::move(body);
  co_return response;
}

Body list_definitions(const Call& call) {
  const std::string* const name = call.query.find("for");
  const auto is_named = [name](ipam::ObjectKind kind) { return to_string(kind) == *name; };
  if (name != nullptr && std::ranges::none_of(ipam::kinds_with_fields, is_named))
    return Answer{invalid_parameter(
        "for", "for must be network, allocation, reservation or vlan, not " + quoted(*name))};
  const auto moment = read_moment(call.query);
  if (!moment) return Answer{moment.error()};
  return Run{call.consistency, [query = Query(call.query), at = *moment](Steps& steps) {
               return read_definitions(steps, query, at);
             }};
}

}  // namespace

Routes custom_field_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/custom-fields",
       .handler = list_definitions,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"key", "for", "at"},
       .group = "custom-fields",
       .summary = "List custom fields in the order of their creation",
       .returns = "[]CustomField",
       .problems = {invalid_parameter, revision_compacted}},
      {.method = http::Method::post,
       .pattern = "/custom-fields",
       .handler = define_field<create_record<ipam::CustomField>>,
       .access = for_editors_of_all_vrfs,
       .traits = Trait::plan_write,
       .body = create_body<ipam::CustomField>(),
       .operation = {"custom_field.create"},
       .group = "custom-fields",
       .summary = "Define a custom field",
       .status = 201,
       .returns = "CustomField",
       .problems = {invalid_field, custom_field_exists, too_many_custom_fields}},
      {.method = http::Method::get,
       .pattern = "/custom-fields/{id}",
       .handler = show_record<ipam::CustomField>,
       .access = for_viewers,
       .traits = Trait::reads_data | Trait::if_match,
       .parameters = {"at"},
       .group = "custom-fields",
       .summary = "Get a custom field",
       .returns = "CustomField",
       .problems = {custom_field_not_found, invalid_parameter, revision_compacted}},
      {.method = http::Method::get,
       .pattern = "/custom-fields/{id}/invalid",
       .handler = get_misfits,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .group = "custom-fields",
       .summary = "Count the objects that do not fit a custom field",
       .returns = "InvalidObjects",
       .problems = {custom_field_not_found}},
      {.method = http::Method::patch,
       .pattern = "/custom-fields/{id}",
       .handler = define_field<update_record<ipam::CustomField>>,
       .access = for_editors_of_all_vrfs,
       .traits = Trait::plan_write | Trait::if_match,
       .body = update_body<ipam::CustomField>("description"),
       .operation = {"custom_field.update", "field-1"},
       .group = "custom-fields",
       .summary = "Update a custom field (JSON merge patch)",
       .returns = "CustomField",
       .problems = {invalid_field, custom_field_not_found, custom_field_exists,
                    too_many_custom_fields}},
      {.method = http::Method::delete_,
       .pattern = "/custom-fields/{id}",
       .handler = delete_record<ipam::CustomField>,
       .access = for_editors_of_all_vrfs,
       .traits = Trait::plan_write | Trait::if_match,
       .operation = {"custom_field.delete", "field-1"},
       .group = "custom-fields",
       .summary = "Delete a custom field and keep its values",
       .status = 204,
       .problems = {custom_field_not_found}},
  };
}

}  // namespace api
