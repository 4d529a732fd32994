-- The steps of transactions.sql as stored routines. New-Order is a procedure, because a function cannot roll back.

CREATE PROCEDURE new_order(_w int, _d int, _c int, _suppliers int[], _items int[], _quantities int[], OUT result text)
LANGUAGE plpgsql AS $$
DECLARE
  buyer record; _o bigint; _tax bigint; prices bigint[];
BEGIN
  SELECT tax, discount, last_name, credit INTO buyer
    FROM warehouse JOIN customer USING (w) WHERE w = _w AND d = _d AND c = _c;
  UPDATE district SET next_o = next_o + 1 WHERE w = _w AND d = _d RETURNING next_o - 1, tax INTO _o, _tax;
  SELECT array_agg(price ORDER BY number) INTO prices
    FROM unnest(_items) WITH ORDINALITY AS line(i, number) JOIN item USING (i);
  IF cardinality(prices) < cardinality(_items) THEN
    ROLLBACK;
    RETURN;
  END IF;
  WITH taken AS (
    UPDATE stock s SET
      quantity = s.quantity - sold + CASE WHEN s.quantity - sold < 10 THEN 91 ELSE 0 END, ytd = ytd + sold,
      order_count = order_count + n, remote_count = remote_count + CASE WHEN s.w = _w THEN 0 ELSE n END
    FROM (SELECT w, i, sum(quantity) AS sold, count(*) AS n
          FROM unnest(_suppliers, _items, _quantities) AS line(w, i, quantity) GROUP BY w, i) line
    WHERE s.w = line.w AND s.i = line.i RETURNING s.w, s.i, substr(info, 24 * _d - 23, 24) AS info)
  INSERT INTO order_line SELECT _w, _d, _o, number, i, w, quantity, quantity * price, NULL, info
    FROM unnest(_suppliers, _items, _quantities, prices) WITH ORDINALITY AS line(w, i, quantity, price, number)
    JOIN taken USING (w, i);
  INSERT INTO orders VALUES (_w, _d, _o, _c, extract(epoch FROM now()), NULL, cardinality(_items));
  INSERT INTO new_order VALUES (_w, _d, _o);
  result := (_o, _tax, buyer);
END $$;

CREATE FUNCTION customer_by_name(_w int, _d int, _name int) RETURNS int LANGUAGE plpgsql STABLE AS $$
BEGIN
  RETURN (SELECT (array_agg(c ORDER BY first_name))[(count(*) + 1) / 2]
    FROM customer WHERE w = _w AND d = _d AND last_name = 'name' || _name);
END $$;

CREATE FUNCTION payment(_w int, _d int, _c_w int, _c_d int, _c int, _name int, _amount int) RETURNS record
LANGUAGE plpgsql AS $$
DECLARE
  house record; site record; payer record;
BEGIN
  UPDATE warehouse SET ytd = ytd + _amount WHERE w = _w RETURNING name, address INTO house;
  UPDATE district SET ytd = ytd + _amount WHERE w = _w AND d = _d RETURNING name, address INTO site;
  IF _name > 0 THEN
    _c := customer_by_name(_c_w, _c_d, _name);
  END IF;
  UPDATE customer SET
      balance = balance - _amount, ytd = ytd + _amount, payment_count = payment_count + 1,
      data = CASE credit WHEN 'BC' THEN left(concat_ws(' ', c, d, w, _amount, data), 500) ELSE data END
    WHERE w = _c_w AND d = _c_d AND c = _c RETURNING first_name, last_name, address, balance INTO payer;
  INSERT INTO history
    VALUES (_w, _d, _c_w, _c_d, _c, _amount, extract(epoch FROM now()), house.name || ' ' || site.name);
  RETURN (house.address, site.address, payer);
END $$;

CREATE FUNCTION order_status(_w int, _d int, _c int, _name int) RETURNS record LANGUAGE plpgsql STABLE AS $$
DECLARE
  buyer customer; newest orders;
BEGIN
  IF _name > 0 THEN
    _c := customer_by_name(_w, _d, _name);
  END IF;
  SELECT * INTO buyer FROM customer WHERE w = _w AND d = _d AND c = _c;
  SELECT * INTO newest FROM orders WHERE w = _w AND d = _d AND c = _c ORDER BY o DESC LIMIT 1;
  RETURN (buyer, newest, ARRAY(SELECT l FROM order_line l WHERE w = _w AND d = _d AND o = newest.o));
END $$;

CREATE FUNCTION delivery(_w int, _carrier int) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  WITH oldest AS (
    DELETE FROM new_order WHERE ctid = ANY(ARRAY(
      SELECT (SELECT ctid FROM new_order WHERE w = _w AND d = district ORDER BY o LIMIT 1)
      FROM generate_series(1, 10) district)) RETURNING d AS n_d, o AS n_o
  ), shipped AS (
    UPDATE orders SET carrier = _carrier FROM oldest WHERE w = _w AND d = n_d AND o = n_o RETURNING d, o, c
  ), lines AS (
    UPDATE order_line l SET delivered = extract(epoch FROM now()) FROM shipped
    WHERE l.w = _w AND l.d = shipped.d AND l.o = shipped.o RETURNING l.d, c, amount)
  UPDATE customer SET balance = balance + amount, delivery_count = delivery_count + 1
    FROM (SELECT d, c, sum(amount) AS amount FROM lines GROUP BY d, c) bill
    WHERE w = _w AND customer.d = bill.d AND customer.c = bill.c;
END $$;

CREATE FUNCTION stock_level(_w int, _d int, _threshold int) RETURNS bigint LANGUAGE plpgsql STABLE AS $$
DECLARE
  _next_o bigint := (SELECT next_o FROM district WHERE w = _w AND d = _d);
BEGIN
  RETURN (SELECT count(*) FROM stock WHERE w = _w AND quantity < _threshold
    AND i = ANY(ARRAY(SELECT i FROM order_line WHERE w = _w AND d = _d AND o >= _next_o - 20 AND o < _next_o)));
END $$;
