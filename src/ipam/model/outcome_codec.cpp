#include "ipam/model/outcome_codec.hpp"

#include "ipam/model/binary.hpp"
#include "ipam/model/outcome_summary.hpp"

namespace ipam {

namespace {

// Values are written to disk: never reuse one.
enum class Kind : std::uint8_t {
  error = 1,
  network = 2,
  allocation = 3,
  nothing = 4,
  list = 5,
  outcomes = 6,
  operation_error = 7,
  import_report = 8,
  vrf = 9,
  networks = 10,
  import_update_report = 11,
  reservation = 12,
  token = 13,
  release_report = 14,
  vlan = 15,
  label = 16,
  undo_report = 17,
  observation_report = 18,
  grant = 19,
  reused_allocation = 20,
  custom_field = 21,
};
// Comes before the kind, with the version beside it, where that is later than 1.
constexpr std::uint8_t has_version = 128;

Kind kind_of(std::monostate) { return Kind::nothing; }
Kind kind_of(const NetworkView&) { return Kind::network; }
Kind kind_of(const std::vector<NetworkView>&) { return Kind::networks; }
Kind kind_of(const Allocation&) { return Kind::allocation; }
Kind kind_of(const std::vector<Allocation>&) { return Kind::list; }
Kind kind_of(const VrfView&) { return Kind::vrf; }
Kind kind_of(const Reservation&) { return Kind::reservation; }
Kind kind_of(const Token&) { return Kind::token; }
Kind kind_of(const ReleaseReport&) { return Kind::release_report; }
Kind kind_of(const Vlan&) { return Kind::vlan; }
Kind kind_of(const Label&) { return Kind::label; }
Kind kind_of(const UndoReport&) { return Kind::undo_report; }
Kind kind_of(const ObservationReport&) { return Kind::observation_report; }
Kind kind_of(const Grant&) { return Kind::grant; }
Kind kind_of(const ReusedAllocation&) { return Kind::reused_allocation; }
Kind kind_of(const CustomField&) { return Kind::custom_field; }

struct Writer {
  base::Encoder& out;

  void kind(Kind kind) { put(out, kind); }

  void operator()(const auto& object) {
    kind(kind_of(object));
    if constexpr (!std::is_same_v<decltype(object), const std::monostate&>) put(out, object);
  }
  void operator()(const Error& error) {
    kind(error.operation ? Kind::operation_error : Kind::error);
    if (error.operation) put(out, *error.operation);
    put(out, error);
  }
  void operator()(const ImportReport& report) {
    const bool has_updates = report.updated > 0 || report.unchanged > 0;
    kind(has_updates ? Kind::import_update_report : Kind::import_report);
    if (has_updates) {
      put(out, report.updated);
      put(out, report.unchanged);
    }
    put(out, report.created);
    put(out, report.skipped);
    out.varint(report.refused.size());
    for (const Error& error : report.refused) (*this)(error);
    put(out, base::since(5, report.warnings));
    for (const NewNames* names : {&report.new_sites, &report.new_tenants, &report.new_vlans})
      put(out, base::since(10, *names));
  }
  void operator()(const Outcomes& outcomes) {
    kind(Kind::outcomes);
    out.varint(outcomes.of_operations.size());
    for (const Outcome& outcome : outcomes.of_operations) std::visit(*this, outcome);
  }
};

template <class T>
T read(base::Decoder& in) {
  T object;
  get(in, object);
  return object;
}

Error read_operation_error(base::Decoder& in) {
  const auto operation = read<std::uint32_t>(in);
  if (operation >= operations_max) in.fail();
  Error error = read<Error>(in);
  error.operation = operation;
  return error;
}

ImportReport read_import_report(base::Decoder& in, bool has_updates) {
  ImportReport report;
  if (has_updates) {
    get(in, report.updated);
    get(in, report.unchanged);
  }
  get(in, report.created);
  get(in, report.skipped);
  for (std::size_t left = in.count(4); left > 0 && in.ok(); --left) {
    if (static_cast<Kind>(in.u8()) != Kind::operation_error) in.fail();
    report.refused.push_back(read_operation_error(in));
  }
  auto warnings = base::since(5, report.warnings);
  get(in, warnings);
  for (NewNames* names : {&report.new_sites, &report.new_tenants, &report.new_vlans}) {
    auto field = base::since(10, *names);
    get(in, field);
  }
  return report;
}

Outcome read_outcome(base::Decoder& in, bool in_transaction);

Outcomes read_outcomes(base::Decoder& in) {
  Outcomes outcomes;
  for (std::size_t left = in.count(1); left > 0 && in.ok(); --left)
    outcomes.of_operations.push_back(read_outcome(in, true));
  return outcomes;
}

Outcome read_outcome(base::Decoder& in, bool in_transaction) {
  const auto kind = static_cast<Kind>(in.u8());
  const bool is_whole =
      kind == Kind::outcomes || kind == Kind::error || kind == Kind::operation_error ||
      kind == Kind::import_report || kind == Kind::import_update_report ||
      kind == Kind::undo_report || kind == Kind::observation_report;
  if (in_transaction && is_whole) in.fail();
  if (!in.ok()) return std::monostate();
  switch (kind) {
    case Kind::outcomes: return read_outcomes(in);
    case Kind::import_report: return read_import_report(in, false);
    case Kind::import_update_report: return read_import_report(in, true);
    case Kind::operation_error: return read_operation_error(in);
    case Kind::error: return read<Error>(in);
    case Kind::network: return read<NetworkView>(in);
    case Kind::allocation: return read<Allocation>(in);
    case Kind::nothing: return std::monostate();
    case Kind::list: return read<std::vector<Allocation>>(in);
    case Kind::vrf: return read<VrfView>(in);
    case Kind::networks: return read<std::vector<NetworkView>>(in);
    case Kind::reservation: return read<Reservation>(in);
    case Kind::token: return read<Token>(in);
    case Kind::release_report: return read<ReleaseReport>(in);
    case Kind::vlan: return read<Vlan>(in);
    case Kind::label: return read<Label>(in);
    case Kind::undo_report: return read<UndoReport>(in);
    case Kind::observation_report: return read<ObservationReport>(in);
    case Kind::grant: return read<Grant>(in);
    case Kind::reused_allocation: return read<ReusedAllocation>(in);
    case Kind::custom_field: return read<CustomField>(in);
  }
  in.fail();
  return std::monostate();
}

}  // namespace

// In the first version that says all of it: as long as nobody uses a field that came later, the
// programs that know it write what the others write, and the digests of their states are equal.
base::Bytes encode_outcome(const Outcome& outcome) {
  for (std::uint8_t version = 1;; ++version) {
    ASSERT(version < has_version);
    base::Encoder out(version);
    if (version > 1) out.u8(has_version | version);
    std::visit(Writer{out}, outcome);
    if (out.ok()) return out.take();
  }
}

std::optional<Outcome> decode_outcome(base::BytesView bytes) {
  bytes.remove_prefix(outcome_summary(bytes).size());
  std::uint8_t version = 1;
  if (!bytes.empty() && (bytes.front() & has_version)) {
    version = static_cast<std::uint8_t>(bytes.front()) & ~has_version;
    if (version <= 1) return std::nullopt;
    bytes.remove_prefix(1);
  }
  base::Decoder in(bytes, version);
  Outcome outcome = read_outcome(in, false);
  if (!in.at_end()) return std::nullopt;
  return outcome;
}

}  // namespace ipam
