// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.FileExport;
import dev.themisdb.client.generated.FileImport;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.RejectList;
import dev.themisdb.client.generated.RejectedRow;
import java.util.List;

/** The client's methods for files: exports and imports. */
abstract class FileCalls extends LoginCalls {

  FileCalls() {}

  /**
   * Creates a download URL for a query's rows.
   *
   * @param query the AQL query
   * @return a single-use download of a query's rows
   */
  public FileExport createExport(String query) {
    return createExport(query, CallOptions.DEFAULT);
  }

  /**
   * Creates a download URL for a query's rows.
   *
   * @param query the AQL query
   * @param options the call options
   * @return a single-use download of a query's rows
   */
  public FileExport createExport(String query, CallOptions options) {
    return createExport(query, CreateExportOptions.DEFAULT, options);
  }

  /**
   * Creates a download URL for a query's rows.
   *
   * @param query the AQL query
   * @param arguments the optional arguments
   * @return a single-use download of a query's rows
   */
  public FileExport createExport(String query, CreateExportOptions arguments) {
    return createExport(query, arguments, CallOptions.DEFAULT);
  }

  /**
   * Creates a download URL for a query's rows.
   *
   * <p>The query starts at once, and errors before its first rows are returned here. Queries that
   * write are rejected. The URL is valid for one download from the responding node, which must
   * start within a minute.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#QUERY_STOPPED}, or an error common to all calls.
   *
   * @param query the AQL query
   * @param arguments the optional arguments
   * @param options the call options
   * @return a single-use download of a query's rows
   */
  public FileExport createExport(String query, CreateExportOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.CREATE_EXPORT, options);
    request.member("query", query, null);
    request.member("params", arguments.params(), null);
    request.member("format", arguments.format(), null);
    request.member("file_name", arguments.fileName(), null);
    var separatorForm = RequestBuilder.pattern("[,;|\\t]", "a comma, a semicolon, a bar or a tab");
    request.member("separator", arguments.separator(), separatorForm);
    var decimalForm = RequestBuilder.pattern("[.,]", "a point or a comma");
    request.member("decimal", arguments.decimal(), decimalForm);
    request.member("memory_limit", arguments.memoryLimit(), null);
    request.namespace();
    return run(() -> request.send(core(), FileExport.class));
  }

  /**
   * Creates a file import.
   *
   * @param fileName the file's name
   * @param size its size in bytes. An empty file is rejected unless that is allowed
   * @return a file import
   */
  public FileImport createImport(String fileName, long size) {
    return createImport(fileName, size, CallOptions.DEFAULT);
  }

  /**
   * Creates a file import.
   *
   * @param fileName the file's name
   * @param size its size in bytes. An empty file is rejected unless that is allowed
   * @param options the call options
   * @return a file import
   */
  public FileImport createImport(String fileName, long size, CallOptions options) {
    return createImport(fileName, size, CreateImportOptions.DEFAULT, options);
  }

  /**
   * Creates a file import.
   *
   * @param fileName the file's name
   * @param size its size in bytes. An empty file is rejected unless that is allowed
   * @param arguments the optional arguments
   * @return a file import
   */
  public FileImport createImport(String fileName, long size, CreateImportOptions arguments) {
    return createImport(fileName, size, arguments, CallOptions.DEFAULT);
  }

  /**
   * Creates a file import.
   *
   * <p>The response gives the size and number of the parts to upload.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_LIMIT}, or an error common to all calls.
   *
   * @param fileName the file's name
   * @param size its size in bytes. An empty file is rejected unless that is allowed
   * @param arguments the optional arguments
   * @param options the call options
   * @return a file import
   */
  public FileImport createImport(
      String fileName, long size, CreateImportOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.CREATE_IMPORT, options);
    request.member("file_name", fileName, null);
    request.member("size", size, null);
    request.member("allow_empty", arguments.allowEmpty(), null);
    return run(() -> request.send(core(), FileImport.class));
  }

  /**
   * Gets the status of an import.
   *
   * @param importId the id of the import, as received
   * @return a file import
   */
  public FileImport getImport(String importId) {
    return getImport(importId, CallOptions.DEFAULT);
  }

  /**
   * Gets the status of an import.
   *
   * @param importId the id of the import, as received
   * @param options the call options
   * @return a file import
   */
  public FileImport getImport(String importId, CallOptions options) {
    return getImport(importId, GetImportOptions.DEFAULT, options);
  }

  /**
   * Gets the status of an import.
   *
   * @param importId the id of the import, as received
   * @param arguments the optional arguments
   * @return a file import
   */
  public FileImport getImport(String importId, GetImportOptions arguments) {
    return getImport(importId, arguments, CallOptions.DEFAULT);
  }

  /**
   * Gets the status of an import.
   *
   * <p>Includes its preview, questions or progress, depending on its state.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, or an error common to all calls.
   *
   * @param importId the id of the import, as received
   * @param arguments the optional arguments
   * @param options the call options
   * @return a file import
   */
  public FileImport getImport(String importId, GetImportOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.GET_IMPORT, options);
    var importIdForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    request.path("import_id", importId, importIdForm);
    request.query("max_wait_ms", RequestBuilder.millis(arguments.maxWait()), null);
    return run(() -> request.send(core(), FileImport.class));
  }

  /**
   * Deletes an import and its file.
   *
   * @param importId the id of the import, as received
   * @return a file import
   */
  public FileImport deleteImport(String importId) {
    return deleteImport(importId, CallOptions.DEFAULT);
  }

  /**
   * Deletes an import and its file.
   *
   * <p>Cancels any work in progress. Stored rows are kept.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, or an error common to all calls.
   *
   * @param importId the id of the import, as received
   * @param options the call options
   * @return a file import
   */
  public FileImport deleteImport(String importId, CallOptions options) {
    var request = new RequestBuilder(Operation.DELETE_IMPORT, options);
    var importIdForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    request.path("import_id", importId, importIdForm);
    return run(() -> request.send(core(), FileImport.class));
  }

  /**
   * Uploads a part of an import's file.
   *
   * @param importId the id of the import, as received
   * @param part which part it is, from 0
   * @param data its bytes in base64: the import's part size, or the remainder for the last part
   * @return a file import
   */
  public FileImport sendImportPart(String importId, int part, String data) {
    return sendImportPart(importId, part, data, CallOptions.DEFAULT);
  }

  /**
   * Uploads a part of an import's file.
   *
   * <p>Parts may be sent in any order, concurrently and repeatedly. Once complete, the file is
   * immutable.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, {@link ErrorCode#IMPORT_CONFLICT}, {@link
   * ErrorCode#IMPORT_LIMIT}, or an error common to all calls.
   *
   * @param importId the id of the import, as received
   * @param part which part it is, from 0
   * @param data its bytes in base64: the import's part size, or the remainder for the last part
   * @param options the call options
   * @return a file import
   */
  public FileImport sendImportPart(String importId, int part, String data, CallOptions options) {
    var request = new RequestBuilder(Operation.SEND_IMPORT_PART, options);
    var importIdForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    request.path("import_id", importId, importIdForm);
    request.member("part", part, null);
    request.member("data", data, null);
    return run(() -> request.send(core(), FileImport.class));
  }

  /**
   * Starts previewing an import.
   *
   * @param importId the id of the import, as received
   * @return a file import
   */
  public FileImport previewImport(String importId) {
    return previewImport(importId, CallOptions.DEFAULT);
  }

  /**
   * Starts previewing an import.
   *
   * @param importId the id of the import, as received
   * @param options the call options
   * @return a file import
   */
  public FileImport previewImport(String importId, CallOptions options) {
    return previewImport(importId, PreviewImportOptions.DEFAULT, options);
  }

  /**
   * Starts previewing an import.
   *
   * @param importId the id of the import, as received
   * @param arguments the optional arguments
   * @return a file import
   */
  public FileImport previewImport(String importId, PreviewImportOptions arguments) {
    return previewImport(importId, arguments, CallOptions.DEFAULT);
  }

  /**
   * Starts previewing an import.
   *
   * <p>Reads the whole file and writes nothing. The import is {@code reading}, then {@code
   * previewed}, {@code unclear} or {@code failed}. A preview with different options replaces one in
   * progress.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, {@link ErrorCode#IMPORT_CONFLICT}, or an
   * error common to all calls.
   *
   * @param importId the id of the import, as received
   * @param arguments the optional arguments
   * @param options the call options
   * @return a file import
   */
  public FileImport previewImport(
      String importId, PreviewImportOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.PREVIEW_IMPORT, options);
    var importIdForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    request.path("import_id", importId, importIdForm);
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
    return run(() -> request.send(core(), FileImport.class));
  }

  /**
   * Starts loading the rows of an import.
   *
   * @param importId the id of the import, as received
   * @param collection the target collection; it is created if missing
   * @return a file import
   */
  public FileImport startImport(String importId, String collection) {
    return startImport(importId, collection, CallOptions.DEFAULT);
  }

  /**
   * Starts loading the rows of an import.
   *
   * @param importId the id of the import, as received
   * @param collection the target collection; it is created if missing
   * @param options the call options
   * @return a file import
   */
  public FileImport startImport(String importId, String collection, CallOptions options) {
    return startImport(importId, collection, StartImportOptions.DEFAULT, options);
  }

  /**
   * Starts loading the rows of an import.
   *
   * @param importId the id of the import, as received
   * @param collection the target collection; it is created if missing
   * @param arguments the optional arguments
   * @return a file import
   */
  public FileImport startImport(String importId, String collection, StartImportOptions arguments) {
    return startImport(importId, collection, arguments, CallOptions.DEFAULT);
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
   * @param collection the target collection; it is created if missing
   * @param arguments the optional arguments
   * @param options the call options
   * @return a file import
   */
  public FileImport startImport(
      String importId, String collection, StartImportOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.START_IMPORT, options);
    var importIdForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    request.path("import_id", importId, importIdForm);
    request.member("collection", collection, RequestBuilder.NAME);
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

  /**
   * Cancels an import's work in progress.
   *
   * @param importId the id of the import, as received
   * @return a file import
   */
  public FileImport cancelImport(String importId) {
    return cancelImport(importId, CallOptions.DEFAULT);
  }

  /**
   * Cancels an import's work in progress.
   *
   * <p>The file and the stored rows are kept; there may be a few thousand more rows than were
   * counted.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, or an error common to all calls.
   *
   * @param importId the id of the import, as received
   * @param options the call options
   * @return a file import
   */
  public FileImport cancelImport(String importId, CallOptions options) {
    var request = new RequestBuilder(Operation.CANCEL_IMPORT, options);
    var importIdForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    request.path("import_id", importId, importIdForm);
    return run(() -> request.send(core(), FileImport.class));
  }

  /**
   * Lists the rejected rows of an import.
   *
   * @param importId the id of the import, as received
   * @return the rows, in the order of the file
   */
  public List<RejectedRow> listImportRejects(String importId) {
    return listImportRejects(importId, CallOptions.DEFAULT);
  }

  /**
   * Lists the rejected rows of an import.
   *
   * <p>The rows rejected by the latest load, or found invalid by a preview; at most 100,000 rows or
   * 32 MiB.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, or an error common to all calls.
   *
   * @param importId the id of the import, as received
   * @param options the call options
   * @return the rows, in the order of the file
   */
  public List<RejectedRow> listImportRejects(String importId, CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_IMPORT_REJECTS, options);
    var importIdForm =
        RequestBuilder.pattern(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    request.path("import_id", importId, importIdForm);
    return run(
        () -> request.pages(core(), RejectList.class, RejectList::items, RejectList::cursor));
  }
}
