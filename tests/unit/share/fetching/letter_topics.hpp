// Dead-letter topics of a broker run by hand: their configs, their creation, and what is written to
// them, as short texts. Tests only; one thread.
#pragma once

#include <muster/testing/fake_decision.hpp>
#include <muster/testing/fake_metadata.hpp>

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace muster::share {

class LetterTopics {
 public:
  explicit LetterTopics(testing::FakeMetadata& metadata) : metadata_(metadata) {}

  struct Configs {
    std::string enabled = "true";
    std::int32_t max_message_bytes = 1'000'000;
  };
  void add(const std::string& name, std::uint32_t partitions, const Configs& configs);

  // "dlq.g:0 a:0@3 of g x1 Offset rejected by client.", and " key=value" of copies. Forgotten once
  // they are told.
  std::vector<std::string> take();
  std::vector<std::int32_t> batch_sizes;  // records in each batch written
  std::vector<std::string> created;       // "dlq.g errors.deadletterqueue.group.enable=true ..."

  std::deque<std::int16_t> errors;  // of the next Produce, or CreateTopics, requests; 0: none
  bool is_silent = false;           // Produce is not answered
  bool hides_new_topics = false;    // metadata does not know them yet
  bool is_kafka_3 = false;          // has no dead-letter config, and no Produce after v11
  bool is_down = false;             // DescribeConfigs is not answered

  std::optional<testing::Buffer> answer(const testing::Call& call);

 private:
  testing::Buffer describe(const testing::Call& call);
  testing::Buffer create(const testing::Call& call);
  testing::Buffer produce(const testing::Call& call);
  void write(const std::string& partition, const testing::Buffer& records);
  std::int16_t next_error();

  testing::FakeMetadata& metadata_;
  std::map<std::string, Configs> configs_;
  std::vector<std::string> letters_;
};

}  // namespace muster::share
