package dev.themisdb.client.core;

import dev.themisdb.client.transport.Response;
import org.jspecify.annotations.Nullable;

/** Updates the topology epoch, leaders, placements and the session from response headers. */
final class ResponseObserver {

  /** Which replica has answered. */
  static final String ROLE = "themis-role";

  /** The node that it is on. */
  static final String NODE = "themis-node";

  private static final int DIGITS_MAX = 18;

  private ResponseObserver() {}

  /** Takes from the headers of an answer what it says; the attempt was routed by the hash. */
  static void learn(Core core, Call call, @Nullable Long keyHash, Response response) {
    String epoch = response.header("themis-topology-epoch");
    boolean news = epoch != null && isNumber(epoch) && core.router.sawEpoch(Long.parseLong(epoch));
    if (leaderIsNews(core, call, keyHash, response) || news) {
      core.refreshWanted.run();
    }
    String placements = response.header("themis-placement");
    if (placements != null) {
      core.placements.note(placements);
    }
    Session session = core.session;
    String seen = session == null ? null : response.header(Session.HEADER);
    if (session != null && seen != null) {
      session.note(seen);
    }
  }

  private static boolean leaderIsNews(
      Core core, Call call, @Nullable Long keyHash, Response response) {
    // The Themis-Node of a batch or a listing has put the answer together, and leads nothing.
    if (!call.ofOneEntity || keyHash == null || !"leader".equals(response.header(ROLE))) {
      return false;
    }
    String node = response.header(NODE);
    return node != null && core.router.hint(keyHash, node);
  }

  static boolean isNumber(String text) {
    return !text.isEmpty()
        && text.length() <= DIGITS_MAX
        && text.chars().allMatch(c -> c >= '0' && c <= '9');
  }
}
