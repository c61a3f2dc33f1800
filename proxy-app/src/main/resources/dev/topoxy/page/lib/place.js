import {useLayoutEffect} from './preact.js';

/**
 * Keeps the focus, and the place of the focused element on the screen, while a component in a panel is rendered again. If the
 * element is removed, the focus moves to a checkbox with the same value, or else to the closest element with `tabindex="-1"`.
 */
export function useSteadyFocus(root) {
  const focused = document.activeElement;
  const panel = root.current?.contains(focused) ? root.current.closest('.details') : undefined;
  const top = panel && focused.getBoundingClientRect().top;
  const section = panel && focused.closest('[tabindex="-1"]');
  useLayoutEffect(() => {
    if (panel === undefined) {
      return;
    }
    const same = focused.isConnected ? focused
      : [...root.current.querySelectorAll('input')].find(input => input.value === focused.value && input.checkVisibility());
    if (document.activeElement === document.body) {
      (same ?? (section.isConnected ? section : root.current)).focus({preventScroll: true});
    }
    // If the user has scrolled away from the element, it does not mark their place.
    const visible = panel.getBoundingClientRect();
    if (same !== undefined && top >= visible.top && top < visible.bottom) {
      panel.scrollTop += same.getBoundingClientRect().top - top;
    }
  });
}

/** Scrolls an element to the top of its panel, unless its first lines are in view. */
export function reveal(element, linesPx) {
  const panel = element.closest('.details');
  const {top, height} = element.getBoundingClientRect();
  const visible = panel.getBoundingClientRect();
  if (top + Math.min(height, linesPx) > visible.bottom) {
    panel.scrollTop += top - visible.top;
  }
}
