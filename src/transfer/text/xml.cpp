#include "transfer/text/xml.hpp"

#include <expat.h>
#include <fmt/format.h>

#include "base/assert.hpp"

namespace transfer {
namespace {

std::string_view local_name(std::string_view name) {
  const std::size_t colon = name.find(':');
  return colon == std::string_view::npos ? name : name.substr(colon + 1);
}

}  // namespace

std::string_view XmlAttributes::operator[](std::string_view name) const {
  for (const char** pair = pairs_; pair[0] != nullptr; pair += 2)
    if (pair[0] == name || local_name(pair[0]) == name) return pair[1];
  return {};
}

void XmlParser::Free::operator()(XML_ParserStruct* parser) const { XML_ParserFree(parser); }

XmlParser::XmlParser(XmlHandler& handler, bool is_decoded)
    : handler_(handler), parser_(XML_ParserCreate(is_decoded ? "UTF-8" : nullptr)) {
  ASSERT(parser_);
  XML_SetUserData(parser_.get(), this);
  XML_SetStartElementHandler(parser_.get(), [](void* data, const char* name, const char** pairs) {
    auto& self = *static_cast<XmlParser*>(data);
    if (self.is_stopped_) return;
    if (++self.depth_ > xml_depth_max)
      self.stop(fmt::format("the XML is nested more than {} levels deep", xml_depth_max));
    else if (!self.handler_.start(local_name(name), XmlAttributes(pairs)))
      self.stop({});
  });
  XML_SetEndElementHandler(parser_.get(), [](void* data, const char* name) {
    auto& self = *static_cast<XmlParser*>(data);
    --self.depth_;
    if (!self.is_stopped_ && !self.handler_.end(local_name(name))) self.stop({});
  });
  XML_SetCharacterDataHandler(parser_.get(), [](void* data, const char* text, int size) {
    auto& self = *static_cast<XmlParser*>(data);
    if (!self.is_stopped_ && !self.handler_.text({text, static_cast<std::size_t>(size)}))
      self.stop({});
  });
  XML_SetEntityDeclHandler(parser_.get(), [](void* data, const char*, int, const char*, int,
                                             const char*, const char*, const char*, const char*) {
    static_cast<XmlParser*>(data)->stop("the XML declares an entity, which ipam does not expand");
  });
}

void XmlParser::stop(std::string error) {
  if (is_stopped_) return;
  is_stopped_ = true;
  error_ = std::move(error);
  XML_StopParser(parser_.get(), XML_FALSE);
}

bool XmlParser::feed(std::string_view bytes, bool is_last) {
  // Input is passed in pieces of at most this size, because Expat takes the size as an int.
  constexpr std::size_t piece_bytes_max = 1 << 20;
  for (bool is_done = false; !is_done && !is_stopped_;) {
    const std::string_view piece = bytes.substr(0, piece_bytes_max);
    bytes.remove_prefix(piece.size());
    is_done = bytes.empty();
    const XML_Status status = XML_Parse(parser_.get(), piece.data(),
                                        static_cast<int>(piece.size()), is_last && is_done ? 1 : 0);
    if (status != XML_STATUS_OK)
      stop(fmt::format("the XML is malformed ({})",
                       XML_ErrorString(XML_GetErrorCode(parser_.get()))));
  }
  return !is_stopped_;
}

std::uint64_t XmlParser::line() const {
#if XML_MAJOR_VERSION > 2 || XML_MINOR_VERSION >= 9
  return XML_GetCurrentLineNumber64(parser_.get());
#else
  return XML_GetCurrentLineNumber(parser_.get());
#endif
}

}  // namespace transfer
