// Pausing, draining and resetting a running group, and the notices that it is so.
import { count, number, sum, time, timeZone, withZone } from "../../format.js";
import { html } from "../../libraries.js";
import { watch } from "../../live.js";
import { button, name, notice, some } from "../../parts/basics.js";
import { memberLabel, memberMeant } from "./context.js";
import { ask } from "./orders.js";
import { withLabels } from "./outcomes.js";

/** @import {Reset, Skip, Steering} from "../../types.js" */
/** @import {Context} from "./context.js" */
/** @import {Action} from "./orders.js" */

const topicField = { id: "topic", label: "Topics and partitions", example: "orders:0,4-7 payments, or empty for all" };

/** @param {Steering} steering */
function holders({ members }) {
  const holding = members.filter(({ holds, spared_for: topic }) => holds > 0 && !topic);
  return holding.length > 0 && html`${" "}To be given up:
    ${" "}${some(holding, ({ client_id: client, holds }) => html`${count(holds, "partition")} by ${name(client)}`)}.`;
}

/** @type {import("./orders.js").Field} */
export const resetPolicy = {
  id: "policy", label: "The members' auto.offset.reset",
  choices: [["", "Not stated"], ["assume_latest", "latest: partitions without an offset start where reading stopped"],
    ["assume_earliest", "earliest: partitions without an offset start at their first record"]],
};

/** Turns the choice of `resetPolicy` into its parameter. @param {import("./orders.js").Values} values */
export const withPolicy = ({ policy, ...others }) => (policy ? { ...others, [policy]: "true" } : others);

/** @param {Steering} steering */
const noteLines = (steering) => steering.notes.map((note) => html`<br />${withLabels(note)}`);

/** The host's text is like "orders:1; payments" or "all; not orders:1". @param {Steering} steering */
function pausedText({ paused }) {
  if (!paused?.all) return paused ? name(paused.text) : "nothing";
  const [, ...exceptions] = paused.text.split("; not ");
  return html`everything${exceptions.length > 0 && html` but ${name(exceptions.join("; "))}`}`;
}

/** @param {Steering} steering */
function forecast(steering) {
  return html`afterwards, ${pausedText(steering)} is paused.
    ${holders(steering)}${steering.takes_over && " Muster assigns for this classic group meanwhile."}`;
}

/** @param {Reset} plan */
function resetForecast({ offsets, time: instant }) {
  const shifts = offsets.map((one) => one.new_offset - Math.max(one.old_offset ?? one.start, one.start));
  const passed = sum(shifts.filter((shift) => shift > 0));
  const rewound = -sum(shifts.filter((shift, i) => shift < 0 && offsets[i].new_offset >= 0));
  return html`it moves ${count(offsets.length, "offset")}${instant && ` to ${time(Date.parse(instant))}`}.
    ${passed > 0 && html` <strong>It passes over ${count(passed, "unread record")}.</strong>`}
    ${rewound > 0 && ` It reads ${count(rewound, "record")} again.`}
    <p>${some(offsets, (one) =>
      html`${name(one.topic)} ${one.partition} from ${number(one.old_offset)} to ${number(one.new_offset)}`)}</p>`;
}

/** @type {Action} */
const pause = {
  title: "Pause", route: "pause", done: "Paused.", fields: [topicField], query: (values) => values, forecast,
  about: "The members give up these partitions, which stay unread until you resume them.",
};

/** @type {Action} */
const resume = {
  ...pause, title: "Resume", route: "resume", done: "Resumed.", about: "These partitions return to their owners.",
  fields: [topicField, resetPolicy], query: withPolicy,
};

/** @type {Action["query"]} */
const withMember = (values, context) =>
  (values.member ? { ...values, member: memberMeant(context, values.member) } : null);

/** @type {Action} */
const drain = {
  title: "Drain", route: "drain", done: "The drain has begun.", query: withMember,
  about: "The matching members give their work to the others, so that they can be stopped.",
  fields: [
    { id: "member", label: "Instance id, client id, member id or /host", example: "worker-3, worker-* or /10.0.0.7" },
    { id: "for", label: "Duration", example: "Until they leave, or 30m" },
    { id: "force", label: "Drain even the last subscriber of a topic", isFlag: true }],
  forecast: (/** @type {Steering} */ steering) => html`
    it drains ${count(steering.members.filter(({ drained }) => drained).length, "member")}.${holders(steering)}`,
};

/** @type {Action} */
const cancelDrain = {
  title: "End the drain", route: "drain", done: "The drain has ended.", fields: [resetPolicy],
  about: "The drained members get work again.", query: (values) => ({ ...withPolicy(values), cancel: "true" }),
  forecast: (/** @type {Steering} */ { drains }) => `${count(drains.length, "drain")} would be left.`,
};

/** @type {Action} */
const removeMember = {
  title: "Remove a member", route: "remove-member", done: "The member was removed.",
  about: "Its partitions go to the others at once. If it is alive, it may read them until it notices and rejoins.",
  fields: [{ id: "member", label: "Member id, instance id or client id" }],
  query: withMember, forecast: () => "the member can be removed.",
};

/** @type {Action} */
const reset = {
  title: "Reset offsets", route: "reset-offsets", done: "The offsets were reset.", readsOffsets: true,
  about: "The partitions are paused, their offsets move, and the members read on from there.",
  fields: [
    { id: "to", label: "New position", choices: [["shift_by", "Shift by a number of records"],
      ["to_offset", "An offset"], ["by_duration", "This long ago, such as 1h30m"],
      ["to_datetime", `A time in ${timeZone}, such as 14:30 or 2026-03-01 14:30`],
      ["to_earliest", "The start"], ["to_latest", "The end"], ["undo", "Before the last reset"]] },
    { id: "value", label: "Value" },
    topicField,
  ],
  query({ to = "shift_by", value, topic = "" }) {
    const needsValue = !["to_earliest", "to_latest", "undo"].includes(to);
    if (needsValue && !value) return null;
    const position = to === "to_datetime" ? withZone(value) : needsValue ? value : "true";
    return { [to]: position, topic, live: "true" };
  },
  forecast: resetForecast,
};

/** @type {Action} */
const cancelReset = {
  title: "Cancel the reset", route: "cancel-reset", done: "The reset was cancelled.", fields: [], interrupts: true,
  about: "The members read on from the old offsets.", query: () => ({}), forecast: () => "the reset can be cancelled.",
};

/** @type {Action} */
const skip = {
  title: "Skip a record", route: "skip", done: "The record was skipped.",
  about: "The group goes on after a record that it cannot process.",
  fields: [{ id: "topic", label: "Topic and partition", example: "orders:3" },
    { id: "offset", label: "Offset", example: "The group's next record" }],
  query: (values) => (values.topic ? values : null),
  pin: (/** @type {Skip} */ shown) => ({ offset: String(shown.offset), old_offset: String(shown.old_offset ?? "") }),
  forecast(/** @type {Skip} */ { offset, timestamp_ms: ms, bytes }) {
    const when = ms == null || Number.isNaN(new Date(ms).getTime()) ? "" : `, from ${time(ms)}`;
    return `it skips offset ${number(offset)} (${count(bytes, "byte")}${when}).`;
  },
};

/** @param {Context} context @param {Action} action @param {import("./orders.js").Values} [values] */
export const opens = (context, action, values) => context.acceptsChanges &&
  button(`${action.title}…`, () => ask(context, action, values),
    { unavailable: context.memory.order?.step === "sent" && !action.interrupts });

/** @param {Context} context */
export function steeringButtons(context) {
  if (context.acceptsChanges === false) {
    return html`<p class="muted">To steer groups here, give the host an <code>admin.token_file</code>.</p>`;
  }
  return context.acceptsChanges && html`<div class="tools steering">${[pause, skip, reset, drain, removeMember]
    .map((action) => opens(context, action))}</div>`;
}

/** @param {Context} context */
export function steeringNotices(context) {
  const { steered } = context.group;
  if (steered.length === 0) return null;
  /** @type {import("../../live.js").Reading<Steering>} */
  const { data } = watch(`${context.path}/steering`);
  if (!data) return notice("bad", html`<strong>This group is ${steered.join(" and ")}.</strong>`);
  const spared = data.members.filter(({ spared_for: topic }) => topic);
  return html`
    ${data.paused && notice("bad", html`<strong>Paused:</strong> ${pausedText(data)}. ${opens(context, resume)}
      ${noteLines(data)}`)}
    ${data.drains.map(({ member, until_ms: until }) => notice("bad", html`
      <strong>Draining:</strong> ${memberLabel(context.memory, member)},
      ${" "}until ${until == null ? "its members leave" : time(until)}. ${opens(context, cancelDrain, { member })}`))}
    ${data.reset && notice("busy", html`
      <strong>Resetting</strong> ${count(data.reset.offsets.length, "offset")} since ${time(data.reset.at_ms)}.
      ${" "}${opens(context, cancelReset)}`)}
    ${holders(data) && notice("busy", holders(data))}
    ${spared.length > 0 && notice("busy", html`Still at work, because nobody else reads their topics:
      ${" "}${some(spared, ({ client_id: client }) => name(client))}.`)}`;
}
