"""The routes of the admin API on one host with real clients, and their agreement with the OpenAPI file."""

import json
import re
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor

from support.host import BUILD, CHECKOUT
from support.wait import wait_for
from system.admin.admin_contract import OPENAPI_FILE, SPEC, check_response, exercised, resolved
from system.admin.admin_host import Host, group_path
from system.admin.wire_members import StreamsMember, checked, join_consumer_group

# The lag of partitions 0 to 3 of "orders" after start_group's commit. Partition 3 gets no offset.
LAGS = [9, 0, 25, None]
OPERATIONS = [
    (method, path, [resolved(each) for each in operation.get("parameters", [])])
    for path, item in SPEC["paths"].items()
    for method, operation in item.items()
    if method != "parameters"
]


def setUpModule():
    global host
    host = unittest.enterModuleContext(
        Host(
            {"offsets.topic.num.partitions": 4},
            token="test-token-" * 3,
            arguments=[str(CHECKOUT / "config/register.toml")],
        )
    )
    host.create_topic("orders", 4)
    # A host coordinates nothing until a client has looked for a coordinator, which wire members do not.
    host.commit("first", "orders", {0: 0})
    host.produce("orders", {0: 10, 1: 20, 2: 30, 3: 40})


def timeless(value):
    """Leaves out the figures that grow between two readings."""
    if isinstance(value, list):
        return list(map(timeless, value))
    if isinstance(value, dict):
        return {name: timeless(each) for name, each in value.items() if name not in ("lag_seconds", "stuck_seconds")}
    return value


def members(group, **query):
    return timeless(host.get(group_path(group, "members"), **query))


def placements(group, state, role="active"):
    return sorted(
        (member["id"], each["name"], each["partition"])
        for member in members(group)["members"]
        for each in member["placements"]
        if (each["state"], each["role"]) == (state, role)
    )


def await_stable(group, size, partitions=4):
    wait_for(
        f"{size} settled members",
        lambda: (
            members(group)["total"] == size
            and host.get(group_path(group))["state"] == "Stable"
            and len(placements(group, "owned")) == partitions
        ),
    )


def start_group(group, size, protocol="consumer"):
    host.commit(group, "orders", {0: 1, 1: 20, 2: 5})
    started = [host.consumer(group, ["orders"], protocol, {"client.id": f"Reader-{n}"}) for n in range(size)]
    await_stable(group, size)
    return started


class RouteTest(unittest.TestCase):
    def assert_error(self, target, status, text, method="GET"):
        response = host.request(method, target)
        self.assertEqual(response.status, status, f"{target}: {response.text}")
        self.assertIn(text, response.text, target)
        self.assertEqual(response.text.count("\n"), 1, target)


class ConsumerGroups(RouteTest):
    @classmethod
    def setUpClass(cls):
        cls.consumers = start_group("readers", 2)

    def test_a_group_has_its_released_fields_and_its_assignor(self):
        group = host.get(group_path("readers"))
        self.assertEqual(
            [group[name] for name in ("group", "plugin", "type", "protocol_type", "state")],
            ["readers", "consumer", "consumer", "consumer", "Stable"],
        )
        self.assertEqual((group["assignor"]["name"], group["assignor"]["fault"]), ("uniform", None))

    def test_members_own_what_their_clients_own_with_its_lag(self):
        wait_for("the callbacks", lambda: [len(each.owned) for each in self.consumers] == [2, 2])
        page = members("readers")
        self.assertEqual((page["lag"], page["max_lag"], page["lag_unknown"], page["unowned"]), (34, 25, None, []))
        for member in page["members"]:
            owned = sorted(number for _, number in self.consumers[int(member["client_id"][-1])].owned)
            self.assertEqual([member["assigned"], member["target"]], [{"orders": owned}] * 2)
            self.assertEqual([each["lag"] for each in member["placements"]], [LAGS[number] for number in owned])
            self.assertEqual(member["lag"], sum(LAGS[number] or 0 for number in owned))

    def test_members_are_searched_sorted_and_paged(self):
        everyone = members("readers")["members"]
        found = members("readers", search="reader-1")
        self.assertEqual((found["total"], found["matched"], found["members"][0]["client_id"]), (2, 1, "Reader-1"))
        self.assertEqual(members("readers", sort="lag")["members"], sorted(everyone, key=lambda each: -each["lag"]))
        self.assertEqual(members("readers", limit=1)["members"], everyone[:1])
        self.assertEqual(members("readers", offset=1)["members"], everyone[1:])
        self.assertEqual(members("readers", offset=2)["members"], [])

    def test_offsets_are_searched_sorted_and_paged(self):
        def rows(**query):
            return [
                (row["partition"], row["lag"]) for row in host.get(group_path("readers", "offsets"), **query)["offsets"]
            ]

        self.assertEqual(rows(search="ORD"), list(enumerate(LAGS)))
        self.assertEqual(rows(search="other"), [])
        self.assertEqual(rows(sort="lag"), [(2, 25), (0, 9), (1, 0), (3, None)])
        self.assertEqual(rows(sort="lag", offset=1, limit=2), [(0, 9), (1, 0)])

    def test_the_command_line_prints_the_same_rows(self):
        described = json.loads(host.command("group", "describe", "readers", "--json").stdout)
        self.assertEqual(
            timeless(described["offsets"]), timeless(host.get(group_path("readers", "offsets"))["offsets"])
        )
        self.assertEqual(
            described["members"],
            [
                {name: value for name, value in member.items() if name not in ("lag", "placements")}
                for member in members("readers")["members"]
            ],
        )

    def test_a_dry_run_predicts_the_swap_and_changes_nothing(self):
        start_group("swapped", 2)
        before = members("swapped")["members"]
        own = host.get(group_path("swapped", "dry-run"))
        self.assertEqual((own["assignor"], own["move_count"]), ("uniform", 0))
        # The assignor failover gives a whole topic to one member.
        plan = host.get(group_path("swapped", "dry-run"), assignor="failover", lag_read_ms=own["lag_read_ms"])
        self.assertEqual((plan["dry_run"], plan["move_count"]), (True, 2))
        self.assertEqual(
            {each["id"]: each["lag_before"] for each in plan["members"]}, {each["id"]: each["lag"] for each in before}
        )
        self.assertEqual(sorted((each["after"], each["lag_after"]) for each in plan["members"]), [(0, 0), (4, 34)])
        self.assertEqual(members("swapped")["members"], before)

        target = group_path("swapped", "rebalance") + "?assignor=failover"
        self.assertEqual(host.request("POST", target, authorized=False).status, 401)
        self.assert_error(target, 405, "POST")
        self.assertEqual(members("swapped")["members"], before)
        done = host.request("POST", target).value()
        self.assertEqual((done["dry_run"], done["config_set"]), (False, "consumer.assignor.name=failover"))
        self.assertCountEqual(done["moves"], plan["moves"])
        self.assertCountEqual(done["members"], plan["members"])
        self.assertEqual(host.get(group_path("swapped"))["assignor"]["name"], "failover")
        wait_for("the moves", lambda: {len(each["placements"]) for each in members("swapped")["members"]} == {0, 4})
        self.assertEqual(host.post(group_path("swapped", "rebalance"))["move_count"], 0)

    def test_a_member_that_does_not_revoke_is_losing_its_partitions(self):
        [holder] = start_group("stuck", 1)
        wait_for("the callback", lambda: len(holder.owned) == 4)
        holder.may_revoke.clear()
        join_consumer_group(host.connect(), "stuck", "waiter", "orders")
        losing = wait_for("the revocation to start", lambda: placements("stuck", "losing"))
        [member] = members("stuck", search="Reader-0")["members"]
        self.assertEqual(([each[0] for each in losing], member["lag"]), ([member["id"]] * 2, 34))
        self.assertEqual(placements("stuck", "gaining"), [("waiter", *each[1:]) for each in losing])
        self.assertEqual({row["member"] for row in host.get(group_path("stuck", "offsets"))["offsets"]}, {member["id"]})
        holder.may_revoke.set()
        wait_for("the revocation to end", lambda: not placements("stuck", "losing"))
        self.assertEqual(members("stuck")["unowned"], [])

    def test_a_classic_member_is_marked(self):
        start_group("mixed", 1)
        self.assertNotIn("PROTOCOL", host.command("group", "describe", "mixed").stdout)
        host.consumer("mixed", ["orders"], "classic", {"client.id": "old"})
        wait_for("both members", lambda: members("mixed")["total"] == 2)
        self.assertEqual(
            {each["client_id"]: each["classic"] for each in members("mixed")["members"]},
            {"Reader-0": False, "old": True},
        )
        self.assertRegex(host.command("group", "describe", "mixed").stdout, r" old .* classic\n")

    def test_what_cannot_be_done_has_a_status_and_a_reason(self):
        for method, route in [("GET", "dry-run"), ("POST", "rebalance")]:
            self.assert_error(group_path("readers", route) + "?assignor=rnage", 400, "parameter 'assignor'", method)
        self.assert_error(group_path("readers", "topology"), 409, "group.protocol=streams")
        for method, path, _ in OPERATIONS:
            if "{key}" in path:
                self.assert_error(path.format(key="nobody"), 404, "nobody", method.upper())

    def test_a_large_group_is_paged_from_a_reading_that_a_change_replaces(self):
        connection = host.connect()
        for number in range(150):
            join_consumer_group(connection, "large", f"m{number:03}", "orders")
        with ThreadPoolExecutor(4) as pool:
            pages = list(pool.map(lambda offset: members("large", offset=offset, limit=5), range(0, 150, 5)))
        self.assertEqual([each["id"] for page in pages for each in page["members"]], [f"m{n:03}" for n in range(150)])
        host.post(group_path("large", "rebalance"), assignor="failover")
        self.assertEqual(
            [each["target"] for each in members("large", limit=1000)["members"] if each["target"]],
            [{"orders": [0, 1, 2, 3]}],
        )


class OtherGroups(RouteTest):
    def test_a_classic_group_has_no_target_and_no_assignor(self):
        start_group("classic", 1, "classic")
        [member] = members("classic")["members"]
        self.assertEqual((member["assigned"], member["target"], member["lag"]), ({"orders": [0, 1, 2, 3]}, None, 34))
        self.assertIsNone(host.get(group_path("classic"))["assignor"])
        self.assert_error(group_path("classic", "rebalance"), 409, "name an assignor", "POST")

    def test_a_classic_group_of_another_protocol_has_members_without_partitions(self):
        checked(
            host.connect().call(
                "JoinGroup",
                {
                    "GroupId": "workers",
                    "SessionTimeoutMs": 60_000,
                    "RebalanceTimeoutMs": 60_000,
                    "ProtocolType": "connect",
                    "Protocols": [{"Name": "sessioned", "Metadata": b"\xff"}],
                },
                3,
            )
        )
        page = members("workers")
        self.assertEqual([each["placements"] for each in page["members"]], [[]])
        self.assertEqual((page["lag"], page["lag_unknown"]), (None, "the group has no offsets"))

    def test_the_partitions_of_a_group_without_members_are_unowned(self):
        host.commit("idle", "orders", {1: 15, 3: 99})
        page = members("idle")
        self.assertEqual([(each["partition"], each["lag"]) for each in page["unowned"]], [(1, 5), (3, 0)])
        self.assertEqual((page["total"], page["unowned_count"], page["lag"]), (0, 2, 5))

    def test_a_share_group_has_no_lag_once_its_records_are_accepted(self):
        host.set_group_config("sharers", "share.auto.offset.reset", "earliest")
        host.consumer("sharers", ["orders"], "share")
        wait_for(
            "all records to be accepted",
            lambda: (
                [(row["end"], row["lag"]) for row in host.get(group_path("sharers", "offsets"))["offsets"]]
                == [(10, 0), (20, 0), (30, 0), (40, 0)]
            ),
        )
        self.assertEqual([each[2] for each in placements("sharers", "owned")], [0, 1, 2, 3])
        [member] = host.get(group_path("sharers", "dry-run"))["members"]
        self.assertEqual((member["before"], member["after"], member["lag_after"]), (4, 4, 0))

    def test_a_third_party_group_shows_what_its_protocol_describes(self):
        consumer = self.enterContext(
            subprocess.Popen(
                [
                    BUILD / "bin/muster-register-consumer",
                    "--bootstrap-server",
                    host.bootstrap,
                    "--group",
                    "registered",
                    "--topic",
                    "orders",
                ],
                stdout=subprocess.DEVNULL,
                stderr=subprocess.DEVNULL,
            )
        )
        self.addCleanup(consumer.terminate)
        await_stable("registered", 1)
        wait_for("its commits", lambda: members("registered")["lag"] == 0)
        group = host.get(group_path("registered"))
        self.assertEqual((group["type"], group["assignor"], group["report"]["consumers"]), ("register", None, 1))
        self.assert_error(group_path("registered", "dry-run"), 409, "type 'register'")

    def test_tasks_have_the_lag_of_their_inputs_and_standbys_their_progress(self):
        host.create_topic("refunds", 2)
        host.produce("refunds", {0: 7})
        host.commit("app", "orders", {0: 1, 1: 20, 2: 5})
        host.commit("app", "refunds", {0: 4})
        host.set_group_config("app", "streams.num.standby.replicas", "1")
        topology = [
            {"SubtopologyId": "0", "SourceTopics": ["orders", "refunds"], "StateChangelogTopics": [{"Name": "app-log"}]}
        ]
        connection = host.connect()
        first = StreamsMember(connection, "app", "first", topology)
        wait_for("the tasks", lambda: first.heartbeat() or len(placements("app", "owned")) == 4)
        page = members("app")
        self.assertEqual([each["lag"] for each in page["members"][0]["placements"]], [12, 0, 25, None])
        self.assertEqual((page["lag"], page["members"][0]["process_id"]), (37, "process-first"))
        self.assertEqual(
            [
                (row["topic"], row["partition"], row["member"])
                for row in host.get(group_path("app", "offsets"))["offsets"]
            ],
            [(topic, n, "first") for topic, size in [("orders", 4), ("refunds", 2)] for n in range(size)],
        )
        [shown] = host.get(group_path("app", "topology"))["subtopologies"]
        self.assertEqual(
            [shown[name] for name in ("id", "tasks", "lag", "source_topics", "changelog_topics")],
            ["0", 4, 37, ["orders", "refunds"], ["app-log"]],
        )

        second = StreamsMember(connection, "app", "second", topology)

        def replicas():
            first.heartbeat()
            second.report_restoration("0", 4, reached=50, end=1_000_000)
            return [
                each
                for each in members("app", search="second")["members"][0]["placements"]
                if each["role"] != "active" and each["state"] != "gaining"
            ]

        self.assertEqual(
            {(each["restored"], each["restore_end"]) for each in wait_for("replicas", replicas)}, {(50, 1_000_000)}
        )
        plan = host.get(group_path("app", "dry-run"))
        self.assertEqual(sum(each["lag_after"] or 0 for each in plan["members"]), 37)

    def test_a_task_that_is_being_revoked_stays_with_its_member(self):
        host.commit("slow-app", "orders", {0: 1, 1: 20, 2: 5})
        connection, topology = host.connect(), [{"SubtopologyId": "0", "SourceTopics": ["orders"]}]
        first = StreamsMember(connection, "slow-app", "first", topology)
        wait_for("the tasks", lambda: first.heartbeat() or len(placements("slow-app", "owned")) == 4)
        StreamsMember(connection, "slow-app", "second", topology)
        wait_for("the new target", lambda: placements("slow-app", "gaining"))
        first.heartbeat()
        member = members("slow-app")["members"][0]
        self.assertEqual((len(member["tasks"]["active"]["0"]), member["lag"]), (2, 34))
        self.assertEqual(
            [("second", *each[1:]) for each in placements("slow-app", "losing")], placements("slow-app", "gaining")
        )
        first.heartbeat()
        self.assertEqual(placements("slow-app", "losing"), [])


class Names(RouteTest):
    def test_any_group_id_is_reached_by_its_key(self):
        connection = host.connect()
        ids = [
            b"<img src=x onerror='alert(1)'>&amp;\"",
            b"a/b?c#d%20+e",
            b"x/members",
            b".",
            b"..",
            b"=.",
            "größe 😀".encode(),
            b"line\nfeed\x00",
            b"bad\xff",
            b"bad\xfe",
        ]
        for number, group in enumerate(ids):
            join_consumer_group(connection, group, f"<b>{number}", "orders")
        listed = wait_for(
            "the list",
            lambda: (
                len(
                    rows := [
                        row
                        for row in host.get("/api/v1/groups", limit=1000)["groups"]
                        if row["id"] in {group.decode(errors="replace") for group in ids}
                    ]
                )
                == len(ids)
                and rows
            ),
        )
        reached = {}
        for row in listed:
            path = "/api/v1/groups/" + row["key"]
            group = host.get(path)
            self.assertEqual((group["group"], group["key"]), (row["id"], row["key"]))
            self.assertEqual(host.get(path + "/dry-run")["id"], row["id"])
            self.assert_error(path + "/topology", 409, "has the type consumer")
            reached[host.get(path + "/members")["members"][0]["id"]] = row["id"]
        self.assertEqual(reached, {f"<b>{number}": group.decode(errors="replace") for number, group in enumerate(ids)})

    def test_a_groups_route_takes_an_unescaped_slash_and_no_query(self):
        host.commit("team/offsets", "orders", {0: 1})
        # The fixture would check this against the route /offsets of the group "team".
        self.assertEqual(host.request("HEAD", "/api/v1/groups/team/offsets").status, 200)
        self.assertEqual(host.request("HEAD", group_path("team/offsets") + "?pretty").status, 400)

    def test_a_client_id_and_commit_metadata_stay_text(self):
        markup = '<script>alert("\'&")</script>'
        checked(
            host.connect().call(
                "OffsetCommit",
                {
                    "GroupId": "marked",
                    "Topics": [
                        {
                            "Name": "orders",
                            "Partitions": [
                                {"CommittedOffset": -(2**63), "CommittedMetadata": markup.encode() + b"\xff"}
                            ],
                        }
                    ],
                },
                8,
            )["Topics"][0]["Partitions"][0]
        )
        [row] = host.get(group_path("marked", "offsets"))["offsets"]
        self.assertEqual((row["metadata"], row["lag"]), (markup + "\ufffd", 10))
        host.consumer("marked", ["orders"], config={"client.id": markup})
        [member] = wait_for("the member", lambda: members("marked", search=markup)["members"])
        self.assertEqual(member["client_id"], markup)


class Contract(RouteTest):
    # The released routes ignore their query.
    IGNORE_QUERY = ("/healthz", "/readyz", "/metrics", "/api/v1/plugins", "/api/v1/groups/{key}")

    def test_the_server_has_the_routes_of_the_file_and_no_others(self):
        served = set(re.findall(r"/[^ ,;\n]*", host.request("GET", "/unknown").text))
        self.assertEqual(
            {path for path in served if path != "/" and not path.startswith("/console")}, set(SPEC["paths"])
        )

    def test_the_server_has_the_file(self):
        self.assertEqual(host.get("/api/v1/openapi.yaml"), OPENAPI_FILE.read_text())

    def test_the_fixture_rejects_what_the_file_does_not_describe(self):
        host.commit("checked", "orders", {0: 1})
        target = group_path("checked", "offsets")
        page = host.get(target)
        [row] = page["offsets"]
        for wrong in (row | {"extra": 1}, row | {"lag": "9"}, {"topic": "orders"}):
            with self.assertRaisesRegex(AssertionError, r"at \$.offsets\[0\]"):
                check_response("GET", target, 200, "application/json", json.dumps(page | {"offsets": [wrong]}).encode())

    def test_a_bad_query_gets_a_400_that_names_the_parameter(self):
        for method, path, parameters in OPERATIONS:
            if path in self.IGNORE_QUERY:
                continue
            target, method = path.format(key="nobody") + "?", method.upper()
            accepted = ", ".join(each["name"] for each in parameters) or "none"
            self.assert_error(target + "colour=red", 400, f"'colour'; this route accepts {accepted}\n", method)
            for parameter in parameters:
                name, schema = parameter["name"], parameter["schema"]
                values = ["%zz", "{0}&{1}={0}".format(schema.get("default", "a"), name)]
                values += ["other", ""] if "enum" in schema else []
                if schema.get("type") == "integer":
                    values += ["", "1.5", "ten", "9" * 30, schema["minimum"] - 1, schema["maximum"] + 1]
                for value in values:
                    self.assert_error(f"{target}{name}={value}", 400, f"parameter '{name}'", method)

    def test_the_routes_about_the_host_and_all_groups(self):
        for path in ("/healthz", "/metrics", "/api/v1/hosts"):
            self.assertTrue(host.get(path))
        status = host.get("/api/v1/status")
        self.assertEqual((status["mode"], status["accepts_changes"]), ("embedded", True))
        self.assertIn("register", [each["name"] for each in host.get("/api/v1/plugins")])
        self.assertEqual({each["type"] for each in host.get("/api/v1/assignors", type="share")}, {"share"})
        start_group("listed", 1)
        [row] = wait_for(
            "the list",
            lambda: host.get(
                "/api/v1/groups", search="LISTED", type="consumer", state="Stable", assignor="any", sort="id", offset=0
            )["groups"],
        )
        self.assertEqual((row["members"], row["lag"]), (1, members("listed")["lag"]))
        self.assertEqual(host.get(group_path("listed", "history"))["rebalances"][-1]["cause"], "join")


class Steering(unittest.TestCase):
    def test_a_reset_that_waits_is_cancelled(self):
        join_consumer_group(host.connect(), "cancelled", "m", "orders")
        with ThreadPoolExecutor() as pool:
            reset = pool.submit(
                host.request, "POST", group_path("cancelled", "reset-offsets?topic=orders&to_latest=true&live=true")
            )
            wait_for("the reset", lambda: host.post(group_path("cancelled", "cancel-reset"), dry_run="true")["reset"])
            self.assertIsNone(host.post(group_path("cancelled", "cancel-reset"))["reset"])
        self.assertIn("the reset was cancelled by admin API", reset.result().text)

    def test_only_a_gateway_with_patterns_moves_groups(self):
        self.assertEqual(host.request("POST", group_path("first", "move?to=muster")).status, 409)
        with Host(
            {"upstream.groups": "*", "offsets.topic.num.partitions": 1},
            token=host.token,
            arguments=["--upstream", host.bootstrap],
        ) as gateway:
            result = gateway.post(
                group_path("first", "move"), to="muster", force="true", watch_timeout_s=40, dry_run="true"
            )
            self.assertEqual(
                gateway.post(group_path("first", "move"), to="muster", assume_latest="true", dry_run="true")[
                    "without_offset"
                ],
                [],
            )
            gateway.post(group_path("first", "move"), to="muster", assume_earliest="true", dry_run="true")
        self.assertEqual((result["changed"], result["side"]), (True, "none"))

    def test_dry_runs_change_nothing(self):
        start_group("steered", 2)
        member = members("steered")["members"][0]["id"]
        before = timeless(host.get(group_path("steered", "offsets"))["offsets"])

        def preview(route, **query):
            return host.post(group_path("steered", route), dry_run="true", **query)

        self.assertEqual(preview("pause", topic="orders:1")["paused"]["text"], "orders:1")
        self.assertIsNone(preview("resume", topic="orders:1")["paused"])
        self.assertIsNone(preview("resume", topic="orders:1", assume_latest="true")["paused"])
        self.assertIsNone(preview("resume", topic="orders:1", assume_earliest="true")["paused"])
        preview("remove-member", member=member)
        self.assertEqual(
            preview("skip", topic="orders:0", offset=9, old_offset=-1, revoke_timeout_s=1)["new_offset"], 10
        )
        for path in (group_path("steered", "drain"), "/api/v1/drain"):
            host.post(path, dry_run="true", member=member, force="true", **{"for": "1m"})
            host.post(path, dry_run="true", cancel="true")
            host.post(path, dry_run="true", cancel="true", assume_latest="true")
            host.post(path, dry_run="true", cancel="true", assume_earliest="true")
        for target in (
            {"to_earliest": "true"},
            {"to_latest": "true"},
            {"to_offset": 3},
            {"shift_by": 1},
            {"by_duration": "PT1H"},
            {"to_datetime": "2020-01-01T00:00:00.000"},
        ):
            self.assertEqual(len(preview("reset-offsets", topic="orders:0", live="true", **target)["offsets"]), 1)
        preview("set-config", name="consumer.session.timeout.ms", value="50000")
        preview("set-config", name="consumer.session.timeout.ms", delete="true")
        self.assertTrue(host.get(group_path("steered", "configs")))
        self.assertIsNone(host.get(group_path("steered", "steering"))["paused"])
        self.assertEqual(host.get("/api/v1/groups", steered="true")["matched"], 0)
        self.assertEqual(timeless(host.get(group_path("steered", "offsets"))["offsets"]), before)
        self.assertEqual(host.get(group_path("steered", "history"))["actions"], [])

    def test_a_reset_is_undone(self):
        host.commit("rewound", "orders", {0: 5})
        path = group_path("rewound", "reset-offsets")
        host.post(path, to_earliest="true", live="true", revoke_timeout_s=5)
        self.assertEqual(host.post(path, undo="true")["offsets"][0]["new_offset"], 5)


class Coverage(unittest.TestCase):
    def test_every_route_and_parameter_of_the_file_has_had_a_200(self):
        declared = {
            (method, path, name)
            for method, path, parameters in OPERATIONS
            for name in ["", *(each["name"] for each in parameters)]
        }
        self.assertEqual(declared - exercised, set())


def load_tests(loader, *_):
    # Coverage counts the requests of the tests before it.
    return unittest.TestSuite(
        map(loader.loadTestsFromTestCase, [ConsumerGroups, OtherGroups, Names, Contract, Steering, Coverage])
    )


if __name__ == "__main__":
    unittest.main()
