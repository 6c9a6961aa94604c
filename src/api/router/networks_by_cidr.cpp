#include "api/router/networks_by_cidr.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/value.hpp>
#include <map>
#include <memory>
#include <span>

#include "api/core/field_parsers.hpp"
#include "api/core/forwarded.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/steps/write.hpp"
#include "api/query/nearby_plan.hpp"
#include "api/query/network_name.hpp"

namespace api {
namespace {

// The maximum number of lookups per request, all of which run in one step. A CIDR without a VRF
// needs one lookup in every VRF.
constexpr std::size_t cidr_lookups_max = 200'000;

bool looks_like_cidr(std::string_view name) { return name.contains('/'); }

bool is_cidr_parameter(const std::pair<std::string, std::string>& parameter) {
  return parameter.first == "network_id" && looks_like_cidr(parameter.second);
}

// Returns an empty string if the value is not a string.
std::string_view string_in(const boost::json::value& value) {
  const boost::json::string* const text = value.if_string();
  return text != nullptr ? std::string_view(text->data(), text->size()) : std::string_view();
}

// Returns the values of a field as a span. An array gives its elements, any other value gives one
// element, and an absent field gives none.
std::span<boost::json::value> values_in(boost::json::object& object, std::string_view name) {
  boost::json::value* const field = object.if_contains({name.data(), name.size()});
  if (field == nullptr) return {};
  if (boost::json::array* const array = field->if_array()) return {array->data(), array->size()};
  return {field, 1};
}

std::optional<std::string> string_field(const boost::json::object& object, const char* name) {
  const boost::json::value* const value = object.if_contains(name);
  if (value == nullptr || !value->is_string()) return std::nullopt;
  return std::string(string_in(*value));
}

bool has_cidr_in(boost::json::object& object, std::string_view name) {
  return !name.empty() && std::ranges::any_of(values_in(object, name), looks_like_cidr, string_in);
}

// Returns the name of the field in which a transaction operation names its networks, or an empty
// string if it has no such field.
std::string_view network_field_of(const boost::json::object& operation) {
  static const auto by_name = [] {
    std::map<std::string_view, std::string_view> fields;
    for (const Route& route : route_table())
      if (!route.operation.name.empty())
        fields[route.operation.name] = ipam::parse_network_id(route.operation.example_id)
                                           ? route.operation.id_field
                                           : route.networks.in_field;
    return fields;
  }();
  const boost::json::value* const name = operation.if_contains("op");
  const auto found = name != nullptr ? by_name.find(string_in(*name)) : by_name.end();
  return found != by_name.end() ? found->second : std::string_view();
}

boost::json::object* where_of(boost::json::object& body) {
  boost::json::value* const where = body.if_contains("where");
  return where != nullptr ? where->if_object() : nullptr;
}

// A request whose CIDRs have yet to be replaced by network ids. The object holds pointers to its
// own members, so it cannot be copied.
class RequestWithCidrs {
 public:
  RequestWithCidrs(const Route& route, const Call& call, Fields fields, FinishAction finish)
      : route_(route),
        request_(call.request),
        id_(call.id),
        inner_id_(call.inner_id),
        parameters_(call.query.pairs()),
        caller_(call.caller),
        now_(call.now),
        fields_(std::move(fields)),
        finish_(std::move(finish)) {
    find_in_target(call.query.text("vrf"));
    find_in_field(fields_.members(), route.networks.in_field, "vrf", std::nullopt);
    if (route.networks.in_where) find_in_where();
    if (route.networks.in_operations) find_in_operations();
  }
  RequestWithCidrs(const RequestWithCidrs&) = delete;
  RequestWithCidrs& operator=(const RequestWithCidrs&) = delete;

  const std::optional<http::Response>& invalid() const { return invalid_; }
  bool needs_lookup() const { return !cidrs_.empty(); }

  // Finds the network ids. Fails if a CIDR matches no network or several
  // networks.
  Refusable<> look_up(const ipam::StateMachine& plan) {
    std::size_t vrf_count = 0;
    plan.for_each_vrf([&vrf_count](const ipam::Vrf&) { ++vrf_count; });
    std::size_t lookups = 0;
    for (Cidr& cidr : cidrs_) {
      lookups += cidr.vrf ? 1 : vrf_count;
      if (lookups > std::max(cidr_lookups_max, vrf_count))
        return std::unexpected(
            problem(Problem::invalid_field,
                    "too many networks are given by CIDR without a VRF; add vrf or use ids",
                    cidr.operation));
      const NetworkName name(caller_, cidr.prefix,
                             cidr.vrf ? std::optional(parse_vrf(*cidr.vrf)) : std::nullopt);
      const auto found = name.find(plan, cidr.vrf_source, cidr.operation);
      if (!found) return std::unexpected(found.error());
      cidr.id = (*found)->id;
    }
    return {};
  }

  // Calls the handler and returns its action. Call this only once. The handler runs even if the
  // lookup ended in `failure`, for two reasons: the handler reports invalid fields, and a retry
  // needs the handler's write to render the stored outcome.
  Body action(const std::optional<http::Response>& failure) {
    const http::Request with_ids = insert_ids();
    const Query query(std::move(parameters_));
    // The lookup has passed the read barrier, so a read need not wait for it again.
    const Call call{with_ids, id_, query, Consistency::stale, caller_, inner_id_, nullptr, now_};
    Body body = call_handler(route_, call, Fields(std::move(fields_)));
    auto* const write = std::get_if<Write>(&body);
    if (failure && write != nullptr)
      write->early_response = failure;
    else if (failure && !std::holds_alternative<Answer>(body))
      body = Answer{*failure};
    finish_(request_, caller_, body);
    return body;
  }

 private:
  struct Cidr {
    std::variant<std::string*, boost::json::value*> place;  // where the id must be written
    std::optional<std::string> vrf = {};
    // The parameter or field that an error message suggests for choosing a VRF.
    std::string_view vrf_source = "?vrf=";
    std::optional<std::uint32_t> operation = {};
    ipam::Prefix prefix = {};
    ipam::NetworkId id{1};  // This is a dummy id until the network has been found.
  };

  void add(std::string_view text, Cidr cidr) {
    if (const auto prefix = parse_cidr(text)) {
      cidr.prefix = *prefix;
      cidrs_.push_back(std::move(cidr));
    } else if (!invalid_) {
      invalid_ = problem(Problem::invalid_cidr, prefix.error(), cidr.operation);
    }
  }

  void add_values(std::span<boost::json::value> values, Cidr cidr) {
    for (boost::json::value& value : values) {
      cidr.place = &value;
      if (looks_like_cidr(string_in(value))) add(string_in(value), cidr);
    }
  }

  void find_in_target(const std::optional<std::string>& vrf) {
    if (route_.has_vrf_for_cidr())
      std::erase_if(parameters_, [](const auto& parameter) { return parameter.first == "vrf"; });
    if (route_.networks.in_path && looks_like_cidr(id_)) add(id_, {&id_, vrf});
    for (auto& parameter : parameters_)
      if (is_cidr_parameter(parameter)) add(parameter.second, {&parameter.second, vrf});
  }

  // Collects the CIDRs in the field `name`. The field `vrf_field` gives the VRF of these CIDRs. It
  // is removed from the object, because the handler does not accept it.
  void find_in_field(boost::json::object& object, std::string_view name, const char* vrf_field,
                     std::optional<std::uint32_t> operation) {
    if (!has_cidr_in(object, name)) return;
    const std::optional<std::string> vrf = string_field(object, vrf_field);
    // Erase the VRF field before taking pointers to other fields, because erasing moves them.
    if (vrf) object.erase(vrf_field);
    if (!refer_to_created(object.at({name.data(), name.size()}), vrf))
      add_values(values_in(object, name), {{}, vrf, vrf_field, operation});
  }

  // Collects the CIDRs in `where.network_id`. The first value of `where.vrf` gives their VRF, as in
  // the query string of a list. `where.vrf` also stays in effect as a filter.
  void find_in_where() {
    boost::json::object* const where = where_of(fields_.members());
    if (where == nullptr) return;
    Cidr cidr{.place = {}, .vrf_source = "where.vrf"};
    const auto vrfs = values_in(*where, "vrf");
    if (!vrfs.empty() && vrfs.front().is_string()) cidr.vrf = string_in(vrfs.front());
    add_values(values_in(*where, "network_id"), std::move(cidr));
  }

  void find_in_operations() {
    const auto operations = values_in(fields_.members(), "operations");
    for (std::uint32_t index = 0; index < operations.size(); ++index) {
      boost::json::object* const operation = operations[index].if_object();
      if (operation == nullptr) continue;
      const auto op = string_field(*operation, "op");
      if (op == "network.create")
        if (const auto prefix = parse_cidr(string_field(*operation, "cidr").value_or("")))
          created_[{*prefix, string_field(*operation, "vrf").value_or("default")}] = index;
      // In network.update, `vrf` is the destination of a move, so `from_vrf` gives the VRF of the
      // CIDR.
      find_in_field(*operation, network_field_of(*operation),
                    op == "network.update" ? "from_vrf" : "vrf", index);
    }
  }

  // Replaces a CIDR with a reference such as $0.id if an earlier operation creates that network.
  // Returns true if it did.
  bool refer_to_created(boost::json::value& field, const std::optional<std::string>& vrf) const {
    const auto prefix = parse_cidr(string_in(field));
    const auto creator =
        prefix ? created_.find({*prefix, vrf.value_or("default")}) : created_.end();
    if (creator == created_.end()) return false;
    field = fmt::format("${}.id", creator->second);
    return true;
  }

  // Returns a copy of the request with ids in place of the CIDRs. A list builds the link to its
  // next page from this copy. The next page then shows the same network, even if the network's CIDR
  // has changed.
  http::Request insert_ids() {
    const std::string given_id = id_;
    for (const Cidr& cidr : cidrs_)
      std::visit([&cidr](auto* place) { *place = ipam::to_string(cidr.id); }, cidr.place);
    http::Request request = request_;
    if (id_ != given_id) request.path.replace(request.path.find(given_id), given_id.size(), id_);
    request.query = query_without(request.query, "network_id");
    if (route_.has_vrf_for_cidr()) request.query = query_without(request.query, "vrf");
    for (const auto& [name, value] : parameters_)
      if (name == "network_id" && ipam::parse_network_id(value))
        request.query += fmt::format("network_id={}&", value);
    return request;
  }

  const Route& route_;
  const http::Request request_;
  std::string id_;
  const std::string inner_id_;
  Query::Pairs parameters_;
  const Caller caller_;
  const std::optional<ipam::TimeMs> now_;
  Fields fields_;
  const FinishAction finish_;
  std::vector<Cidr> cidrs_;
  // This maps the CIDR and VRF of each network.create operation to its index.
  std::map<std::pair<ipam::Prefix, std::string>, std::uint32_t> created_;
  std::optional<http::Response> invalid_;
};

Task<http::Response> serve_with_cidrs(Steps& steps, const Route& route, RequestWithCidrs& request,
                                      std::optional<Moment> moment) {
  std::optional<http::Response> failure;
  {  // An earlier plan must not stay loaded for the rest of the request.
    const Refusable<PlanAt> plan = co_await read_plan(steps, moment, std::nullopt);
    failure = plan ? refusal_in(request.look_up(**plan)) : plan.error();
  }
  Body body = request.action(failure);
  co_return co_await perform(steps, route, body);
}

}  // namespace

bool has_cidrs(const Route& route, const Call& call, Fields& fields) {
  const NetworkPlaces& places = route.networks;
  if (places.in_path && looks_like_cidr(call.id)) return true;
  if (places.in_query && std::ranges::any_of(call.query.pairs(), is_cidr_parameter)) return true;
  boost::json::object& body = fields.members();
  if (has_cidr_in(body, places.in_field)) return true;
  boost::json::object* const where = places.in_where ? where_of(body) : nullptr;
  if (where != nullptr && has_cidr_in(*where, "network_id")) return true;
  return places.in_operations &&
         std::ranges::any_of(values_in(body, "operations"), [](boost::json::value& value) {
           boost::json::object* const operation = value.if_object();
           return operation != nullptr && has_cidr_in(*operation, network_field_of(*operation));
         });
}

Body with_networks_by_cidr(const Route& route, const Call& call, Fields fields,
                           FinishAction finish) {
  ASSERT(!route.has(Trait::own_body));
  const auto moment = read_moment(call.query);
  if (!moment) return Answer{moment.error()};
  const auto request =
      std::make_shared<RequestWithCidrs>(route, call, std::move(fields), std::move(finish));
  if (const auto& invalid = request->invalid()) return Answer{*invalid};
  if (!request->needs_lookup()) return request->action(std::nullopt);
  const auto start = [&route, request, at = *moment](Steps& steps) {
    return serve_with_cidrs(steps, route, *request, at);
  };
  return Run{call.consistency, start, Run::Kind::by_cidr};
}

}  // namespace api
