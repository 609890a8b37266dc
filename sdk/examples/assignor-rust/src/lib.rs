//! Deals the partitions of all topics to their subscribers in turn, sparing drained clients.

use muster_sdk::{Assignor, Declaration, Error, Host, Level, Opt, Result};
use muster_sdk::{PartitionAssignor, PartitionSink, PartitionView};

muster_sdk::export! {
    id: "org.example.round-robin-rs",
    consumer "round-robin-rs" => RoundRobin,
}

const DRAIN: Opt<Vec<String>> = Opt::new(c"consumer.assignor.round.robin.rs.drain", c"")
    .per_group()
    .doc(c"Client ids that get partitions only if no other member can take them.");

struct RoundRobin;

impl Assignor for RoundRobin {
    const OPTIONS: &[Declaration] = &[DRAIN.declaration()];

    fn new(_host: &Host) -> Result<Self> {
        Ok(Self)
    }

    fn validate_options(&self, host: &Host) -> Result {
        match host.option(&DRAIN).iter().find(|id| id.contains('*')) {
            Some(id) => Err(Error::new(format!("'{id}' is a pattern, not a client id"))),
            None => Ok(()),
        }
    }
}

impl PartitionAssignor for RoundRobin {
    fn assign(&self, host: &Host, view: &PartitionView, out: &mut PartitionSink) -> Result {
        let drain = host.option(&DRAIN);
        let is_drained = |member| {
            let client_id = view.member(member).client_id;
            client_id.is_some_and(|id| drain.iter().any(|it| *it == id))
        };
        for topic in view.topics() {
            let mut members = view.subscribers(topic);
            if members.iter().all(|&member| is_drained(member)) {
                let name = view.topic_name(topic);
                host.log(Level::Debug, format_args!("cannot drain topic {name}"));
            } else {
                members.retain(|&member| !is_drained(member));
            }
            for partition in view.partitions(topic) {
                out.assign(partition, members[partition % members.len()]);
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use muster_sdk::testing::{Assignment, Group, Member, TestHost};

    fn assign(drain: &str) -> Result<Assignment> {
        let group = Group::new()
            .topic("orders", 3)
            .member(Member::new("a").subscribe(["orders"]))
            .member(Member::new("b").subscribe(["orders"]));
        TestHost::new()
            .option("consumer.assignor.round.robin.rs.drain", drain)
            .assign_consumer::<RoundRobin>(&group)
    }

    #[test]
    fn members_take_turns() -> Result {
        assert_eq!(assign("")?.of("a"), [("orders", 0), ("orders", 2)]);
        Ok(())
    }

    #[test]
    fn a_drained_client_gets_partitions_only_if_all_are_drained() -> Result {
        assert_eq!(assign("a")?.counts(), [0, 3]);
        assert_eq!(assign("a,b")?.counts(), [2, 1]);
        Ok(())
    }

    #[test]
    fn a_pattern_is_refused() {
        let refusal = Error::new("'a*' is a pattern, not a client id");
        assert_eq!(assign("a*"), Err(refusal));
    }
}
