collections:
  customers:
    model: relational
    options:
      description: Kundenübersicht
    primary_key: [id]
    schema:
      required: [id, email]
      properties:
        id: {type: integer}
        email: {type: string, pattern: '^\S+@\S+$'}
        country: {enum: ['NO', SE], default: SE}
        credit: {maximum: 1234567890.0123456789012}
    indexes:
      by_email: {fields: [LOWER(email)], unique: true}
  knows:
    model: graph
  orders:
    model: document
    checks:
      positive: NEW.total > 0
    generated:
      created: now
    foreign_keys:
      of_customer: {fields: [customer], references: customers, on_delete: cascade}
    indexes:
      expiry: {type: ttl, fields: [created], expire_after_s: 86400}
      search: {type: fulltext, fields: [note], analyzer: text_en}
      size: {fields: [length(cm)], expressions: false}
graphs:
  social:
    edge_definitions:
      - {collection: knows, from: [customers], to: [customers]}
    integrity: true
