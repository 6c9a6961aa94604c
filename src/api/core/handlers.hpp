// What a handler gets, and the responses that several handlers share. A handler is a pure function
// that turns one checked request into an action. Only its row (route_table.hpp) refers to it.
#pragma once

#include <boost/json/fwd.hpp>
#include <string_view>

#include "api/core/action.hpp"
#include "api/core/query.hpp"
#include "api/core/text.hpp"
#include "http/message.hpp"

namespace api {

class Fields;

// Lives during one call of route(): a renderer that outlives it copies what it needs.
struct Call {
  const http::Request& request;
  std::string_view id;  // what stands for {id} in the path; never empty where there is one
  const Query& query;
  Consistency consistency = Consistency::linearizable;
  const Caller& caller;
  std::string_view inner_id = {};  // what stands for the second placeholder, where there is one
  // In place of the request's body, where that has been parsed; whoever reads it takes it.
  boost::json::object* object = nullptr;
  std::optional<ipam::TimeMs> now = {};  // as given to route()
  bool is_netbox_strict = false;         // The server runs with --netbox-strict.
  // call_handler() sets the following members.
  Fields* body = nullptr;
  bool is_dry_run = false;  // Only a handler whose response differs in a dry run needs this.
  // This is set for a read whose filter can name custom fields. It is valid only in the handler.
  const ipam::Catalog* catalog = nullptr;

  // The fields of the body. If the body is invalid, they are empty and already have a problem.
  Fields& fields() const { return *body; }
};

using Handler = Body(const Call&);

// What several handlers say.
http::Response vrf_not_found(const ipam::VrfReference& vrf);  // 404 "VRF not found: …"
http::Response network_not_found(std::string_view id);     // 404 "network not found: …"
http::Response allocation_not_found(std::string_view id);  // 404 "allocation not found: …"
http::Response invalid_cidr(std::string_view detail);      // 400
// 201 with the one network, or with an array of them.
http::Response render_created_network(const ipam::Outcome& outcome);
http::Response render_created_networks(const ipam::Outcome& outcome);

inline constexpr std::uint64_t prefix_length_max = 128;

}  // namespace api
