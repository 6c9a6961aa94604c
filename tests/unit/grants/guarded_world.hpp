// A World that authenticates its requests as a server does, for the tests of grants.
#pragma once

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <string>
#include <vector>

#include "api/auth/sign_in.hpp"
#include "tests/unit/api/both_apis.hpp"
#include "tests/unit/api/sample_writes.hpp"
#include "tests/unit/api/sessions.hpp"

namespace api_test {

using Credentials = std::vector<http::Header>;

inline Credentials person_in(const std::string& groups, const std::string& name = "alice") {
  return {{"X-Forwarded-User", name}, {"X-Forwarded-Groups", groups}};
}

inline Credentials bearer_of(const std::string& secret) {
  return {{"Authorization", "Bearer " + secret}};
}

// The inherited perform() skips authentication and sends its request as an admin.
struct GuardedWorld : World {
  api::SignInRules sign_in{.is_required = true};

  GuardedWorld() {
    sign_in.local_hash = base::sha256("local");
    sign_in.proxy.is_enabled = true;
    sign_in.proxy.addresses = {*ipam::parse_prefix("127.0.0.1/32")};
    sign_in.sessions = usual_session_rules();
  }

  api::Identity identify(const Credentials& who) const {
    http::Request request = get("networks");
    request.headers = who;
    request.client_address = "127.0.0.1";
    return api::Authentication(sign_in, request).identify(state, now);
  }

  http::Response as(const Credentials& who, const http::Request& request) {
    if (netbox::has_path(request.path))
      return netbox::translated(perform(netbox::route(request, identify(who))));
    return perform(api::route(request, identify(who)));
  }

  // Creates a grant for the group, and returns the credentials of a person who is only in that
  // group. `fields` holds additional JSON members for the grant.
  Credentials grant(const std::string& group, const std::string& role,
                    const std::string& fields = {}) {
    succeed(*this, post("grants", fmt::format(R"({{"group":"{}","role":"{}"{}{}}})", group, role,
                                              fields.empty() ? "" : ",", fields)));
    return person_in(group);
  }

  Credentials token(const std::string& name, const std::string& role,
                    const std::string& fields = {}) {
    const http::Response made =
        perform(post("tokens", fmt::format(R"({{"name":"{}","role":"{}"{}{}}})", name, role,
                                           fields.empty() ? "" : ",", fields)));
    REQUIRE_MESSAGE(made.status == 201, made.body);
    return bearer_of(text_at(made, "secret"));
  }

  Credentials session(const api::VerifiedPerson& person) {
    return {cookie_from(finish_sign_in(*this, person, sign_in.sessions))};
  }

  Credentials personal_token(const Credentials& owner, const std::string& name,
                             const std::string& fields = {}) {
    const std::string body =
        fmt::format(R"({{"name":"{}"{}{}}})", name, fields.empty() ? "" : ",", fields);
    const http::Response made = as(owner, post("whoami/tokens", body));
    REQUIRE_MESSAGE(made.status == 201, made.body);
    return bearer_of(text_at(made, "secret"));
  }

  http::Request undo_of_last_write() const {
    return post(fmt::format("revisions/{}/undo", revision().value()));
  }

  // Sends a write as an admin, and returns the request that undoes it.
  http::Request written(const http::Request& write) {
    succeed(*this, write);
    return undo_of_last_write();
  }

  http::Response check_allowed(const Credentials& who, const http::Request& request) {
    http::Response response = as(who, request);
    CHECK_MESSAGE(response.status < 300, request.path, " ", request.body, ": ", response.body);
    return response;
  }

  // Checks that the request gets a 403 response that contains `text`, and that it changes nothing.
  void check_forbidden(const Credentials& who, const http::Request& request,
                       std::string_view text = {}) {
    const std::string before = everything_in(*this);
    const http::Response response = as(who, request);
    INFO(request.path, " ", request.body, ": ", response.body);
    CHECK(response.status == 403);
    CHECK(response.body.find(text) != std::string::npos);
    CHECK((everything_in(*this) == before));
  }
};

// A World with two sites and two groups. The group london has the editor role for the site London.
// The group servers has the allocator role in two subnets of London.
struct TwoSiteWorld : GuardedWorld {
  Credentials london;
  Credentials servers;

  TwoSiteWorld() {
    for (const char* network : {
             R"({"cidr":"10.1.0.0/16","metadata":{"site":"London"}})",
             R"({"cidr":"10.1.1.0/24","gateway":"10.1.1.1","quarantine_seconds":600})",
             R"({"cidr":"10.1.2.0/24","tags":["app"]})",
             R"({"cidr":"10.1.128.0/24","metadata":{"site":"Paris"}})",
             R"({"cidr":"10.0.0.0/16","metadata":{"site":"Paris","tenant":"Acme"}})",
             R"({"cidr":"10.0.1.0/24","tags":["app","paris"]})",
         })
      succeed(*this, post("networks", network));
    succeed(*this, post("vrfs", R"({"name":"blue"})"));
    london = grant("london", "editor", R"("site":"London")");
    servers = grant("servers", "allocator", R"("within":"10.1.0.0/22")");
  }

  std::string label_path(ipam::LabelKind kind, std::string_view name) {
    for (const auto& label : boost::json::array(parsed(perform(get("labels"))).as_array()))
      if (label.at("kind").as_string() == to_string(kind) && label.at("name").as_string() == name)
        return "labels/" + std::string(label.at("id").as_string());
    throw std::runtime_error("there is no such label");
  }
};

inline http::Request allocation_in(std::string_view network, std::string_view fields = {}) {
  return post("allocations", fmt::format(R"({{"network_id":"{}"{}{}}})", network,
                                         fields.empty() ? "" : ",", fields));
}

}  // namespace api_test
