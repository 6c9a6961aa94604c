// Has the executor perform a request as whoever sent it (api/auth/sign_in.hpp), unless they send
// too many. The only way from HTTP to the executor. Runs on the io thread.
//
// A token is looked up in what this node has applied. One that it does not know may be too new for
// it: then it looks once more behind a read barrier, before it says that there is none. One that
// was revoked is of use until this node hears of that, for nothing but a stale read: writes are
// checked where they are applied, other reads behind their barrier.
#pragma once

#include <cstdint>
#include <optional>
#include <set>

#include "api/auth/failed_attempts.hpp"
#include "api/auth/request_rate.hpp"
#include "api/auth/sign_in.hpp"
#include "http/handler.hpp"
#include "netbox/core/bookmarks.hpp"
#include "server/requests/auth_requirement.hpp"
#include "server/requests/executor.hpp"
#include "server/requests/open_access.hpp"
#include "server/requests/sign_in_performer.hpp"

namespace server {

struct GateOptions {
  bool has_page = true;  // --web on: browsers get it from here
  api::SignInRules sign_in = {};
  OpenAccess open_access = {};
  // Of each token and person, or of each address where nobody needs a token; 0: as many as they
  // like. Who has the secret of the data directory is not held up.
  std::uint32_t requests_per_second = 0;
  bool is_netbox_strict = false;
  // One of these is set if sign_in.sessions is on.
  oidc::Settings provider = {};
  ldap::Settings directory = {};
};

class Gate {
 public:
  Gate(asio::io_context& io, const GateOptions& options, Replica& replica, raft::Node& node,
       Executor& executor, AuthRequirement& auth, NodeMetrics& metrics, base::Logger& logger);

  // An http::Admit. The handler has the executor perform the request in the turn of its client.
  http::Admission admit(const http::Request& request);

  void require_authentication() { options_.sign_in.is_required = true; }
  // Called now and then: proposes that the tokens were used which came since.
  void note_uses();
  // Returns nullptr if sign-in is off.
  ProviderKeeper* provider_keeper() { return sign_ins_ ? &sign_ins_->keeper() : nullptr; }
  // Ends the sign-ins that wait for the identity provider.
  void stop();

 private:
  // What is worked out once for each request. Its handler owns it until `done` is called.
  struct Visit {
    const http::Request& request;
    api::Authentication authentication;
    bool is_netbox = false;
    bool is_netbox_open = false;  // netbox::is_open()
  };

  void line_up(const Visit& visit, Executor::Done&& done);
  void perform(const Visit& visit, Executor::Done&& done);
  // If the grants may be outdated, the response is 503 instead of 403.
  void perform_as(const Visit& visit, const api::Identity& identity, Executor::Done&& done,
                  bool are_grants_current = true);
  void perform_anonymously(const Visit& visit, const api::Identity& identity, api::Action&& action,
                           Executor::Done&& done);
  api::Action route(const Visit& visit, const api::Identity& identity);
  void respond(http::Response response, Executor::Done&& done);
  bool is_too_fast(const Visit& visit, const api::Identity& identity);
  api::Identity identify(const Visit& visit) const;
  void count(api::Denial denial);
  void note_use(const api::Caller& caller);

  GateOptions options_;
  Replica& replica_;
  raft::Node& node_;
  Executor& executor_;
  AuthRequirement& auth_;
  api::FailedAttempts attempts_;
  api::RequestRate rate_;
  DeniedRequests& counts_;
  netbox::Bookmarks bookmarks_;
  SignInLog sign_in_log_;
  std::optional<SignInPerformer> sign_ins_;
  std::set<ipam::TokenId> used_;  // and not noted in the state yet; at most as many as there are
  bool noting_ = false;           // a TouchTokens of ours is under way
};

}  // namespace server
