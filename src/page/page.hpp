// Serves the web UI from the files of web/, which are embedded in the binary. The files contain no
// user data and need no authentication; the web UI gets its data from the API. This code is pure.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "http/message.hpp"

namespace page {

struct File {
  std::string_view name;  // "index.html", "map.js"
  std::string_view content_type;
  std::string_view bytes;
  std::string_view gzipped;
};

// Made by scripts/embed_page.py.
std::span<const File> files();
// Returns a value that changes whenever a file changes. It is part of the files' paths, so browsers
// can cache them.
std::string_view version();

// Serves the web UI at `/` to browsers, and its files below /ui/VERSION/. Returns nothing if the
// request is for the API.
std::optional<http::Response> answer(const http::Request& request);

}  // namespace page
