"""The clients and protocols of the table, and the programs that run their members."""

import os
import re
import sys
from dataclasses import dataclass
from pathlib import Path

KIT = Path(__file__).resolve().parents[1]
CACHE = Path(os.environ["KIT_CACHE"])

JAVA = [
    *("java", "-Xmx128m", *os.environ["JVM_FLAGS"].split(), "-Dorg.slf4j.simpleLogger.showDateTime=true"),
    *("-cp", f"{CACHE}/steered-java:{CACHE}/java/libs/*:{CACHE}/steered-java/*", "Members"),
]
PYTHON = [sys.executable, str(KIT / "steering/member.py")]
GO = [str(CACHE / "steered-go")]
NODE = ["node", "--no-warnings", str(CACHE / "node/steered.mjs")]


def pinned(file: str, name: str) -> str:
    """Returns the version that follows `name` in a file of the kit."""
    return str(re.findall(rf"{re.escape(name)}\D*(\d+\.\d+\.\d+)", (KIT / file).read_text())[0])


@dataclass(frozen=True)
class Client:
    name: str
    title: str
    version: str
    program: list[str]

    @property
    def shares_process(self) -> bool:
        """Whether one process runs both members, because it is slow to start. One of Pekko's may end by itself."""
        return self.program in (JAVA, NODE) and self.name != "pekko"


@dataclass(frozen=True)
class Row:
    client: Client
    protocol: str
    is_steerable: bool = True
    """Whether Muster can assign for the group. If not, it must refuse a swap, a pause, a live reset and a drain."""
    drops_late_fetch: bool = True
    """Whether the client drops the response to a fetch that was in flight when it gave the partition up."""
    removal_error: str = ""
    """A pattern for the errors that the client can pass to the application of a removed member, as it does on Kafka."""
    finds_partitions: bool = True
    """Whether a new partition causes a rebalance."""
    growth_error: str = ""
    """The error with which a new partition can end the process of both members, as it does on Kafka."""

    @property
    def name(self) -> str:
        return f"{self.client.name}.{self.protocol}"


java = Client("java", "Java client", pinned("java/pom.xml", "<kafka.version>"), JAVA)
streams = Client("streams", "Kafka Streams", java.version, JAVA)
pekko = Client("pekko", "Pekko Connectors Kafka", pinned("steering/java/pom.xml", "kafka_2.13"), JAVA)
librdkafka = Client("librdkafka", "confluent-kafka (librdkafka)", pinned("py/requirements.txt", "confluent"), PYTHON)
kafka_python = Client("kafka-python", "kafka-python", pinned("py/requirements.txt", "kafka-python"), PYTHON)
franz_go = Client("franz-go", "franz-go", pinned("go/go.mod", "franz-go"), GO)
sarama = Client("sarama", "sarama", pinned("go/go.mod", "sarama"), GO)
kafka_go = Client("kafka-go", "kafka-go", pinned("go/go.mod", "kafka-go"), GO)
kafkajs = Client("kafkajs", "KafkaJS", pinned("node/package.json", "kafkajs"), NODE)
platformatic = Client("platformatic", "@platformatic/kafka", pinned("node/package.json", "@platformatic"), NODE)

ROWS = [
    Row(java, "classic"),
    Row(java, "consumer"),
    Row(java, "share"),
    Row(streams, "classic", is_steerable=False),
    Row(streams, "streams"),
    Row(pekko, "classic", removal_error="CommitFailedException"),
    Row(pekko, "consumer", removal_error="(CommitFailedException|No current assignment for partition)"),
    Row(librdkafka, "classic"),
    Row(librdkafka, "consumer"),
    Row(librdkafka, "share"),
    Row(kafka_python, "classic"),
    Row(franz_go, "classic", removal_error="UNKNOWN_MEMBER_ID"),
    Row(franz_go, "consumer"),
    Row(franz_go, "share"),
    Row(sarama, "classic"),
    Row(kafka_go, "classic", removal_error="Unknown Member ID"),
    Row(kafkajs, "classic"),
    Row(platformatic, "classic", drops_late_fetch=False, finds_partitions=False),
    Row(platformatic, "consumer", drops_late_fetch=False, growth_error="undefined (reading 'leader')"),
]
