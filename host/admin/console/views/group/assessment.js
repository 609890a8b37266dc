// Whether the group keeps up, and the figures of its members that show why not.
import { number, sentence } from "../../format.js";
import { html } from "../../libraries.js";
import { name, panel } from "../../parts/basics.js";
import { lagTime } from "../../parts/lag.js";
import { table } from "../../parts/table.js";

/** @import {Context} from "./context.js" */

/** @param {number | null} value */
const rate = (value) => number(value == null ? null : Number(value.toPrecision(3)));

/** @param {Context} context */
export function assessmentPanel({ group: { assessment } }) {
  if (!assessment) return null;
  const { verdict, evidence, members, members_needed: needed, autoscaling } = assessment;
  const tools = html`<strong>${sentence(evidence ? `${verdict}: ${evidence}` : verdict)}</strong>`;
  const note = [
    autoscaling && sentence(`it needs ${needed} ${needed === 1 ? "member" : "members"}: ${autoscaling}`),
    members.length > 0 && "Rates are in offsets a second. Only a member that is behind shows its speed.",
  ].filter(Boolean).join(" ");
  return panel({ title: "Does it keep up?", tools, note }, members.length > 0 &&
    table(members, { key: ({ id }) => id }, [
      { title: "Member", cell: (member) => name(member.name) },
      { title: "Partitions", kind: "number", cell: ({ partitions }) => number(partitions) },
      { title: "Rate in", kind: "number", cell: (member) => rate(member.rate_in) },
      { title: "Rate done", kind: "number", cell: (member) => rate(member.rate_done) },
      { title: "Speed", kind: "number", cell: ({ speed }) => rate(speed) },
      { title: "Wait", kind: "number",
        cell: (member) => `${member.is_wait_estimated && member.wait_s ? "~" : ""}${lagTime(member.wait_s)}` },
    ]));
}
