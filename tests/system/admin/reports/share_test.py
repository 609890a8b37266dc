"""The report of a share group counts what Kafka's Java consumer did with its records. librdkafka cannot renew."""

# mypy: disable-error-code="import-not-found,import-untyped"
import subprocess
import sys
from pathlib import Path

from confluent_kafka.admin import NewTopic
from support.wait import TIMEOUT_S, wait_for
from system.admin.admin_host import Host, group_path

HERE = Path(__file__).resolve().parent


def main() -> int:
    with Host() as host:
        host.create_topic("jobs", 1)
        letters = NewTopic("dlq.jobs", 1, 1, config={"errors.deadletterqueue.group.enable": "true"})
        host.admin_client().create_topics([letters])["dlq.jobs"].result(TIMEOUT_S)
        host.set_group_config("workers", "share.auto.offset.reset", "earliest")
        host.set_group_config("workers", "errors.deadletterqueue.topic.name", "dlq.jobs")
        host.produce("jobs", {0: 10})
        java = subprocess.run([HERE / "../../../clients/run-java.sh", HERE, "Worker", host.bootstrap], check=False)
        if java.returncode != 0:
            return java.returncode
        wait_for(
            "the dead letter to be archived",
            lambda: host.get(group_path("workers"))["report"]["share_partitions"][0]["start_offset"] == 10,
        )
        report = host.get(group_path("workers"))["report"]
        assert report["dead_letter_topic"] == "dlq.jobs", report
        assert report["share_partitions"] == [
            {
                "topic": "jobs",
                "partition": 0,
                "start_offset": 10,
                "end_offset": 10,
                "in_flight": 0,
                "accepted": 9,
                "released": 2,
                "rejected": 1,
                "renewals": 3,
                "lock_timeouts": 0,
                "redeliveries": 2,
                "dead_letters": 1,
            }
        ], report
    return 0


if __name__ == "__main__":
    sys.exit(main())
