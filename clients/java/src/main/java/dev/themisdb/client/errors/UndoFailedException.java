package dev.themisdb.client.errors;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.errors.ApiException.Facts;
import dev.themisdb.client.generated.Undo;

/**
 * The job of an undo has failed, usually because of conflicts with later writes, or was canceled.
 */
public final class UndoFailedException extends ConflictException {

  private static final long serialVersionUID = 1L;

  private final transient Undo undo;

  /**
   * Creates an instance.
   *
   * @param undo the job as it has ended
   */
  public UndoFailedException(Undo undo) {
    super(new Facts(409, problemOf(undo), false, 1, "-", false));
    this.undo = undo;
  }

  /**
   * Returns the job as it has ended.
   *
   * @return its conflicts, and what it has written
   */
  public Undo undo() {
    return undo;
  }

  private static ObjectNode problemOf(Undo undo) {
    String reason = undo.error() == null ? "" : ": " + undo.error();
    return noProblem()
        .put("code", "undo_failed")
        .put("detail", "the job " + undo.jobId() + " ended as " + undo.state() + reason);
  }
}
