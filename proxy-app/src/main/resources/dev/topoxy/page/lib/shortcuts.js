import {useEffect, useRef} from './preact.js';

/** Calls an action for a key anywhere on the page, except where people type. */
export function useShortcut(key, action) {
  const current = useRef(action);
  current.current = action;
  useEffect(() => {
    function pressed(event) {
      const typing = /^(INPUT|SELECT|TEXTAREA)$/.test(event.target.tagName) && key !== 'Escape';
      if (event.key.toLowerCase() === key.toLowerCase() && !typing && !event.ctrlKey && !event.metaKey && !event.altKey) {
        current.current(event);
      }
    }
    addEventListener('keydown', pressed);
    return () => removeEventListener('keydown', pressed);
  }, [key]);
}
