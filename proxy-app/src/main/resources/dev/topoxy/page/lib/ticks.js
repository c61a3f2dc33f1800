// What the user has confirmed on the way to more partitions. The steps take hours, so the tab keeps the ticks, separately for
// each topic and partition count. A tick is an item of `topoxy topic --confirm`, such as `billing:key_order`.

import {useLayoutEffect, useState} from './preact.js';
import {withStorage} from './storage.js';

/** These say what is true during one attempt to add the partitions. An attempt that was given up must not serve the next. */
const OF_ONE_ATTEMPT = /:(stop_producers|catch_up|prepare_merged_input|prepared|find_partitions|restart|start_producers)$/;

/** Time after which such a tick lapses, unless the page has seen the new partitions. */
const ATTEMPT_MS = 3_600_000;

/** Serves a browser that blocks the storage, until the page is reloaded. */
const memory = new Map();

/** Like `useState`, but the tab keeps the value. The key must not change. */
export function useKept(key, initial) {
  const [value, setValue] = useState(() => memory.get(key) ?? withStorage(() => JSON.parse(sessionStorage.getItem(key))) ?? initial);
  return [value, next => {
    memory.set(key, next);
    withStorage(() => sessionStorage.setItem(key, JSON.stringify(next)));
    setValue(next);
  }];
}

/**
 * Returns what an answer shows of the attempt. It is undefined if the brokers did not show the topic.
 *
 * @return `producers` is the status of the step that stops them
 */
function progressOf({partitions, change: {stage, steps}}) {
  return partitions === undefined ? undefined : {
    stage,
    isDue: steps.some(({name, isDue}) => name === 'add_partitions' && isDue),
    producers: steps.find(({name}) => name === 'stop_producers')?.status,
  };
}

/** Returns why a tick of one attempt no longer counts, if so. */
function whyLapsed({item, at}, last, now) {
  if (last.stage === 'after') {
    return now.stage === 'before' ? 'the topic has fewer partitions again' : undefined;
  }
  if (Date.now() - at > ATTEMPT_MS) {
    return 'more than an hour has passed';
  }
  if (now.stage === 'before' && last.producers === 'done' && now.producers === 'not_yet') {
    return 'records arrive again';
  }
  return now.stage === 'before' && item.endsWith(':prepared') && !now.isDue ? 'the partitions have not been added' : undefined;
}

/**
 * Keeps the ticks of one topic and count. `given` has each `item`, and the time `at` which it was ticked. `lapsed` has each
 * `item` that the page has taken back, and `why`.
 */
export function useTicks(key) {
  const [kept, keep] = useKept(key, {given: [], lapsed: []});
  const {given, lapsed} = kept;
  const has = item => given.some(tick => tick.item === item);

  function toggle(item) {
    keep({
      ...kept,
      given: has(item) ? given.filter(tick => tick.item !== item) : [...given, {item, at: Date.now()}],
      lapsed: lapsed.filter(tick => tick.item !== item),
    });
  }

  return {given, lapsed, has, toggle, kept, keep};
}

/**
 * Takes back the ticks that belong to an earlier attempt. Returns whether the answer rests on any, so that it does not count.
 *
 * @param answer the answer to these ticks, or undefined while there is none
 */
export function useLapse({kept, keep}, answer) {
  const progress = answer && progressOf(answer);
  const lapsing = progress === undefined ? [] : kept.given
    .filter(({item}) => OF_ONE_ATTEMPT.test(item))
    .map(tick => ({item: tick.item, why: whyLapsed(tick, kept.progress ?? progress, progress)}))
    .filter(({why}) => why !== undefined);
  useLayoutEffect(() => {
    if (lapsing.length > 0 || progress !== undefined && JSON.stringify(progress) !== JSON.stringify(kept.progress)) {
      const given = kept.given.filter(tick => !lapsing.some(({item}) => item === tick.item));
      keep({given, lapsed: [...kept.lapsed, ...lapsing], progress});
    }
  });
  return lapsing.length > 0;
}
