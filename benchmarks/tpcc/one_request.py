"""New-Order and Payment as one atomic statement each, whose parameters are the input."""

from __future__ import annotations

from typing import Final

from benchmarks.tpcc.data import Row

_NEW_ORDER: Final = """
LET site = DOCUMENT("district", CONCAT(@w, "-", @d))
LET buyer = DOCUMENT("customer", CONCAT(site._key, "-", @c))
LET order = {_key: CONCAT(site._key, "-", site.next_o), w: @w, d: @d, o: site.next_o}
LET items = DOCUMENT("item", @lines[* RETURN TO_STRING(CURRENT.i)])
LET taken = (
  FOR line IN @lines
  COLLECT key = CONCAT(line.supply_w, "-", line.i) AGGREGATE sold = SUM(line.quantity), n = COUNT()
  FOR s IN stock FILTER s._key == key
  UPDATE s WITH {
    quantity: s.quantity - sold + (s.quantity - sold < 10 ? 91 : 0), ytd: s.ytd + sold,
    order_count: s.order_count + n, remote_count: s.remote_count + (s.w == @w ? 0 : n)
  } IN stock
  RETURN {key, info: SUBSTRING(s.info, 24 * (@d - 1), 24)})
LET infos = ZIP(taken[*].key, taken[*].info)
LET entered = (
  FOR line IN @lines
  INSERT MERGE(order, line, {
    _key: CONCAT(order._key, "-", line.number), amount: line.quantity * items[line.number - 1].price,
    delivered: null, info: infos[CONCAT(line.supply_w, "-", line.i)]
  }) INTO order_line)
INSERT order INTO new_order
INSERT MERGE(order, {c: @c, entered: @now, carrier: null, line_count: LENGTH(@lines)}) INTO orders
UPDATE site WITH {next_o: order.o + 1} IN district
RETURN [DOCUMENT("warehouse", TO_STRING(@w)).tax, site.tax, buyer.discount, buyer.last_name, buyer.credit]"""
_BY_NUMBER: Final = 'LET c = DOCUMENT("customer", CONCAT(@c_w, "-", @c_d, "-", @customer))'
_BY_NAME: Final = """
LET named = (
  FOR n IN customer FILTER n.w == @c_w && n.d == @c_d && n.last_name == @customer SORT n.first_name RETURN n)
LET c = named[FLOOR((LENGTH(named) - 1) / 2)]"""
_PAYMENT: Final = """
LET w = DOCUMENT("warehouse", TO_STRING(@w))
LET d = DOCUMENT("district", CONCAT(@w, "-", @d))
INSERT {
  _key: @receipt, w: @w, d: @d, c_w: @c_w, c_d: @c_d, c: c.c, amount: @amount, paid: @now,
  data: CONCAT(w.name, " ", d.name)
} INTO history
UPDATE w WITH {ytd: w.ytd + @amount} IN warehouse
UPDATE d WITH {ytd: d.ytd + @amount} IN district
UPDATE c WITH {
  balance: c.balance - @amount, ytd: c.ytd + @amount, payment_count: c.payment_count + 1,
  data: c.credit == "BC" ? LEFT(CONCAT_SEPARATOR(" ", c.c, c.d, c.w, @amount, c.data), 500) : c.data
} IN customer
RETURN [c.first_name, c.last_name, c.address, NEW.balance]"""


def statement(entered: Row) -> str:
    """Return the statement for the input of a New-Order or a Payment."""
    if "lines" in entered:
        return _NEW_ORDER
    return (_BY_NUMBER if isinstance(entered["customer"], int) else _BY_NAME) + _PAYMENT
