#include "cli/commands/tree_command.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <memory>

#include "api/query/sort_keys.hpp"
#include "base/try.hpp"
#include "cli/common/packed.hpp"
#include "cli/common/wrapping.hpp"
#include "cli/lists/list.hpp"
#include "cli/piped/columns.hpp"
#include "cli/support/drawing.hpp"
#include "cli/support/lookup.hpp"
#include "cli/support/records.hpp"
#include "cli/support/supplies.hpp"
#include "client/json.hpp"
#include "ipam/model/address.hpp"

namespace cli {
namespace {

constexpr std::uint64_t depth_max = 129;       // the deepest possible nesting of prefixes
// The maximum number of free blocks shown per network. The largest blocks are chosen.
constexpr std::size_t free_blocks_shown = 16;
constexpr std::size_t free_blocks_asked = 1000;

double number_of(const boost::json::object& object, std::string_view key) {
  const std::string text = text_of(object, key);  // A count above 2^53 is a string.
  return text.empty() ? 0 : std::strtod(text.c_str(), nullptr);
}

std::optional<Use> use_of(const boost::json::object& network) {
  const auto* const stats = network.if_contains("stats");
  if (stats == nullptr || !stats->is_object()) return std::nullopt;
  const boost::json::object& numbers = stats->get_object();
  const double total = std::max(1.0, number_of(numbers, "total_ips"));
  const double delegated = number_of(numbers, "delegated_ips");
  return Use{number_of(numbers, "allocated_ips") / total, delegated / total,
             (number_of(numbers, "reserved_ips") - delegated) / total};
}

// A terminal shows the same figure as the lists, and a pipe keeps the utilization.
TreeRow tree_row_of(const boost::json::object& network, const ipam::Prefix& prefix,
                    bool is_for_people) {
  TreeRow row{0, ipam::to_string(prefix), use_of(network), text_of(network, "description")};
  if (!is_for_people) return row;
  row.text = description_or_name(network);
  row.use.reset();
  if (const auto supply = main_supply(network)) {
    const double share = supply->share_of(supply->used);
    row.use = supply->kind == "subnets" ? Use{.delegated = share} : Use{.allocated = share};
    row.figure = printable(supply->figure());
    row.narrow_figure = printable(supply->narrow_figure());
  }
  return row;
}

void pack_tree_row(std::string& out, const TreeRow& row) {
  pack_value(out, row.depth);
  pack(out, row.name);
  pack_value(out, row.use.has_value());
  if (row.use) pack_value(out, *row.use);
  pack(out, row.text);
  pack(out, row.figure);
  pack(out, row.narrow_figure);
}

TreeRow unpack_tree_row(std::string_view packed) {
  TreeRow row;
  row.depth = unpack_value<std::size_t>(packed);
  row.name = unpack(packed);
  if (unpack_value<bool>(packed)) row.use = unpack_value<Use>(packed);
  row.text = unpack(packed);
  row.figure = unpack(packed);
  row.narrow_figure = unpack(packed);
  return row;
}

struct FreeBlocks {
  std::vector<ipam::Prefix> shown;  // sorted by address
  std::size_t others = 0;
  bool are_all = true;  // False if the network has more free blocks than were requested.
};

std::expected<FreeBlocks, CommandError> choose_free_blocks(const boost::json::array& cidrs) {
  FreeBlocks free;
  for (const boost::json::value& cidr : cidrs) {
    const auto prefix = ipam::parse_prefix(client::view_of(cidr));
    if (!prefix) return std::unexpected(failed(prefix.error()));
    free.shown.push_back(*prefix);
  }
  free.are_all = free.shown.size() < free_blocks_asked;
  if (free.shown.size() <= free_blocks_shown) return free;
  std::sort(free.shown.begin(), free.shown.end(),
            [](const ipam::Prefix& a, const ipam::Prefix& b) {
              return a.length != b.length ? a.length < b.length : a < b;
            });
  free.others = free.shown.size() - free_blocks_shown;
  free.shown.resize(free_blocks_shown);
  std::sort(free.shown.begin(), free.shown.end());
  return free;
}

void pack_free_blocks(std::string& out, const FreeBlocks& free) {
  pack_value(out, free.shown.size());
  for (const ipam::Prefix& block : free.shown) pack_value(out, block);
  pack_value(out, free.others);
  pack_value(out, free.are_all);
}

FreeBlocks unpack_free_blocks(std::string_view packed) {
  FreeBlocks free;
  free.shown.resize(unpack_value<std::size_t>(packed));
  for (ipam::Prefix& block : free.shown) block = unpack_value<ipam::Prefix>(packed);
  free.others = unpack_value<std::size_t>(packed);
  free.are_all = unpack_value<bool>(packed);
  return free;
}

// Returns an empty string for a network without subnets.
std::string packed_free_blocks(const boost::json::object& row) {
  std::string packed;
  const auto* const cidrs = row.if_contains("free_blocks");
  if (cidrs == nullptr || !cidrs->is_array()) return packed;
  if (const auto free = choose_free_blocks(cidrs->get_array())) pack_free_blocks(packed, *free);
  return packed;
}

struct PlanNetwork {
  std::string vrf;
  ipam::Prefix prefix;
  // The text to print for the network. Depending on the output format, it is a CSV line, a JSON
  // object, or the packed id, FreeBlocks and TreeRow.
  std::string output;

  bool contains(const PlanNetwork& other) const {
    return vrf == other.vrf && prefix.contains(other.prefix);
  }
};

// Sorts the networks so that each comes before its subnets, and skips those that are too deep.
class SortedPlan {
 public:
  // Appends PlanNetwork::output for a row.
  using Encode = std::function<void(std::string&, const boost::json::object&, const ipam::Prefix&)>;
  SortedPlan(const Arguments& arguments, Encode encode)
      : depth_(arguments.has("depth")
                   ? *parse_number("--depth", *arguments.get("depth"), 1, depth_max)
                   : depth_max),
        encode_(std::move(encode)) {}

  CommandResult read_with_free_blocks(Client& client, const ListRequest& request) {
    if (depth_ == 1) return read_list(client, request);
    ListRequest with_blocks = request;
    with_blocks.query.emplace_back("free_blocks", std::to_string(free_blocks_asked));
    return read_list(client, with_blocks);
  }

  CommandResult read_list(Client& client, const ListRequest& request) {
    const auto discard = [this] {
      sorter_ = std::make_unique<Sorter>();
      first_vrf_.reset();
      has_several_vrfs_ = false;
    };
    auto done = read_rows(client, request, [this](boost::json::object& row) { add(row); }, discard);
    if (!done) return done;
    if (!error_.empty()) return std::unexpected(failed(error_));
    advance();
    return {};
  }

  // Returns the network that take() returns next, or nullptr at the end.
  const PlanNetwork* peek() const { return has_next_ ? &next_ : nullptr; }
  PlanNetwork take() {
    PlanNetwork network = std::move(next_);
    advance();
    return network;
  }
  bool has_several_vrfs() const { return has_several_vrfs_; }
  bool has_failed() const { return sorter_->has_failed(); }

 private:
  void add(const boost::json::object& row) {
    const auto prefix = ipam::parse_prefix(text_of(row, "cidr"));
    if (!prefix) {
      if (error_.empty()) error_ = prefix.error();
      return;
    }
    const std::string vrf = text_of(row, "vrf");
    if (!first_vrf_) first_vrf_ = vrf;
    has_several_vrfs_ = has_several_vrfs_ || first_vrf_ != vrf;
    key_.clear();
    api::append_text_key(key_, vrf);
    api::append_address_key(key_, prefix->base);
    key_.push_back(static_cast<char>(prefix->length));
    value_.clear();
    pack(value_, vrf);
    pack_value(value_, *prefix);
    encode_(value_, row, *prefix);
    sorter_->add(key_, value_);
  }

  void advance() {
    has_next_ = false;
    while (auto value = sorter_->next()) {
      PlanNetwork network;
      network.vrf = unpack(*value);
      network.prefix = unpack_value<ipam::Prefix>(*value);
      while (!ancestors_.empty() && !ancestors_.back().contains(network)) ancestors_.pop_back();
      if (ancestors_.size() >= depth_) continue;
      ancestors_.push_back(network);
      next_ = std::move(network);
      next_.output = *value;
      has_next_ = true;
      return;
    }
  }

  const std::uint64_t depth_;
  const Encode encode_;
  std::unique_ptr<Sorter> sorter_ = std::make_unique<Sorter>();
  std::optional<std::string> first_vrf_;
  bool has_several_vrfs_ = false;
  std::string error_;
  std::string key_;
  std::string value_;
  std::vector<PlanNetwork> ancestors_;
  PlanNetwork next_;
  bool has_next_ = false;
};

// Builds the rows of the tree. A pipe gets the free blocks between the networks, and people get
// only the largest one of each parent. The rows are printed once the width of the names is known.
class TreePrinter {
 public:
  TreePrinter(Context& context, SortedPlan& plan, bool is_for_people)
      : context_(context),
        plan_(plan),
        is_for_people_(is_for_people),
        drawing_(context.io.canvas()) {}

  CommandResult print() {
    const bool has_headings = plan_.has_several_vrfs();
    std::optional<std::string> vrf;
    while (const PlanNetwork* const next = plan_.peek()) {
      if (has_headings && vrf != next->vrf) add_row({0, "VRF " + printable(next->vrf)});
      vrf = next->vrf;
      add_network(has_headings ? 1 : 0);
    }
    SpoolReader rows(rows_);
    std::string line;
    for (auto row = rows.next(); row && context_.io.out; row = rows.next()) {
      drawing_.append_row(line, unpack_tree_row(*row));
      context_.io.out << line;
      line.clear();
    }
    if (rows.has_failed()) return std::unexpected(unreadable_spool());
    drawing_.append_legend(line);
    if (omits_blocks_)
      line +=
          wrapped("", context_.hints.in_message("`ipam network free CIDR` lists all free blocks."),
                  0, context_.io.canvas());
    context_.io.out << line;
    return {};
  }

 private:
  std::string size_in_64s(const ipam::Prefix& block) const {
    const std::string count = subnets_64_in(ipam::to_string(block));
    if (count.empty() || count == "1" || !(context_.arguments.has("in-64s") || is_for_people_))
      return "";
    return " (" + count + " /64s)";
  }

  void add_network(std::size_t depth) {
    const PlanNetwork network = plan_.take();
    std::string_view packed = network.output;
    const std::string id(unpack(packed));
    const std::string_view listed = unpack(packed);
    TreeRow row = unpack_tree_row(packed);
    row.depth = depth;
    add_row(row);
    if (!has_next_in(network)) return;
    const FreeBlocks free = listed.empty() ? FreeBlocks() : unpack_free_blocks(listed);
    if (is_for_people_) {
      while (has_next_in(network)) add_network(depth + 1);
      add_largest_block(depth + 1, free);
      return;
    }
    auto block = free.shown.begin();
    const auto add_free = [&](auto is_before) {
      for (; block != free.shown.end() && is_before(*block); ++block)
        add_row({depth + 1, ipam::to_string(*block), std::nullopt, "free" + size_in_64s(*block)});
    };
    while (has_next_in(network)) {
      add_free([this](const ipam::Prefix& it) { return it < plan_.peek()->prefix; });
      add_network(depth + 1);
    }
    add_free([](const ipam::Prefix&) { return true; });
    if (free.others == 0) return;
    add_row({depth + 1, "…", std::nullopt,
             fmt::format("{}{} smaller free blocks: ipam network free {}", free.others,
                         free.are_all ? "" : " or more", id)});
  }

  void add_largest_block(std::size_t depth, const FreeBlocks& free) {
    const auto largest = std::ranges::min_element(free.shown, {}, &ipam::Prefix::length);
    if (largest == free.shown.end()) return;
    omits_blocks_ = omits_blocks_ || free.shown.size() > 1;
    // A larger block may follow those that were requested.
    const char* const title = free.are_all ? "largest free block" : "one of many free blocks";
    add_row({depth, "", std::nullopt,
             fmt::format("{}: {}{}", title, ipam::to_string(*largest), size_in_64s(*largest))});
  }

  bool has_next_in(const PlanNetwork& network) const {
    const PlanNetwork* const next = plan_.peek();
    return next != nullptr && network.contains(*next);
  }

  void add_row(const TreeRow& row) {
    drawing_.measure(row);
    packed_.clear();
    pack_tree_row(packed_, row);
    rows_.append_record(packed_);
  }

  bool omits_blocks_ = false;
  Context& context_;
  SortedPlan& plan_;
  const bool is_for_people_;
  TreeDrawing drawing_;
  Spool rows_;
  std::string packed_;
};

CommandResult draw_tree(Context& context, const ListRequest& request, bool is_for_people) {
  SortedPlan plan(context.arguments, [=](std::string& out, const auto& row, const auto& prefix) {
    pack(out, text_of(row, "id"));
    pack(out, packed_free_blocks(row));
    pack_tree_row(out, tree_row_of(row, prefix, is_for_people));
  });
  TRY_VOID(plan.read_with_free_blocks(context.client, request));
  const bool is_empty = plan.peek() == nullptr;
  if (!is_empty) TRY_VOID(TreePrinter(context, plan, is_for_people).print());
  if (plan.has_failed()) return std::unexpected(unreadable_spool());
  if (is_empty) context.io.out << "No networks found\n";
  return {};
}

// How JSON or CSV writes the networks.
struct RecordSyntax {
  std::string opening = {};
  SortedPlan::Encode encode;
  std::string separator = {};
  std::string closing = {};
};

CommandResult print_plan_records(Context& context, const ListRequest& request,
                                 const RecordSyntax& syntax) {
  SortedPlan plan(context.arguments, syntax.encode);
  TRY_VOID(plan.read_list(context.client, request));
  std::ostream& out = context.io.out;
  out << syntax.opening;
  while (plan.peek() != nullptr && out) {
    out << plan.take().output;
    if (plan.peek() != nullptr) out << syntax.separator;
  }
  if (plan.has_failed()) return std::unexpected(unreadable_spool());
  out << syntax.closing;
  return {};
}

}  // namespace

CommandResult check_tree(const Arguments& arguments) {
  const auto depth = parse_number("--depth", arguments.get("depth").value_or("1"), 1, depth_max);
  if (!depth) return std::unexpected(usage(depth.error()));
  return {};
}

CommandResult print_tree(Context& context) {
  Query query{{"stats", "true"}};
  if (!context.arguments.positionals().empty()) {
    TRY_VOID(add_block(context, context.arguments.positional(0), query));
  } else if (const auto vrf = context.arguments.get("vrf")) {
    query.emplace_back("vrf", *vrf);
  }
  const ListRequest request{"/networks", query};
  const auto json = [&] {
    if (!context.arguments.has("depth")) return print_list(context, request, {});
    const auto encode = [](std::string& out, const auto& row, const auto&) {
      out += boost::json::serialize(row);
    };
    return print_plan_records(context, request, {"[", encode, ",", "]\n"});
  };
  const auto csv = [&] {
    const std::vector<Column> columns = piped::tree_columns();
    const auto encode = [&](std::string& out, const auto& row, const auto&) {
      append_csv_row(out, columns, row);
    };
    return print_plan_records(context, request, {render_csv(columns, {}), encode});
  };
  return print(context,
               {.json = json,
                .csv = csv,
                .piped = [&] { return draw_tree(context, request, /*is_for_people=*/false); },
                .for_people = [&] { return draw_tree(context, request, /*is_for_people=*/true); }});
}

}  // namespace cli
