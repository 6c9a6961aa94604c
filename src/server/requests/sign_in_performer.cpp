#include "server/requests/sign_in_performer.hpp"

#include <algorithm>
#include <chrono>
#include <exception>
#include <utility>

#include "api/auth/proxy_sign_in.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "cli/common/output.hpp"

namespace server {
namespace {

// The real cause of a late failure can name a person, and /health needs no token.
constexpr const char* logged_cause = "the log of this node has the cause";

std::int64_t sign_in_clock_ms() {
  const auto elapsed = std::chrono::steady_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(elapsed).count();
}

api::Answer answer_of_failure(const oidc::Failure& failure) {
  const bool is_refusal = failure.kind == oidc::Failure::Kind::refused;
  return {api::problem(is_refusal ? api::Problem::unauthenticated : api::Problem::provider_failed,
                       failure.detail)};
}

api::Answer answer_of_start(const oidc::Start& start) {
  std::string body;
  api::JsonWriter json(body);
  json.begin_object();
  json.text("state", start.state);
  json.text("verifier", start.verifier);
  json.text("url", start.url);
  json.end_object();
  http::Response response = api::json_response(200, std::move(body));
  response.headers.push_back({"Cache-Control", "no-store"});
  return {std::move(response)};
}

http::Response too_many_sign_ins(const http::Request& request, const std::string& source) {
  std::string detail = "the password was not checked, because too many sign-ins from this address "
                       "have failed or are still waiting; try again in a minute";
  if (request.header("X-Forwarded-For") != nullptr && source == api::peer_of({}, request).source)
    detail += ". Everybody behind this proxy shares that limit until an admin adds the proxy to "
              "--proxy-addresses";
  return api::problem(api::Problem::too_many_attempts, detail);
}

void count_sign_in(SignInCounts& counts, int status) {
  switch (status) {
    case 200: ++counts.ok; break;
    case 401: ++counts.refused; break;
    case 403: ++counts.forbidden; break;
    case 502: ++counts.provider_failed; break;
    default: ++counts.unavailable; break;
  }
}

}  // namespace

SignInPerformer::SignInPerformer(asio::io_context& io, const oidc::Settings& provider,
                                 const ldap::Settings& directory, api::SessionRules rules,
                                 Replica& replica, raft::Node& node, Executor& executor,
                                 NodeMetrics& metrics, SignInLog& log, base::Logger& logger)
    : rules_(std::move(rules)),
      replica_(replica),
      node_(node),
      executor_(executor),
      counts_(metrics.sign_ins),
      log_(log),
      rate_(sign_in_requests_per_second, api::rate_clients_max, sign_in_burst_seconds),
      calls_(io) {
  if (directory.is_on())
    directory_.emplace(directory);
  else
    provider_.emplace(provider);
  keeper_.emplace(io, directory_ ? &*directory_ : nullptr, provider_ ? &*provider_ : nullptr,
                  rules_.issuer, replica, node, metrics, logger);
}

SignInPerformer::~SignInPerformer() { cancel_calls(); }

void SignInPerformer::perform(api::Action action, const http::Request& request,
                              const std::string& source, std::int64_t now_ms, Executor::Done done) {
  api::AskProvider ask = std::get<api::AskProvider>(std::move(action.body));
  // Count the outcome of the sign-in for the metrics. A successful first step is not counted,
  // because the outcome is only known after the second step.
  auto counted = [this, is_start = ask.step == api::AskProvider::Step::start,
                  done = std::move(done)](http::Response response) mutable {
    if (!is_start || response.status != 200) count_sign_in(counts_, response.status);
    done(std::move(response));
  };
  auto checked = check_attempt(ask, request, source, now_ms);
  const AttemptId id = next_attempt_++;
  attempts_.emplace(id, Attempt{action.route, std::move(counted), source});
  if (!checked) return conclude(id, api::Answer{checked.error()});
  if (const auto dropped = calls_.submit({id, source, call_for(id, std::move(ask))}))
    conclude(*dropped,
             api::Answer{api::problem(api::Problem::overloaded,
                                      "nobody was signed in, because too many sign-ins are "
                                      "waiting for the identity provider; try again")});
}

api::Refusable<> SignInPerformer::check_attempt(const api::AskProvider& ask,
                                                const http::Request& request,
                                                const std::string& source, std::int64_t now_ms) {
  if (is_stopped_) return std::unexpected(api::problem_shutting_down());
  if ((ask.step == api::AskProvider::Step::password) != directory_.has_value())
    return std::unexpected(api::problem(
        api::Problem::sign_in_off, directory_
                                       ? "this server has no OpenID Connect provider; sign in with "
                                         "your directory password"
                                       : "this server takes no passwords; sign in at its OpenID "
                                         "Connect provider"));
  if (auto checked = api::check_session_origin(rules_, request); !checked)
    return std::unexpected(api::problem(api::Problem::forbidden, checked.error()));
  if (!rate_.admit(source, now_ms))
    return std::unexpected(api::denied(api::Denial::too_many_requests));
  const auto is_in_flight = [&source](const auto& entry) {
    return entry.second.source == source && !entry.second.is_verified;
  };
  if (directory_ &&
      wrong_passwords_.are_too_many(source, now_ms, std::ranges::count_if(attempts_, is_in_flight)))
    return std::unexpected(too_many_sign_ins(request, source));
  return {};
}

ProviderCalls::Work SignInPerformer::call_for(AttemptId id, api::AskProvider ask) {
  const auto deadline = std::chrono::steady_clock::now() + provider_timeout;
  return [this, id, deadline, ask = std::move(ask)]() -> std::function<void()> {
    try {
      return directory_ ? ask_directory(id, ask, deadline) : ask_provider(id, ask, deadline);
    } catch (const std::exception& error) {
      const api::Answer answer{api::problem_for_status(500, error.what())};
      return [this, id, answer] { conclude(id, answer); };
    }
  };
}

std::function<void()> SignInPerformer::ask_provider(AttemptId id, const api::AskProvider& ask,
                                                    Deadline deadline) {
  if (ask.step == api::AskProvider::Step::start) {
    const auto start = provider_->start(deadline);
    const api::Answer answer = start ? answer_of_start(*start) : answer_of_failure(start.error());
    return [this, id, answer, failure = start ? "" : start.error().detail] {
      keeper_->note_call(Stage::cached_start, failure);
      conclude(id, answer);
    };
  }
  const auto person = provider_->finish(ask.code, ask.verifier, deadline);
  if (!person)
    return [this, id, failure = person.error()] {
      if (failure.kind != oidc::Failure::Kind::refused || failure.is_about_client_secret)
        keeper_->note_call(Stage::sign_in, logged_cause);
      conclude(id, answer_of_failure(failure), {failure.is_about_client_secret});
    };
  const api::VerifiedPerson verified{person->issuer, person->subject,     person->name,
                                     person->groups, person->claim_names, person->group_problems};
  return [this, id, verified] { create_session(id, verified); };
}

std::function<void()> SignInPerformer::ask_directory(AttemptId id, const api::AskProvider& ask,
                                                     Deadline deadline) {
  return [this, id, person = directory_->sign_in(ask.user, ask.password, deadline)] {
    if (!person) return report_directory_failure(id, person.error());
    create_session(id, {.issuer = rules_.issuer,
                        .subject = person->subject,
                        .name = person->name,
                        .groups = person->groups,
                        .is_from_directory = true});
  };
}

// All refusals have the same response, and only the log has their cause.
void SignInPerformer::report_directory_failure(AttemptId id, const ldap::Failure& failure) {
  if (!attempts_.contains(id)) return;
  const bool is_refusal = failure.kind == ldap::Failure::Kind::refused;
  if (failure.has_begun && !is_refusal)
    keeper_->note_call(Stage::sign_in, logged_cause);
  else
    keeper_->note_call(Stage::connection, is_refusal ? "" : failure.detail);
  if (is_refusal || failure.has_begun)
    wrong_passwords_.note(attempts_.at(id).source, sign_in_clock_ms());
  if (!is_refusal)
    return conclude(id,
                    api::Answer{api::problem(api::Problem::provider_failed,
                                             "the directory cannot be used: " + failure.detail)},
                    {failure.kind == ldap::Failure::Kind::service_password});
  conclude(id,
           api::Answer{api::problem(api::Problem::unauthenticated,
                                    "the name or the password is wrong, or the account is locked, "
                                    "is disabled or needs a new password")},
           {.hidden_detail = cli::printable(failure.detail)});
}

// Waits for a read barrier before checking the person's grants, so that a grant that was just added
// through another node is taken into account.
void SignInPerformer::create_session(AttemptId id, api::VerifiedPerson person) {
  if (!attempts_.contains(id)) return;
  attempts_.at(id).is_verified = true;
  keeper_->note_call(Stage::sign_in);
  node_.read([this, id, person = std::move(person)](bool is_up_to_date) {
    if (!is_up_to_date) return conclude(id, api::Answer{api::problem_read_timeout()});
    if (replica_.is_replacing_state())
      return conclude(id, api::Answer{api::problem_installing_snapshot()});
    conclude(id,
             api::new_session(rules_, person, replica_.state_machine(), replica_.expiry_clock()));
  });
}

void SignInPerformer::conclude(AttemptId id, api::Body body, const SignInCause& cause) {
  auto entry = attempts_.extract(id);
  if (entry.empty()) return;
  Attempt& attempt = entry.mapped();
  if (cause.is_about_client_secret) ++counts_.client_secret_failures;
  auto logged = [this, cause, source = std::move(attempt.source),
                 done = std::move(attempt.done)](http::Response response) mutable {
    log_.note_response(response, source, sign_in_clock_ms(), cause);
    done(std::move(response));
  };
  executor_.perform({0, std::move(body), attempt.route}, std::move(logged));
}

void SignInPerformer::cancel_calls() {
  if (provider_) provider_->stop();
  if (directory_) directory_->stop();
}

void SignInPerformer::stop() {
  is_stopped_ = true;
  keeper_->stop();
  cancel_calls();
  while (!attempts_.empty())
    conclude(attempts_.begin()->first, api::Answer{api::problem_shutting_down()});
}

}  // namespace server
