// One group: its heading, figures and tabs.
import { number, sentence } from "../../format.js";
import { html } from "../../libraries.js";
import { watch } from "../../live.js";
import { empty, heading, loaded, name, notice, stateBadge, tiles } from "../../parts/basics.js";
import { lagTime } from "../../parts/lag.js";
import { shadowText } from "../../parts/shadow.js";
import { listQuery } from "../../parts/table.js";
import { link, route } from "../../route.js";
import { assessmentPanel } from "./assessment.js";
import { assignorsTab } from "./assignors.js";
import { blockersPanel } from "./blockers.js";
import { configsTab } from "./configs.js";
import { Memory, membersPerPage } from "./context.js";
import { historyTab, recentRebalances } from "./history.js";
import { lagPanel } from "./lag_chart.js";
import { memberMap } from "./member_map.js";
import { offsetsTab } from "./offsets.js";
import { orderProgress } from "./orders.js";
import { givenUpNotice, shareTab, unreadableNotice, upstreamNotice, waitingLettersNotice } from "./share.js";
import { isAway, sideNotice } from "./side.js";
import { steeringButtons, steeringNotices } from "./steering.js";
import { streamsStatus, streamsTab } from "./streams.js";

/** @import {Reading} from "../../live.js" */
/** @import {Group, MemberList, Status} from "../../types.js" */
/** @import {Context} from "./context.js" */

/** @param {Context} context */
const overviewTab = (context) => html`
  ${streamsStatus(context)}
  ${blockersPanel(context)}
  <div class="columns">
    ${memberMap(context)}
    <div class="stack">${lagPanel(context)}${recentRebalances(context)}</div>
  </div>
  ${assessmentPanel(context)}`;

const tabs = [
  { id: "", title: "Overview", show: overviewTab, pagesMembers: true },
  { id: "offsets", title: "Offsets", show: offsetsTab },
  { id: "rebalances", title: "Rebalances", show: historyTab },
  { id: "assignors", title: "Assignors", show: assignorsTab },
  { id: "configs", title: "Configs", show: configsTab },
  { id: "topology", title: "Topology", show: streamsTab, type: "streams", pagesMembers: true },
  { id: "delivery", title: "Delivery", show: shareTab, type: "share" },
];

let last = { key: "", memory: new Memory() };

export const leaveGroup = () => last.memory.forgetResults();

/** @param {Context} context */
function figures({ group, report, members: { data: list }, unit }) {
  const { epoch, assignment_epoch: targetEpoch } = report;
  const { assignor } = group;
  return tiles([
    ["Members", number(list?.total ?? report.member_count)],
    ["Lag", number(list?.lag), list?.lag != null && (list.lag === 1 ? "record" : "records")],
    ["Oldest unread", lagTime(list?.lag_seconds), Boolean(list?.stuck_count) && `${number(list?.stuck_count)} stuck`],
    [`Largest lag of a ${unit}`, number(list?.max_lag)],
    [group.type === "classic" ? "Generation" : "Epoch", number(epoch),
      targetEpoch != null && targetEpoch !== epoch && `target at ${number(targetEpoch)}`],
    ["Assignor", assignor?.name ? name(assignor.name) : "–", !assignor ? group.type === "classic" && "on the client"
      : [assignor.fault && isReplaced(assignor) && "fallback", assignor.build].filter(Boolean).join(" ")],
  ]);
}

/** @param {Group} group */
function assignorNotice({ assignor }) {
  if (assignor?.fault) {
    return notice("bad", html`<strong>The assignor ${name(assignor.wanted ?? assignor.name ?? "")} failed.</strong>
      ${" "}${sentence(assignor.fault)} ${assignor.warning && sentence(assignor.warning)}`);
  }
  if (assignor?.warning) return notice("bad", sentence(assignor.warning));
  return assignor?.wanted && isReplaced(assignor) && notice("busy", html`
    The assignor ${name(assignor.wanted_build ?? assignor.wanted)} has yet to take over from
    ${" "}${name(assignor.build ?? assignor.name ?? "")}.`);
}

/** Whether another assignor than the wanted one made the target. @param {NonNullable<Group["assignor"]>} of */
const isReplaced = (of) => Boolean(of.name) && (of.name !== of.wanted || of.build !== of.wanted_build);

/** @param {Group} group */
const shadowNotice = ({ shadow, type }) => shadow && notice(shadow.fault ? "bad" : "idle", html`
  ${shadow.epoch == null ? "The" : `At epoch ${number(shadow.epoch)}, the`} shadow
  ${" "}<strong>${name(shadow.name)}</strong> ${shadowText(shadow, type)}`);

/** @param {Context} context */
function groupPage(context) {
  const { group, path } = context;
  const own = tabs.filter(({ type }) => !type || type === group.type);
  const tab = own.find(({ id }) => id === route().tab);
  return html`<div class="stack">
    ${group.waiting && notice("bad", group.waiting)}
    ${sideNotice(context)}
    ${steeringNotices(context)}
    ${upstreamNotice(context)}
    ${unreadableNotice(context)}
    ${waitingLettersNotice(context)}
    ${givenUpNotice(context)}
    ${figures(context)}
    ${!isAway(group) && steeringButtons(context)}
    ${orderProgress(context)}
    ${assignorNotice(group)}
    ${shadowNotice(group)}
    <nav class="tabs" aria-label="Group">${own.map(({ id, title }) => html`
      <a key=${id} href=${link(id ? `${path}/${id}` : path)} aria-current=${id === tab?.id && "page"}>${title}</a>`)}
    </nav>
    <div class="stack" key=${tab?.id}>
      ${tab ? tab.show(context) : empty(`A ${group.type} group has no such view`, "Choose one of the tabs above.")}
    </div>
  </div>`;
}

/** @param {string} key @param {Reading<Status>} status */
export function groupView(key, status) {
  const path = `groups/${key}`;
  const pagesMembers = tabs.find(({ id }) => id === route().tab)?.pagesMembers;
  /** @type {Reading<Group>} */
  const reading = watch(path);
  if (reading.error?.status === 404) {
    last.key = "";
    return [heading("Group not found"),
      empty(sentence(reading.error.message), html`It may have been deleted. <a href="#/groups">Go to the groups</a>`)];
  }
  const query = pagesMembers ? listQuery(membersPerPage) : { offset: 0, limit: membersPerPage };
  /** @type {Reading<MemberList>} */
  const members = watch(`${path}/members`, query);
  const { data } = reading;
  const report = (typeof data?.report === "object" && data.report) || {};
  // A lower epoch is that of a new group with the same name.
  if (last.key !== key || (report.epoch ?? Infinity) < last.memory.epoch) last = { key, memory: new Memory() };
  const { memory } = last;
  memory.epoch = report.epoch ?? memory.epoch;
  if (members.data) memory.record(members.data);

  return [
    heading(data ? name(data.group) : "Group", data && html`
      ${stateBadge(data.state)}
      <span class="muted">${data.type} group${data.protocol_type && data.protocol_type !== data.type &&
        html` · protocol ${name(data.protocol_type)}`} · shard ${data.shard}</span>`),
    loaded(reading, (group) => groupPage({
      path,
      group,
      readAt: reading.askedAt,
      report,
      members,
      memory,
      unit: group.type === "streams" ? "task" : "partition",
      now: status.data ? status.data.now_ms : Date.now(),
      acceptsChanges: status.data?.accepts_changes,
    })),
  ];
}
