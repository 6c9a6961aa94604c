#include "cni/machine.hpp"

#include <fmt/format.h>
#include <sys/utsname.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <istream>

#include "base/file.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "client/failover_connection.hpp"

namespace cni {
namespace {

constexpr std::chrono::milliseconds attempt_timeout_max{3000};
constexpr std::chrono::milliseconds round_pause{100};

Error read_error(const std::string& name, std::error_code error) {
  return Error{Code::io_failure,
               error == std::errc::file_too_large
                   ? fmt::format("{} is larger than {} MiB", name, input_bytes_max >> 20)
                   : fmt::format("cannot read {}: {}", name, error.message())};
}

}  // namespace

std::string hostname() {
  utsname names{};
  return ::uname(&names) == 0 ? names.nodename : "";
}

Result<std::string> read_input(std::istream& in, const std::string& name) {
  std::string text;
  std::array<char, 4096> piece{};
  while (text.size() <= input_bytes_max && (in.read(piece.data(), piece.size()) || in.gcount() > 0))
    text.append(piece.data(), static_cast<std::size_t>(in.gcount()));
  if (text.size() > input_bytes_max)
    return std::unexpected(read_error(name, std::make_error_code(std::errc::file_too_large)));
  if (!in.eof()) return std::unexpected(read_error(name, {errno, std::generic_category()}));
  return std::string(base::without_byte_order_mark(text));
}

Result<std::string> read_file(const std::string& path) {
  const auto text = base::read_file(path, input_bytes_max);
  if (!text) return std::unexpected(read_error(path, text.error()));
  return std::string(base::without_byte_order_mark(*text));
}

Done for_each_file(const std::filesystem::path& directory, bool may_be_missing,
                   const std::function<void(const std::filesystem::path&)>& visit) {
  std::error_code error;
  for (std::filesystem::directory_iterator it(directory, error), end; !error && it != end;
       it.increment(error))
    if (std::error_code gone; !it->is_directory(gone)) visit(it->path());
  if (error && (!may_be_missing || error != std::errc::no_such_file_or_directory))
    return std::unexpected(Error{
        Code::io_failure,
        fmt::format("cannot read the directory {}: {}", directory.string(), error.message())});
  return {};
}

Result<std::string> read_token(const Config& config) {
  if (config.token_file.empty()) return std::string();
  const auto invalid = [](std::string message) {
    return std::unexpected(Error{Code::invalid_configuration, std::move(message),
                                 "ipam.token_file must hold a token from `ipam token create`."});
  };
  const auto text = read_file(config.token_file);
  if (!text) return invalid(text.error().message);
  std::string token(base::trim(*text, base::white_space));
  if (token.empty() || std::ranges::any_of(token, [](char c) { return c <= ' ' || c > '~'; }))
    return invalid(config.token_file + " does not contain a single token");
  return token;
}

Result<std::unique_ptr<client::Connection>> connect(const Config& config,
                                                    std::chrono::milliseconds timeout) {
  net::TlsContext::Pointer tls;
  if (std::ranges::any_of(config.servers, &client::ServerUrl::tls)) {
    auto made = net::TlsContext::client(
        {config.ca_file, "", config.certificate_file, config.key_file, "http/1.1"});
    if (!made)
      return std::unexpected(Error{Code::invalid_configuration, made.error(),
                                   "Check ipam.ca_cert, ipam.client_cert and ipam.client_key."});
    tls = *std::move(made);
  }
  // Each attempt gets only a part of the timeout, so that a server that does not respond leaves
  // time for the other servers.
  const auto attempt =
      std::min(attempt_timeout_max, timeout / static_cast<int>(config.servers.size()));
  const client::FailoverOptions options{
      .deadline = client::WaitLimits::Clock::now() + timeout,
      .retry = {.time = std::min<std::chrono::milliseconds>(timeout, config.timeout),
                .pause = round_pause}};
  const client::TlsSettingNames names{"ipam.ca_cert", "ipam.client_cert and ipam.client_key",
                                      "ipam.client_cert"};
  return std::unique_ptr<client::Connection>(std::make_unique<client::FailoverConnection>(
      config.servers, tls, client::Timeouts{.connect = attempt, .idle = attempt}, options, names));
}

}  // namespace cni
