#include "ldap/directory.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/eventfd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "base/try.hpp"
#include "client/channel.hpp"
#include "client/secret_file.hpp"
#include "ldap/accounts.hpp"
#include "ldap/connection.hpp"
#include "net/tls_context.hpp"

namespace ldap {
namespace {

// This is short, so that a host's next IP address can be tried if its first one is unreachable.
constexpr std::chrono::seconds directory_connect_seconds{4};
// The deadline of the sign-in ends every wait before this time.
constexpr std::chrono::hours until_deadline{1};
constexpr client::TlsSettingNames directory_tls_names{
    .authority = "--ldap-ca-file",
    .certificate_and_key = "a TLS proxy, or stop requiring it, because ipam cannot send one",
    .plain_port_advice = "use the port for LDAPS, which is usually 636"};

// One connection to one server, for one sign-in.
class Visit final : public Wire {
 public:
  // REQUIRES: the references outlive this object.
  Visit(const Settings& settings, const ServicePassword& secret, LockoutGuard& guard)
      : secret_(secret),
        guard_(guard),
        connection_(*this),
        account_(connection_, settings, secret.text) {}

  Outcome<base::Ok> find(const client::Endpoint& server, const net::TlsContext::Pointer& tls,
                         std::string_view name, client::WaitLimits limits) {
    using Timeout = client::Channel::Timeout;
    const auto share = limits.deadline - std::chrono::steady_clock::now();
    const Timeout timeout =
        std::min<Timeout>(directory_connect_seconds, std::chrono::ceil<Timeout>(share / 2));
    auto channel = client::Channel::open(server, tls, timeout, limits, directory_tls_names,
                                         {.limits_lookup = true});
    if (!channel)
      return directory_failed(fmt::format(
          "cannot connect: {}. The server in --ldap-url must be reachable, and must serve LDAPS "
          "with a trusted certificate",
          channel.error()));
    channel_.emplace(*std::move(channel));
    const auto bind = [this] { return account_.bind_as_service(); };
    TRY_VOID(guard_.attempt(secret_, std::chrono::steady_clock::now(), limits.deadline, bind));
    return account_.find(name);
  }

  // REQUIRES: find() has succeeded.
  Outcome<Person> finish(std::optional<std::string_view> password, client::WaitLimits limits) {
    channel_->limit_waits(limits);
    if (password) TRY_VOID(account_.verify(*password));
    return account_.read_person();
  }

  void end() {
    if (channel_) connection_.unbind();
  }

  std::optional<std::string> send(std::string_view bytes) override {
    return channel_->send(bytes, until_deadline);
  }

  base::Result<std::string, std::string> receive() override {
    std::array<char, 16384> bytes{};
    TRY(const std::size_t size, channel_->receive(bytes, until_deadline));
    return std::string(bytes.data(), size);
  }

 private:
  const ServicePassword& secret_;
  LockoutGuard& guard_;
  std::optional<client::Channel> channel_;
  Connection connection_;
  AccountLookup account_;
};

}  // namespace

Directory::Directory(Settings settings)
    : settings_(std::move(settings)), stopped_(::eventfd(0, EFD_CLOEXEC)) {
  ASSERT(settings_.is_on());
  if (stopped_.get() < 0) throw std::system_error(errno, std::generic_category(), "eventfd");
}

Outcome<Person> Directory::sign_in(std::string_view name, std::string_view password,
                                   Deadline deadline) {
  if (password.empty()) return refused("the password is empty");
  return ask(name, password, deadline);
}

Outcome<Person> Directory::look_up(std::string_view name, Deadline deadline) {
  return ask(name, std::nullopt, deadline);
}

void Directory::stop() { ::eventfd_write(stopped_.get(), 1); }

Outcome<Person> Directory::ask(std::string_view name, std::optional<std::string_view> password,
                               Deadline deadline) {
  const auto secret = client::read_secret_file("the service account's password",
                                               settings_.password_file, "--ldap-password-file");
  if (!secret) return base::fail(Failure{Failure::Kind::service_password, secret.error()});
  std::error_code ignored;
  const auto saved_at = std::filesystem::last_write_time(settings_.password_file, ignored);
  return ask_servers({*secret, saved_at}, name, password, deadline);
}

Outcome<Person> Directory::ask_servers(const ServicePassword& secret, std::string_view name,
                                       std::optional<std::string_view> password,
                                       Deadline deadline) {
  net::ClientTls trust;
  trust.ca_file = settings_.ca_file;
  const auto tls = net::TlsContext::client(trust);
  if (!tls) return directory_failed(tls.error() + ". Check --ldap-ca-file");

  const std::size_t count = settings_.servers.size();
  const std::size_t first = preferred_index_;
  std::vector<std::string> failures;
  for (std::size_t tried = 0; tried < count; ++tried) {
    const std::size_t index = (first + tried) % count;
    const client::Endpoint& server = settings_.servers[index];
    const auto now = Deadline::clock::now();
    const Deadline end_of_share = now + (deadline - now) / static_cast<int>(count - tried);
    Visit visit(settings_, secret, guard_);
    const auto found = visit.find(server, *tls, name, {end_of_share, stopped_.get()});
    Outcome<Person> person = found ? visit.finish(password, {deadline, stopped_.get()})
                                   : Outcome<Person>(base::fail(found.error()));
    const bool is_broken = !person && person.error().kind == Failure::Kind::directory_failed;
    if (!is_broken) visit.end();
    preferred_index_ = is_broken ? (index + 1) % count : index;
    if (person) return person;
    person.error().detail.insert(0, url_of(server) + ": ");
    person.error().is_after_password = found.ok();
    // Sending a password to a second server could count twice toward the account's lockout.
    if (found || !is_broken) return person;
    failures.push_back(person.error().detail);
  }
  return directory_failed(fmt::format("{}", fmt::join(failures, ". ")));
}

}  // namespace ldap
