package dev.themisdb.adapter;

import dev.themisdb.client.AsyncThemisClient;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.ThemisClient;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** The ops on jobs, for both clients. */
final class JobOps {

  static final Set<String> NAMES =
      Set.of("list_jobs", "get_job", "pause_job", "resume_job", "cancel_job");

  private final String op;
  private final CallOptions options;
  private final String jobId;

  JobOps(String op, Arguments args, CallOptions options) {
    this.op = op;
    this.options = options;
    this.jobId = args.textOrNull("job_id");
    args.done();
  }

  Callable<Object> on(ThemisClient client) {
    return switch (op) {
      case "get_job" -> () -> client.getJob(jobId, options);
      case "pause_job" -> () -> client.pauseJob(jobId, options);
      case "resume_job" -> () -> client.resumeJob(jobId, options);
      case "cancel_job" -> () -> client.cancelJob(jobId, options);
      default -> () -> client.listJobs(options);
    };
  }

  CompletableFuture<?> on(AsyncThemisClient client) {
    return switch (op) {
      case "get_job" -> client.getJob(jobId, options);
      case "pause_job" -> client.pauseJob(jobId, options);
      case "resume_job" -> client.resumeJob(jobId, options);
      case "cancel_job" -> client.cancelJob(jobId, options);
      default -> client.listJobs(options);
    };
  }
}
