// A modal dialog. The browser keeps the focus inside it, closes it on Escape and then gives the focus back.
import { Component, createRef, h, html } from "../libraries.js";

/** @typedef {{title: string, onClose: () => void, children?: import("../libraries.js").Content}} Props */

/** @extends {Component<Props>} */
class Dialog extends Component {
  /** @type {{current: HTMLDialogElement | null}} */
  element = createRef();

  componentDidMount() {
    this.element.current?.showModal();
  }

  componentWillUnmount() {
    this.element.current?.close();
  }

  render() {
    const { title, onClose, children } = this.props;
    return html`
      <dialog ref=${this.element} aria-label=${title} onClose=${onClose}><h2>${title}</h2>${children}</dialog>`;
  }
}

/** The dialog is open for as long as it is drawn. @param {Props} props @param {Props["children"]} content */
export const dialog = (props, content) => h(Dialog, props, content);
