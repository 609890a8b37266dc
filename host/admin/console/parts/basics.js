// The pieces that every view is built from.
import { number, sentence, time } from "../format.js";
import { html } from "../libraries.js";
import { isOpen, toggle } from "../state.js";

/** @import {Content} from "../libraries.js" */
/** @typedef {"good" | "busy" | "bad" | "idle"} Tone Each has a shape as well as a colour. */

/** A name that a user chose. Its direction does not affect the text around it. @param {string} text */
export const name = (text) => (text === "" ? html`<i class="muted">empty</i>`
  : html`<bdi class=${text.length > 24 ? "name long" : "name"}>${text}</bdi>`);

/** @param {Content[]} items */
export const commas = (items) => items.map((item, i) => html`${i > 0 && ", "}${item}`);

const mostListed = 8;

/** @template T @param {T[]} items @param {(item: T) => Content} show */
export const some = (items, show) => html`${commas(items.slice(0, mostListed).map(show))}${items.length > mostListed &&
  ` and ${number(items.length - mostListed)} more`}`;

/** @param {Tone} tone @param {Content} text */
export const badge = (tone, text) => html`<span class="badge ${tone}">${text}</span>`;

/** @param {string} state Of a group. */
export function stateBadge(state) {
  const known = state.toLowerCase();
  const words = html`<span>${state.split(/(?=[A-Z][a-z])/).map((word) => html`${word}<wbr />`)}</span>`;
  return badge(known === "stable" ? "good" : known === "empty" || known === "dead" ? "idle" : "busy", words);
}

/** @param {Tone} tone @param {Content} content */
export const notice = (tone, content) =>
  html`<div class="notice ${tone}" role=${tone === "bad" ? "alert" : "status"}><div>${content}</div></div>`;

/** @param {string} title @param {Content} [advice] */
export const empty = (title, advice) => html`<div class="empty"><strong>${title}</strong><p>${advice}</p></div>`;

/** @param {Content} title @param {Content} [beside] */
export const heading = (title, beside) => html`<div class="heading"><h1 tabindex="-1">${title}</h1>${beside}</div>`;

/** @param {{title: string, tools?: Content, note?: Content}} options @param {Content} content */
export const panel = ({ title, tools, note }, content) => html`
  <section class="panel" key=${title} aria-label=${title}>
    <header><h2>${title}</h2><div class="tools">${tools}</div></header>
    <div>${content}</div>
    ${note && html`<footer>${note}</footer>`}
  </section>`;

/** @param {[label: string, value: Content, note?: Content][]} figures */
export const tiles = (figures) => html`
  <dl class="tiles">${figures.map(([label, value, note]) => html`
    <div key=${label}><dt>${label}</dt><dd>${value}${note && html` <small>${note}</small>`}</dd></div>`)}
  </dl>`;

/** Leaves out the facts that have no value. @param {[label: string, value: Content][]} pairs */
export const facts = (pairs) => html`
  <dl class="facts">${pairs.filter(([, value]) => value != null && value !== "" && value !== false)
    .map(([label, value]) => html`<div key=${label}><dt>${label}</dt><dd>${value}</dd></div>`)}
  </dl>`;

/** A button that opens and closes the row `id`. @param {string} id @param {Content} label */
export const opener = (id, label) => html`
  <button class="opener" data-row aria-expanded=${isOpen(id)} onClick=${() => toggle(id)}>
    <span>${label}</span>
  </button>`;

/**
 * Unlike a disabled button, an unavailable one keeps the keyboard's focus.
 * @param {Content} text
 * @param {() => unknown} action
 * @param {{primary?: boolean, unavailable?: boolean, label?: string}} [options]
 */
export const button = (text, action, { primary, unavailable, label } = {}) => html`
  <button type="button" class="button ${primary ? "primary" : ""}" aria-disabled=${Boolean(unavailable)}
    aria-label=${label} onClick=${() => unavailable || action()}>${text}</button>`;

/**
 * Shows a reading's data, or that it is loading, has failed or is out of date.
 * @template T
 * @param {import("../live.js").Reading<T>} reading
 * @param {(data: T) => Content} show
 */
export function loaded({ data, error, at, behind }, show) {
  if (data == null) {
    return error ? html`<div class="empty" role="alert"><strong>This could not be loaded</strong>
      <p>${sentence(error.message)}</p></div>` : html`<div class="empty loading" aria-busy="true">Loading…</div>`;
  }
  // The page reports once, at its top, that the host does not respond.
  const stale = error && error.status !== 0 && notice("bad", `${sentence(error.message)} This is from ${time(at)}.`);
  return html`<div key="data" class="reading" aria-busy=${behind}>${stale}${show(data)}</div>`;
}
