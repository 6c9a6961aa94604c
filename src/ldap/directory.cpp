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
// The deadline of a sign-in ends every wait before this time, but that of a survey is far away.
constexpr std::chrono::seconds directory_silence_seconds{15};
constexpr client::TlsSettingNames directory_tls_names{
    .authority = "--ldap-ca-file",
    .certificate_and_key = "a TLS proxy, or stop requiring it, because ipam cannot send one",
    .plain_port_advice = "use the port for LDAPS, which is usually 636"};

// One connection to one server, for one sign-in or survey.
class Visit final : public Wire {
 public:
  // REQUIRES: the references outlive this object.
  Visit(const Settings& settings, const ServicePassword& secret, LockoutGuard& guard)
      : secret_(secret),
        guard_(guard),
        connection_(*this),
        account_(connection_, settings, secret.text) {}

  Outcome<void> open(const client::Endpoint& server, const net::TlsContext::Pointer& tls,
                     client::WaitLimits limits) {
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
    return guard_.attempt(secret_, std::chrono::steady_clock::now(), limits.deadline, bind);
  }

  // REQUIRES: open() has succeeded.
  AccountLookup& lookup_within(client::WaitLimits limits) {
    channel_->limit_waits(limits);
    return account_;
  }

  void end() {
    if (channel_) connection_.unbind();
  }

  std::expected<void, std::string> send(std::string_view bytes) override {
    return channel_->send(bytes, directory_silence_seconds).transform_error(text_of);
  }

  std::expected<std::string, std::string> receive() override {
    std::array<char, 16384> bytes{};
    TRY(const std::size_t size,
        channel_->receive(bytes, directory_silence_seconds).transform_error(text_of));
    return std::string(bytes.data(), size);
  }

 private:
  static std::string text_of(const client::IoError& error) { return error.text; }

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
  return read_person(name, password, deadline);
}

Outcome<Person> Directory::look_up(std::string_view name, Deadline deadline) {
  return read_person(name, std::nullopt, deadline);
}

void Directory::stop() { ::eventfd_write(stopped_.get(), 1); }

Outcome<Survey> Directory::survey(const SurveyRequest& request, Deadline begun_by,
                                  Deadline finished_by) {
  std::optional<Surveyor> surveyor;
  Survey found;
  const auto begin = [&](AccountLookup& lookup) { return surveyor.emplace(lookup).begin(); };
  const auto finish = [&](AccountLookup&) -> Outcome<void> {
    TRY(found, surveyor->finish(request));
    return {};
  };
  TRY_VOID(ask(begin, begun_by, finish, finished_by));
  return found;
}

Outcome<Person> Directory::read_person(std::string_view name,
                                       std::optional<std::string_view> password,
                                       Deadline deadline) {
  Person person;
  const auto now = std::chrono::system_clock::now().time_since_epoch() / std::chrono::seconds(1);
  const auto begin = [name, now](AccountLookup& lookup) { return lookup.find(name, now); };
  const auto finish = [&](AccountLookup& lookup) -> Outcome<void> {
    if (password) TRY_VOID(lookup.verify(*password));
    TRY(person, lookup.read_person());
    return {};
  };
  TRY_VOID(ask(begin, deadline, finish, deadline));
  return person;
}

Outcome<void> Directory::ask(const Step& begin, Deadline begun_by, const Step& finish,
                             Deadline finished_by) {
  const auto secret = client::read_secret_file("the service account's password",
                                               settings_.password_file, "--ldap-password-file");
  if (!secret) return std::unexpected(Failure{Failure::Kind::service_password, secret.error()});
  std::error_code ignored;
  const auto saved_at = std::filesystem::last_write_time(settings_.password_file, ignored);
  const ServicePassword password{*secret, saved_at};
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
    const Deadline end_of_share = now + (begun_by - now) / static_cast<int>(count - tried);
    const client::WaitLimits share{end_of_share, stopped_.get()};
    Visit visit(settings_, password, guard_);
    Outcome<void> result = visit.open(server, *tls, share);
    if (result) result = begin(visit.lookup_within(share));
    const bool has_begun = result.has_value();
    if (has_begun) result = finish(visit.lookup_within({finished_by, stopped_.get()}));
    const bool is_broken = !result && result.error().kind == Failure::Kind::directory_failed;
    if (!is_broken) visit.end();
    preferred_index_ = is_broken ? (index + 1) % count : index;
    if (result) return result;
    result.error().detail.insert(0, url_of(server) + ": ");
    result.error().has_begun = has_begun;
    // Sending a password to a second server could count twice toward the account's lockout.
    if (has_begun || !is_broken) return result;
    failures.push_back(result.error().detail);
  }
  return directory_failed(fmt::format("{}", fmt::join(failures, ". ")));
}

}  // namespace ldap
