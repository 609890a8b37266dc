// A group's configs, and changes of them.
import { html } from "../../libraries.js";
import { watch } from "../../live.js";
import { button, loaded, name, notice, panel } from "../../parts/basics.js";
import { searchBox, table } from "../../parts/table.js";
import { parameter } from "../../route.js";
import { ask } from "./orders.js";

/** @import {Config} from "../../types.js" */
/** @import {Context} from "./context.js" */

/** @param {Config} config @returns {import("./orders.js").Action} */
const change = (config) => ({
  title: "Save", route: "set-config", done: "The config was changed.", about: html`<code>${config.name}</code>`,
  fields: [{ id: "value", label: "Value" },
    ...config.set_on_group ? [{ id: "delete", label: "Return to the default", isFlag: true }] : []],
  query: ({ value, ...rest }) => ({ ...rest, ...(!rest.delete && { value }), name: config.name }),
  mayBeEmpty: "value", forecast: () => "the change is valid.",
});

/** @param {Context} context @param {Config[]} configs */
function configTable(context, configs) {
  const rows = configs.filter((config) => config.name.includes(parameter("search")))
    .sort((a, b) => Number(b.set_on_group) - Number(a.set_on_group));
  return table(rows, { key: (config) => config.name }, [
    { title: "Config", cell: (config) => name(config.name) },
    { title: "Value", cell: ({ value }) => (value == null ? "–" : name(value)) },
    { title: "Source", cell: ({ set_on_group: own }) => (own ? html`<strong>group</strong>` : "default") },
    { title: "", kind: "tight", cell: (config) => context.acceptsChanges &&
      button("Edit", () => ask(context, change(config), { value: config.value ?? "" }),
        { label: `Edit ${config.name}` }) },
  ]);
}

/** @param {Context} context */
export function configsTab(context) {
  /** @type {import("../../live.js").Reading<{configs: Config[], warning?: string}>} */
  const reading = watch(`${context.path}/configs`);
  const note = context.acceptsChanges === false && "This host accepts no changes, because admin.token_file is not set.";
  return panel({ title: "Configs", tools: searchBox("Search configs"), note },
    loaded(reading, ({ configs, warning }) => html`
      ${warning && notice("busy", warning)}${configTable(context, configs)}`));
}
