// Reads the elements of an XML document that the caller selects into a tree. All other elements are
// skipped with their content, so that it cannot end up in a row or a message by mistake. This code
// does no I/O.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/findings.hpp"

namespace transfer::devices {

// The maximum number of elements in the tree. Skipped elements do not count.
inline constexpr std::size_t xml_elements_max = 2'000'000;

struct XmlElement {
  std::string name = {};
  std::string text = {};  // The trimmed text, or empty if the element has children.
  std::uint64_t line = 0;
  std::vector<XmlElement> children = {};

  // Returns the first child with this name, or an empty element.
  const XmlElement& operator[](std::string_view child) const;
  std::vector<const XmlElement*> all(std::string_view child) const;
};

using WantsElement = bool (*)(std::string_view parent, std::string_view name);

// The text of an element without children. The views are valid only during the call.
struct XmlValue {
  std::span<const std::string> path;  // The element names from the root down to this element.
  std::string_view text;
  std::uint64_t line = 0;

  std::string_view name() const { return path.back(); }
  // Returns whether `path` contains an element with this name, ignoring letter case.
  bool is_in(std::string_view element) const;
};
using SeeValue = std::function<void(const XmlValue& value)>;

// Parses the document and returns the root element. On failure, reports an error and returns
// nullopt. `wants` selects the elements for the tree. `see` is called for every non-empty value,
// including those of skipped elements.
std::optional<XmlElement> read_xml_tree(std::string_view text, WantsElement wants,
                                        const SeeValue& see, Findings& findings);

// Returns the name of the root element, or an empty string if the text does not begin like XML.
std::string_view xml_root_name(std::string_view head);

}  // namespace transfer::devices
