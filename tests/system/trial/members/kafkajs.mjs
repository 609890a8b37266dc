// The member program for KafkaJS. ../programs.py describes its input and output.
import { readFileSync, writeSync } from "node:fs";
import { createRequire } from "node:module";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

// Unlike import, require searches NODE_PATH.
const require = createRequire(import.meta.url);
const { Kafka, KafkaJSNonRetriableError, logLevel } = require("kafkajs");

const ABANDONED = "the client has abandoned its join";
const runner = require("kafkajs/src/consumer/runner").prototype;
const { fetch } = runner;
runner.fetch = async function (node) {
  // If KafkaJS loses a broker while it closes, it fetches nothing in an endless loop. That must not stop the other members.
  if (!this.running) await sleep(200);
  // If a connection closes during the JoinGroup that follows UNKNOWN_MEMBER_ID, it never joins or heartbeats again,
  // as a liveness probe would find.
  const { memberId, sessionTimeout } = this.consumerGroup;
  this.withoutIdSince = memberId ? undefined : (this.withoutIdSince ?? performance.now());
  if (!memberId && performance.now() - this.withoutIdSince > sessionTimeout) throw new KafkaJSNonRetriableError(ABANDONED);
  return fetch.call(this, node);
};

async function run(spec) {
  const now = () => Number(process.hrtime.bigint()) / 1e9;
  const say = (type, fields) => writeSync(1, `${JSON.stringify({ type, time: now(), member: spec.member, ...fields })}\n`);
  let since;
  const consumer = new Kafka({
    brokers: [spec.bootstrap],
    clientId: spec.member,
    ssl: spec.ca && { ca: readFileSync(spec.ca) },
    sasl: spec.ca && { mechanism: "scram-sha-256", username: spec.user, password: spec.password },
    connectionTimeout: spec.session_ms,
    logLevel: logLevel.WARN,
    logCreator: () => (entry) => {
      // It leaves the group before it emits CRASH, which can take long.
      if (String(entry.log.message).startsWith("Crash:")) since ??= now();
      console.error(spec.member, JSON.stringify(entry.log));
    },
  }).consumer({
    groupId: spec.group,
    sessionTimeout: spec.session_ms,
    heartbeatInterval: spec.heartbeat_ms,
    rebalanceTimeout: spec.poll_ms,
    metadataMaxAge: spec.metadata_ms,
    maxWaitTimeInMs: 500,
    // The trial restarts it instead, since KafkaJS's own restart would outlive a close.
    retry: { retries: 5, restartOnFailure: async () => false },
  });

  // KafkaJS has no rebalance callbacks. It emits these events after it has stopped fetching.
  let assigned = [];
  let owned = [];
  let failure;
  let generation;
  const giveUp = (type) => owned.length && say(type, { partitions: owned.splice(0) });
  consumer.on(consumer.events.REBALANCING, () => giveUp("revoke"));
  consumer.on(consumer.events.CRASH, (event) => (failure = event.payload.error));
  // If a connection closes during its SyncGroup, it heartbeats on with its old assignment, as a liveness probe would find.
  consumer.on(consumer.events.HEARTBEAT, ({ payload }) => {
    generation ??= payload.groupGenerationId;
    if (generation !== payload.groupGenerationId) failure ??= new Error(ABANDONED);
  });
  consumer.on(consumer.events.GROUP_JOIN, (event) => {
    generation = undefined;
    giveUp("revoke");
    assigned = event.payload.memberAssignment[spec.group] ?? [];
    owned = [...assigned];
    say("assign", { partitions: owned });
  });

  async function eachMessage({ partition, message, heartbeat }) {
    if (!owned.length) {
      owned = [...assigned];
      say("resumed", { partitions: owned });
    }
    say("read", { partition, offset: Number(message.offset), sent: Number(message.value) });
    if (spec.command === "hang") say("hanging");
    while (spec.command === "hang") {
      // KafkaJS leaves it to a busy application to keep its session alive.
      if (spec.default_timers) await heartbeat().catch(() => sleep(spec.heartbeat_ms));
      await sleep(200);
    }
  }
  try {
    await consumer.connect();
    await consumer.subscribe({ topic: spec.group, fromBeginning: true });
    await consumer.run({ autoCommit: spec.commits !== "never", eachMessage });
    while (spec.command !== "close" && !failure) await sleep(200);
    await consumer.disconnect();
  } catch (error) {
    failure = error;
  }
  say(failure ? "failed" : "closed", { why: failure?.toString(), since });
}

process.on("unhandledRejection", (error) => console.error(error));
const members = new Map();
for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line);
  if (request.command === "start") {
    members.set(request.member, request);
    run(request);
  }
  members.get(request.member).command = request.command;
}
process.exit(0);
