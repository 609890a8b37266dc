// Hash routes, such as #/groups/KEY/offsets?search=orders&sort=lag&page=2.
import { queryText } from "./api.js";
import { redraw } from "./state.js";

/** @import {Query} from "./api.js" */

export function route() {
  const [, path, query] = /^#?\/?([^?]*)\??(.*)$/s.exec(location.hash) ?? ["", "", ""];
  const [section, key = "", tab = ""] = path.split("/");
  return {
    path,
    section: section || "groups",
    // A key is already encoded, but a typed one must not end the API's path segment.
    key: key.replace(/[\\#]/g, encodeURIComponent),
    tab,
    query: Object.fromEntries(new URLSearchParams(query)),
  };
}

/** @param {string} name */
export const parameter = (name) => route().query[name] ?? "";

/** @param {string} path @param {Query} [query] */
export const link = (path, query = {}) => `#/${path}${queryText(query)}`;

/** The current view with other parameters, on its first page unless one is named. @param {Query} changes */
export const linkWith = (changes) => link(route().path, { ...route().query, page: null, ...changes });

/** Changes parameters without adding to the browser's history. @param {Query} changes */
export function replaceParameters(changes) {
  history.replaceState(null, "", linkWith(changes));
  redraw();
}

/** The rows of the current page, as the API's parameters. @param {number} limit */
export function pageRange(limit) {
  const page = /^[1-9]\d{0,6}$/.test(parameter("page")) ? Number(parameter("page")) : 1;
  return { offset: (page - 1) * limit, limit };
}
