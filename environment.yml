# The compiler and the libraries for any Linux, without root. See docs/installation.md.
name: muster
channels:
  - conda-forge
  - nodefaults
dependencies:
  - gxx>=16
  - cmake>=4.4
  - ninja
  - ccache
  - libboost-devel>=1.81
  - tomlplusplus
  # Without this bound, the solver pairs the newest fmt with an old spdlog that bundles its own.
  - spdlog>=1.15
  - cli11
  - prometheus-cpp
  - rocksdb
  - xxhash
  - re2
  - nlohmann_json
  - utfcpp
  - openssl>=3
  - zlib
  - snappy
  - lz4-c
  - zstd
  - gtest
  - benchmark
