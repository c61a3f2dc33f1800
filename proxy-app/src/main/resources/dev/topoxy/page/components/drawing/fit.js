// Texts that fit into shapes. SVG neither wraps nor shortens text.

import {readable} from '../../lib/names.js';

const MAX_CACHED = 5000;
const context = document.createElement('canvas').getContext('2d');
const widths = new Map();

export function textWidth(text, font = '12.5px') {
  const key = font + text;
  if (!widths.has(key)) {
    if (widths.size > MAX_CACHED) {
      widths.clear();
    }
    context.font = font + ' ' + getComputedStyle(document.body).fontFamily;
    widths.set(key, context.measureText(text).width);
  }
  return widths.get(key);
}

/** Shortens a text to a width. */
export function shorten(text, width, font) {
  const safe = readable(text);
  if (textWidth(safe, font) <= width) {
    return safe;
  }
  let length = Math.max(1, Math.floor(safe.length * width / textWidth(safe, font)) - 1);
  while (length > 1 && textWidth(safe.slice(0, length) + '…', font) > width) {
    length--;
  }
  return readable(safe, length + 1);
}

/** Breaks a name into at most two lines, after the separator that is closest to its middle. */
export function wrap(text, width, font) {
  const safe = readable(text);
  if (textWidth(safe, font) <= width) {
    return [safe];
  }
  const breaks = [...safe.matchAll(/[-._ ]/g)].map(match => match.index + 1).filter(at => textWidth(safe.slice(0, at), font) <= width);
  const offCenter = position => Math.abs(position - safe.length / 2);
  const at = breaks.sort((one, other) => offCenter(one) - offCenter(other))[0] ?? 0;
  return at === 0 ? [shorten(safe, width, font)] : [safe.slice(0, at), shorten(safe.slice(at), width, font)];
}
