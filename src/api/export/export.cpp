// GET /export: the address plan as a file, which is produced in pieces while it is sent. The node
// does other work between two pieces. The file shows the revision at which the request was served
// (ipam/pinned_view.hpp). If that becomes impossible, the response is truncated.
// With `at`, the objects come from the history in state.db instead.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <variant>

#include "api/core/field_parsers.hpp"
#include "api/core/problems.hpp"
#include "api/core/route_table.hpp"
#include "api/core/steps/step_work.hpp"
#include "api/export/dhcp_export.hpp"
#include "api/export/export_rows.hpp"
#include "api/export/matching_networks.hpp"
#include "api/filter/filter_parameters.hpp"
#include "api/filter/sparse_hosts.hpp"
#include "api/query/host_sources.hpp"
#include "api/query/past_plan.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/model/catalog/named_vlan.hpp"
#include "ipam/model/versions.hpp"
#include "ipam/pinned_view.hpp"
#include "transfer/export/dhcp_writer.hpp"

namespace api {

namespace {

// A piece ends with the row that reaches it.
constexpr std::size_t piece_bytes = 128u << 10;
// Objects that are looked at for one piece, wanted or not: some milliseconds.
constexpr std::size_t piece_objects_max = 5000;
// The history lists allocations by id, so an export with `at` sorts them in memory. A network with
// more allocations than this is written in several sorted runs.
constexpr std::size_t sorted_allocations_max = 65'536;

struct Selection {
  Caller caller;  // sees nothing of other VRFs, where the token is limited to some
  std::optional<ipam::VrfId> vrf;
  std::optional<ipam::NetworkId> network;
  std::optional<ipam::Prefix> within;
  Filter filter;
  bool has_fields = false;  // Only a complete JSON export has their definitions.
  bool has_field_columns = false;

  bool admits(const ipam::Network& candidate) const {
    return has(candidate) && (!within || within->contains(candidate.prefix)) &&
           filter.admits(candidate);
  }
  // Whether some of its allocations may be wanted.
  bool touches(const ipam::Network& candidate) const {
    return has(candidate) &&
           (!within || within->contains(candidate.prefix) || candidate.prefix.contains(*within));
  }
  bool has(const ipam::Network& candidate) const {
    return caller.may_see(candidate.vrf) && (!vrf || candidate.vrf == *vrf) &&
           (!network || candidate.id == *network);
  }
  // VLANs and labels belong to no VRF, so only an export of everything has rows for them.
  bool has_catalog() const {
    return !caller.is_limited() && !vrf && !network && !within && filter.is_empty();
  }
  MatchingNetworks matching_networks() const {
    if (network) return {{}, {}};  // The export goes directly to that network.
    Filter narrowest = filter;
    if (within) narrowest.require_overlap(*within);
    return {std::move(narrowest), vrf ? std::vector{*vrf} : caller.vrfs};
  }
  SparseHosts sparse_hosts() const {
    Filter narrowest = filter;
    if (within) narrowest.require_overlap(*within);
    if (network) narrowest.add({.field = object_fields::network_id, .any_of = {network->value()}});
    return {narrowest, vrf ? std::vector{*vrf} : caller.vrfs};
  }
  // An allocation or a reservation.
  bool covers(const auto& range) const {
    return !within || (within->contains(range.first) && within->contains(range.last));
  }
  bool admits(const auto& range, const ipam::Network& home) const {
    return covers(range) && filter.admits(range, &home);
  }
};

void write_field(std::string& out, const ipam::CustomField& field, const Selection& selection,
                 ExportFile& file) {
  if (selection.has_fields) file.write(out, transfer::FieldRow{field});
  if (selection.has_field_columns) file.add_column(field);
}

void write_vrfs(std::string& out, const auto& plan, const Selection& selection, ExportFile& file) {
  if (selection.network || selection.within) return;
  // A filtered file often goes to one customer, who must not learn the VRFs of the others.
  if (!selection.vrf && !selection.filter.is_empty()) return;
  plan.visit_vrfs(ipam::vrf_default, [&](const ipam::Vrf& vrf) {
    // The default VRF already exists wherever this file is imported.
    const bool is_needed = vrf.id != ipam::vrf_default || !vrf.description.empty();
    const bool is_wanted = !selection.vrf || *selection.vrf == vrf.id;
    if (is_needed && is_wanted && selection.caller.may_see(vrf.id))
      file.write(out, transfer::VrfRow{vrf.name, vrf.description});
    return true;
  });
}

class ExportSource final : public http::BodySource {
 public:
  ExportSource(const ipam::StateMachine& state, Selection selection, ExportFile file)
      : plan_(state),
        selection_(std::move(selection)),
        matching_(selection_.matching_networks()),
        hosts_(selection_.sparse_hosts()),
        file_(std::move(file)) {
    for (const auto& [id, field] : state.catalog().custom_fields())
      write_field(definitions_, field, selection_, file_);
  }

  void next(TakePiece done) override {
    Piece piece;
    if (is_cancelled_ || !plan_.is_valid()) {
      piece.after = After::broken;
    } else {
      const StepWork work;
      piece.bytes = std::exchange(definitions_, {});
      const bool ends_pass = write_catalog(piece.bytes) && matching_.search(plan_) &&
                             !hosts_.collect(plan_) && file_.prepare(piece_objects_max) &&
                             write_networks(piece.bytes);
      if (ends_pass) next_ = {};
      const bool is_last = ends_pass && file_.end(piece.bytes);
      piece.after = is_last ? After::end : After::more;
      if (!is_last) file_.end_piece(piece.bytes);
    }
    done(std::move(piece));
  }
  void cancel() override { is_cancelled_ = true; }

 private:
  // Writes the permanent labels and VLANs, and then the VRFs. Returns false if there is more.
  bool write_catalog(std::string& out) {
    if (has_written_catalog_) return true;
    std::size_t left = piece_objects_max;
    bool is_complete = true;
    const auto visit = [&](auto& next, const auto& record) {
      is_complete = left > 0 && !is_full(out);
      if (!is_complete) return false;
      --left;
      next = record.id + 1;
      if (ipam::is_permanent(record)) file_.write(out, export_row(record));
      return true;
    };
    if (selection_.has_catalog()) {
      plan_.visit_labels(next_label_, [&](const auto& one) { return visit(next_label_, one); });
      if (!is_complete) return false;
      plan_.visit_vlans(next_vlan_, [&](const auto& one) { return visit(next_vlan_, one); });
      if (!is_complete) return false;
    }
    write_vrfs(out, plan_, selection_, file_);
    has_written_catalog_ = true;
    return true;
  }

  // Writes each network, followed by its reservations and its allocations in address order.
  // Returns false if there is more.
  bool write_networks(std::string& out) {
    std::size_t left = piece_objects_max;
    bool is_complete = true;
    const ipam::NetworkId none(ipam::number_max);
    ipam::NetworkId from = selection_.network.value_or(matching_.next(plan_.current(), next_));
    while (from != none)
      plan_.visit_networks(std::exchange(from, none), [&](const ipam::Network& network) {
        if (selection_.network && network.id != *selection_.network) return false;
        is_complete = left > 0 && !is_full(out) && write_network(out, network, left);
        if (!is_complete) return false;
        const ipam::NetworkId following = matching_.next(plan_.current(), network.id + 1);
        if (following == network.id + 1) return true;
        from = following;
        return false;
      });
    return is_complete;
  }

  bool write_network(std::string& out, const ipam::Network& network, std::size_t& left) {
    const bool resumes = network.id == next_ && (next_reservation_ || next_allocation_);
    next_ = network.id;
    --left;
    if (!resumes && selection_.admits(network)) write(out, export_row(vrf_of(network), network));
    if (!selection_.touches(network)) return true;
    file_.enter(plan_, network);
    ipam::U128 from = selection_.within.value_or(network.prefix).base.value;
    if (!next_allocation_ && !write_reservations(out, network, left, from)) return false;
    if (next_allocation_) from = *next_allocation_;
    next_allocation_.reset();
    hosts_.visit(plan_, network.id, from, [&](const ipam::Allocation& allocation) {
      if (left == 0 || is_full(out)) {
        next_allocation_ = allocation.first.value;
        return false;
      }
      --left;
      if (selection_.admits(allocation, network)) {
        hosts_.note_match(false);
        file_.write(out, vrf_of(network), network, allocation);
      }
      return !selection_.within || selection_.within->contains(allocation.first);
    });
    if (!next_allocation_) next_ = ipam::NetworkId(network.id.value() + 1);
    return !next_allocation_;
  }

  // Starts at `from`, or where the last piece ended. Returns false if there is more.
  bool write_reservations(std::string& out, const ipam::Network& network, std::size_t& left,
                          ipam::U128 from) {
    const ipam::U128 begin = next_reservation_.value_or(from);
    next_reservation_.reset();
    plan_.visit_reservations_in(network.id, begin, [&](const ipam::Reservation& reservation) {
      if (left == 0 || is_full(out)) {
        next_reservation_ = reservation.first.value;
        return false;
      }
      --left;
      if (selection_.admits(reservation, network))
        write(out, export_row(vrf_of(network), reservation));
      return !selection_.within || selection_.within->contains(reservation.first);
    });
    return !next_reservation_;
  }

  bool is_full(const std::string& out) const {
    return file_.piece_size(out) >= piece_bytes || is_step_spent();
  }
  void write(std::string& out, const transfer::Object& object) { file_.write(out, object); }
  const ipam::Vrf& vrf_of(const ipam::Network& network) const { return *plan_.vrf(network.vrf); }

  const ipam::PinnedView plan_;
  const Selection selection_;
  MatchingNetworks matching_;
  SparseHosts hosts_;
  ExportFile file_;
  std::string definitions_;  // They begin the first piece.
  ipam::LabelId next_label_;
  ipam::VlanId next_vlan_;
  bool has_written_catalog_ = false;
  bool is_cancelled_ = false;
  ipam::NetworkId next_;  // what comes next, from this network on
  // In next_, where that is begun: one of the two.
  std::optional<ipam::U128> next_reservation_;
  std::optional<ipam::U128> next_allocation_;
};

struct WantedExport {
  transfer::ExportFormat format = transfer::ExportFormat::json;
  std::optional<ipam::VrfReference> vrf;
  std::optional<ipam::NetworkId> network;
  std::optional<ipam::Prefix> within;
  Filter filter;
  transfer::ZoneOptions zone;
  transfer::ForWhom readers = transfer::ForWhom::people;
  bool has_boot_settings = false;
};

std::string file_name(const WantedExport& wanted) {
  switch (wanted.format) {
    case transfer::ExportFormat::csv: return "ipam.csv";
    case transfer::ExportFormat::json: return "ipam.ndjson";
    case transfer::ExportFormat::hosts: return "hosts";
    case transfer::ExportFormat::xlsx: return "ipam.xlsx";
    case transfer::ExportFormat::kea: return "ipam.json";
    case transfer::ExportFormat::kea6: return "ipam6.json";
    case transfer::ExportFormat::dnsmasq: return "dnsmasq.hosts";
    case transfer::ExportFormat::dhcpd: return "ipam.conf";
    case transfer::ExportFormat::ansible: return "inventory.ini";
    case transfer::ExportFormat::zone: break;
  }
  std::string name = wanted.zone.name + ".zone";
  std::replace(name.begin(), name.end(), '/', '-');  // of a part of a /24
  return name;
}

// hosts(5), DNS, DHCP and Ansible know one address space: the default VRF's where none is named.
bool knows_vrfs(transfer::ExportFormat format) {
  return format != transfer::ExportFormat::hosts && format != transfer::ExportFormat::zone &&
         format != transfer::ExportFormat::ansible && !transfer::is_dhcp_format(format);
}

std::expected<Selection, http::Response> selection_of(const ipam::StateMachine& state,
                                                      const Caller& caller, WantedExport wanted) {
  Selection selection{caller, std::nullopt, wanted.network, wanted.within, wanted.filter};
  selection.filter.resolve(state);
  if (wanted.network && !caller.network(state, *wanted.network))
    return std::unexpected(network_not_found(ipam::to_string(*wanted.network)));
  // For a caller who is limited to one VRF, that VRF is the default.
  if (!wanted.vrf && !knows_vrfs(wanted.format) && !wanted.network)
    wanted.vrf = caller.vrfs.size() == 1 ? caller.vrfs.front() : ipam::vrf_default;
  if (wanted.vrf) {
    const ipam::Vrf* vrf = state.vrf(*wanted.vrf);
    if (!vrf || !caller.may_see(vrf->id)) return std::unexpected(vrf_not_found(*wanted.vrf));
    selection.vrf = vrf->id;
  }
  selection.has_fields = selection.has_catalog() && wanted.format == transfer::ExportFormat::json;
  selection.has_field_columns = wanted.format == transfer::ExportFormat::csv ||
                                wanted.format == transfer::ExportFormat::xlsx ||
                                wanted.format == transfer::ExportFormat::ansible;
  return selection;
}

ExportFile file_of(const WantedExport& wanted, ipam::TimeMs time) {
  if (wanted.format == transfer::ExportFormat::xlsx)
    return ExportFile(transfer::workbook::XlsxWriter());
  if (wanted.format == transfer::ExportFormat::ansible)
    return ExportFile(transfer::AnsibleWriter());
  if (wanted.format != transfer::ExportFormat::zone)
    return ExportFile(transfer::Writer(wanted.format, wanted.readers));
  transfer::ZoneOptions zone = wanted.zone;
  // Seconds of the replicated clock: it never goes back, as the serial of a zone must not.
  zone.serial = static_cast<std::uint32_t>(time / 1000);
  return ExportFile(transfer::ZoneWriter(std::move(zone)));
}

http::Response with_file_headers(http::Response response, const WantedExport& wanted) {
  response.content_type = transfer::media_type(wanted.format);
  response.headers.push_back(
      {"Content-Disposition", fmt::format("attachment; filename=\"{}\"", file_name(wanted))});
  return response;
}

http::Response render_export(const ipam::StateMachine& state, const Caller& caller,
                             const WantedExport& wanted) {
  auto selection = selection_of(state, caller, wanted);
  if (!selection) return selection.error();
  http::Response response = with_file_headers({}, wanted);
  if (knows_vrfs(wanted.format) && selection->has_catalog() &&
      state.quarantine_count() + state.vacated_count() > 0)
    response.headers.push_back(
        {"X-Ipam-Warning", "some addresses are in quarantine or vacated, which an export does not "
                           "record, so another server that imports this file can allocate them at "
                           "once"});
  response.stream = std::make_shared<ExportSource>(state, *std::move(selection),
                                                   file_of(wanted, state.counters().now));
  return response;
}

// Writes the file that ExportSource would have written at an earlier revision.
class PastExport {
 public:
  PastExport(Steps& steps, const PointInTime& when, const WantedExport& wanted, Selection selection)
      : steps_(steps),
        at_(when.revision),
        selection_(std::move(selection)),
        file_(file_of(wanted, when.time.value_or(0))),
        out_(with_file_headers(list_head(at_), wanted)) {}

  // This precedes write(), because a header reports whether their history is complete.
  Task<> read_reservations() {
    ASSERT(!steps_.has_sent());
    bool is_complete = true;
    for (ipam::AtQuery<ipam::Reservation> query{.at = at_}; query.from != query.to;) {
      const auto piece = co_await steps_.ask<ipam::PieceAt<ipam::Reservation>>(query);
      plan_ = co_await plan_at(steps_, at_);
      for (const ipam::Reservation& one : piece.objects) {
        if (is_step_spent()) co_await pause();
        if (selection_.covers(one) && selection_.filter.admits_in(*plan_, one))
          reservations_.emplace(std::pair(one.network_id, one.first.value), one);
      }
      is_complete = is_complete && piece.oldest <= at_;
      query.from = piece.next;
    }
    if (is_complete) co_return;
    out_.headers.push_back(
        {"X-Ipam-Warning", fmt::format("reservations may be missing from this export, because "
                                       "their history does not reach back to revision {}",
                                       at_.value())});
  }

  Task<http::Response> write() {
    const auto add_field = [this](const ipam::CustomField& field) {
      write_field(out_.body, field, selection_, file_);
    };
    if (selection_.has_fields || selection_.has_field_columns)
      co_await visit_at<ipam::CustomField>(steps_, at_, add_field);
    if (selection_.has_catalog()) {
      co_await write_records<ipam::Label>();
      co_await write_records<ipam::Vlan>();
    }
    if (!selection_.network) co_await find_host_networks();
    plan_ = co_await plan_at(steps_, at_);
    write_vrfs(out_.body, *plan_, selection_, file_);
    do {
      while (!file_.prepare(piece_objects_max)) co_await end_step();
      co_await write_networks();
    } while (!file_.end(out_.body));
    if (!steps_.has_sent()) co_await steps_.send(out_);  // Every export is streamed.
    co_return std::move(out_);
  }

 private:
  using HostsByAddress = std::map<ipam::U128, ipam::Allocation>;

  template <class Record>
  Task<> write_records() {
    for (ipam::AtQuery<Record> query{.at = at_}; query.from != query.to;) {
      const auto piece = co_await steps_.ask<ipam::PieceAt<Record>>(query);
      for (const Record& record : piece.objects)
        if (ipam::is_permanent(record)) file_.write(out_.body, export_row(record));
      query.from = piece.next;
      if (is_full()) co_await end_step();
    }
  }

  // Finds the networks whose allocations can match. A host can have a site of its own, so these
  // are not only the networks that match.
  Task<> find_host_networks() {
    ipam::HostsQuery query{.at = at_};
    const Caller unlimited;  // An export applies the caller's VRFs to the networks of `at_`.
    query.sources = co_await host_sources(steps_, selection_.filter, unlimited, at_);
    if (query.sources.empty()) co_return;
    query.sources.resize(1);
    const auto networks = std::exchange(query.sources.front().networks, {});
    host_networks_.emplace(networks.begin(), networks.end());
    while (query.from != query.to) {
      const auto piece = co_await steps_.ask<ipam::PieceAt<ipam::Allocation>>(query);
      co_await require_history(steps_, at_, piece.oldest);
      plan_ = co_await plan_at(steps_, at_);
      for (const ipam::Allocation& one : piece.objects) {
        if (is_step_spent()) co_await pause();
        if (selection_.filter.admits_in(*plan_, one)) host_networks_->insert(one.network_id);
      }
      query.from = piece.next;
    }
  }

  bool may_have_hosts(ipam::NetworkId id) const {
    return !host_networks_ || host_networks_->contains(id);
  }
  bool may_have_contents(ipam::NetworkId id) const {
    const auto reservation = reservations_.lower_bound({id, 0});
    return may_have_hosts(id) ||
           (reservation != reservations_.end() && reservation->first.first == id);
  }

  Task<> write_networks() {
    for (ipam::NetworkId next = selection_.network.value_or(ipam::NetworkId());;) {
      plan_ = co_await plan_at(steps_, at_);
      bool has_more = false;
      std::optional<ipam::Network> touched;
      plan_->visit_networks(next, [&](const ipam::Network& network) {
        has_more = !selection_.network || network.id <= *selection_.network;
        next = network.id + 1;
        if (selection_.admits(network))
          file_.write(out_.body, export_row(*plan_->vrf(network.vrf), network));
        if (selection_.touches(network) && may_have_contents(network.id)) touched = network;
        return has_more && !touched && !is_step_over(++visits_, list_visits_max);
      });
      if (!has_more) co_return;
      if (touched) co_await write_contents(*touched);
      if (is_full() || is_step_over(++visits_, list_visits_max)) co_await end_step();
    }
  }

  // REQUIRES: `plan_` was assigned in this step.
  Task<> write_contents(const ipam::Network& network) {
    const ipam::Vrf vrf = *plan_->vrf(network.vrf);
    file_.enter(*plan_, network);
    if (may_have_hosts(network.id) && network.id >= batch_end_) co_await read_batch(network.id);
    auto reservation = reservations_.lower_bound({network.id, 0});
    while (reservation != reservations_.end() && reservation->first.first == network.id) {
      if (is_full()) co_await end_step();
      file_.write(out_.body, export_row(vrf, reservation->second));
      reservation = reservations_.erase(reservation);
    }
    if (!may_have_hosts(network.id)) co_return;
    HostsByAddress run;
    ipam::HostsQuery query{.at = at_};
    if (auto known = batch_.extract(network.id)) {
      run = std::move(known.mapped());
      query.from = query.to;
    }
    do {
      if (query.from != query.to) {
        query.sources.assign(1, ipam::HostSource{.networks = {network.id}});
        std::vector<ipam::Allocation> hosts = co_await read_hosts(query);
        for (ipam::Allocation& one : hosts)
          if (one.network_id == network.id) run.emplace(one.first.value, std::move(one));
        if (query.from != query.to && run.size() < sorted_allocations_max) continue;
      }
      for (; !run.empty(); run.erase(run.begin())) {
        if (is_full() || is_step_over(visits_++, list_visits_max)) co_await end_step();
        if (selection_.admits(run.begin()->second, network))
          file_.write(out_.body, vrf, network, run.begin()->second);
      }
    } while (query.from != query.to);
  }

  // Reads the allocations of the next small networks together, because a query for each network
  // would cost far more than its rows. If they had many more allocations then than they have now,
  // the batch stays empty. REQUIRES: `plan_` was assigned in this step.
  Task<> read_batch(ipam::NetworkId first) {
    ipam::HostsQuery query{.at = at_};
    std::vector<ipam::NetworkId>& networks = query.sources.emplace_back().networks;
    const ipam::StateMachine& now = steps_.state();
    std::size_t visits = 0;
    std::size_t count = 0;
    plan_->visit_networks(first, [&](const ipam::Network& network) {
      if (selection_.touches(network) && may_have_hosts(network.id)) {
        if (now.network(network.id) != nullptr) count += now.allocation_count_in(network.id);
        if (count > query.objects_max) return false;
        networks.push_back(network.id);
      }
      batch_end_ = network.id + 1;
      return ++visits < list_visits_max && networks.size() < list_objects_max;
    });
    for (const ipam::NetworkId id : networks) batch_.try_emplace(id);
    for (count = 0; !batch_.empty() && query.from != query.to;) {
      std::vector<ipam::Allocation> hosts = co_await read_hosts(query);
      for (ipam::Allocation& one : hosts)
        if (const auto run = batch_.find(one.network_id); run != batch_.end())
          run->second.emplace(one.first.value, std::move(one));
      count += hosts.size();
      if (count > sorted_allocations_max) batch_.clear();
    }
  }

  // Returns the active allocations of the next piece, and moves the query past it.
  Task<std::vector<ipam::Allocation>> read_hosts(ipam::HostsQuery& query) {
    auto piece = co_await steps_.ask<ipam::PieceAt<ipam::Allocation>>(query);
    co_await require_history(steps_, at_, piece.oldest);
    query.from = piece.next;
    std::erase_if(piece.objects, [this](const ipam::Allocation& one) {
      return one.status != ipam::AllocationStatus::allocated || !selection_.covers(one);
    });
    co_return std::move(piece.objects);
  }

  // Ends the step without sending anything, and keeps `plan_` valid.
  Task<> pause() {
    co_await steps_.yield();
    plan_ = co_await plan_at(steps_, at_);
  }

  bool is_full() const { return file_.piece_size(out_.body) >= list_piece_bytes; }
  Steps::Wait<void> end_step() {
    visits_ = 0;
    if (!is_full()) return steps_.yield();
    file_.end_piece(out_.body);
    return steps_.send(out_);
  }

  Steps& steps_;
  const ipam::Revision at_;
  const Selection selection_;
  ExportFile file_;
  http::Response out_;  // Its body is the next piece.
  PlanAt plan_;
  std::optional<std::set<ipam::NetworkId>> host_networks_;  // Without it, any network can match.
  std::map<std::pair<ipam::NetworkId, ipam::U128>, ipam::Reservation> reservations_;
  std::map<ipam::NetworkId, HostsByAddress> batch_;  // These networks are read but not written.
  ipam::NetworkId batch_end_;  // The next batch begins at this network or later.
  std::size_t visits_ = 0;     // This counts the objects since the last end_step().
};

Task<http::Response> export_now(Steps& steps, const Caller& caller, const WantedExport& wanted) {
  http::Response response = render_export(steps.state(), caller, wanted);
  response.headers.push_back({"X-Ipam-Revision", std::to_string(steps.view().applied.value())});
  co_return response;
}

Task<http::Response> export_for_dhcp(Steps& steps, const Caller& caller,
                                     const WantedExport& wanted) {
  const auto selection = selection_of(steps.state(), caller, wanted);
  if (!selection) co_return selection.error();
  const auto tags = wanted.filter.required<std::string>(object_fields::tags);
  auto source = dhcp_export(steps.state(),
                            {wanted.format, wanted.has_boot_settings,
                             ipam::rules_of(steps.view().version).exports_have_options},
                            selection->vrf.value_or(ipam::vrf_default),
                            tags.empty() ? std::string(transfer::dhcp::dhcp_tag) : tags.front());
  if (!source) co_return source.error();
  http::Response response = with_file_headers(list_head(steps.view().applied), wanted);
  response.stream = *std::move(source);
  co_return response;
}

Task<http::Response> export_at(Steps& steps, Moment moment, const Caller& caller,
                               WantedExport wanted) {
  const PointInTime when = co_await revision_at(steps, moment);
  // Memory has all reservations of the current revision, even if state.db has no history of them.
  if (when.revision == steps.view().applied) co_return co_await export_now(steps, caller, wanted);
  PlanAt plan = co_await plan_at(steps, when.revision);
  co_await wanted.filter.resolve_at(steps, *plan, when.revision);
  plan = co_await plan_at(steps, when.revision);
  auto selection = selection_of(*plan, caller, wanted);
  if (!selection) co_return selection.error();
  PastExport file(steps, when, wanted, *std::move(selection));
  if (knows_vrfs(wanted.format)) co_await file.read_reservations();
  co_return co_await file.write();
}

// Reads the parameters that only format=zone accepts.
std::expected<transfer::ZoneOptions, http::Response> read_zone(const Query& query, bool is_zone) {
  transfer::ZoneOptions zone;
  const std::string* name = query.find("zone");
  const std::string* server = query.find("name_server");
  const std::string* domain = query.find("domain");
  if (!is_zone && (name || server || domain))
    return std::unexpected(invalid_parameter("zone, name_server and domain require format=zone"));
  if (!is_zone) return zone;
  if (!name)
    return std::unexpected(
        invalid_parameter("format=zone needs the zone parameter, such as zone=example.com"));
  auto parsed = transfer::parse_zone_name(*name);
  if (!parsed) return std::unexpected(invalid_parameter("zone: " + parsed.error()));
  zone.name = *std::move(parsed);
  for (const auto& [parameter, text, member] :
       {std::tuple{"name_server", server, &transfer::ZoneOptions::name_server},
        {"domain", domain, &transfer::ZoneOptions::domain}}) {
    if (!text) continue;
    auto host = transfer::parse_host_name(*text);
    if (!host)
      return std::unexpected(invalid_parameter(fmt::format("{}: {}", parameter, host.error())));
    zone.*member = *std::move(host);
  }
  return zone;
}

// A DHCP server needs complete subnets, because it would lease an address that a filter hides.
bool is_dhcp_selection(const WantedExport& wanted) {
  const std::size_t tags = wanted.filter.required<std::string>(object_fields::tags).size();
  return !wanted.network && !wanted.within && wanted.filter.conditions().size() == tags;
}

Body export_rows(const Call& call) {
  WantedExport wanted;
  if (const std::string* text = call.query.find("format")) {
    const auto format = transfer::parse_export_format(*text);
    if (!format)
      return Answer{invalid_parameter(
          fmt::format("format must be {}, not {}", transfer::export_format_names, quoted(*text)))};
    wanted.format = *format;
  }
  auto zone = read_zone(call.query, wanted.format == transfer::ExportFormat::zone);
  if (!zone) return Answer{zone.error()};
  wanted.zone = *std::move(zone);
  const auto is_raw = call.query.boolean("raw");
  if (!is_raw) return Answer{is_raw.error()};
  if (*is_raw && wanted.format != transfer::ExportFormat::csv)
    return Answer{invalid_parameter("raw requires format=csv")};
  if (*is_raw) wanted.readers = transfer::ForWhom::programs;
  const auto has_boot_settings = call.query.boolean("boot_settings");
  if (!has_boot_settings) return Answer{has_boot_settings.error()};
  if (*has_boot_settings && wanted.format != transfer::ExportFormat::dhcpd)
    return Answer{invalid_parameter("boot_settings requires format=dhcpd")};
  wanted.has_boot_settings = *has_boot_settings;
  if (const std::string* vrf = call.query.find("vrf")) wanted.vrf = parse_vrf(*vrf);
  if (const std::string* text = call.query.find("network_id")) {
    wanted.network = ipam::parse_network_id(*text);
    if (!wanted.network) return Answer{network_not_found(*text)};
  }
  if (const std::string* text = call.query.find("within")) {
    const auto prefix = parse_cidr_or_address(*text);
    if (!prefix) return Answer{invalid_cidr(prefix.error())};
    wanted.within = *prefix;
  }
  auto filter =
      read_filter(call.query.pairs(), call.catalog, std::nullopt, {"vrf", "network_id", "within"});
  if (!filter) return Answer{filter.error()};
  wanted.filter = *std::move(filter);
  const auto moment = read_moment(call.query);
  if (!moment) return Answer{moment.error()};
  if (transfer::is_dhcp_format(wanted.format) && (*moment || !is_dhcp_selection(wanted)))
    return Answer{
        invalid_parameter("an export for a DHCP server contains complete subnets as they "
                          "are now, so select them only by VRF and by one tag")};
  if (*moment)
    return Run{call.consistency, [at = **moment, caller = call.caller, wanted](Steps& steps) {
                 return export_at(steps, at, caller, wanted);
               }};
  if (transfer::is_dhcp_format(wanted.format))
    return Run{call.consistency, [caller = call.caller, wanted](Steps& steps) {
                 return export_for_dhcp(steps, caller, wanted);
               }};
  // The review of a filter needs steps.
  if (!wanted.filter.is_empty())
    return Run{call.consistency, [caller = call.caller, wanted](Steps& steps) {
                 return export_now(steps, caller, wanted);
               }};
  return Read{call.consistency, [wanted, caller = call.caller](const ipam::StateMachine& state) {
                return render_export(state, caller, wanted);
              }};
}

}  // namespace

Routes export_routes() {
  using enum Problem;
  return {
      filtered({.method = http::Method::get,
                .pattern = "/export",
                .handler = export_rows,
                .access = for_viewers,
                .traits = Trait::reads_data,
                .parameters = {"format", "vrf", "network_id", "within", "zone", "name_server",
                               "domain", "raw", "boot_settings", "at"},
                .group = "bulk",
                .summary = "Export data as CSV, JSON, a workbook, a hosts file, a DNS zone, an "
                           "Ansible inventory or a DHCP configuration",
                .returns = "@text/csv application/x-ndjson text/plain text/dns "
                           "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
                .problems = {invalid_parameter, invalid_cidr, vrf_not_found, network_not_found}},
               {"tag", "status", "hostname", "owner", "name", "description", "reason"}),
  };
}

}  // namespace api
