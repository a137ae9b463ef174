// Points the link at the site: the nearest folder above this address that has mdBook's table of contents.

async function findSite(folder) {
  const answer = await fetch(new URL("toc.html", folder), { method: "HEAD" }).catch(() => null);
  if (answer?.ok) return folder;
  const above = new URL("..", folder);
  return above.href === folder.href ? null : findSite(above);
}

findSite(new URL(".", location.href)).then((site) => {
  if (site) document.getElementById("home").href = new URL("index.html", site);
});
