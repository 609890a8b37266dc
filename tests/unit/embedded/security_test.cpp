// Logins, stored credentials, ACLs, and what becomes of them when files are damaged.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include <muster/protocol/messages/alter_user_scram_credentials_request.hpp>
#include <muster/protocol/messages/alter_user_scram_credentials_response.hpp>
#include <muster/protocol/messages/create_acls_request.hpp>
#include <muster/protocol/messages/create_acls_response.hpp>
#include <muster/protocol/messages/create_delegation_token_request.hpp>
#include <muster/protocol/messages/create_delegation_token_response.hpp>
#include <muster/protocol/messages/delete_acls_request.hpp>
#include <muster/protocol/messages/delete_acls_response.hpp>
#include <muster/protocol/messages/describe_acls_request.hpp>
#include <muster/protocol/messages/describe_acls_response.hpp>
#include <muster/protocol/messages/describe_user_scram_credentials_request.hpp>
#include <muster/protocol/messages/describe_user_scram_credentials_response.hpp>
#include <muster/protocol/messages/init_producer_id_request.hpp>
#include <muster/protocol/messages/init_producer_id_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/sasl_authenticate_request.hpp>
#include <muster/protocol/messages/sasl_authenticate_response.hpp>
#include <muster/protocol/messages/sasl_handshake_request.hpp>
#include <muster/protocol/messages/sasl_handshake_response.hpp>

#include "kit.hpp"
#include "log/disk_storage.hpp"
#include "security/users_file.hpp"

namespace muster::embedded::test::security_test {

namespace fs = std::filesystem;
using namespace std::string_literals;
using client::Mechanism;
using protocol::code;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::StartsWith;
using ::testing::ThrowsMessage;
using Acl = protocol::CreateAclsRequest::AclCreation;
using Upsertion = protocol::AlterUserScramCredentialsRequest::ScramCredentialUpsertion;

constexpr Mechanism mechanisms[] = {Mechanism::plain, Mechanism::scram_sha_256,
                                    Mechanism::scram_sha_512};
constexpr std::int8_t any = 1, topic = 2, literal = 3, prefixed = 4;
constexpr std::int8_t all = 2, read = 3, write = 4, create_op = 5, deny = 2, allow = 3;
const Caller alice{.principal = "User:alice"};
const Caller bob{.principal = "User:bob"};

template <class Results>
std::vector<int> errors(const Results& results) {
  std::vector<int> codes;
  codes.reserve(results.size());
  for (const auto& result : results) codes.push_back(result.error_code);
  return codes;
}

// The kit's requests come from User:ANONYMOUS, which is the super user here.
class Security : public ::testing::Test {
 protected:
  Security() {
    std::ofstream(users) << "# first\nalice=pass=word\r\n\nb,=x\n";
    start();
  }

  void start(const std::string& authorizer = "standard", const std::string& storage = "disk") {
    rig.reset();
    rig.emplace(std::initializer_list<BrokerRig::Options::value_type>{
        {"log.storage", storage},
        {"log.dir", log.string()},
        {"sasl.users.file", users.string()},
        {"connections.max.reauth.ms", "60000"},
        {"authorizer.class.name", authorizer},
        {"super.users", "User:ANONYMOUS"}});
  }

  template <class Response, class Request>
  Decoded<Response> ask(const Request& request, const Caller& caller = {}) {
    return rig->ask<Response>(request, Request::max_version, caller);
  }
  auto handshake(std::string_view mechanism) {
    return ask<protocol::SaslHandshakeResponse>(protocol::SaslHandshakeRequest{mechanism});
  }
  auto step(std::string_view message) {
    return ask<protocol::SaslAuthenticateResponse>(
        protocol::SaslAuthenticateRequest{protocol::as_bytes(message)});
  }
  // Returns the principal, or the number of steps and the error.
  std::string finish(client::SaslLogin& sasl) {
    for (int steps = 1;; ++steps) {
      const auto response = step(sasl.message());
      const auto& reported = response.source->login();
      if (response->error_code != 0) {
        EXPECT_FALSE(reported);
        return sdk::text(steps, ": ", response->error_code, " ", *response->error_message);
      }
      EXPECT_TRUE(sasl.receive(protocol::as_text(response->auth_bytes)));
      EXPECT_EQ(reported.has_value(), sasl.done());
      if (reported) return reported->first;
    }
  }
  std::string login(Mechanism mechanism, std::string_view user, const std::string& password) {
    EXPECT_EQ(handshake(client::name(mechanism))->error_code, 0);
    client::SaslLogin sasl(mechanism, user, password);
    return finish(sasl);
  }
  // Returns a login whose next message is the final one.
  client::SaslLogin challenged(std::string_view user, const std::string& password) {
    handshake("SCRAM-SHA-256");
    client::SaslLogin sasl(Mechanism::scram_sha_256, user, password);
    EXPECT_TRUE(sasl.receive(protocol::as_text(step(sasl.message())->auth_bytes)));
    return sasl;
  }
  std::string salt_of(const std::string& user) {
    handshake("SCRAM-SHA-256");
    const auto response = step("n,,n=" + user + ",r=abc");
    return client::parse_server_first(protocol::as_text(response->auth_bytes)).value().salt;
  }

  std::vector<int> alter(const protocol::AlterUserScramCredentialsRequest& request,
                         const Caller& caller = {}) {
    return errors(ask<protocol::AlterUserScramCredentialsResponse>(request, caller)->results);
  }
  int store(std::string_view user, std::string_view password, const Caller& caller = {}) {
    const std::string salted =
        client::salted_password(Mechanism::scram_sha_256, password, "salt", 4097);
    const Upsertion one{user, 1, 4097, protocol::as_bytes("salt"), protocol::as_bytes(salted)};
    return alter({{}, {one}}, caller).at(0);
  }

  std::vector<int> add(std::vector<Acl> acls, const Caller& caller = {}) {
    const protocol::CreateAclsRequest request{std::move(acls)};
    return errors(ask<protocol::CreateAclsResponse>(request, caller)->results);
  }
  auto describe(const Caller& caller = {}) {
    return ask<protocol::DescribeAclsResponse>(
        protocol::DescribeAclsRequest{any, {}, any, {}, {}, any, any}, caller);
  }
  std::vector<std::string> listed() {
    std::vector<std::string> lines;
    const auto response = describe();
    for (const auto& resource : response->resources) {
      std::string& line = lines.emplace_back(resource.resource_name);
      for (const auto& acl : resource.acls) line += sdk::text(" ", acl.principal);
    }
    return lines;
  }
  auto remove(std::initializer_list<std::optional<std::string_view>> principals,
              const Caller& caller = {}) {
    protocol::DeleteAclsRequest request;
    for (const auto& name : principals)
      request.filters.push_back({any, {}, any, name, {}, any, any});
    return ask<protocol::DeleteAclsResponse>(request, caller);
  }
  bool can_read(const Caller& caller) {
    const auto response = rig->ask<protocol::FetchResponse>(fetch_request("t", 0), 12, caller);
    return response->responses.at(0).partitions.at(0).error_code == 0;
  }
  // Everyone but bob may read the topic, and carol has a stored credential.
  void populate() {
    create(*rig, "t");
    produce(*rig, "t", batch());
    ASSERT_THAT(add({{topic, "t", literal, "User:*", "*", read, allow},
                     {topic, "t", literal, "User:bob", "*", all, deny}}),
                ElementsAre(0, 0));
    ASSERT_EQ(store("carol", "secret"), 0);
  }

  // Returns the findings of one kind.
  std::vector<std::string> examine(bool repair, std::int32_t wanted) {
    using Found = std::multimap<std::int32_t, std::string>;
    Found found;
    const muster_finding_sink sink{sizeof sink, &found,
                                   [](void* self, std::int32_t kind, muster_str what) {
                                     static_cast<Found*>(self)->emplace(kind, sdk::to_view(what));
                                   }};
    rig.reset();
    const sdk::Findings out(&sink);
    repair ? DiskStorage::repair(log, id_of(1), out) : DiskStorage::verify(log, out);
    std::vector<std::string> lines;
    for (const auto& [kind, what] : found) {
      if (kind == wanted) lines.push_back(what);
    }
    return lines;
  }
  void expect_refusal_then_lock(const std::string& damage) {
    EXPECT_THAT([&] { start(); }, ThrowsMessage<std::runtime_error>(HasSubstr(damage)));
    EXPECT_THAT(examine(false, MUSTER_FINDING_DAMAGE), ElementsAre(HasSubstr(damage)));
    EXPECT_THAT(examine(true, MUSTER_FINDING_LOSS), Contains(HasSubstr("deny User:* everything")));
    EXPECT_THAT(examine(false, MUSTER_FINDING_DAMAGE), IsEmpty());
    start();
    add({{topic, "t", literal, "User:*", "*", read, allow}});
    EXPECT_FALSE(can_read(bob));
    EXPECT_TRUE(can_read({}));
  }

  const ScratchFolder folder;
  const fs::path users = folder.path() / "users";
  const fs::path log = folder.path() / "log";
  const fs::path access = log / "security" / "access";
  std::optional<BrokerRig> rig;
};

TEST_F(Security, UsersOfTheFileLogInWithEveryMechanism) {
  for (const Mechanism mechanism : mechanisms) {
    EXPECT_EQ(login(mechanism, "alice", "pass=word"), "User:alice");
    EXPECT_EQ(login(mechanism, "b,", "x"), "User:b,");
  }
  handshake("PLAIN");
  const auto response = step("alice\0alice\0pass=word"s);
  EXPECT_EQ(response->session_lifetime_ms, 60000);
  EXPECT_EQ(response.source->login().value().second, 60000);
}

TEST_F(Security, AnUnknownUserLooksLikeAWrongPassword) {
  for (const Mechanism mechanism : mechanisms) {
    const std::string wrong = login(mechanism, "alice", "hunter2");
    EXPECT_THAT(wrong, StartsWith(mechanism == Mechanism::plain ? "1: 58 " : "2: 58 "));
    EXPECT_EQ(login(mechanism, "hunter3", "pass=word"), wrong);
  }
  EXPECT_THAT(rig->host.log_lines(), Contains(HasSubstr("wrong password for user 'alice'")));
  EXPECT_THAT(rig->host.log_lines(), Not(Contains(HasSubstr("hunter"))));
  store("carol", "secret");
  const std::string salt = salt_of("nobody");
  EXPECT_NE(salt_of("somebody"), salt);
  EXPECT_EQ(salt_of("alice").size(), salt.size());
  start();
  EXPECT_EQ(salt_of("nobody"), salt);
}

TEST_F(Security, OnlyEnabledMechanismsAreOffered) {
  rig.emplace(std::initializer_list<BrokerRig::Options::value_type>{
      {"sasl.enabled.mechanisms", "SCRAM-SHA-512"}});
  EXPECT_EQ(handshake("SCRAM-SHA-512")->error_code, 0);
  const auto response = handshake("PLAIN");
  EXPECT_EQ(response->error_code, code(Error::unsupported_sasl_mechanism));
  EXPECT_THAT(response->mechanisms, ElementsAre("SCRAM-SHA-512"));
  EXPECT_EQ(step("\0alice\0pass=word"s)->error_code, code(Error::illegal_sasl_state));
}

TEST_F(Security, AnInvalidMessageEndsTheLogin) {
  const std::pair<const char*, std::string> cases[] = {
      {"PLAIN", "admin\0alice\0pass=word"s},
      {"PLAIN", "alice"},
      {"SCRAM-SHA-256", "n,a=admin,n=alice,r=abc"},
      {"SCRAM-SHA-256", "n,,n=alice,r=abc,tokenauth=true"},
      {"SCRAM-SHA-256", "n,,n=alice,r=" + std::string(20000, 'a')},
      {"SCRAM-SHA-512", ""}};
  for (const auto& [mechanism, message] : cases) {
    handshake(mechanism);
    EXPECT_EQ(step(message)->error_code, code(Error::sasl_authentication_failed)) << message;
    EXPECT_EQ(step(message)->error_code, code(Error::illegal_sasl_state));
  }
  handshake("PLAIN");
  rig->gone(1);
  EXPECT_EQ(step("\0alice\0pass=word"s)->error_code, code(Error::illegal_sasl_state));
}

TEST_F(Security, AProofCountsOnlyInItsOwnLogin) {
  client::SaslLogin first = challenged("alice", "pass=word");
  challenged("alice", "pass=word");
  EXPECT_THAT(finish(first), StartsWith("1: 58 "));
}

TEST_F(Security, AReloadReplacesTheUsersUnlessTheFileIsInvalid) {
  std::ofstream(users) << "alice=new\nhunter2\n";
  EXPECT_EQ(rig->reload(),
            "sasl.users.file '" + users.string() + "': line 2 is not of the form NAME=PASSWORD");
  EXPECT_EQ(login(Mechanism::plain, "alice", "pass=word"), "User:alice");
  std::ofstream(users) << "alice=new\nbob=p\xE4ss";
  EXPECT_THAT(rig->reload(), HasSubstr("': line 2 is not UTF-8 text"));
  std::ofstream(users) << "\uFEFFalice=new";
  EXPECT_EQ(rig->reload(), "");
  for (const Mechanism mechanism : mechanisms) {
    EXPECT_EQ(login(mechanism, "alice", "new"), "User:alice");
    EXPECT_THAT(login(mechanism, "alice", "pass=word"), HasSubstr(" 58 "));
    EXPECT_THAT(login(mechanism, "b,", "x"), HasSubstr(" 58 "));
  }
  fs::remove(users);
  EXPECT_THAT(rig->reload(), HasSubstr("No such file"));
}

TEST(UsersFile, ErrorsNameTheLine) {
  EXPECT_EQ(parse_users("a=1\n\na=2").error(), "line 3 repeats an earlier user");
  EXPECT_EQ(parse_users("=x").error(), "line 1 has no user name");
  EXPECT_EQ(parse_users("a=\r\n").error(), "line 1 has no password");
  EXPECT_THAT(parse_users("a = x").error(), StartsWith("line 1 has a space"));
  EXPECT_THAT(parse_users("a=" + std::string(5000, 'x')).error(), StartsWith("line 1 is longer"));
  std::string many;
  for (int i = 0; i <= 1000; ++i) many += sdk::text(i, "=x\n");
  EXPECT_THAT(parse_users(many).error(), StartsWith("line 1001 exceeds"));
  EXPECT_EQ(parse_users("a= #x \n").value(), (Passwords{{"a", " #x "}}));
}

TEST_F(Security, AStoredCredentialLastsUntilItIsDeleted) {
  EXPECT_EQ(store("carol", "secret", alice), code(Error::cluster_authorization_failed));
  EXPECT_THAT(login(Mechanism::scram_sha_256, "carol", "secret"), HasSubstr(" 58 "));
  EXPECT_EQ(store("carol", "secret"), 0);
  start();
  EXPECT_EQ(fs::status(access.parent_path()).permissions(), fs::perms::owner_all);
  EXPECT_EQ(login(Mechanism::scram_sha_256, "carol", "secret"), "User:carol");
  EXPECT_THAT(login(Mechanism::scram_sha_512, "carol", "secret"), HasSubstr(" 58 "));
  const auto described = ask<protocol::DescribeUserScramCredentialsResponse>(
      protocol::DescribeUserScramCredentialsRequest{});
  ASSERT_EQ(described->results.size(), 1U);
  EXPECT_EQ(described->results[0].user, "carol");
  EXPECT_EQ(described->results[0].credential_infos.at(0).iterations, 4097);

  client::SaslLogin unfinished = challenged("carol", "secret");
  EXPECT_THAT(alter({{{"carol", 1}}, {}}), ElementsAre(0));
  EXPECT_THAT(finish(unfinished), HasSubstr(" 58 "));
  start();
  EXPECT_THAT(login(Mechanism::scram_sha_256, "carol", "secret"), HasSubstr(" 58 "));
}

TEST_F(Security, AStoredCredentialOverridesTheFileForItsMechanism) {
  store("alice", "stored");
  EXPECT_EQ(login(Mechanism::scram_sha_256, "alice", "stored"), "User:alice");
  EXPECT_THAT(login(Mechanism::scram_sha_256, "alice", "pass=word"), HasSubstr(" 58 "));
  EXPECT_EQ(login(Mechanism::plain, "alice", "pass=word"), "User:alice");
}

TEST_F(Security, UnacceptableCredentialsAreNotStored) {
  const Bytes some = protocol::as_bytes("x");
  EXPECT_THAT(alter({{},
                     {{"a", 1, 4095, some, some},
                      {"b", 2, 16385, some, some},
                      {"c", 1, 4096, some, {}},
                      {"d", 1, 4096, some, some},
                      {"d", 2, 4096, some, some}}}),
              ElementsAre(93, 93, 93, 92));
  EXPECT_FALSE(fs::exists(access.parent_path()));
}

TEST_F(Security, AclsApplyAtOnceAndAfterARestart) {
  populate();
  for (int run = 0; run < 2; ++run, start()) {
    EXPECT_TRUE(can_read(alice));
    EXPECT_FALSE(can_read(bob));
    EXPECT_THAT(listed(), ElementsAre("t User:* User:bob"));
  }
  const auto removed = remove({"User:bob", "User:bob", "User:nobody"});
  EXPECT_EQ(removed->filter_results.at(0).matching_acls.at(0).permission_type, deny);
  EXPECT_EQ(removed->filter_results.at(1).matching_acls.size(), 1U);
  EXPECT_THAT(removed->filter_results.at(2).matching_acls, IsEmpty());
  EXPECT_TRUE(can_read(bob));
  start();
  EXPECT_THAT(listed(), ElementsAre("t User:*"));
}

TEST_F(Security, TheMemoryLogKeepsAclsAndCredentialsUntilExit) {
  start("standard", "memory");
  populate();
  EXPECT_TRUE(can_read(alice));
  EXPECT_FALSE(can_read(bob));
  EXPECT_EQ(login(Mechanism::scram_sha_256, "carol", "secret"), "User:carol");
  start("standard", "memory");
  EXPECT_THAT(listed(), IsEmpty());
}

TEST_F(Security, OnlyAdministratorsSeeOrChangeAcls) {
  populate();
  const int denied = code(Error::cluster_authorization_failed);
  EXPECT_THAT(add({{topic, "u", literal, "User:bob", "*", all, allow}}, bob), ElementsAre(denied));
  EXPECT_THAT(errors(remove({std::nullopt}, bob)->filter_results), ElementsAre(denied));
  EXPECT_EQ(describe(bob)->error_code, denied);
  EXPECT_THAT(listed(), ElementsAre("t User:* User:bob"));
}

TEST_F(Security, InvalidAndRepeatedAclsDoNotAffectTheOthers) {
  const Acl good{topic, "t", literal, "User:a", "*", read, allow};
  EXPECT_THAT(add({good, {topic, "t", literal, "a", "*", read, allow}, good}),
              ElementsAre(0, code(Error::invalid_request), 0));
  EXPECT_THAT(listed(), ElementsAre("t User:a"));
}

TEST_F(Security, LimitsRefuseTheWholeChange) {
  std::vector<std::string> names;
  std::vector<Acl> acls;
  names.reserve(600);
  acls.reserve(600);
  for (int i = 0; i < 600; ++i) {
    acls.push_back({topic, names.emplace_back(sdk::text(i, std::string(30000, 'x'))), literal,
                    "User:a", "*", read, allow});
  }
  EXPECT_THAT(add(acls), ::testing::Each(code(Error::policy_violation)));
  const Acl small{topic, "t", literal, "User:a", "*", read, allow};
  EXPECT_THAT(add(std::vector(10001, small)), ::testing::Each(code(Error::invalid_request)));
  EXPECT_THAT(listed(), IsEmpty());
}

TEST_F(Security, AChangeThatCannotBeStoredHasNoEffect) {
  populate();
  fs::create_directory(access.string() + ".new");
  const int failed = code(Error::kafka_storage_error);
  EXPECT_THAT(errors(remove({"User:bob"})->filter_results), ElementsAre(failed));
  EXPECT_THAT(add({{topic, "t", literal, "User:alice", "*", all, deny}}), ElementsAre(failed));
  EXPECT_EQ(store("carol", "other"), failed);
  EXPECT_FALSE(can_read(bob));
  EXPECT_TRUE(can_read(alice));
  EXPECT_EQ(login(Mechanism::scram_sha_256, "carol", "secret"), "User:carol");
}

TEST_F(Security, StoredAclsAreIgnoredOnlyOnRequest) {
  populate();
  EXPECT_THAT([&] { start(""); }, ThrowsMessage<std::runtime_error>(HasSubstr("stored ACLs (2)")));
  EXPECT_THAT([&] { start("my.Authorizer"); },
              ThrowsMessage<std::runtime_error>(HasSubstr("'my.Authorizer' is not supported")));
  start("none");
  EXPECT_TRUE(can_read(bob));
  EXPECT_EQ(store("dave", "secret"), 0);
  start("org.apache.kafka.metadata.authorizer.StandardAuthorizer");
  EXPECT_FALSE(can_read(bob));
}

TEST_F(Security, EveryFlippedByteAndTruncationIsNoticed) {
  populate();
  const Buffer intact = database::File(access).read_all();
  const auto noticed = [](Bytes bytes) {
    const DecodedAccess decoded = decode_access(bytes);
    return decoded.acls_lost || (decoded.credentials_lost && decoded.state.acls.size() == 2);
  };
  EXPECT_FALSE(noticed(intact));
  for (std::size_t at = 0; at < intact.size(); ++at) {
    Buffer flipped = intact;
    flipped[at] ^= 1;
    EXPECT_TRUE(noticed(flipped)) << at;
    EXPECT_TRUE(noticed(Bytes(intact).first(at))) << at;
  }
}

TEST_F(Security, RepairOfCorruptAclsDeniesEverythingAndKeepsCredentials) {
  populate();
  database::File(access, database::File::Mode::write).write(65, protocol::as_bytes("??"));
  expect_refusal_then_lock("is corrupt");
  EXPECT_EQ(login(Mechanism::scram_sha_256, "carol", "secret"), "User:carol");
  EXPECT_TRUE(fs::exists(log / "before-repair-1" / "security" / "access"));
}

TEST_F(Security, RepairOfAMissingFileDeniesEverything) {
  populate();
  fs::remove_all(access.parent_path());
  expect_refusal_then_lock("is missing");
}

TEST_F(Security, RepairOfAnOutdatedFileDeniesEverything) {
  populate();
  remove({"User:bob"});
  fs::copy_file(access, folder.path() / "old");
  add({{topic, "t", literal, "User:bob", "*", all, deny}});
  fs::rename(folder.path() / "old", access);
  expect_refusal_then_lock("is older than the database");
}

TEST_F(Security, RepairOfTheDatabaseKeepsAcls) {
  populate();
  rig.reset();
  for (const fs::path& file : database::list(log)) {
    if (file.extension() == ".sst") fs::resize_file(file, 10);
  }
  EXPECT_THAT(examine(true, MUSTER_FINDING_LOSS), Contains(HasSubstr(".sst")));
  start();
  EXPECT_THAT(listed(), ElementsAre("t User:* User:bob"));
  fs::remove(access);
  EXPECT_THAT(examine(false, MUSTER_FINDING_DAMAGE), ElementsAre(HasSubstr("is missing")));
}

TEST_F(Security, AProducerIdNeedsWriteOnSomeTopicWhichNeedNotExist) {
  protocol::InitProducerIdRequest request;
  request.transactional_id.reset();
  const auto error = [&] {
    return rig->ask<protocol::InitProducerIdResponse>(request, 4, alice)->error_code;
  };
  EXPECT_EQ(error(), code(Error::cluster_authorization_failed));
  add({{topic, "later", prefixed, "User:alice", "*", write, allow}});
  EXPECT_EQ(error(), 0);
  add({{topic, "l", prefixed, "User:alice", "*", write, deny}});
  EXPECT_EQ(error(), code(Error::cluster_authorization_failed));
}

TEST_F(Security, MetadataHidesNamesAndCreatesOnlyWithTheRight) {
  const protocol::Uuid id = create(*rig, "hidden");
  protocol::MetadataRequest request;
  request.topics = {{id, std::nullopt}};
  const auto by_id = ask<protocol::MetadataResponse>(request, alice);
  EXPECT_EQ(by_id->topics.at(0).error_code, code(Error::topic_authorization_failed));
  EXPECT_EQ(by_id->topics.at(0).name, std::nullopt);

  add({{topic, "new-", prefixed, "User:alice", "*", write, allow},
       {topic, "new-a", literal, "User:alice", "*", create_op, allow}});
  request.topics = {{{}, "new-a"}, {{}, "new-b"}};
  request.allow_auto_topic_creation = true;
  ask<protocol::MetadataResponse>(request, alice);
  request.topics.reset();
  request.include_topic_authorized_operations = true;
  const auto visible = ask<protocol::MetadataResponse>(request, alice);
  ASSERT_EQ(visible->topics.size(), 1U);
  EXPECT_EQ(visible->topics[0].name, "new-a");
  EXPECT_EQ(visible->topics[0].topic_authorized_operations, 1 << write | 1 << create_op | 1 << 8);
}

TEST_F(Security, AFetchSessionBelongsToItsPrincipalAndFollowsTheAcls) {
  populate();
  protocol::FetchRequest request = fetch_request("t", 0);
  const auto fetch = [&](std::int32_t epoch, const Caller& caller) {
    request.session_epoch = epoch;
    return rig->ask<protocol::FetchResponse>(request, 12, caller);
  };
  request.session_id = fetch(0, alice)->session_id;
  ASSERT_NE(request.session_id, 0);
  request.topics.clear();
  EXPECT_EQ(fetch(1, bob)->error_code, code(Error::fetch_session_id_not_found));
  fetch(-1, bob);
  EXPECT_EQ(fetch(1, alice)->responses.at(0).partitions.at(0).error_code, 0);
  remove({"User:*"});
  EXPECT_EQ(fetch(2, alice)->responses.at(0).partitions.at(0).error_code,
            code(Error::topic_authorization_failed));
}

TEST_F(Security, DelegationTokensAreDisabledAfterALogin) {
  protocol::CreateDelegationTokenRequest request;
  EXPECT_EQ(ask<protocol::CreateDelegationTokenResponse>(request, alice)->error_code,
            code(Error::delegation_token_auth_disabled));
  request.owner_principal_type = "User";
  request.owner_principal_name = "bob";
  EXPECT_EQ(ask<protocol::CreateDelegationTokenResponse>(request, alice)->error_code,
            code(Error::delegation_token_authorization_failed));
}

}  // namespace muster::embedded::test::security_test
