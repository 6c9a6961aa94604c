#include "server/requests/provider_keeper.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <asio/post.hpp>
#include <exception>
#include <utility>

#include "api/core/warnings.hpp"
#include "cli/common/output.hpp"
#include "ipam/index/access/grant_table.hpp"

namespace server {
namespace {

constexpr std::size_t tokens_copied_per_turn = 500;

// A worker thread must not throw.
template <class Failure, class Call>
auto without_exceptions(const Call& call) -> decltype(call()) {
  try {
    return call();
  } catch (const std::exception& error) {
    return std::unexpected(Failure{.detail = error.what()});
  }
}

std::string unknown_group_warning(const std::string& group, const ldap::Survey& survey) {
  const auto found = survey.unknown_groups.find(group);
  if (found == survey.unknown_groups.end()) return {};
  return fmt::format(
      "The grant was added, but neither the directory nor a token has the group '{}'. {}", group,
      found->second.empty()
          ? "Check its spelling with `ipam server --check-directory USER`."
          : fmt::format("The directory's spelling is '{}', so replace the grant.", found->second));
}

}  // namespace

ProviderKeeper::ProviderKeeper(asio::io_context& io, ldap::Directory* directory,
                               oidc::Provider* provider, std::string issuer, Replica& replica,
                               raft::Node& node, NodeMetrics& metrics, base::Logger& logger)
    : io_(io),
      directory_(directory),
      provider_(provider),
      issuer_(std::move(issuer)),
      replica_(replica),
      node_(node),
      metrics_(metrics),
      logger_(logger),
      calls_(io) {}

void ProviderKeeper::advance() {
  if (!is_leading()) metrics_.directory_doubt.clear();
  if (is_busy_ || is_stopped_) return;
  const bool runs_rounds = directory_ != nullptr && is_leading();
  const auto waited = Clock::now() - began_at_;
  const bool retries = has_failed_ || (!runs_rounds && !metrics_.provider.failure().empty());
  const bool is_due = is_requested_ || (runs_rounds && round_term_ != node_.core().term()) ||
                      (is_leading() && waited >= round_interval_minutes) ||
                      (retries && waited >= round_retry_seconds);
  if (!is_due) return;
  is_busy_ = true;
  is_requested_ = has_failed_ = false;
  began_at_ = Clock::now();
  input_ = {};
  if (runs_rounds) return begin_round();
  if (provider_ != nullptr) return check_provider();
  ask_directory();
}

void ProviderKeeper::note_call(ProviderHealth::Stage stage, const std::string& failure) {
  if (is_stopped_) return;
  const auto now =
      std::chrono::duration_cast<ProviderHealth::Time>(Clock::now().time_since_epoch());
  if (failure.empty()) return metrics_.provider.note_success(stage, now);
  const char* const peer = directory_ != nullptr ? "directory" : "OpenID Connect provider";
  metrics_.provider.note_failure(
      stage, fmt::format("sign-ins at the {} fail: {}", peer, cli::printable(failure)), now);
}

void ProviderKeeper::check_provider() {
  auto work = [this]() -> std::function<void()> {
    const auto result = without_exceptions<oidc::Failure>(
        [this] { return provider_->check(Clock::now() + provider_timeout); });
    return [this, result] {
      note_call(ProviderHealth::Stage::connection, result ? "" : result.error().detail);
      is_busy_ = false;
    };
  };
  calls_.submit({0, "round", std::move(work)});
}

// A new leader may not have applied all sign-ins yet.
void ProviderKeeper::begin_round() {
  round_term_ = node_.core().term();
  node_.read([this](bool is_up_to_date) {
    if (!is_up_to_date) return abandon_round();
    const ipam::StateMachine& state = replica_.state_machine();
    input_ = {.issuers = ipam::issuers_of(issuer_, state.counters()),
              .is_issuer_recorded = !state.counters().directory_issuer.empty(),
              .as_of = ipam::Revision(replica_.applied().value()),
              .now = node_.time_ms()};
    input_.grants.reserve(state.grants().all().size());
    for (const auto& [id, grant] : state.grants().all()) input_.grants.push_back(grant);
    copy_tokens_after({});
  });
}

void ProviderKeeper::copy_tokens_after(ipam::TokenId last) {
  if (!is_leading()) return abandon_round();
  const ipam::ExpiryClock clock = replica_.expiry_clock();
  for (std::size_t count = 0; count < tokens_copied_per_turn; ++count) {
    const ipam::Token* const token = replica_.state_machine().token_after(last);
    if (token == nullptr) return ask_directory();
    last = token->id;
    if (!clock.has_expired(*token)) input_.tokens.push_back(*token);
  }
  asio::post(io_, [this, last] { copy_tokens_after(last); });
}

// With an empty input, this only checks that the directory is usable.
void ProviderKeeper::ask_directory() {
  auto work = [this, input = std::exchange(input_, {})]() -> std::function<void()> {
    const auto survey = without_exceptions<ldap::Failure>([&] {
      return directory_->survey(survey_request_for(input), Clock::now() + provider_timeout,
                                Clock::now() + round_minutes_max);
    });
    const auto failure = survey ? std::nullopt : std::optional(survey.error());
    return [this, failure, decision = decide_round(input, survey)]() mutable {
      conclude(std::move(decision), failure);
    };
  };
  // A full queue drops only checks of groups, because their source has the most calls.
  if (const auto dropped = calls_.submit({0, "round", std::move(work)})) release(*dropped, "");
}

void ProviderKeeper::conclude(RoundDecision decision, const std::optional<ldap::Failure>& failure) {
  note_call(ProviderHealth::Stage::connection,
            failure && !failure->has_begun ? failure->detail : "");
  has_failed_ = failure.has_value();
  if (!is_leading()) {
    is_busy_ = false;
    return;
  }
  metrics_.directory_doubt = fmt::format("{}", fmt::join(decision.doubts, "; "));
  for (const std::string& detail : decision.details)
    logger_.write(base::LogLevel::warning, "ldap",
                  "access was not updated: " + cli::printable(detail));
  commands_ = std::move(decision.commands);
  write_from(0);
}

// Only one command is in flight, so the writes of clients pass between them.
void ProviderKeeper::write_from(std::size_t index) {
  if (!is_leading()) return abandon_round();
  if (index == commands_.size()) {
    const std::chrono::duration<double> took = Clock::now() - began_at_;
    logger_.write(
        index > 0 ? base::LogLevel::info : base::LogLevel::debug, "ldap",
        fmt::format("a round over the directory took {:.2f} s and {} writes", took.count(), index));
    is_busy_ = false;
    return;
  }
  replica_.write({"system", std::move(commands_[index])}, [this, index](const WriteResult& result) {
    if (std::holds_alternative<WriteFailure>(result)) return abandon_round();
    asio::post(io_, [this, index] { write_from(index + 1); });
  });
}

void ProviderKeeper::abandon_round() {
  has_failed_ = true;
  is_busy_ = false;
}

// The grant exists by now, so a directory that does not respond causes no warning. A later round
// marks the grant.
void ProviderKeeper::check_group(const std::string& group, http::Response response,
                                 Executor::Done done) {
  if (directory_ == nullptr || is_stopped_ || response.status >= 300 ||
      group == ipam::everybody_group)
    return done(std::move(response));
  bool is_of_token = false;
  replica_.state_machine().for_each_token([&](const ipam::Token& token) {
    if (!token.owner && std::ranges::binary_search(token.groups, group)) is_of_token = true;
  });
  if (is_of_token) return done(std::move(response));

  const std::uint64_t id = next_held_++;
  held_.emplace(id, HeldResponse{std::move(response), std::move(done)});
  const auto deadline = Clock::now() + group_check_seconds;
  auto work = [this, id, group, deadline]() -> std::function<void()> {
    const ldap::SurveyRequest request{.groups = {group}};
    const auto survey = without_exceptions<ldap::Failure>(
        [&] { return directory_->survey(request, deadline, deadline); });
    return [this, id, warning = survey ? unknown_group_warning(group, *survey) : ""] {
      release(id, warning);
    };
  };
  if (const auto dropped = calls_.submit({id, "group", std::move(work)})) release(*dropped, "");
}

void ProviderKeeper::release(std::uint64_t id, const std::string& warning) {
  auto entry = held_.extract(id);
  if (entry.empty()) return;
  if (!warning.empty()) api::add_warnings(entry.mapped().response, {warning});
  entry.mapped().done(std::move(entry.mapped().response));
}

void ProviderKeeper::stop() {
  is_stopped_ = true;
  while (!held_.empty()) release(held_.begin()->first, "");
}

}  // namespace server
