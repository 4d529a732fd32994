// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.FileImport;
import dev.themisdb.client.generated.Operation;

/** The handle's methods for files: exports and imports. */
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
   * @param options the call options
   * @return a file import
   */
  public FileImport startImport(String importId, CallOptions options) {
    return startImport(importId, StartImportOptions.DEFAULT, options);
  }

  /**
   * Starts loading the rows of an import.
   *
   * @param importId the id of the import, as received
   * @param arguments the optional arguments
   * @return a file import
   */
  public FileImport startImport(String importId, StartImportOptions arguments) {
    return startImport(importId, arguments, CallOptions.DEFAULT);
  }

  /**
   * Starts loading the rows of an import.
   *
   * <p>The import is {@code loading}, then {@code done}, {@code unclear} (nothing was written) or
   * {@code failed}. It is not a transaction. Repeating the request has no effect while it is {@code
   * loading} or {@code done}; after a failure it stores the missing rows.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#IMPORT_NOT_FOUND}, {@link
   * ErrorCode#IMPORT_CONFLICT}, or an error common to all calls.
   *
   * @param importId the id of the import, as received
   * @param arguments the optional arguments
   * @param options the call options
   * @return a file import
   */
  public FileImport startImport(
      String importId, StartImportOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.START_IMPORT, options.within(namespace()));
    var importIdForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    request.path("import_id", importId, importIdForm);
    request.member("collection", name(), RequestBuilder.NAME);
    request.option("key", arguments.key(), null);
    request.option("edge_from", arguments.edgeFrom(), null);
    request.option("edge_to", arguments.edgeTo(), null);
    request.option("on_duplicate", arguments.onDuplicate(), null);
    request.option("table", arguments.table(), null);
    request.option("model", arguments.model(), RequestBuilder.MODEL);
    request.option("reject_faulty", arguments.rejectFaulty(), null);
    request.option("format", arguments.format(), null);
    request.option("encoding", arguments.encoding(), null);
    request.option("separator", arguments.separator(), null);
    request.option("header", arguments.header(), null);
    request.option("last_row", arguments.lastRow(), null);
    var decimalForm = RequestBuilder.pattern("[.,]", "a point or a comma");
    request.option("decimal", arguments.decimal(), decimalForm);
    var datesForm =
        RequestBuilder.pattern("(day|month|year)-first", "day-first, month-first or year-first");
    request.option("dates", arguments.dates(), datesForm);
    request.option("types", arguments.types(), null);
    request.option("nulls", arguments.nulls(), null);
    request.option("sheet", arguments.sheet(), null);
    request.option("records", arguments.records(), null);
    request.option("staged", arguments.staged(), null);
    request.namespace();
    return run(() -> request.send(core(), FileImport.class));
  }
}
