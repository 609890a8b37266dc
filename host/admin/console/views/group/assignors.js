// What each assignor would do with the group, side by side.
import { duration, largest, number, sentence, time } from "../../format.js";
import { html } from "../../libraries.js";
import { watch } from "../../live.js";
import { badge, button, empty, loaded, name, notice, opener, panel } from "../../parts/basics.js";
import { peakText } from "../../parts/busiest.js";
import { table } from "../../parts/table.js";
import { isOpen } from "../../state.js";
import { askToApply, changeProgress } from "./apply.js";
import { returnButton } from "./configs.js";
import { assignorType } from "./context.js";
import { dryRun, isRunning } from "./dry_runs.js";
import { moveTable } from "./moves.js";
import { isAway } from "./side.js";
import { topicTable } from "./topic_balance.js";

/** @import {Assignor, Rebalance} from "../../types.js" */
/** @import {Context} from "./context.js" */

/** @typedef {{counts: number[], lags: number[] | null}} Loads What each member has. */

const mostBars = 24;

/**
 * @param {Rebalance} result
 * @param {"before" | "after"} when
 * @param {number | undefined} lagReadMs Lag of another reading cannot be compared, and is left out.
 * @returns {Loads}
 */
function loads({ members, lag_read_ms: readMs }, when, lagReadMs) {
  const lags = members.flatMap((member) => member[when === "before" ? "lag_before" : "lag_after"] ?? []);
  const isComparable = lags.length === members.length && readMs === lagReadMs;
  return { counts: members.map((member) => member[when]), lags: isComparable ? lags : null };
}

/** @param {Rebalance | undefined} result */
const moves = (result) => html`
  ${number(result?.move_count)}
  ${result?.first_step && html`<p class="muted">${number(result.first_step.move_count)} at first,
    ${" "}${number(result.first_step.held_back)} after warm-ups</p>`}
  ${result?.warning && html`<p title=${result.warning}>
    ${badge("bad", result.outlook.some((next) => next.fault) ? "fails later"
      : result.warning.includes("co-partitioned") ? "splits pairs"
      : result.topics?.piled ? "piles up" : "warning")}</p>`}`;

/** @param {Assignor} one */
const fullName = (one) => (one.name.includes("/") ? one.name : `${one.plugin}/${one.name}`);

/**
 * Whether a group's status speaks of this assignor. It has a build for all but the built-in ones.
 * @param {Assignor} one @param {string | null} [called] @param {string | null} [build]
 */
const isMeant = (one, called, build) => (build ? build.startsWith(`${fullName(one)}@`)
  : one.built_in && [called, `${one.plugin}/${called}`].includes(fullName(one)));

/** @param {Rebalance | undefined} result @param {"before" | "after"} when */
const busiest = (result, when) => (!result ? "–" : html`
  <p>rate ${peakText(result.busiest, "rate", when)}</p>
  <p>lag ${peakText(result.busiest, "lag", when)}</p>`);

/** @param {Rebalance["standbys"] | undefined} counts */
const standbys = (counts) => html`${number(counts?.after)}
  ${Boolean(counts?.missing) && html`<p>${badge("bad", `${number(counts?.missing)} missing`)}</p>`}`;

/**
 * The range of `values`, and a bar for each, largest first. A large group is sampled evenly.
 * @param {number[] | null} values
 * @param {number} scale The value of a full bar.
 */
function spread(values, scale) {
  if (!values?.length) return "–";
  const sorted = [...values].sort((a, b) => b - a);
  const [most, least] = [sorted[0], sorted[sorted.length - 1]];
  const bars = Math.min(sorted.length, mostBars);
  const pitch = Math.min(16, 120 / bars);
  return html`
    <span class="spread">
      <svg width=${bars * pitch} height="24" aria-hidden="true">${Array.from({ length: bars }, (_, i) => {
        const value = sorted[Math.round(i * (sorted.length - 1) / Math.max(bars - 1, 1))];
        const height = Math.max(1, 24 * value / (scale || 1));
        return html`<rect x=${i * pitch} y=${24 - height} width=${pitch * 0.8} height=${height} />`;
      })}</svg>
      ${least === most ? `${number(most)} each` : `${number(least)} to ${number(most)}`}
    </span>`;
}

/**
 * A new group of the same name can reach the same epoch unseen, but it has other members.
 * @param {Context} context @param {import("./dry_runs.js").Run | undefined} run
 */
function isCurrent({ report, members }, run) {
  const member = members.data?.members[0];
  return run?.result && run.epoch === report.epoch &&
    (!member || run.result.members.some(({ id }) => id === member.id));
}

/** @param {Context} context @param {Assignor[]} assignors */
function comparison(context, assignors) {
  const { group, memory, unit } = context;
  const { lagReadMs } = memory;
  const runs = assignors.map((one) => memory.dryRuns.get(one.name));
  const newest = runs.filter((run) => isCurrent(context, run)).sort((a, b) => (b?.at ?? 0) - (a?.at ?? 0))[0];
  const rows = [
    { id: "", assignor: null, run: undefined, load: newest?.result && loads(newest.result, "before", lagReadMs) },
    ...assignors.map((assignor, i) => ({
      id: assignor.name, assignor, run: runs[i],
      load: runs[i]?.result && loads(runs[i].result, "after", lagReadMs) })),
  ].filter(({ assignor, load }) => assignor || load);
  const mostCount = largest(rows.map(({ load }) => largest(load?.counts ?? [])));
  const mostLag = largest(rows.map(({ load }) => largest(load?.lags ?? [])));
  const isBusy = memory.change?.step === "sent";

  /** @param {typeof rows[0]} row */
  const label = ({ id, assignor, run }) => (!assignor
    ? html`<span class="below">Current target</span><small class="below">at ${time(newest?.at ?? 0)}</small>`
    : html`
      ${opener(id, name(id))}
      ${" "}${isMeant(assignor, group.assignor?.name, group.assignor?.build) && badge("good", "in use")}
      ${" "}${assignor.default && badge("idle", "host's default")}
      ${" "}${group.assignor?.fault && isMeant(assignor, group.assignor.wanted, group.assignor.wanted_build) &&
        badge("bad", "failing")}
      ${" "}${[id, fullName(assignor)].includes(group.shadow?.name ?? "") && badge("idle", "shadow")}
      ${" "}${run?.result && !isCurrent(context, run) && badge("busy", "outdated")}
      <small class="below">${assignor.plugin !== id && name(assignor.plugin)} version ${assignor.version}</small>
      ${!assignor.selectable && html`<small class="below">not in group.${assignor.type}.assignors</small>`}
      ${run?.error && !isOpen(id) && html`<p class="below">${badge("bad", "failed")} ${sentence(run.error)}</p>`}`);
  /** @param {typeof rows[0]} row */
  const details = ({ assignor, run }) => (run?.result
    ? html`${run.result.warning && notice("bad", sentence(run.result.warning))}
      ${topicTable(context, run.result)}${moveTable(context, run.result)}`
    : run?.error ? notice("bad", sentence(run.error))
    : html`<p class="muted">${assignor?.selectable ? "Make a dry run to see the moves."
      : "To try this assignor, add it to the host's list of assignors and reload."}</p>`);

  return html`<div class="comparison">${table(rows, { key: ({ id }) => id, details }, [
    { title: "Assignor", cell: label },
    { title: "Moves", kind: "number", cell: ({ run }) => (isRunning(run) ? "running…" : moves(run?.result)) },
    { title: `${unit === "task" ? "Tasks" : "Partitions"} per member`,
      cell: ({ load }) => spread(load?.counts ?? null, mostCount) },
    { title: "Lag per member", cell: ({ load }) => spread(load?.lags ?? null, mostLag) },
    { title: "Busiest member", kind: "number",
      cell: ({ assignor, run }) => (assignor ? busiest(run?.result, "after") : busiest(newest?.result, "before")) },
    { title: "Unassigned", kind: "number", cell: ({ run }) => (run?.result?.unassigned
      ? badge("bad", `${number(run.result.unassigned)} unassigned`) : number(run?.result?.unassigned)) },
    ...(unit === "task" ? [{ title: "Standbys", kind: "number", cell: (/** @type {typeof rows[0]} */ row) =>
      (row.assignor ? standbys(row.run?.result?.standbys) : number(newest?.result?.standbys?.before)) }] : []),
    { title: "Time", kind: "number", cell: ({ run }) => (run?.result ? duration(run.result.elapsed_us / 1000) : "–") },
    { title: "", kind: "tight", cell: ({ id, assignor, run }) => assignor?.selectable && html`<div class="actions">
      ${button("Dry run", () => dryRun(context, [id]), { label: `Dry run ${id}`, unavailable: isRunning(run) })}
      ${button("Apply…", () => askToApply(context, id),
        { label: `Apply ${id}`, unavailable: !context.acceptsChanges || isBusy })}
    </div>` },
  ])}</div>`;
}

/** @param {Context} context */
export function assignorsTab(context) {
  const { group, members, memory } = context;
  const title = "Assignors side by side";
  const type = assignorType(group);
  if (isAway(group)) {
    return panel({ title }, empty("The group is upstream or moving", "Muster assigns only for its own groups."));
  }
  if (type === "classic") {
    return panel({ title }, empty("A classic group is assigned by its leader",
      "Muster's assignors can run only for members that are consumers."));
  }
  if (members.data?.total === 0) {
    return panel({ title }, empty("The group has no members", "An assignor needs members to assign to."));
  }
  /** @type {import("../../live.js").Reading<Assignor[]>} */
  const reading = watch("assignors");
  const assignors = (reading.data ?? []).filter((one) => one.type === type);
  const names = assignors.filter((one) => one.selectable).map((one) => one.name);
  const unavailable = names.length === 0 || names.some((one) => isRunning(memory.dryRuns.get(one)));
  const tools = [returnButton(context, `${type}.assignor.name`),
    button("Dry run all", () => dryRun(context, names), { primary: true, unavailable })];
  const assumption = names.map((one) => memory.dryRuns.get(one)?.result?.busiest_assumes).find(Boolean);
  const note = "A dry run changes nothing. Each bar is a member. A result is outdated once the group's epoch changes." +
    (assumption ? ` Lag and rate assume that ${assumption}; open an assignor for each topic's balance.` : "") +
    (memory.lagReadMs ? ` All lag was read at ${time(memory.lagReadMs)}; “Dry run all” reads it again.` : "");
  const obstacle = names.map((one) => memory.dryRuns.get(one)?.result?.obstacle).find(Boolean);
  return html`
    <div class="host-notice">${changeProgress(context)}</div>
    ${group.type === "classic" && (obstacle
      ? notice("bad", `This group would keep its client-side assignor: ${obstacle}`)
      : notice("idle", "The clients of this classic group assign. If you apply an assignor, Muster assigns for them."))}
    ${context.acceptsChanges === false && notice("idle", html`
      This host accepts no changes. To apply an assignor here, set <code>admin.token_file</code>.`)}
    ${panel({ title, tools, note }, loaded(reading, () => (assignors.length > 0 ? comparison(context, assignors)
      : empty(`This host has no assignor for ${type} groups`))))}`;
}
