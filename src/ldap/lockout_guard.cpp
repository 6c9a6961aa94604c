#include "ldap/lockout_guard.hpp"

#include <utility>

namespace ldap {

Outcome<void> LockoutGuard::attempt(const ServicePassword& password, Time now, Time deadline,
                                    const std::function<Outcome<void>()>& bind) {
  std::unique_lock lock(mutex_);
  if (!bind_ended_.wait_until(lock, deadline, [this] { return !is_binding_; }))
    return directory_failed("cannot bind as the service account: an earlier bind has no response");
  if (password == refused_ && now < retry_at_) return std::unexpected(refusal_);
  const auto end_bind = [this, &lock] {
    lock.lock();
    is_binding_ = false;
    bind_ended_.notify_all();
  };
  is_binding_ = true;
  lock.unlock();
  Outcome<void> outcome = {};
  try {
    outcome = bind();
  } catch (...) {
    end_bind();
    throw;
  }
  end_bind();
  if (outcome) accepted_ = password;
  if (outcome || outcome.error().kind != Failure::Kind::service_password) return outcome;
  refused_ = password;
  refusal_ = outcome.error();
  if (refusal_.can_lock_account) {
    const bool has_worked = std::exchange(accepted_, {}) == password;
    retry_at_ = has_worked ? now + wrong_secret_hours : Time::max();
    refusal_.detail +=
        ". To avoid a lockout, this node has stopped sending the password. Save its "
        "file again to retry";
  } else {
    retry_at_ = now + refused_secret_seconds;
  }
  return std::unexpected(refusal_);
}

}  // namespace ldap
