#include "server/status/service_keeper.hpp"

#include <algorithm>
#include <system_error>
#include <utility>

#include "base/assert.hpp"
#include "base/file.hpp"

namespace server {
namespace {

constexpr std::chrono::seconds services_save_interval{60};
// The shorter save interval that applies after a new service has reported. If a crash lost the new
// entry, ipam could not warn when that service stops reporting.
constexpr std::chrono::seconds services_urgent_save_interval{1};
constexpr std::chrono::seconds services_exit_patience{5};

}  // namespace

ServiceKeeper::ServiceKeeper(base::Logger& logger, const std::filesystem::path& data_dir,
                             Broadcast broadcast)
    : logger_(logger), file_(data_dir / "services"), broadcast_(std::move(broadcast)) {
  const auto bytes = base::read_file(file_, api::service_batch_bytes_max);
  if (!bytes && bytes.error() == std::errc::no_such_file_or_directory) return;
  auto saved = bytes ? api::decode_services(*bytes) : std::nullopt;
  if (!saved) {
    logger_.warning("server",
                    "{} cannot be read ({}), so this node lists each service only after its next "
                    "report",
                    file_.string(), bytes ? "the file is damaged" : bytes.error().message());
    return;
  }
  table_.load(*std::move(saved));
  table_.advance_to(now());
}

ipam::TimeMs ServiceKeeper::now() {
  const auto time = std::chrono::system_clock::now().time_since_epoch();
  return std::max<ipam::TimeMs>(std::chrono::floor<std::chrono::milliseconds>(time).count(), 0);
}

void ServiceKeeper::receive(base::BytesView message) {
  if (auto batch = api::decode_services(message))
    table_.receive(*std::move(batch), now());
  else if (!std::exchange(has_logged_bad_message_, true))
    logger_.warning("server",
                    "ignored the status of services from another node, because its format is not "
                    "known. Check that all nodes run the same version");
}

void ServiceKeeper::tick() {
  using Unsaved = api::ServiceTable::Unsaved;
  table_.advance_to(now());
  send_news();
  if (!finish_saving(std::chrono::seconds(0))) return;
  if (table_.unsaved() == Unsaved::nothing && !has_failed_) return;
  const bool is_urgent = table_.unsaved() == Unsaved::added_or_removed;
  const auto interval = is_urgent ? services_urgent_save_interval : services_save_interval;
  if (std::chrono::steady_clock::now() >= saved_at_ + interval) start_saving();
}

void ServiceKeeper::send_news() {
  if (const auto news = table_.take_news(now()))
    broadcast_(base::share(api::encode_services(*news)));
}

void ServiceKeeper::save_at_exit() {
  if (!finish_saving(services_exit_patience)) return;
  if (table_.unsaved() == api::ServiceTable::Unsaved::nothing && !has_failed_) return;
  start_saving();
  finish_saving(services_exit_patience);
}

bool ServiceKeeper::finish_saving(std::chrono::seconds patience) {
  if (!saving_.valid()) return true;
  if (saving_.wait_for(patience) != std::future_status::ready) return false;
  const std::error_code error = saving_.get();
  if (error && !has_failed_)
    logger_.warning("server",
                    "{} cannot be written ({}), so a restart would lose recent reports of services",
                    file_.string(), error.message());
  has_failed_ = static_cast<bool>(error);
  return true;
}

void ServiceKeeper::start_saving() {
  ASSERT(!saving_.valid());
  saved_at_ = std::chrono::steady_clock::now();
  saving_ = std::async(std::launch::async, [file = file_, batch = table_.take_for_saving(now())] {
    return base::replace_file(file, api::encode_services(batch), base::Durability::synced,
                              base::owner_only);
  });
}

}  // namespace server
