#include "server/requests/auth_requirement.hpp"

#include <utility>

#include "server/datadir/directory_use.hpp"

namespace server {

AuthMode auth_mode_at_start(std::optional<bool> setting, const NodeSpec& spec,
                            const NodeFiles& files) {
  if (setting) return *setting ? AuthMode::required : AuthMode::off;
  if (stores_auth_requirement(files)) return AuthMode::required;
  return spec.cluster_mode ? AuthMode::undecided : AuthMode::off;
}

AuthRequirement::AuthRequirement(AuthMode mode, Replica& replica, raft::Node& node,
                                 std::function<void()> on_decided)
    : mode_(mode), replica_(replica), node_(node), on_decided_(std::move(on_decided)) {}

void AuthRequirement::note_state() {
  if (is_recorded()) settle(AuthMode::required);
}

void AuthRequirement::decide(std::move_only_function<void()> done) {
  node_.read([this, done = std::move(done)](bool is_up_to_date) mutable {
    note_state();
    if (is_up_to_date && replica_.failure().empty()) settle(AuthMode::off);
    done();
  });
}

bool AuthRequirement::has_work() const {
  if (mode_ == AuthMode::off || is_in_flight_ || node_.stopping() || !node_.core().leader())
    return false;
  return mode_ == AuthMode::undecided || !is_recorded();
}

void AuthRequirement::advance() {
  if (!has_work()) return;
  is_in_flight_ = true;
  if (mode_ == AuthMode::undecided)
    decide([this] { is_in_flight_ = false; });
  else
    replica_.write({"system", ipam::RequireAuthentication()},
                   [this](const WriteResult&) { is_in_flight_ = false; });
}

bool AuthRequirement::is_recorded() const {
  return replica_.state_machine().counters().requires_authentication;
}

void AuthRequirement::settle(AuthMode mode) {
  if (mode_ != AuthMode::undecided) return;
  mode_ = mode;
  on_decided_();
}

}  // namespace server
