// elasticlunr drops words such as "at", "once" and "your", and knows nothing of the order of words. So these results
// come before its own: the places that define the term, and the sections that have the words as a phrase.
// search.rs supplies `window.search.terms`.
(() => {
  const { doc_urls: urls, terms, index } = window.search;
  const searchWords = elasticlunr.Index.prototype.search;

  // With a space at either end, so that a phrase matches only whole words. "At-most-once" is the same as "at most
  // once".
  const plain = (text) => ` ${text.toLowerCase().replace(/[^\p{L}\p{N}]+/gu, " ").trim()} `;
  // "Linearizable" is a form of "linearizability".
  const stemmed = (text) => text.replace(/\S+/g, (word) => elasticlunr.stemmer(word));
  const escaped = (text) => Object.assign(document.createElement("p"), { textContent: text }).innerHTML;

  const sections = Object.entries(index.documentStore.docs).map(([ref, doc]) => ({ ref, doc, title: plain(doc.title),
    body: plain(doc.body) })
  );
  // A heading that has another right below it has no text of its own, so its excerpt comes from the next section.
  for (let place = sections.length - 2; place >= 0; place--) {
    sections[place].doc.body ||= sections[place + 1].doc.body;
  }
  // A result has the address that mdBook finds under its `ref`. A name may say in brackets which meaning it has.
  const definitions = terms.map(({ name, meaning, place, url }) => ({
    ref: urls.push(url) - 1,
    doc: { breadcrumbs: escaped(`${place} » Definition: ${name}`), body: name + meaning },
    names: [name, ...name.split(/[(),]/).filter((part) => !/^\s*(of|in) /.test(part))].map(plain),
    // An entry may list terms that have none of their own: "Four promises: read your writes, monotonic reads, …".
    listed: meaning.split(/[:,.] (?:and )?|Also /).map(plain),
  }));

  function definitionsOf(phrase) {
    const exact = definitions.filter(({ names }) => names.includes(phrase));
    const isAlike = (name) => stemmed(name) === stemmed(phrase);
    const named = exact.length > 0 ? exact : definitions.filter(({ names }) => names.some(isAlike));
    return named.length > 0 || !isPhrase(phrase) ? named : definitions.filter(({ listed }) => listed.includes(phrase));
  }

  const isPhrase = (text) => text.trim().includes(" ");

  function sectionsWith(phrase) {
    // A phrase in a heading outweighs any number in the text.
    const weight = ({ title, body }) => (title.includes(phrase) ? body.length + 1 : body.split(phrase).length - 1);
    const weighed = sections.map((section) => ({ ...section, weight: weight(section) }));
    return weighed.filter((section) => section.weight > 0).sort((one, other) => other.weight - one.weight);
  }

  // mdBook would mark each word on the page by itself, and "at" even within other words. It splits only at plain
  // spaces.
  function markAsPhrase(number) {
    for (const link of [...document.querySelectorAll("#mdbook-searchresults a")].slice(0, number))
      link.search = link.search.replaceAll("%20", "%C2%A0");
  }

  function withoutRepeats(results) {
    const seen = new Set();
    return results.filter(({ ref }) => !seen.has(urls[ref]) && seen.add(urls[ref]));
  }

  elasticlunr.Index.prototype.search = function(query, options) {
    const phrase = plain(query);
    const exact = phrase.trim() ? [...definitionsOf(phrase), ...(isPhrase(phrase) ? sectionsWith(phrase) : [])] : [];
    const first = withoutRepeats(exact);
    // By then mdBook has listed the results.
    queueMicrotask(() => markAsPhrase(first.length));
    return withoutRepeats([...first, ...searchWords.call(this, query, options)]);
  };
})();
