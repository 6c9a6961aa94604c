#include "api/router/networks_by_cidr.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <map>
#include <memory>

#include "api/core/field_parsers.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/query/network_name.hpp"
#include "api/query/past_plan.hpp"
#include "api/query/reader_at.hpp"

namespace api {
namespace {

// A CIDR without a VRF is looked up in every VRF, and all lookups of a request share one step.
constexpr std::size_t cidr_lookups_max = 200'000;

bool lists_parameter(const Route& route, std::string_view name) {
  return std::ranges::find(route.parameters, name) != route.parameters.end();
}

bool has_network_in_target(const Route& route) {
  return route.pattern.starts_with("/networks/{id}") || lists_parameter(route, "network_id");
}

bool looks_like_cidr(std::string_view name) { return name.find('/') != std::string_view::npos; }

std::optional<std::string> string_field(const boost::json::object& object, const char* name) {
  const boost::json::value* const value = object.if_contains(name);
  if (value == nullptr || !value->is_string()) return std::nullopt;
  return std::string(value->get_string());
}

// A request whose CIDRs can be replaced by ids. It points into its own body and cannot be copied.
class RequestWithCidrs {
 public:
  RequestWithCidrs(const Route& route, const Call& call, HandleRequest handle)
      : request_(call.request), id_(call.id), caller_(call.caller), handle_(std::move(handle)) {
    if (has_network_in_target(route)) read_target(route, call.query);
    if (route.operation.name == "allocation.create" || route.operation.name == "network.merge" ||
        route.pattern == "/transactions")
      read_body(route);
  }
  RequestWithCidrs(const RequestWithCidrs&) = delete;
  RequestWithCidrs& operator=(const RequestWithCidrs&) = delete;

  bool has_cidrs() const { return has_cidrs_; }
  const std::optional<http::Response>& invalid() const { return invalid_; }

  // Returns the action for the ids that were found, or for a valid placeholder before the lookup.
  Body action() {
    http::Request request = request_;
    std::string id = id_;
    if (!body_.is_null()) request.body = boost::json::serialize(body_);
    if (other_parameters_) request.query = *other_parameters_;
    for (const Mention& mention : mentions_) {
      if (mention.place == Place::path) {
        request.path.replace(request.path.find(id_), id_.size(), mention.id);
        id = mention.id;
      } else if (mention.place == Place::query) {
        request.query += (request.query.empty() ? "network_id=" : "&network_id=") + mention.id;
      }
    }
    return handle_(request, id);
  }

  // Finds the ids. Returns the response if a CIDR matches no network or several networks.
  std::optional<http::Response> look_up(const ipam::StateMachine& plan) {
    std::size_t vrf_count = 0;
    plan.for_each_vrf([&vrf_count](const ipam::Vrf&) { ++vrf_count; });
    std::size_t lookups = 0;
    for (Mention& mention : mentions_) {
      lookups += mention.vrf ? 1 : vrf_count;
      if (lookups > std::max(cidr_lookups_max, vrf_count))
        return problem(Problem::invalid_field,
                       "too many networks are given by CIDR without a VRF; add vrf or use ids",
                       mention.operation);
      const NetworkName name(caller_, mention.prefix,
                             mention.vrf ? std::optional(parse_vrf(*mention.vrf)) : std::nullopt);
      const auto found = name.find(plan, mention.vrf_source, mention.operation);
      if (!found) return found.error();
      mention.id = ipam::to_string((*found)->id);
      if (mention.value != nullptr) *mention.value = mention.id;
    }
    return std::nullopt;
  }

 private:
  enum class Place : std::uint8_t { path, query, body };
  struct Mention {
    Place place = Place::body;
    std::optional<std::string> vrf = {};
    std::string_view vrf_source = "?vrf=";  // how the client can choose a VRF
    boost::json::value* value = nullptr;    // in the body
    std::optional<std::uint32_t> operation = {};
    ipam::Prefix prefix = {};
    std::string id = "net-1";
  };

  void add(std::string_view cidr, Mention mention) {
    has_cidrs_ = true;
    const auto prefix = parse_cidr(cidr);
    if (!prefix) {
      if (!invalid_) invalid_ = problem(Problem::invalid_cidr, prefix.error(), mention.operation);
      return;
    }
    mention.prefix = *prefix;
    if (mention.value != nullptr) *mention.value = mention.id;
    mentions_.push_back(std::move(mention));
  }

  void read_target(const Route& route, const Query& query) {
    const bool is_in_path = route.pattern.starts_with("/networks/{id}") && looks_like_cidr(id_);
    if (is_in_path) add(id_, {Place::path, query.text("vrf")});
    const bool keeps_vrf = !is_in_path && lists_parameter(route, "vrf");
    std::string others;
    for (std::string_view rest = request_.query; !rest.empty();) {
      const std::string_view piece = rest.substr(0, rest.find('&'));
      rest.remove_prefix(std::min(rest.size(), piece.size() + 1));
      const auto pairs = http::parse_query(piece);
      if (!pairs || pairs->empty()) continue;
      const auto& [name, value] = pairs->front();
      if (name == "network_id" && looks_like_cidr(value))
        add(value, {Place::query, query.text("vrf")});
      else if (name != "vrf" || keeps_vrf)
        others += fmt::format("{}{}", others.empty() ? "" : "&", piece);
    }
    if (has_cidrs_) other_parameters_ = std::move(others);
  }

  void read_body(const Route& route) {
    auto parsed = parse_json(request_.body);
    if (!parsed || !parsed->is_object()) return;
    body_ = *std::move(parsed);
    boost::json::object& object = body_.get_object();
    if (route.pattern != "/transactions") {
      read_field(object, route.pattern == "/networks/merge" ? "ids" : "network_id", "vrf", {});
      return;
    }
    boost::json::value* const operations = object.if_contains("operations");
    if (operations == nullptr || !operations->is_array()) return;
    std::uint32_t index = 0;
    for (boost::json::value& operation : operations->get_array()) {
      if (operation.is_object()) read_operation(operation.get_object(), index);
      ++index;
    }
  }

  void read_operation(boost::json::object& operation, std::uint32_t index) {
    const std::string op = string_field(operation, "op").value_or("");
    if (op == "network.create") {
      if (const auto prefix = parse_cidr(string_field(operation, "cidr").value_or("")))
        created_[*prefix][string_field(operation, "vrf").value_or("default")] = index;
    } else if (op == "network.merge") {
      read_field(operation, "ids", "vrf", index);
    } else if (op.starts_with("network.")) {
      // The vrf field of an update moves the network.
      read_field(operation, "id", op == "network.update" ? "from_vrf" : "vrf", index);
    } else {
      read_field(operation, "network_id", "vrf", index);
    }
  }

  // Reads a field that holds one network or an array of networks.
  void read_field(boost::json::object& object, const char* name, const char* vrf_field,
                  std::optional<std::uint32_t> operation) {
    const auto is_cidr = [](const boost::json::value& value) {
      return value.is_string() && looks_like_cidr(value.get_string().c_str());
    };
    const boost::json::value* const given = object.if_contains(name);
    if (given == nullptr ||
        !(given->is_array() ? std::ranges::any_of(given->get_array(), is_cidr) : is_cidr(*given)))
      return;
    Mention mention{Place::body, string_field(object, vrf_field), vrf_field, nullptr, operation};
    if (mention.vrf) object.erase(vrf_field);  // This moves fields, so addresses are taken later.
    const auto add_value = [&](boost::json::value& value) {
      mention.value = &value;
      if (is_cidr(value)) add(std::string(value.get_string()), mention);
    };
    boost::json::value& field = object.at(name);
    if (field.is_array())
      std::ranges::for_each(field.get_array(), add_value);
    else if (!refer_to_created(field, mention.vrf))
      add_value(field);
  }

  // Replaces the CIDR by a reference if an earlier operation creates that network.
  bool refer_to_created(boost::json::value& field, const std::optional<std::string>& vrf) {
    const auto prefix = parse_cidr(std::string(field.get_string()));
    const auto by_vrf = prefix ? created_.find(*prefix) : created_.end();
    if (by_vrf == created_.end()) return false;
    const auto creator = by_vrf->second.find(vrf.value_or("default"));
    if (creator == by_vrf->second.end()) return false;
    field = fmt::format("${}.id", creator->second);
    has_cidrs_ = true;
    return true;
  }

  const http::Request request_;
  const std::string id_;
  const Caller caller_;
  const HandleRequest handle_;
  boost::json::value body_;
  std::optional<std::string> other_parameters_;  // the query without its CIDRs and their VRF
  std::vector<Mention> mentions_;
  std::map<ipam::Prefix, std::map<std::string, std::uint32_t>> created_;  // operations, by VRF
  bool has_cidrs_ = false;
  std::optional<http::Response> invalid_;
};

using SharedRequest = std::shared_ptr<RequestWithCidrs>;

// Looks the CIDRs up in the address plan of the requested moment, and responds with 204.
class CidrLookup : public ReaderAt {
 public:
  CidrLookup(SharedRequest request, std::optional<Moment> moment)
      : ReaderAt(moment), request_(std::move(request)) {}

 protected:
  Step go_on(const View& view) override {
    const ipam::StateMachine* const plan = plan_.state(view, revision());
    if (plan == nullptr) return plan_.step();
    return request_->look_up(*plan).value_or(no_content());
  }
  void accept(const ipam::HistoryAnswer& answer) override { (void)plan_.take(answer); }

 private:
  const SharedRequest request_;
  PlanAt plan_;
};

class ListByCidr : public ListReader {
 public:
  ListByCidr(const SharedRequest& request, std::optional<Moment> moment)
      : request_(request), reader_(std::make_shared<CidrLookup>(request, moment)) {}

  Step next(const View& view) override {
    Step step = reader_->next(view);
    const auto* const response = std::get_if<http::Response>(&step);
    if (is_looked_up_ || response == nullptr || response->status != 204) return step;
    is_looked_up_ = true;
    reader_ = std::get<ReadList>(request_->action()).reader;
    return reader_->next(view);
  }
  void take(const ipam::HistoryAnswer& answer) override { reader_->take(answer); }
  ipam::Revision revision() const override { return reader_->revision(); }
  http::Response head() const override { return reader_->head(); }

 private:
  const SharedRequest request_;
  std::shared_ptr<ListReader> reader_;
  bool is_looked_up_ = false;
};

// The response is rendered from the outcome only, so a replay does not depend on the lookup.
template <class Change>
void look_up_before(Change& change, const SharedRequest& request) {
  change.prepare = [request, then = std::move(change.prepare)](
                       const ipam::StateMachine& plan, ipam::CommandVersion version,
                       ipam::Command& command) -> std::optional<http::Response> {
    if (auto refusal = request->look_up(plan)) return refusal;
    Body action = request->action();
    if (const auto* const answer = std::get_if<Answer>(&action)) return answer->response;
    command.body = std::move(std::get<Change>(action).command.body);
    return then ? then(plan, version, command) : std::nullopt;
  };
}

}  // namespace

bool has_vrf_for_cidr(const Route& route) {
  return has_network_in_target(route) && !lists_parameter(route, "vrf");
}

std::optional<Body> with_networks_by_cidr(const Route& route, const Call& call,
                                          const HandleRequest& handle) {
  const auto request = std::make_shared<RequestWithCidrs>(route, call, handle);
  if (!request->has_cidrs()) return std::nullopt;
  if (const auto& invalid = request->invalid()) return Answer{*invalid};
  Body action = request->action();
  if (auto* const write = std::get_if<Write>(&action)) look_up_before(*write, request);
  if (auto* const dry_run = std::get_if<DryRun>(&action)) look_up_before(*dry_run, request);
  if (auto* const read = std::get_if<Read>(&action))
    read->render = [request](const ipam::StateMachine& plan) {
      if (auto refusal = request->look_up(plan)) return *std::move(refusal);
      return std::get<Read>(request->action()).render(plan);
    };
  if (auto* const list = std::get_if<ReadList>(&action)) {
    const auto moment = read_moment(call.query);
    if (!moment) return Answer{moment.error()};
    list->reader = std::make_shared<ListByCidr>(request, *moment);
  }
  return action;
}

}  // namespace api
