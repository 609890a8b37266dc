// Tasks and assignments as short text: "A0:1@5 S0:2 W1:0" is task 1 of sub-topology 0 active since
// epoch 5, and so on. Tests only.
#pragma once

#include <string>
#include <string_view>

#include "assignment/tasks.hpp"
#include "membership/member.hpp"

namespace muster::streams {

HeldTasks held(std::string_view text);
// The same without epochs.
TasksByRole tasks(std::string_view text);
TaskId task(std::string_view text);

std::string to_text(const HeldTasks& tasks);
std::string to_text(const TasksByRole& tasks);
// "2<-1 STABLE [A0:0@2] revokes [S1:0]"
std::string to_text(const CurrentAssignment& current);

}  // namespace muster::streams
