#include "transfer/syntax/xml_tree.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "transfer/syntax/lines.hpp"
#include "transfer/text/limits.hpp"
#include "transfer/text/xml.hpp"

namespace transfer::devices {
namespace {

constexpr std::string_view xml_spaces = " \t\r\n";

class TreeBuilder final : public XmlHandler {
 public:
  TreeBuilder(WantsElement wants, const SeeValue& see, Findings& findings)
      : wants_(wants), see_(see), findings_(findings), parser_(*this, true) {}

  std::optional<XmlElement> read(std::string_view document) {
    constexpr std::size_t piece_bytes = 64 * 1024;
    for (bool is_last = false; !is_last;) {
      const std::string_view piece = document.substr(0, piece_bytes);
      document.remove_prefix(piece.size());
      is_last = document.empty();
      // The size of an unfinished tag is limited, because Expat holds the tag in memory and may
      // scan it again for each piece.
      pending_bytes_ += piece.size();
      if (!check_statement_size(pending_bytes_, parser_.line(), findings_)) return std::nullopt;
      if (parser_.feed(piece, is_last)) continue;
      if (!parser_.error().empty())
        findings_.stop(parser_.line(), parser_.error() + ": check whether the file is complete");
      return std::nullopt;
    }
    return std::move(root_);
  }

  bool start(std::string_view name, const XmlAttributes& /*attributes*/) override {
    pending_bytes_ = 0;
    path_.emplace_back(name);
    value_.clear();
    is_leaf_ = true;
    if (skipped_depth_ > 0 || (!open_.empty() && !wants_(open_.back().name, name))) {
      ++skipped_depth_;
      return true;
    }
    if (++element_count_ > xml_elements_max)
      return fail(fmt::format("the XML has more than {} elements: export only a part of the "
                              "configuration", xml_elements_max));
    open_.push_back({.name = std::string(name), .line = parser_.line()});
    return true;
  }

  bool end(std::string_view /*name*/) override {
    pending_bytes_ = 0;
    if (const std::string_view value = base::trim(value_, xml_spaces); is_leaf_ && !value.empty())
      see_({path_, value, parser_.line()});
    path_.pop_back();
    is_leaf_ = false;
    if (skipped_depth_ > 0) {
      --skipped_depth_;
      return true;
    }
    XmlElement element = std::move(open_.back());
    open_.pop_back();
    element.text.erase(element.text.find_last_not_of(xml_spaces) + 1);
    if (!element.children.empty()) element.text.clear();
    // Text that contains the element's own end tag indicates an unclosed CDATA section. This is an
    // error, because the section has swallowed the following elements, which may hold secrets.
    if (has_text(element.text, "</" + element.name + ">"))
      return fail("the XML is malformed (a CDATA section before this line is not closed)");
    if (open_.empty())
      root_ = std::move(element);
    else
      open_.back().children.push_back(std::move(element));
    return true;
  }

  bool text(std::string_view piece) override {
    pending_bytes_ = 0;
    if (is_leaf_) value_ += piece;
    if (skipped_depth_ > 0 || open_.empty() || !open_.back().children.empty()) return true;
    std::string& value = open_.back().text;
    if (value.empty())
      piece.remove_prefix(std::min(piece.find_first_not_of(xml_spaces), piece.size()));
    value += piece;
    return value.size() <= record_bytes_max ||
           fail(fmt::format("the value is longer than {} bytes", record_bytes_max));
  }

 private:
  bool fail(std::string error) {
    findings_.stop(parser_.line(), std::move(error));
    return false;
  }

  WantsElement wants_;
  const SeeValue& see_;
  Findings& findings_;
  XmlParser parser_;
  std::vector<XmlElement> open_;
  std::optional<XmlElement> root_;
  std::vector<std::string> path_;  // The names of all open elements, including the skipped ones.
  std::string value_;
  bool is_leaf_ = false;  // True if the innermost open element has had no child so far.
  std::size_t skipped_depth_ = 0;
  std::size_t element_count_ = 0;
  std::size_t pending_bytes_ = 0;  // The bytes that were fed since the parser's last event.
};

}  // namespace

const XmlElement& XmlElement::operator[](std::string_view child) const {
  static const XmlElement none;
  const auto found = std::ranges::find(children, child, &XmlElement::name);
  return found == children.end() ? none : *found;
}

std::vector<const XmlElement*> XmlElement::all(std::string_view child) const {
  std::vector<const XmlElement*> found;
  for (const XmlElement& element : children)
    if (element.name == child) found.push_back(&element);
  return found;
}

bool XmlValue::is_in(std::string_view element) const {
  return std::ranges::any_of(
      path, [element](const std::string& one) { return base::equal_ignoring_case(one, element); });
}

std::optional<XmlElement> read_xml_tree(std::string_view text, WantsElement wants,
                                        const SeeValue& see, Findings& findings) {
  return TreeBuilder(wants, see, findings).read(text);
}

std::string_view xml_root_name(std::string_view head) {
  while (true) {
    head.remove_prefix(std::min(head.find_first_not_of(xml_spaces), head.size()));
    if (!head.starts_with('<')) return {};
    if (!head.starts_with("<?") && !head.starts_with("<!"))
      return head.substr(1, head.find_first_of(" \t\n/>") - 1);
    const std::string_view closing = head.starts_with("<!--") ? "-->" : ">";
    const std::size_t end = head.find(closing);
    if (end == head.npos) return {};
    head.remove_prefix(end + closing.size());
  }
}

}  // namespace transfer::devices
