# All that the service may do in its own name: find out who is calling.
collections:
  api_keys: {allow: [read]}
