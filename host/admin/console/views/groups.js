// The list of groups.
import { count, largest, number, sentence, sum, time } from "../format.js";
import { html } from "../libraries.js";
import { watch } from "../live.js";
import { badge, empty, heading, loaded, name, notice, panel, stateBadge, tiles } from "../parts/basics.js";
import { lagClass, lagLegend, lagTime } from "../parts/lag.js";
import { shadowText } from "../parts/shadow.js";
import { filter, listQuery, paged, searchBox, sortOrder, table } from "../parts/table.js";
import { link, parameter } from "../route.js";

/** @import {GroupList} from "../types.js" */

const limit = 50;

/** @param {GroupList["counts"]} counts @param {"type" | "state"} field @returns {[string, number][]} */
function countsBy(counts, field) {
  const values = [...new Set(counts.filter((row) => row.count > 0).map((row) => row[field]))].sort();
  return values.map((value) => [value, sum(counts.filter((row) => row[field] === value).map((row) => row.count))]);
}

/** @param {GroupList["counts"]} counts @param {"type" | "state"} field */
const countFilter = (counts, field) => filter(field, `Filter by ${field}`, [
  ["", `All ${field}s`],
  ...countsBy(counts, field).map(([value, total]) => /** @type {[string, string]} */ (
    [value, `${value} (${number(total)})`])),
]);

/** @param {GroupList} list */
function summary({ total, counts, assignors }) {
  /** @param {RegExp} state */
  const inState = (state) => sum(counts.filter((row) => state.test(row.state)).map((row) => row.count));
  return tiles([
    ["Groups", number(total)],
    ["Stable", number(inState(/^stable$/i))],
    ["Rebalancing", number(inState(/rebalance|assigning|reconciling/i))],
    ["Not ready", number(inState(/^not_?ready$/i))],
    ["Empty", number(inState(/^empty$/i))],
    ["Assignor fails", number(assignors.failing), assignors.incomplete && "or more"],
  ]);
}

/** @param {GroupList | null | undefined} list */
const assignorFilter = (list) => filter("assignor", "Filter by assignor", [
  ["", "All assignors"],
  ["failing", `failing (${number(list?.assignors.failing)})`],
  ["shadow", `with a shadow (${number(list?.assignors.shadow)})`],
]);

/** The assignor in use, its failure, and a shadow's result. @param {GroupList["groups"][0]} group */
function assignorCell({ assignor, client_assignor: onClient, shadow, type }) {
  const fallback = assignor?.name !== assignor?.wanted && assignor?.name;
  const used = assignor?.name ?? assignor?.wanted ?? onClient;
  return html`
    ${used ? name(used) : "–"}${!assignor && onClient && html` <span class="muted">on the client</span>`}
    ${assignor?.fault && html`<p class="muted" title=${assignor.fault}>
      ${badge("bad", fallback ? "fallback" : "failing")} ${fallback && html`${name(fallback)} assigns, because `}
      ${name(assignor.wanted)} fails</p>`}
    ${shadow && html`<p class="muted">
      ${badge(shadow.fault ? "bad" : "idle", "shadow")} ${name(shadow.name)} ${shadowText(shadow, type)}</p>`}`;
}

/** @param {GroupList["groups"][0]} group */
const sideCell = ({ side, opted_in: isOptedIn, move }) => html`
  ${side ?? "–"} ${move ? badge("busy", "moving") : isOptedIn === false && html`<p class="muted">not opted in</p>`}`;

/** @param {GroupList} list */
function groupTable({ groups }) {
  const most = largest(groups.map(({ lag }) => lag ?? 0)) || 1;
  return table(groups, { key: ({ key }) => key }, [
    { title: "Group", sort: "", cell: ({ id, key }) => html`
      <a data-row href=${link(`groups/${key}`)}>${name(id)}</a>` },
    { title: "Type", kind: "wide-only", cell: ({ type, protocol_type: protocol }) => html`
      ${type}${protocol && protocol !== type && html` <span class="muted">${name(protocol)}</span>`}` },
    { title: "State", cell: (group) => html`
      ${stateBadge(group.state)}${group.steered.map((word) => html` ${badge("bad", word)}`)}
      ${group.stuck_count > 0 && html` ${badge("bad", "stuck")}`}
      ${group.given_up_count > 0 && html` ${badge("bad", `${number(group.given_up_count)} given up`)}`}` },
    ...groups.some(({ side }) => side) ? [{ title: "Side", kind: "wide-only", cell: sideCell }] : [],
    { title: "Assignor", kind: "wide-only", cell: assignorCell },
    { title: "Members", kind: "number wide-only", cell: ({ members }) => number(members) },
    { title: "Oldest unread", kind: "number", sort: "age", cell: ({ lag_seconds: seconds }) => html`
      <span class="lag">${lagTime(seconds)}<i class="swatch ${lagClass(seconds)}" /></span>` },
    { title: "Lag", kind: "number", sort: "lag", cell: ({ lag }) => number(lag) },
    { title: "", kind: "tight wide-only", cell: ({ lag }) => html`
      <progress class="share" aria-hidden="true" max=${most} value=${lag ?? 0} />` },
  ]);
}

/** @param {GroupList} list */
function groupList(list) {
  const none = list.incomplete ? empty("No groups are known yet")
    : empty("There are no groups yet", "A group appears here when a client joins it or commits an offset.");
  return html`
    ${list.incomplete && notice("busy", html`<strong>This list is incomplete.</strong> ${sentence(list.incomplete)}`)}
    ${!list.incomplete && list.assignors.incomplete && notice("busy", html`
      <strong>Failing assignors may be missing.</strong> ${sentence(list.assignors.incomplete)}`)}
    ${sortOrder() !== "" && list.lag_surveyed_ms == null && list.total > 0 &&
      notice("busy", "The host is still measuring the lag of all groups, so this order is not final.")}
    ${paged(list, { limit, noun: "groups", none }, () => groupTable(list))}`;
}

export function groupsView() {
  /** @type {import("../live.js").Reading<GroupList>} */
  const reading = watch("groups",
    { ...listQuery(limit), type: parameter("type"), state: parameter("state"), assignor: parameter("assignor"),
      steered: parameter("steered") });
  const list = reading.data;
  const counts = list?.counts ?? [];
  const tools = [searchBox("Search groups"), countFilter(counts, "type"), countFilter(counts, "state"),
    assignorFilter(list)];
  const surveyed = sortOrder() !== "" && list?.lag_surveyed_ms;
  const note = list && list.total > 0 && html`
    ${lagLegend()}
    <span>Listed at ${time(list.listed_ms)}${surveyed && `, ordered by the lag at ${time(surveyed)}`}</span>`;
  return html`
    ${heading("Groups")}
    ${list && summary(list)}
    ${list && list.steered_count > 0 && notice("bad", html`
      <a href=${link("groups", { steered: "true" })}>${count(list.steered_count, "group")}</a>
      ${list.steered_count === 1 ? " is" : " are"} paused, draining or being reset.
      ${parameter("steered") && html` <a href=${link("groups")}>Show all groups</a>`}`)}
    ${panel({ title: "All groups", tools, note }, loaded(reading, groupList))}`;
}
