// A group's configs, and changes of them.
import { html } from "../../libraries.js";
import { watch } from "../../live.js";
import { button, loaded, name, notice, panel } from "../../parts/basics.js";
import { searchBox, table } from "../../parts/table.js";
import { parameter } from "../../route.js";
import { ask } from "./orders.js";

/** @import {Config} from "../../types.js" */
/** @import {Context} from "./context.js" */

/** @param {Context} context @returns {import("../../live.js").Reading<{configs: Config[], warning?: string}>} */
const watchConfigs = ({ path }) => watch(`${path}/configs`);

/** @param {Config} config @returns {import("./orders.js").Action} */
const change = (config) => ({
  title: "Save", route: "set-config", done: "The config was changed.", about: html`<code>${config.name}</code>`,
  fields: [{ id: "value", label: "Value" },
    ...config.set_on_group
      ? [{ id: "delete", label: `Return to the ${config.table ? "file's value" : "default"}`, isFlag: true }] : []],
  query: ({ value, ...rest }) => ({ ...rest, ...(!rest.delete && { value }), name: config.name }),
  mayBeEmpty: "value",
  forecast: ({ warning }) => (warning ? "the host accepts it, but warns." : "the change is valid."),
  part(context) {
    const { data, askedAt } = watchConfigs(context);
    return { readAt: askedAt, now: JSON.stringify(data?.configs.find((one) => one.name === config.name)) };
  },
});

/** A button that deletes a config, if it is set on the group. @param {Context} context @param {string} key */
export function returnButton(context, key) {
  const { data } = watchConfigs(context);
  const config = data?.configs.find((one) => one.name === key && one.set_on_group);
  if (!config || !context.acceptsChanges) return null;
  const title = `Return to the ${config.table ? "file's value" : "default"}`;
  const about = html`This deletes the group's config <code>${key}</code>.`;
  return button(`${title}…`, () => ask(context, { ...change(config), title, about, fields: [] }, { delete: "true" }));
}

/** Whether the value is not the one that all groups have. @param {Config} config */
const isSpecific = (config) => config.set_on_group || config.source === "file";

/** @param {Config} config */
function source(config) {
  if (!isSpecific(config)) return config.source;
  const overrides = config.source === "file" ? " " : ", overrides ";
  return html`<strong>${config.source}</strong>${config.table && html`${overrides}${name(config.table)}`}`;
}

/** @param {Context} context @param {Config[]} configs */
function configTable(context, configs) {
  const rows = configs.filter((config) => config.name.includes(parameter("search")))
    .sort((a, b) => Number(isSpecific(b)) - Number(isSpecific(a)));
  return table(rows, { key: (config) => config.name }, [
    { title: "Config", cell: (config) => name(config.name) },
    { title: "Value", cell: ({ value }) => (value == null ? "–" : name(value)) },
    { title: "Source", cell: source },
    { title: "", kind: "tight", cell: (config) => context.acceptsChanges &&
      button("Edit", () => ask(context, change(config), { value: config.value ?? "" }),
        { label: `Edit ${config.name}` }) },
  ]);
}

/** @param {Context} context */
export function configsTab(context) {
  const reading = watchConfigs(context);
  const note = context.acceptsChanges === false && "This host accepts no changes, because admin.token_file is not set.";
  return panel({ title: "Configs", tools: searchBox("Search configs"), note },
    loaded(reading, ({ configs, warning }) => html`
      ${warning && notice("busy", warning)}${configTable(context, configs)}`));
}
