// Preact and its template syntax. A value in a template becomes a text node or an attribute, never markup.
import htm from "./vendor/htm/htm.module.js";
import { h } from "./vendor/preact/preact.module.js";

export { Component, createRef, h, render } from "./vendor/preact/preact.module.js";

/** @typedef {import("./vendor/preact/preact.module.js").ComponentChildren} Content */

/** @type {(strings: TemplateStringsArray, ...values: unknown[]) => Content} */
export const html = htm.bind(h);
