// One run of the model. The seed chooses the requests, the passing of time, restarts and restores,
// and the oracle judges each of them. Every function that acts can throw a Violation.
#pragma once

#include "generators.hpp"
#include "oracle.hpp"
#include "server.hpp"

namespace hosts {

// The generators of both APIs.
const std::vector<Generator>& all_generators();

enum class Delegation : std::uint8_t {
  // No grants. The run draws no random numbers for them, so recorded seeds still replay the same
  // run.
  off,
  on,   // Most requests come from persons and from tokens with groups.
  // Like `on`, but the server treats these callers as the administrator, which disables every check
  // of grants.
  unchecked,
};

class Driver {
 public:
  Driver(std::uint64_t seed, ipam::CommandVersion version, Delegation delegation = Delegation::off);

  // Creates a second VRF, a token that is limited to it, and a few networks. With delegation, it
  // also creates tokens with groups and a few grants.
  void set_up();
  // Performs one random event.
  void step();
  void restart();

  // Both throw NothingToDraw if the request needs an object that does not exist.
  std::set<std::string> reference_fields(const Generator& generator, const api::Caller& caller);
  struct Result {
    bool has_succeeded = false;
    bool had_foreign_reference = false;
  };
  // If `foreign_field` is not empty, only a request that has this field is sent.
  Result send(const Generator& generator, const api::Caller& caller,
              const std::string& foreign_field = {});

  // The holder of a random token, or the administrator if there is no token.
  api::Caller limited_caller();
  // The events so far, one per line. It omits refused requests, except for the last one.
  std::string trace() const;
  // Counts the requests with which a scoped grant changed the address plan. Each one counts for its
  // route, such as "editor POST /api/v1/bulk", and for its caller, such as "editor person".
  const std::map<std::string, int>& delegated_writes() const { return delegated_writes_; }

 private:
  struct Backup {
    Server::Backup data;
    Oracle oracle;
    std::shared_ptr<const Plan> plan;
    ipam::TimeMs time = 0;
  };

  void set_up_delegation();
  void send_until(const std::string& route, const std::function<bool()>& is_done);
  api::Caller any_caller();
  std::optional<api::Caller> person();
  void count_delegated_write(const Generator& generator, const api::Caller& caller);
  void send_any();
  bool exchange(const http::Request& request, const api::Caller& caller, const Intent& intent,
                const std::function<void()>& meanwhile = {});
  bool undo_after_dry_run(const http::Request& request, const api::Caller& caller,
                          const Intent& intent);
  void judge(const api::Caller& caller, const Intent& intent, const json::value& response,
             bool has_succeeded, std::vector<Spot> recorded = {});
  void try_forgotten_addresses();
  void pass_time();
  void restore();
  void scan(const Plan& lost);
  void note(const std::string& event);

  const Delegation delegation_;
  Server server_;
  Scene scene_;
  Oracle oracle_;
  std::vector<std::uint64_t> weights_;  // the running totals for all_generators()
  std::optional<Backup> backup_;
  bool is_interleaving_ = false;
  bool has_changed_plan_ = false;  // It describes the last request that was judged.
  std::map<std::string, int> delegated_writes_;
  std::string trace_;
  std::string last_request_;  // It is empty once the trace has the request.
};

}  // namespace hosts
