// Owns this node's table of services. It exchanges reports with the other nodes, and saves the
// table in the file `services` of the data directory. Instance owns it, and it is used on the io
// thread.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <future>

#include "api/services/service_table.hpp"
#include "base/log.hpp"

namespace server {

class ServiceKeeper {
 public:
  using Broadcast = std::function<void(base::SharedBytes)>;

  // Reads the file. `logger` must outlive this object.
  ServiceKeeper(base::Logger& logger, const std::filesystem::path& data_dir, Broadcast broadcast);
  ServiceKeeper(const ServiceKeeper&) = delete;
  ServiceKeeper& operator=(const ServiceKeeper&) = delete;
  ~ServiceKeeper() = default;

  // Returns the time of this machine. Replicated time was rejected, because it needs a leader.
  static ipam::TimeMs now();
  api::ServiceTable& table() { return table_; }

  // Takes a message of another node's keeper.
  void receive(base::BytesView message);
  // Call this several times a second. It sends the news, and starts to save the table if it is due.
  void tick();
  // Call this before the connections to other nodes are closed.
  void send_news();
  // Call this when no more reports can arrive. It waits for the disk.
  void save_at_exit();

 private:
  // Returns true if no write is in flight.
  bool finish_saving(std::chrono::seconds patience);
  void start_saving();

  base::Logger& logger_;
  const std::filesystem::path file_;
  const Broadcast broadcast_;
  api::ServiceTable table_;
  std::chrono::steady_clock::time_point saved_at_;
  bool has_failed_ = false;  // The latest write failed, and this was logged.
  bool has_logged_bad_message_ = false;
  std::future<std::error_code> saving_;  // Another thread writes the file.
};

}  // namespace server
