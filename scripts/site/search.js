// The site's search. hooks.py puts lunr, and MkDocs' index as `sections`, in front of this file.
let index;

// Most readers are users, so the internals rank lower. A whole page about a word ranks above a section.
function weight(location) {
  if (location.includes('/internals/')) return 0.5;
  return location.includes('#') ? 1 : 1.5;
}

function buildIndex() {
  return lunr(function () {
    this.field('title', { boost: 3 });
    this.field('text');
    sections.forEach((section, id) => {
      this.add({ ...section, id }, { boost: weight(section.location) });
    });
  });
}

// The best section of each matching page, best first.
function search(text) {
  index ??= buildIndex();

  // lunr's own query syntax would reject an option such as `--jobs`.
  const words = lunr.tokenizer(text).map(lunr.trimmer);
  const pages = new Map();
  for (const hit of index.query((query) => query.term(words))) {
    const section = sections[hit.ref];
    const page = section.location.split('#')[0];
    if (!pages.has(page)) pages.set(page, section);
  }
  return [...pages.values()];
}

function element(tag, ...children) {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}

function article(section) {
  const link = element('a', section.title);
  link.href = `${base_url}/${section.location}`;
  return element('article', element('h3', link), element('p', section.text.slice(0, 200)));
}

function showResults(text) {
  const results = document.getElementById('mkdocs-search-results');
  results.replaceChildren(...search(text).map(article));
  if (!results.hasChildNodes()) results.append('No results found');
}

const input = document.getElementById('mkdocs-search-query');
input?.addEventListener('input', () => showResults(input.value));
