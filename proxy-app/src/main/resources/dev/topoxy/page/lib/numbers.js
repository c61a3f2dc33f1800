// What a drawing shows beside names: live numbers, or changes between two versions.

import {amount, duration, percent, rate, tilde} from './format.js';

const OLD_MS = 10_000;
const TASK_STATES = {restoring: 'restoring', stuck: 'restore stuck', stopped: 'stopped'};

function isGrowing({lag = 0, lagPerMinute = 0}) {
  return lagPerMinute > Math.max(60, lag / 50);
}

/** Formats a lag. It is a lower bound if some instances of the application use another proxy. */
function behind(owner, {partial}) {
  return `${tilde(owner, 'lag')}${amount(owner.lag)}${partial ? '+' : ''} behind`;
}

/** Returns the tasks of each subtopology, ordered by partition. */
function tasksBySubtopology(app) {
  const tasks = new Map();
  for (const member of app.members) {
    member.active.forEach(task => tasks.set(task, {task, state: 'running', member: member.member}));
  }
  app.taskStates.forEach(state => tasks.set(state.task, {...tasks.get(state.task), ...state}));
  const slow = new Set(app.problems.filter(({kind}) => kind === 'falling_behind').map(problem => problem.task));
  const grouped = new Map();
  for (const task of tasks.values()) {
    const [subtopology, partition] = task.task.split('_');
    const tone = slow.has(task.task) ? 'critical' : task.state === 'running' ? '' : task.state;
    const text = tone === 'critical' ? 'falling behind' : TASK_STATES[task.state] ?? 'running';
    const done = task.progress === undefined ? '' : ', ' + percent(task.progress);
    grouped.set(subtopology, [...grouped.get(subtopology) ?? [], {...task, partition: Number(partition), tone, text: text + done}]);
  }
  grouped.forEach(list => list.sort((a, b) => a.partition - b.partition));
  return grouped;
}

const MISSING = {note: 'missing', tone: 'missing'};

/** Returns the applications that read and write each topic, and whether the brokers lack it. */
export function topicUsers(lineage) {
  const users = new Map();
  const of = topic => users.get(topic) ?? users.set(topic, {readers: [], writers: []}).get(topic);
  for (const {group, reads, writes = []} of lineage?.applications ?? []) {
    reads.forEach(topic => of(topic).readers.push(group));
    writes.forEach(topic => of(topic).writers.push(group));
  }
  for (const topic of lineage?.missingTopics ?? []) {
    of(topic).missing = true;
  }
  return users;
}

/**
 * Numbers of a running application for its drawing. What clients do not report is absent.
 *
 * @param users result of {@link topicUsers}
 */
export class LiveNumbers {
  constructor(app, users) {
    this.app = app;
    this.users = users;
    this.measured = app.noMetrics === undefined;
    this.topics = new Map(app.topics.map(topic => [topic.topic, topic]));
    this.nodes = new Map(app.nodes.map(node => [node.node, node]));
    this.subtopologies = tasksBySubtopology(app);
  }

  /** Returns the tone of a topic: of its problem, or a warning if it grows in an application that falls behind. */
  topicTone(name) {
    const problem = this.app.problems.find(({topic, severity}) => topic === name && severity !== 'info');
    if (problem !== undefined) {
      return problem.severity;
    }
    const fallsBehind = this.app.problems.some(({kind}) => kind === 'falling_behind');
    return fallsBehind && isGrowing(this.topics.get(name) ?? {}) ? 'warning' : '';
  }

  tasks(frame) {
    return this.subtopologies.get(frame.id) ?? [];
  }

  shape(shape) {
    return shape.kind === 'topic' ? this.#topic(shape) : shape.kind === 'store' ? this.#store(shape) : {};
  }

  #topic({name, role, observed}) {
    const topic = this.topics.get(name) ?? {};
    if (topic.missing) {
      return {...MISSING, tone: this.topicTone(name) || MISSING.tone};
    }
    if (observed) {
      return {tone: this.topicTone(name), note: 'observed'};
    }
    if (role === 'output') {
      const readers = this.users.get(name)?.readers.length ?? 0;
      return {tone: this.topicTone(name), note: readers === 0 ? 'no reader known' : 'read by ' + readers};
    }
    if (topic.lag === undefined) {
      const note = topic.unknownPartitions !== undefined ? 'lag unknown' : this.measured ? 'not reported' : undefined;
      return {tone: this.topicTone(name) || (note && 'unknown'), note};
    }
    return {
      tone: this.topicTone(name),
      note: behind(topic, this.app),
      growing: isGrowing(topic),
      bars: topic.partitions?.map(partition => partition.lag),
    };
  }

  #store({frame}) {
    const restoring = this.tasks({id: frame}).filter(task => task.state === 'restoring' || task.state === 'stuck');
    if (restoring.length > 0 && frame !== undefined) {
      const known = restoring.filter(task => task.progress !== undefined);
      const progress = known.reduce((sum, task) => sum + task.progress, 0) / Math.max(1, known.length);
      return {tone: 'restoring', note: known.length === 0 ? 'restoring' : 'restoring ' + percent(progress), progress};
    }
    return {};
  }

  step({id}, block, drawing) {
    const latency = this.nodes.get(id)?.latencyMs;
    if (latency === undefined) {
      return {};
    }
    const reads = drawing.edges.filter(edge => edge.to === block.id && edge.topic !== undefined && (edge.toStep ?? id) === id);
    const critical = block.steps[0].id === id && reads.some(edge => this.topicTone(edge.topic) === 'critical');
    // There is only room for one unit.
    const text = duration(latency).split(' ')[0];
    return {note: text, tone: critical ? 'critical' : latency >= OLD_MS ? 'warning' : ''};
  }

  /** Returns the flow along some edges at one side of a topic. Its rate belongs to all edges at that side together. */
  flow(edges, drawing) {
    const [{topic, from}] = edges;
    if (topic === undefined) {
      return undefined;
    }
    const numbers = this.topics.get(topic);
    const reads = from.startsWith('t:');
    if (drawing.edges.filter(edge => edge.topic === topic && edge.from.startsWith('t:') === reads).length > edges.length) {
      return undefined;
    }
    const perSecond = reads ? numbers?.inPerSecond : numbers?.outPerSecond;
    if (perSecond === undefined) {
      return this.measured ? {note: 'not reported', unknown: true, reads} : undefined;
    }
    const note = tilde(numbers, reads ? 'inPerSecond' : 'outPerSecond') + rate(perSecond);
    return {perSecond, note, reads, tone: reads && this.topicTone(topic) === 'critical' ? 'critical' : ''};
  }
}

/** Notes for a drawing of two versions. */
export class ChangeNotes {
  /**
   * Creates the notes.
   *
   * @param consequences consequences of the API
   * @param incomplete whether there may be more losses than the consequences name
   */
  constructor(app, drawing, consequences, incomplete) {
    this.globalFrames = new Set(drawing.frames.filter(({kind}) => kind === 'global').map(({id}) => id));
    this.topics = new Map(app.topics.map(topic => [topic.topic, topic]));
    this.storeLosses = new Set(consequences.flatMap(({storesLosingState}) => storesLosingState));
    this.returningStores = new Set(consequences.flatMap(({returningStores = []}) => returningStores));
    this.topicLosses = new Set(consequences.filter(({severity}) => severity === 'critical').flatMap(({topics}) => topics));
    this.incomplete = incomplete;
  }

  tasks() {
    return [];
  }

  shape(shape) {
    return shape.kind === 'store' ? this.store(shape) : shape.kind === 'topic' ? this.topic(shape) : {};
  }

  store({name, change, frame}) {
    const loses = this.storeLosses.has(name);
    if (this.globalFrames.has(frame)) {
      // Its contents are those of its input topic, unless they are mixed with those of an earlier one.
      return loses && change !== 'removed' ? {note: 'data at risk', tone: 'loss'}
        : {note: change === 'added' ? 'new' : change === 'removed' ? 'no longer used' : 'kept'};
    }
    if (this.returningStores.has(name)) {
      return loses ? {note: 'may have a gap', tone: 'loss'} : {note: 'old contents'};
    }
    if (!loses) {
      const kept = this.incomplete ? undefined : 'kept';
      return {note: change === 'added' ? 'new' : change === 'removed' ? 'no longer used' : kept};
    }
    return {note: change === 'added' ? 'starts empty' : change === 'removed' ? 'left behind' : 'data at risk', tone: 'loss'};
  }

  topic({name, role, change}) {
    const loses = this.topicLosses.has(name);
    const lag = this.topics.get(name)?.lag;
    const removed = role === 'internal' && lag > 0 ? amount(lag) + ' records skipped' : 'no longer used';
    const added = role === 'internal' ? 'starts empty' : 'new ' + role;
    const kept = loses ? 'data at risk' : this.incomplete ? undefined : 'unchanged';
    return {note: change === 'added' ? added : change === 'removed' ? removed : kept, tone: loses ? 'loss' : undefined};
  }

  step() {
    return {};
  }

  flow() {
    return undefined;
  }
}

/** Notes for the lineage: the state of each application, and who uses a topic. */
export class LineageNotes {
  constructor(list, users) {
    this.applications = new Map((list?.applications ?? []).map(app => [app.application, app]));
    this.users = users;
  }

  tasks() {
    return [];
  }

  shape({kind, name}) {
    if (kind === 'application') {
      const app = this.applications.get(name);
      if (app === undefined) {
        // The list contains only the most urgent applications.
        return {};
      }
      const note = app.stopped ? 'not running' : app.lag === undefined ? 'lag unknown' : behind(app, app);
      return {note, status: app.status, tone: {critical: 'critical', warning: 'warning'}[app.status] ?? ''};
    }
    const {readers = [], missing} = this.users.get(name) ?? {};
    return missing ? MISSING : {note: readers.length === 0 ? 'no reader known' : 'read by ' + readers.length};
  }

  step() {
    return {};
  }

  flow() {
    return undefined;
  }
}
