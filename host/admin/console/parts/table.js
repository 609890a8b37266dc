// Tables, and the search, filters, sorting and paging that they keep in the URL.
import { number } from "../format.js";
import { Component, createRef, h, html } from "../libraries.js";
import { linkWith, pageRange, parameter, replaceParameters, route } from "../route.js";
import { isOpen } from "../state.js";
import { empty } from "./basics.js";

/** @import {Content} from "../libraries.js" */

/**
 * @template Row
 * @typedef {object} Column
 * @property {string} title
 * @property {(row: Row) => Content} cell
 * @property {string} [kind] Class names: "number" aligns right, and "tight" takes no spare width.
 * @property {"" | "lag" | "age"} [sort] The `sort` parameter that orders by this column.
 */

/** @param {Column<any>} column */
function columnHeader({ title, kind, sort }) {
  if (sort == null) return html`<th scope="col" class=${kind}>${title}</th>`;
  const order = sortOrder() !== sort ? "none" : sort ? "descending" : "ascending";
  return html`<th scope="col" class=${kind} aria-sort=${order}><a href=${linkWith({ sort })}>${title}</a></th>`;
}

/**
 * @template Row
 * @param {Row[]} rows
 * @param {{key: (row: Row) => string, details?: (row: Row) => Content}} options Details show below an open row.
 * @param {Column<Row>[]} columns
 */
export const table = (rows, { key, details }, columns) => html`
  <div class="scroller"><table>
    <thead><tr>${columns.map(columnHeader)}</tr></thead>
    ${rows.map((row) => html`
      <tbody key=${key(row)}>
        <tr>${columns.map(({ cell, kind }) => html`<td class=${kind}>${cell(row)}</td>`)}</tr>
        ${details && isOpen(key(row)) && html`
          <tr class="details"><td colspan=${columns.length}>${details(row)}</td></tr>`}
      </tbody>`)}
  </table></div>`;

/** Only the list of groups can be sorted by age. */
export function sortOrder() {
  const sort = parameter("sort");
  return sort === "lag" || (sort === "age" && !route().key) ? sort : "";
}

/** The API's parameters for the list that the URL describes. @param {number} limit */
export const listQuery = (limit) => ({ search: parameter("search"), sort: sortOrder(), ...pageRange(limit) });

/**
 * Shows the current page of a list with links to the others, or says why it has no rows.
 * @param {import("../types.js").Page} list
 * @param {{limit: number, noun: string, none: Content}} options `none` shows if the whole list is empty.
 * @param {() => Content} rows
 */
export function paged({ total, matched }, { limit, noun, none }, rows) {
  const { offset } = pageRange(limit);
  const page = offset / limit + 1;
  const last = Math.ceil(matched / limit);
  if (total === 0) return none;
  if (matched === 0) {
    const unfiltered = linkWith({ search: "", type: "", state: "", assignor: "", steered: "" });
    return empty(`No ${noun} match`, html`<a href=${unfiltered}>Show all</a>`);
  }
  if (page > last) return empty(`There is no page ${number(page)}`, html`<a href=${linkWith({})}>Go to the first</a>`);

  /** @param {string} text @param {number} to @param {string} [rel] */
  const step = (text, to, rel) => html`
    <a class="button" rel=${rel} href=${linkWith({ page: Math.min(to, last) > 1 ? Math.min(to, last) : null })}
      aria-disabled=${to === page || to < 1 || to > last}>${text}</a>`;
  return html`
    ${rows()}
    ${(last > 1 || matched < total) && html`
      <nav class="pager" aria-label="Pages">
        <span>${number(offset + 1)}–${number(Math.min(offset + limit, matched))} of ${number(matched)} ${noun}</span>
        ${last > 1 && [step("First", 1), step("Previous", page - 1, "prev"), step("Next", page + 1, "next"),
          step("Last", last)]}
      </nav>`}`;
}

/**
 * Like paged(), for a list that the API returns whole.
 * @template Row
 * @param {Row[]} all
 * @param {{limit: number, noun: string, none: Content}} options
 * @param {(rows: Row[]) => Content} show
 */
export function pagedHere(all, options, show) {
  const { offset, limit } = pageRange(options.limit);
  return paged({ total: all.length, matched: all.length }, options, () => show(all.slice(offset, offset + limit)));
}

/** @typedef {{label: string, value: string}} SearchProps */

/** @extends {Component<SearchProps>} */
class SearchBox extends Component {
  /** @type {{current: HTMLInputElement | null}} */
  input = createRef();
  timer = 0;

  // The box follows the URL, except while what was typed has yet to reach it.
  componentDidUpdate() {
    const input = this.input.current;
    if (input && !this.timer && input.value !== this.props.value) input.value = this.props.value;
  }

  componentDidMount() {
    this.componentDidUpdate();
  }

  typed = () => {
    const { path } = route();
    clearTimeout(this.timer);
    this.timer = setTimeout(() => {
      this.timer = 0;
      if (this.input.current && route().path === path) replaceParameters({ search: this.input.current.value });
    }, 150);
  };

  render() {
    const { label } = this.props;
    return html`<input type="search" ref=${this.input} aria-label=${label} placeholder=${label} maxlength="500"
      aria-keyshortcuts="/" spellcheck=${false} autocomplete="off" onInput=${this.typed} />`;
  }
}

/** @param {string} label */
export const searchBox = (label) => h(SearchBox, { label, value: parameter("search") });

/** @param {string} name The parameter. @param {string} label @param {[value: string, text: string][]} choices */
export function filter(name, label, choices) {
  const chosen = parameter(name);
  const all = choices.some(([value]) => value === chosen) ? choices : [...choices, [chosen, `${chosen} (0)`]];
  /** @param {{currentTarget: HTMLSelectElement}} event */
  const choose = ({ currentTarget }) => replaceParameters({ [name]: currentTarget.value });
  return html`
    <select aria-label=${label} value=${chosen} onChange=${choose}>
      ${all.map(([value, text]) => html`<option key=${value} value=${value}>${text}</option>`)}
    </select>`;
}
