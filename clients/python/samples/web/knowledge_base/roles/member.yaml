# A customer's employee: everything of the own tenant, and changes only to the own articles.
collections:
  articles:
    allow: [read, insert, update, delete]
    where: doc.tenant == @auth.tenant
    check: (OLD == null || OLD.author == @auth.user) && (NEW == null || NEW.author == @auth.user)
  people: {allow: [read], where: doc.tenant == @auth.tenant}
  invoices: {allow: [read], where: doc.tenant == @auth.tenant}
