#!/bin/sh
# The C++ compiler for RocksDB, which is the only C++ code in the build; .cargo/config.toml and scripts/rocksdb.sh use it.
# RocksDB selects its checksum implementation at compile time, so crc32c.cc gets the flags for hardware CRC. All other code
# targets the baseline CPU, so that `woad` can report a missing CPU feature instead of crashing on an illegal instruction.
case "$(uname -m) $*" in
    x86_64*/util/crc32c.cc*) exec c++ -msse4.2 -mpclmul "$@" ;;
    *) exec c++ "$@" ;;
esac
