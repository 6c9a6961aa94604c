// Performs the steps of signing in (api::AskProvider) at an OpenID Connect provider or a directory.
// These requests need no token, so they have their own rate limit, and they write to the log only
// after a person has been verified. Runs on the io thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "api/auth/failed_attempts.hpp"
#include "api/auth/new_session.hpp"
#include "api/auth/request_rate.hpp"
#include "api/auth/session_cookie.hpp"
#include "api/core/refusable.hpp"
#include "ldap/directory.hpp"
#include "oidc/provider.hpp"
#include "server/requests/executor.hpp"
#include "server/requests/provider_calls.hpp"
#include "server/requests/provider_keeper.hpp"
#include "server/requests/sign_in_log.hpp"

namespace server {

// The rate limits for each client IP address. Both steps of a sign-in count toward them.
inline constexpr std::uint32_t sign_in_requests_per_second = 20;
inline constexpr std::uint32_t sign_in_burst_seconds = 10;

class SignInPerformer {
 public:
  SignInPerformer(asio::io_context& io, const oidc::Settings& provider,
                  const ldap::Settings& directory, api::SessionRules rules, Replica& replica,
                  raft::Node& node, Executor& executor, NodeMetrics& metrics, SignInLog& log,
                  base::Logger& logger);
  ~SignInPerformer();
  SignInPerformer(const SignInPerformer&) = delete;
  SignInPerformer& operator=(const SignInPerformer&) = delete;

  // Performs one step of a sign-in. `source` is the client's IP address, and `now_ms` comes from a
  // monotonic clock. REQUIRES: the body of the action is an AskProvider.
  void perform(api::Action action, const http::Request& request, const std::string& source,
               std::int64_t now_ms, Executor::Done done);
  // Responds to every request that is waiting for the identity provider, and cancels the calls to
  // the provider.
  void stop();
  ProviderKeeper& keeper() { return *keeper_; }

 private:
  struct Attempt {
    const api::Route* route = nullptr;
    Executor::Done done;
    std::string source = {};
    bool is_verified = false;
  };
  using Stage = ProviderHealth::Stage;
  using AttemptId = std::uint64_t;
  using Deadline = oidc::Provider::Deadline;

  api::Refusable<> check_attempt(const api::AskProvider& ask, const http::Request& request,
                                 const std::string& source, std::int64_t now_ms);
  ProviderCalls::Work call_for(AttemptId id, api::AskProvider ask);
  // These two run on a worker thread, so they use no member except provider_ and directory_. They
  // return what the io thread does next.
  std::function<void()> ask_provider(AttemptId id, const api::AskProvider& ask, Deadline deadline);
  std::function<void()> ask_directory(AttemptId id, const api::AskProvider& ask, Deadline deadline);
  void report_directory_failure(AttemptId id, const ldap::Failure& failure);
  void create_session(AttemptId id, api::VerifiedPerson person);
  // Finishes the sign-in attempt by executing `body`. Does nothing if stop() has already responded
  // to the attempt's request.
  void conclude(AttemptId id, api::Body body, const SignInCause& cause = {});
  void cancel_calls();

  const api::SessionRules rules_;
  Replica& replica_;
  raft::Node& node_;
  Executor& executor_;
  SignInCounts& counts_;
  SignInLog& log_;
  api::RequestRate rate_;
  api::FailedAttempts wrong_passwords_;
  std::map<AttemptId, Attempt> attempts_;
  AttemptId next_attempt_ = 1;
  bool is_stopped_ = false;
  // Exactly one of these two is set.
  std::optional<oidc::Provider> provider_;
  std::optional<ldap::Directory> directory_;
  // These are declared last and destroyed first, because their threads use those two.
  std::optional<ProviderKeeper> keeper_;
  ProviderCalls calls_;
};

}  // namespace server
