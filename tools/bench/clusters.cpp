#include "bench/clusters.hpp"

#include <fmt/format.h>

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <boost/json.hpp>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <future>
#include <stdexcept>
#include <thread>

#include "client/http_connection.hpp"
#include "net/authority.hpp"

namespace bench {
namespace {

using std::chrono::milliseconds;

constexpr unsigned wait_seconds_max = 20;
constexpr unsigned write_seconds_max = 60;
constexpr milliseconds poll_interval{20};

// The first node that fits; waits for one.
template <class Fits>
std::size_t wait_for_node(const std::string& what, std::size_t count, Fits fits) {
  std::size_t found = 0;
  wait_until(what, wait_seconds_max, [&] {
    for (found = 0; found < count; ++found)
      if (fits(found)) return true;
    return false;
  });
  return found;
}

class EtcdCluster : public Cluster {
 public:
  EtcdCluster(const std::string& binary, const std::string& folder, std::size_t count) {
    const std::vector<std::uint16_t> all = free_ports(2 * count);
    ports_.assign(all.begin() + static_cast<std::ptrdiff_t>(count), all.end());
    std::string members;
    for (std::size_t i = 0; i < count; ++i)
      members += fmt::format("{}n{}=http://127.0.0.1:{}", i == 0 ? "" : ",", i, all[i]);
    for (std::size_t i = 0; i < count; ++i) {
      const std::string peer = fmt::format("http://127.0.0.1:{}", all[i]);
      const std::string client = fmt::format("http://127.0.0.1:{}", ports_[i]);
      const std::string data = fmt::format("{}/etcd{}", folder, i);
      nodes_.push_back(std::make_unique<Process>(
          std::vector<std::string>{binary, "--name", fmt::format("n{}", i), "--data-dir", data,
                                   "--listen-peer-urls", peer, "--initial-advertise-peer-urls",
                                   peer, "--listen-client-urls", client, "--advertise-client-urls",
                                   client, "--initial-cluster", members, "--initial-cluster-state",
                                   "new", "--log-level", "error"},
          data + ".log"));
      nodes_.back()->start();
    }
    leader();
  }

  std::string name() const override { return "etcd"; }

  std::size_t leader() const override {
    return wait_for_node("a leader of etcd", nodes_.size(), [this](std::size_t i) {
      if (!nodes_[i]->runs()) return false;
      const auto answer = ask(ports_[i], "POST", "/v3/maintenance/status", "{}");
      if (!answer || answer->status != 200) return false;
      const auto status = boost::json::parse(answer->body).as_object();
      const auto* const leads = status.if_contains("leader");
      return leads && *leads == status.at("header").at("member_id");
    });
  }

  void wait_for_all() const override {
    const auto index = [this](std::size_t node) -> std::uint64_t {
      const auto answer = ask(ports_[node], "POST", "/v3/maintenance/status", "{}");
      if (!answer || answer->status != 200) return 0;
      const auto status = boost::json::parse(answer->body).as_object();
      const auto* const applied = status.if_contains("raftAppliedIndex");
      return applied ? std::stoull(std::string(applied->as_string())) : 0;
    };
    const std::uint64_t wanted = index(leader());
    for (std::size_t i = 0; i < nodes_.size(); ++i)
      wait_until("all nodes of etcd", wait_seconds_max, [&] { return index(i) >= wanted; });
  }
};

}  // namespace

// Free when it was looked at; nobody else on this machine is expected to take it meanwhile.
std::vector<std::uint16_t> free_ports(std::size_t count) {
  asio::io_context io;
  std::vector<asio::ip::tcp::acceptor> held;
  std::vector<std::uint16_t> ports;
  for (std::size_t i = 0; i < count; ++i) {
    held.emplace_back(io, asio::ip::tcp::endpoint(asio::ip::address_v4::loopback(), 0));
    ports.push_back(held.back().local_endpoint().port());
  }
  return ports;
}

std::vector<std::uint16_t> Cluster::ports_from(std::size_t node) const {
  std::vector<std::uint16_t> out;
  for (std::size_t i = 0; i < ports_.size(); ++i) out.push_back(ports_[(node + i) % ports_.size()]);
  return out;
}

// ---- ipam ----

IpamCluster::IpamCluster(std::string binary, std::string folder, std::size_t count,
                         std::vector<std::string> options, Security security,
                         std::vector<std::string> launcher)
    : binary_(std::move(binary)), folder_(std::move(folder)), options_(std::move(options)),
      launcher_(std::move(launcher)) {
  if (security == Security::tls_and_tokens) secure();
  const std::vector<std::uint16_t> all = free_ports(2 * count);
  raft_ports_.assign(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(count));
  ports_.assign(all.begin() + static_cast<std::ptrdiff_t>(count), all.end());
  std::string members;
  for (std::size_t i = 0; i < count; ++i)
    members += fmt::format("{}{}:127.0.0.1:{}", i == 0 ? "" : ",", i + 1, raft_ports_[i]);
  for (std::size_t i = 0; i < count; ++i) start(i, members);
  leader();
}

// Each node issues its own certificate from a common CA, as after `ipam cluster create`.
void IpamCluster::secure() {
  constexpr std::time_t year_seconds = std::time_t{365} * 24 * 3600;
  const std::time_t now = std::time(nullptr);
  const auto authority = net::create_authority("bench", now, now + year_seconds);
  if (!authority) throw std::runtime_error(authority.error());
  net::ClientTls trust;
  trust.ca_file = folder_ + "/ca.pem";
  const std::string key_file = folder_ + "/ca.key";
  std::ofstream(trust.ca_file) << authority->certificate;
  std::ofstream(key_file) << authority->key;
  std::filesystem::permissions(key_file, std::filesystem::perms::owner_read);
  const auto context = net::TlsContext::client(trust);
  if (!context) throw std::runtime_error(context.error());
  tls_ = *context;
  options_.insert(options_.end(), {"--auth", "required", "--peer-auth", "required", "--peer-tls-ca",
                                   trust.ca_file, "--peer-tls-ca-key", key_file});
}

Credentials IpamCluster::admin_of(std::size_t node) const {
  if (!tls_) return {};
  const std::string token = read_file(data_of(node) + "/local.token");
  return {tls_, token.substr(0, token.find('\n'))};
}

std::optional<Answer> IpamCluster::get(std::size_t node, std::string_view target) const {
  return ask(ports_[node], "GET", target, {}, {}, admin_of(node));
}

std::string IpamCluster::create(std::size_t node, std::string_view target,
                                std::string_view body) const {
  return ask_for(201, ports_[node], "POST", target, body, admin_of(node));
}

void IpamCluster::start(std::size_t index, const std::string& members) {
  const std::string data = data_of(index);
  Process join({binary_, "cluster", "join", "--node-id", std::to_string(index + 1), "--cluster-id",
                "77", "--raft-addr", fmt::format("127.0.0.1:{}", raft_ports_[index]),
                "--data-dir", data, "--initial-members", members},
               data + ".join.log");
  join.start();
  if (join.wait() != 0) throw std::runtime_error(read_file(data + ".join.log"));
  std::vector<std::string> words{binary_, "server", "--cluster", "--config",
                                 data + "/cluster.json", "--address",
                                 fmt::format("127.0.0.1:{}", ports_[index])};
  words.insert(words.begin(), launcher_.begin(), launcher_.end());
  words.insert(words.end(), options_.begin(), options_.end());
  nodes_.push_back(std::make_unique<Process>(std::move(words), data + ".log"));
  nodes_.back()->start();
}

std::size_t IpamCluster::leader() const {
  return wait_for_node("a leader of ipam", nodes_.size(), [this](std::size_t i) {
    if (!nodes_[i]->runs()) return false;
    const auto answer = get(i, "/api/v1/cluster/status");
    return answer && answer->status == 200 &&
           boost::json::parse(answer->body).at("role").as_string() == "leader";
  });
}

void IpamCluster::wait_for_all() const {
  const std::uint64_t wanted = status(leader(), "commit_index");
  for (std::size_t i = 0; i < nodes_.size(); ++i) wait_until_applied(i, wanted);
  // What is still being written would be measured with what comes next.
  for (std::size_t i = 0; i < nodes_.size(); ++i) wait_until_written(i);
}

void IpamCluster::wait_until_applied(std::size_t node, std::uint64_t index) const {
  wait_until("all nodes of ipam", wait_seconds_max,
             [&] { return status(node, "applied_index") >= index; });
}

void IpamCluster::flush() const {
  const std::uint64_t wanted = status(leader(), "last_log_index");
  const auto flush_node = [&](std::size_t node) {
    wait_until_applied(node, wanted);
    wait_until("the commit of state.db", write_seconds_max, [&] {
      const auto answer =
          ask(ports_[node], "POST", "/api/v1/cluster/snapshot", {}, {}, admin_of(node));
      return answer && answer->status == 200;
    });
  };
  std::vector<std::future<void>> flushes;
  for (std::size_t i = 0; i < nodes_.size(); ++i)
    flushes.push_back(std::async(std::launch::async, flush_node, i));
  for (std::future<void>& one : flushes) one.get();
}

std::uint64_t IpamCluster::status(std::size_t node, std::string_view key) const {
  const auto answer = get(node, "/api/v1/cluster/status");
  return answer && answer->status == 200
             ? boost::json::parse(answer->body).at(key).to_number<std::uint64_t>()
             : 0;
}

void IpamCluster::wait_until_written(std::size_t node) const {
  constexpr std::string_view queued = "\nipam_state_changes_queued ";
  wait_until("state.db", write_seconds_max, [&] {
    const auto answer = get(node, "/metrics");
    if (!answer || answer->status != 200) return false;
    const std::size_t at = answer->body.find(queued);
    if (at == std::string::npos) throw std::runtime_error("/metrics lacks the state.db queue");
    return answer->body.substr(at + queued.size()).starts_with("0\n");
  });
}

bool IpamCluster::is_ready(std::size_t node) const {
  const auto answer = get(node, "/api/v1/health");
  return answer && answer->status == 200;
}

std::string IpamCluster::data_of(std::size_t node) const {
  return fmt::format("{}/ipam{}", folder_, node + 1);
}

// ---- etcd, and both ----

std::unique_ptr<Cluster> start_etcd(const std::string& binary, const std::string& folder,
                                    std::size_t nodes) {
  return std::make_unique<EtcdCluster>(binary, folder, nodes);
}

std::optional<Answer> ask(std::uint16_t port, std::string_view method, std::string_view target,
                          std::string_view body, std::string_view idempotency_key,
                          const Credentials& credentials) {
  client::HttpConnection connection(
      client::ServerUrl{{"127.0.0.1", port}, "", credentials.tls != nullptr}, credentials.tls);
  http::Request request;
  request.method = http::parse_method(method);
  const std::size_t question = target.find('?');
  request.path = target.substr(0, question);
  if (question != std::string_view::npos) request.query = target.substr(question + 1);
  if (!body.empty()) request.headers.push_back({"Content-Type", "application/json"});
  if (!idempotency_key.empty())
    request.headers.push_back({"Idempotency-Key", std::string(idempotency_key)});
  if (!credentials.token.empty())
    request.headers.push_back({"Authorization", "Bearer " + credentials.token});
  request.body = body;
  auto response = connection.perform(request);
  if (!response) return std::nullopt;
  const std::string* const replayed = response->header("Idempotent-Replayed");
  return Answer{response->status, std::move(response->body), replayed && *replayed == "true"};
}

std::string ask_for(int status, std::uint16_t port, std::string_view method,
                    std::string_view target, std::string_view body,
                    const Credentials& credentials) {
  auto answer = ask(port, method, target, body, {}, credentials);
  if (!answer || answer->status != status)
    throw std::runtime_error(fmt::format("{} {} did not return {}: {:.300}", method, target,
                                         status, answer ? answer->body : "no answer"));
  return std::move(answer->body);
}

void wait_until(const std::string& what, unsigned seconds_max,
                const std::function<bool()>& is_so) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(seconds_max);
  while (!is_so()) {
    if (std::chrono::steady_clock::now() > deadline)
      throw std::runtime_error(fmt::format("timed out after {} s: {}", seconds_max, what));
    std::this_thread::sleep_for(poll_interval);
  }
}

}  // namespace bench
