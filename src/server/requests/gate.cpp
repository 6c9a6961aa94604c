#include "server/requests/gate.hpp"

#include <chrono>
#include <utility>

#include "api/auth/cross_origin.hpp"
#include "api/core/forwarded.hpp"
#include "api/core/problems.hpp"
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

}  // namespace

http::Sender Gate::sender_of(const http::Request& request) const {
  return api::sender_of(options_.sign_in, request,
                        netbox::is_open(request) ? api::Denial::no_token : identify(request));
}

void Gate::perform(const http::Request& request, Executor::Done done) {
  const api::Origins origins = options_.sign_in.origins;
  const bool is_netbox = netbox::has_path(request.path);
  if (is_netbox || !origins.empty() || !api::forwarded_prefix(request).empty())
    done = [&request, origins, is_netbox, done = std::move(done)](http::Response response) mutable {
      if (is_netbox) response = netbox::translated(std::move(response));
      api::prefix_links(request, response);
      api::allow_origin(origins, request, response);
      done(std::move(response));
    };
  auto begin = [this, &request, came = steady_ms(), done = std::move(done)]() mutable {
    if (steady_ms() - came <= turn_wait_ms_max) return admit(request, std::move(done));
    http::Response refusal = api::problem(
        api::Problem::overloaded, "this client's other requests take all of its share of the node: "
                                  "nothing was changed; try again, with fewer at a time");
    executor_.perform({0, api::Answer{std::move(refusal)}}, std::move(done));
  };
  const bool reads = request.method == http::Method::get || request.method == http::Method::head;
  request.client.in_turn(reads ? http::Lane::reads : http::Lane::writes, std::move(begin));
}

void Gate::admit(const http::Request& request, Executor::Done done) {
  if (options_.has_page)
    if (auto file = page::answer(request))
      return executor_.perform({0, api::Answer{*std::move(file)}}, std::move(done));
  if (auto preflight = api::answer_preflight(options_.sign_in.origins, request))
    return executor_.perform({0, api::Answer{*std::move(preflight)}}, std::move(done));
  const api::Identity identity = identify(request);
  if (identity != api::Identity(api::Denial::unknown_token))
    return perform_as(request, identity, std::move(done));
  if (attempts_.are_too_many(api::address_of(options_.sign_in.proxy, request), steady_ms()))
    return perform_as(request, api::Denial::too_many_attempts, std::move(done));
  perform_behind_barrier(request, std::move(done));
}

// Only a secret that turns out to be nobody's counts: many requests with a new token may be on
// their way to a node that does not know it yet. Trying many at once gains nothing against 256
// bits, and they share the barrier.
void Gate::perform_behind_barrier(const http::Request& request, Executor::Done done) {
  auto looked_up = [this, &request, done = std::move(done)](bool is_up_to_date) mutable {
    if (!is_up_to_date) {
      auto response = node_.stopping() ? api::problem_shutting_down() : api::problem_read_timeout();
      return executor_.perform({0, api::Answer{std::move(response)}}, std::move(done));
    }
    const api::Identity identity = identify(request);
    if (identity == api::Identity(api::Denial::unknown_token))
      attempts_.note(api::address_of(options_.sign_in.proxy, request), steady_ms());
    perform_as(request, identity, std::move(done));
  };
  node_.read(std::move(looked_up));
}

void Gate::perform_as(const http::Request& request, const api::Identity& identity,
                      Executor::Done done) {
  if (is_too_fast(request, identity))
    return perform_as(request, api::Denial::too_many_requests, std::move(done));
  if (const auto* denial = std::get_if<api::Denial>(&identity)) count(*denial);
  if (const auto* caller = std::get_if<api::Caller>(&identity)) note_use(*caller);
  const auto route = netbox::has_path(request.path) ? netbox::route : api::route;
  api::Action action;
  try {
    action = route(request, identity);
  } catch (const std::exception& error) {  // no session is below a turn to catch it
    action.body = api::Answer{api::problem_for_status(500, error.what())};
  }
  executor_.perform(std::move(action), std::move(done), request.client, request.body.size());
}

void Gate::count(api::Denial denial) {
  switch (denial) {
    case api::Denial::no_token:
    case api::Denial::untrusted_proxy: ++counts_.without_token; break;
    case api::Denial::unknown_token: ++counts_.unknown_token; break;
    case api::Denial::expired_token: ++counts_.expired_token; break;
    case api::Denial::too_many_attempts: ++counts_.too_many_attempts; break;
    case api::Denial::too_many_requests: ++counts_.too_many_requests; break;
    case api::Denial::revoked_token: break;  // said by the executor, of a request that was let in
  }
}

// Where the rate is off this costs a comparison.
bool Gate::is_too_fast(const http::Request& request, const api::Identity& identity) {
  const auto* caller = std::get_if<api::Caller>(&identity);
  if (rate_.is_off() || caller == nullptr) return false;
  const std::string client = api::counted_as(options_.sign_in, request, *caller);
  return !client.empty() && !rate_.admit(client, steady_ms());
}

api::Identity Gate::identify(const http::Request& request) const {
  if (netbox::is_open(request)) return api::Caller{"nobody", ipam::Role::viewer};
  return api::identify(options_.sign_in, request, replica_.state_machine(),
                       replica_.expiry_clock());
}

void Gate::note_use(const api::Caller& caller) {
  const ipam::Token* const token =
      caller.token ? replica_.state_machine().token(caller.token) : nullptr;
  if (token == nullptr) return;
  const bool is_noted = token->last_used_at && std::abs(node_.time_ms() - *token->last_used_at) <
                                                   ipam::token_use_interval_ms;
  if (!is_noted) used_.insert(token->id);
}

void Gate::note_uses() {
  if (used_.empty() || noting_ || node_.stopping()) return;
  ipam::TouchTokens touch;
  for (const ipam::TokenId id : std::exchange(used_, {}))
    if (replica_.state_machine().token(id) != nullptr) touch.tokens.push_back(id);
  noting_ = true;
  // Where it fails the next use is noted: a time to the minute needs no retry.
  replica_.write({"system", std::move(touch)}, [this](WriteResult) { noting_ = false; });
}

}  // namespace server
