import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.ThemisClient;
import dev.themisdb.client.errors.ThemisException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** {@code java Callers.java URL...}: see test_sdk_histories.py. */
class Callers {
  private static final AtomicLong CLOCK = new AtomicLong();

  public static void main(String[] urls) throws Exception {
    try (ThemisClient db = ThemisClient.builder().endpoints(urls).build()) {
      List<Thread> callers = new ArrayList<>();
      for (JsonNode plan : new ObjectMapper().readTree(System.in)) {
        callers.add(new Thread(() -> plan.forEach(step -> call(db, (ObjectNode) step))));
      }
      callers.forEach(Thread::start);
      for (Thread caller : callers) {
        caller.join();
      }
    }
  }

  private static void call(ThemisClient db, ObjectNode step) {
    String key = step.get("key").asText();
    step.put("invoked", CLOCK.incrementAndGet()).put("outcome", "ok");
    try {
      if (step.get("kind").asText().equals("write")) {
        Map<String, String> document = Map.of("v", step.get("argument").asText());
        step.put("version", db.put("document", "registers", key, document).version());
      } else {
        db.getEntity("document", "registers", key)
            .ifPresent(one -> step.put("version", one.version()).set("value", one.doc().get("v")));
      }
    } catch (ThemisException e) {
      step.put("outcome", "unknown");
    }
    System.out.println(step.put("completed", CLOCK.incrementAndGet()));
  }
}
