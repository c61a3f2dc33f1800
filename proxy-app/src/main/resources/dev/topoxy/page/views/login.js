import {html, useState} from '../lib/preact.js';
import {setToken} from '../lib/api.js';

/** Asks for the token that protects the admin port. */
export function Login({refusal, onToken}) {
  const [text, setText] = useState('');
  return html`
    <main class="card login" id="main">
      <h1>Sign in to Topoxy</h1>
      <p>This page needs a token: the value of <code>admin.token</code>, one of <code>admin.tokens</code>, or
        what <code>java @topoxy token</code> prints in a container of the Helm chart.</p>
      <form onSubmit=${event => {
        event.preventDefault();
        setToken(text);
        onToken();
      }}>
        <label for="token">Token</label>
        <input id="token" type="password" autocomplete="current-password" required value=${text}
            onInput=${event => setText(event.target.value)} />
        ${refusal && html`<p role="alert">${refusal}</p>`}
        <button class="button">Sign in</button>
      </form>
    </main>`;
}
