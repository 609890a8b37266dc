//! Runs assignors on the test host: what they see, how they fail, and which results are refused.
#![forbid(unsafe_code)]

use muster_sdk::testing::{Group, Member, StreamsGroup, TestHost};
use muster_sdk::*;

/// Defines an assignor `$name` whose `assign` has the given body.
macro_rules! assignor {
    ($name:ident: $trait:ident($host:ident, $view:ident: $view_type:ty, $out:ident: $sink:ty) $body:block $($item:item)*) => {
        struct $name;
        impl Assignor for $name {
            fn new(_: &Host) -> Result<Self> {
                Ok(Self)
            }
            $($item)*
        }
        impl $trait for $name {
            fn assign(&self, $host: &Host, $view: &$view_type, $out: &mut $sink) -> Result {
                $body;
                Ok(())
            }
        }
    };
}

// The macro must be usable in a crate that forbids unsafe code.
export! { id: "org.example.runs", consumer "scripted" => Scripted }

const LOAD: Load = Load { committed_offset: 3, end_offset: 10, produce_rate: 1.5 };

fn all<T>(items: impl Iterator<Item = T>) -> Vec<T> {
    items.collect()
}

fn failure<T: std::fmt::Debug>(result: Result<T>) -> String {
    result.unwrap_err().to_string()
}

fn group() -> Group {
    let b = Member::new("b").subscribe(["t", "u", "absent"]).instance_id("i").rack("west");
    Group::new()
        .topic("u", 1)
        .topic("unread", 5)
        .topic("t", 2)
        .racks("t", 1, ["west", "east"])
        .leader_rack("t", 1, "west")
        .load("t", 0, LOAD)
        .unassignable("t", 1)
        .member(b.client("app", "/10.0.0.1").owns("t", [1, 9]))
        .member(Member::new("a").subscribe(["t"]).owns("u", [0]))
}

fn streams_group() -> StreamsGroup {
    let a = Member::new("a").process("p").tag("zone", "z1").owns("2", [0]).standby("10", [1]);
    let b = Member::new("b").process("p").rack("r").warmup("10", [0]).offsets("10", 0, 4, 9);
    StreamsGroup::new()
        .stateless("2", 1)
        .stateful("10", 2)
        .sources("2", ["in", "more"])
        .load("2", 0, LOAD)
        .num_standby_replicas(3)
        .num_warmup_replicas(1)
        .acceptable_recovery_lag(7)
        .rack_aware_tags(["zone", "hall"])
        .member(a)
        .member(b)
        .member(Member::new("c").cannot_run("2"))
}

#[test]
fn a_consumer_view_has_the_whole_group() -> Result {
    assignor!(Reader: PartitionAssignor(host, view: PartitionView, _out: PartitionSink) {
        assert_eq!(host.group_id(), "test-group");
        assert_eq!(all(view.topics().map(|it| view.topic_name(it))), ["u", "t"]);
        assert_eq!(view.topic_id(1).bytes[15], 3);
        assert_eq!((view.partition_count(), view.partitions(1), view.locate(2)), (3, 1..3, (1, 1)));
        let (a, b) = (view.member(0), view.member(1));
        assert_eq!((&*a.id, a.instance_id, a.rack), ("a", None, None));
        assert_eq!((b.instance_id.as_deref(), b.rack), (Some("i"), Some(1)));
        assert_eq!([b.client_id.unwrap(), b.client_host.unwrap()], ["app", "/10.0.0.1"]);
        assert_eq!(all(view.members().map(|it| view.instance_rank(it))), [1, 0]);
        assert_eq!((view.subscription_count(), all(view.subscribed_topics(1))), (2, vec![0, 1]));
        assert_eq!([view.subscribers(0), view.subscribers(1)], [vec![1], vec![0, 1]]);
        assert_eq!(all((0..3).map(|it| view.current_owner(it))), [Some(0), None, Some(1)]);
        assert_eq!(all(view.racks().map(|it| view.rack_name(it))), ["east", "west"]);
        assert_eq!([all(view.partition_racks(1)), all(view.partition_racks(2))], [vec![], vec![0, 1]]);
        assert_eq!([view.leader_rack(1), view.leader_rack(2)], [None, Some(1)]);
        assert_eq!(all((0..3).map(|it| view.load(it).unwrap().lag())), [None, Some(7), None]);
    }
    const WANTS_LOADS: bool = true;
    const LEAVES_UNASSIGNED: bool = true;);
    assert_eq!(TestHost::new().assign_consumer::<Reader>(&group())?.counts(), [0, 0]);
    Ok(())
}

#[test]
fn a_share_view_has_assignable_and_current_partitions() -> Result {
    assignor!(Reader: ShareAssignor(_host, view: ShareView, _out: PartitionSink) {
        assert_eq!(all((0..3).map(|it| view.is_assignable(it))), [true, true, false]);
        assert_eq!(all(view.members().map(|it| all(view.current_partitions(it)))), [[0], [2]]);
        assert_eq!((view.member(1).instance_id, view.load(1)), (None, None));
    }
    const LEAVES_UNASSIGNED: bool = true;);
    TestHost::new().assign_share::<Reader>(&group()).map(drop)
}

#[test]
fn every_kind_sees_progress_and_its_memo_and_gives_reasons() -> Result {
    const BEHIND: Progress = Progress {
        age_ms: Some(40_000),
        age_is_lower_bound: true,
        advanced_ms: Some(7),
        commit_rate: Some(0.0),
        paused: false,
    };
    fn count(host: &Host, memo: &[u8], progress: [Option<Progress>; 2]) {
        assert_eq!(progress, [Some(Progress::default()), Some(BEHIND)]);
        host.remember(&[memo, b"x"].concat());
        for (unit, reason) in [(1, "behind"), (1, "a second reason"), (99, "no such unit")] {
            host.explain(unit, reason);
        }
    }
    assignor!(Consumer: PartitionAssignor(host, view: PartitionView, _out: PartitionSink) {
        count(host, view.memo(), [view.progress(0), view.progress(1)]);
        assert!(view.load(1).is_some());
    }
    const WANTS_PROGRESS: bool = true;
    const LEAVES_UNASSIGNED: bool = true;);
    assignor!(Share: ShareAssignor(host, view: ShareView, _out: PartitionSink) {
        count(host, view.memo(), [view.progress(0), view.progress(1)]);
    }
    const WANTS_PROGRESS: bool = true;
    const LEAVES_UNASSIGNED: bool = true;);
    assignor!(Streams: TaskAssignor(host, view: TaskView, out: TaskSink) {
        count(host, view.memo(), [view.progress(0), view.progress(1)]);
        (0..view.task_count()).for_each(|task| out.active(task, 0));
    }
    const WANTS_PROGRESS: bool = true;);
    let (host, group) = (TestHost::new(), group().progress("t", 0, BEHIND));
    host.assign_consumer::<Consumer>(&group)?;
    host.assign_share::<Share>(&group.memo(host.memo()))?;
    assert_eq!([host.reason("t", 0), host.reason("t", 1)], [Some("behind".into()), None]);
    host.assign_streams::<Streams>(&streams_group().progress("10", 1, BEHIND).memo(host.memo()))?;
    assert_eq!((host.memo(), host.reason("10", 1)), (b"xxx".into(), Some("behind".into())));
    Ok(())
}

#[test]
fn loads_alone_show_no_progress_and_the_output_has_the_limits_of_a_host() -> Result {
    assignor!(Echo: PartitionAssignor(host, view: PartitionView, _out: PartitionSink) {
        assert_eq!(view.progress(0), None);
        host.remember(view.memo());
        (0..view.partition_count()).for_each(|it| host.explain(it, "€".repeat(100)));
    }
    const WANTS_LOADS: bool = true;
    const LEAVES_UNASSIGNED: bool = true;);
    let host = TestHost::new();
    let group = Group::new().topic("t", 101).member(Member::new("a").subscribe(["t"]));
    host.assign_consumer::<Echo>(&group.clone().memo(vec![0; abi::MEMO_MAX]))?;
    assert_eq!([host.reason("t", 99), host.reason("t", 100)], [Some("€".repeat(66)), None]);
    let failed = failure(host.assign_consumer::<Echo>(&group.memo(vec![0; abi::MEMO_MAX + 1])));
    assert_eq!(failed, "the memo has 4194305 bytes, but the limit is 4194304");
    Ok(())
}

#[test]
fn every_view_has_times_and_tags() -> Result {
    fn check(now_ms: i64, [a, b]: [muster_sdk::Member; 2], user_data: &[u8]) {
        assert_eq!((now_ms, a.joined_ms, b.joined_ms), (9, 0, 4));
        assert_eq!([a.tag("zone"), b.tag("zone"), b.tag("other")], [None, Some("e".into()), None]);
        assert_eq!((a.user_data, b.user_data), (&[][..], user_data));
    }
    assignor!(Consumer: PartitionAssignor(_host, view: PartitionView, _out: PartitionSink) {
        check(view.now_ms(), [view.member(0), view.member(1)], b"hi");
    });
    assignor!(Share: ShareAssignor(_host, view: ShareView, _out: PartitionSink) {
        check(view.now_ms(), [view.member(0), view.member(1)], b"");
    });
    assignor!(Streams: TaskAssignor(_host, view: TaskView, _out: TaskSink) {
        check(view.now_ms(), [view.member(0), view.member(1)], b"");
    });
    let b = Member::new("b").joined_ms(4).tag("hall", "h").tag("zone", "e").user_data("hi");
    let group = Group::new().now_ms(9).member(Member::new("a")).member(b.clone());
    TestHost::new().assign_consumer::<Consumer>(&group)?;
    TestHost::new().assign_share::<Share>(&group)?;
    let group = StreamsGroup::new().now_ms(9).member(Member::new("a")).member(b);
    TestHost::new().assign_streams::<Streams>(&group).map(drop)
}

#[test]
fn a_base_assignor_gets_the_selection() -> Result {
    assignor!(Consumer: PartitionAssignor(host, view: PartitionView, _out: PartitionSink) {
        let owners = |selection| view.assign_with(host, "uniform", &selection);
        assert_eq!(owners(Selection::all())?, [Some(1), Some(0), Some(1)]);
        assert_eq!(owners(Selection::all().members([0]))?, [None, Some(0), Some(0)]);
        assert_eq!(owners(Selection::all().members([1]).units([1]))?, [None, Some(1), None]);
        assert_eq!(owners(Selection::all().members([]))?, [None; 3]);
        assert_eq!(failure(owners(Selection::all().units([3]))), "the selection contains index 3 of 3");
    }
    const LEAVES_UNASSIGNED: bool = true;);
    assignor!(Share: ShareAssignor(host, view: ShareView, _out: PartitionSink) {
        assert_eq!(view.assign_with(host, "simple", &Selection::all())?, [vec![1], vec![0], vec![]]);
    }
    const LEAVES_UNASSIGNED: bool = true;);
    assignor!(Streams: TaskAssignor(host, view: TaskView, out: TaskSink) {
        view.assign_with(host, "sticky", &Selection::all().members([1, 2]))?.write(out);
    });
    let host = TestHost::new();
    host.assign_consumer::<Consumer>(&group())?;
    host.assign_share::<Share>(&group())?;
    let tasks = host.assign_streams::<Streams>(&streams_group())?;
    assert_eq!([tasks.active.counts(), tasks.standby.counts()], [[0, 2, 1], [0, 1, 1]]);
    assert_eq!(host.base_calls()[3..], ["uniform", "simple", "sticky"]);
    assert_eq!(failure(host.base_failure("gone").assign_share::<Share>(&group())), "gone");
    Ok(())
}

#[test]
fn a_task_view_has_the_whole_group() -> Result {
    assignor!(Reader: TaskAssignor(_host, view: TaskView, out: TaskSink) {
        assert_eq!(all(view.subtopologies().map(|it| view.subtopology_id(it))), ["10", "2"]);
        assert_eq!((view.is_stateful(0), view.is_stateful(1)), (true, false));
        assert_eq!((view.task_count(), view.tasks(1), view.locate(1)), (3, 2..3, (0, 1)));
        assert_eq!(all(view.source_topics(1)), ["in", "more"]);
        assert_eq!(view.load(2), Some(LOAD));
        assert_eq!([view.runners(0), view.runners(1)], [vec![0, 1, 2], vec![0, 1]]);
        assert_eq!(all(view.members().map(|it| view.process_id(view.process(it)))), ["p", "p", "c"]);
        assert_eq!((view.processes(), view.racks(), view.tag_values()), (0..2, 0..1, 0..1));
        assert_eq!(view.rack_name(view.member(1).rack.unwrap()), "r");
        assert_eq!(all(view.tag_keys().map(|it| view.tag_key(it))), ["hall", "zone"]);
        assert_eq!((all(view.tags(0)), view.tag_value(0)), (vec![(1, 0)], "z1".into()));
        assert_eq!(all(view.rack_aware_tags()), [1, 0]);
        assert_eq!([view.active_tasks(0), view.standby_tasks(0), view.warmup_tasks(1)].map(all), [[2], [1], [0]]);
        assert_eq!([all(view.task_offsets(1)), all(view.task_end_offsets(1))], [[(0, 4)], [(0, 9)]]);
        assert_eq!((view.state_lag(1, 0), view.state_lag(0, 0)), (Some(5), None));
        assert_eq!((view.num_standby_replicas(), view.num_warmup_replicas()), (3, 1));
        assert_eq!(view.acceptable_recovery_lag(), 7);
        (0..3).for_each(|task| out.active(task, 0));
    }
    const WANTS_LOADS: bool = true;);
    TestHost::new().assign_streams::<Reader>(&streams_group()).map(drop)
}

/// Each item is a role's letter, a partition or task, and a member: "a01".
const SCRIPT: Opt<Vec<String>> = Opt::new(c"script", c"").per_group();

fn script(host: &Host) -> Vec<(u8, usize, usize)> {
    let digit = |byte: u8| usize::from(byte - b'0');
    all(host
        .option(&SCRIPT)
        .iter()
        .map(String::as_bytes)
        .map(|it| (it[0], digit(it[1]), digit(it[2]))))
}

assignor!(Scripted: PartitionAssignor(host, _view: PartitionView, out: PartitionSink) {
    script(host).into_iter().for_each(|(_, partition, member)| out.assign(partition, member));
}
const OPTIONS: &[Declaration] = &[SCRIPT.declaration()];);

impl ShareAssignor for Scripted {
    fn assign(&self, host: &Host, _: &ShareView, out: &mut PartitionSink) -> Result {
        script(host).into_iter().for_each(|(_, partition, member)| out.assign(partition, member));
        Ok(())
    }
}

impl TaskAssignor for Scripted {
    fn assign(&self, host: &Host, _: &TaskView, out: &mut TaskSink) -> Result {
        for (role, task, member) in script(host) {
            match role {
                b'a' => out.active(task, member),
                b's' => out.standby(task, member),
                _ => out.warmup(task, member),
            }
        }
        Ok(())
    }
}

fn scripted(script: &str) -> TestHost {
    TestHost::new().option("script", script)
}

#[test]
fn groups_without_members_or_partitions_have_valid_views() -> Result {
    let host = TestHost::new();
    for group in [Group::new(), Group::new().member(Member::new("a"))] {
        assert_eq!(
            host.assign_consumer::<Scripted>(&group)?,
            host.assign_share::<Scripted>(&group)?
        );
    }
    let nobody = StreamsGroup::new().stateful("0", 2);
    assert_eq!(host.assign_streams::<Scripted>(&nobody)?.active.counts(), []);
    Ok(())
}

#[test]
fn invalid_partition_results_are_refused() -> Result {
    let consumer = |script| scripted(script).assign_consumer::<Scripted>(&group());
    assert_eq!(consumer("a01,a10,a21")?.of("b"), [("t", 1), ("u", 0)]);
    assert_eq!(failure(consumer("a01,a10")), "partition t-1 has no member");
    assert_eq!(failure(consumer("a10,a11")), "partition t-0 is assigned twice");
    assert_eq!(
        failure(consumer("a00")),
        "partition u-0 is assigned to 'a', which does not subscribe to it"
    );
    assert_eq!(failure(consumer("a30")), "partition 3 does not exist");
    assert_eq!(failure(consumer("a02")), "member 2 does not exist");

    let share = |script| scripted(script).assign_share::<Scripted>(&group());
    assert_eq!(share("a01,a10,a11")?.members_with("t", 0), ["a", "b"]);
    assert_eq!(failure(share("a01")), "partition t-0 has no member");
    assert_eq!(failure(share("a10,a10")), "partition t-0 is assigned twice");
    assert_eq!(failure(share("a20")), "partition t-1 is not assignable");
    Ok(())
}

#[test]
fn invalid_task_results_are_refused() -> Result {
    let run = |script| scripted(script).assign_streams::<Scripted>(&streams_group());
    let valid = run("a00,a11,a20,s02,w12")?;
    assert_eq!([valid.standby.of("c"), valid.warmup.of("c")], [[("10", 0)], [("10", 1)]]);
    assert_eq!(failure(run("a00,a11")), "task 2_0 has no active member");
    assert_eq!(failure(run("a00,a02")), "task 10_0 has two active members");
    assert_eq!(failure(run("a22")), "task 2_0 is assigned to 'c', which cannot run it");
    assert_eq!(failure(run("a00,s01")), "task 10_0 is on process 'p' twice");
    assert_eq!(failure(run("s20")), "task 2_0 is stateless and has a replica");
    assert_eq!(failure(run("a00,a11,a20,w02,w12")), "there are 2 warm-ups, but the group allows 1");
    Ok(())
}

#[test]
fn options_are_typed_and_checked() -> Result {
    const FLAG: Opt<bool> = Opt::new(c"flag", c"false");
    const SIZE: Opt<i64> = Opt::new(c"size", c"4").min(c"1").max(c"9");
    const OWN_SIZE: Opt<i64> = Opt::overriding(c"own.size", &SIZE);
    const RATIO: Opt<f64> = Opt::new(c"ratio", c"0.5");
    const MODE: Opt<String> = Opt::new(c"mode", c"fast").one_of(c"fast,slow");
    const LIST: Opt<Vec<String>> = Opt::new(c"list", c"").distinct();
    assignor!(Logger: PartitionAssignor(host, _view: PartitionView, _out: PartitionSink) {
        let numbers = (host.option(&FLAG), host.option(&SIZE), host.option(&OWN_SIZE), host.option(&RATIO));
        host.log(Level::Info, format_args!("{numbers:?} {} {:?}", host.option(&MODE), host.option(&LIST)));
    }
    const OPTIONS: &[Declaration] = &[FLAG.declaration(), SIZE.declaration(), OWN_SIZE.declaration(),
        RATIO.declaration(), MODE.declaration(), LIST.declaration()];
    fn validate_options(&self, host: &Host) -> Result {
        if host.option(&OWN_SIZE) == 7 { Err(Error::new(format!("7 in '{}'", host.group_id()))) } else { Ok(()) }
    });
    let run = |options: &[(&str, &str)]| {
        let host = options.iter().fold(TestHost::new(), |host, it| host.option(it.0, it.1));
        host.assign_consumer::<Logger>(&Group::new()).map(|_| host.log().remove(0).1)
    };
    assert_eq!(run(&[])?, "(false, 4, 4, 0.5) fast []");
    let given =
        [("flag", "TRUE"), ("size", "5"), ("ratio", "2"), ("mode", "SLOW"), ("list", "x, y")];
    assert_eq!(run(&given)?, "(true, 5, 5, 2.0) slow [\"x\", \"y\"]");
    assert_eq!(run(&[("own.size", "2")])?, "(false, 4, 2, 0.5) fast []");
    for (option, message) in [
        (("size", "7"), "7 in ''"),
        (("own.size", "7"), "7 in 'test-group'"),
        (("own.size", "0"), "option 'own.size' cannot be '0': it must be at least 1"),
        (("size", "10"), "option 'size' cannot be '10': it must be at most 9"),
        (("size", "x"), "option 'size' cannot be 'x': it is not an i64"),
        (("ratio", "nan"), "option 'ratio' cannot be 'nan': it is not finite"),
        (("mode", "x"), "option 'mode' cannot be 'x': it must be one of fast,slow"),
        (("list", "x,x"), "option 'list' cannot be 'x,x': it has an item twice"),
        (("sise", "1"), "option 'sise' is not in OPTIONS"),
    ] {
        assert_eq!(failure(run(&[option])), message);
    }
    Ok(())
}

/// Fails in the way that its option names.
struct Failing(String);

const HOW: Opt<String> = Opt::new(c"how", c"");

impl Assignor for Failing {
    const OPTIONS: &[Declaration] = &[HOW.declaration()];

    fn new(host: &Host) -> Result<Self> {
        assert!(host.option(&HOW) != "new", "in new");
        Ok(Self(host.option(&HOW)))
    }

    fn validate_options(&self, _: &Host) -> Result {
        assert!(self.0 != "validate", "in {}", self.0);
        Ok(())
    }
}

impl PartitionAssignor for Failing {
    fn assign(&self, host: &Host, view: &PartitionView, out: &mut PartitionSink) -> Result {
        match &*self.0 {
            "error" => _ = "x".parse::<u8>()?,
            "index" => drop(view.member(3)),
            "wide" => out.assign(1 << 32, 0),
            "type" => _ = host.option(&Opt::<i64>::new(c"how", c"0")),
            "payload" => std::panic::panic_any(Self("drop".into())),
            _ => {}
        }
        Ok(())
    }
}

impl Drop for Failing {
    fn drop(&mut self) {
        assert!(self.0 != "drop", "in drop");
    }
}

#[test]
fn a_panic_is_an_error_that_names_the_line_of_the_author() {
    let run =
        |how| failure(TestHost::new().option("how", how).assign_consumer::<Failing>(&Group::new()));
    assert_eq!(run("error"), "invalid digit found in string");
    for (how, text) in [
        ("new", "in new"),
        ("validate", "in validate"),
        ("index", "the len is 0 but the index is 3"),
        ("wide", "the index is 4294967296"),
        ("type", "option \"how\" is not declared with this type; add it to OPTIONS"),
        ("payload", "no message"),
    ] {
        let message = run(how);
        assert!(
            message.starts_with("panicked at tests/runs.rs:") && message.ends_with(text),
            "{message}"
        );
    }
}

#[test]
fn a_panic_in_the_destructor_is_logged() -> Result {
    let host = TestHost::new().option("how", "drop");
    host.assign_consumer::<Failing>(&Group::new())?;
    let (level, message) = host.log().remove(0);
    assert_eq!(level, Level::Error);
    assert!(
        message.starts_with("the assignor's destructor panicked at")
            && message.ends_with("in drop")
    );
    Ok(())
}
