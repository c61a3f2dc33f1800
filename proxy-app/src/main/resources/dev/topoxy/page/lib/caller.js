// Who uses the page, and what their roles allow. The proxy enforces this; the page only hides what would fail.

import {createContext, useContext} from './preact.js';

/** Provides the response of `/api/v1/caller`. */
export const CallerContext = createContext();

/** Returns the caller, or undefined until it is loaded. */
export function useCaller() {
  return useContext(CallerContext);
}

/** Returns whether the caller has a role for an application. */
export function useMay(role, application) {
  return useCaller()?.[role].some(pattern => matches(pattern, application)) ?? false;
}

/** A `*` in the pattern stands for any text. */
function matches(pattern, name) {
  const [first, ...parts] = pattern.split('*');
  const last = parts.pop();
  if (last === undefined) {
    return name === first;
  }
  let at = first.length;
  for (const part of parts) {
    const found = name.indexOf(part, at);
    if (found < 0) {
      return false;
    }
    at = found + part.length;
  }
  return name.startsWith(first) && name.endsWith(last) && at <= name.length - last.length;
}
