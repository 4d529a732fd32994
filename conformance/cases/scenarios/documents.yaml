suite: documents
about: Documents round-trip unchanged.
defaults:
  server: {nodes: 1, shards: 2}
cases:
- name: a-document-comes-back-as-it-went-in
  about: Put, then get, is the identity for JSON objects of every kind.
  on: any
  each:
  - {id: empty, with: {doc: {}}}
  - {id: nulls-and-booleans, with: {doc: {n: null, t: true, f: false, l: [null, true, false, [], {}]}}}
  - {id: unicode, with: {doc: {text: "Grüße, Ἀθῆναι, 東京, שָׁלוֹם, 🏳️‍🌈, e\u0301 and \u00e9", "ключ": "значение", "🔑": "🔒"}}}
  - {id: astral-and-specials, with: {doc: {t: "\U0001F600\U00010348\uFFFD\uFEFF\u2028\u2029\u200b\u202e"}}}
  - {id: control-characters, with: {doc: {t: "\0\x01\x1f\t\n\r\b\f\x7f\x80\"\\/"}}}
  - {id: prototype-names, with: {doc: {__proto__: {a: 1}, constructor: {prototype: {b: 2}}, hasOwnProperty: 3, toString: 4, then: 5}}}
  - {id: java-and-python-names, with: {doc: {class: 1, getClass: 2, None: 3, self: 4, __class__: {x: 5}, __dict__: 6}}}
  - {id: empty-and-odd-keys, with: {doc: {"": 1, " ": 2, "a.b": 3, "a/b~c": 4, "$ref": 5, "@type": 6, "0": 7, "-1": 8, "1e3": 9}}}
  - {id: numbers-as-keys-keep-their-members, with: {doc: {"10": a, "9": b, "08": c, "4294967296": d}}}
  - {id: like-the-protocol-int, with: {doc: {v: {$literal: {$int: "5"}}}}}
  - {id: like-the-protocol-literal, with: {doc: {v: {$literal: {$literal: {x: 1}}}}}}
  - {id: like-a-matcher, with: {doc: {v: {$literal: {$make: {text: 3}}}}}}
  - {id: texts-like-other-things, with: {doc: {a: "null", b: "true", c: "1", d: "1e5", e: "2026-11-23T08:15:30Z", f: "urn:themis:document:default:x:y", g: "NaN"}}}
  - {id: floats, with: {doc: {a: 0.1, b: -1.5, c: 1.7976931348623157e+308, d: 5e-324, e: 3.141592653589793, f: 1.0e-7, g: 123456789.125}}}
  - {id: integers-below-2-53, with: {doc: {a: 0, b: -1, c: 2147483648, d: -2147483649, e: 9007199254740991, f: -9007199254740991}}}
  - {id: integers-beyond-2-53, with: {doc: {a: {$int: "9007199254740993"}, b: {$int: "-9007199254740993"}, c: [{$int: "9007199254740995"}]}}}
  - {id: integers-of-64-bits, with: {doc: {a: {$int: "9223372036854775807"}, b: {$int: "-9223372036854775808"}, c: {$int: "18446744073709551615"}}}}
  - {id: deep, with: {doc: {$make: {deep: 60}}}}
  - {id: wide, with: {doc: {$make: {map: 2000, of: "${i}"}}}}
  - {id: long-list, with: {doc: {l: {$make: {list: 20000, of: "${i}"}}}}}
  - {id: long-text, with: {doc: {t: {$make: {text: 600000, of: "äb"}}}}}
  - {id: lists-in-lists, with: {doc: {l: [[[[]]], [[1, [2, [3]]]], [{a: [{b: []}]}]]}}}
  steps:
  - {call: put, args: {urn: "${urn.a}", data: "${with.doc}"}, value: {$$subset: {created: true}}}
  - {call: get, args: {urn: "${urn.a}"}, value: "${with.doc}"}

- name: batches-keep-documents-too
  about: Documents round-trip unchanged in batches.
  on: any
  each:
  - {id: unicode, with: {doc: {text: "Grüße 東京 🏳️‍🌈", "ключ": "\u2028"}}}
  - {id: prototype-names, with: {doc: {__proto__: {a: 1}, constructor: 2}}}
  - {id: integers-beyond-2-53, with: {doc: {a: {$int: "9007199254740993"}, b: {$int: "18446744073709551615"}}}}
  - {id: like-an-error, with: {doc: {error: {code: no_leader, status: 503, retryable: true}, version: 1, urn: x}}}
  - {id: empty, with: {doc: {}}}
  steps:
  - {call: batch_put, args: {items: [["${urn.a}", "${with.doc}"], ["${urn.b}", {n: 1}]]}, value: {$$subset: {ok: {$$len: 2}, failed: []}}}
  - {call: get, args: {urn: "${urn.a}"}, value: "${with.doc}"}
  - {call: batch_get, args: {urns: ["${urn.b}", "${urn.a}"]}, value: {places: [{$$subset: {doc: {n: 1}}}, {$$subset: {doc: "${with.doc}"}}]}}

- name: patches-keep-what-they-carry
  about: A patch carries unicode, large integers and odd names as a document does.
  on: any
  each:
  - {id: unicode, with: {changes: {t: "東京 \u2028 🏳️‍🌈"}}}
  - {id: prototype-names, with: {changes: {constructor: {prototype: 1}, __proto__: {a: 1}}}}
  - {id: integers-beyond-2-53, with: {changes: {a: {$int: "9007199254740993"}, b: {$int: "-9223372036854775808"}}}}
  - {id: empty-key, with: {changes: {"": {"": 1}}}}
  steps:
  - {call: put, args: {urn: "${urn.a}", data: {}}, value: {$$type: object}}
  - {call: patch, args: {urn: "${urn.a}", changes: "${with.changes}"}, value: {$$type: object}}
  - {call: get, args: {urn: "${urn.a}"}, value: "${with.changes}"}

- name: listings-keep-documents-too
  about: Iteration returns documents unchanged.
  on: any
  steps:
  - {call: put, args: {urn: "${urn.a}", data: {__proto__: {x: 1}, "": "東京", n: {$int: "9007199254740993"}}}, value: {$$type: object}}
  - {iterate: it, args: {collection: things}}
  - {drain: it, value: {items: [{$$subset: {urn: "${urn.a}", doc: {__proto__: {x: 1}, "": "東京", n: {$int: "9007199254740993"}}}}]}}

- name: a-document-that-is-too-deep-is-refused-by-the-server
  about: Nesting beyond 64 levels raises the server's json_too_deep. The SDK neither crashes nor retries.
  on: any
  each:
  - {id: "70", with: {levels: 70}}
  - {id: "300", with: {levels: 300}}
  steps:
  - {call: put, args: {urn: "${urn.a}", data: {$make: {deep: "${with.levels}"}}}, error: {kind: api, type: BadRequest, code: json_too_deep, status: 400, attempts: 1}}

- name: a-document-that-is-too-large-is-refused-by-the-server
  about: A document beyond the server's limit is TooLarge, with the limit, after one attempt.
  on: any
  steps:
  - {call: put, args: {urn: "${urn.a}", data: {t: {$make: {text: 1200000}}}}, error: {kind: api, type: TooLarge, code: body_too_large, status: 413, attempts: 1, limit: {$$gte: 1000000, $$lt: 1200000}}}
  - {call: get, args: {urn: "${urn.a}"}, value: null}

- name: an-integer-of-more-than-64-bits-is-never-changed
  about: >-
    An integer beyond 64 bits reaches the server exactly, which rejects it, or is rejected by the SDK; it is never
    stored as another number.
  on: any
  each:
  - {id: positive, with: {number: {$int: "18446744073709551616"}}}
  - {id: negative, with: {number: {$int: "-9223372036854775809"}}}
  steps:
  - {call: put, args: {urn: "${urn.a}", data: {n: "${with.number}"}}, error: {kind: {$$regex: "^(api|encoding)$"}}}
  - {call: get, args: {urn: "${urn.a}"}, value: null}

- name: what-is-no-object-is-no-document
  about: Lists, strings, numbers, booleans and null are rejected as documents before anything is sent.
  each:
  - {id: list, with: {op: put, args: {urn: "${urn.a}", data: [1]}}}
  - {id: text, with: {op: put, args: {urn: "${urn.a}", data: "s3cr3t-text"}}}
  - {id: number, with: {op: put, args: {urn: "${urn.a}", data: 5}}}
  - {id: boolean, with: {op: put, args: {urn: "${urn.a}", data: true}}}
  - {id: "null", with: {op: put, args: {urn: "${urn.a}", data: null}}}
  - {id: patch-list, with: {op: patch, args: {urn: "${urn.a}", changes: []}}}
  - {id: patch-text, with: {op: patch, args: {urn: "${urn.a}", changes: "s3cr3t-text"}}}
  steps:
  - {call: "${with.op}", args: "${with.args}", error: {kind: encoding, type: Encoding}}
  wire: {count: 0}
  secrets: [s3cr3t-text]

- name: the-bytes-of-a-document-are-plain-utf-8
  about: A document travels as UTF-8 JSON of exactly its members, without type names or wrappers.
  steps:
  - {call: put, args: {urn: "${urn.a}", data: {b: "東京", a: [1, {c: null}], z: 1.5}}, value: {$$type: object}}
  wire: {requests: [{headers: {content-type: application/json, content-encoding: {$$exists: false}}, body: {b: "東京", a: [1, {c: null}], z: 1.5}}]}
