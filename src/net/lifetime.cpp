#include "net/lifetime.hpp"

#include <fmt/format.h>

#include "base/utc_text.hpp"

namespace net {
namespace {

std::string utc_text(std::time_t second) { return base::utc_text("{:%FT%TZ}", second); }

}  // namespace

std::string Lifetime::describe(std::time_t now) const {
  if (now < not_before) return fmt::format("{} is not valid before {}", name, utc_text(not_before));
  return fmt::format("{} {} at {}", name, now < not_after ? "expires" : "expired",
                     utc_text(not_after));
}

}  // namespace net
