// The text that users read for an error of the state machine.
//
// The detail of an ipam::Error is stored with idempotency keys and is included in the state digest,
// so it cannot change for a released command version. Unclear phrases are replaced here instead,
// when the error is rendered. This also covers outcomes that an earlier release has stored.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "ipam/model/errors.hpp"

namespace api {

struct Rewording {
  ipam::ErrorCode code;
  std::string_view stored;
  std::string_view shown;
};

// A test triggers the error of every row, so that a row cannot silently stop matching.
std::span<const Rewording> rewording_table();

std::string detail_for_users(const ipam::Error& error);

}  // namespace api
