-- Names and types
SELECT 1, 1.50, 'a', NULL, true, 3000000000, -2147483648, 1e3, 7 / 2, -7 % 2
SELECT name::varchar, name::varchar(2), rate, rate::numeric(8, 1), rate + 1, age::int2, "hiredOn"::timestamp(0) FROM staff
SELECT 1::text, CAST('1' AS int)::int8, lower(name)::varchar, (SELECT max(n) FROM sales), EXISTS (SELECT 1) FROM staff
SELECT CASE WHEN age > 30 THEN name ELSE team END, CASE age WHEN 29 THEN 1 END, coalesce(rate, rate), coalesce(rate, 0) FROM staff
SELECT nullif(age, 29), nullif(age, 29.0), nullif(rate, 40), greatest(age, rate), least(name, team), ARRAY[age], name COLLATE "C" FROM staff
SELECT coalesce(name::varchar(9), 'x'), coalesce(name, team::varchar), ARRAY[name]::varchar[], '{"b": 1, "a": 2}'::jsonb, '[1 ]'::json FROM staff
SELECT "A", a, t."A" FROM (SELECT 1 AS "A", 2 AS a) t
SELECT Staff.NAME, public.staff.age, "hiredOn", date("hiredOn"), int8(rate), INTERVAL '2' DAY FROM STAFF
SELECT x.*, y FROM (VALUES (1, 'a'), (2.5, NULL)) x, (VALUES ('1'::varchar(3))) v(y)
SELECT (s).name, (ROW(age, name)).f2, (ROW(1, 2)).* FROM staff s WHERE s IS NOT NULL OR ROW(age, team) IS NULL OR age = 29
SELECT '$1', 1 AS "$1", E'a\'b', $q$'$q$, U&'d\0061t', 'a' /* b /* c */ */ || 'd'
SELECT row_to_json(t), to_jsonb(t), json_agg(t) OVER (ORDER BY name) IS NULL FROM (SELECT name, rate, "hiredOn" FROM staff) t
-- Conditions
SELECT age IN (29, NULL), age NOT IN (41, 63), age IN (rate, 29, '63'), name IN ('Ann'), 1.1::real IN (1.1), 1.1::real IN (1.1, 2) FROM staff
SELECT age BETWEEN 29 AND 41, age NOT BETWEEN SYMMETRIC 50 AND 30, (age > 30) IS UNKNOWN, (age > 30) IS NOT TRUE, NOT age > 30 FROM staff
SELECT age = ANY ('{29,NULL}'), age <> ALL (ARRAY[41, 63]), age > ALL ('{}'), age = ANY (NULL::int[]), name LIKE ANY (ARRAY['A%', '_y']) FROM staff
SELECT name FROM staff WHERE age = ANY ('{29,NULL}') OR NOT (age = ANY ('{41,NULL}')) OR team = ANY (ARRAY[name, 'x'])
SELECT name, (SELECT max(n) FROM sales) = ANY (ARRAY[age, 13]), '29' = ANY (ARRAY[age]), age = ANY (ARRAY(SELECT n + 28 FROM sales)) FROM staff
SELECT (age, team) = (29, 'north'), (age, name) < (41, 'B'), (age, team) IN ((29, NULL), (41, 'north')), (age, team) IS DISTINCT FROM (29, NULL) FROM staff
SELECT (ARRAY[age, 2])[1], (ARRAY[age, 2])[-1], (ARRAY[1, 2, 3])[2:], (ARRAY[1, 2, 3])[0:age - 28], ('{"a": [5]}'::jsonb)['a'][0] FROM staff
SELECT 1 OPERATOR(pg_catalog.+) 2, - age, 2 ^ 3 FROM staff WHERE 't' AND name OPERATOR(pg_catalog.~) '^[A-C]' COLLATE pg_catalog.default
SELECT CASE WHEN age <> 29 THEN 100 / (age - 29) ELSE 0 END, 100 / nullif(age - 29, 0), CASE 'a' WHEN 'a' THEN 1 ELSE 2.5 END FROM staff
SELECT age - 1 - 2 + n * 2 - 3 - 4 - 5 - 6 - rate - 7 - 8 - 9 - (SELECT 1) - 1 - 2 - 3 - 4 - 5 - 6 - '7' - 0.5::float8 FROM staff, sales
-- Joins
SELECT name, n FROM staff s LEFT JOIN sales ON seller = s._key AND amount > 0
SELECT team, name, n FROM staff FULL JOIN sales USING (team)
SELECT * FROM (SELECT team, age FROM staff) a NATURAL RIGHT JOIN (SELECT team, n FROM sales) b
SELECT * FROM (SELECT age AS k FROM staff) a FULL JOIN (VALUES (29.0), (1.5)) b(k) USING (k)
SELECT j.team, s.team, n FROM staff s JOIN sales USING (team) AS j
SELECT j.* FROM ((SELECT name FROM staff) a CROSS JOIN (SELECT 1 AS one) b) j(who)
SELECT s.name, b.name FROM staff s LEFT JOIN (staff b JOIN sales ON seller = b._key AND n < 4) ON s.boss = b._key
SELECT name, x.* FROM staff s LEFT JOIN LATERAL (SELECT n, 1 AS one FROM sales WHERE seller = s._key ORDER BY n DESC LIMIT 1) x ON true
SELECT name, x.* FROM staff s, LATERAL (SELECT count(*), sum(amount) FROM sales WHERE seller = s._key) x
SELECT name, (SELECT x FROM sales s, (SELECT team AS x) i WHERE n = 3) FROM staff s
-- Functions in FROM, and sets
SELECT * FROM generate_series(1, 3) a, generate_series(a, 2) b(c), lower('X')
SELECT * FROM unnest(ARRAY['x', NULL]) WITH ORDINALITY
SELECT name, u.* FROM staff LEFT JOIN LATERAL unnest(string_to_array(team, 'r')) WITH ORDINALITY u(part, at) ON true
SELECT * FROM unnest(ARRAY[1, 2, 3], ARRAY['a']) WITH ORDINALITY t(a, b)
SELECT * FROM ROWS FROM (generate_series(1, 2), upper('a'))
SELECT e, e.value, k.* FROM jsonb_array_elements('[1, "a"]') e, json_each_text('{"x": 1, "y": null}') k
SELECT generate_series(1, 3), generate_series(1, 2), n FROM sales WHERE n < 3 ORDER BY 1 DESC, 3 LIMIT 5
SELECT unnest(string_to_array(team, 'o')) AS part, count(*) FROM staff GROUP BY 1
SELECT generate_series(1, count(*)) + 1, team FROM staff GROUP BY team
SELECT DISTINCT generate_series(1, n) / 4 FROM sales
SELECT n, generate_series(1, 2), count(*) OVER (), row_number() OVER (ORDER BY n) FROM sales
SELECT (SELECT count(*) FROM generate_series(1, age)), (jsonb_each('{"a": 1}')).key FROM staff
-- Subqueries
SELECT name, (SELECT count(*) FROM sales WHERE seller = s._key), NOT EXISTS (SELECT FROM sales WHERE seller = s._key) FROM staff s
SELECT age IN (SELECT n + 28 FROM sales), team NOT IN (SELECT team FROM sales), rate > ALL (SELECT amount FROM sales WHERE n < 4) FROM staff
SELECT (_key, team) IN (SELECT seller, team FROM sales), (_key, team) NOT IN (SELECT seller, team FROM sales WHERE n < 8) FROM staff
SELECT name FROM staff WHERE (_key, team) IN (SELECT seller, team FROM sales) OR name ILIKE ANY (SELECT 'e%')
SELECT ARRAY(SELECT n FROM sales WHERE seller = s._key ORDER BY n DESC), ARRAY(SELECT name FROM staff ORDER BY age DESC, 1) FROM staff s
SELECT name FROM staff WHERE (age, team) = (SELECT 29, 'north')
SELECT name, (SELECT 1 FROM sales WHERE seller = s._key HAVING true), (SELECT count(*) FROM sales WHERE seller = s._key GROUP BY ()) FROM staff s
-- Groups
SELECT team, count(*), count(age), round(avg(age), 3), sum(rate), string_agg(name, ',' ORDER BY name DESC), count(DISTINCT age) FILTER (WHERE age < 50) FROM staff GROUP BY team
SELECT age / 10 AS decade, age / 10 * 10, count(*) FROM staff GROUP BY decade HAVING age / 10 > 2 ORDER BY count(*), age / 10
SELECT age / 100 AS age, count(*) FROM staff GROUP BY age
SELECT s.name, rate, count(n) FROM staff s LEFT JOIN sales ON seller = s._key GROUP BY s._key
SELECT 1, 'a', true, NULL, -1, count(*) FROM staff GROUP BY 1, 2, 3, 4, 5
SELECT team, age, grouping(team, age), count(*) FROM staff GROUP BY ROLLUP (team, age)
SELECT team, boss, age, count(*) FROM staff GROUP BY DISTINCT CUBE ((team, boss), age), GROUPING SETS ((), team, (team))
SELECT coalesce(team, 'all'), sum(n) FROM sales WHERE n > 99 GROUP BY GROUPING SETS (team, (), ())
SELECT (SELECT name FROM staff WHERE _key = seller), count(*) FROM sales GROUP BY (SELECT name FROM staff WHERE _key = seller)
SELECT seller, (SELECT name FROM staff WHERE _key = seller), sum(sum(n)) OVER (ORDER BY seller) FROM sales GROUP BY seller
SELECT (ROW(count(*), 1)).f2 FROM staff
SELECT 1 FROM staff ORDER BY count(*)
SELECT 1 FROM staff HAVING 1 < 2
SELECT date_trunc('month', at), extract(year FROM at), nullif(max(n), 2), max(n) = ANY (ARRAY[2, 8]) FROM sales GROUP BY 1, 2
SELECT nullif(age, 29) IN (41, 1), age = ANY ('{29}'), substr(name, 1, 1) FROM staff GROUP BY age, name
SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY age), percentile_disc(0.5) WITHIN GROUP (ORDER BY name) FROM staff
-- Windows
SELECT n, sum(amount) OVER w, rank() OVER (p ORDER BY n DESC), lag(n, 1, 0::int8) OVER w FROM sales WINDOW p AS (PARTITION BY seller), w AS (p ORDER BY n)
SELECT n, sum(n) OVER (ORDER BY n RANGE BETWEEN 2 PRECEDING AND 3 FOLLOWING), sum(n) OVER (ORDER BY n ROWS 1 PRECEDING EXCLUDE CURRENT ROW) FROM sales
SELECT n, count(*) OVER (ORDER BY amount DESC RANGE 0.105 PRECEDING), count(*) OVER (ORDER BY at RANGE BETWEEN '1 day' PRECEDING AND CURRENT ROW) FROM sales
SELECT name, count(*) OVER (ORDER BY age GROUPS BETWEEN 1 FOLLOWING AND UNBOUNDED FOLLOWING), count(*) FILTER (WHERE age > 30) OVER () FROM staff
SELECT name, count(*) OVER (ORDER BY "hiredOn" RANGE BETWEEN CURRENT ROW AND INTERVAL '2 years' FOLLOWING), count(*) OVER (PARTITION BY 1 ORDER BY 2) FROM staff
SELECT count(*) OVER (PARTITION BY split_part(team, 'o', 1), substr(name, 2, 0)), (SELECT string_agg(DISTINCT split_part(team, 'o', 2), ',') FROM sales) FROM staff
SELECT name, rank() OVER (ORDER BY substr(name, 1, age::int - 30)) FROM staff WHERE age > 30
-- Order, distinct rows and limits
SELECT name, age FROM staff ORDER BY age DESC, name USING > LIMIT 3 OFFSET 1
SELECT -age AS age, name FROM staff ORDER BY age NULLS FIRST, 2
SELECT -age AS age, name FROM staff ORDER BY age + 0, staff.name DESC
SELECT name, name FROM staff ORDER BY name LIMIT ALL OFFSET NULL
SELECT name FROM staff ORDER BY lower(name) DESC OFFSET 1.5 FETCH FIRST (SELECT 2) ROWS ONLY
SELECT DISTINCT age, "hiredOn" > '2021-01-01' FROM staff ORDER BY "hiredOn" > '2021-01-01', age
SELECT DISTINCT ON (team) name FROM staff ORDER BY team DESC, rate DESC, name
SELECT string_agg(name, '') FROM (SELECT name FROM staff ORDER BY age, name DESC) t
-- Set operations and WITH
SELECT age FROM staff UNION SELECT amount FROM sales UNION ALL SELECT '29' ORDER BY age DESC LIMIT 9
SELECT team FROM sales EXCEPT ALL SELECT team FROM staff WHERE age > 30 EXCEPT ALL SELECT 'west'
SELECT team, NULL FROM staff INTERSECT ALL SELECT team, NULL::date FROM sales UNION SELECT 'x', '2020-01-01'
(SELECT n FROM sales ORDER BY n DESC LIMIT 1) UNION ALL (SELECT n FROM sales ORDER BY n LIMIT 1) UNION ALL VALUES (0) ORDER BY 1
SELECT rate FROM staff UNION SELECT rate FROM staff
VALUES (2, 'b'), (1, NULL), (3, 'a') ORDER BY column2 DESC, -column1 LIMIT 2
WITH staff AS (SELECT name FROM staff WHERE age > 30), b(x) AS MATERIALIZED (TABLE staff) SELECT x, s.age FROM b JOIN public.staff s ON name = x
WITH a AS (SELECT 1 AS x) SELECT x, (WITH a AS (SELECT x + 1 AS y FROM a) SELECT y FROM a) FROM a
WITH a AS (SELECT 1 AS x) SELECT x FROM a UNION ALL (WITH b AS (SELECT 2) SELECT * FROM b)
WITH RECURSIVE up(k, depth, path) AS (SELECT _key, 0, ARRAY[name] FROM staff WHERE boss IS NULL UNION ALL SELECT _key, depth + 1, path || name FROM staff JOIN up ON boss = k) TABLE up
WITH RECURSIVE r(x) AS (SELECT 0.5 UNION SELECT (x + 1.25) % 5 FROM r), plain AS (SELECT 1 UNION SELECT 1.5) SELECT x::float8 FROM r, plain
-- Nested values
SELECT _key, tags, address, lines, mixed FROM carts
SELECT address -> 'city', address ->> 'city', address ->> 'since', address -> 'at' -> 'lat', address -> 'at' ->> 'lat', address ->> 'at', address -> 'none' FROM carts
SELECT address -> 'more', address ->> 'more', address -> 'more' ->> 'b', address #>> '{at,lat}', address -> 0, address['zip'], (address ->> 'zip')::int + 1 FROM carts
SELECT lines -> 0, lines -> 1 -> 'gift', lines -> -1 ->> 'price', lines -> -2 ->> 'gift', lines ->> 5, lines -> 'sku', jsonb_array_length(lines) FROM carts
SELECT mixed -> 'n', mixed ->> 'n', mixed -> 'deep' ->> 'k', mixed -> 0, mixed ->> 0, jsonb_typeof(mixed), mixed = '"n/a"' FROM carts
SELECT line ->> 'sku', sum((line ->> 'price')::numeric * (line ->> 'count')::int) FROM carts, jsonb_array_elements(lines) line GROUP BY 1
SELECT _key, l.* FROM carts LEFT JOIN jsonb_array_elements(lines) WITH ORDINALITY l ON true
WITH c AS (SELECT address, address -> 'at' AS at, mixed FROM carts) SELECT address ->> 'zip', at, at ->> 'lat', mixed ->> 'n', (SELECT address) FROM c
SELECT address FROM carts UNION ALL SELECT lines FROM carts UNION ALL SELECT coalesce(address, mixed) FROM carts
SELECT _key, address, count(*) FROM carts, unnest(tags) WHERE lines @> '[{"sku": "tea"}]' AND 'new' = ANY (tags) AND address ? 'zip' GROUP BY _key
SELECT tags[1], cardinality(tags), tags || 'x'::text, jsonb_build_object('a', address), jsonb_agg(mixed) OVER (ORDER BY _key) FROM carts
SELECT count(DISTINCT (a, b)), count((a, b)), count(DISTINCT (b, 'x'::text)) FILTER (WHERE a > 0) FROM (VALUES (1, 'a'), (1, 'a'), (1, NULL), (1, NULL), (NULL, NULL), (2, 'a')) t(a, b)
SELECT name, count(DISTINCT (age / 10, rate, "hiredOn")) FROM staff GROUP BY name
SELECT age(current_date - 1), age(current_date::timestamp), age(now()) = age(current_date, now()), age(NULL::date)
