#include "cli/support/secret_input.hpp"

#include <termios.h>
#include <unistd.h>

#include <iostream>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "client/secret_file.hpp"

namespace cli {
namespace {

std::expected<std::string, CommandError> read_secret_line(std::istream& in, int cancel_key) {
  std::string line;
  for (int c = in.get(); in && c != '\n' && c != '\r'; c = in.get()) {
    if (c == cancel_key) return std::unexpected(failed("canceled; nothing was changed"));
    if (line.size() == client::secret_file_bytes_max)
      return std::unexpected(usage("the first line of standard input is too long to be a secret"));
    line.push_back(static_cast<char>(c));
  }
  return std::string(base::trim(base::without_byte_order_mark(line)));
}

}  // namespace

std::expected<std::string, CommandError> read_secret_input(Io& io, std::string_view prompt) {
  termios usual{};
  if (io.in != &std::cin || ::tcgetattr(STDIN_FILENO, &usual) != 0)
    return read_secret_line(*io.in, std::char_traits<char>::eof());
  // Ctrl+C ends the line instead of the process, which would leave the terminal without its echo.
  termios hidden = usual;
  hidden.c_lflag &= ~static_cast<tcflag_t>(ECHO | ISIG);
  hidden.c_cc[VEOL] = usual.c_cc[VINTR];
  if (::tcsetattr(STDIN_FILENO, TCSANOW, &hidden) != 0)
    return std::unexpected(failed("cannot hide the input on this terminal; use a pipe instead"));
  io.err << prompt << std::flush;
  auto secret = read_secret_line(*io.in, usual.c_cc[VINTR]);
  ::tcsetattr(STDIN_FILENO, TCSANOW, &usual);
  io.err << '\n';
  return secret;
}

}  // namespace cli
