#!/usr/bin/env bash
# Installs g++ 16 from conda-forge, for a system whose own compiler is older.
set -euo pipefail

if [ $# -ne 2 ]; then
  cat <<'TEXT'
Usage: scripts/install-gcc.sh PREFIX COMMAND

Installs g++ 16 in the folder PREFIX with micromamba, and creates the script COMMAND, which runs it
with the headers and libraries of this system. scripts/setup.sh calls this if it is necessary.
TEXT
  [ "${1:-}" = -h ] || [ "${1:-}" = --help ]
  exit
fi
prefix=$1
umask 022 # Every user needs the compiler.
trap 'rm -rf "$prefix.packages"' EXIT
# The output is captured, because the option -q would hide the errors too.
if ! output=$(micromamba create -y -r "$prefix.packages" -p "$prefix" --override-channels \
  -c conda-forge 'gxx_impl_linux-'"$(uname -m | sed s/x86_64/64/)=16" 2>&1); then
  tail -n 20 <<<"$output" >&2
  echo "install-gcc: micromamba failed, so g++ 16 was not installed. Check that this machine" \
    "reaches conda-forge and trusts its certificate, and run the command again." >&2
  exit 1
fi
# The compiler would put PREFIX into the search path of every binary, even that of a release.
sed -i 's/%{!static:-rpath [^}]*}//' "$prefix"/lib/gcc/*/*/specs
cat >"$2" <<TEXT
#!/bin/sh
case " \$* " in *" -static-libstdc++ "*) ;; *) set -- "\$@" -Wl,-rpath,"$prefix/lib" ;; esac
exec "$prefix/bin/$(uname -m)-conda-linux-gnu-g++" --sysroot=/ "\$@"
TEXT
chmod 755 "$2"
