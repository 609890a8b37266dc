# A partition assignor in C, built against an installed Muster SDK. No C++ anywhere.
cmake_minimum_required(VERSION 4.4)
project(round_robin_c VERSION 0.1.0 LANGUAGES C)
set(CMAKE_C_STANDARD 23)

find_package(muster_sdk 0.1 REQUIRED)
muster_add_plugin(round_robin_c
  ID org.example.round-robin-c
  VERSION ${PROJECT_VERSION}
  SOURCES round_robin.c)
