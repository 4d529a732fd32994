"""The five transactions as one script each, whose parameters are the input. `procedures.sql` is PostgreSQL's form."""

from __future__ import annotations

from typing import Final

from benchmarks.tpcc.data import DISTRICTS, Row

UNKNOWN_ITEM: Final = "unknown item"
_NEW_ORDER: Final = """
LET w = DOCUMENT("warehouse", TO_STRING(@w))
LET d = DOCUMENT("district", CONCAT(@w, "-", @d))
LET c = DOCUMENT("customer", CONCAT(d._key, "-", @c))
LET items = DOCUMENT("item", @lines[* RETURN TO_STRING(CURRENT.i)])
LET order = {_key: CONCAT(d._key, "-", d.next_o), w: @w, d: @d, o: d.next_o};
UPDATE d WITH {next_o: d.next_o + 1} IN district;
ASSERT(LENGTH(items) == LENGTH(@lines), "unknown item");
LET infos = MERGE(
  FOR line IN @lines
  COLLECT key = CONCAT(line.supply_w, "-", line.i) AGGREGATE sold = SUM(line.quantity), n = COUNT()
  FOR s IN stock FILTER s._key == key
  UPDATE s WITH {
    quantity: s.quantity - sold + (s.quantity - sold < 10 ? 91 : 0), ytd: s.ytd + sold,
    order_count: s.order_count + n, remote_count: s.remote_count + (s.w == @w ? 0 : n)
  } IN stock
  RETURN {[key]: SUBSTRING(s.info, 24 * (@d - 1), 24)});
INSERT MERGE(order, {c: @c, entered: @now, carrier: null, line_count: LENGTH(@lines)}) INTO orders;
INSERT order INTO new_order;
FOR line IN @lines
INSERT MERGE(order, line, {
  _key: CONCAT(order._key, "-", line.number), amount: line.quantity * items[line.number - 1].price,
  delivered: null, info: infos[CONCAT(line.supply_w, "-", line.i)]
}) INTO order_line;
RETURN [order.o, w.tax, d.tax, c.discount, c.last_name, c.credit]"""
_CUSTOMER_BY_NUMBER: Final = 'LET c = DOCUMENT("customer", CONCAT(@c_w, "-", @c_d, "-", @customer));'
_CUSTOMER_BY_NAME: Final = """
LET named = (
  FOR n IN customer FILTER n.w == @c_w && n.d == @c_d && n.last_name == @customer SORT n.first_name RETURN n)
LET c = named[FLOOR((LENGTH(named) - 1) / 2)];"""
_PAYMENT: Final = """
LET w = DOCUMENT("warehouse", TO_STRING(@w))
LET d = DOCUMENT("district", CONCAT(@w, "-", @d));
UPDATE w WITH {ytd: w.ytd + @amount} IN warehouse;
UPDATE d WITH {ytd: d.ytd + @amount} IN district;
UPDATE c WITH {
  balance: c.balance - @amount, ytd: c.ytd + @amount, payment_count: c.payment_count + 1,
  data: c.credit == "BC" ? LEFT(CONCAT_SEPARATOR(" ", c.c, c.d, c.w, @amount, c.data), 500) : c.data
} IN customer;
INSERT {
  _key: @receipt, w: @w, d: @d, c_w: @c_w, c_d: @c_d, c: c.c, amount: @amount, paid: @now,
  data: CONCAT(w.name, " ", d.name)
} INTO history;
RETURN [w.address, d.address, c.first_name, c.last_name, c.address, c.balance - @amount]"""
_ORDER_STATUS: Final = """
LET order = FIRST(FOR o IN orders FILTER o.w == @c_w && o.d == @c_d && o.c == c.c SORT o.o DESC LIMIT 1 RETURN o);
RETURN [c, order, (FOR l IN order_line FILTER l.w == @c_w && l.d == @c_d && l.o == order.o RETURN l)]"""
_OLDEST_ORDERS: Final = f"""
LET oldest = (
  FOR d IN 1..{DISTRICTS}
  RETURN FIRST(FOR n IN new_order FILTER n.w == @w && n.d == d SORT n.o LIMIT 1 RETURN n));"""
_DELIVERY: Final = """
LET shipped = (
  FOR n IN oldest FILTER n != null
  REMOVE n IN new_order
  UPDATE n._key WITH {carrier: @carrier} IN orders RETURN NEW);
LET bills = (
  FOR o IN shipped FOR l IN order_line FILTER l.w == @w && l.d == o.d && l.o == o.o
  UPDATE l WITH {delivered: @now} IN order_line
  COLLECT d = o.d, c = o.c AGGREGATE amount = SUM(l.amount)
  RETURN {customer: CONCAT_SEPARATOR("-", @w, d, c), amount});
FOR bill IN bills FOR c IN customer FILTER c._key == bill.customer
UPDATE c WITH {balance: c.balance + bill.amount, delivery_count: c.delivery_count + 1} IN customer"""
_STOCK_LEVEL: Final = """
LET next_o = DOCUMENT("district", CONCAT(@w, "-", @d)).next_o;
FOR l IN order_line FILTER l.w == @w && l.d == @d && l.o >= next_o - 20 && l.o < next_o
COLLECT i = l.i
FOR s IN stock FILTER s._key == CONCAT(@w, "-", i) && s.quantity < @threshold
COLLECT WITH COUNT INTO low RETURN low"""


def new_order(_entered: Row) -> str:
    """Return the script that enters an order, or fails with `UNKNOWN_ITEM`."""
    return _NEW_ORDER


def payment(entered: Row) -> str:
    """Return the script that books a payment."""
    return _customer(entered) + _PAYMENT


def order_status(entered: Row) -> str:
    """Return the script that reads a customer's last order."""
    return _customer(entered) + _ORDER_STATUS


def delivery(_entered: Row) -> str:
    """Return the script that delivers the oldest new order of each district."""
    return _OLDEST_ORDERS + _DELIVERY


def stock_level(_entered: Row) -> str:
    """Return the script that counts the items that are running out."""
    return _STOCK_LEVEL


def _customer(entered: Row) -> str:
    return _CUSTOMER_BY_NUMBER if isinstance(entered["customer"], int) else _CUSTOMER_BY_NAME
