#include "raft/replica/replica.hpp"

#include <fmt/format.h>

#include <asio/post.hpp>
#include <asio/use_awaitable.hpp>
#include <set>

#include "base/assert.hpp"
#include "raft/replica/memory_host.hpp"

namespace raft {
namespace {

// Turns a method that takes a callback into an awaitable. The coroutine resumes in a handler of its
// own, so that it never runs in the middle of the node's turn.
template <class T, class Method, class... Arguments>
asio::awaitable<T> await_reply(MemoryHost& host, Method method, Arguments... arguments) {
  auto start = [&host, method](auto resume, Arguments... values) {
    asio::io_context& io = host.io();
    ASSERT_MSG(io.get_executor().running_in_this_thread(), "use a Replica only on its io_context");
    Reply<T> reply = [&io, resume = std::move(resume)](T result) mutable {
      asio::post(io, [resume = std::move(resume), result = std::move(result)]() mutable {
        std::move(resume)(std::move(result));
      });
    };
    (host.*method)(std::move(values)..., std::move(reply));
  };
  return asio::async_initiate<const asio::use_awaitable_t<>&, void(T)>(start, asio::use_awaitable,
                                                                       std::move(arguments)...);
}

Status check_options(const ReplicaOptions& options) {
  if (Status valid = check_member(options.id, options.address); !valid) return valid;
  if (options.directory.empty()) return std::unexpected("the data directory is not set");
  if (options.snapshot_interval_entries == 0)
    return std::unexpected("the snapshot interval must be at least 1");
  if (options.initial_members.size() > members_max)
    return std::unexpected(fmt::format("a cluster can have at most {} members", members_max));
  std::set<std::string> addresses{options.address};
  for (const auto& [id, address] : options.initial_members) {
    if (Status valid = check_member(id, address); !valid) return valid;
    if (id == options.id && address != options.address)
      return std::unexpected(
          fmt::format("node {} has the address {}, but the initial members list {}", id,
                      options.address, address));
    if (id != options.id && !addresses.insert(address).second)
      return std::unexpected(fmt::format("two nodes have the address {}", address));
  }
  return {};
}

}  // namespace

std::expected<Replica, std::string> Replica::open(asio::io_context& io, StateMachine& state,
                                                  const ReplicaOptions& options) {
  if (const Status valid = check_options(options); !valid) return std::unexpected(valid.error());
  auto host = std::make_unique<MemoryHost>(io, state, options);
  if (const Status started = host->start(); !started) return std::unexpected(started.error());
  return Replica(std::move(host));
}

Replica::Replica(std::unique_ptr<MemoryHost> host) : host_(std::move(host)) {}
Replica::Replica(Replica&&) noexcept = default;
Replica::~Replica() = default;

asio::awaitable<Outcome<std::string>> Replica::propose(std::string command) {
  return await_reply<Outcome<std::string>>(*host_, &MemoryHost::propose, std::move(command));
}

asio::awaitable<Outcome<>> Replica::read_barrier() {
  return await_reply<Outcome<>>(*host_, &MemoryHost::read_barrier);
}

asio::awaitable<Outcome<>> Replica::add_member(std::uint64_t id, std::string address) {
  return await_reply<Outcome<>>(*host_, &MemoryHost::add_member, NodeId(id), std::move(address));
}

asio::awaitable<Outcome<>> Replica::remove_member(std::uint64_t id) {
  return await_reply<Outcome<>>(*host_, &MemoryHost::remove_member, NodeId(id));
}

std::map<std::uint64_t, std::string> Replica::voters() const {
  std::map<std::uint64_t, std::string> addresses;
  for (const auto& [id, member] : host_->configuration().members)
    if (member.voter) addresses[id.value()] = member.address;
  return addresses;
}

ReplicaStatus Replica::status() const { return host_->status(); }

void Replica::stop() { host_->stop(); }

asio::awaitable<Status> Replica::stopped() {
  return await_reply<Status>(*host_, &MemoryHost::when_stopped);
}

}  // namespace raft
