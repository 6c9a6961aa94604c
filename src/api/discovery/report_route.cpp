// POST /observations and DELETE /observations.
#include <fmt/format.h>

#include <boost/json/value.hpp>
#include <limits>
#include <memory>

#include "api/core/field_parsers.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/core/steps/write.hpp"
#include "api/core/token_secret.hpp"
#include "api/discovery/report_comparison.hpp"
#include "ipam/model/addresses/duid.hpp"
#include "ipam/model/addresses/mac.hpp"

namespace api {
namespace {

constexpr std::size_t report_body_bytes_max = 8u << 20;  // the same as http::Limits::body_bytes_max
// The maximum number of hosts in a report, which is enough for a /16.
constexpr std::size_t report_hosts_max = 65'536;

// Parses one field of a reported host into `sighting`. If the value is invalid, returns a
// description of the valid values.
std::optional<std::string_view> read_host_field(std::string_view name, std::string_view text,
                                                ipam::Sighting& sighting) {
  if (name == "ip") {
    const auto address = ipam::parse_address(text);
    if (!address) return "an IPv4 or IPv6 address";
    sighting.address = *address;
  } else if (name == "mac" && !text.empty()) {
    const auto mac = ipam::parse_mac(text);
    if (!mac || !ipam::is_interface_mac(*mac))
      return "a unicast MAC address such as 00:1c:c4:78:ec:46";
    sighting.mac = ipam::to_number(*mac);
  } else if (name == "duid" && !text.empty()) {
    sighting.duid = ipam::parse_duid(text).value_or("");
    if (sighting.duid.empty()) return "a DUID such as 00:03:00:01:00:1c:c4:78:ec:46";
  } else if (name == "seen_at") {
    const auto time = ipam::parse_rfc3339(text);
    if (!time) return "an RFC 3339 time such as 2030-01-31T12:00:00Z";
    sighting.day = ipam::day_of(*time);
  } else if (name == "evidence") {
    if (text == "reply") sighting.evidence = ipam::Evidence::reply;
    else if (text == "cache") sighting.evidence = ipam::Evidence::cache;
    else if (text == "lease") sighting.evidence = ipam::Evidence::lease;
    else return "reply, cache or lease";
  } else if (name == "hostname" && check_hostname(name, text).has_value() && !has_secret(text)) {
    // A device chooses its own name, so a bad one is dropped and must not block the report.
    sighting.hostname = without_root(text);
  }
  return std::nullopt;
}

// Parses one element of `hosts`. Records a validation error in `fields` if the element is invalid.
ipam::Sighting read_reported_host(Fields& fields, const boost::json::value& host,
                                  std::size_t index) {
  ipam::Sighting sighting{};
  // The default day is today, because ReportComparison replaces any future day with today.
  sighting.day = std::numeric_limits<ipam::Day>::max();
  const boost::json::object* const object = host.if_object();
  if (object == nullptr || !object->contains("ip") || object->at("ip").is_null()) {
    fields.complain(Problem::invalid_field,
                    fmt::format("\"hosts[{}]\" must be an object with the field \"ip\"", index));
    return sighting;
  }
  for (const auto& member : *object) {
    const std::string_view name(member.key().data(), member.key().size());
    if (name == "partial") {
      sighting.is_partial = member.value() == true;
      if (!member.value().is_bool() && !member.value().is_null())
        fields.complain(Problem::invalid_field,
                        fmt::format("\"hosts[{}].partial\" must be true or false", index));
    } else if (name != "ip" && name != "mac" && name != "hostname" && name != "seen_at" &&
               name != "evidence" && name != "duid") {
      fields.complain(Problem::unknown_field,
                      fmt::format("unknown field {} in hosts[{}]; known fields: ip, mac, hostname, "
                                  "seen_at, partial, evidence, duid",
                                  quoted(name), index));
    } else if (const boost::json::string* const value = member.value().if_string()) {
      const std::string_view text(value->data(), value->size());
      if (const auto expected = read_host_field(name, text, sighting))
        fields.complain(Problem::invalid_field, fmt::format("\"hosts[{}].{}\" must be {}, not {}",
                                                            index, name, *expected, quoted(text)));
    } else if (!member.value().is_null()) {
      fields.complain(Problem::invalid_field,
                      fmt::format("\"hosts[{}].{}\" must be a string", index, name));
    }
    if (fields.problem()) break;
  }
  // No list of leases has the static hosts of a network.
  if (sighting.evidence == ipam::Evidence::lease) sighting.is_partial = true;
  return sighting;
}

// Proposes as many commands as the changes need. A dry run previews only the first one.
Task<http::Response> run_report(Steps& steps, Write& write, ReportComparison& comparison) {
  ASSERT(!write.early_response);  // The route takes no CIDR.
  write.early_response = refusal_in(co_await comparison.run(steps));
  for (bool is_first = true;; is_first = false) {
    write.command.body = comparison.take_command();
    const Decided* const decided = co_await propose(steps, write);
    if (const auto* const error = std::get_if<ipam::Error>(&decided->outcome)) {
      if (is_first) co_return problem(*error);
      co_return problem(problem_of(error->code),
                        "the first hosts of the report were recorded, but the others were "
                        "refused: " + error->detail);
    }
    if (write.is_dry_run || !comparison.has_changes()) co_return comparison.response();
  }
}

http::Response render_forgotten(const ipam::Outcome& outcome) {
  if (const auto* const error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
  std::string body;
  JsonWriter json(body);
  json.begin_object();
  json.count("forgotten", std::get<ipam::ObservationReport>(outcome).forgotten);
  json.end_object();
  return json_response(200, std::move(body));
}

Body record_observations(const Call& call) {
  Fields& fields = call.fields();
  ReportComparison::Report report{.now = call.now,
                                  .is_trusted = fields.boolean("trust").value_or(false)};
  report.is_split = fields.boolean("split").value_or(false);
  report.is_damaged = fields.boolean("damaged").value_or(false);
  report.began_at = ipam::Revision(fields.whole_number("began_at_revision", INT64_MAX).value_or(0));
  if (fields.has("vrf")) report.vrf = parse_vrf(fields.text("vrf", ipam::vrf_name_bytes_max));
  const boost::json::array* const hosts = fields.array("hosts");
  if (hosts != nullptr && hosts->size() > report_hosts_max) {
    fields.complain(Problem::invalid_field,
                    fmt::format("hosts must have at most {} elements, not {}. Send several reports",
                                report_hosts_max, hosts->size()));
  } else if (hosts != nullptr) {
    report.sightings.reserve(hosts->size());
    for (std::size_t i = 0; i < hosts->size() && !fields.problem(); ++i)
      report.sightings.push_back(read_reported_host(fields, (*hosts)[i], i));
  } else {
    fields.complain(Problem::invalid_field, "hosts is required");
  }
  if (const auto& refusal = fields.problem()) return Answer{*refusal};
  const auto comparison = std::make_shared<ReportComparison>(std::move(report), call.caller);
  const auto run = [comparison](Steps& steps, Write& write) {
    return run_report(steps, write, *comparison);
  };
  return Write{
      .command = {.body = ipam::Observe{}}, .render = {}, .run = run, .is_repeatable = true};
}

Body forget_observations(const Call& call) {
  const std::string* const within = call.query.find("within");
  if (within == nullptr)
    return Answer{invalid_parameter("within is required: give the CIDR or the address whose "
                                    "observations you want to delete")};
  const auto vacated = call.query.boolean("vacated");
  if (!vacated) return Answer{vacated.error()};
  ipam::VrfReference vrf = ipam::vrf_default;
  if (const std::string* const name = call.query.find("vrf")) {
    if (auto checked = check_text("vrf", *name, ipam::vrf_name_bytes_max); !checked)
      return Answer{invalid_parameter(checked.error())};
    vrf = parse_vrf(*name);
  }
  const auto range = parse_range(*within);
  const bool has_dash = within->contains('-');
  if (has_dash && *vacated && !range)
    return Answer{invalid_parameter("within must be a range such as 10.0.0.5-10.0.0.9, not " +
                                    quoted(*within))};
  if (!range || (has_dash && !*vacated)) return Answer{invalid_cidr(parse_cidr(*within).error())};
  if (*vacated) return Write{{.body = ipam::ForgetVacated{vrf, *range}}, render_forgotten};
  return Write{{.body = ipam::ForgetObservations{vrf, cover_of(range->first, range->last)}},
               render_forgotten};
}

}  // namespace

Routes observation_write_routes() {
  using enum Problem;
  return {
      {.method = http::Method::post,
       .pattern = "/observations",
       .handler = record_observations,
       .access = for_editors,
       .traits = Trait::repeatable | Trait::dry_run,
       .body = {required("hosts"), "vrf", "trust", "began_at_revision", "split", "damaged"},
       .body_bytes_max = report_body_bytes_max,
       .group = "observations",
       .summary = "Report hosts that were seen on the network",
       .header = "X-Ipam-Message",
       .returns = "ObservationReport",
       .problems = {invalid_field, unknown_field, body_too_large, vrf_not_found,
                    too_many_observations}},
      {.method = http::Method::delete_,
       .pattern = "/observations",
       .handler = forget_observations,
       .access = for_editors,
       .traits = Trait::keyed,
       .parameters = {"within", "vrf", "vacated"},
       .group = "observations",
       .summary = "Delete the observations of a CIDR or an address, or free vacated addresses",
       .required_parameter = "within",
       .returns = "ForgetReport",
       .problems = {invalid_parameter, invalid_cidr, vrf_not_found}},
  };
}

}  // namespace api
