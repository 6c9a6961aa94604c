// GET /export: the address plan as a file, which is produced in pieces while it is sent. The node
// does other work between two pieces. The file shows the revision at which the request was served
// (ipam/pinned_view.hpp). If that becomes impossible, the response is truncated.
#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <variant>

#include "api/core/field_parsers.hpp"
#include "api/core/handlers.hpp"
#include "api/core/problems.hpp"
#include "ipam/pinned_view.hpp"
#include "transfer/writer.hpp"
#include "transfer/zone.hpp"

namespace api {

namespace {

// A piece ends with the row that reaches it.
constexpr std::size_t piece_bytes = 128u << 10;
// Objects that are looked at for one piece, wanted or not: some milliseconds.
constexpr std::size_t piece_objects_max = 5000;

struct Selection {
  Caller caller;  // sees nothing of other VRFs, where the token is limited to some
  std::optional<ipam::VrfId> vrf;
  std::optional<ipam::NetworkId> network;
  std::optional<ipam::Prefix> within;

  bool admits(const ipam::Network& candidate) const {
    return has(candidate) && (!within || within->contains(candidate.prefix));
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
  // An allocation or a reservation.
  bool admits(const auto& range) const {
    return !within || (within->contains(range.first) && within->contains(range.last));
  }
};

using AnyWriter = std::variant<transfer::Writer, transfer::ZoneWriter>;

class ExportSource final : public http::BodySource {
 public:
  ExportSource(const ipam::StateMachine& state, Selection selection, AnyWriter writer)
      : plan_(state), selection_(std::move(selection)), writer_(std::move(writer)) {}

  void next(std::function<void(Piece)> done) override {
    Piece piece;
    if (is_cancelled_ || !plan_.is_valid()) {
      piece.after = After::broken;
    } else {
      if (!std::exchange(has_begun_, true)) begin(piece.bytes);
      piece.after = write_networks(piece.bytes) ? After::end : After::more;
      auto* const zone = std::get_if<transfer::ZoneWriter>(&writer_);
      if (zone && piece.after == After::end) zone->end(piece.bytes);
    }
    done(std::move(piece));
  }
  void cancel() override { is_cancelled_ = true; }

 private:
  void begin(std::string& out) {
    std::visit([&](auto& writer) { writer.begin(out); }, writer_);
    if (selection_.network || selection_.within) return;
    plan_.visit_vrfs(ipam::vrf_default, [&](const ipam::Vrf& vrf) {
      // The default one is there already wherever this file is imported.
      const bool is_told = vrf.id != ipam::vrf_default || !vrf.description.empty();
      const bool is_wanted = !selection_.vrf || *selection_.vrf == vrf.id;
      if (is_told && is_wanted && selection_.caller.may_see(vrf.id))
        write(out, transfer::VrfRow{vrf.name, vrf.description});
      return true;
    });
  }

  // Each network with its reservations and then its allocations behind it, by address. False: there
  // is more.
  bool write_networks(std::string& out) {
    std::size_t left = piece_objects_max;
    bool is_whole = true;
    const ipam::NetworkId from = selection_.network ? *selection_.network : next_;
    plan_.visit_networks(from, [&](const ipam::Network& network) {
      if (selection_.network && network.id != *selection_.network) return false;
      is_whole = left > 0 && out.size() < piece_bytes && write_network(out, network, left);
      return is_whole;
    });
    return is_whole;
  }

  bool write_network(std::string& out, const ipam::Network& network, std::size_t& left) {
    const bool goes_on = network.id == next_ && (next_reservation_ || next_allocation_);
    next_ = network.id;
    --left;
    if (!goes_on && selection_.admits(network)) write(out, row_of(network));
    if (!selection_.touches(network)) return true;
    ipam::U128 from = selection_.within.value_or(network.prefix).base.value;
    if (!next_allocation_ && !write_reservations(out, network, left, from)) return false;
    if (next_allocation_) from = *next_allocation_;
    next_allocation_.reset();
    plan_.visit_allocations_in(network.id, from, [&](const ipam::Allocation& allocation) {
      if (left == 0 || out.size() >= piece_bytes) {
        next_allocation_ = allocation.first.value;
        return false;
      }
      --left;
      if (selection_.admits(allocation)) write(out, row_of(network, allocation));
      return !selection_.within || selection_.within->contains(allocation.first);
    });
    if (!next_allocation_) next_ = ipam::NetworkId(network.id.value() + 1);
    return !next_allocation_;
  }

  // Those from this address on, or from where the last piece ended. False: there is more.
  bool write_reservations(std::string& out, const ipam::Network& network, std::size_t& left,
                          ipam::U128 from) {
    const ipam::U128 begin = next_reservation_.value_or(from);
    next_reservation_.reset();
    plan_.visit_reservations_in(network.id, begin, [&](const ipam::Reservation& reservation) {
      if (left == 0 || out.size() >= piece_bytes) {
        next_reservation_ = reservation.first.value;
        return false;
      }
      --left;
      if (selection_.admits(reservation)) write(out, row_of(network, reservation));
      return !selection_.within || selection_.within->contains(reservation.first);
    });
    return !next_reservation_;
  }

  void write(std::string& out, const transfer::Object& object) {
    std::visit([&](auto& writer) { writer.write(out, object); }, writer_);
  }

  std::string vrf_name(const ipam::Network& network) const {
    return network.vrf == ipam::vrf_default ? "" : plan_.vrf(network.vrf)->name;
  }

  transfer::NetworkRow row_of(const ipam::Network& network) const {
    transfer::NetworkRow row;
    row.vrf = vrf_name(network);
    row.prefix = network.prefix;
    row.description = network.description;
    row.tags = network.tags;
    row.quarantine_seconds = network.quarantine_seconds;
    if (!network.extras) return row;
    const ipam::NetworkExtras& extras = *network.extras;
    if (extras.status != ipam::NetworkStatus::active) row.status = to_string(extras.status);
    if (extras.strategy != ipam::Strategy::first) row.strategy = to_string(extras.strategy);
    row.gateway = extras.gateway;
    row.threshold_percent = extras.threshold_percent;
    row.metadata = extras.metadata;
    row.is_pool = extras.is_pool;
    row.comments = extras.comments;
    return row;
  }

  transfer::ReservationRow row_of(const ipam::Network& network,
                                  const ipam::Reservation& reservation) const {
    return {vrf_name(network), reservation.first,  reservation.last,
            reservation.reason, reservation.tags, reservation.metadata};
  }

  transfer::AllocationRow row_of(const ipam::Network& network,
                                 const ipam::Allocation& allocation) const {
    transfer::AllocationRow row;
    row.vrf = vrf_name(network);
    row.first = allocation.first;
    row.last = allocation.last;
    row.network = network.prefix;
    row.has_network = true;
    row.hostname = allocation.hostname;
    row.description = allocation.description;
    row.tags = allocation.tags;
    row.expires_at = allocation.expires_at;
    if (allocation.extras) static_cast<ipam::AllocationExtras&>(row) = *allocation.extras;
    return row;
  }

  const ipam::PinnedView plan_;
  const Selection selection_;
  AnyWriter writer_;
  bool has_begun_ = false;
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
  transfer::ZoneOptions zone;
  transfer::ForWhom readers = transfer::ForWhom::people;
};

std::string file_name(const WantedExport& wanted) {
  switch (wanted.format) {
    case transfer::ExportFormat::csv: return "ipam.csv";
    case transfer::ExportFormat::json: return "ipam.ndjson";
    case transfer::ExportFormat::hosts: return "hosts";
    case transfer::ExportFormat::zone: break;
  }
  std::string name = wanted.zone.name + ".zone";
  std::replace(name.begin(), name.end(), '/', '-');  // of a part of a /24
  return name;
}

// hosts(5) and DNS know one address space: the default VRF's where none is named.
bool knows_vrfs(transfer::ExportFormat format) {
  return format == transfer::ExportFormat::csv || format == transfer::ExportFormat::json;
}

http::Response render_export(const ipam::StateMachine& state, const Caller& caller,
                             WantedExport wanted) {
  Selection selection{caller, std::nullopt, wanted.network, wanted.within};
  if (wanted.network && !caller.network(state, *wanted.network))
    return network_not_found(ipam::to_string(*wanted.network));
  // Who has one VRF means that one.
  if (!wanted.vrf && !knows_vrfs(wanted.format) && !wanted.network)
    wanted.vrf = caller.vrfs.size() == 1 ? caller.vrfs.front() : ipam::vrf_default;
  if (wanted.vrf) {
    const ipam::Vrf* vrf = state.vrf(*wanted.vrf);
    if (!vrf || !caller.may_see(vrf->id)) return vrf_not_found(*wanted.vrf);
    selection.vrf = vrf->id;
  }
  // Seconds of the replicated clock: it never goes back, as the serial of a zone must not.
  wanted.zone.serial = static_cast<std::uint32_t>(state.counters().now / 1000);
  http::Response response;
  response.content_type = transfer::media_type(wanted.format);
  response.headers.push_back(
      {"Content-Disposition", fmt::format("attachment; filename=\"{}\"", file_name(wanted))});
  AnyWriter writer = transfer::Writer(wanted.format, wanted.readers);
  if (wanted.format == transfer::ExportFormat::zone)
    writer = transfer::ZoneWriter(std::move(wanted.zone));
  response.stream =
      std::make_shared<ExportSource>(state, std::move(selection), std::move(writer));
  return response;
}

// The zone of format=zone, which alone has one.
base::Result<transfer::ZoneOptions, http::Response> read_zone(const Query& query, bool is_zone) {
  transfer::ZoneOptions zone;
  const std::string* name = query.find("zone");
  const std::string* server = query.find("name_server");
  const std::string* domain = query.find("domain");
  if (!is_zone && (name || server || domain))
    return base::fail(invalid_parameter("zone, name_server and domain require format=zone"));
  if (!is_zone) return zone;
  if (!name) return base::fail(invalid_parameter(
      "format=zone needs the zone parameter, such as zone=example.com"));
  auto parsed = transfer::parse_zone_name(*name);
  if (!parsed) return base::fail(invalid_parameter("zone: " + parsed.error()));
  zone.name = *std::move(parsed);
  for (const auto& [parameter, text, member] :
       {std::tuple{"name_server", server, &transfer::ZoneOptions::name_server},
        {"domain", domain, &transfer::ZoneOptions::domain}}) {
    if (!text) continue;
    auto host = transfer::parse_host_name(*text);
    if (!host) return base::fail(invalid_parameter(fmt::format("{}: {}", parameter, host.error())));
    zone.*member = *std::move(host);
  }
  return zone;
}

}  // namespace

Body export_rows(const Call& call) {
  WantedExport wanted;
  if (const std::string* text = call.query.find("format")) {
    const auto format = transfer::parse_export_format(*text);
    if (!format)
      return Answer{invalid_parameter(
          fmt::format("format must be csv, json, hosts or zone, not {}", quoted(*text)))};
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
  if (const std::string* vrf = call.query.find("vrf")) wanted.vrf = parse_vrf(*vrf);
  if (const std::string* text = call.query.find("network_id")) {
    wanted.network = ipam::parse_network_id(*text);
    if (!wanted.network) return Answer{network_not_found(*text)};
  }
  if (const std::string* text = call.query.find("within")) {
    const auto prefix = parse_cidr(*text);
    if (!prefix) return Answer{invalid_cidr(prefix.error())};
    wanted.within = *prefix;
  }
  return Read{call.consistency, [wanted, caller = call.caller](const ipam::StateMachine& state) {
                return render_export(state, caller, wanted);
              }};
}

}  // namespace api
