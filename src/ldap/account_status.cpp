#include "ldap/account_status.hpp"

#include <algorithm>
#include <chrono>

#include "base/ascii.hpp"
#include "base/text.hpp"

namespace ldap {
namespace {

constexpr std::uint32_t disabled_account_flag = 2;

// An administrator of OpenLDAP sets this impossible time, whereas a lockout sets the current one.
bool is_disabled(const Entry& user) {
  const auto flags = base::parse_integer<std::uint32_t>(user.value("userAccountControl"));
  return (flags.value_or(0) & disabled_account_flag) != 0 ||
         user.value("pwdAccountLockedTime").starts_with("000001010000") ||
         base::equal_ignoring_case(user.value("nsAccountLock"), "true");
}

// Reads a time such as 20300115103000Z or 203001151130+0100 (RFC 4517 §3.3.13), without fractions.
std::optional<std::int64_t> generalized_time_seconds(std::string_view text) {
  const std::size_t zone_at = text.find_first_of("Z+-");
  std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
  if (zone_at == std::string_view::npos || digits.size() < 10) return std::nullopt;
  const auto take = [&digits](std::size_t count) {
    const std::string_view part = digits.substr(0, count);
    digits.remove_prefix(part.size());
    return base::parse_integer<int>(part).value_or(0);
  };
  const std::chrono::year year(take(4));
  const int month = take(2);
  const std::chrono::year_month_day date = year / month / take(2);
  if (!date.ok()) return std::nullopt;
  std::int64_t seconds = std::chrono::sys_days(date).time_since_epoch() / std::chrono::seconds(1);
  for (const int unit : {3600, 60, 1}) seconds += unit * take(2);
  digits = text.substr(zone_at + 1);
  for (const int unit : {3600, 60}) seconds += (text[zone_at] == '-' ? unit : -unit) * take(2);
  return seconds;
}

std::optional<std::int64_t> expiry_seconds_of(const Entry& user) {
  // accountExpires counts units of 100 ns since 1601. Both 0 and the highest value mean "never".
  constexpr std::int64_t units_per_second = 10'000'000;
  constexpr std::int64_t seconds_before_1970 = 11'644'473'600;
  const auto units = base::parse_integer<std::int64_t>(user.value("accountExpires")).value_or(0);
  if (units > 0 && units < INT64_MAX) return units / units_per_second - seconds_before_1970;
  const auto policy_end = generalized_time_seconds(user.value("pwdEndTime"));
  // shadowExpire counts days since 1970, and -1 means "never". Tools also write 0 for that.
  const std::int64_t days = base::parse_integer<int>(user.value("shadowExpire")).value_or(0);
  if (days <= 0) return policy_end;
  return std::min(days * 86'400, policy_end.value_or(INT64_MAX));
}

}  // namespace

std::string_view AccountStatus::obstacle_at(std::int64_t now_seconds) const {
  if (is_disabled) return "the account is disabled";
  if (expires_at_seconds && *expires_at_seconds <= now_seconds) return "the account has expired";
  return needs_new_password ? "the password must be changed" : "";
}

AccountStatus status_of(const Entry& user, bool is_in_active_directory) {
  AccountStatus status{is_disabled(user), expiry_seconds_of(user)};
  // OpenLDAP accepts a bind with such a password, so that the person can change it.
  status.needs_new_password = base::equal_ignoring_case(user.value("pwdReset"), "TRUE");
  if (is_in_active_directory && user.value("userAccountControl").empty())
    status.doubt = "userAccountControl is unreadable, so disabled accounts keep their tokens. " +
                   std::string(domain_read_remedy);
  return status;
}

}  // namespace ldap
