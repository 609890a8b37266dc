// A group whose truth is known, with members that poll and commit as librdkafka's and Java's do.
#pragma once

#include "admin/operations/group_verdict.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <random>
#include <ranges>
#include <string>
#include <vector>

namespace muster::host::group_model {

inline constexpr std::int64_t tick_ms = 250;
inline constexpr std::size_t partitions_each = 3;

// Java's consumer commits only between two polls of up to 500 records. With KIP-848, the commit
// may come just after the poll.
enum class Client : std::uint8_t { librdkafka, java, java_848 };
inline constexpr std::array client_names{"librdkafka", "java", "java_848"};

struct Model {
  struct Partition {
    double rate = 0;
    std::size_t owner = 0;
    std::size_t target = 0;  // It gets the partition at the owner's next poll.
    std::int64_t end = 0;
    std::int64_t fetched = 0;
    std::int64_t position = 0;
    std::int64_t committed = 0;
    bool is_blocked = false;
    std::int64_t closed = 0;  // where its last closed file ends
    std::int64_t closes_ms = 0;
    double budget = 0;  // of its own worker
  };
  struct Member {
    double speed = 0;
    std::int64_t interval_ms = 5000;
    std::int64_t commit_due_ms = 0;
    double budget = 0;
    std::int64_t left_in_poll = 0;
    std::deque<std::size_t> fetched = {};  // the partition of each record
  };

  // Each of four members would be 50 to 70% busy.
  Model(std::uint32_t seed, Client its_client, std::size_t count = 4)
      : random(seed), client(its_client) {
    const double speed = between(20, 60);
    const double rate = speed * between(0.5, 0.7) / partitions_each;
    partitions.resize(4 * partitions_each, {rate});
    grow_to(count, speed);
    for (Partition& partition : partitions) partition.owner = partition.target;
    sampled_from_ms = static_cast<std::int64_t>(between(30, 90)) * 1000;
  }

  void grow_to(std::size_t count, double speed) {
    while (members.size() < count) {
      rows.emplace_back().id = "m" + std::to_string(members.size());
      if (client != Client::java) rows.back().epoch = 1;
      members.emplace_back(speed).commit_due_ms =
          now_ms + static_cast<std::int64_t>(between(0, 5000));
    }
    for (std::size_t p = 0; p < partitions.size(); ++p)
      partitions[p].target = p * count / partitions.size();
  }

  double between(double least, double most) {
    return least + (most - least) * static_cast<double>(random() % 1000) / 1000;
  }
  [[nodiscard]] double load() const { return partitions.back().rate * partitions_each; }

  // A member fetches all that there is, and works through it one partition after the other.
  void work(std::size_t index) {
    Member& member = members[index];
    auto own = std::views::iota(0UZ, partitions.size()) |
               std::views::filter([&](std::size_t p) { return partitions[p].owner == index; });
    if (worker_speed > 0) return work_apart(member, own);
    const bool is_java = client != Client::librdkafka;
    for (member.budget += member.speed * tick_ms / 1000; member.budget >= 1; --member.budget) {
      if (member.left_in_poll == 0) {
        revoke(index);
        for (const std::size_t p : own) {
          Partition& partition = partitions[p];
          if (partition.is_blocked || (is_java && member.fetched.size() >= 500)) continue;
          for (; partition.fetched < partition.end; ++partition.fetched)
            member.fetched.push_back(p);
        }
        member.left_in_poll = std::min<std::int64_t>(std::ssize(member.fetched), is_java ? 500 : 1);
        if (now_ms >= member.commit_due_ms) {
          member.commit_due_ms = now_ms + member.interval_ms;
          for (const std::size_t p : own)
            partitions[p].committed = file_ms > 0 ? partitions[p].closed : partitions[p].position;
          const bool is_ahead = client == Client::java_848 && file_ms == 0 && random() % 2 == 0;
          for (const std::size_t p :
               member.fetched | std::views::take(is_ahead ? member.left_in_poll : 0)) {
            ++partitions[p].committed;
          }
        }
      }
      if (member.left_in_poll == 0) continue;
      --member.left_in_poll;
      ++partitions[member.fetched.front()].position;
      member.fetched.pop_front();
    }
  }

  void revoke(std::size_t index) {
    for (std::size_t p = 0; p < partitions.size(); ++p) {
      Partition& partition = partitions[p];
      if (partition.owner != index || partition.target == index) continue;
      partition.owner = partition.target;
      partition.committed = partition.fetched = partition.position;
      std::erase(members[index].fetched, p);
    }
  }

  void work_apart(Member& member, auto own) {
    const bool commits = now_ms >= member.commit_due_ms;
    if (commits) member.commit_due_ms = now_ms + member.interval_ms;
    for (const std::size_t p : own) {
      Partition& partition = partitions[p];
      for (partition.budget += worker_speed * tick_ms / 1000; partition.budget >= 1;
           --partition.budget) {
        partition.position = std::min(partition.position + 1, partition.end);
      }
      if (commits) partition.committed = partition.position;
    }
  }

  // The first files close at different times.
  void write_files(std::int64_t length_ms, std::int64_t interval_ms) {
    file_ms = length_ms;
    for (Member& member : members) member.interval_ms = interval_ms;
    for (Partition& partition : partitions)
      partition.closes_ms = static_cast<std::int64_t>(between(0, static_cast<double>(file_ms)));
  }

  // Adds the records of 400 s, from a time within the first minute of the samples.
  void import_within(std::int64_t length_ms) {
    const auto after_ms = static_cast<std::int64_t>(between(10, 50)) * 1000;
    traffic = [=, this](std::int64_t ms) {
      const std::int64_t since_ms = ms - sampled_from_ms - after_ms;
      return since_ms >= 0 && since_ms < length_ms ? 1 + 400'000 / static_cast<double>(length_ms)
                                                   : 1;
    };
  }

  void run_for(std::int64_t length_ms) {
    for (const std::int64_t until = now_ms + length_ms; now_ms < until; now_ms += tick_ms) {
      for (Partition& partition : partitions) {
        const double mean = partition.rate * tick_ms / 1000 * traffic(now_ms);
        partition.end += static_cast<std::int64_t>(mean + between(0, 1));
        if (now_ms < partition.closes_ms) continue;
        partition.closed = partition.position;
        partition.closes_ms = now_ms + file_ms;
      }
      for (std::size_t m = 0; m < members.size(); ++m) work(m);
    }
  }

  [[nodiscard]] GroupMeter::Sample sample() const {
    GroupMeter::Sample all;
    for (const Partition& one : partitions)
      all["t"].push_back({one.committed, one.end + markers, -1, owner_number(rows[one.owner].id)});
    return all;
  }

  // As the command does, without the right to read records.
  Assessment advise() {
    run_for(sampled_from_ms);
    GroupMeter meter;
    for (std::int64_t second = 0;; ++second, run_for(1000)) {
      meter.add(sample(), now_ms, now_ms);
      if (second < 60) continue;
      Assessment found = assess(meter, rows);
      if (found.is_settled || second == 180) return found;
    }
  }

  std::mt19937 random;
  Client client;
  std::vector<Partition> partitions;
  std::vector<Member> members;
  std::vector<MemberRow> rows;
  std::function<double(std::int64_t)> traffic = [](std::int64_t) { return 1; };
  std::int64_t markers = 0;  // at the end of each partition
  std::int64_t file_ms = 0;  // Members commit only closed files, which are this long.
  double worker_speed = 0;   // Each partition has its own worker.
  std::int64_t sampled_from_ms = 0;
  std::int64_t now_ms = 0;
};

}  // namespace muster::host::group_model
