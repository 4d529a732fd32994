// Generated from FileCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.Ask;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.FileExport;
import dev.themisdb.client.generated.FileImport;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.RejectList;
import dev.themisdb.client.generated.RejectedRow;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What a client can do with files: exports and imports. */
abstract class AsyncFileCalls extends AsyncCollectionCalls {

  AsyncFileCalls() {}

  /**
   * Gets an address at which the rows of a query are a file.
   *
   * @param query the text in AQL
   * @return where the rows of a query can be downloaded, once
   */
  public CompletableFuture<FileExport> createExport(String query) {
    return createExport(query, CallOptions.DEFAULT);
  }

  /**
   * Gets an address at which the rows of a query are a file.
   *
   * @param query the text in AQL
   * @param options the options of this call
   * @return where the rows of a query can be downloaded, once
   */
  public CompletableFuture<FileExport> createExport(String query, CallOptions options) {
    return createExport(query, CreateExportOptions.DEFAULT, options);
  }

  /**
   * Gets an address at which the rows of a query are a file.
   *
   * @param query the text in AQL
   * @param more what may be given beside that
   * @return where the rows of a query can be downloaded, once
   */
  public CompletableFuture<FileExport> createExport(String query, CreateExportOptions more) {
    return createExport(query, more, CallOptions.DEFAULT);
  }

  /**
   * Gets an address at which the rows of a query are a file.
   *
   * <p>The query begins at once, and what is wrong with it up to its first rows is answered here.
   * One that writes is refused. The address is good for one download from the node that answered,
   * which has to begin within a minute.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#QUERY_STOPPED}, or what any call fails with.
   *
   * @param query the text in AQL
   * @param more what may be given beside that
   * @param options the options of this call
   * @return where the rows of a query can be downloaded, once
   */
  public CompletableFuture<FileExport> createExport(
      String query, CreateExportOptions more, CallOptions options) {
    Ask ask = new Ask(Operation.CREATE_EXPORT, options);
    ask.member("query", query, null);
    ask.member("params", more.params(), null);
    ask.member("format", more.format(), null);
    ask.member("file_name", more.fileName(), null);
    var separatorForm = Ask.form("[,;|\\t]", "a comma, a semicolon, a bar or a tab");
    ask.member("separator", more.separator(), separatorForm);
    var decimalForm = Ask.form("[.,]", "a point or a comma");
    ask.member("decimal", more.decimal(), decimalForm);
    ask.member("memory_limit", more.memoryLimit(), null);
    ask.namespace();
    return run(() -> ask.answer(core(), FileExport.class));
  }

  /**
   * Announces a file that is to be imported.
   *
   * @param fileName what the file is called
   * @param size how many bytes it has. An empty file is refused
   * @return a file on its way into a collection
   */
  public CompletableFuture<FileImport> createImport(String fileName, long size) {
    return createImport(fileName, size, CallOptions.DEFAULT);
  }

  /**
   * Announces a file that is to be imported.
   *
   * <p>The answer says in which parts to send it.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_LIMIT}, or what any call fails with.
   *
   * @param fileName what the file is called
   * @param size how many bytes it has. An empty file is refused
   * @param options the options of this call
   * @return a file on its way into a collection
   */
  public CompletableFuture<FileImport> createImport(
      String fileName, long size, CallOptions options) {
    Ask ask = new Ask(Operation.CREATE_IMPORT, options);
    ask.member("file_name", fileName, null);
    ask.member("size", size, null);
    return run(() -> ask.answer(core(), FileImport.class));
  }

  /**
   * Tells how far an import is.
   *
   * @param importId the id of the import, as received
   * @return a file on its way into a collection
   */
  public CompletableFuture<FileImport> getImport(String importId) {
    return getImport(importId, CallOptions.DEFAULT);
  }

  /**
   * Tells how far an import is.
   *
   * @param importId the id of the import, as received
   * @param options the options of this call
   * @return a file on its way into a collection
   */
  public CompletableFuture<FileImport> getImport(String importId, CallOptions options) {
    return getImport(importId, GetImportOptions.DEFAULT, options);
  }

  /**
   * Tells how far an import is.
   *
   * @param importId the id of the import, as received
   * @param more what may be given beside that
   * @return a file on its way into a collection
   */
  public CompletableFuture<FileImport> getImport(String importId, GetImportOptions more) {
    return getImport(importId, more, CallOptions.DEFAULT);
  }

  /**
   * Tells how far an import is.
   *
   * <p>With its preview, its questions or what became of its rows, as its state has them.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, or what any call fails with.
   *
   * @param importId the id of the import, as received
   * @param more what may be given beside that
   * @param options the options of this call
   * @return a file on its way into a collection
   */
  public CompletableFuture<FileImport> getImport(
      String importId, GetImportOptions more, CallOptions options) {
    Ask ask = new Ask(Operation.GET_IMPORT, options);
    var importIdForm =
        Ask.form(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    ask.path("import_id", importId, importIdForm);
    ask.query("max_wait_ms", Ask.millis(more.maxWait()), null);
    return run(() -> ask.answer(core(), FileImport.class));
  }

  /**
   * Deletes an import and its file.
   *
   * @param importId the id of the import, as received
   * @return a file on its way into a collection
   */
  public CompletableFuture<FileImport> deleteImport(String importId) {
    return deleteImport(importId, CallOptions.DEFAULT);
  }

  /**
   * Deletes an import and its file.
   *
   * <p>What it does is cancelled. Rows that are stored stay.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, or what any call fails with.
   *
   * @param importId the id of the import, as received
   * @param options the options of this call
   * @return a file on its way into a collection
   */
  public CompletableFuture<FileImport> deleteImport(String importId, CallOptions options) {
    Ask ask = new Ask(Operation.DELETE_IMPORT, options);
    var importIdForm =
        Ask.form(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    ask.path("import_id", importId, importIdForm);
    return run(() -> ask.answer(core(), FileImport.class));
  }

  /**
   * Sends a part of the file of an import.
   *
   * @param importId the id of the import, as received
   * @param part which part it is, from 0
   * @param data its bytes in base64: as many as the import says, in the last part the rest
   * @return a file on its way into a collection
   */
  public CompletableFuture<FileImport> sendImportPart(String importId, int part, String data) {
    return sendImportPart(importId, part, data, CallOptions.DEFAULT);
  }

  /**
   * Sends a part of the file of an import.
   *
   * <p>Parts may be sent in any order, at the same time, and again. Once all are there, the file
   * does not change any more.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, {@link ErrorCode#IMPORT_CONFLICT}, {@link
   * ErrorCode#IMPORT_LIMIT}, or what any call fails with.
   *
   * @param importId the id of the import, as received
   * @param part which part it is, from 0
   * @param data its bytes in base64: as many as the import says, in the last part the rest
   * @param options the options of this call
   * @return a file on its way into a collection
   */
  public CompletableFuture<FileImport> sendImportPart(
      String importId, int part, String data, CallOptions options) {
    Ask ask = new Ask(Operation.SEND_IMPORT_PART, options);
    var importIdForm =
        Ask.form(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    ask.path("import_id", importId, importIdForm);
    ask.member("part", part, null);
    ask.member("data", data, null);
    return run(() -> ask.answer(core(), FileImport.class));
  }

  /**
   * Begins to find out what the file of an import becomes.
   *
   * @param importId the id of the import, as received
   * @return a file on its way into a collection
   */
  public CompletableFuture<FileImport> previewImport(String importId) {
    return previewImport(importId, CallOptions.DEFAULT);
  }

  /**
   * Begins to find out what the file of an import becomes.
   *
   * @param importId the id of the import, as received
   * @param options the options of this call
   * @return a file on its way into a collection
   */
  public CompletableFuture<FileImport> previewImport(String importId, CallOptions options) {
    return previewImport(importId, PreviewImportOptions.DEFAULT, options);
  }

  /**
   * Begins to find out what the file of an import becomes.
   *
   * @param importId the id of the import, as received
   * @param more what may be given beside that
   * @return a file on its way into a collection
   */
  public CompletableFuture<FileImport> previewImport(String importId, PreviewImportOptions more) {
    return previewImport(importId, more, CallOptions.DEFAULT);
  }

  /**
   * Begins to find out what the file of an import becomes.
   *
   * <p>All of the file is read, and nothing is written. The import is {@code reading}, and then
   * {@code previewed}, {@code unclear} or {@code failed}. A preview with other options takes the
   * place of one that is under way.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, {@link ErrorCode#IMPORT_CONFLICT}, or what
   * any call fails with.
   *
   * @param importId the id of the import, as received
   * @param more what may be given beside that
   * @param options the options of this call
   * @return a file on its way into a collection
   */
  public CompletableFuture<FileImport> previewImport(
      String importId, PreviewImportOptions more, CallOptions options) {
    Ask ask = new Ask(Operation.PREVIEW_IMPORT, options);
    var importIdForm =
        Ask.form(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    ask.path("import_id", importId, importIdForm);
    ask.option("key", more.key(), null);
    ask.option("edge_from", more.edgeFrom(), null);
    ask.option("edge_to", more.edgeTo(), null);
    ask.option("on_duplicate", more.onDuplicate(), null);
    ask.option("table", more.table(), null);
    ask.option("model", more.model(), Ask.MODEL);
    ask.option("reject_faulty", more.rejectFaulty(), null);
    ask.option("format", more.format(), null);
    ask.option("encoding", more.encoding(), null);
    ask.option("separator", more.separator(), null);
    ask.option("header", more.header(), null);
    ask.option("last_row", more.lastRow(), null);
    var decimalForm = Ask.form("[.,]", "a point or a comma");
    ask.option("decimal", more.decimal(), decimalForm);
    var datesForm = Ask.form("(day|month|year)-first", "day-first, month-first or year-first");
    ask.option("dates", more.dates(), datesForm);
    ask.option("types", more.types(), null);
    ask.option("nulls", more.nulls(), null);
    ask.option("sheet", more.sheet(), null);
    ask.option("records", more.records(), null);
    return run(() -> ask.answer(core(), FileImport.class));
  }

  /**
   * Begins to store the rows of the file of an import.
   *
   * @param importId the id of the import, as received
   * @param collection where to; it is made if there is none
   * @return a file on its way into a collection
   */
  public CompletableFuture<FileImport> startImport(String importId, String collection) {
    return startImport(importId, collection, CallOptions.DEFAULT);
  }

  /**
   * Begins to store the rows of the file of an import.
   *
   * @param importId the id of the import, as received
   * @param collection where to; it is made if there is none
   * @param options the options of this call
   * @return a file on its way into a collection
   */
  public CompletableFuture<FileImport> startImport(
      String importId, String collection, CallOptions options) {
    return startImport(importId, collection, StartImportOptions.DEFAULT, options);
  }

  /**
   * Begins to store the rows of the file of an import.
   *
   * @param importId the id of the import, as received
   * @param collection where to; it is made if there is none
   * @param more what may be given beside that
   * @return a file on its way into a collection
   */
  public CompletableFuture<FileImport> startImport(
      String importId, String collection, StartImportOptions more) {
    return startImport(importId, collection, more, CallOptions.DEFAULT);
  }

  /**
   * Begins to store the rows of the file of an import.
   *
   * <p>The import is {@code loading}, and then {@code done}, {@code unclear} (nothing was written)
   * or {@code failed}. It is no transaction. The same request again changes nothing while it is
   * {@code loading} or {@code done}; after a failure it stores what is missing.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, {@link ErrorCode#IMPORT_CONFLICT}, or what
   * any call fails with.
   *
   * @param importId the id of the import, as received
   * @param collection where to; it is made if there is none
   * @param more what may be given beside that
   * @param options the options of this call
   * @return a file on its way into a collection
   */
  public CompletableFuture<FileImport> startImport(
      String importId, String collection, StartImportOptions more, CallOptions options) {
    Ask ask = new Ask(Operation.START_IMPORT, options);
    var importIdForm =
        Ask.form(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    ask.path("import_id", importId, importIdForm);
    ask.member("collection", collection, Ask.NAME);
    ask.option("key", more.key(), null);
    ask.option("edge_from", more.edgeFrom(), null);
    ask.option("edge_to", more.edgeTo(), null);
    ask.option("on_duplicate", more.onDuplicate(), null);
    ask.option("table", more.table(), null);
    ask.option("model", more.model(), Ask.MODEL);
    ask.option("reject_faulty", more.rejectFaulty(), null);
    ask.option("format", more.format(), null);
    ask.option("encoding", more.encoding(), null);
    ask.option("separator", more.separator(), null);
    ask.option("header", more.header(), null);
    ask.option("last_row", more.lastRow(), null);
    var decimalForm = Ask.form("[.,]", "a point or a comma");
    ask.option("decimal", more.decimal(), decimalForm);
    var datesForm = Ask.form("(day|month|year)-first", "day-first, month-first or year-first");
    ask.option("dates", more.dates(), datesForm);
    ask.option("types", more.types(), null);
    ask.option("nulls", more.nulls(), null);
    ask.option("sheet", more.sheet(), null);
    ask.option("records", more.records(), null);
    ask.namespace();
    return run(() -> ask.answer(core(), FileImport.class));
  }

  /**
   * Stops what an import does.
   *
   * @param importId the id of the import, as received
   * @return a file on its way into a collection
   */
  public CompletableFuture<FileImport> cancelImport(String importId) {
    return cancelImport(importId, CallOptions.DEFAULT);
  }

  /**
   * Stops what an import does.
   *
   * <p>Rows that are stored stay, which may be a few thousand more than are counted. The file
   * stays, too.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, or what any call fails with.
   *
   * @param importId the id of the import, as received
   * @param options the options of this call
   * @return a file on its way into a collection
   */
  public CompletableFuture<FileImport> cancelImport(String importId, CallOptions options) {
    Ask ask = new Ask(Operation.CANCEL_IMPORT, options);
    var importIdForm =
        Ask.form(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    ask.path("import_id", importId, importIdForm);
    return run(() -> ask.answer(core(), FileImport.class));
  }

  /**
   * Lists the rows that an import has not stored.
   *
   * @param importId the id of the import, as received
   * @return the rows, in the order of the file
   */
  public CompletableFuture<List<RejectedRow>> listImportRejects(String importId) {
    return listImportRejects(importId, CallOptions.DEFAULT);
  }

  /**
   * Lists the rows that an import has not stored.
   *
   * <p>Those of its latest start or, after a preview, the faulty ones; the first 100,000, or 32 MiB
   * of them.
   *
   * <p>Fails with {@link ErrorCode#IMPORT_NOT_FOUND}, or what any call fails with.
   *
   * @param importId the id of the import, as received
   * @param options the options of this call
   * @return the rows, in the order of the file
   */
  public CompletableFuture<List<RejectedRow>> listImportRejects(
      String importId, CallOptions options) {
    Ask ask = new Ask(Operation.LIST_IMPORT_REJECTS, options);
    var importIdForm =
        Ask.form(
            "[A-Za-z0-9_][A-Za-z0-9._-]*",
            "letters, digits, _ . and -, the first not one of . and -");
    ask.path("import_id", importId, importIdForm);
    return run(() -> ask.pages(core(), RejectList.class, RejectList::items, RejectList::cursor));
  }
}
