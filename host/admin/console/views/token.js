// Asks for the admin token after a 401.
import { hasToken, setToken } from "../api.js";
import { html } from "../libraries.js";
import { heading, notice } from "../parts/basics.js";

/** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
function submit(event) {
  event.preventDefault();
  setToken(event.currentTarget.querySelector("input")?.value.trim() ?? "");
}

// The field has no name, so the browser cannot put the token into a URL. A header can hold only what `pattern` allows.
export const tokenView = () => html`
  <form class="panel token stack" onSubmit=${submit}>
    ${heading("Sign in")}
    <p>This host requires the token in the file that <code>admin.token_file</code> names.
      Without that setting, it requires the one in <code>admin-read.token</code> in its data directory, which permits
      only reading. The console keeps it until you close this tab.</p>
    ${hasToken() && notice("bad", "The host did not accept the token.")}
    <label>Admin token
      <input type="password" required pattern="[ -~]+" title="A token has only ASCII characters." autocomplete="off" />
    </label>
    <button class="button primary">Sign in</button>
  </form>`;
