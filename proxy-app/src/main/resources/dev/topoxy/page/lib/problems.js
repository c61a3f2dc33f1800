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

/** Returns the evidence and the next step of a problem as one text. */
export function brief({evidence, nextStep}) {
  return [evidence, nextStep].filter(Boolean).join(' ');
}
