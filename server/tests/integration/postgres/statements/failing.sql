-- Names
SELECT 'é', nothing FROM staff
SELECT s.nothing FROM staff s
SELECT hiredOn FROM staff
SELECT "Name" FROM staff
SELECT 1 FROM nothing
SELECT 1 FROM "Staff"
SELECT 1 FROM other.staff
SELECT staff.name FROM staff s
SELECT team FROM staff, sales
SELECT 1 FROM staff, staff
SELECT 1 FROM staff s, (SELECT s.name) t
SELECT 1 FROM staff s, sales a JOIN sales b ON s.age = b.n
SELECT 1 FROM staff JOIN sales USING (age)
SELECT 1 FROM (SELECT 1) t(a, b)
SELECT age + 1 AS next FROM staff WHERE next > 1
SELECT *
SELECT nothing(1)
SELECT lower(1)
SELECT other.lower('a')
SELECT name + 1 FROM staff
SELECT 1 FROM staff WHERE age = name
SELECT 1::nothing
WITH a AS (SELECT 1), a AS (SELECT 2) SELECT 1
-- Syntax
SELECT 'é' FROM WHERE
SELECT 'open
SELECT 1 +
VALUES (1), (1, 2)
-- Types and values
SELECT 1 FROM staff WHERE age
SELECT 1 FROM staff WHERE age > 1 AND name
SELECT 1 FROM staff WHERE age = '1.5'
SELECT 'x'::int
SELECT DATE '2026-02-30'
SELECT true::date
SELECT CASE WHEN true THEN age ELSE name END FROM staff
SELECT coalesce(age, name) FROM staff
SELECT age FROM staff UNION SELECT name FROM staff
SELECT 1, 2 UNION SELECT 1
SELECT ARRAY[]
SELECT age[1] FROM staff
SELECT 1 = ANY (1)
SELECT 100 / (age - 29) FROM staff
SELECT age * 9223372036854775807 FROM staff
SELECT name::int FROM staff
SELECT (rate * 1000)::numeric(4, 2) FROM staff
SELECT (SELECT age FROM staff)
SELECT (SELECT 1, 2)
SELECT 1 IN (SELECT 1, 2)
SELECT 1 LIMIT -1
SELECT 1 OFFSET -1
SELECT 1 FROM staff LIMIT age
-- Groups, windows and order
SELECT name, count(*) FROM staff
SELECT age FROM staff GROUP BY age + 1
SELECT team FROM staff GROUP BY team HAVING age > 1
SELECT team FROM staff GROUP BY team ORDER BY age
SELECT * FROM (SELECT age, team FROM staff) t GROUP BY age
SELECT (SELECT s.name) FROM staff s GROUP BY team
SELECT name FROM staff GROUP BY ROLLUP (_key)
SELECT sum(age) OVER (), count(*) FROM staff
SELECT grouping(age) FROM staff GROUP BY team
SELECT 1 FROM staff WHERE count(*) > 1
SELECT 1 FROM staff JOIN sales ON max(n) > 1
SELECT max(count(*)) FROM staff
SELECT count(*) FROM staff GROUP BY 1
SELECT 1 FROM staff GROUP BY 2
SELECT 1 FROM staff ORDER BY 'a'
SELECT age AS x, name AS x FROM staff ORDER BY x
SELECT DISTINCT name FROM staff ORDER BY age
SELECT DISTINCT ON (name) name FROM staff ORDER BY age
SELECT rank() FROM staff
SELECT lower(name) OVER () FROM staff
SELECT lower(DISTINCT name) FROM staff
SELECT 1 FROM staff WHERE rank() OVER () = 1
SELECT rank() OVER w FROM staff
SELECT rank() OVER (w PARTITION BY age) FROM staff WINDOW w AS (PARTITION BY team)
SELECT count(*) OVER (ROWS -1 PRECEDING) FROM staff
SELECT count(*) OVER (ORDER BY age, name RANGE 1 PRECEDING) FROM staff
SELECT 1 FROM staff WHERE generate_series(1, 2) = 1
SELECT coalesce(generate_series(1, 2), 1)
WITH RECURSIVE r(x) AS (SELECT 1 UNION ALL SELECT x + 0.5 FROM r) TABLE r
WITH RECURSIVE r(x) AS (SELECT 1 UNION ALL SELECT a.x FROM r a, r b) TABLE r
WITH RECURSIVE r(x) AS (SELECT 1::int8 UNION ALL SELECT count(*) FROM r) TABLE r
WITH RECURSIVE r(x) AS (SELECT 1 UNION ALL SELECT x FROM sales LEFT JOIN r ON false) TABLE r
WITH RECURSIVE r(x) AS (SELECT 1 UNION ALL SELECT 2 WHERE 1 IN (TABLE r)) TABLE r
-- Nested values
SELECT address.city FROM carts
SELECT (address).city FROM carts
SELECT sum(mixed) FROM carts
SELECT 1 FROM carts WHERE mixed = 1
SELECT (lines -> 0 ->> 'price')::int FROM carts
