suite: documents
about: Edge-case documents are written and read unchanged, whatever their characters, numbers, depth or size.
defaults: {client: {max_retries: 0}}
cases:
- name: put-sends-the-document
  about: The document is sent with the same JSON value, in any serialization.
  operation: putEntity
  each: &documents
  - {id: empty, with: {doc: {}}}
  - {id: scalars, with: {doc: {yes: true, no: false, nothing: null, zero: 0, minus: -1, text: "", half: 0.5}}}
  - {id: nested-empty, with: {doc: {list: [], object: {}, both: [{}, [], [[]], {a: {}}]}}}
  - {id: an-empty-key, with: {doc: {"": 1, " ": 2}}}
  - {id: latin, with: {doc: {name: "Žluťoučký kůň, naïve façade, ÆØÅ ß ẞ"}}}
  - {id: cjk, with: {doc: {"名前": "東京タワー", "이름": "서울", "名": "𠮷野家"}}}
  - {id: astral, with: {doc: {"😀": "👩‍👩‍👧‍👦 🏳️‍🌈 𝒳 𐍈", "𝔨": ["🂡", "\U0010FFFF"]}}}
  - {id: combining, with: {doc: {composed: "é", decomposed: "e\u0301", stacked: "Z\u0351\u036B\u0343\u036A\u0302", "e\u0301": 1, "é": 2}}}
  - {id: right-to-left, with: {doc: {"שלום": "עולם", "مرحبا": "بالعالم", marks: "\u202Eabc\u202C \u200F\u061C\u2066x\u2069"}}}
  - {id: invisible, with: {doc: {text: "\u200B\u200D\uFEFF\u00A0\u2028\u2029\u00AD", "\uFEFF": 1}}}
  - {id: control-characters, with: {doc: {text: "\0\x01\x08\t\n\f\r\x1B\x1F\x7F\x80\x9F", "\0": "a\0b"}}}
  - {id: quoting, with: {doc: {text: "\"\\/\b </script> <!-- & ' ` $${ }", "a\"b\\c": 1}}}
  - {id: noncharacters, with: {doc: {text: "\uFFFD\uFFFE\uFFFF\uFDD0\U0001FFFF"}}}
  - {id: keys-that-are-names-elsewhere, with: {doc: {__proto__: 1, constructor: 2, toString: 3, hasOwnProperty: 4, length: 5, "@type": 6, class: 7, __class__: 8}}}
  - {id: keys-that-look-like-paths, with: {doc: {"a.b": 1, "a/b": 2, "a~b": 3, "$ref": 4, "$where": 5, "0": 6, "-1": 7, "a[0]": 8}}}
  - {id: reserved-names-below, with: {doc: {inner: {_key: 1, _id: 2, _rev: 3}, _KEY: 4, _keys: 5}}}
  - {id: dollar-int, with: {doc: {$literal: {$int: text}}}}
  - {id: dollar-literal, with: {doc: {inner: {$literal: {$literal: {}}}}}}
  - {id: dates-as-texts, with: {doc: {at: "2026-11-23T08:15:30.125Z", day: "2026-11-23", duration: "PT1H"}}}
  - {id: many-members, with: {doc: {$make: {map: 5000, of: "${i}", key: "k${i}"}}}}
  - {id: long-list, with: {doc: {list: {$make: {list: 20000, of: "${i}"}}}}}
  - {id: a-long-key, with: {doc: {$make: {map: 1, of: 1, key: "long-key-${quoted.a}-${quoted.b}-${quoted.c}-${quoted.d}"}}}}
  - {id: deep-objects, with: {doc: {$make: {deep: 60}}}}
  - {id: large, with: {doc: {text: {$make: {text: 900000}}}}}
  - {id: large-and-wide, with: {doc: {text: {$make: {text: 60000, of: "😀é"}}}}}
  call: {op: put, args: {urn: "${urn.a}", data: "${with.doc}"}}
  request: {method: PUT, path: "/entity/${quoted.a}", headers: {Content-Type: {$$regex: "^application/json", example: application/json}}, json: "${with.doc}"}
  response: {status: 201, headers: {ETag: {$$exists: true, example: '"1000"'}}, json: {urn: "${urn.a}", version: {$$type: int, example: 1000}}}
  value: {$$subset: {version: 1000}}

- name: get-reads-the-document
  about: The document is read with the same JSON value.
  operation: getEntity
  each: *documents
  given: {entities: [{urn: "${urn.a}", doc: "${with.doc}", version: 1000}]}
  call: {op: get, args: {urn: "${urn.a}"}}
  request: {method: GET, path: "/entity/${quoted.a}"}
  response: {status: 200, headers: {ETag: {$$exists: true, example: '"1000"'}}, json: "${with.doc}"}
  value: "${with.doc}"

- name: put-sends-integers-exactly
  about: Integers of 64 bits, signed and unsigned, lose no digit.
  operation: putEntity
  each: &integers
  - {id: "2-to-the-53-less-1", with: {doc: {n: 9007199254740991}}}
  - {id: "2-to-the-53", with: {doc: {n: {$int: "9007199254740992"}}}}
  - {id: "2-to-the-53-and-1", with: {doc: {n: {$int: "9007199254740993"}}}}
  - {id: "minus-2-to-the-53-and-1", with: {doc: {n: {$int: "-9007199254740993"}}}}
  - {id: int64-max, with: {doc: {n: {$int: "9223372036854775807"}}}}
  - {id: int64-max-and-1, with: {doc: {n: {$int: "9223372036854775808"}}}}
  - {id: int64-min, with: {doc: {n: {$int: "-9223372036854775808"}}}}
  - {id: uint64-max, with: {doc: {n: {$int: "18446744073709551615"}}}}
  - {id: in-lists-and-objects, with: {doc: {list: [1, {$int: "9007199254740993"}, {deep: {$int: "-9007199254740993"}}], small: 7}}}
  call: {op: put, args: {urn: "${urn.a}", data: "${with.doc}"}}
  request: {method: PUT, path: "/entity/${quoted.a}", headers: {Content-Type: {$$regex: "^application/json", example: application/json}}, json: "${with.doc}"}
  response: {status: 201, headers: {ETag: {$$exists: true, example: '"1000"'}}, json: {urn: "${urn.a}", version: {$$type: int, example: 1000}}}
  value: {$$subset: {version: 1000}}

- name: get-reads-integers-exactly
  about: An SDK returns integers without loss of precision.
  operation: getEntity
  each: *integers
  given: {entities: [{urn: "${urn.a}", doc: "${with.doc}", version: 1000}]}
  call: {op: get, args: {urn: "${urn.a}"}}
  request: {method: GET, path: "/entity/${quoted.a}"}
  response: {status: 200, headers: {ETag: {$$exists: true, example: '"1000"'}}, json: "${with.doc}"}
  value: "${with.doc}"

- name: floats-arrive-as-they-were
  about: Doubles are written without loss of precision.
  operation: putEntity
  each: &floats
  - {id: a-tenth, with: {doc: {n: 0.1}}}
  - {id: a-sum, with: {doc: {n: 0.30000000000000004}}}
  - {id: the-least, with: {doc: {n: 5.0e-324}}}
  - {id: the-greatest, with: {doc: {n: 1.7976931348623157e+308}}}
  - {id: large, with: {doc: {n: 1.0e+21}}}
  - {id: small, with: {doc: {n: 1.0e-7}}}
  - {id: negative, with: {doc: {n: -2.5, list: [-0.5, 3.141592653589793]}}}
  call: {op: put, args: {urn: "${urn.a}", data: "${with.doc}"}}
  request: {method: PUT, path: "/entity/${quoted.a}", headers: {Content-Type: {$$regex: "^application/json", example: application/json}}, json: "${with.doc}"}
  response: {status: 201, headers: {ETag: {$$exists: true, example: '"1000"'}}, json: {urn: "${urn.a}", version: {$$type: int, example: 1000}}}
  value: {$$subset: {version: 1000}}

- name: floats-are-read-as-they-are
  about: Doubles are read without loss of precision.
  operation: getEntity
  each: *floats
  given: {entities: [{urn: "${urn.a}", doc: "${with.doc}", version: 1000}]}
  call: {op: get, args: {urn: "${urn.a}"}}
  request: {method: GET, path: "/entity/${quoted.a}"}
  response: {status: 200, headers: {ETag: {$$exists: true, example: '"1000"'}}, json: "${with.doc}"}
  value: "${with.doc}"

- name: patch-sends-the-changes
  about: Nulls in a merge patch are preserved.
  operation: patchEntity
  each:
  - {id: nulls, with: {doc: {gone: null, inner: {gone: null, kept: 1}}}}
  - {id: astral-keys, with: {doc: {"😀": {"e\u0301": null}}}}
  - {id: uint64-max, with: {doc: {n: {$int: "18446744073709551615"}}}}
  given: {entities: [{urn: "${urn.a}", doc: {gone: 1}, version: 1000}]}
  call: {op: patch, args: {urn: "${urn.a}", changes: "${with.doc}"}}
  request: {method: PATCH, path: "/entity/${quoted.a}", headers: {Content-Type: application/merge-patch+json}, json: "${with.doc}"}
  response: {status: 200, headers: {ETag: {$$exists: true, example: '"1001"'}}, json: {urn: "${urn.a}", version: {$$type: int, example: 1001}}}
  value: {$$subset: {version: 1001}}

- name: batches-carry-documents-as-they-are
  about: Documents are written unchanged in a batch.
  operation: batchPut
  each: &carried
  - {id: empty, with: {doc: {}}}
  - {id: astral, with: {doc: {"😀": "👩‍👩‍👧‍👦 \U0010FFFF", "e\u0301": "é"}}}
  - {id: controls-and-quotes, with: {doc: {text: "\0\x1F\x7F\"\\/\u2028"}}}
  - {id: uint64-max, with: {doc: {n: {$int: "18446744073709551615"}, m: {$int: "-9223372036854775808"}}}}
  - {id: nulls, with: {doc: {nothing: null, list: [null]}}}
  - {id: keys-of-the-protocol, with: {doc: {urn: 1, doc: 2, version: 3, error: 4, if_match: 5, items: 6}}}
  - {id: deep, with: {doc: {$make: {deep: 58}}}}
  - {id: large, with: {doc: {text: {$make: {text: 900000}}}}}
  call: {op: batch_put, args: {items: [["${urn.a}", "${with.doc}"]]}}
  request: {method: POST, path: /batch/put, headers: {Content-Type: {$$regex: "^application/json", example: application/json}}, json: {items: [{urn: "${urn.a}", doc: "${with.doc}"}]}}
  response: {status: 200, json: {items: [{urn: "${urn.a}", version: {$$type: int, example: 1000}}]}}
  value: {ok: [{urn: "${urn.a}", version: 1000}], missing: [], failed: []}

- name: batches-read-documents-as-they-are
  about: Documents are read unchanged from a batch.
  operation: batchGet
  each: *carried
  given: {entities: [{urn: "${urn.a}", doc: "${with.doc}", version: 1000, save: v}]}
  call: {op: batch_get, args: {urns: ["${urn.a}"]}}
  request: {method: POST, path: /batch/get, headers: {Content-Type: {$$regex: "^application/json", example: application/json}}, json: {urns: ["${urn.a}"]}}
  response: {status: 200, json: {items: [{urn: "${urn.a}", version: "${v}", doc: "${with.doc}"}]}}
  value: {places: [{urn: "${urn.a}", version: "${v}", doc: "${with.doc}"}]}

- name: what-is-no-document-is-not-sent
  about: A document must be a JSON object.
  operation: putEntity
  on: scripted
  each:
  - {id: array, with: {data: [1, 2]}}
  - {id: text, with: {data: "text"}}
  - {id: number, with: {data: 1}}
  - {id: "null", with: {data: null}}
  call: {op: put, args: {urn: "${urn.a}", data: "${with.data}"}}
  error: {kind: encoding, type: Encoding}

