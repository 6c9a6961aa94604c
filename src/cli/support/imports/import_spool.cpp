#include "cli/support/imports/import_spool.hpp"

#include <algorithm>
#include <utility>

namespace cli {

bool ImportSpool::add(const transfer::Row& row) {
  Line line{row.position, {}, row.source};
  writer_.write(line.json, row.object, row.resets, row.hints, row.column_values);
  Order order{transfer::rank_of(row.object)};
  if (const auto& id = row.netbox_id) {
    line.json.insert(line.json.rfind('}'), R"(,"id":")" + transfer::netbox_id_text(*id) + '"');
    order.kind = std::holds_alternative<transfer::AllocationRow>(row.object) ? 2 : 1;
    // A label that an earlier batch refers to would already exist, and so lose its ID.
    using enum ipam::LabelKind;
    if (const auto* const label = std::get_if<transfer::LabelRow>(&row.object))
      for (const ipam::LabelKind kind : {tag, tenant, role, site, vlan_group}) {
        ++order.kind;
        if (kind == label->kind) break;
      }
    order.id = id->wanted() != 0 ? id->wanted() : UINT64_MAX;
  }
  ++count_;
  if (!spilled_ && (held_.size() >= rows_max_ || bytes_ + line.json.size() > bytes_max_))
    if (!spill()) return false;
  if (spilled_) return write(order, line);
  bytes_ += line.json.size();
  held_.push_back({order, std::move(line)});
  return true;
}

bool ImportSpool::spill() {
  spilled_ = true;
  for (const Held& held : std::exchange(held_, {}))
    if (!write(held.order, held.line)) return false;
  return true;
}

// Writes a row to a temporary file. The row's position and the lengths of its strings come first,
// because the strings may contain line breaks and so cannot be delimited by them.
bool ImportSpool::write(const Order& order, const Line& line) {
  auto& file = order.id != 0 ? numbered_ : files_[order.rank];
  if (!file) file.reset(std::tmpfile());
  if (file && order.id != 0) offsets_.emplace(order, std::ftell(file.get()));
  const std::array<std::uint64_t, 3> head = {line.position, line.json.size(), line.source.size()};
  const std::string text = line.json + line.source;
  const bool is_written = file &&
                          std::fwrite(head.data(), sizeof head, 1, file.get()) == 1 &&
                          std::fwrite(text.data(), text.size(), 1, file.get()) == 1;
  if (!is_written) is_broken_ = true;
  return is_written;
}

bool ImportSpool::read(std::FILE* file, Line& line) {
  std::array<std::uint64_t, 3> head{};
  if (std::fread(head.data(), sizeof head, 1, file) != 1) {
    if (std::ferror(file) != 0) is_broken_ = true;
    return false;
  }
  line.position = head[0];
  line.json.resize(head[1] + head[2]);
  if (std::fread(line.json.data(), line.json.size(), 1, file) != 1) {
    is_broken_ = true;
    return false;
  }
  line.source = line.json.substr(head[1]);
  line.json.resize(head[1]);
  return true;
}

bool ImportSpool::next(Line& line) {
  if (!std::exchange(is_reading_, true)) {
    std::ranges::stable_sort(held_, [](const Held& a, const Held& b) { return a.order < b.order; });
    for (const auto& file : files_)
      // The seek also flushes the buffer.
      if (file && std::fseek(file.get(), 0, SEEK_SET) != 0) is_broken_ = true;
  }
  if (!spilled_) {
    if (next_ == held_.size()) return false;
    line = std::move(held_[next_++].line);
    return true;
  }
  for (; next_ < files_.size() && !is_broken_; ++next_) {
    if (files_[next_] && read(files_[next_].get(), line)) return true;
    if (is_broken_ || offsets_.empty() || offsets_.begin()->first.rank != next_) continue;
    const long offset = offsets_.extract(offsets_.begin()).mapped();
    if (std::fseek(numbered_.get(), offset, SEEK_SET) == 0 && read(numbered_.get(), line))
      return true;
    is_broken_ = true;
  }
  return false;
}

}  // namespace cli
