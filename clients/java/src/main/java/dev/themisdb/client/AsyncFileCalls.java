// Generated from FileCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.FileExport;
import dev.themisdb.client.generated.FileImport;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.RejectList;
import dev.themisdb.client.generated.RejectedRow;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What a client can do with files: exports and imports. */
abstract class AsyncFileCalls extends AsyncLoginCalls {

  AsyncFileCalls() {}

  /**
   * Creates a download URL for a query's rows.
   *
   * @param query the AQL query
   * @return a single-use download of a query's rows
   */
  public CompletableFuture<FileExport> createExport(String query) {
    return createExport(query, CallOptions.DEFAULT);
  }

  /**
   * Creates a download URL for a query's rows.
   *
   * @param query the AQL query
   * @param options the options of this call
   * @return a single-use download of a query's rows
   */
  public CompletableFuture<FileExport> createExport(String query, CallOptions options) {
    return createExport(query, CreateExportOptions.DEFAULT, options);
  }

  /**
   * Creates a download URL for a query's rows.
   *
   * @param query the AQL query
   * @param more what may be given beside that
   * @return a single-use download of a query's rows
   */
  public CompletableFuture<FileExport> createExport(String query, CreateExportOptions more) {
    return createExport(query, more, CallOptions.DEFAULT);
  }

  /**
   * Creates a download URL for a query's rows.
   *
   * <p>The query starts at once, and errors before its first rows are returned here. Queries that
   * write are rejected. The URL is valid for one download from the responding node, which must
   * start within a minute.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#QUERY_STOPPED}, or what any call fails with.
   *
   * @param query the AQL query
   * @param more what may be given beside that
   * @param options the options of this call
   * @return a single-use download of a query's rows
   */
  public CompletableFuture<FileExport> createExport(
      String query, CreateExportOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.CREATE_EXPORT, options);
    ask.member("query", query, null);
    ask.member("params", more.params(), null);
    ask.member("format", more.format(), null);
    ask.member("file_name", more.fileName(), null);
    var separatorForm = RequestBuilder.form("[,;|\\t]", "a comma, a semicolon, a bar or a tab");
    ask.member("separator", more.separator(), separatorForm);
    var decimalForm = RequestBuilder.form("[.,]", "a point or a comma");
    ask.member("decimal", more.decimal(), decimalForm);
    ask.member("memory_limit", more.memoryLimit(), null);
    ask.namespace();
    return run(() -> ask.answer(core(), FileExport.class));
  }

  /**
   * Creates a file import.
   *
   * @param fileName the file's name
   * @param size its size in bytes. An empty file is rejected unless that is allowed
   * @return a file import
   */
  public CompletableFuture<FileImport> createImport(String fileName, long size) {
    return createImport(fileName, size, CallOptions.DEFAULT);
  }

  /**
   * Creates a file import.
   *
   * @param fileName the file's name
   * @param size its size in bytes. An empty file is rejected unless that is allowed
   * @param options the options of this call
   * @return a file import
   */
  public CompletableFuture<FileImport> createImport(
      String fileName, long size, CallOptions options) {
    return createImport(fileName, size, CreateImportOptions.DEFAULT, options);
  }

  /**
   * Creates a file import.
   *
   * @param fileName the file's name
   * @param size its size in bytes. An empty file is rejected unless that is allowed
   * @param more what may be given beside that
   * @return a file import
   */
  public CompletableFuture<FileImport> createImport(
      String fileName, long size, CreateImportOptions more) {
    return createImport(fileName, size, more, CallOptions.DEFAULT);
  }

  /**
   * Creates a file import.
   *
   * <p>The response gives the size and number of the parts to upload.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_LIMIT}, or what any call fails with.
   *
   * @param fileName the file's name
   * @param size its size in bytes. An empty file is rejected unless that is allowed
   * @param more what may be given beside that
   * @param options the options of this call
   * @return a file import
   */
  public CompletableFuture<FileImport> createImport(
      String fileName, long size, CreateImportOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.CREATE_IMPORT, options);
    ask.member("file_name", fileName, null);
    ask.member("size", size, null);
    ask.member("allow_empty", more.allowEmpty(), null);
    return run(() -> ask.answer(core(), FileImport.class));
  }

  /**
   * Gets the status of an import.
   *
   * @param importId the id of the import, as received
   * @return a file import
   */
  public CompletableFuture<FileImport> getImport(String importId) {
    return getImport(importId, CallOptions.DEFAULT);
  }

  /**
   * Gets the status of an import.
   *
   * @param importId the id of the import, as received
   * @param options the options of this call
   * @return a file import
   */
  public CompletableFuture<FileImport> getImport(String importId, CallOptions options) {
    return getImport(importId, GetImportOptions.DEFAULT, options);
  }

  /**
   * Gets the status of an import.
   *
   * @param importId the id of the import, as received
   * @param more what may be given beside that
   * @return a file import
   */
  public CompletableFuture<FileImport> getImport(String importId, GetImportOptions more) {
    return getImport(importId, more, CallOptions.DEFAULT);
  }

  /**
   * Gets the status of an import.
   *
   * <p>Includes its preview, questions or progress, depending on its state.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, or what any call fails with.
   *
   * @param importId the id of the import, as received
   * @param more what may be given beside that
   * @param options the options of this call
   * @return a file import
   */
  public CompletableFuture<FileImport> getImport(
      String importId, GetImportOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.GET_IMPORT, options);
    var importIdForm =
        RequestBuilder.form(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    ask.path("import_id", importId, importIdForm);
    ask.query("max_wait_ms", RequestBuilder.millis(more.maxWait()), null);
    return run(() -> ask.answer(core(), FileImport.class));
  }

  /**
   * Deletes an import and its file.
   *
   * @param importId the id of the import, as received
   * @return a file import
   */
  public CompletableFuture<FileImport> deleteImport(String importId) {
    return deleteImport(importId, CallOptions.DEFAULT);
  }

  /**
   * Deletes an import and its file.
   *
   * <p>Cancels any work in progress. Stored rows are kept.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, or what any call fails with.
   *
   * @param importId the id of the import, as received
   * @param options the options of this call
   * @return a file import
   */
  public CompletableFuture<FileImport> deleteImport(String importId, CallOptions options) {
    var ask = new RequestBuilder(Operation.DELETE_IMPORT, options);
    var importIdForm =
        RequestBuilder.form(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    ask.path("import_id", importId, importIdForm);
    return run(() -> ask.answer(core(), FileImport.class));
  }

  /**
   * Uploads a part of an import's file.
   *
   * @param importId the id of the import, as received
   * @param part which part it is, from 0
   * @param data its bytes in base64: the import's part size, or the remainder for the last part
   * @return a file import
   */
  public CompletableFuture<FileImport> sendImportPart(String importId, int part, String data) {
    return sendImportPart(importId, part, data, CallOptions.DEFAULT);
  }

  /**
   * Uploads a part of an import's file.
   *
   * <p>Parts may be sent in any order, concurrently and repeatedly. Once complete, the file is
   * immutable.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, {@link ErrorCode#IMPORT_CONFLICT}, {@link
   * ErrorCode#IMPORT_LIMIT}, or what any call fails with.
   *
   * @param importId the id of the import, as received
   * @param part which part it is, from 0
   * @param data its bytes in base64: the import's part size, or the remainder for the last part
   * @param options the options of this call
   * @return a file import
   */
  public CompletableFuture<FileImport> sendImportPart(
      String importId, int part, String data, CallOptions options) {
    var ask = new RequestBuilder(Operation.SEND_IMPORT_PART, options);
    var importIdForm =
        RequestBuilder.form(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    ask.path("import_id", importId, importIdForm);
    ask.member("part", part, null);
    ask.member("data", data, null);
    return run(() -> ask.answer(core(), FileImport.class));
  }

  /**
   * Starts previewing an import.
   *
   * @param importId the id of the import, as received
   * @return a file import
   */
  public CompletableFuture<FileImport> previewImport(String importId) {
    return previewImport(importId, CallOptions.DEFAULT);
  }

  /**
   * Starts previewing an import.
   *
   * @param importId the id of the import, as received
   * @param options the options of this call
   * @return a file import
   */
  public CompletableFuture<FileImport> previewImport(String importId, CallOptions options) {
    return previewImport(importId, PreviewImportOptions.DEFAULT, options);
  }

  /**
   * Starts previewing an import.
   *
   * @param importId the id of the import, as received
   * @param more what may be given beside that
   * @return a file import
   */
  public CompletableFuture<FileImport> previewImport(String importId, PreviewImportOptions more) {
    return previewImport(importId, more, CallOptions.DEFAULT);
  }

  /**
   * Starts previewing an import.
   *
   * <p>Reads the whole file and writes nothing. The import is {@code reading}, then {@code
   * previewed}, {@code unclear} or {@code failed}. A preview with different options replaces one in
   * progress.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, {@link ErrorCode#IMPORT_CONFLICT}, or what
   * any call fails with.
   *
   * @param importId the id of the import, as received
   * @param more what may be given beside that
   * @param options the options of this call
   * @return a file import
   */
  public CompletableFuture<FileImport> previewImport(
      String importId, PreviewImportOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.PREVIEW_IMPORT, options);
    var importIdForm =
        RequestBuilder.form(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    ask.path("import_id", importId, importIdForm);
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
    return run(() -> ask.answer(core(), FileImport.class));
  }

  /**
   * Starts loading the rows of an import.
   *
   * @param importId the id of the import, as received
   * @param collection the target collection; it is created if missing
   * @return a file import
   */
  public CompletableFuture<FileImport> startImport(String importId, String collection) {
    return startImport(importId, collection, CallOptions.DEFAULT);
  }

  /**
   * Starts loading the rows of an import.
   *
   * @param importId the id of the import, as received
   * @param collection the target collection; it is created if missing
   * @param options the options of this call
   * @return a file import
   */
  public CompletableFuture<FileImport> startImport(
      String importId, String collection, CallOptions options) {
    return startImport(importId, collection, StartImportOptions.DEFAULT, options);
  }

  /**
   * Starts loading the rows of an import.
   *
   * @param importId the id of the import, as received
   * @param collection the target collection; it is created if missing
   * @param more what may be given beside that
   * @return a file import
   */
  public CompletableFuture<FileImport> startImport(
      String importId, String collection, StartImportOptions more) {
    return startImport(importId, collection, more, CallOptions.DEFAULT);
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
   * @param collection the target collection; it is created if missing
   * @param more what may be given beside that
   * @param options the options of this call
   * @return a file import
   */
  public CompletableFuture<FileImport> startImport(
      String importId, String collection, StartImportOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.START_IMPORT, options);
    var importIdForm =
        RequestBuilder.form(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    ask.path("import_id", importId, importIdForm);
    ask.member("collection", collection, RequestBuilder.NAME);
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

  /**
   * Cancels an import's work in progress.
   *
   * @param importId the id of the import, as received
   * @return a file import
   */
  public CompletableFuture<FileImport> cancelImport(String importId) {
    return cancelImport(importId, CallOptions.DEFAULT);
  }

  /**
   * Cancels an import's work in progress.
   *
   * <p>The file and the stored rows are kept; there may be a few thousand more rows than were
   * counted.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, or what any call fails with.
   *
   * @param importId the id of the import, as received
   * @param options the options of this call
   * @return a file import
   */
  public CompletableFuture<FileImport> cancelImport(String importId, CallOptions options) {
    var ask = new RequestBuilder(Operation.CANCEL_IMPORT, options);
    var importIdForm =
        RequestBuilder.form(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    ask.path("import_id", importId, importIdForm);
    return run(() -> ask.answer(core(), FileImport.class));
  }

  /**
   * Lists the rejected rows of an import.
   *
   * @param importId the id of the import, as received
   * @return the rows, in the order of the file
   */
  public CompletableFuture<List<RejectedRow>> listImportRejects(String importId) {
    return listImportRejects(importId, CallOptions.DEFAULT);
  }

  /**
   * Lists the rejected rows of an import.
   *
   * <p>The rows rejected by the latest load, or found invalid by a preview; at most 100,000 rows or
   * 32 MiB.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, or what any call fails with.
   *
   * @param importId the id of the import, as received
   * @param options the options of this call
   * @return the rows, in the order of the file
   */
  public CompletableFuture<List<RejectedRow>> listImportRejects(
      String importId, CallOptions options) {
    var ask = new RequestBuilder(Operation.LIST_IMPORT_REJECTS, options);
    var importIdForm =
        RequestBuilder.form(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    ask.path("import_id", importId, importIdForm);
    return run(() -> ask.pages(core(), RejectList.class, RejectList::items, RejectList::cursor));
  }
}
