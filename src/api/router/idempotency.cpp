#include "api/router/idempotency.hpp"

#include <fmt/format.h>

#include "api/core/conditions.hpp"
#include "api/core/problems.hpp"
#include "base/assert.hpp"
#include "base/character_set.hpp"
#include "ipam/model/digest.hpp"

namespace api {
namespace {

// Returns the hash that a retry must match to get the stored response. It covers the request, the
// caller's visible VRFs and, for a person, the person's identity. The hash is stored on disk, so
// its computation must never change.
std::uint64_t hash_of_request(const http::Request& request, const Caller& caller) {
  ipam::Digest digest;
  digest.add(http::to_string(request.method));
  digest.add(std::string_view(request.path));
  digest.add(std::string_view(request.query));
  digest.add(std::string_view(request.body));
  if (const auto condition = combined_header(request, "If-Match"))
    digest.add(std::string_view(*condition));
  for (const ipam::VrfId vrf : caller.vrfs) digest.add(vrf.value());
  if (caller.is_person)
    digest.add(std::string_view(caller.identity.empty() ? caller.actor : caller.identity));
  return digest.value();
}

bool is_idempotency_key(std::string_view key) {
  return !key.empty() && key.size() <= ipam::idempotency_key_bytes_max &&
         base::printable_ascii.contains_all(key);
}

}  // namespace

void set_idempotency_key(const Route& route, const http::Request& request, const Caller& caller,
                         Body& body) {
  const std::string* const key = request.header("Idempotency-Key");
  if (key == nullptr) return;
  if (std::holds_alternative<IssueToken>(body)) {
    body = Answer{problem(Problem::invalid_header,
                          "creating a token does not support Idempotency-Key, because the secret "
                          "cannot be shown again. Remove the header. If the response is lost, "
                          "revoke the token by name and create another one")};
    return;
  }
  auto* const write = std::get_if<Write>(&body);
  if (write == nullptr || write->is_dry_run || route.has(Trait::repeatable)) return;
  ASSERT(route.has(Trait::keyed));
  ASSERT(!write->is_repeatable);  // An idempotency key can cover only one command.
  if (!is_idempotency_key(*key)) {
    body = Answer{problem(Problem::invalid_header,
                          fmt::format("Idempotency-Key must be 1 to {} printable ASCII characters",
                                      ipam::idempotency_key_bytes_max))};
    return;
  }
  write->command.idempotency = {*key, hash_of_request(request, caller),
                                ipam::idempotency_seconds_default};
}

}  // namespace api
