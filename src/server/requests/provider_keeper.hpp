// Calls the directory or the OpenID Connect provider outside of sign-ins. The leader runs a round
// over the directory (directory_round.hpp), or checks that the provider responds. Any other node
// only checks whether a failure has ended. SignInPerformer owns this object.
//
// It runs on the io thread. Its calls have their own threads, so they never delay a sign-in.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "ldap/directory.hpp"
#include "oidc/provider.hpp"
#include "server/requests/directory_round.hpp"
#include "server/requests/executor.hpp"
#include "server/requests/provider_calls.hpp"

namespace server {

inline constexpr std::chrono::minutes round_interval_minutes{5};
inline constexpr std::chrono::seconds round_retry_seconds{30};
inline constexpr std::chrono::minutes round_minutes_max{30};
inline constexpr std::chrono::seconds group_check_seconds{2};

class ProviderKeeper {
 public:
  // Exactly one of the two pointers is set. Its target outlives this object, and must be stopped
  // before this object is destroyed.
  ProviderKeeper(asio::io_context& io, ldap::Directory* directory, oidc::Provider* provider,
                 std::string issuer, Replica& replica, raft::Node& node, NodeMetrics& metrics,
                 base::Logger& logger);

  // Begins a round or a check if one is due. It is called several times a second.
  void advance();
  void make_due() { is_requested_ = true; }
  // Records the result of a call for /health. `failure` is empty after a success.
  void note_call(ProviderHealth::Stage stage, const std::string& failure = {});
  // Passes on the response to a new grant, with a warning if nobody has its group.
  void check_group(const std::string& group, http::Response response, Executor::Done done);
  // Passes on the responses that still wait, and ignores the results of running calls.
  void stop();

 private:
  using Clock = std::chrono::steady_clock;
  struct HeldResponse {
    http::Response response;
    Executor::Done done;
  };

  void check_provider();
  void begin_round();
  void copy_tokens_after(ipam::TokenId last);
  void ask_directory();
  void conclude(RoundDecision decision, const std::optional<ldap::Failure>& failure);
  void write_from(std::size_t index);
  void abandon_round();
  void release(std::uint64_t id, const std::string& warning);
  bool is_leading() const { return !is_stopped_ && node_.core().is_leader(); }

  asio::io_context& io_;
  ldap::Directory* const directory_;
  oidc::Provider* const provider_;
  const std::string issuer_;
  Replica& replica_;
  raft::Node& node_;
  NodeMetrics& metrics_;
  base::Logger& logger_;

  bool is_stopped_ = false;
  bool is_busy_ = false;
  bool is_requested_ = false;
  bool has_failed_ = false;  // The last round did not finish.
  raft::Term round_term_;    // The term in which this node began its last round.
  Clock::time_point began_at_ = Clock::now();
  RoundInput input_;
  std::vector<ipam::FollowDirectory> commands_;
  std::map<std::uint64_t, HeldResponse> held_;
  std::uint64_t next_held_ = 1;
  ProviderCalls calls_;  // It is destroyed first, because its threads use other members.
};

}  // namespace server
