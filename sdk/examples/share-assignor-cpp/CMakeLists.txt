# A share group's assignor in C++, built against an installed Muster SDK and nothing else.
cmake_minimum_required(VERSION 4.4)
project(at_most VERSION 0.1.0 LANGUAGES CXX)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF) # The scan reads each source twice, and defeats ccache.

find_package(muster_sdk 0.1 REQUIRED)
muster_add_plugin(at_most
  ID org.example.at-most
  VERSION ${PROJECT_VERSION}
  SOURCES at_most.cpp plugin.cpp)

# The same objects, called from a test without a host.
find_package(GTest)
if(GTest_FOUND)
  enable_testing()
  add_executable(at_most_test at_most_test.cpp)
  target_link_libraries(at_most_test PRIVATE
    at_most_static muster::sdk_testing GTest::gtest_main)
  add_test(NAME at_most COMMAND at_most_test)
endif()
