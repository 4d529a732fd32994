package dev.themisdb.client.core;

/** Keeps the cursor of an idle reader alive, or closes it. Throws nothing. */
public interface CursorKeepAlive {

  /** Asks for a row, by {@link Rows#fetchOne}, so that the server goes on to keep the query. */
  void renew();

  /** Ends the query, by {@link Rows#close}. */
  void close();
}
