#include "ldap/lockout_guard.hpp"

#include <fmt/format.h>

namespace ldap {

Outcome<base::Ok> LockoutGuard::attempt(const ServicePassword& password, Time now, Time deadline,
                                        const std::function<Outcome<base::Ok>()>& bind) {
  std::unique_lock lock(mutex_);
  if (!bind_ended_.wait_until(lock, deadline, [this] { return !is_binding_; }))
    return directory_failed("cannot bind as the service account: an earlier bind has no response");
  if (password == refused_ && now < retry_at_) {
    Failure failure = refusal_;
    failure.detail += fmt::format(
        ". To avoid a lockout, this node waits {} min before it sends the same password, unless "
        "you save its file again",
        std::chrono::ceil<std::chrono::minutes>(retry_at_ - now).count());
    return base::fail(failure);
  }
  const auto end_bind = [this, &lock] {
    lock.lock();
    is_binding_ = false;
    bind_ended_.notify_all();
  };
  is_binding_ = true;
  lock.unlock();
  Outcome<base::Ok> outcome = base::Ok{};
  try {
    outcome = bind();
  } catch (...) {
    end_bind();
    throw;
  }
  end_bind();
  if (!outcome && outcome.error().kind == Failure::Kind::service_password) {
    refused_ = password;
    refusal_ = outcome.error();
    retry_at_ = refusal_.can_lock_account ? now + wrong_secret_hours : now + refused_secret_seconds;
  }
  return outcome;
}

}  // namespace ldap
