// Owns this node's table of status reports from services such as `ipam dns sync`. It exchanges the
// reports with the other nodes, and saves the table in the file `services` of the data directory.
// Instance owns this object and uses it on the io thread.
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

  // Loads the table from the file `services`. `logger` must outlive this object.
  ServiceKeeper(base::Logger& logger, const std::filesystem::path& data_dir, Broadcast broadcast);
  ServiceKeeper(const ServiceKeeper&) = delete;
  ServiceKeeper& operator=(const ServiceKeeper&) = delete;
  ~ServiceKeeper() = default;

  // Returns the time of this machine's clock. The cluster's replicated time is not used, because it
  // needs a leader.
  static ipam::TimeMs now();
  api::ServiceTable& table() { return table_; }

  // Processes a message from the ServiceKeeper of another node.
  void receive(base::BytesView message);
  // Call this several times a second. It sends new reports to the other nodes, and starts saving
  // the table when a save is due.
  void tick();
  // Sends new reports to the other nodes at once. Call this before the connections to them are
  // closed.
  void send_news();
  // Saves the table and waits for the disk. Call this at shutdown, when no more reports can arrive.
  void save_at_exit();

 private:
  // Waits up to `patience` for the write of the file to finish. Returns true if no write is in
  // flight afterwards.
  bool finish_saving(std::chrono::seconds patience);
  void start_saving();

  base::Logger& logger_;
  const std::filesystem::path file_;
  const Broadcast broadcast_;
  api::ServiceTable table_;
  std::chrono::steady_clock::time_point saved_at_;
  // True if the latest write of the file failed and the failure was logged.
  bool has_failed_ = false;
  bool has_logged_bad_message_ = false;
  std::future<std::error_code> saving_;  // The background task that writes the file.
};

}  // namespace server
