// The members that keep a rebalance from ending, and what each holds back.
import { count, duration, number } from "../../format.js";
import { html } from "../../libraries.js";
import { commas, opener, panel } from "../../parts/basics.js";
import { table } from "../../parts/table.js";
import { isOpen } from "../../state.js";
import { memberLink, partitionList } from "./context.js";

/** @import {Context} from "./context.js" */

const shownAtFirst = 5;
const reasons = new Map([
  ["revoking", "Give up what it holds"],
  ["not-heard", "Fetch its new assignment"],
  ["not-joined", "Rejoin the group"],
  ["not-synced", "Send SyncGroup"],
  ["warming-up", "Catch up on a warm-up task"],
]);

/** @param {Context} context */
export function blockersPanel(context) {
  const { report: { blockers = [], blocker_count: total = blockers.length }, memory, now } = context;
  if (blockers.length === 0) return null;
  for (const { member, client_id: client } of blockers) memory.addName(member, client);
  const all = "all blockers";
  const note = total > shownAtFirst &&
    opener(all, `Show ${total > blockers.length ? "the first" : "all"} ${number(blockers.length)}`);
  const tools = html`<span class="badge busy">Waiting for ${count(total, "member")}</span>`;
  return panel({ title: "What holds the rebalance back", tools, note },
    table(isOpen(all) ? blockers : blockers.slice(0, shownAtFirst), { key: ({ member }) => member }, [
      { title: "Member", cell: ({ member }) => memberLink(context, member) },
      { title: "Has yet to", cell: ({ reason }) => reasons.get(reason) ?? reason },
      { title: "Holds", cell: ({ holds = {} }) => partitionList(context, Object.entries(holds)) },
      { title: "Needed by", cell: ({ waiting = [] }) => commas(waiting.map((id) => memberLink(context, id))) },
      { title: "Removed in", kind: "number", cell: ({ deadline_ms: deadline }) =>
        (deadline == null ? "–" : deadline - now < 1000 ? "a moment" : duration(deadline - now)) },
    ]));
}
