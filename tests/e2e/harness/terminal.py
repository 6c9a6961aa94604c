"""Runs the CLI on a pseudo-terminal or in a pipe, and returns what it shows."""
import fcntl
import os
import pty
import struct
import subprocess
import termios

from harness import check_equal


def open_terminal(width):
    """Returns the descriptors for reading the screen of a new terminal, and for writing to it."""
    reader, writer = pty.openpty()
    fcntl.ioctl(writer, termios.TIOCSWINSZ, struct.pack('HHHH', 24, width, 0, 0))
    return reader, writer


def read_terminal(reader):
    """Returns all that a terminal shows, after the last process has closed it."""
    output = b''
    try:
        while chunk := os.read(reader, 4096):
            output += chunk
    except OSError:  # Linux reports the end of the output as EIO.
        pass
    os.close(reader)
    return output.decode().replace('\r\n', '\n')


def terminal_output(env, arguments, width, has_notes=False, has_keyboard=False, expect=0,
                    typed='', **variables):
    """Runs ipam on a terminal, and returns what it shows. A variable that is None is removed."""
    reader, writer = open_terminal(width)
    os.write(reader, typed.encode())
    variables = {**env.variables, 'TERM': 'dumb', **variables}  # Colors need another TERM.
    variables = {name: value for name, value in variables.items() if value is not None}
    with subprocess.Popen(['./ipam', *arguments], cwd=env.directory, env=variables,
                          stdin=writer if has_keyboard else subprocess.DEVNULL, stdout=writer,
                          stderr=writer if has_notes else None) as process:
        os.close(writer)
        output = read_terminal(reader)
    check_equal(process.returncode, expect, f'exit code of {arguments} after {output[-500:]!r}')
    return output


def on_terminal(env, *arguments):
    """Runs ipam with a terminal as its output, and returns the words of each line."""
    return [line.split() for line in terminal_output(env, arguments, 120).splitlines()]


def in_pipe(env, *arguments):
    return [line.split() for line in env.ipam(*arguments).stdout.splitlines()]


def in_terminal(env, columns, *arguments, **variables):
    """Runs ipam on a terminal that is `columns` wide, and returns its output."""
    return terminal_output(env, arguments, columns, **{'TERM': 'xterm', **variables})
