# One plugin with one export of each kind and every field of a manifest, out of tree.
cmake_minimum_required(VERSION 4.4)
project(every_kind LANGUAGES CXX)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_CXX_FLAGS "${CMAKE_CXX_FLAGS} -Wall -Wextra -Wpedantic -Werror")
find_package(muster_sdk 0.1 REQUIRED)
muster_add_plugin(every_kind
  ID org.example.every-kind
  VERSION 1.2.3
  LICENSE MIT
  SOURCES assignor.cpp broker.cpp plugin.cpp protocol.cpp share_assignor.cpp store.cpp task_assignor.cpp)
