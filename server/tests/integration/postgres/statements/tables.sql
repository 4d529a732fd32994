CREATE TABLE staff (_key text PRIMARY KEY, name text, "hiredOn" date, age bigint, team text, boss text, rate numeric(6, 2));
INSERT INTO staff VALUES
    ('a', 'Ann', '2020-02-29', 41, 'north', NULL, 31.50), ('b', 'Bob', '2021-07-01', 29, 'north', 'a', 22.25),
    ('c', 'Cy', '2021-07-01', NULL, 'south', 'a', 22.25), ('d', 'dée', '2024-12-31', 29, NULL, 'c', NULL),
    ('e', 'Eve', NULL, 63, 'south', 'c', 40.00);
CREATE TABLE sales (_key text PRIMARY KEY, n bigint, seller text, team text, amount numeric(9, 2), at timestamptz);
INSERT INTO sales VALUES
    ('s1', 1, 'a', 'north', 0.10, '2026-01-01 10:00Z'), ('s2', 2, 'a', 'north', 0.20, '2026-01-01 23:30Z'),
    ('s3', 3, 'b', 'west', 19.99, '2026-01-03 00:00Z'), ('s4', 5, 'c', 'south', -5.00, '2026-02-14 12:00Z'),
    ('s5', 8, 'c', NULL, NULL, '2026-02-15 12:00Z'), ('s6', 13, NULL, 'south', 1000.00, NULL);
CREATE TABLE carts (_key text PRIMARY KEY, tags text[], address jsonb, lines jsonb, mixed jsonb);
INSERT INTO carts VALUES
    ('c1', '{new,"a b"}', '{"city": "O\"s\u001flo", "zip": 150, "since": "2026-01-01T10:00:00Z", "at": {"lat": 59.91273456789}, "more": {"b": 1.5, "aa": []}}',
        '[{"sku": "tea", "price": 0.1, "count": 3, "gift": true}, {"sku": "pot", "price": 19.99, "count": 1, "gift": null}]', '{"n": 2.5, "deep": {"k": "v"}}'),
    ('c2', '{}', '{"city": null, "zip": 7, "since": null, "at": null, "more": "x"}', '[{"sku": "tea", "price": 20, "count": 2, "gift": false}]', '"n/a"'),
    ('c3', NULL, NULL, '[]', '[12345678901234567890, 1]');
