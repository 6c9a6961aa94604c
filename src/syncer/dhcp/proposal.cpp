#include "syncer/dhcp/proposal.hpp"

#include <fmt/format.h>

#include <set>
#include <utility>

#include "base/text.hpp"
#include "base/try.hpp"
#include "client/json.hpp"
#include "syncer/dhcp/comparison/oversights.hpp"
#include "syncer/dhcp/comparison/own_file.hpp"
#include "syncer/dhcp/config_text.hpp"
#include "syncer/dhcp/kea_placement.hpp"
#include "syncer/dhcp/kea_requirements.hpp"
#include "syncer/dhcp/subnet_interfaces.hpp"
#include "syncer/dhcp/sync_state.hpp"

namespace syncer::dhcp {
namespace {

boost::json::array subnets_with_includes(std::string_view text) {
  const auto list = parse_kea_text(text, read_file);
  return list ? client::elements_of(*list) : boost::json::array();
}

class Proposer {
 public:
  Proposer(const Server& server, const ProposalOptions& options)
      : server_(server), options_(options) {
    around_.is_file = [&server](auto path) { return resolved_path(path) == server.file; };
    around_.read_file = read_file;
  }

  std::expected<Proposal, std::string> run(const std::string& exported) {
    TRY_VOID(read_files());
    const SyncState state = read_sync_state(server_.file);
    const bool has_state = vouches_for_file(state);
    const bool is_current = has_state ? state.has_all_base_settings : is_merged_file(false);
    const bool is_earlier = !is_current && (has_state || is_merged_file(true));
    Proposal proposal{.text = exported,
                      .is_takeover = !is_current && !is_earlier && !is_exported_file(present_)};
    const std::vector<std::string> of_options = screen_options(proposal);
    if (options_.base_file) TRY_VOID(add_base(proposal, is_earlier && !options_.is_forced));
    proposal.warnings.append_range(of_options);
    place(proposal);
    if (server_.family().is_ipv6())
      proposal.warnings.append_range(
          add_interfaces(proposal.text, present_, read_interfaces(), settings_));
    if (options_.base_file && proposal.text != present_) check_new_subnets(proposal, exported);
    if (!around_.dhcpd.empty()) check_declared_hosts(proposal);
    proposal.allows_boot_settings = options_.has_boot_settings && may_boot(proposal, state);
    // A person who gives --force for another reason must learn that hosts boot differently.
    const bool begins_booting = options_.is_forced && !state.has_boot_settings &&
                                options_.has_boot_settings && has_boot_statements(proposal.text);
    if (options_.is_dry_run || ((proposal.is_takeover || begins_booting) && !present_.empty())) {
      proposal.differences = compare_files(server_.format, present_, proposal.text, around_);
    } else if (options_.is_first_round && !present_.empty() && proposal.text != present_) {
      // An upgrade can change the file although the address plan is the same.
      for (const Difference& one : compare_files(server_.format, present_, proposal.text, around_))
        if (one.is_loss && one.is_certain)
          proposal.changes.push_back(one.object + ' ' + one.change);
    }
    if (server_.is_kea()) check_main_configuration(proposal);
    return proposal;
  }

 private:
  using Step = std::expected<void, std::string>;

  Step read_files() {
    if (!is_missing(server_.file)) {
      TRY(present_, read_file(server_.file));
    }
    if (base::trim(present_, "[] \t\r\n").empty()) present_.clear();
    if (options_.base_file) {
      TRY(base_text_, read_file(*options_.base_file));
    }
    if (server_.is_kea()) {
      settings_ =
          read_kea_settings(server_.configuration, around_.is_file, read_file, server_.family());
      around_.kea = settings_.configured;
    }
    if (server_.configuration.empty()) return {};
    // Outside a dry run, the installer reports this error if the file has to change.
    const auto text = read_file(server_.configuration);
    if (!text && options_.is_dry_run) return std::unexpected(text.error());
    if (text && server_.format == transfer::ExportFormat::dhcpd) around_.dhcpd = *text;
    return {};
  }

  std::vector<std::string> screen_options(Proposal& proposal) const {
    if (!server_.is_kea() || options_.screen == nullptr) return {};
    OptionScreen::Check check;
    if (!options_.is_dry_run)
      check = [this](const std::string& subnets) {
        return check_subnet_list(server_, settings_, subnets);
      };
    ScreenedOptions screened = options_.screen->screen(proposal.text, present_, settings_, check);
    proposal.text = std::move(screened.text);
    return std::move(screened.warnings);
  }

  std::expected<MergedSubnets, std::string> merge(std::string_view subnets,
                                                  bool uses_rules_of_1_6) const {
    return merge_with_base(subnets, *options_.base_file, read_file,
                           {.configured = settings_.configured,
                            .file = server_.file,
                            .find_allocations = options_.find_allocations,
                            .uses_rules_of_1_6 = uses_rules_of_1_6});
  }

  // Returns whether the state shows that ipam wrote the present file. The state can be left from an
  // earlier takeover, so it counts only for Kea, whose file has no header.
  bool vouches_for_file(const SyncState& state) const {
    if (!server_.is_kea() || is_missing(server_.file + ".state")) return false;
    // A first reload that failed leaves its time in the state, and restores the former file.
    if (state.reloaded_ms && !state.bookmark && !state.has_all_base_settings) return false;
    // A takeover begins with two equal files, but a person can also copy ipam's file to the base.
    return present_.empty() || present_ != base_text_ || is_exported_file(present_) ||
           survives_merge(!state.has_all_base_settings);
  }

  // A merged file can contain any setting, and a person could choose its layout. It is therefore
  // recognized by being no copy of the base file, and by not changing in another merge.
  bool is_merged_file(bool uses_rules_of_1_6) const {
    return options_.base_file && !present_.empty() && present_ != base_text_ &&
           survives_merge(uses_rules_of_1_6);
  }

  bool survives_merge(bool uses_rules_of_1_6) const {
    auto again = merge(present_, uses_rules_of_1_6);
    if (again && server_.family().is_ipv6())
      add_interfaces(again->text, present_, read_interfaces(), settings_);
    return again && again->text == present_;
  }

  Step add_base(Proposal& proposal, bool keeps_earlier_rules) const {
    auto merged = merge(proposal.text, false);
    if (keeps_earlier_rules && !(merged && merged->text == present_)) {
      TRY(auto earlier, merge(proposal.text, true));
      proposal.withholds_base_settings = !merged || merged->text != earlier.text;
      if (!merged || !compare_files(server_.format, earlier.text, merged->text, around_).empty())
        earlier.warnings.insert(earlier.warnings.begin(), fmt::format(
            "an earlier release dropped or overrode settings of {} or Kea's configuration, and "
            "they are still not served. Review them with --dry-run --force, and apply them with "
            "--once --force",
            *options_.base_file));
      merged = std::move(earlier);
    }
    if (!merged) return std::unexpected(merged.error());
    proposal.text = std::move(merged->text);
    proposal.warnings = std::move(merged->warnings);
    return {};
  }

  void place(Proposal& proposal) const {
    if (settings_.other_subnets.empty() && enclosing_shared_network(around_.kea).is_null()) return;
    PlacedSubnets placed = place_subnets(proposal.text, subnets_with_includes(present_),
                                         subnets_with_includes(base_text_), settings_);
    proposal.text = std::move(placed.text);
    proposal.unserved = std::move(placed.unserved);
    proposal.warnings.insert(proposal.warnings.begin(), placed.warnings.begin(),
                             placed.warnings.end());
  }

  void check_new_subnets(Proposal& proposal, std::string_view exported) const {
    const KeaFiles files{
        .present = present_, .wanted = proposal.text, .exported = exported, .base = base_text_};
    for (std::string& one : missing_entries_warnings(files, *options_.base_file, around_))
      proposal.warnings.push_back(std::move(one));
  }

  void check_declared_hosts(Proposal& proposal) const {
    const auto outside = dhcpd_declarations("", around_);
    if (!outside || outside->empty()) return;
    leave_out_declared_hosts(proposal, *outside);
    for (std::string& one : rival_address_warnings(proposal.text, server_.configuration, around_))
      proposal.warnings.push_back(std::move(one));
  }

  // A second declaration would hide the settings of a host in dhcpd's main configuration. A host
  // that the file already has stays.
  void leave_out_declared_hosts(Proposal& proposal, const Declarations& outside) const {
    std::set<FileHost> declared;
    for (const Declaration& one : outside)
      if (one.own.size() > one.own.count(address_setting) + one.own.count(hostname_setting))
        declared.insert(FileHost{one.name, one.place});
    if (declared.empty()) return;
    for (const FileHost& host : hosts_in(present_)) declared.erase(host);
    std::string kept;
    for (const std::string_view line : base::split_list(proposal.text, "\n")) {
      const std::vector<FileHost> hosts = hosts_in(line);
      if (hosts.empty() || !declared.contains(hosts.front()))
        kept.append(line).append("\n");
      else
        proposal.warnings.push_back(fmt::format(
            "left out {}: {} declares this host with settings of its own. Remove that declaration, "
            "or set dhcp.sync=off on the allocation",
            hosts.front().address, server_.configuration));
    }
    proposal.text = std::move(kept);
  }

  // An upgrade must not begin to send boot settings that dhcpd has never served. The file counts
  // besides the state, which can be lost.
  bool may_boot(const Proposal& proposal, const SyncState& state) const {
    return proposal.is_takeover || options_.is_forced || state.has_boot_settings ||
           has_boot_statements(present_) || !has_boot_statements(proposal.text);
  }

  // Global reservations stop only a takeover, so that a running process keeps applying changes.
  void check_main_configuration(Proposal& proposal) const {
    std::vector<Difference> found;
    for (const RivalReservation& rival : rival_reservations(proposal.text, around_.kea))
      found.push_back({"global reservation " + rival.name, rival.problem});
    if (!around_.kea.is_object() && proposal.is_takeover && !present_.empty())
      found.push_back({server_.configuration, fmt::format("cannot be parsed. Check it with `{} -t`",
                                                          server_.family().program)});
    if (proposal.is_takeover)
      proposal.differences.insert(proposal.differences.begin(), found.begin(), found.end());
    else
      for (const Difference& one : found)
        proposal.warnings.insert(proposal.warnings.begin(),
                                 fmt::format("Kea's {} {}", one.object, one.change));
  }

  const Server& server_;
  const ProposalOptions& options_;
  std::string present_;  // This is empty if the file is missing or has only an empty list.
  std::string base_text_;
  KeaSettings settings_;
  Surroundings around_;
};

}  // namespace

std::expected<Proposal, std::string> propose_file(const Server& server, const std::string& exported,
                                                  const ProposalOptions& options) {
  return Proposer(server, options).run(exported);
}

}  // namespace syncer::dhcp
