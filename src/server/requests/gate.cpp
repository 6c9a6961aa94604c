#include "server/requests/gate.hpp"

#include <asio/async_result.hpp>
#include <asio/use_awaitable.hpp>
#include <chrono>
#include <utility>

#include "api/auth/cross_origin.hpp"
#include "api/core/forwarded.hpp"
#include "api/core/problems.hpp"
#include "api/core/route_table.hpp"
#include "api/core/warnings.hpp"
#include "netbox/route.hpp"
#include "page/page.hpp"

namespace server {
namespace {

// Behind other requests of its own client. Whoever sent it is hardly waiting any longer.
constexpr std::int64_t turn_wait_ms_max = 10'000;

std::int64_t steady_ms() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(
             std::chrono::steady_clock::now().time_since_epoch())
      .count();
}

bool is_denied_as(const api::Identity& identity, api::Denial reason) {
  const auto* const denial = std::get_if<api::Denial>(&identity);
  return denial != nullptr && *denial == reason;
}

bool is_service_report(const api::Action& action) {
  return std::holds_alternative<api::UseServices>(action.body) &&
         action.route->method == http::Method::put;
}

// Returns true if a grant that this node has not yet applied could turn a refusal into a success.
bool may_lack_new_grant(const http::Request& request, const api::Identity& identity) {
  if (const auto* const forbidden = std::get_if<api::Forbidden>(&identity))
    return forbidden->lacks_grant;
  const auto* const caller = std::get_if<api::Caller>(&identity);
  if (caller == nullptr || !(caller->has_grants || caller->is_person)) return false;
  const bool reads = request.method == http::Method::get || request.method == http::Method::head;
  return !reads && !caller->has_role(ipam::Role::allocator);
}

bool may_change_cluster(const http::Request& request, const api::Body& body) {
  if (const auto* run = std::get_if<api::Run>(&body); run && run->kind == api::Run::Kind::by_cidr)
    return request.method != http::Method::get && request.method != http::Method::head;
  return api::proposes_command(body) || std::holds_alternative<api::ChangeMembers>(body);
}

const ipam::CreateGrant* new_grant_in(const api::Action& action) {
  const auto* const write = std::get_if<api::Write>(&action.body);
  return write != nullptr ? std::get_if<ipam::CreateGrant>(&write->command.body) : nullptr;
}

Executor::Done with_warning(Executor::Done done, std::string warning) {
  return [done = std::move(done), warning = std::move(warning)](http::Response response) mutable {
    if (response.status < 300) api::add_warnings(response, {warning});
    done(std::move(response));
  };
}

http::Response problem_of_barrier(const raft::Node& node) {
  return node.stopping() ? api::problem_shutting_down() : api::problem_read_timeout();
}

}  // namespace

Gate::Gate(asio::io_context& io, const GateOptions& options, Replica& replica, raft::Node& node,
           Executor& executor, AuthRequirement& auth, NodeMetrics& metrics, base::Logger& logger)
    : options_(options),
      replica_(replica),
      node_(node),
      executor_(executor),
      auth_(auth),
      rate_(options.requests_per_second),
      counts_(metrics.denied),
      sign_in_log_(logger, options.directory.is_on() ? "ldap" : "oidc") {
  if (options.sign_in.sessions.is_on())
    sign_ins_.emplace(io, options.provider, options.directory, options.sign_in.sessions, replica,
                      node, executor, metrics, sign_in_log_, logger);
}

void Gate::stop() {
  if (sign_ins_) sign_ins_->stop();
}

http::Admission Gate::admit(const http::Request& request) {
  Visit visit{request, api::Authentication(options_.sign_in, request),
              netbox::has_path(request.path), netbox::is_open(request)};
  http::Sender sender =
      visit.authentication.sender(visit.is_netbox_open ? api::Denial::no_token : identify(visit));
  auto handler = [this, visit = std::move(visit)] {
    auto start = [this, &visit](auto done) { line_up(visit, std::move(done)); };
    return asio::async_initiate<const asio::use_awaitable_t<>, void(http::Response)>(
        std::move(start), asio::use_awaitable);
  };
  return {std::move(sender), std::move(handler)};
}

void Gate::line_up(const Visit& visit, Executor::Done&& done) {
  const http::Request& request = visit.request;
  const api::Origins origins = options_.sign_in.origins;
  if (visit.is_netbox || sign_ins_ || !origins.empty() || !api::forwarded_prefix(request).empty())
    done = [&visit, origins, done = std::move(done)](http::Response response) mutable {
      visit.authentication.complete(response);
      if (visit.is_netbox) response = netbox::translated(std::move(response));
      api::prefix_links(visit.request, response);
      api::allow_origin(origins, visit.request, response);
      done(std::move(response));
    };
  auto begin = [this, &visit, came = steady_ms(), done = std::move(done)]() mutable {
    if (steady_ms() - came <= turn_wait_ms_max) return perform(visit, std::move(done));
    respond(api::problem(api::Problem::overloaded,
                         "the request waited too long behind other requests from this client, so "
                         "nothing was changed. Retry with fewer requests at a time"),
            std::move(done));
  };
  const bool reads = request.method == http::Method::get || request.method == http::Method::head;
  request.client.in_turn(reads ? http::Lane::reads : http::Lane::writes, std::move(begin));
}

void Gate::respond(http::Response response, Executor::Done&& done) {
  executor_.perform({0, api::Answer{std::move(response)}}, std::move(done));
}

void Gate::perform(const Visit& visit, Executor::Done&& done) {
  if (!options_.provider.issuer.empty() && visit.request.path == "/")
    sign_in_log_.note_redirect(visit.request.query, visit.authentication.source(), steady_ms());
  if (options_.has_page)
    if (auto file = page::answer(visit.request)) return respond(*std::move(file), std::move(done));
  if (auto preflight = api::answer_preflight(options_.sign_in.origins, visit.request))
    return respond(*std::move(preflight), std::move(done));
  // The token may have expired or been revoked while the request waited for its body or its turn.
  const api::Identity identity = identify(visit);
  if (may_lack_new_grant(visit.request, identity))
    return node_.read([this, &visit, done = std::move(done)](bool is_up_to_date) mutable {
      perform_as(visit, identify(visit), std::move(done), is_up_to_date);
    });
  // The session may be as new as a token, but a wrong cookie never counts as a failed attempt.
  const bool has_unknown_token = is_denied_as(identity, api::Denial::unknown_token);
  if (!has_unknown_token && !is_denied_as(identity, api::Denial::unknown_session))
    return perform_as(visit, identity, std::move(done));
  if (has_unknown_token && attempts_.are_too_many(visit.authentication.source(), steady_ms()))
    return perform_as(visit, api::Denial::too_many_attempts, std::move(done));
  // Only a secret that turns out to be nobody's counts: many requests with a new token may be on
  // their way to a node that does not know it yet. Trying many at once gains nothing against 256
  // bits, and they share the barrier.
  node_.read([this, &visit, done = std::move(done)](bool is_up_to_date) mutable {
    if (!is_up_to_date) return respond(problem_of_barrier(node_), std::move(done));
    const api::Identity latest = identify(visit);
    if (is_denied_as(latest, api::Denial::unknown_token))
      attempts_.note(visit.authentication.source(), steady_ms());
    perform_as(visit, latest, std::move(done));
  });
}

void Gate::perform_as(const Visit& visit, const api::Identity& identity, Executor::Done&& done,
                      bool are_grants_current) {
  const http::Request& request = visit.request;
  if (is_too_fast(visit, identity))
    return perform_as(visit, api::Denial::too_many_requests, std::move(done));
  if (const auto* denial = std::get_if<api::Denial>(&identity)) count(*denial);
  api::Action action = route(visit, identity);
  auto* const answer = std::get_if<api::Answer>(&action.body);
  if (!are_grants_current && answer != nullptr && answer->response.status == 403)
    answer->response = problem_of_barrier(node_);
  if (std::holds_alternative<api::AskProvider>(action.body)) {
    const std::string source = visit.authentication.source();
    if (sign_ins_)
      return sign_ins_->perform(std::move(action), request, source, steady_ms(), std::move(done));
    sign_in_log_.note_response(api::problem_sign_in_off(), source, steady_ms());
  }
  if (auth_.mode() != AuthMode::required && !visit.authentication.is_open())
    return perform_anonymously(visit, identity, std::move(action), std::move(done));
  // The use of a token is recorded by a log entry, which the reports of services must not cause.
  const auto* const caller = std::get_if<api::Caller>(&identity);
  if (caller != nullptr && !is_service_report(action)) note_use(*caller);
  const ipam::CreateGrant* const grant = new_grant_in(action);
  if (grant != nullptr && !sign_ins_ && !options_.sign_in.proxy.is_on() &&
      grant->group == ipam::everybody_group)
    done = with_warning(std::move(done),
                        "The grant reaches nobody, because the group * has only people, and this "
                        "server signs in none. For API tokens, grant one of their groups.");
  if (grant != nullptr && sign_ins_)
    done = [this, group = grant->group, done = std::move(done)](http::Response response) mutable {
      sign_ins_->keeper().check_group(group, std::move(response), std::move(done));
    };
  executor_.perform(std::move(action), std::move(done), request.client, request.body.size());
}

api::Action Gate::route(const Visit& visit, const api::Identity& identity) {
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::system_clock::now().time_since_epoch());
  try {
    if (visit.is_netbox)
      return netbox::route(visit.request, identity, &bookmarks_, options_.is_netbox_strict);
    return api::route_matched(visit.authentication.match(), visit.request, identity, now.count());
  } catch (const std::exception& error) {  // no session is below a turn to catch it
    return {0, api::Answer{api::problem_for_status(500, error.what())}};
  }
}

// While the node is undecided, a change waits for the decision, and so does the refusal of a client
// that may have a valid token. A read proceeds, but its response is withheld if the data has turned
// out to require authentication by then.
void Gate::perform_anonymously(const Visit& visit, const api::Identity& identity,
                               api::Action&& action, Executor::Done&& done) {
  const http::Request& request = visit.request;
  if (auth_.mode() == AuthMode::undecided) {
    if (may_change_cluster(request, action.body) ||
        (std::holds_alternative<api::Forbidden>(identity) && request.header("Authorization")))
      return auth_.decide([this, &visit, done = std::move(done)]() mutable {
        if (auth_.mode() != AuthMode::undecided) return perform(visit, std::move(done));
        respond(executor_.problem_without_leader(), std::move(done));
      });
    done = [this, &visit, done = std::move(done)](http::Response response) mutable {
      if (auth_.mode() == AuthMode::required) return perform(visit, std::move(done));
      done(std::move(response));
    };
  } else if (std::holds_alternative<api::IssueToken>(action.body) ||
             new_grant_in(action) != nullptr) {
    done = with_warning(std::move(done),
                        "Authentication is off, so this server ignores tokens and grants. To "
                        "enforce them, start it with --auth required.");
  }
  executor_.perform(std::move(action), std::move(done), request.client, request.body.size());
}

void Gate::count(api::Denial denial) {
  switch (denial) {
    case api::Denial::no_token:
    case api::Denial::untrusted_proxy: ++counts_.without_token; break;
    case api::Denial::unknown_token: ++counts_.unknown_token; break;
    case api::Denial::unknown_session:
    case api::Denial::other_issuer:
    case api::Denial::suspended:
    case api::Denial::expired_token: ++counts_.expired_token; break;
    case api::Denial::too_many_attempts: ++counts_.too_many_attempts; break;
    case api::Denial::too_many_requests: ++counts_.too_many_requests; break;
    case api::Denial::changed_grants:
    case api::Denial::revoked_token: break;  // said by the executor, of a request that was let in
  }
}

// Where the rate is off this costs a comparison.
bool Gate::is_too_fast(const Visit& visit, const api::Identity& identity) {
  const auto* caller = std::get_if<api::Caller>(&identity);
  if (rate_.is_off() || caller == nullptr) return false;
  const std::string client = visit.authentication.counted_as(*caller);
  return !client.empty() && !rate_.admit(client, steady_ms());
}

api::Identity Gate::identify(const Visit& visit) const {
  if (visit.is_netbox_open) return api::Caller{"nobody", ipam::Role::viewer};
  const api::Authentication& authentication = visit.authentication;
  if (options_.sign_in.is_required)
    return authentication.identify(replica_.state_machine(), replica_.expiry_clock());
  if (authentication.is_open()) return authentication.anybody({});
  api::Identity identity = options_.open_access.identify(visit.request, authentication);
  auto* const caller = std::get_if<api::Caller>(&identity);
  return caller != nullptr ? authentication.anybody(std::move(*caller)) : std::move(identity);
}

void Gate::note_use(const api::Caller& caller) {
  const ipam::Token* const token =
      caller.token ? replica_.state_machine().token(caller.token) : nullptr;
  if (token == nullptr || token->is_session()) return;
  const bool is_noted = token->last_used_at && std::abs(node_.time_ms() - *token->last_used_at) <
                                                   ipam::token_use_interval_ms;
  if (!is_noted) used_.insert(token->id);
}

void Gate::note_uses() {
  if (used_.empty() || noting_ || node_.stopping()) return;
  ipam::TouchTokens touch;
  while (!used_.empty() && touch.tokens.size() < ipam::tokens_max) {
    const ipam::TokenId id = used_.extract(used_.begin()).value();
    if (replica_.state_machine().token(id) != nullptr) touch.tokens.push_back(id);
  }
  noting_ = true;
  // Where it fails the next use is noted: a time to the minute needs no retry.
  replica_.write({"system", std::move(touch)}, [this](WriteResult) { noting_ = false; });
}

}  // namespace server
