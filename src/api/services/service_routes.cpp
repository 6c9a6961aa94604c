// The routes below /services. They use this node's table of services, and need no leader.
#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "api/core/field_parsers.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/services/service_table.hpp"
#include "base/assert.hpp"

namespace api {
namespace {

constexpr std::uint64_t success_age_seconds_max = 100 * service_interval_seconds_max;

// A report as it was received, before its VRF has been looked up and its times have been set.
struct ReceivedReport {
  Service service;
  ipam::VrfReference vrf;
  std::optional<std::uint64_t> success_age_seconds;
};

void write_service(JsonWriter& json, std::string_view id, const Service& service,
                   const ipam::StateMachine& state, ipam::TimeMs now) {
  json.begin_object();
  json.text("id", id);
  json.text("name", service.name);
  json.text("kind", service.kind);
  json.text("state", is_silent(service, now) ? "silent" : to_string(service.status.state));
  json.id("vrf_id", service.vrf);
  json.key("vrf");
  const ipam::Vrf* const vrf = state.vrf(service.vrf);
  vrf != nullptr ? json.text(vrf->name) : json.null();
  json.text("target", service.target);
  json.key("token");
  service.token ? json.text(service.reporter) : json.null();
  json.count("interval_seconds", service.interval_seconds);
  json.moment("reported_at", service.reported_at);
  json.key("last_success_at");
  service.last_success_at ? json.moment(*service.last_success_at) : json.null();
  json.key("counts");
  json.begin_object();
  for (const auto& [name, count] : service.status.counts) json.count(name, count);
  json.end_object();
  write_tags(json, service.status.messages, "messages");
  json.end_object();
}

std::optional<std::uint64_t> service_number_of(const boost::json::value& value, std::uint64_t max) {
  const std::int64_t* const number = value.if_int64();
  if (number == nullptr || *number < 0 || std::cmp_greater(*number, max)) return std::nullopt;
  return static_cast<std::uint64_t>(*number);
}

// Reads the field `seconds_since_success`. Fields::whole_number() is not used, because it refuses
// zero.
std::optional<std::uint64_t> read_success_age(Fields& fields) {
  constexpr std::string_view name = "seconds_since_success";
  if (!fields.has(name)) return std::nullopt;
  const auto seconds = service_number_of(fields.members().at(name), success_age_seconds_max);
  if (!seconds)
    fields.refuse(
        name, fmt::format("{} must be a whole number from 0 to {}", name, success_age_seconds_max));
  return seconds;
}

std::string checked_service_text(Fields& fields, std::string_view name, std::string_view text) {
  if (text.size() > service_text_bytes_max)
    fields.refuse(name, fmt::format("{} has a string of {} bytes, but the maximum is {}", name,
                                    text.size(), service_text_bytes_max));
  return as_service_text(text);
}

ServiceStatus read_service_status(Fields& fields) {
  ServiceStatus status;
  const std::string state = fields.unchecked_text("state").value_or("");
  if (const auto parsed = parse_service_state(state))
    status.state = *parsed;
  else
    fields.refuse("state",
                  fmt::format("state must be ok, pending or failing, not {}", quoted(state)));
  for (const std::string& message : fields.texts("messages", service_messages_max))
    status.messages.push_back(checked_service_text(fields, "messages", message));
  const boost::json::object* const counts = fields.object("counts");
  if (counts == nullptr) return status;
  if (counts->size() > service_counts_max)
    fields.refuse("counts", fmt::format("counts must have at most {} members, not {}",
                                        service_counts_max, counts->size()));
  for (const auto& member : *counts) {
    const std::string name(member.key());
    const auto count = service_number_of(member.value(), JsonWriter::exact_number_max);
    if (!is_service_word(name))
      fields.refuse("counts", fmt::format("a name in counts must have {}, not {}",
                                          service_word_rule, quoted(name)));
    else if (!count)
      fields.refuse("counts", fmt::format("counts.{} must be a whole number from 0 to 2^53", name));
    else
      status.counts.emplace(name, *count);
  }
  return status;
}

ReceivedReport read_service_report(const Call& call) {
  Fields& fields = call.fields();
  Service service{.token = call.caller.token,
                  .reporter = as_service_text(call.caller.actor),
                  .name = std::string(call.id),
                  .kind = fields.unchecked_text("kind").value_or("")};
  if (!is_service_word(service.kind))
    fields.refuse(
        "kind", fmt::format("kind must have {}, not {}", service_word_rule, quoted(service.kind)));
  service.status = read_service_status(fields);
  service.target =
      checked_service_text(fields, "target", fields.unchecked_text("target").value_or(""));
  service.interval_seconds = fields.whole_number("interval_seconds", service_interval_seconds_max)
                                 .value_or(service_interval_seconds_default);
  auto age = read_success_age(fields);
  if (!age && service.status.state == ServiceState::ok) age = 0;
  const std::string vrf = fields.text("vrf", service_text_bytes_max);
  return {std::move(service), vrf.empty() ? ipam::vrf_default : parse_vrf(vrf), age};
}

http::Response store_service_report(const ReceivedReport& report, const Caller& caller,
                                    ServiceTable& table, const ipam::StateMachine& state,
                                    ipam::TimeMs now) {
  const ipam::Vrf* const vrf = state.vrf(report.vrf);
  if (vrf == nullptr || !caller.may_see(vrf->id)) return api::vrf_not_found(report.vrf);
  Service service = report.service;
  service.vrf = vrf->id;
  service.reported_at = now;
  if (const auto age = report.success_age_seconds)
    service.last_success_at =
        std::max<ipam::TimeMs>(now - static_cast<ipam::TimeMs>(*age) * 1000, 0);
  const std::string id = service_id(service);
  if (const auto stored = table.report(std::move(service)); stored != ServiceTable::Stored::yes) {
    const bool is_own = stored == ServiceTable::Stored::token_is_full;
    return problem(Problem::too_many_services,
                   fmt::format("the report was not stored, because {} can have at most {} "
                               "services. Remove unused ones with `ipam service forget`",
                               is_own ? "one token" : "a server",
                               is_own ? services_per_token_max : services_max));
  }
  std::string body;
  JsonWriter json(body);
  write_service(json, id, table.entries().at(id), state, now);
  return json_response(200, std::move(body));
}

http::Response render_service_list(const Caller& caller, const ServiceTable& table,
                                   const ipam::StateMachine& state, ipam::TimeMs now) {
  std::vector<const std::pair<const std::string, Service>*> visible;
  for (const auto& entry : table.entries())
    if (caller.may_see(entry.second.vrf)) visible.push_back(&entry);
  std::ranges::sort(visible, [](const auto* left, const auto* right) {
    return std::tie(left->second.name, left->first) < std::tie(right->second.name, right->first);
  });
  std::string body;
  JsonWriter json(body);
  json.begin_array();
  for (const auto* entry : visible) write_service(json, entry->first, entry->second, state, now);
  json.end_array();
  return json_response(200, std::move(body));
}

Body report_service(const Call& call) {
  if (!is_service_name(call.id))
    return Answer{problem(Problem::invalid_parameter,
                          fmt::format("the name of a service must have {}, not {}",
                                      service_name_rule, quoted(call.id)))};
  return UseServices{std::bind_front(store_service_report, read_service_report(call), call.caller)};
}

Body list_services(const Call& call) {
  return UseServices{std::bind_front(render_service_list, call.caller)};
}

Body forget_service(const Call& call) {
  return UseServices{
      [id = std::string(call.id)](ServiceTable& table, const ipam::StateMachine&, ipam::TimeMs) {
        if (table.forget(id)) return no_content();
        return problem(Problem::service_not_found,
                       fmt::format("this node has no service with the ID {}", quoted(id)));
      }};
}

}  // namespace

Routes service_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/services",
       .handler = list_services,
       .access = for_viewers,
       .group = "services",
       .summary = "List the services that have reported their status, sorted by name",
       .returns = "[]Service"},
      {.method = http::Method::put,
       .pattern = "/services/{id}",
       .handler = report_service,
       .access = for_viewers,
       .traits = Trait::repeatable,
       .body = {required("kind"), required("state"), "vrf", in_example("target"),
                "interval_seconds", "seconds_since_success", in_example("counts"), "messages"},
       .group = "services",
       .summary = "Report the status of the service with this name",
       .returns = "Service",
       .problems = {invalid_field, invalid_parameter, vrf_not_found, too_many_services}},
      {.method = http::Method::delete_,
       .pattern = "/services/{id}",
       .handler = forget_service,
       .access = for_admins,
       .group = "services",
       .summary = "Remove a service from the list by its ID",
       .status = 204,
       .problems = {service_not_found}},
  };
}

}  // namespace api
