# A partition assignor in C++, built against an installed Muster SDK and nothing else.
cmake_minimum_required(VERSION 4.4)
project(round_robin VERSION 0.1.0 LANGUAGES CXX)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF) # The scan reads each source twice, and defeats ccache.

find_package(muster_sdk 0.1 REQUIRED)
muster_add_plugin(round_robin
  ID org.example.round-robin
  VERSION ${PROJECT_VERSION}
  SOURCES round_robin.cpp plugin.cpp)

# The same objects, called from a test without a host.
find_package(GTest)
if(GTest_FOUND)
  enable_testing()
  add_executable(round_robin_test round_robin_test.cpp)
  target_link_libraries(round_robin_test PRIVATE
    round_robin_static muster::sdk_testing GTest::gtest_main)
  add_test(NAME round_robin COMMAND round_robin_test)
endif()
