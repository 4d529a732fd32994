suite: end-users
about: A view that acts for an end user fails closed. The scripted cluster, like release 0.7, would ignore the header.
defaults:
  server: {nodes: 1, entities: [{urn: "${urn.a}", doc: {secret: 1}}]}
cases:
- name: a-node-that-cannot-act-fails-the-call
  about: It has no paths under /acting, and its 404 is not a missing document.
  each:
  - {id: get, with: {op: get}}
  - {id: exists, with: {op: exists}}
  - {id: delete, with: {op: delete}}
  clients: &users
    web: {}
    ann: {acting_as: {client: web, roles: [member], user: "Zoë\r\n", attributes: {tenant: acme}}}
  steps:
  - {call: "${with.op}", client: ann, args: &a {urn: "${urn.a}"}, error: {kind: configuration, message: {$$contains: cannot act for an end user}}}
  - {call: get, client: web, args: *a, value: {secret: 1}}
  wire:
    requests:
    - path: {$$regex: ^/acting/entity/}
      headers: {themis-act-as: {$$regex: '^[ -~]*"Zo\\u00[eE][bB]\\r\\n"[ -~]*$'}}
    - {path: {$$regex: ^/entity/}, headers: {themis-act-as: null}}

- name: a-view-needs-a-role-and-a-user-and-acts-for-nobody-else
  about: Otherwise a mistake would widen its rights.
  clients: *users
  steps:
  - {create_client: none, options: {acting_as: {client: web, roles: [], user: ann}}, error: &invalid {kind: configuration}}
  - {create_client: nobody, options: {acting_as: {client: web, roles: [member], user: ""}}, error: *invalid}
  - {create_client: nested, options: {acting_as: {client: ann, roles: [member], user: gus}}, error: *invalid}
  wire: {count: 0}
