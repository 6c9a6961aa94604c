// Settings and helpers that the tests of src/oidc share.
#pragma once

#include <doctest/doctest.h>

#include <boost/json.hpp>
#include <string_view>

#include "oidc/responses.hpp"
#include "oidc/settings.hpp"

inline oidc::Settings sample_settings() {
  oidc::Settings settings;
  settings.issuer = "https://login.test";
  settings.client_id = "ipam";
  settings.redirect_uri = "https://ipam.test/";
  return settings;
}

inline oidc::Url sample_url() { return *oidc::parse_url("https://login.test/x"); }

inline boost::json::object json_object(std::string_view text) {
  return boost::json::parse(text).as_object();
}

template <class T>
void check_failure(const oidc::Outcome<T>& outcome, oidc::Failure::Kind kind,
                   std::string_view part) {
  CAPTURE(part);
  REQUIRE_FALSE(outcome);
  CAPTURE(outcome.error().detail);
  CHECK(outcome.error().kind == kind);
  CHECK(outcome.error().detail.find(part) != std::string::npos);
}

inline constexpr auto kind_refused = oidc::Failure::Kind::refused;
inline constexpr auto kind_failed = oidc::Failure::Kind::provider_failed;
