import {useEffect, useLayoutEffect, useRef, useState} from './preact.js';

/** Calls an action for a key anywhere on the page, except where people type, and in a dialog. */
export function useShortcut(key, action) {
  const current = useRef(action);
  current.current = action;
  useEffect(() => {
    function pressed(event) {
      const typing = /^(INPUT|SELECT|TEXTAREA)$/.test(event.target.tagName) && key !== 'Escape';
      const taken = typing || event.ctrlKey || event.metaKey || event.altKey || document.querySelector('dialog[open]') !== null;
      if (event.key.toLowerCase() === key.toLowerCase() && !taken) {
        current.current(event);
      }
    }
    addEventListener('keydown', pressed);
    return () => removeEventListener('keydown', pressed);
  }, [key]);
}

/**
 * Returns the state of a menu: `{ref, open, setOpen}`. A click outside of the element with the `ref` closes the menu. So does
 * Escape, which then closes nothing else.
 */
export function useMenu() {
  const ref = useRef();
  const [open, setOpen] = useState(false);
  useLayoutEffect(() => {
    const listening = new AbortController();
    if (open) {
      const options = {capture: true, signal: listening.signal};
      addEventListener('pointerdown', event => setOpen(ref.current.contains(event.target)), options);
      addEventListener('keydown', event => {
        if (event.key === 'Escape') {
          event.stopPropagation();
          setOpen(false);
        }
      }, options);
    }
    return () => listening.abort();
  }, [open]);
  return {ref, open, setOpen};
}
