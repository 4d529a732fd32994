/** Downloads a URL as a file. */
export function download(href: string, name = ""): void {
  Object.assign(document.createElement("a"), { href, download: name }).click();
}

export function downloadJson(text: string, name: string): void {
  const href = URL.createObjectURL(new Blob([text], { type: "application/json" }));
  download(href, name);
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}
