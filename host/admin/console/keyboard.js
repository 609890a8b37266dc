// Keyboard shortcuts, and the dialog that lists them. Each one presses or focuses something that Tab also reaches.
import { html } from "./libraries.js";
import { button } from "./parts/basics.js";
import { dialog } from "./parts/dialog.js";
import { redraw } from "./state.js";

let showsHelp = false;

/** @param {boolean} shown */
export function showHelp(shown) {
  showsHelp = shown;
  redraw();
}

/** @param {string} selector @returns {HTMLElement[]} */
const all = (selector) => [.../** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(selector))];

/** @param {number} step */
function focusRow(step) {
  const rows = all("main [data-row]");
  const at = rows.findIndex((row) => row === document.activeElement);
  rows[at < 0 ? 0 : at + step]?.focus();
}

/** @type {{keys: string[], does: string, act: (index: number) => void}[]} */
const shortcuts = [
  { keys: ["/"], does: "Search", act: () => all("input[type=search]")[0]?.focus() },
  { keys: ["j", "k"], does: "Next or previous row; Enter opens it", act: (i) => focusRow(i ? -1 : 1) },
  { keys: ["[", "]"], does: "Previous or next page", act: (i) => all(`a[rel=${i ? "next" : "prev"}]`)[0]?.click() },
  { keys: ["1", "2", "3", "4", "5"], does: "A group's tabs", act: (i) => all(".tabs a")[i]?.click() },
  { keys: ["g", "p", "h"], does: "Groups, plugins or hosts", act: (i) => all(".top nav a")[i]?.click() },
  { keys: ["?"], does: "This list", act: () => showHelp(true) },
];

/** @param {KeyboardEvent} event */
export function onKey(event) {
  const isAltGr = event.getModifierState("AltGraph");
  if (((event.ctrlKey || event.altKey) && !isAltGr) || event.metaKey || all("dialog[open]").length > 0) return;
  if (event.target instanceof Element && event.target.matches("input, select")) {
    if (event.target.matches("[type=search]") && (event.key === "Enter" || event.key === "ArrowDown")) {
      event.preventDefault();
      focusRow(1);
    }
    return;
  }
  const shortcut = shortcuts.find(({ keys }) => keys.includes(event.key));
  if (!shortcut) return;
  event.preventDefault();
  shortcut.act(shortcut.keys.indexOf(event.key));
}

export const keyboardHelp = () => showsHelp && dialog({ title: "Keyboard", onClose: () => showHelp(false) }, html`
  <dl class="facts">${shortcuts.map(({ keys, does }) => html`
    <div><dt>${keys.map((key) => html`<kbd>${key}</kbd>`)}</dt><dd>${does}</dd></div>`)}
  </dl>
  <div class="actions">${button("Close", () => showHelp(false))}</div>`);
