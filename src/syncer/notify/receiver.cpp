#include "syncer/notify/receiver.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <csignal>
#include <filesystem>
#include <optional>
#include <utility>

#include "base/file.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "client/http_connection.hpp"
#include "syncer/follow/program.hpp"
#include "syncer/notify/webhook.hpp"

namespace syncer::notify {
namespace {

constexpr std::size_t setting_file_bytes_max = 64 * 1024;
constexpr std::size_t excerpt_bytes_max = 300;

// A file that holds a URL, secrets or headers. It is read again before each delivery attempt, so
// that a changed secret takes effect without a restart.
class SettingFile {
 public:
  SettingFile(std::string_view option, std::string path)
      : option_(option), path_(std::move(path)) {}

  // Reads the file and parses it into `value`. Does nothing if
  // no file was configured.
  template <class Value>
  std::expected<void, std::string> read_into(
      Value& value, std::expected<Value, std::string> (&parse)(std::string_view)) {
    if (path_.empty() || is_pipe_) return {};
    auto text = base::read_file(path_, setting_file_bytes_max);
    if (!text)
      return std::unexpected(
          fmt::format("cannot read {} {}: {}", option_, path_, text.error().message()));
    if (text_ == *text) return {};
    auto parsed = parse(*text);
    if (!parsed)
      return std::unexpected(
          fmt::format("the content of {} {} {}", option_, path_, parsed.error()));
    value = *std::move(parsed);
    text_ = *std::move(text);
    std::error_code ignored;
    is_pipe_ = std::filesystem::is_fifo(path_, ignored);
    return {};
  }

 private:
  std::string_view option_;
  std::string path_;
  std::optional<std::string> text_;  // The content that was parsed last.
  bool is_pipe_ = false;             // True if the file is a pipe, which can be read only once.
};

class UrlReceiver : public Receiver {
 public:
  UrlReceiver(const ReceiverOptions& options, const cli::Environment& environment)
      : url_file_("--url-file", options.url_file),
        secret_file_("--secret-file", options.secret_file),
        header_file_("--header-file", options.header_file),
        ca_file_(options.ca_file),
        https_proxy_(
            environment.get("HTTPS_PROXY").value_or(environment.get("https_proxy").value_or(""))),
        no_proxy_(environment.get("NO_PROXY").value_or(environment.get("no_proxy").value_or(""))) {
    if (!options.url.empty()) webhook_.url = *parse_receiver_url(options.url);
  }

  // Reads the files and sets up the connection. It sends nothing.
  std::expected<void, std::string> prepare() {
    TRY_VOID(url_file_.read_into(webhook_.url, parse_receiver_url));
    TRY_VOID(secret_file_.read_into(webhook_.keys, parse_secrets));
    TRY_VOID(header_file_.read_into(webhook_.headers, parse_headers));
    const client::ServerUrl& server = webhook_.url.server;
    if (connection_ && server == connected_server_) return {};
    net::TlsContext::Pointer tls;
    client::Dialing dialing{.limits_lookup = true};
    if (server.tls) {
      net::ClientTls trust;
      trust.ca_file = ca_file_;
      trust.protocol = "http/1.1";
      auto context = net::TlsContext::client(trust);
      if (!context) return std::unexpected(context.error());
      tls = *std::move(context);
      auto proxy = client::choose_proxy(https_proxy_, no_proxy_, server.endpoint);
      if (!proxy) return std::unexpected(proxy.error());
      dialing.proxy = *std::move(proxy);
    }
    const client::TlsSettingNames names{.authority = "--receiver-ca-file"};
    connection_ = std::make_unique<client::PersistentConnection>(server, std::move(tls), names,
                                                                 std::move(dialing));
    connected_server_ = server;
    return {};
  }

  std::string name() const override { return client::authority_of(webhook_.url.server); }

  Attempt deliver(const Batch& batch, client::WaitLimits limits) override {
    if (auto checked = prepare(); !checked) return {.text = checked.error()};
    limits.deadline = client::WaitLimits::Clock::now() + delivery_time_max;
    auto response = connection_->perform(webhook_request(webhook_, batch, wall_time_ms()), limits);
    if (response) return attempt_of(*std::move(response));
    // Closing the connection makes the next attempt read the trusted certificates again.
    connection_.reset();
    const bool is_late = client::WaitLimits::Clock::now() >= limits.deadline;
    return {.text = is_late
                        ? fmt::format("no response within {} seconds", delivery_time_max.count())
                        : as_one_line(response.error().message),
            .is_rejected = response.error().kind == client::ConnectionError::Kind::no_answer};
  }

 private:
  Attempt attempt_of(http::Response response) const {
    Attempt attempt{response.status / 100 == 2, fmt::format("status {}", response.status)};
    if (response.status / 100 == 3) attempt.text += " (redirects are not followed)";
    if (!response.body.empty())
      attempt.text +=
          ": " + response_excerpt(webhook_, std::move(response.body), excerpt_bytes_max);
    attempt.is_rejected = !attempt.is_delivered;
    if (response.status == 410) attempt.exit_code = cli::ExitCode::usage;
    if (const std::string* const value = response.header("Retry-After"))
      attempt.retry_after = parse_retry_after(*value, wall_time_ms());
    return attempt;
  }

  SettingFile url_file_;
  SettingFile secret_file_;
  SettingFile header_file_;
  const std::string ca_file_;
  const std::string https_proxy_;
  const std::string no_proxy_;
  Webhook webhook_;
  client::ServerUrl connected_server_;
  std::unique_ptr<client::PersistentConnection> connection_;
};

class ProgramReceiver : public Receiver {
 public:
  explicit ProgramReceiver(std::vector<std::string> words) : words_(std::move(words)) {}

  std::string name() const override { return as_one_line(words_.front()); }
  std::size_t events_max() const override { return page_events_max; }

  Attempt deliver(const Batch& batch, client::WaitLimits limits) override {
    const std::string lines = batch.body() + "\n";
    const auto output = run_to_end({words_, lines, "IPAM_TOKEN", limits});
    std::string text = "the program " + (output ? "exited with code 0" + *output : output.error());
    constexpr std::string_view line_start = "\n  ";
    if (const std::size_t at = text.find(line_start); at != std::string::npos)
      text.replace(at, line_start.size(), ": ");
    return {output.has_value(), as_one_line(text), !output};
  }

 private:
  const std::vector<std::string> words_;
};

// Delivers events to standard output. It writes to the descriptor directly, because a C++ stream
// would ignore stop signals while a pipe is full.
class OutputReceiver : public Receiver {
 public:
  // SIGPIPE is ignored, so that the process can still save its position if the reader exits.
  OutputReceiver() { (void)std::signal(SIGPIPE, SIG_IGN); }

  std::string name() const override { return "standard output"; }

  Attempt deliver(const Batch& batch, client::WaitLimits limits) override {
    const std::string line = (is_inside_line_ ? "\n" : "") + batch.body() + "\n";
    for (std::size_t at = 0; at < line.size(); at += PIPE_BUF) {
      if (auto waited = limits.wait(STDOUT_FILENO, POLLOUT, limits.deadline); !waited)
        return {.text = waited.error().text};
      is_inside_line_ = true;
      const auto error =
          base::write_all(STDOUT_FILENO, std::string_view(line).substr(at, PIPE_BUF));
      const bool is_closed =
          error == std::errc::broken_pipe || error == std::errc::bad_file_descriptor;
      if (error)
        return {.text = error.message(),
                .exit_code = is_closed ? cli::ExitCode::failed : cli::ExitCode::ok};
    }
    is_inside_line_ = false;
    return {.is_delivered = true};
  }

 private:
  // True if the last write ended inside a line, for example because the disk was full.
  bool is_inside_line_ = false;
};

bool can_execute(const std::string& program, const cli::Environment& environment) {
  const auto is_executable = [](const std::filesystem::path& file) {
    std::error_code ignored;
    return std::filesystem::is_regular_file(file, ignored) && ::access(file.c_str(), X_OK) == 0;
  };
  if (program.contains('/')) return is_executable(program);
  const std::string folders = environment.get("PATH").value_or("/bin:/usr/bin");
  return std::ranges::any_of(base::split(folders, ":"), [&](std::string_view folder) {
    return is_executable(std::filesystem::path(folder) / program);
  });
}

}  // namespace

ipam::TimeMs wall_time_ms() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
}

std::expected<std::unique_ptr<Receiver>, cli::CommandError> Receiver::open(
    const ReceiverOptions& options, const cli::Environment& environment) {
  using Pointer = std::unique_ptr<Receiver>;
  if (options.has_url()) {
    auto receiver = std::make_unique<UrlReceiver>(options, environment);
    if (auto checked = receiver->prepare(); !checked)
      return std::unexpected(cli::usage(checked.error()));
    return Pointer(std::move(receiver));
  }
  if (options.program.empty()) return Pointer(std::make_unique<OutputReceiver>());
  if (!can_execute(options.program.front(), environment))
    return std::unexpected(cli::usage(fmt::format(
        "the program '{}' does not exist or is not executable. It is run without a shell, so give "
        "each of its arguments as a separate word",
        as_one_line(options.program.front()))));
  return Pointer(std::make_unique<ProgramReceiver>(options.program));
}

}  // namespace syncer::notify
