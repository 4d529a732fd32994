suite: text-search
about: A search box with typos, prefixes, phrases, filters, facets, highlights and an optional vector.
defaults:
  requires: {features: [text_search]}
  documents:
    products:
      buds: {title: Wireless headphones, body: Small and light, brand: Acme, year: 2021, tags: [audio, travel], embedding: [1, 0]}
      cans: {title: Studio headphones, body: A long cable and no wireless mode, brand: Bolt, year: 2018, tags: [audio], embedding: [0.8, 0.6]}
      mouse: {title: Wireless mouse, body: Light but not small, brand: Acme, year: 2023, tags: [office], embedding: [0.6, 0.8]}
      house: {title: Doll house, body: Comes with a couch, brand: Cove, year: 2020, tags: [], embedding: [0, 1]}
cases:
- name: the-text-is-read-as-a-user-means-it
  about: Each rule of the syntax, and the option that turns it off.
  steps:
  - call: search
    args: {collection: products, query: "wireles headph", fields: {title: 1}, operator: and}
    value: {$$subset: {total: 1, hits: [{$$subset: {document: {$$subset: {_key: buds}}, score: {$$gt: 0}}}]}}
  - {call: search, args: {collection: products, query: "stduio ", fields: {title: 1}}, value: {$$subset: {total: 1}}}
  - {call: search, args: {collection: products, query: "stduio ", fields: {title: 1}, typos: false}, value: {$$subset: {total: 0, hits: []}}}
  - {call: search, args: {collection: products, query: hea, fields: {title: 1}}, value: {$$subset: {total: 2}}}
  - {call: search, args: {collection: products, query: hea, fields: {title: 1}, prefix: false}, value: {$$subset: {total: 0}}}
  - call: search
    args: {collection: products, query: '"small and light"', fields: {body: 1}}
    value: {$$subset: {hits: [{$$subset: {document: {$$subset: {_key: buds}}}}]}}
  - call: search
    args: {collection: products, query: headphones -studio, fields: {title: 1}}
    value: {$$subset: {hits: [{$$subset: {document: {$$subset: {_key: buds}}}}]}}
  - call: search
    args: {collection: products, query: sofa, fields: {body: 1}, synonyms: [[sofa, couch]]}
    value: {$$subset: {hits: [{$$subset: {document: {$$subset: {_key: house}}}}]}}
  - call: search
    args: {collection: products, query: buy doll, fields: {title: 1}, operator: and, stop_words: [buy]}
    value: {$$subset: {total: 1}}
  - {call: search, args: {collection: products, query: '") RETURN @x /* -', fields: {title: 1}}, value: {$$subset: {total: 0}}}

- name: exact-matches-and-heavy-fields-rank-first
  about: A mouse is one typo from a house. Pages follow the ranking, and the total counts all matches.
  steps:
  - call: search
    args: {collection: products, query: "house ", fields: {title: 1}}
    value: {$$subset: {hits: [{$$subset: {document: {$$subset: {_key: house}}}}, {$$subset: {document: {$$subset: {_key: mouse}}}}]}}
  - call: search
    args: {collection: products, query: wireless, fields: {title: 1, body: 20}, limit: 1}
    value: {$$subset: {total: 3, hits: [{$$subset: {document: {$$subset: {_key: cans}}}}]}}
  - call: search
    args: {collection: products, query: wireless, fields: {title: 20, body: 1}, limit: 2, offset: 2}
    value: {$$subset: {total: 3, hits: [{$$subset: {document: {$$subset: {_key: cans}}}}]}}
  - call: search
    args: {collection: products, query: wireless, fields: {title: 1, body: 1}, offset: 3}
    value: {$$subset: {total: 3, hits: []}}

- name: facets-count-all-matches-that-pass-the-filter
  about: An array counts once for each element. A blank text matches every document.
  steps:
  - call: search
    args: {collection: products, query: wireless, fields: {title: 1, body: 1}, facets: [brand, tags], limit: 1}
    value:
      $$subset:
        total: 3
        facets:
          brand: [{value: Acme, count: 2}, {value: Bolt, count: 1}]
          tags: {$$any_order: [{value: audio, count: 2}, {value: office, count: 1}, {value: travel, count: 1}]}
  - call: search
    args: {collection: products, query: wireless, fields: {title: 1, body: 1}, filter: {year: {$gte: 2022}}, facets: [year]}
    value: {$$subset: {total: 1, facets: {year: [{value: 2023, count: 1}]}}}
  - call: search
    args: {collection: products, query: "", fields: {title: 1}, filter: {tags: audio}, facets: [tags], facet_limit: 1}
    value: {$$subset: {total: 2, hits: {$$len: 2}, facets: {tags: [{value: audio, count: 2}]}, facets_omitted: {tags: 1}}}

- name: highlights-escape-the-markup-of-a-document
  about: The only tags are the server's own marks. The document itself is unchanged, and has its key and revision.
  documents:
    pages:
      odd: {title: <img src=x onerror=alert(1)> fish & <mark>chips</mark>, body: Nothing here}
  steps:
  - call: search
    args: {collection: pages, query: fish, fields: {title: 1, body: 1}, highlight: true}
    value:
      $$subset:
        hits:
        - score: {$$gt: 0}
          document: {$$subset: {_key: odd, _rev: {$$type: text}, title: <img src=x onerror=alert(1)> fish & <mark>chips</mark>}}
          highlights: {title: ["&lt;img src=x onerror=alert(1)&gt; <mark>fish</mark> &amp; &lt;mark&gt;chips&lt;/mark&gt;"], body: []}

- name: a-vector-adds-a-second-ranking
  about: The document that both rankings have comes first, and the filter applies to both.
  steps:
  - call: search
    args: {collection: products, query: studio, fields: {title: 1}, vector: [1, 0], limit: 2}
    value: {$$subset: {hits: [{$$subset: {document: {$$subset: {_key: cans}}}}, {$$subset: {document: {$$subset: {_key: buds}}}}]}}
  - call: search
    args: {collection: products, query: studio, fields: {title: 1}, vector: [0, 1], vector_field: embedding, vector_weight: 2, metric: l2, filter: {brand: Acme}}
    value: {$$subset: {hits: [{$$subset: {document: {$$subset: {_key: mouse}}}}, {$$subset: {document: {$$subset: {_key: buds}}}}]}}

- name: exclusions-and-a-minimum-similarity-restrict-the-neighbors
  about: A match of the text needs no similarity.
  steps:
  - call: search
    args: {collection: products, query: "", vector: [1, 0], min_similarity: 0.7}
    value: {$$subset: {total: 2, hits: [{$$subset: {document: {$$subset: {_key: buds}}}}, {$$subset: {document: {$$subset: {_key: cans}}}}]}}
  - call: search
    args: {collection: products, query: doll -studio, fields: {title: 1}, vector: [1, 0], min_similarity: 0.7}
    value: {$$subset: {total: 2, hits: {$$any_order: [{$$subset: {document: {$$subset: {_key: buds}}}}, {$$subset: {document: {$$subset: {_key: house}}}}]}}}
  - call: search
    args: {collection: products, query: doll, fields: {title: 1}, min_similarity: 0.7}
    error: {kind: api, status: 400, message: {$$contains: vector}}

- name: hits-are-grouped-sorted-and-projected
  about: The first match of each group in the sort order is its hit. The total and the facets count groups.
  steps:
  - call: search
    args: {collection: products, query: wireless, fields: {title: 1, body: 1}, sort: [-year]}
    value: {$$subset: {total: 3, hits: [{$$subset: {document: {$$subset: {_key: mouse}}}}, {$$subset: {document: {$$subset: {_key: buds}}}}, {$$subset: {document: {$$subset: {_key: cans}}}}]}}
  - call: search
    args: {collection: products, query: wireless, fields: {title: 1, body: 1}, sort: [year], group_by: brand, facets: [brand]}
    value:
      $$subset:
        total: 2
        hits: [{$$subset: {document: {$$subset: {_key: cans}}}}, {$$subset: {document: {$$subset: {_key: buds}}}}]
        facets: {brand: [{value: Acme, count: 1}, {value: Bolt, count: 1}]}
  - call: search
    args: {collection: products, query: doll, fields: {title: 1}, projection: {year: 1}, highlight: true}
    value: {$$subset: {hits: [{score: {$$gt: 0}, document: {_key: house, year: 2020}, highlights: {title: ["<mark>Doll</mark> house"]}}]}}

- name: joined-words-match-by-their-parts-and-in-other-spellings
  about: Neighbors in the typed order rank first, and only a single hyphen excludes.
  documents:
    things:
      file: {title: summer_route_map.png}
      hub: {title: Wi-Fi hub with 64GB}
      long: {title: A steel bracket with four screws 8-30}
      short: {title: Bracket 30-8}
      flag: {title: Pass --quiet}
  steps:
  - call: search
    args: {collection: things, query: "route", fields: {title: 1}}
    value: {$$subset: {hits: [{$$subset: {document: {$$subset: {_key: file}}}}]}}
  - call: search
    args: {collection: things, query: "wifi", fields: {title: 1}}
    value: {$$subset: {hits: [{$$subset: {document: {$$subset: {_key: hub}}}}]}}
  - call: search
    args: {collection: things, query: "64 gb", fields: {title: 1}}
    value: {$$subset: {hits: [{$$subset: {document: {$$subset: {_key: hub}}}}]}}
  - call: search
    args: {collection: things, query: "8-30", fields: {title: 1}}
    value: {$$subset: {hits: [{$$subset: {document: {$$subset: {_key: long}}}}, {$$subset: {document: {$$subset: {_key: short}}}}]}}
  - call: search
    args: {collection: things, query: "--quiet", fields: {title: 1}}
    value: {$$subset: {hits: [{$$subset: {document: {$$subset: {_key: flag}}}}]}}

- name: a-full-text-index-gives-the-default-fields
  about: Without one the error names the option. The response has the statement that ran.
  requires: {features: [text_search, indexes, search]}
  steps:
  - {call: search, args: {collection: products, query: cable}, error: {kind: api, status: 400, message: {$$contains: fields}}}
  - {call: create_index, args: {collection: products, fields: [body], type: fulltext, wait: true}, value: {$$subset: {state: ready}}}
  - call: search
    args: {collection: products, query: wireless}
    value: {$$subset: {total: 1, aql: {$$contains: MATCH_TEXT}, bind_vars: {$$type: object}}}

- name: a-search-that-cannot-be-answered-is-refused
  about: The message names what is wrong.
  steps:
  - call: search
    args: {collection: products, query: cable, fields: {body: 1}, analyzer: text_xx}
    error: {kind: api, status: 400, message: {$$contains: text_xx}}
  - call: search
    args: {collection: products, query: cable, fields: {body: 1}, filter: {year: {$near: 1}}}
    error: {kind: api, status: 400, message: {$$contains: $near}}
  - {call: search, args: {collection: absent, query: cable, fields: {body: 1}}, error: {kind: api, code: collection_not_found, status: 404}}
