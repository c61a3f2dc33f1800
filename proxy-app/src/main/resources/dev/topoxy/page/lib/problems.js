/** Returns the id of the node of a drawing that a problem is about. */
export function nodeOf({topic, task}) {
  return topic !== undefined ? 't:' + topic : task !== undefined ? 'task:' + task : undefined;
}

/** Returns the tab and the parameters that show what a problem is about. Plain consumers have no topology. */
export function placeOf(problem, {kind}) {
  const node = nodeOf(problem);
  if (problem.kind.startsWith('deployment') || problem.kind === 'state_lost') {
    return {tab: 'versions'};
  }
  if (node !== undefined && kind === 'streams') {
    return {tab: 'topology', params: {node}};
  }
  return problem.member !== undefined || problem.kind === 'uneven_tasks'
    ? {tab: 'members', params: {member: problem.member}}
    : {tab: 'timeline'};
}

const VERBS = 'add|allow|ask for|call|change|check|compare|correct|create|deploy|enlarge|find|fix|follow|give|keep|let|look|lower'
  + '|produce|raise|read|restart|roll|run|set|speed|stop|subscribe|upgrade|use';

/** An imperative at the start of a sentence or after a condition, or a pointer to a log or thread dump. */
const INSTRUCTION = new RegExp(`^((if|unless|to) .*, )?(${VERBS}) |\\blog (has|says|may say)\\b|thread dump`, 'i');

/**
 * Shortens the text of a problem or risk to its evidence and its next step.
 *
 * The evidence is the first sentence. The step is the first instruction with the sentence that qualifies it: the next
 * one, or the previous one at the end of the text. A text without a recognizable instruction stays whole.
 *
 * Example: "9 records wait. The oldest has waited 2 min. Enlarge the disk. A new disk loses records." loses its
 * second sentence.
 */
export function evidenceAndStep(text) {
  const [evidence, ...rest] = text.split(/(?<=\.) /);
  const instruction = rest.findIndex(sentence => INSTRUCTION.test(sentence));
  const from = Math.max(0, Math.min(instruction, rest.length - 2));
  return [evidence, (instruction < 0 ? rest : rest.slice(from, from + 2)).join(' ')];
}

/** Returns the evidence and the next step as one text. */
export function brief(text) {
  return evidenceAndStep(text).join(' ').trim();
}
