#include "api/auth/proxy_sign_in.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "api/core/text.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "ipam/index/access/permissions.hpp"

namespace api {

namespace {

// Returns the nonempty values of all headers with this name.
std::vector<std::string_view> values_of(const http::Request& request, std::string_view name) {
  std::vector<std::string_view> values;
  for (const http::Header& header : request.headers)
    if (base::equal_ignoring_case(header.name, name) && !header.value.empty())
      values.emplace_back(header.value);
  return values;
}

bool is_trusted(const ProxyRules& rules, const http::Request& request,
                const std::optional<ipam::Address>& address) {
  if (!rules.addresses.empty()) {
    const auto has_it = [&address](const ipam::Prefix& prefix) {
      return prefix.contains(*address);
    };
    if (!address || std::none_of(rules.addresses.begin(), rules.addresses.end(), has_it))
      return false;
  }
  if (!rules.secret_hash) return !rules.addresses.empty();
  const auto secrets = values_of(request, proxy_secret_header);
  return secrets.size() == 1 &&
         base::equal_in_constant_time(*rules.secret_hash, base::sha256(secrets.front()));
}

std::string why_no_token(const ProxyRules& rules, const std::string& name, std::string_view groups,
                         const GroupToken* without_token) {
  if (without_token != nullptr)
    return fmt::format("{} is authenticated, but the token {} does not exist or has expired. The "
                       "group {} gets its permissions from that token. Ask an administrator to "
                       "create the token again",
                       quoted(name), quoted(without_token->token), quoted(without_token->group));
  if (groups.empty())
    return fmt::format("{} is authenticated, but the proxy sent no group in {}. Permissions are "
                       "granted to groups, so configure the proxy to send the user's groups",
                       quoted(name), rules.groups_header);
  return fmt::format("{} is authenticated, but none of their groups ({}) has permissions on this "
                     "server. Ask an administrator to give one of the groups a grant, or to add it "
                     "to --proxy-groups",
                     quoted(name), quoted(groups));
}

}  // namespace

std::expected<void, std::string> check_person_name(std::string_view source,
                                                   const std::string& name) {
  TRY_VOID(check_text(source, name, ipam::actor_bytes_max));
  if (name.contains('\n')) return std::unexpected(fmt::format("{} has several lines", source));
  if (name != "system" && name != "cli") return {};
  return std::unexpected(
      fmt::format("the user name {} is reserved for the audit log; use another name", name));
}

std::vector<std::string> groups_with_grants(std::vector<std::string> groups,
                                            const ipam::GrantTable& grants) {
  groups.emplace_back(ipam::everybody_group);
  std::erase_if(groups, [&](const std::string& name) { return grants.of_group(name) == nullptr; });
  std::ranges::sort(groups);
  groups.erase(std::unique(groups.begin(), groups.end()), groups.end());
  return groups;
}

Peer peer_of(const ProxyRules& rules, const http::Request& request) {
  // An IPv4 address has only one notation, so it need not be parsed unless it may be a proxy's.
  const bool has_proxies = !rules.addresses.empty() || rules.secret_hash.has_value();
  if (!has_proxies && !request.client_address.contains(':')) return {false, request.client_address};
  auto address = ipam::parse_address(request.client_address);
  const bool is_proxy = is_trusted(rules, request, address);
  if (is_proxy) {
    // The proxy appends the last address. Any address before it comes from the client.
    const auto fields = values_of(request, "X-Forwarded-For");
    const auto named = base::split_list(fields.empty() ? "" : fields.back());
    if (auto last = named.empty() ? std::nullopt : ipam::parse_address(named.back()))
      address = last;
  }
  if (!address) return {is_proxy, request.client_address};
  if (address->family == ipam::Family::ipv4) return {is_proxy, ipam::to_string(*address)};
  ipam::Prefix network{*address, 64};
  network.base.value &= network.mask();
  return {is_proxy, ipam::to_string(network)};
}

std::optional<Identity> signed_in_by_proxy(const ProxyRules& rules, const http::Request& request,
                                           const ipam::StateMachine& state,
                                           const ipam::ExpiryClock& clock) {
  if (!rules.is_on()) return std::nullopt;
  const auto names = values_of(request, rules.user_header);
  if (names.empty()) return std::nullopt;
  const auto groups_given = values_of(request, rules.groups_header);
  // A repeated header is refused, because one of its copies must have come from the client.
  if (names.size() > 1 || groups_given.size() > 1)
    return Forbidden{fmt::format("the header {} was sent more than once. Configure the proxy to "
                                 "replace the value that clients send",
                                 names.size() > 1 ? rules.user_header : rules.groups_header)};
  const std::string name(names.front());
  if (auto checked = check_person_name("the user name from the proxy", name); !checked)
    return Forbidden{checked.error()};
  const std::string_view text = groups_given.empty() ? "" : groups_given.front();
  const auto groups = base::split_list(text, rules.groups_separator);
  Caller caller{.actor = name, .is_person = true, .person_groups = {groups.begin(), groups.end()}};
  caller.granted_groups = groups_with_grants(caller.person_groups, state.grants());
  const GroupToken* without_token = nullptr;
  for (const GroupToken& rule : rules.groups) {
    if (rule.group != any_group && !std::ranges::contains(groups, rule.group)) continue;
    const ipam::Token* const token = state.token(ipam::TokenReference(rule.token));
    if (token != nullptr && !clock.has_expired(*token)) {
      caller.role = token->role;
      caller.vrfs = token->vrfs;
      caller.token = token->id;
      if (caller.granted_groups.empty() && !ipam::needs_permissions(*token)) return caller;
      break;
    }
    if (without_token == nullptr) without_token = &rule;
  }
  if (caller.take_permissions(state)) return caller;
  return Forbidden{why_no_token(rules, name, text, without_token), true};
}

}  // namespace api
