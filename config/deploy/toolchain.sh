#!/bin/bash
# toolchain.sh [PACKAGE]...: makes GCC 16, CMake 4.4 and JDK 25 from conda-forge the defaults of a Debian system, with any further
# packages. The compiler builds against Debian's libraries. This needs root and micromamba, and writes to /opt, /usr/local/bin
# and /etc/ld.so.conf.d, so it is meant for a container or a build machine.
set -euo pipefail
create() { micromamba create --yes --quiet --override-channels --channel conda-forge --prefix "$@"; }
machine=$(uname -m)
[ "$machine" = x86_64 ] && platform=linux-64 || platform=linux-$machine

# The compiler's dependencies include an old glibc, against which Debian's libraries do not link.
create /opt/gcc --no-deps {gcc_impl,gxx_impl,libgcc-devel,libstdcxx-devel}_"$platform"=16 {libgcc,libstdcxx,libsanitizer,libgomp}=16 \
  {binutils_impl,ld_impl}_"$platform"
for program in cc c++ gcc g++; do
  printf '#!/bin/sh\nexec /opt/gcc/bin/%s --sysroot=/ "$@"\n' "$machine-conda-linux-gnu-$program" >/usr/local/bin/$program
  chmod 755 /usr/local/bin/$program
done
gcc_folder=$(dirname "$(realpath "$(/usr/local/bin/gcc -print-libgcc-file-name)")")
# The loader finds the compiler's libraries through its cache, so that the packages do not name this folder.
sed -i 's|%{!static:-rpath /opt/gcc/lib}||' "$gcc_folder/specs"
echo /opt/gcc/lib >/etc/ld.so.conf.d/00-gcc.conf
ldconfig
# Clang compiles the tests, and must use the same C++ library.
mkdir -p /usr/lib/llvm-22/bin
for vendor in pc unknown; do echo "--gcc-install-dir=$gcc_folder" >"/usr/lib/llvm-22/bin/$machine-$vendor-linux-gnu.cfg"; done

# Only these programs get on the PATH. The folder also has libraries, which CMake would prefer to Debian's.
create /opt/tools cmake=4.4 openjdk=25 "$@"
for program in cmake cpack ctest java javac jar keytool jcmd python3 node npm; do
  [ ! -e /opt/tools/bin/$program ] || ln -sf /opt/tools/bin/$program /usr/local/bin
done
