// Preact and its template syntax. A value in a template becomes a text node or an attribute, never markup.
import htm from "./vendor/htm/htm.module.js";
import { h } from "./vendor/preact/preact.mjs";

export { Component, createRef, h, render } from "./vendor/preact/preact.mjs";

/** @typedef {import("./vendor/preact/preact.mjs").ComponentChildren} Content */

/** @type {(strings: TemplateStringsArray, ...values: unknown[]) => Content} */
export const html = htm.bind(h);
