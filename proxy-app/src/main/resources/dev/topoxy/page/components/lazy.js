import {html, useEffect, useState} from '../lib/preact.js';
import {Main} from './main.js';
import {Loading} from './messages.js';

/** Returns a view whose module is loaded when it is opened for the first time, so that the first view appears sooner. */
export function lazy(load) {
  let View;
  return function LazyView(props) {
    const [state, setState] = useState();
    useEffect(() => {
      if (View === undefined) {
        load().then(loaded => {
          View = loaded;
          setState('loaded');
        }, () => setState('failed'));
      }
    }, []);
    return View !== undefined ? html`<${View} ...${props} />` : html`
      <${Main} class="page">
        ${state === 'failed' ? html`
          <div class="card message" role="alert">
            <h2>The page is incomplete</h2>
            <p>The proxy did not respond while this view was loaded.</p>
            <button class="button" type="button" onClick=${() => location.reload()}>Reload the page</button>
          </div>` : html`<${Loading} what="view" />`}
      </${Main}>`;
  };
}
