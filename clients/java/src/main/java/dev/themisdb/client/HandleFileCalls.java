// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.FileImport;
import dev.themisdb.client.generated.Operation;

/** What a handle can do with files: exports and imports. */
abstract class HandleFileCalls extends HandleCollectionCalls {

  HandleFileCalls() {}

  /**
   * Starts loading the rows of an import.
   *
   * @param importId the id of the import, as received
   * @return a file import
   */
  public FileImport startImport(String importId) {
    return startImport(importId, CallOptions.DEFAULT);
  }

  /**
   * Starts loading the rows of an import.
   *
   * @param importId the id of the import, as received
   * @param options the options of this call
   * @return a file import
   */
  public FileImport startImport(String importId, CallOptions options) {
    return startImport(importId, StartImportOptions.DEFAULT, options);
  }

  /**
   * Starts loading the rows of an import.
   *
   * @param importId the id of the import, as received
   * @param more what may be given beside that
   * @return a file import
   */
  public FileImport startImport(String importId, StartImportOptions more) {
    return startImport(importId, more, CallOptions.DEFAULT);
  }

  /**
   * Starts loading the rows of an import.
   *
   * <p>The import is {@code loading}, then {@code done}, {@code unclear} (nothing was written) or
   * {@code failed}. It is not a transaction. Repeating the request has no effect while it is {@code
   * loading} or {@code done}; after a failure it stores the missing rows.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#IMPORT_NOT_FOUND}, {@link
   * ErrorCode#IMPORT_CONFLICT}, or what any call fails with.
   *
   * @param importId the id of the import, as received
   * @param more what may be given beside that
   * @param options the options of this call
   * @return a file import
   */
  public FileImport startImport(String importId, StartImportOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.START_IMPORT, options.within(namespace()));
    var importIdForm =
        RequestBuilder.form(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    ask.path("import_id", importId, importIdForm);
    ask.member("collection", name(), RequestBuilder.NAME);
    ask.option("key", more.key(), null);
    ask.option("edge_from", more.edgeFrom(), null);
    ask.option("edge_to", more.edgeTo(), null);
    ask.option("on_duplicate", more.onDuplicate(), null);
    ask.option("table", more.table(), null);
    ask.option("model", more.model(), RequestBuilder.MODEL);
    ask.option("reject_faulty", more.rejectFaulty(), null);
    ask.option("format", more.format(), null);
    ask.option("encoding", more.encoding(), null);
    ask.option("separator", more.separator(), null);
    ask.option("header", more.header(), null);
    ask.option("last_row", more.lastRow(), null);
    var decimalForm = RequestBuilder.form("[.,]", "a point or a comma");
    ask.option("decimal", more.decimal(), decimalForm);
    var datesForm =
        RequestBuilder.form("(day|month|year)-first", "day-first, month-first or year-first");
    ask.option("dates", more.dates(), datesForm);
    ask.option("types", more.types(), null);
    ask.option("nulls", more.nulls(), null);
    ask.option("sheet", more.sheet(), null);
    ask.option("records", more.records(), null);
    ask.namespace();
    return run(() -> ask.answer(core(), FileImport.class));
  }
}
