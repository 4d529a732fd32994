suite: points
about: Appending and querying time series points.
defaults:
  requires: {features: [points]}
cases:
- name: points-come-back-as-they-were-appended
  about: A series returns its points in time order, with all value types, and null for missing fields.
  steps:
  - call: append_points
    args:
      collection: cpu
      tags: {host: a}
      points:
      - {time: 1767225660000, usage: 2.5, cores: 9007199254740991, on: true, state: busy}
      - {time: "2026-01-01T00:00:00Z", usage: 1.5}
    value: 2
  - call: query_points
    args: {collection: cpu}
    value:
    - tags: {host: a}
      time: [1767225600000, 1767225660000]
      values: {usage: [1.5, 2.5], cores: [null, 9007199254740991], "on": [null, true], state: [null, busy]}

- name: points-keep-the-precision-of-their-times
  about: A time that is finer than a millisecond has a fraction, also before 1970, and is written back as it was read.
  steps:
  - call: append_points
    args:
      collection: cpu
      tags: {host: a}
      points: [{time: -0.25, n: 1}, {time: 0.001, n: 2}, {time: 1767225600000, n: 3}, {time: "2026-01-01T00:00:00.000123Z", n: 4}]
    value: 4
  - {call: append_points, args: {collection: cpu, tags: {host: a}, points: [{time: 1767225600000.123, n: 5}]}, value: 1}
  - call: query_points
    args: {collection: cpu}
    value: [{tags: {host: a}, time: [-0.25, 0.001, 1767225600000, 1767225600000.123], values: {n: [1, 2, 3, 5]}}]
  - {query: "FOR p IN POINTS(cpu, 0.001) RETURN p.time", rows: [0.001, 1767225600000, 1767225600000.123]}

- name: points-go-to-the-series-whose-tags-they-have
  about: Tags are named once, and taken from each point.
  steps:
  - call: append_points
    args:
      collection: cpu
      tags: [host, dc]
      points:
      - {time: 1, host: a, dc: x, usage: 1.5}
      - {time: 1, host: b, usage: 2.5}
      - {time: 2, host: a, dc: x, usage: 3.5}
    value: 3
  - {call: query_points, args: {collection: cpu, tags: {host: b}}, value: [{tags: {host: b}, time: [1], values: {usage: [2.5]}}]}
  - {call: query_points, args: {collection: cpu, tags: {dc: [x, y]}}, value: [{tags: {host: a, dc: x}, time: [1, 2], values: {usage: [1.5, 3.5]}}]}

- name: points-are-answered-by-windows
  about: Each option is sent to the server unchanged.
  steps:
  - call: append_points
    args:
      collection: cpu
      tags: {host: a}
      points: [{time: 0, usage: 1.5, n: 1}, {time: 60000, usage: 2.5, n: 2}, {time: 180000, usage: 4.5, n: 3}]
    value: 3
  - call: query_points
    args: {collection: cpu, every: 2m, aggregates: [avg, count], fields: [usage], by: []}
    value: [{tags: {}, time: [0, 120000], values: {usage_avg: [2.0, 4.5], usage_count: [2, 1]}}]
  - call: query_points
    args: {collection: cpu, every: 1m, aggregates: [last], fields: [n], fill: previous}
    value: [{tags: {host: a}, time: [0, 60000, 120000, 180000], values: {n_last: [1, 2, 2, 3]}}]
  - call: query_points
    args: {collection: cpu, from: 60000, to: "1970-01-01T00:03:00Z", fields: [n]}
    value: [{tags: {host: a}, time: [60000], values: {n: [2]}}]
  - {call: query_points, args: {collection: cpu, aggregates: [best]}, error: {kind: api, code: invalid_body, status: 400}}

- name: points-are-asked-for-in-aql
  about: AQL reads raw and windowed points, and combines them with other query features.
  steps:
  - call: append_points
    args:
      collection: cpu
      tags: {host: a}
      points: [{time: 0, usage: 1.5}, {time: 60000, usage: 2.5}, {time: 180000, usage: 4.5}]
    value: 3
  - {query: "FOR p IN POINTS(cpu, 60000) FILTER p.usage < 4 RETURN p", rows: [{host: a, time: 60000, usage: 2.5}]}
  - {query: "FOR p IN POINTS(cpu, null, null, {host: 'a'}, {every: '2m', aggregates: ['max']}) RETURN p.usage_max", rows: [2.5, 4.5]}
  - {query: "RETURN POINTS(cpu, null, null, {host: 'b'})", rows: [[]]}
