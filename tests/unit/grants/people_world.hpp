// A GuardedWorld with signed-in people. Their requests are authenticated in the same steps as on a
// real server.
#pragma once

#include "guarded_world.hpp"

namespace api_test {

// The group netops has the role admin, and the group lab has the role editor.
struct PeopleWorld : GuardedWorld {
  PeopleWorld() {
    succeed(*this, post("networks", R"({"cidr":"10.0.1.0/24"})"));
    grant("netops", "admin");
    grant("lab", "editor");
  }

  Credentials session_of(const std::string& name, const std::string& group = "lab") {
    return session(verified_person(name, {group}));
  }

  // Sends the request with the credentials in its headers, as a client would. Unlike as(), this
  // function authenticates the actual request and post-processes the response as the server does.
  http::Response through_gate(const Credentials& who, http::Request sent) {
    sent.headers.append_range(who);
    sent.client_address = "127.0.0.1";
    const api::Authentication authentication(sign_in, sent);
    const api::Identity identity = authentication.identify(state, now);
    const bool is_netbox = netbox::has_path(sent.path);
    http::Response response =
        perform(is_netbox ? netbox::route(sent, identity) : api::route(sent, identity));
    authentication.complete(response);
    return is_netbox ? netbox::translated(response) : http::with_rendered_body(response);
  }

  bool is_accepted(const Credentials& who) {
    return through_gate(who, get("networks")).status == 200;
  }

  std::string user_of(const Credentials& who) {
    return text_at(through_gate(who, get("whoami")), "user");
  }

  std::size_t count_tokens() const {
    std::size_t count = 0;
    state.for_each_token([&count](const ipam::Token&) { ++count; });
    return count;
  }

  // Proposes a command directly, without the permission checks that a node makes beforehand.
  ipam::Outcome outcome_of(ipam::Command command) {
    ipam::Outcome outcome;
    const auto keep = [&outcome](const ipam::Outcome& given) {
      outcome = given;
      return http::Response();
    };
    perform(api::Action{0, api::Write{std::move(command), keep}});
    return outcome;
  }
};

inline bool mentions(const http::Response& response, std::string_view text) {
  return text_at(response, "detail").contains(text);
}

}  // namespace api_test
