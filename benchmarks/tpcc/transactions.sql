-- The five transactions as one pgbench script, step by step or by procedures.sql. postgres.py fills in the braces.
\set kind random(1, 100)
\set w :client_id % {warehouses} + 1
\set d random(1, 10)
\set c {customer}
\set name case when random(1, 100) <= 60 then {name} else 0 end

\if :kind <= 45
-- New-Order
\set n random(5, 15)
{draw_lines}
\set i1 case when random(1, 100) = 1 then 0 else :i1 end
\if {is_stored}
CALL new_order(:w, :d, :c, {suppliers}, {items}, {quantities}, NULL);
\else
BEGIN ISOLATION LEVEL SERIALIZABLE;
SELECT tax, discount, last_name, credit FROM warehouse JOIN customer USING (w) WHERE w = :w AND d = :d AND c = :c;
UPDATE district SET next_o = next_o + 1 WHERE w = :w AND d = :d RETURNING next_o - 1 AS o, tax \gset
SELECT count(*) AS known, array_agg(price ORDER BY number) AS prices, array_agg(name) AS names, array_agg(data) AS data
  FROM unnest({items}) WITH ORDINALITY AS line(i, number) JOIN item USING (i) \gset
\if :known < :n
ROLLBACK;
\else
WITH taken AS (
  UPDATE stock s SET
    quantity = s.quantity - sold + CASE WHEN s.quantity - sold < 10 THEN 91 ELSE 0 END, ytd = ytd + sold,
    order_count = order_count + n, remote_count = remote_count + CASE WHEN s.w = :w THEN 0 ELSE n END
  FROM (SELECT w, i, sum(quantity) AS sold, count(*) AS n
        FROM unnest({suppliers}, {items}, {quantities}) AS line(w, i, quantity) GROUP BY w, i) line
  WHERE s.w = line.w AND s.i = line.i RETURNING s.w, s.i, substr(info, 24 * :d::int - 23, 24) AS info)
INSERT INTO order_line SELECT :w, :d, :o, number, i, w, quantity, quantity * price, NULL, info
  FROM unnest({suppliers}, {items}, {quantities}, :prices::int[]) WITH ORDINALITY AS line(w, i, quantity, price, number)
  JOIN taken USING (w, i);
INSERT INTO orders VALUES (:w, :d, :o, :c, extract(epoch FROM now()), NULL, :n);
INSERT INTO new_order VALUES (:w, :d, :o);
COMMIT;
\endif
\endif

\elif :kind <= 88
-- Payment
\set amount random(100, 500000)
\set c_w case when random(1, 100) <= 15 then {remote} else :w end
\set c_d case when :c_w = :w then :d else random(1, 10) end
\if {is_stored}
SELECT payment(:w, :d, :c_w, :c_d, :c, :name, :amount);
\else
BEGIN ISOLATION LEVEL SERIALIZABLE;
UPDATE warehouse SET ytd = ytd + :amount WHERE w = :w RETURNING name AS w_name, address \gset
UPDATE district SET ytd = ytd + :amount WHERE w = :w AND d = :d RETURNING name AS d_name, address \gset
\if :name
SELECT (array_agg(c ORDER BY first_name))[(count(*) + 1) / 2] AS c
  FROM customer WHERE w = :c_w AND d = :c_d AND last_name = 'name' || :name \gset
\endif
UPDATE customer SET
    balance = balance - :amount, ytd = ytd + :amount, payment_count = payment_count + 1,
    data = CASE credit WHEN 'BC' THEN left(concat_ws(' ', c, d, w, :amount::int, data), 500) ELSE data END
  WHERE w = :c_w AND d = :c_d AND c = :c RETURNING first_name, last_name, address, balance;
INSERT INTO history VALUES (:w, :d, :c_w, :c_d, :c, :amount, extract(epoch FROM now()), :w_name || ' ' || :d_name);
COMMIT;
\endif

\elif :kind <= 92
-- Order-Status
\if {is_stored}
SELECT order_status(:w, :d, :c, :name);
\else
BEGIN ISOLATION LEVEL SERIALIZABLE READ ONLY;
\if :name
SELECT (array_agg(c ORDER BY first_name))[(count(*) + 1) / 2] AS c
  FROM customer WHERE w = :w AND d = :d AND last_name = 'name' || :name \gset
\endif
SELECT * FROM customer WHERE w = :w AND d = :d AND c = :c;
SELECT o, entered, carrier FROM orders WHERE w = :w AND d = :d AND c = :c ORDER BY o DESC LIMIT 1 \gset
SELECT * FROM order_line WHERE w = :w AND d = :d AND o = :o;
COMMIT;
\endif

\elif :kind <= 96
-- Delivery
\set carrier random(1, 10)
\if {is_stored}
SELECT delivery(:w, :carrier);
\else
BEGIN ISOLATION LEVEL SERIALIZABLE;
WITH oldest AS (
  DELETE FROM new_order WHERE ctid = ANY(ARRAY(
    SELECT (SELECT ctid FROM new_order WHERE w = :w AND d = district ORDER BY o LIMIT 1)
    FROM generate_series(1, 10) district)) RETURNING d, o)
SELECT coalesce(array_agg(d), '{{}}') AS ds, coalesce(array_agg(o), '{{}}') AS os FROM oldest \gset
WITH shipped AS (
  UPDATE orders SET carrier = :carrier FROM unnest(:ds::int[], :os::int[]) AS n(n_d, n_o)
  WHERE w = :w AND d = n_d AND o = n_o RETURNING d, o, c
), lines AS (
  UPDATE order_line l SET delivered = extract(epoch FROM now()) FROM shipped
  WHERE l.w = :w AND l.d = shipped.d AND l.o = shipped.o RETURNING l.d, c, amount)
UPDATE customer SET balance = balance + amount, delivery_count = delivery_count + 1
  FROM (SELECT d, c, sum(amount) AS amount FROM lines GROUP BY d, c) bill
  WHERE w = :w AND customer.d = bill.d AND customer.c = bill.c;
COMMIT;
\endif

\else
-- Stock-Level
\set threshold random(10, 20)
\if {is_stored}
SELECT stock_level(:w, :d, :threshold);
\else
BEGIN ISOLATION LEVEL SERIALIZABLE READ ONLY;
SELECT next_o FROM district WHERE w = :w AND d = :d \gset
SELECT count(*) FROM stock WHERE w = :w AND quantity < :threshold
  AND i = ANY(ARRAY(SELECT i FROM order_line WHERE w = :w AND d = :d AND o >= :next_o::int - 20 AND o < :next_o));
COMMIT;
\endif
\endif
