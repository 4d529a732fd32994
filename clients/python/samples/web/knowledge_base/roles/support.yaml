# Our own staff: every tenant, but no e-mail addresses. A collection that is not named, like invoices, appears absent.
collections:
  articles: {allow: [read]}
  people: {allow: [read], hide: [email]}
