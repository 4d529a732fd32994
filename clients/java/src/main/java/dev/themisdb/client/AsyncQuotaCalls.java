// Generated from QuotaCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.generated.AuditPage;
import dev.themisdb.client.generated.AuditVerification;
import dev.themisdb.client.generated.Dropped;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.Quota;
import dev.themisdb.client.generated.QuotaList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What a client can do with quotas and the audit log. */
abstract class AsyncQuotaCalls extends AsyncSeriesCalls {

  AsyncQuotaCalls() {}

  /**
   * Lists the quotas, with their usage.
   *
   * @return the quotas, by namespace
   */
  public CompletableFuture<List<Quota>> listQuotas() {
    return listQuotas(CallOptions.DEFAULT);
  }

  /**
   * Lists the quotas, with their usage.
   *
   * <p>Lists the namespaces that have a quota, by name: all for an operator, otherwise those that
   * the caller may read.
   *
   * @param options the options of this call
   * @return the quotas, by namespace
   */
  public CompletableFuture<List<Quota>> listQuotas(CallOptions options) {
    var ask = new RequestBuilder(Operation.LIST_QUOTAS, options);
    return run(() -> ask.answer(core(), QuotaList.class, QuotaList::items));
  }

  /**
   * Shows the quota and the usage of a namespace.
   *
   * @param namespace the name of the namespace
   * @return the quota of a namespace
   */
  public CompletableFuture<Quota> getQuota(String namespace) {
    return getQuota(namespace, CallOptions.DEFAULT);
  }

  /**
   * Shows the quota and the usage of a namespace.
   *
   * <p>For operators, and for users who may read the namespace. Without a quota, {@code limits} is
   * empty.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or what any call fails with.
   *
   * @param namespace the name of the namespace
   * @param options the options of this call
   * @return the quota of a namespace
   */
  public CompletableFuture<Quota> getQuota(String namespace, CallOptions options) {
    var ask = new RequestBuilder(Operation.GET_QUOTA, options);
    ask.path("namespace", namespace, RequestBuilder.NAME);
    return run(() -> ask.answer(core(), Quota.class));
  }

  /**
   * Sets the quota of a namespace.
   *
   * @param namespace the name of the namespace
   * @return the quota of a namespace
   */
  public CompletableFuture<Quota> setQuota(String namespace) {
    return setQuota(namespace, CallOptions.DEFAULT);
  }

  /**
   * Sets the quota of a namespace.
   *
   * @param namespace the name of the namespace
   * @param options the options of this call
   * @return the quota of a namespace
   */
  public CompletableFuture<Quota> setQuota(String namespace, CallOptions options) {
    return setQuota(namespace, SetQuotaOptions.DEFAULT, options);
  }

  /**
   * Sets the quota of a namespace.
   *
   * @param namespace the name of the namespace
   * @param more what may be given beside that
   * @return the quota of a namespace
   */
  public CompletableFuture<Quota> setQuota(String namespace, SetQuotaOptions more) {
    return setQuota(namespace, more, CallOptions.DEFAULT);
  }

  /**
   * Sets the quota of a namespace.
   *
   * <p>Replaces all its limits; one that is left out is removed. A limit below the usage deletes
   * nothing.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or what any call fails with.
   *
   * @param namespace the name of the namespace
   * @param more what may be given beside that
   * @param options the options of this call
   * @return the quota of a namespace
   */
  public CompletableFuture<Quota> setQuota(
      String namespace, SetQuotaOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.SET_QUOTA, options);
    ask.path("namespace", namespace, RequestBuilder.NAME);
    ask.member("stored_bytes", more.storedBytes(), null);
    ask.member("collections", more.collections(), null);
    ask.member("requests_per_s", RequestBuilder.seconds(more.requestsPer()), null);
    ask.member("concurrent_queries", more.concurrentQueries(), null);
    return run(() -> ask.answer(core(), Quota.class));
  }

  /**
   * Removes the quota of a namespace.
   *
   * @param namespace the name of the namespace
   * @return the name
   */
  public CompletableFuture<String> clearQuota(String namespace) {
    return clearQuota(namespace, CallOptions.DEFAULT);
  }

  /**
   * Removes the quota of a namespace.
   *
   * <p>It also succeeds if the namespace has none.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or what any call fails with.
   *
   * @param namespace the name of the namespace
   * @param options the options of this call
   * @return the name
   */
  public CompletableFuture<String> clearQuota(String namespace, CallOptions options) {
    var ask = new RequestBuilder(Operation.CLEAR_QUOTA, options);
    ask.path("namespace", namespace, RequestBuilder.NAME);
    return run(() -> ask.answer(core(), Dropped.class, Dropped::dropped));
  }

  /**
   * Reads the audit log.
   *
   * @return a page of the audit log
   */
  public CompletableFuture<AuditPage> listAuditEvents() {
    return listAuditEvents(CallOptions.DEFAULT);
  }

  /**
   * Reads the audit log.
   *
   * @param options the options of this call
   * @return a page of the audit log
   */
  public CompletableFuture<AuditPage> listAuditEvents(CallOptions options) {
    return listAuditEvents(ListAuditEventsOptions.DEFAULT, options);
  }

  /**
   * Reads the audit log.
   *
   * @param more what may be given beside that
   * @return a page of the audit log
   */
  public CompletableFuture<AuditPage> listAuditEvents(ListAuditEventsOptions more) {
    return listAuditEvents(more, CallOptions.DEFAULT);
  }

  /**
   * Reads the audit log.
   *
   * <p>Merges the logs of all nodes, the latest event first. An admin of a namespace gets only the
   * events of that namespace.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, or what any call fails with.
   *
   * @param more what may be given beside that
   * @param options the options of this call
   * @return a page of the audit log
   */
  public CompletableFuture<AuditPage> listAuditEvents(
      ListAuditEventsOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.LIST_AUDIT_EVENTS, options);
    ask.query("namespace", more.namespace(), RequestBuilder.NAME);
    ask.query("user", more.user(), null);
    ask.query("kind", more.kind(), null);
    ask.query("operation", more.operation(), null);
    ask.query("since", more.since(), null);
    ask.query("until", more.until(), null);
    var pageForm = RequestBuilder.form("[A-Za-z0-9_=-]+", "letters, digits, _ = and - only");
    ask.query("page", more.page(), pageForm);
    return run(() -> ask.answer(core(), AuditPage.class));
  }

  /**
   * Verifys the hash chains of the audit log.
   *
   * @return the result of verifying the audit log
   */
  public CompletableFuture<AuditVerification> verifyAuditLog() {
    return verifyAuditLog(CallOptions.DEFAULT);
  }

  /**
   * Verifys the hash chains of the audit log.
   *
   * @param options the options of this call
   * @return the result of verifying the audit log
   */
  public CompletableFuture<AuditVerification> verifyAuditLog(CallOptions options) {
    return verifyAuditLog(VerifyAuditLogOptions.DEFAULT, options);
  }

  /**
   * Verifys the hash chains of the audit log.
   *
   * @param more what may be given beside that
   * @return the result of verifying the audit log
   */
  public CompletableFuture<AuditVerification> verifyAuditLog(VerifyAuditLogOptions more) {
    return verifyAuditLog(more, CallOptions.DEFAULT);
  }

  /**
   * Verifys the hash chains of the audit log.
   *
   * <p>Each node reads all its audit files. Whoever can write them can also compute a new chain, so
   * keep the heads elsewhere, and pass them in later.
   *
   * @param more what may be given beside that
   * @param options the options of this call
   * @return the result of verifying the audit log
   */
  public CompletableFuture<AuditVerification> verifyAuditLog(
      VerifyAuditLogOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.VERIFY_AUDIT_LOG, options);
    ask.query("heads", more.heads(), null);
    return run(() -> ask.answer(core(), AuditVerification.class));
  }
}
