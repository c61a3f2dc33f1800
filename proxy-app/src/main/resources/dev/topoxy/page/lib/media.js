import {useEffect, useState} from './preact.js';

/** The media query for which the style sheets have the layout of a phone. */
export const PHONE = '(max-width: 760px)';

export function useMedia(query) {
  const [matches, setMatches] = useState(() => matchMedia(query).matches);
  useEffect(() => {
    const media = matchMedia(query);
    const update = () => setMatches(media.matches);
    media.addEventListener('change', update);
    return () => media.removeEventListener('change', update);
  }, [query]);
  return matches;
}
