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

/** @param {number | undefined} total @param {number} listed */
const more = (total, listed) => total != null && total > listed && ` and ${number(total - listed)} more`;

/** @param {Context} context */
export function blockersPanel(context) {
  const { report: { blockers = [], blocker_count: total = blockers.length }, memory, now } = context;
  if (blockers.length === 0) return null;
  for (const { member, client_id: client } of blockers) memory.addName(member, client);
  const all = "all blockers";
  const note = total > shownAtFirst &&
    opener(all, `Show ${total > blockers.length ? "the first" : "all"} ${number(blockers.length)}`);
  /** @param {number | undefined} deadline */
  const left = (deadline) => (deadline == null ? "–" : deadline - now < 1000 ? "a moment" : duration(deadline - now));
  const tools = html`<span class="badge busy">Waiting for ${count(total, "member")}</span>`;
  return panel({ title: "What holds the rebalance back", tools, note },
    table(isOpen(all) ? blockers : blockers.slice(0, shownAtFirst), { key: ({ member }) => member }, [
      { title: "Member", cell: ({ member }) => memberLink(context, member) },
      { title: "Has yet to", cell: ({ reason }) => reasons.get(reason) ?? reason },
      { title: "Holds", cell: ({ holds = {}, hold_count: held }) =>
        [partitionList(context, Object.entries(holds)), more(held, Object.values(holds).flat().length)] },
      { title: "Needed by", cell: ({ waiting = [], waiting_count: waiters }) =>
        [commas(waiting.map((id) => memberLink(context, id))), more(waiters, waiting.length)] },
      { title: "Rebalance timeout in", kind: "number", cell: (blocker) => left(blocker.deadline_ms) },
      { title: "Session ends in", kind: "number", cell: (blocker) => left(blocker.session_deadline_ms) },
    ]));
}
