// Generated from JobCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.Job;
import dev.themisdb.client.generated.JobList;
import dev.themisdb.client.generated.Operation;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The client's methods for jobs. */
abstract class AsyncJobCalls extends AsyncDetachedQueryCalls {

  AsyncJobCalls() {}

  /**
   * Lists the unfinished and the recently finished jobs.
   *
   * @return the jobs
   */
  public CompletableFuture<List<Job>> listJobs() {
    return listJobs(CallOptions.DEFAULT);
  }

  /**
   * Lists the unfinished and the recently finished jobs.
   *
   * <p>Only those that the caller may see. An operator sees all, without what may quote data.
   *
   * @param options the call options
   * @return the jobs
   */
  public CompletableFuture<List<Job>> listJobs(CallOptions options) {
    var request = new RequestBuilder(Operation.LIST_JOBS, options);
    return run(() -> request.send(core(), JobList.class, JobList::items));
  }

  /**
   * Gets the progress or the outcome of a job.
   *
   * @param jobId the id of the job
   * @return a piece of long-running work
   */
  public CompletableFuture<Job> getJob(String jobId) {
    return getJob(jobId, CallOptions.DEFAULT);
  }

  /**
   * Gets the progress or the outcome of a job.
   *
   * <p>The progress of a job on another node is about two seconds old.
   *
   * <p>Fails with {@link ErrorCode#JOB_NOT_FOUND}, or an error common to all calls.
   *
   * @param jobId the id of the job
   * @param options the call options
   * @return a piece of long-running work
   */
  public CompletableFuture<Job> getJob(String jobId, CallOptions options) {
    var request = new RequestBuilder(Operation.GET_JOB, options);
    request.path("job_id", jobId, RequestBuilder.NAME);
    return run(() -> request.send(core(), Job.class));
  }

  /**
   * Pauses a job.
   *
   * @param jobId the id of the job
   * @return a piece of long-running work
   */
  public CompletableFuture<Job> pauseJob(String jobId) {
    return pauseJob(jobId, CallOptions.DEFAULT);
  }

  /**
   * Pauses a job.
   *
   * <p>It stops after its current step. It may need more than the role reader; see {@code actions}.
   *
   * <p>Fails with {@link ErrorCode#JOB_NOT_FOUND}, {@link ErrorCode#JOB_CONFLICT}, or an error
   * common to all calls.
   *
   * @param jobId the id of the job
   * @param options the call options
   * @return a piece of long-running work
   */
  public CompletableFuture<Job> pauseJob(String jobId, CallOptions options) {
    var request = new RequestBuilder(Operation.PAUSE_JOB, options);
    request.path("job_id", jobId, RequestBuilder.NAME);
    return run(() -> request.send(core(), Job.class));
  }

  /**
   * Resumes a paused job.
   *
   * @param jobId the id of the job
   * @return a piece of long-running work
   */
  public CompletableFuture<Job> resumeJob(String jobId) {
    return resumeJob(jobId, CallOptions.DEFAULT);
  }

  /**
   * Resumes a paused job.
   *
   * <p>A running job is left as it is. It may need more than the role reader; see {@code actions}.
   *
   * <p>Fails with {@link ErrorCode#JOB_NOT_FOUND}, {@link ErrorCode#JOB_CONFLICT}, or an error
   * common to all calls.
   *
   * @param jobId the id of the job
   * @param options the call options
   * @return a piece of long-running work
   */
  public CompletableFuture<Job> resumeJob(String jobId, CallOptions options) {
    var request = new RequestBuilder(Operation.RESUME_JOB, options);
    request.path("job_id", jobId, RequestBuilder.NAME);
    return run(() -> request.send(core(), Job.class));
  }

  /**
   * Cancels a job.
   *
   * @param jobId the id of the job
   * @return a piece of long-running work
   */
  public CompletableFuture<Job> cancelJob(String jobId) {
    return cancelJob(jobId, CallOptions.DEFAULT);
  }

  /**
   * Cancels a job.
   *
   * <p>It is {@code canceling} until it has cleaned up. Canceling the first build of an index drops
   * the index. It may need more than the role reader; see {@code actions}.
   *
   * <p>Fails with {@link ErrorCode#JOB_NOT_FOUND}, {@link ErrorCode#JOB_CONFLICT}, or an error
   * common to all calls.
   *
   * @param jobId the id of the job
   * @param options the call options
   * @return a piece of long-running work
   */
  public CompletableFuture<Job> cancelJob(String jobId, CallOptions options) {
    var request = new RequestBuilder(Operation.CANCEL_JOB, options);
    request.path("job_id", jobId, RequestBuilder.NAME);
    return run(() -> request.send(core(), Job.class));
  }
}
