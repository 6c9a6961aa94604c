#include "cni/machine.hpp"

#include <fmt/format.h>
#include <sys/utsname.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <fstream>

#include "cli/client/failover_connection.hpp"

namespace cni {
namespace {

constexpr std::chrono::milliseconds attempt_timeout_max{3000};
constexpr std::chrono::milliseconds round_pause{100};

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
    return base::fail(Error{Code::io_failure,
                            fmt::format("{} is larger than {} MiB", name, input_bytes_max >> 20)});
  if (!in.eof())
    return base::fail(
        Error{Code::io_failure, fmt::format("cannot read {}: {}", name, std::strerror(errno))});
  // Some editors on Windows begin a file with a byte order mark.
  if (text.starts_with("\xef\xbb\xbf")) text.erase(0, 3);
  return text;
}

Result<std::string> read_file(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  return read_input(file, path);
}

Done for_each_file(const std::filesystem::path& directory, bool may_be_missing,
                   const std::function<void(const std::filesystem::path&)>& visit) {
  std::error_code error;
  for (std::filesystem::directory_iterator it(directory, error), end; !error && it != end;
       it.increment(error))
    if (std::error_code gone; !it->is_directory(gone)) visit(it->path());
  if (error && (!may_be_missing || error != std::errc::no_such_file_or_directory))
    return base::fail(Error{Code::io_failure, fmt::format("cannot read the directory {}: {}",
                                                          directory.string(), error.message())});
  return base::Ok{};
}

Result<std::string> read_token(const Config& config) {
  if (config.token_file.empty()) return std::string();
  const auto invalid = [](std::string message) {
    return base::fail(Error{Code::invalid_configuration, std::move(message),
                            "ipam.token_file must hold a token from `ipam token create`."});
  };
  const auto text = read_file(config.token_file);
  if (!text) return invalid(text.error().message);
  constexpr std::string_view white_space = " \t\r\n";
  std::string token = text->substr(0, text->find_last_not_of(white_space) + 1);
  token.erase(0, token.find_first_not_of(white_space));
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
      return base::fail(Error{Code::invalid_configuration, made.error(),
                              "Check ipam.ca_cert, ipam.client_cert and ipam.client_key."});
    tls = *std::move(made);
  }
  // A server that does not respond must leave time for the others.
  const auto attempt =
      std::min(attempt_timeout_max, timeout / static_cast<int>(config.servers.size()));
  return std::unique_ptr<client::Connection>(std::make_unique<cli::FailoverConnection>(
      config.servers, tls, client::Timeouts{.connect = attempt, .idle = attempt},
      cli::FailoverOptions{client::WaitLimits::Clock::now() + timeout,
                           std::min<std::chrono::milliseconds>(timeout, config.timeout),
                           round_pause}));
}

}  // namespace cni
