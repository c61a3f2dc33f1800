// The script of problems.html. It shows the manual's entries about problems, which the proxy serves itself.

import {html, render} from '../lib/preact.js';
import {Sentence} from '../components/text.js';

/** Returns the introduction and the entries of the section. Links become text, because the other pages are not served. */
function parse(markdown) {
  const section = markdown.split(/^## /m).find(each => each.startsWith('Kinds of problems'));
  const [introduction, ...entries] = section.replace(/\[([^\]]+)\]\([^)]+\)/g, '$1').split(/^### /m).map(part => {
    const [title, ...lines] = part.trim().split(/\s*\n\s*/);
    return {title, text: lines.join(' ')};
  });
  return {introduction, entries};
}

function Manual({introduction, entries}) {
  return html`
    <main class="page manual">
      <h1>${introduction.title}</h1>
      <p><${Sentence} text=${introduction.text} /></p>
      ${entries.map(({title, text}) => html`
        <section key=${title} id=${title} class="card ${location.hash === '#' + title ? 'selected' : ''}">
          <h2>${title}</h2>
          <p><${Sentence} text=${text} /></p>
        </section>`)}
    </main>`;
}

const response = await fetch('problems.md').catch(() => undefined);
render(response?.ok ? html`<${Manual} ...${parse(await response.text())} />`
  : html`<main class="page manual"><h1>The manual did not load</h1><p>Reload the page.</p></main>`, document.body);
document.querySelector('.selected')?.scrollIntoView({block: 'center'});
