// The map of partitions or tasks by member: what each has now, what its target adds or takes, and the lag.
import { count, number, sentence, shortNumber } from "../../format.js";
import { html } from "../../libraries.js";
import { badge, commas, empty, facts, loaded, name, notice, opener, panel } from "../../parts/basics.js";
import { lagClass, lagFigure, lagLegend, lagTime } from "../../parts/lag.js";
import { paged, searchBox, sortOrder, table } from "../../parts/table.js";
import { pageRange, parameter } from "../../route.js";
import { isOpen } from "../../state.js";
import { groupBy, memberLabel, membersPerPage, partitionList, partitionsOf, sourceName } from "./context.js";

/** @import {Member, MemberList, Placement} from "../../types.js" */
/** @import {Context} from "./context.js" */

// The time to draw the page grows with its cells, so many rows get fewer each.
const cellsOfPage = 600;
const cellsOfClosedRow = 40;
const cellsOfOpenRow = 1000;
const byName = new Intl.Collator("en", { numeric: true });
const marks = { owned: "", unowned: "", gaining: "+", losing: "−" };
const meanings = { owned: "", unowned: ", no owner", gaining: ", only in the target", losing: ", to be given up" };

/** @param {Placement[]} placements */
const stuckBadge = (placements) =>
  placements.some(({ stuck }) => stuck) && html`<div class="below">${badge("bad", "stuck")}</div>`;

/** The share of its changelogs that a task has restored, or null. @param {Placement} placement */
export const restoredPercent = ({ restored, restore_end: end }) =>
  (restored == null || end == null ? null : restored >= end ? 100 : Math.floor(100 * Math.max(restored, 0) / end));

/** @param {Context} context @param {Placement} placement */
function cell({ unit }, placement) {
  const { partition, role, state, lag, lag_seconds: seconds, stuck } = placement;
  const percent = restoredPercent(placement);
  const isActive = role === "active";
  const figure = isActive ? `lag ${shortNumber(lag)}` : role === "standby" ? "standby" : `warm ${percent ?? "–"}%`;
  const id = unit === "task" ? `Task ${placement.name}_${partition}` : `${placement.name}, partition ${partition}`;
  const delay = isActive ? `${seconds ? `, ${lagTime(seconds)} behind` : ""}${stuck ? ", stuck" : ""}` : "";
  const label = `${id}: ${isActive ? `lag ${lag == null ? "unknown" : number(lag)}` : role}${meanings[state]}${delay}`;
  return html`
    <li key="${partition} ${role}" class="cell ${state} ${isActive ? lagClass(seconds) : "copy"}" title=${label}
      aria-label=${label}><b>P${partition}<span>${marks[state]}</span></b><span>${figure}</span></li>`;
}

/** What is moving comes first, then the largest lag. @param {Placement[]} placements @param {number} limit */
function mostTelling(placements, limit) {
  if (placements.length <= limit) return placements;
  const kept = new Set([...placements].sort((a, b) =>
    Number(marks[b.state] !== "") - Number(marks[a.state] !== "") || (b.lag ?? -1) - (a.lag ?? -1)).slice(0, limit));
  return placements.filter((placement) => kept.has(placement));
}

/** @param {Context} context @param {string} row @param {Placement[]} placements @param {number} total */
function cells(context, row, placements, total) {
  const share = Math.floor(cellsOfPage / (context.members.data?.members.length || 1));
  const shown = mostTelling(placements, isOpen(row) ? cellsOfOpenRow : Math.min(cellsOfClosedRow, share));
  if (total === 0) return html`<span class="muted">No ${context.unit}s</span>`;
  const sources = groupBy(shown, (placement) => placement.name).sort(([a], [b]) => byName.compare(a, b));
  return html`
    <div class="sources">${sources.map(([source, some]) => html`
      <div key=${source}>
        <small>${sourceName(context, source)}</small>
        <ul class="cells">${some.map((placement) => cell(context, placement))}</ul>
      </div>`)}
    </div>
    ${shown.length < total && html`<small>
      ${number(total - shown.length)} more are not shown.${!isOpen(row) && " Open the row to see more."}</small>`}`;
}

/** @param {Member} member @param {Placement["state"]} without @param {Placement["role"]} [role] */
const assignment = ({ placements }, without, role = "active") =>
  placements.filter((placement) => placement.state !== without && placement.role === role);

/** @param {Context} context @param {Member} member */
function memberDetails(context, member) {
  /** @param {Placement[]} some */
  const list = (some) => some.length > 0 && partitionList(context, partitionsOf(some, (one) => one.name));
  return facts([
    ["Member id", name(member.id)],
    ["Client id", name(member.client_id)],
    ["Instance id", member.instance_id && name(member.instance_id)],
    ["Process id", member.process_id && name(member.process_id)],
    ["Host", member.client_host],
    ["Rack", member.rack && name(member.rack)],
    ["Epoch", member.epoch],
    ["Protocol", member.classic && "classic"],
    ["Subscription", member.topics.length > 0 && commas(member.topics.map(name))],
    ["Pattern", member.regex && name(member.regex)],
    ["Current", list(assignment(member, "gaining")) || "nothing"],
    ["Target", list(assignment(member, "losing")) || "nothing"],
    ["Standby", list(assignment(member, "gaining", "standby"))],
    ["Warm-up", list(assignment(member, "gaining", "warmup"))],
  ]);
}

/** @param {Context} context @param {Member} member */
function memberSummary(context, member) {
  const current = assignment(member, "gaining").length;
  const target = assignment(member, "losing").length;
  const blocks = context.report.blockers?.some((blocker) => blocker.member === member.id);
  return html`
    ${opener(member.id, memberLabel(context.memory, member.id))}
    <small class="below">${current !== target && `${number(current)} → `}${count(target, context.unit)}</small>
    ${blocks && html`<div class="below">${badge("busy", "awaited")}</div>`}
    ${stuckBadge(member.placements)}`;
}

/** @param {Context} context @param {MemberList} list */
function map(context, list) {
  const showsUnowned = list.unowned_count > 0 && !parameter("search") && pageRange(membersPerPage).offset === 0;
  const none = empty("The group has no members");
  /** @param {Member} member */
  const details = (member) => memberDetails(context, member);
  // The host pages by member id, which is often random. A single page can be ordered by the names that it shows.
  const members = sortOrder() || list.matched > membersPerPage ? list.members
    : [...list.members].sort((a, b) => byName.compare(a.instance_id ?? a.client_id, b.instance_id ?? b.client_id));
  return html`
    ${list.lag_unknown && notice("busy", html`<strong>Lag is missing.</strong> ${sentence(list.lag_unknown)}`)}
    ${paged(list, { limit: membersPerPage, noun: "members", none }, () =>
      table(members, { key: ({ id }) => id, details }, [
        { title: "Member", kind: "member", sort: "", cell: (member) => memberSummary(context, member) },
        { title: context.unit === "task" ? "Tasks" : "Partitions",
          cell: ({ id, placements }) => cells(context, id, placements, placements.length) },
        { title: "Lag", kind: "number tight", sort: "lag", cell: (member) =>
          (assignment(member, "gaining").length > 0 ? lagFigure(member) : "–") },
      ]))}
    ${showsUnowned && html`
      <div class="unowned-row">
        <div class="member">
          ${opener("", "No owner")}<small class="below">${count(list.unowned_count, context.unit)}</small>
          ${stuckBadge(list.unowned)}
        </div>
        <div>${cells(context, "", list.unowned, list.unowned_count)}</div>
      </div>`}`;
}

/** @param {Context} context */
export function memberMap(context) {
  const note = html`
    ${lagLegend()}
    <span class="legend">
      <span><i class="swatch gaining" />+ only in the target</span>
      <span><i class="swatch losing" />− to be given up</span>
    </span>`;
  return panel({ title: "Assignment", tools: searchBox("Search members"), note },
    loaded(context.members, (list) => map(context, list)));
}
