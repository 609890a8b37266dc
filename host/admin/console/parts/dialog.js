// A modal dialog. The browser keeps the focus inside it, closes it on Escape and then gives the focus back.
import { Component, createRef, h, html } from "../libraries.js";

/**
 * @typedef {object} Props
 * @property {string} title
 * @property {() => void} onClose
 * @property {(() => unknown) | false} [onEnter] False while the dialog cannot be confirmed.
 * @property {import("../libraries.js").Content} [children]
 */

/** @extends {Component<Props>} */
class Dialog extends Component {
  /** @type {{current: HTMLDialogElement | null}} */
  element = createRef();

  componentDidMount() {
    this.element.current?.showModal();
    // In a dialog without fields, Enter would otherwise press "Cancel".
    if ("onEnter" in this.props && document.activeElement?.matches("button")) this.element.current?.focus();
  }

  /** @param {KeyboardEvent & {target: Element}} event */
  onKey = (event) => {
    if (event.key !== "Enter" || event.repeat || event.target.matches("button") || !this.props.onEnter) return;
    // The key would otherwise press the button that gets the focus back.
    event.preventDefault();
    this.props.onEnter();
  };

  componentWillUnmount() {
    this.element.current?.close();
  }

  render() {
    const { title, onClose, children } = this.props;
    return html`
      <dialog ref=${this.element} aria-label=${title} tabindex="-1" onClose=${onClose} onKeyDown=${this.onKey}>
        <h2>${title}</h2>${children}
      </dialog>`;
  }
}

/** The dialog is open for as long as it is drawn. @param {Props} props @param {Props["children"]} content */
export const dialog = (props, content) => h(Dialog, props, content);
