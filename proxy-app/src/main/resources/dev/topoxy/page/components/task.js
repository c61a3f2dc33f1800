import {html} from '../lib/preact.js';
import {href} from '../lib/router.js';

/** A task as a link to its place in the drawing. */
export function Task({cluster, application, task, tone = '', text, progress}) {
  return html`
    <a class="task ${tone}" href=${href({cluster, application, params: {node: 'task:' + task}})}
        title="Task ${task}, ${text}"
        style=${{'--progress': (progress ?? 0) * 100 + '%'}}>${task}<span class="visually-hidden">, ${text}</span></a>`;
}
