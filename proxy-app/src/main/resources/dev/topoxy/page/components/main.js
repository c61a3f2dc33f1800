import {html, useLayoutEffect, useRef} from '../lib/preact.js';

let hadFocus = false;

/** The main element of a view. Keeps the focus when it replaces another one, for example that of a view that was loading. */
export function Main({children, ...attributes}) {
  const element = useRef();
  useLayoutEffect(() => {
    if (hadFocus) {
      element.current.focus({preventScroll: true});
    }
    return () => {
      hadFocus = element.current.contains(document.activeElement);
    };
  }, []);
  return html`<main id="main" tabindex="-1" ref=${element} ...${attributes}>${children}</main>`;
}
