// The world around cli::run() as a test sets it up: an environment, directories that servers hold,
// and a Connection that records requests and gives prepared answers.
#pragma once

#include <deque>
#include <map>
#include <sstream>
#include <string>
#include <vector>

#include "cli/run.hpp"

struct World {
  using Answer = std::expected<http::Response, client::ConnectionError>;

  std::map<std::string, std::string> environment;
  std::map<std::string, std::string> fingerprints;           // data directory → of its certificate
  std::map<std::string, std::string> local_tokens;           // data directory → secret
  std::map<std::string, std::string> servers;                // data directory → URL
  std::map<std::string, cli::ClusterEndpoint> configs;       // file → what it says
  bool nothing_here = false;                                 // no directory has a database
  std::vector<cli::RunningServer> machine_servers;           // that systemd has started
  std::optional<std::string> enabled_unit;
  std::string open_error;                                    // not empty: nothing can be opened
  std::expected<cli::BackupFacts, std::string> backup = cli::BackupFacts{
      7, "0000000000000abc", 6, 1, 2, 3, 4, "ff", 10};  // what every file is
  std::deque<Answer> answers;                                // in the order of the requests

  // What happened.
  std::vector<std::string> requests;  // "POST /api/v1/networks {"cidr":…}"
  std::vector<http::Request> raw_requests;
  std::vector<std::string> opened;    // "embedded DIR" or "server URL"
  std::vector<std::string> checked;   // backups
  std::vector<std::string> foreign;   // "server --port 1"
  std::string out;
  std::string err;
  std::string in;  // standard input
  bool has_user = false;  // who answers questions there
  bool repeats_last_answer = false;  // The server keeps failing in the same way.
  bool is_output_full = false;
  int pauses = 0;
  client::RetryClock::TimePoint now;  // Only the pauses between retries advance it.

  void answer(int status, std::string body, std::string type = "application/json") {
    http::Response response;
    response.status = status;
    response.content_type = std::move(type);
    response.body = std::move(body);
    answers.push_back(std::move(response));
  }
  void fail_to_answer(client::ConnectionError::Kind kind, std::string message) {
    answers.push_back(std::unexpected(client::ConnectionError{kind, std::move(message)}));
  }
  void answer_problem(int status, const std::string& text) {
    answer(status, "{\"title\":\"T\",\"detail\":\"" + text + "\",\"error\":\"" + text + "\"}",
           "application/problem+json");
  }

  int run(const std::vector<std::string>& args, std::size_t width = 80) {
    std::ostringstream out_stream;
    if (is_output_full) out_stream.setstate(std::ios::badbit);
    std::ostringstream err_stream;
    std::istringstream in_stream(in);
    cli::Io io{out_stream, err_stream, width, &in_stream, [this] { ++pauses; }};
    io.has_user = has_user;
    const cli::Environment lookup{[this](const std::string& name) -> std::optional<std::string> {
      const auto found = environment.find(name);
      if (found == environment.end()) return std::nullopt;
      return found->second;
    }};
    const int code = cli::run(args, lookup, hooks(), io);
    out = out_stream.str();
    err = err_stream.str();
    return code;
  }

 private:
  class Recorder : public client::Connection {
   public:
    explicit Recorder(World& world) : world_(world) {}
    Answer perform(const http::Request& request) override {
      std::string line = std::string(http::to_string(request.method)) + " " + request.path;
      if (!request.query.empty()) line += "?" + request.query;
      if (!request.body.empty()) line += " " + request.body;
      world_.requests.push_back(line);
      world_.raw_requests.push_back(request);
      if (world_.answers.empty()) return http::Response{500, "", {}, "no answer was prepared", {}};
      if (world_.repeats_last_answer && world_.answers.size() == 1) return world_.answers.front();
      Answer answer = std::move(world_.answers.front());
      world_.answers.pop_front();
      return answer;
    }

   private:
    World& world_;
  };

  cli::Hooks hooks() {
    const auto record = [this](std::string name) {
      return [this, name](const std::vector<std::string>& args) {
        std::string line = name;
        for (const std::string& arg : args) line += " " + arg;
        foreign.push_back(line);
        return 0;
      };
    };
    cli::Hooks hooks;
    hooks.retry_clock.now = [this] { return now; };
    hooks.retry_clock.wait_until = [this](const client::WaitLimits&,
                                          client::RetryClock::TimePoint until) {
      ++pauses;
      now = until;
      return true;
    };
    hooks.open_embedded =
        [this](const std::string& data_dir,
               cli::DataUse) -> std::expected<std::unique_ptr<client::Connection>, std::string> {
      if (!open_error.empty()) return std::unexpected(open_error);
      opened.push_back("embedded " + data_dir);
      return std::unique_ptr<client::Connection>(new Recorder(*this));
    };
    hooks.server_of = [this](const std::string& data_dir) -> std::optional<cli::RunningServer> {
      const auto found = servers.find(data_dir);
      if (found == servers.end()) return std::nullopt;
      return cli::RunningServer{found->second, fingerprints[data_dir], data_dir};
    };
    hooks.has_database = [this](const std::string&) { return !nothing_here; };
    hooks.machine_servers = [this] { return machine_servers; };
    hooks.enabled_unit = [this] { return enabled_unit; };
    hooks.local_token_of = [this](const std::string& data_dir) -> std::optional<std::string> {
      const auto found = local_tokens.find(data_dir);
      if (found == local_tokens.end()) return std::nullopt;
      return found->second;
    };
    hooks.run_server = record("server");
    hooks.cluster_init = record("cluster init");
    hooks.cluster_join = record("cluster join");
    hooks.cluster_recover = record("cluster recover");
    hooks.restore = record("restore");
    hooks.check_backup = [this](const std::string& file) {
      checked.push_back(file);
      return backup;
    };
    hooks.check_download = [this](const std::string& file, std::uint32_t, std::uint64_t) {
      checked.push_back(file);
      return backup;
    };
    hooks.read_cluster_config =
        [this](const std::string& file) -> std::expected<cli::ClusterEndpoint, std::string> {
      const auto found = configs.find(file);
      if (found == configs.end()) return std::unexpected(file + ": no such file");
      return found->second;
    };
    hooks.connect =
        [this](const client::ServerUrl& url,
               const net::TlsContext::Pointer& tls) -> std::unique_ptr<client::Connection> {
      CHECK(url.tls == (tls != nullptr));
      opened.push_back("server " + client::to_string(url));
      return std::make_unique<Recorder>(*this);
    };
    return hooks;
  }
};
